package gateway

// The CORS filter.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A CORS filter answers preflight requests and lets other origins read responses.
// Each list may be a single "*".
type CORS struct {
	AllowOrigins     []string `json:"allowOrigins,omitempty"` // such as https://*.example.com
	AllowCredentials bool     `json:"allowCredentials,omitempty"`
	AllowMethods     []string `json:"allowMethods,omitempty"`
	AllowHeaders     []string `json:"allowHeaders,omitempty"`
	ExposeHeaders    []string `json:"exposeHeaders,omitempty"`
	MaxAge           int      `json:"maxAge,omitempty" read:"nonzero"` // in seconds; the default is 5
}

const (
	defaultMaxAge = 5
	maxCORSItems  = 64
)

var originSyntax = regexp.MustCompile(`^https?://(\*|(\*\.)?[a-zA-Z0-9-]+(\.[a-zA-Z0-9-]+)*)(:[0-9]{1,5})?$`)

func checkOrigin(s string) error {
	if !originSyntax.MatchString(s) {
		return fmt.Errorf("%.64q is not an origin: write one such as https://shop.example, without a path", s)
	}
	return checkLength(s, maxHostname)
}

func checkHeaderName(s string) error {
	if !token.Is(s) {
		return fmt.Errorf("%.64q is not a header name: write one name for each item", s)
	}
	return checkLength(s, maxFieldName)
}

// check validates c as the API server does. field says where it is wrong.
func (c *CORS) check() (field string, err error) {
	for _, list := range []struct {
		field string
		items []string
		check func(string) error
	}{
		{".allowOrigins", c.AllowOrigins, checkOrigin},
		{".allowMethods", c.AllowMethods, checkMethod},
		{".allowHeaders", c.AllowHeaders, checkHeaderName},
		{".exposeHeaders", c.ExposeHeaders, checkHeaderName},
	} {
		for i, item := range list.items {
			switch {
			case i == maxCORSItems:
				err = fmt.Errorf("there are %d items: at most %d are allowed", len(list.items), maxCORSItems)
			case slices.Contains(list.items[:i], item):
				err = fmt.Errorf("%.64q appears twice: remove one", item)
			case item != "*":
				err = list.check(item)
			case len(list.items) > 1 && list.field != ".exposeHeaders":
				err = errors.New(`"*" must be the only item: keep the others to allow only those, or keep "*" to allow all`)
			}
			if err != nil {
				return fmt.Sprintf("%s[%d]", list.field, i), err
			}
		}
	}
	if c.MaxAge < 0 {
		return ".maxAge", fmt.Errorf("%d is out of range: write 1 or more", c.MaxAge)
	}
	return "", nil
}

func (f *filters) readCORS(at field, from *Filter) {
	c := from.CORS
	switch name, err := c.check(); {
	case err != nil:
		at.in(name).badFilter("%v", err)
	case f.hook == rewrite.Forward:
		at.unsupported("CORS for one backend is unsupported: move the filter to the rule")
	default:
		f.cors = &ingress.CORS{
			AllowOrigins:     slices.Clone(c.AllowOrigins),
			AllowMethods:     strings.Join(c.AllowMethods, ", "),
			AllowHeaders:     strings.Join(c.AllowHeaders, ", "),
			ExposeHeaders:    strings.Join(c.ExposeHeaders, ", "),
			AllowCredentials: c.AllowCredentials,
			MaxAge:           cmp.Or(c.MaxAge, defaultMaxAge),
			Reflect:          true,
			PreflightStatus:  204,
		}
	}
}
