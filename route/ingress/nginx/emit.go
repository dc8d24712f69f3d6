package nginx

// This file has the parts that entries are made of.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// emit appends an entry of l. The parts make its Source unique.
func (l *location) emit(e ingress.Entry, parts ...string) {
	e.Source = l.Source
	for _, part := range parts {
		e.Source.Part = join(e.Source.Part, part)
	}
	l.Out.Entries = append(l.Out.Entries, e)
}

func join(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "," + b
}

// withAliases calls write, and arranges for the entries that it writes to be copied to each alias of
// the host. [dialect.Budget.Finish] makes the copies if they fit the route budget.
func (l *location) withAliases(write func()) {
	first := len(l.Out.Entries)
	write()
	aliases := l.s.aliases(l.o)
	if len(aliases) == 0 && len(l.only) == 0 {
		return
	}
	written, add := l.take(first)
	add(l.s.name)
	owner := cmp.Or(l.s.aliasedBy, l.o)
	budget := l.o.Budget.With(owner.Source.Namespace)
	if budget == l.o.Budget {
		budget = l.budget()
	}
	if l.s.aliasesRefused && len(aliases) > 0 {
		budget.RefuseAliases()
	}
	if len(aliases) > 0 {
		owner.served.Names = aliases
		budget.Repeat(written, &owner.served, add)
	}
}

// take removes the entries from index first on, and returns them. add appends them again under one
// name, which is the host or an alias, except the entries that l.only rules out for that name.
func (l *location) take(first int) (written []ingress.Entry, add func(name string)) {
	written, only := slices.Clone(l.Out.Entries[first:]), l.only
	l.Out.Entries, l.only = l.Out.Entries[:first], nil
	return written, func(name string) {
		for i, e := range written {
			if name != l.s.name {
				e.Pattern.Host, e.Source.Part = name, join(e.Source.Part, "alias="+name)
			}
			if applies := only[first+i]; applies == nil || applies(name) {
				l.Out.Entries = append(l.Out.Entries, e)
			}
		}
	}
}

// restrict limits the entries from index first on to some names of the host, unless
// applies is nil.
func (l *location) restrict(first int, applies func(host string) bool) {
	if applies == nil {
		return
	}
	if l.only == nil {
		l.only = make(map[int]func(string) bool)
	}
	for i := first; i < len(l.Out.Entries); i++ {
		l.only[i] = applies
	}
}

// setHeaders gives e the headers of the server, those of l if located is set, and those of
// a block, which may be nil. Only the innermost add_header and proxy_hide_header apply.
func (l *location) setHeaders(e *ingress.Entry, located bool, block *script) {
	var request, response, hidden, cors, custom []ingress.HeaderOp
	g := l.o.globals
	levels := [...][2]*script{{g.http}, {cmp.Or(l.s.snippet, l.o.serverSnippet), g.server}, {}, {block}}
	if located {
		levels[2] = [2]*script{l.o.locationSnippet, g.location}
		e.CORS, cors = l.o.CORS, l.o.cors
		custom = l.o.customHeaders
	}
	if l.forwardedPrefix != nil {
		request = []ingress.HeaderOp{{Name: "X-Forwarded-Prefix", Value: *l.forwardedPrefix}}
	}
	if l.o.connection != "" {
		request = append(request, ingress.HeaderOp{Name: "Connection", Value: l.o.connection})
	}
	e.RequestTemplates, e.ResponseTemplates = nil, nil
	for _, level := range levels {
		scripts := slices.DeleteFunc(level[:], func(s *script) bool { return s == nil })
		for _, s := range scripts {
			if s.hidden != nil {
				hidden = nil
			}
			if s.adds {
				response = slices.DeleteFunc(response, func(h ingress.HeaderOp) bool { return h.Op == ingress.AddHeader })
			}
		}
		for _, s := range scripts {
			if s.contentType != "" && e.Response != nil && e.Response.Text != "" {
				response = append(response, ingress.HeaderOp{Name: "Content-Type", Value: s.contentType})
			}
			for _, h := range s.withheld {
				if !l.o.getsFromAuthentication(h.Name) { // a ConfigMap's snippet cannot know that
					request = append(request, h)
				}
			}
			request = l.expand(request, &e.RequestTemplates, s.request)
			response = append(response, s.response...)
			hidden = append(hidden, s.hidden...)
		}
	}
	e.RequestHeaders = request
	// Only the upstream's headers are hidden, not those that nginx adds.
	response = l.expand(slices.Concat(hidden, cors), &e.ResponseTemplates, response)
	e.ResponseHeaders = append(response, custom...)
}

// expand appends ops to list, except the values that depend on the request, which become
// templates. An object name with control characters, which Kubernetes does not allow,
// empties a value.
func (l *location) expand(list []ingress.HeaderOp, templates *[]ingress.HeaderTemplate, ops []ingress.HeaderOp) []ingress.HeaderOp {
	for _, h := range ops {
		if h.Op != ingress.AddHeader {
			*templates = slices.DeleteFunc(*templates, func(t ingress.HeaderTemplate) bool { return strings.EqualFold(t.Name, h.Name) })
		}
		variable := -1
		if strings.Contains(h.Value, "$") {
			h.Value, variable = expandVariables(h.Value, l.p)
			if strings.ContainsFunc(h.Value, dialect.IsControl) {
				h.Value = ""
			}
		}
		if variable < 0 {
			list = append(list, h)
			continue
		}
		*templates = append(*templates, ingress.HeaderTemplate{Name: h.Name, Value: h.Value})
		if h.Op == ingress.SetHeader {
			list = append(list, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: h.Name})
		}
	}
	return list
}

// backend returns b with the settings of l, for requests with the given condition on their scheme.
func (l *location) backend(b ingress.Backend, scheme string) ingress.Backend {
	o, tls := l.o, l.o
	b.Scheme, b.Protocol, b.Balance = o.scheme, o.protocol, o.balance
	if o.autoScheme && scheme == "https" {
		b.Scheme = scheme
	}
	if o.unverifiedUpstreams && b.Scheme == "https" {
		if o.caSecret == "" && !o.globals.Get("proxy-ssl-location-only").Bool() {
			tls = cmp.Or(l.s.upstreamTLS, o)
		}
		b.SkipVerify = !tls.verify
	}
	b.CASecret, b.SNI = strings.TrimPrefix(tls.caSecret, o.Source.Namespace+"/"), tls.sni
	return b
}

// writeBackends writes e with the backends of l.
func (l *location) writeBackends(e ingress.Entry, part string) {
	if l.o.autoScheme && e.When.Scheme == "" && !l.fallback {
		secure := e
		secure.When.Scheme = "https"
		l.writeBackends(secure, join(part, "auto-https"))
	}
	switch {
	case !l.fallback:
		e.Backends = []ingress.Backend{l.backend(l.p.Backend, e.When.Scheme)}
		if l.canary != nil {
			e.Backends = l.writeCanary(e, part)
		}
	case l.o.globals.defaultBackend != nil:
		e.Backends = []ingress.Backend{l.p.Backend}
	case l.o.guardsUnrouted && e.Policies.Guarded(): // a fixed response would skip them
		e.Backends = []ingress.Backend{{Weight: 1, Invalid: true, InvalidStatus: 404}}
	default:
		e.Response, e.Policies = &ingress.Response{Status: 404}, nil
	}
	l.emit(e, part)
}

// writeCanary writes a copy of e for each condition of the canary, and returns the
// weighted backends for all other requests. A table tries headers before cookies.
func (l *location) writeCanary(e ingress.Entry, of string) []ingress.Backend {
	c, stable, next := l.canary.canary, e.Backends[0], l.backend(*l.canaryBackend, e.When.Scheme)
	next.Balance = l.canary.balance
	if !stable.Invalid && !next.Invalid {
		next.Fallback, next.Defaults = new(stable), []string{ingress.SettingFallback}
	}
	headers, affinity := e.When.Headers, e.Affinity
	write := func(part string, when route.Conditions, to ingress.Backend) {
		e.When.Headers, e.When.Cookies, e.Backends = slices.Concat(when.Headers, headers), when.Cookies, []ingress.Backend{to}
		e.Affinity = affinity
		if c.legacy && to.Service == next.Service {
			e.Affinity = nil
		}
		l.emit(e, of, part)
		if c.underscored != "" && when.Headers != nil {
			e.When.Headers = slices.Clone(e.When.Headers)
			e.When.Headers[0].Name = c.underscored
			l.emit(e, of, part, "underscores")
		}
	}
	switch {
	case c.header == "":
	case c.value != "":
		write("canary-header", c.byHeader(route.Equals, c.value), next)
	case c.pattern != "":
		write("canary-header", c.byHeader(route.Matches, c.pattern), next)
	default:
		write("canary-header-always", c.byHeader(route.Equals, "always"), next)
		write("canary-header-never", c.byHeader(route.Equals, "never"), stable)
	}
	if c.cookie != "" {
		write("canary-cookie-always", c.byCookie("always"), next)
		write("canary-cookie-never", c.byCookie("never"), stable)
	}
	stable.Weight, next.Weight = uint32(c.total-c.weight), uint32(c.weight)
	return []ingress.Backend{stable, next}
}
