package nginx

// This file writes a plan as entries.

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

func (p *plan) write(out *ingress.Translation) {
	// Entries are large, so room for the usual ones is made at once.
	n := 2 // for the default server
	for _, l := range slices.Concat(p.locations...) {
		n++
		if l.toHTTPS() {
			n++
		}
	}
	out.Entries = slices.Grow(out.Entries, n)
	for _, list := range p.locations {
		for _, l := range list {
			p.hosts[l.s].writeWith(l)
		}
		for _, l := range list {
			if l.block != nil {
				l.writeBlock()
			} else {
				l.withAliases(l.writeWithinBudget)
			}
		}
		if len(list) > 0 {
			list[0].o.Budget.Finish()
		}
	}
}

// writeWithinBudget writes the entries of l, or only a closed entry if they exceed the route budget.
func (l *location) writeWithinBudget() {
	first, budget := len(l.Out.Entries), l.budget()
	budget.Admit(&l.Report)
	l.write()
	if !budget.Charge() {
		l.Out.Entries, l.only = l.Out.Entries[:first], nil
		budget.Refuse(&l.Report)
		l.write()
	}
	if l.Reason == ingress.CodeExpansion {
		l.lostGuards = slices.ContainsFunc(l.s.snippetsOf(l.o), (*script).withholds)
		l.protectHostsBelow(l.Out.Entries[first:])
	}
}

// writeBlock writes the block l under the host and all its aliases. appendBlocks has already
// counted these entries against the route budget.
func (l *location) writeBlock() {
	first := len(l.Out.Entries)
	l.write()
	written, add := l.take(first)
	add(l.s.name)
	if l.s.aliasesRefused {
		l.s.allAliases.Refuse(l.Out, written)
		l.protectHostsBelow(written)
		return
	}
	for _, alias := range l.s.allAliases.Names {
		add(alias)
	}
}

// protectHostsBelow applies if l is on a wildcard host or has no host, and was closed because its
// refusals exceed the route budget. The refusals of *.example.com would also have protected their
// paths under a.example.com, even against a route for the same path. Adding the closed entries to
// Translation.Outside keeps that protection.
func (l *location) protectHostsBelow(closed []ingress.Entry) {
	if !l.lostGuards || l.s.name != "" && l.s.name[0] != '*' {
		return
	}
	for _, e := range closed {
		l.Out.Outside = append(l.Out.Outside, dialect.Refused(e, e.Pattern.Host))
	}
}

// writeWith writes the host's app-root and from-to-www-redirect if l is the location that they come
// from, so that they rank among other entries by the age of its Ingress. In Compat, app-root
// precedes all paths whichever Ingress has it, so it is written with the first Ingress of the host.
func (h *host) writeWith(l *location) {
	if root := h.appRoot; root != nil {
		writtenWith := root
		if l.o.hostWideAppRoot {
			writtenWith = h.leads[0]
		}
		if l == writtenWith {
			root.withAliases(root.writeAppRoot)
		}
	}
	if l == h.www {
		l.writeWWW()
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
			https := l.httpsEntry(l.exactly("/"), nil)
			https.Role = ingress.RoleAppRoot
			l.emit(https, controllers.PartAppRoot, "https")
		}
	}
	root := ingress.Entry{Role: ingress.RoleAppRoot, Pattern: l.exactly("/"), Rules: l.s.rules(), Redirect: l.o.appRoot}
	l.emit(root, controllers.PartAppRoot)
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

// cookiePath returns the default Path of the affinity cookie, or "" for "/". A browser compares it as text, so
// an expression such as /shop(/|$)(.*) gives only its whole literal segments, and none if it ignores case.
func (l *location) cookiePath() string {
	switch {
	case regexp.QuoteMeta(l.p.Path) == l.p.Path:
		return l.p.Path
	case l.allRegex():
		return ""
	case l.expr == nil:
		return l.p.Path
	}
	segments := strings.Split(l.expr.Prefix(), "/")
	return strings.Join(segments[:min(len(segments), 1+overlap.LiteralSegments(&l.pattern))], "/")
}

func (l *location) write() {
	if l.Closed() {
		closed := l.ClosedEntry(l.p, l.pattern)
		if l.canary != nil { // its Service has the same pages, so no other route may lead there
			closed.Backends = append(closed.Backends, ingress.Backend{Service: l.canaryBackend.Service, Weight: 1, Invalid: true})
		}
		l.emit(closed, l.part)
	}
	if l.Closed() || l.Omitted() {
		return
	}
	l.writeAnswers()
	if l.block != nil {
		return
	}
	l.writeSnippetRedirects()
	l.writeSlashRedirect()
	if l.answered {
		return
	}
	e := ingress.Entry{Pattern: l.pattern, Redirect: l.redirect, Rules: l.rules, MaxBodySize: l.o.maxBodySize, Back: l.o.back}
	server := cmp.Or(l.s.snippet, l.o.serverSnippet)
	l.setHeaders(&e, server == nil || !server.redirectsAll(), nil)
	if l.always {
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
		e.Affinity.Path = l.cookiePath()
		if e.Affinity.Path == "" || e.Affinity.Validate() != nil {
			e.Affinity.Path = "/"
		}
	}
	l.writeVariants(e)
	l.writeBackends(e, l.part)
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
	l.emit(e, l.part, "https")
	if len(l.s.plainAliases) > 0 && !l.o.forceSSL {
		l.restrict(len(l.Out.Entries)-1, func(host string) bool { return !slices.Contains(l.s.plainAliases, host) })
	}
}

// writeSnippetRedirects writes the redirects that are routes of their own.
func (l *location) writeSnippetRedirects() {
	previous := ""
	for _, line := range slices.Concat(l.exact, l.regexRedirects) {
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
		e.Pattern = route.Pattern{Host: l.p.Host, Path: line.branch, Type: route.Regex, Priority: l.pattern.Priority + l.headroom() + 1}
		if l.toHTTPS() && !l.o.httpsRedirectLast {
			l.emit(l.httpsEntry(e.Pattern, e.Rules), l.part, part, "https")
		}
		l.emit(e, l.part, part)
	}
}

// hasLocation reports whether the host has that very path, to which nginx then adds no slash.
func (s *server) hasLocation(path string) bool {
	return s.paths[pathKey{path: path}] != nil || s.paths[pathKey{path: path, exact: true}] != nil
}

// writeSlashRedirect writes nginx's own redirect from /p to a location /p/.
func (l *location) writeSlashRedirect() {
	path, ok := strings.CutSuffix(l.text, "/")
	if !ok || path == "" || l.allRegex() {
		return
	}
	s := l.s
	if s.hasLocation(path) || s.snippet.redirectOf(normalize(path)) != nil {
		return
	}
	l.o.quirk(&l.Report, ingress.Note, CodeSlashRedirect, atPath, path+" is redirected to "+l.text, "a Prefix matches both, and an Exact path only itself")
	if l.o.addsSlash {
		s.paths[pathKey{path: path, exact: true}] = l.p // an Exact and a Prefix /p/ share one redirect
		to := &ingress.Redirect{Status: 301, Rules: rules(atPath, rewrite.SetPath(l.text), rewrite.SetPort(""))}
		l.emit(ingress.Entry{Pattern: l.exactly(path), Rules: s.rules(), Redirect: to}, "slash-redirect")
	}
}
