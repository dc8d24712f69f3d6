package traefik

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// readSticky reads service.sticky.cookie, which any of its options implies.
func (r *router) readSticky(v dialect.Value) {
	on, at := v.Bool(), v.Origin()
	for option := range r.All() {
		if !v.Set && strings.HasPrefix(option.Name, v.Name+".") {
			on, at = true, option.Origin()
		}
	}
	if !on {
		return
	}
	get := func(option string) dialect.Value { return r.Get(v.Name + "." + option) }
	r.upstream.affinity = r.Sticky(at, ingress.Affinity{
		Cookie: get("name").Text, Path: get("path").Text, Domain: get("domain").Text, MaxAge: time.Duration(get("maxage").Int) * time.Second,
		Secure: get("secure").Bool(), HTTPOnly: get("httponly").Bool(), SameSite: get("samesite").Text,
	})
}

// readAffinity reads the sticky cookie of Traefik 1.
func (r *router) readAffinity(v dialect.Value) {
	if v.Bool() && r.upstream.affinity == nil {
		r.upstream.affinity = r.Sticky(v.Origin(), ingress.Affinity{
			Cookie: r.Get("session-cookie-name").Text, Path: "/",
			Secure: r.Get("session-secure").Bool(), HTTPOnly: r.Get("session-http-only").Bool(), SameSite: r.Get("session-same-site").Text,
		})
	}
}

func retry(s step) {
	var c struct {
		Attempts                 int
		InitialInterval, Timeout jsonread.Value
		Status                   []string
		RetryNonIdempotentMethod bool
		Unread                   []string
		// These are valid, and have no counterpart in an entry.
		MaxRequestBodyBytes, DisableRetryOnNetworkError jsonread.Value
	}
	s.failure = class.Extra
	if !s.decode(&c, &c.Unread) {
		return
	}
	if c.Attempts < 1 {
		s.fail(CodeValue, "attempts is %d: write 1 or more", c.Attempts)
		return
	}
	s.Retry = &ingress.Retry{
		Attempts: c.Attempts, OnStatus: s.statuses(c.Status), NonIdempotent: c.RetryNonIdempotentMethod,
		Backoff: s.duration(c.InitialInterval), Within: s.duration(c.Timeout),
	}
}

// duration returns a number of seconds or a Go duration, and 0 if v is absent.
func (s step) duration(v jsonread.Value) time.Duration {
	text := cmp.Or(v.Text(), v.Raw)
	if d, ok := (dialect.Units{"": time.Second}).Parse(text); ok || slices.Contains(zeros, text) {
		return d
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		s.warn(CodeValue, "%.64q is not a valid duration and is ignored: write one such as 100ms", text)
	}
	return max(d, 0)
}

// statuses expands a list of statuses and ranges.
func (s step) statuses(ranges []string) (list []int) {
	for _, item := range ranges {
		first, last, _ := strings.Cut(item, "-")
		from, _ := strconv.Atoi(first) // 0 is out of range
		to, _ := strconv.Atoi(cmp.Or(last, first))
		if from < 400 || to < from || to > 599 {
			s.warn(CodeValue, "status %.64q is ignored: write a status or a range within 400-599", item)
			continue
		}
		for status := from; status <= to; status++ {
			if i, found := slices.BinarySearch(list, status); !found {
				list = slices.Insert(list, i, status)
			}
		}
	}
	return list
}

// corsFields are the fields of the headers middleware that switch CORS on.
var corsFields = []string{
	"accessControlAllowCredentials", "accessControlAllowHeaders", "accessControlAllowMethods", "accessControlAllowOriginList",
	"accessControlAllowOriginListRegex", "accessControlExposeHeaders", "accessControlMaxAge", "addVaryHeader",
}

func cors(s step) {
	var in struct {
		AccessControlAllowOriginList, AccessControlAllowOriginListRegex                  []string
		AccessControlAllowMethods, AccessControlAllowHeaders, AccessControlExposeHeaders []string
		AccessControlAllowCredentials                                                    bool
		AccessControlMaxAge                                                              *int
	}
	err := jsonread.Decode(s.config, &in)
	c := &ingress.CORS{
		AllowMethods:     strings.Join(in.AccessControlAllowMethods, ","),
		AllowHeaders:     strings.Join(in.AccessControlAllowHeaders, ","),
		ExposeHeaders:    strings.Join(in.AccessControlExposeHeaders, ","),
		AllowCredentials: in.AccessControlAllowCredentials,
		Reflect:          in.AccessControlAllowCredentials,
		PreflightStatus:  200,
		SkipRedirect:     s.compat && s.redirects.byURL != nil,
	}
	if age := in.AccessControlMaxAge; age != nil {
		c.MaxAge = cmp.Or(max(*age, 0), -1)
	}
	allow := func(add func(*ingress.CORS, string) error, list []string) {
		for _, item := range list {
			if err := add(c, item); err != nil {
				s.warn(CodeValue, "an origin is skipped, because %v", err)
			}
		}
	}
	switch err = cmp.Or(err, c.Validate()); {
	case err != nil:
		s.warn(CodeValue, "CORS is not applied: %v", err)
	case s.CORS != nil:
		s.warn(CodeNotTranslated, "only the first middleware's CORS settings apply: keep them in one middleware")
	default:
		allow(dialect.AllowOrigin, in.AccessControlAllowOriginList)
		allow(dialect.AllowPattern, in.AccessControlAllowOriginListRegex)
		s.CORS = c
	}
}
