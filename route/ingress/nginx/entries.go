package nginx

// This file writes a plan as entries.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func (p *plan) write(out *ingress.Translation) {
	// Entries are large, so room for the usual ones is made at once.
	n := 0
	for _, l := range slices.Concat(p.locations...) {
		if n++; l.toHTTPS() {
			n++
		}
	}
	out.Entries = slices.Grow(out.Entries, n)
	for _, list := range p.locations {
		for _, l := range list {
			p.hosts[l.s].writeWith(l)
		}
		for _, l := range list {
			l.withAliases(l.write)
		}
	}
}

// writeWith writes the entries of the host that are as old as l. In Compat,
// app-root precedes all paths, whichever Ingress has it.
func (h *host) writeWith(l *location) {
	if root := h.appRoot; root != nil && (l.o.compat && l == h.leads[0] || !l.o.compat && l == root) {
		root.withAliases(root.writeAppRoot)
	}
	if l == h.www {
		l.writeWWW()
	}
}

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

// withAliases calls write and repeats its entries for each alias of the host.
func (l *location) withAliases(write func()) {
	first := len(l.Out.Entries)
	write()
	written := l.Out.Entries[first:]
	for _, alias := range l.s.aliases(l.o) {
		for _, e := range written {
			e.Pattern.Host, e.Source.Part = alias, join(e.Source.Part, "alias="+alias)
			l.Out.Entries = append(l.Out.Entries, e)
		}
	}
}

func (l *location) exactly(path string) route.Pattern {
	return route.Pattern{Host: l.p.Host, Path: path, Type: route.Exact}
}

// httpsEntry returns the entry that redirects a pattern's http requests to https,
// after those of the rules that can lead to another route.
func (l *location) httpsEntry(pattern route.Pattern, first []rewrite.Rule) ingress.Entry {
	e := dialect.HTTPS{Status: l.o.hostStatus, Origin: atSSLRedirect}.Entry(&ingress.Entry{Pattern: pattern}, "")
	for _, r := range first {
		if r.Hook == rewrite.BeforeLocation {
			e.Rules = append(e.Rules, r)
		}
	}
	return e
}

func (l *location) writeAppRoot() {
	if l.o.wantsHTTPS(l.s) {
		l.o.quirk(&l.Report, CodeRedirectOrder, atAppRoot, "the redirect to app-root comes before the redirect to https", "https comes first")
		if !l.o.compat {
			l.emit(l.httpsEntry(l.exactly("/"), nil), "app-root", "https")
		}
	}
	l.emit(ingress.Entry{Pattern: l.exactly("/"), Rules: l.s.rules(), Redirect: l.o.appRoot}, "app-root")
}

func (l *location) writeWWW() {
	write := func(scheme, part string, to rewrite.Action) {
		l.emit(ingress.Entry{
			Pattern:  route.Pattern{Host: otherWWW(l.s.name), Path: "/"},
			When:     route.Conditions{Scheme: scheme},
			Redirect: &ingress.Redirect{Status: l.o.hostStatus, Rules: rules(atWWW, to)},
		}, part)
	}
	if !l.o.compat {
		write("", "www", rewrite.SetHostname(l.s.name))
		return
	}
	l.Warn(CodeDropsSlash, atWWW, "the controller's redirect drops a trailing slash, which is kept here; it also names the default port, where Strict mode keeps the request's")
	write("http", "www-http", rewrite.SetHost(l.s.name+":80"))
	write("https", "www-https", rewrite.SetHost(l.s.name+":443"))
}

func (l *location) write() {
	if l.Closed() {
		l.emit(l.ClosedEntry(l.p, l.pattern), l.part)
	}
	if l.Closed() || l.Omitted() {
		return
	}
	l.writeSnippetRedirects()
	l.writeSlashRedirect()
	e := ingress.Entry{Pattern: l.pattern, Redirect: l.redirect, Rules: l.rules, MaxBodySize: l.o.maxBodySize, Back: l.o.back}
	e.RequestHeaders, e.ResponseHeaders = l.headers()
	if l.always {
		l.emit(e, l.part)
		return
	}
	if l.toHTTPS() && l.o.compat {
		l.emit(l.httpsEntry(l.pattern, l.rules), l.part, "https")
	} else if l.toHTTPS() {
		l.emit(l.httpsEntry(l.pattern, nil), l.part, "https")
	}
	if l.fallback {
		return
	}
	l.o.CopyTo(&e)
	l.Finish(&e)
	if e.Affinity != nil && e.Affinity.Path == "" {
		e.Affinity = new(*e.Affinity)
		if e.Affinity.Path = l.p.Path; l.p.Path == "" || regexp.QuoteMeta(l.p.Path) != l.p.Path && l.allRegex() || e.Affinity.Validate() != nil {
			e.Affinity.Path = "/"
		}
	}
	e.Backends = []ingress.Backend{l.o.backend(l.p.Backend)}
	if l.canary != nil {
		e.Backends = l.writeCanary(e)
	}
	l.emit(e, l.part)
}

// writeSnippetRedirects writes the redirects that are routes of their own.
func (l *location) writeSnippetRedirects() {
	previous := ""
	for _, line := range slices.Concat(l.exact, l.branches) {
		e, part := ingress.Entry{Redirect: line.to}, strings.TrimPrefix(line.at.Key, prefix)
		if part == "configuration-snippet" {
			e.Rules = l.s.rules()
		}
		if line.exact {
			e.Pattern = l.exactly(line.literal)
			l.emit(e, l.part, part+"="+line.literal)
			continue
		}
		if line.at.Key == previous {
			part += "@" + strconv.Itoa(line.at.Offset)
		}
		previous = line.at.Key
		e.Pattern = route.Pattern{Host: l.p.Host, Path: line.branch, Type: route.Regex, Priority: l.pattern.Priority + 1}
		if l.toHTTPS() {
			l.emit(l.httpsEntry(e.Pattern, e.Rules), l.part, part, "https")
		}
		l.emit(e, l.part, part)
	}
}

// writeSlashRedirect writes nginx's own redirect from /p to a location /p/.
func (l *location) writeSlashRedirect() {
	path, ok := strings.CutSuffix(l.text, "/")
	s, exact := l.s, pathKey{path: path, exact: true}
	if !ok || path == "" || l.allRegex() || s.paths[pathKey{path: path}] != nil || s.paths[exact] != nil || s.snippet.redirectOf(normalize(path)) != nil {
		return
	}
	l.o.quirk(&l.Report, CodeSlashRedirect, atPath, path+" is redirected to "+l.text, "a Prefix matches both, and an Exact path only itself")
	if l.o.compat {
		s.paths[exact] = l.p // an Exact and a Prefix /p/ share one redirect
		to := &ingress.Redirect{Status: 301, Rules: rules(atPath, rewrite.SetPath(l.text), rewrite.SetPort(""))}
		l.emit(ingress.Entry{Pattern: l.exactly(path), Rules: s.rules(), Redirect: to}, "slash-redirect")
	}
}

// headers returns the header operations of l. A location inherits the server's
// add_header and proxy_hide_header only if it has none of its own.
func (l *location) headers() (request, response []ingress.HeaderOp) {
	if l.forwardedPrefix != nil {
		request = []ingress.HeaderOp{{Name: "X-Forwarded-Prefix", Value: *l.forwardedPrefix}}
	}
	own := l.o.locationSnippet
	var hidden []ingress.HeaderOp
	for _, s := range l.s.snippetsOf(l.o) {
		if s.hidden != nil {
			hidden = s.hidden
		}
		for _, h := range s.request {
			request = append(request, l.expand(h))
		}
		for _, h := range s.response {
			if h.Op != ingress.AddHeader || s == own || own == nil || !own.adds {
				response = append(response, l.expand(h))
			}
		}
	}
	// Only the upstream's headers are hidden, not those that nginx adds.
	return request, slices.Concat(hidden, l.o.cors, response)
}

// expand replaces the variables in h. An object name with control characters,
// which Kubernetes does not allow, empties the value.
func (l *location) expand(h ingress.HeaderOp) ingress.HeaderOp {
	if strings.Contains(h.Value, "$") {
		if h.Value, _ = expandVariables(h.Value, l.p); strings.ContainsFunc(h.Value, dialect.IsControl) {
			h.Value = ""
		}
	}
	return h
}

// writeCanary writes a copy of e for each condition of the canary, and returns the
// weighted backends for all other requests. A table tries headers before cookies.
func (l *location) writeCanary(e ingress.Entry) []ingress.Backend {
	c, stable, next := l.canary, e.Backends[0], l.o.backend(*l.canaryBackend)
	write := func(part string, when route.Conditions, to ingress.Backend) {
		e.When, e.Backends = when, []ingress.Backend{to}
		l.emit(e, l.part, part)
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
