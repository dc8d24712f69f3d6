package ingress

// This file describes the backends that take no share of a route's requests:
// fallbacks, error pages and mirrors.

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/text/hostname"
)

// An ErrorPage has another backend answer in place of an error.
//
// That backend gets a GET or HEAD for / with the request's headers, and its response
// is passed on with its own status, unless KeepStatus is set. As in ingress-nginx, the
// error is described in X-Code, X-Format, X-Original-URI, X-Namespace, X-Ingress-Name,
// X-Service-Name and X-Service-Port.
type ErrorPage struct {
	// Backend must have neither Rules nor a Fallback. Its Weight is ignored.
	Backend Backend `json:"-"`
	// Status lists the proxy's own errors to replace, from 300 to 599.
	Status []int `json:"status,omitempty"`
	// Intercept also replaces the backends' responses with such a status.
	Intercept bool `json:"intercept,omitempty"`
	// NoEndpoints sends Backend the requests whose own backend has no endpoints,
	// with their method, URL and body.
	NoEndpoints bool `json:"no_endpoints,omitempty"`
	// KeepStatus sends the page with the status of the error, which is 503 for NoEndpoints. Set it
	// for a server of static files, or clients would get its 200. The page is sent with
	// Cache-Control: no-store. Status must then list only errors, from 400 on.
	KeepStatus bool `json:"keep_status,omitempty"`
}

func (e ErrorPage) describe() string {
	p := phrases{"from " + e.Backend.describe()}
	p.addIf(len(e.Status) > 0, fmt.Sprint("for ", slices.Compact(slices.Sorted(slices.Values(e.Status)))))
	p.addIf(e.Intercept, "also the backend's")
	p.addIf(e.NoEndpoints, "if there are no endpoints")
	p.addIf(e.KeepStatus, "with the error's status")
	return strings.Join(p, "; ")
}

// A Mirror gets copies of the requests that are forwarded. Its responses are ignored.
type Mirror struct {
	// Backend must have neither Rules nor a Fallback. Its Weight is ignored.
	Backend Backend `json:"-"`
	// Percent is the share of requests to copy, from 0 to 100.
	Percent float64 `json:"percent"`
	// Host and Target replace the rewritten host, and path with query, unless they are
	// empty. Target may have the variables of a [HeaderTemplate].
	Host   string `json:"host,omitempty"`
	Target string `json:"target,omitempty"`
	NoBody bool   `json:"no_body,omitempty"`
}

func (m Mirror) describe() string {
	p := phrases{fmt.Sprintf("%v%% to %s", m.Percent, m.Backend.describe())}
	p.addIf(m.Host != "", "host "+m.Host)
	p.addIf(m.Target != "", fmt.Sprintf("target %q", m.Target))
	p.addIf(m.NoBody, "without the body")
	return strings.Join(p, "; ")
}

// AllBackends iterates over every backend that e may contact: its Backends, their
// fallbacks, and those of its error pages and mirrors.
func (e *Entry) AllBackends() iter.Seq[*Backend] {
	return func(yield func(*Backend) bool) {
		for i := range e.Backends {
			if b := &e.Backends[i]; !yield(b) || b.Fallback != nil && !yield(b.Fallback) {
				return
			}
		}
		for i := range e.ErrorPages {
			if !yield(&e.ErrorPages[i].Backend) {
				return
			}
		}
		for i := range e.Mirrors {
			if !yield(&e.Mirrors[i].Backend) {
				return
			}
		}
	}
}

// describe names a secondary backend, with its settings.
func (b Backend) describe() string {
	p := phrases{b.Upstream}
	if s := b.Service; s.Name != "" && s.Port != 0 {
		p[0] = fmt.Sprintf("%s/%s:%d", s.Namespace, s.Name, s.Port)
	}
	p.addIf(b.Invalid, "(invalid)")
	b.Fallback = nil // it would be invalid, and could be a cycle
	for _, s := range b.Settings() {
		p = append(p, "("+s.Name+": "+s.Text+")")
	}
	return strings.Join(p, " ")
}

// maxMirrors bounds the requests that one request can cause.
const maxMirrors = 16

func (c *compiler) checkErrorPages(pages []ErrorPage) {
	for i := range pages {
		key := item("error_pages", i)
		c.checkSecondary(key+".backend", &pages[i].Backend)
		for _, status := range pages[i].Status {
			if status < 300 || status > 599 {
				c.fault(key+".status", "%d cannot be replaced: write 300 to 599", status)
				break
			}
			if status < 400 && pages[i].KeepStatus {
				c.fault(key+".keep_status", "a page cannot have the status %d, which is no error: list that in an item without keep_status", status)
				break
			}
		}
	}
}

func (c *compiler) checkMirrors(mirrors []Mirror) {
	if len(mirrors) > maxMirrors {
		c.fault("mirrors", "there are %d: write at most %d", len(mirrors), maxMirrors)
		return
	}
	for i := range mirrors {
		m, key := &mirrors[i], item("mirrors", i)
		c.checkSecondary(key+".backend", &m.Backend)
		if !(m.Percent >= 0 && m.Percent <= 100) {
			c.fault(key+".percent", "%v is not a percentage: write 0 to 100", m.Percent)
		}
		if m.Host != "" && !hostname.Check(m.Host) {
			c.fault(key+".host", "%.64q is not valid: write the name of a host", m.Host)
		}
		if err := checkVariables(m.Target); err != nil {
			c.check(key+".target", err)
		} else if m.Target != "" && m.Target[0] != '/' && m.Target[0] != '$' {
			c.fault(key+".target", "%.64q is not valid: begin it with a slash or $request_uri", m.Target)
		}
	}
}

func (c *compiler) checkSecondary(key string, b *Backend) {
	if len(b.Rules) > 0 || b.Fallback != nil {
		c.fault(key, "only the entry's own backends can have forward_rules or a fallback: remove them")
		return
	}
	inner := compiler{backend: -1}
	inner.judge(b)
	for _, err := range inner.faults {
		fault := err.(*jsonread.Error)
		c.check(jsonread.Join(key, fault.Path), fault.Err)
	}
}
