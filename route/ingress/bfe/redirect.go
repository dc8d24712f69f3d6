package bfe

import (
	"errors"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// A redirect is what one of the redirect annotations asks for.
type redirect struct {
	ingress.Redirect
	key     string
	allowed []string // the hosts that a query may name
	scheme  string   // of the requests that are redirected; empty for all
}

// set reads the value of the annotation and validates the result.
func (r *redirect) set(read func(*redirect, string) *fault, value string, c *ingress.Cluster) *fault {
	if value == "" {
		return faultAt(0, "the annotation is empty: write where to redirect to, or remove it")
	}
	if f := read(r, value); f != nil {
		return f
	}
	err := judge.Redirect(&r.Redirect, c)
	if rule, ok := errors.AsType[*rewrite.RuleError](err); ok {
		return faultAt(rule.Origin.Offset, "%v", err)
	} else if err != nil {
		return faultAt(0, "%v", err)
	}
	return nil
}

func (r *redirect) add(offset int, a rewrite.Action) {
	r.Rules = append(r.Rules, rewrite.Rule{Action: a, Origin: rewrite.Origin{Key: r.key, Offset: offset}})
}

func fromQuery(r *redirect, name string) *fault {
	r.FromQuery, r.Hosts = name, r.allowed
	return nil
}

func setScheme(r *redirect, scheme string) *fault {
	r.scheme = map[string]string{"http": "https", "https": "http"}[scheme]
	if r.scheme == "" {
		return faultAt(0, "the scheme is %s: write http or https", quote(scheme))
	}
	r.add(0, rewrite.SetScheme(scheme))
	return nil
}

func addPrefix(r *redirect, value string) *fault {
	u, f := parseLocation(value)
	switch i := strings.IndexAny(value, "?#"); {
	case f != nil:
		return f
	case i >= 0:
		return faultAt(i, "a path cannot follow %q: write a URL without query and fragment", value[i:i+1])
	case value == "/":
		return faultAt(0, `the prefix "/" would redirect a request to itself for ever: write a URL, or a path such as /new`)
	case u.Host != "":
		r.add(0, rewrite.SetScheme(u.Scheme))
		r.add(len(u.Scheme+"://"), rewrite.SetHost(u.Host))
	}
	if path := strings.TrimRight(u.Path, "/"); path != "" {
		r.add(len(value)-len(u.Path), rewrite.AddPathPrefix(path))
	}
	return nil
}

// setURL accepts only what can be sent as it is. Browsers treat "\" as a slash,
// and disagree about the other bytes that RFC 3986 excludes.
func setURL(r *redirect, value string) *fault {
	u, f := parseLocation(value)
	switch name, err := hostname.Parse(u.Host); {
	case f != nil:
		return f
	case u.Host != "" && err != nil:
		return faultAt(len(u.Scheme+"://"), "%s is not a valid host: %v", quote(u.Host), err)
	case utf8.RuneCountInString(u.Host) < len(u.Host):
		return faultAt(len(u.Scheme+"://"), "the host is not ASCII: write %s", name)
	}
	for i, c := range value {
		if _, isEscape := escape.Octet(value, i); !isEscape && (c >= utf8.RuneSelf || strings.ContainsRune("\"<>\\^`{|}%", c)) {
			_, size := utf8.DecodeRuneInString(value[i:])
			return faultAt(i, "%+q is not allowed in a URL: write %s", value[i:i+size], url.PathEscape(value[i:i+size]))
		}
	}
	r.Location = value
	return nil
}

// parseLocation parses an http or https URL, or an absolute path.
func parseLocation(value string) (rewrite.URL, *fault) {
	const want = "write an http or https URL, or a path that begins with one slash"
	before, _, _ := strings.Cut(value, "#")
	u, err := rewrite.Parse(before)
	switch i := strings.IndexFunc(value, func(r rune) bool { return r == ' ' || isControl(r) }); {
	case i >= 0:
		return u, faultAt(i, "a URL cannot have a control byte or a space: write it as %%HH")
	case strings.HasPrefix(value, "//"), strings.HasPrefix(value, `/\`):
		return u, faultAt(1, "%s names a host without a scheme: %s", quote(value), want)
	case value[0] == '/':
		return rewrite.URL{Path: value}, nil
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		return u, faultAt(0, "%s is not a URL: %s", quote(value), want)
	}
	return u, nil
}
