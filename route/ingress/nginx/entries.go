package nginx

// This file writes a plan as entries.

import (
	"cmp"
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
	n := 2 // for the default server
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
	if root := h.appRoot; root != nil && (l.o.hostWideAppRoot && l == h.leads[0] || !l.o.hostWideAppRoot && l == root) {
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
	aliases := l.s.aliases(l.o)
	if l.block != nil {
		aliases = l.s.allAliases
	}
	if len(aliases) == 0 && len(l.only) == 0 {
		return
	}
	written := slices.Clone(l.Out.Entries[first:])
	l.Out.Entries = l.Out.Entries[:first]
	for _, name := range append([]string{l.s.name}, aliases...) {
		for i, e := range written {
			if name != l.s.name {
				e.Pattern.Host, e.Source.Part = name, join(e.Source.Part, "alias="+name)
			}
			if applies := l.only[first+i]; applies == nil || applies(name) {
				l.Out.Entries = append(l.Out.Entries, e)
			}
		}
	}
	l.only = nil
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

func (l *location) exactly(path string) route.Pattern {
	return route.Pattern{Host: l.p.Host, Path: path, Type: route.Exact, Priority: l.s.top}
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
		l.o.quirk(&l.Report, ingress.Note, CodeRedirectOrder, atAppRoot, "the redirect to app-root comes before the redirect to https", "https comes first")
		if !l.o.httpsRedirectLast {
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
	if !l.o.wwwNamesPort {
		write("", "www", rewrite.SetHostname(l.s.name))
		return
	}
	l.Note(CodeDropsSlash, atWWW, "the controller's redirect drops a trailing slash, which is kept here; it also names the default port, where Strict mode keeps the request's")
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
	if l.writeAnswers(); l.block != nil {
		return
	}
	l.writeSnippetRedirects()
	if l.writeSlashRedirect(); l.answered {
		return
	}
	e := ingress.Entry{Pattern: l.pattern, Redirect: l.redirect, Rules: l.rules, MaxBodySize: l.o.maxBodySize, Back: l.o.back}
	server := cmp.Or(l.s.snippet, l.o.serverSnippet)
	if l.setHeaders(&e, server == nil || !server.redirectsAll(), nil); l.always {
		l.emit(e, l.part)
		return
	}
	if l.toHTTPS() {
		l.writeHTTPS()
	}
	if l.fallback && !l.o.answersUnrouted(l.s) || !l.spareMethods(&e) {
		return
	}
	l.o.forward(&e)
	l.Finish(&e)
	if e.Affinity != nil && e.Affinity.Path == "" {
		e.Affinity = new(*e.Affinity)
		if e.Affinity.Path = l.p.Path; l.p.Path == "" || regexp.QuoteMeta(l.p.Path) != l.p.Path && l.allRegex() || e.Affinity.Validate() != nil {
			e.Affinity.Path = "/"
		}
	}
	l.writeVariants(e)
	l.writeBackends(e, l.part)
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
		if e.Backends = []ingress.Backend{l.backend(l.p.Backend, e.When.Scheme)}; l.canary != nil {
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

// writeHTTPS writes the redirect to https, which precedes all that l forwards.
func (l *location) writeHTTPS() {
	pattern := l.pattern
	if l.variants != nil {
		pattern, _ = l.route(branch{paths: l.area()}, len(l.variants)+1)
	}
	if !l.o.httpsRedirectLast {
		l.emit(l.httpsEntry(pattern, nil), l.part, "https")
		return
	}
	e := l.httpsEntry(pattern, l.rules)
	e.CORS, e.ResponseHeaders = l.o.CORS, l.o.cors
	if l.emit(e, l.part, "https"); len(l.s.plainAliases) > 0 && !l.o.forceSSL {
		l.restrict(len(l.Out.Entries)-1, func(host string) bool { return !slices.Contains(l.s.plainAliases, host) })
	}
}

// writeSnippetRedirects writes the redirects that are routes of their own.
func (l *location) writeSnippetRedirects() {
	previous := ""
	for _, line := range slices.Concat(l.exact, l.branches) {
		e, part := ingress.Entry{Redirect: line.to}, strings.TrimPrefix(line.at.Key, prefix)
		if part == "configuration-snippet" {
			e.Rules, e.CORS, e.ResponseHeaders = l.s.rules(), l.o.CORS, l.o.cors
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
		e.Pattern = route.Pattern{Host: l.p.Host, Path: line.branch, Type: route.Regex, Priority: l.pattern.Priority + l.room() + 1}
		if l.toHTTPS() && !l.o.httpsRedirectLast {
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
	l.o.quirk(&l.Report, ingress.Note, CodeSlashRedirect, atPath, path+" is redirected to "+l.text, "a Prefix matches both, and an Exact path only itself")
	if l.o.addsSlash {
		s.paths[exact] = l.p // an Exact and a Prefix /p/ share one redirect
		to := &ingress.Redirect{Status: 301, Rules: rules(atPath, rewrite.SetPath(l.text), rewrite.SetPort(""))}
		l.emit(ingress.Entry{Pattern: l.exactly(path), Rules: s.rules(), Redirect: to}, "slash-redirect")
	}
}

// setHeaders gives e the headers of the server, those of l if located is set, and those of
// a block, which may be nil. Only the innermost add_header and proxy_hide_header apply.
func (l *location) setHeaders(e *ingress.Entry, located bool, block *script) {
	var request, response, hidden, cors, custom []ingress.HeaderOp
	g := l.o.globals
	levels := [...][2]*script{{g.http}, {cmp.Or(l.s.snippet, l.o.serverSnippet), g.server}, {}, {block}}
	if located {
		levels[2], e.CORS, cors, custom = [2]*script{l.o.locationSnippet, g.location}, l.o.CORS, l.o.cors, l.o.customHeaders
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
			request, response, hidden = l.expand(request, &e.RequestTemplates, s.request), append(response, s.response...), append(hidden, s.hidden...)
		}
	}
	// Only the upstream's headers are hidden, not those that nginx adds.
	e.RequestHeaders, e.ResponseHeaders = request, append(l.expand(slices.Concat(hidden, cors), &e.ResponseTemplates, response), custom...)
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
			if h.Value, variable = expandVariables(h.Value, l.p); strings.ContainsFunc(h.Value, dialect.IsControl) {
				h.Value = ""
			}
		}
		if variable < 0 {
			list = append(list, h)
		} else if *templates = append(*templates, ingress.HeaderTemplate{Name: h.Name, Value: h.Value}); h.Op == ingress.SetHeader {
			list = append(list, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: h.Name})
		}
	}
	return list
}

// writeCanary writes a copy of e for each condition of the canary, and returns the
// weighted backends for all other requests. A table tries headers before cookies.
func (l *location) writeCanary(e ingress.Entry, of string) []ingress.Backend {
	c, stable, next := l.canary.canary, e.Backends[0], l.backend(*l.canaryBackend, e.When.Scheme)
	if next.Balance = l.canary.balance; !stable.Invalid && !next.Invalid {
		next.Fallback, next.Defaults = new(stable), []string{ingress.SettingFallback}
	}
	headers, affinity := e.When.Headers, e.Affinity
	write := func(part string, when route.Conditions, to ingress.Backend) {
		e.When.Headers, e.When.Cookies, e.Backends = slices.Concat(when.Headers, headers), when.Cookies, []ingress.Backend{to}
		if e.Affinity = affinity; c.legacy && to.Service == next.Service {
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
