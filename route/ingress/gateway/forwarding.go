package gateway

// Timeouts, retries and session persistence.

import (
	"cmp"
	"regexp"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// Timeouts are durations such as "1m30s". "0s" turns a timeout off.
type Timeouts struct {
	Request        string `json:"request,omitempty" read:"nonzero"`        // for all attempts
	BackendRequest string `json:"backendRequest,omitempty" read:"nonzero"` // for one attempt
}

// A Retry repeats a request after a connection error or one of the status codes.
type Retry struct {
	Codes    []int  `json:"codes,omitempty"`
	Attempts *int   `json:"attempts,omitempty"` // not counting the first; 1 by default
	Backoff  string `json:"backoff,omitempty" read:"nonzero"`
}

// SessionPersistence keeps a client on one endpoint. The field is experimental:
// later versions of the API have Cookie in place of SessionName and CookieConfig.
type SessionPersistence struct {
	Type            string        `json:"type,omitempty"` // Cookie (the default) or Header
	AbsoluteTimeout string        `json:"absoluteTimeout,omitempty"`
	SessionName     string        `json:"sessionName,omitempty"`
	CookieConfig    *CookieConfig `json:"cookieConfig,omitempty"`
	Cookie          *CookieConfig `json:"cookie,omitempty"`
}

// A CookieConfig describes the cookie of a [SessionPersistence].
type CookieConfig struct {
	Name         string `json:"name,omitempty"`
	Path         string `json:"path,omitempty"`         // the default is "/"
	LifetimeType string `json:"lifetimeType,omitempty"` // Session (the default) or Permanent
}

var durationSyntax = regexp.MustCompile(`^([0-9]{1,5}(h|m|s|ms)){1,4}$`)

// readDuration returns 0 for an absent or invalid duration, and NoTimeout for zero.
func readDuration(at field, text string) time.Duration {
	if d, err := time.ParseDuration(text); err == nil && durationSyntax.MatchString(text) {
		return cmp.Or(d, ingress.NoTimeout)
	}
	if text != "" {
		at.badValue("%.64q is not a valid duration: write up to five digits with h, m, s or ms, such as 1m30s", text)
	}
	return 0
}

func (t *Timeouts) read(at field) (out ingress.Timeouts) {
	if t == nil {
		return out
	}
	out.Request = readDuration(at.in(".request"), t.Request)
	out.Attempt = readDuration(at.in(".backendRequest"), t.BackendRequest)
	if out.Request > 0 && out.Attempt > out.Request {
		at.in(".backendRequest").badValue("%s is longer than the request timeout: write at most %s", t.BackendRequest, t.Request)
		out.Attempt = 0
	}
	return out
}

func (r *Retry) read(at field) *ingress.Retry {
	if r == nil {
		return nil
	}
	out := &ingress.Retry{Attempts: 2, OnReset: true, OnTimeout: true, Backoff: max(readDuration(at.in(".backoff"), r.Backoff), 0)}
	if r.Attempts != nil && *r.Attempts+1 > 0 {
		out.Attempts = *r.Attempts + 1
	} else if r.Attempts != nil {
		at.in(".attempts").badValue("%d is out of range: write 0 or more, where 0 turns retries off", *r.Attempts)
	}
	for i, status := range r.Codes {
		if status < 400 || status > 599 {
			at.in(".codes").item(i).badValue("status %d cannot be retried: write 400 to 599", status)
		} else {
			out.OnStatus = append(out.OnStatus, status)
		}
	}
	return out
}

func (s *SessionPersistence) read(at field) *ingress.Affinity {
	if s == nil {
		return nil
	}
	cookie := cmp.Or(s.Cookie, s.CookieConfig, new(CookieConfig))
	out := &ingress.Affinity{Cookie: cmp.Or(cookie.Name, s.SessionName), Path: cmp.Or(cookie.Path, "/")}
	lifetime := max(readDuration(at.in(".absoluteTimeout"), s.AbsoluteTimeout), 0)
	switch err := out.Validate(); {
	case s.Type == "Header":
		at.unsupported("persistence by a header is unsupported: use a cookie")
	case s.Type != "" && s.Type != "Cookie":
		at.in(".type").badValue("type %.64q is unknown: write Cookie or Header", s.Type)
	case err != nil:
		at.badValue("%v", err)
	case cookie.LifetimeType == "Permanent" && s.AbsoluteTimeout != "":
		out.MaxAge = lifetime
		return out
	case cookie.LifetimeType != "" && cookie.LifetimeType != "Session":
		at.badValue("lifetimeType is %.64q: write Session, or Permanent with an absoluteTimeout", cookie.LifetimeType)
	default:
		if lifetime > 0 {
			at.Note(CodeIgnored, at.in(".absoluteTimeout").origin(), "the field is ignored unless lifetimeType is Permanent")
		}
		return out
	}
	return nil
}
