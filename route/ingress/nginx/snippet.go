package nginx

// This file reads configuration-snippet and server-snippet, with their if and location blocks.

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

func (o *object) newSnippetReader(v value) *snippetReader {
	return &snippetReader{script: &script{origin: v.Origin(), text: v.Text}, o: o, report: &o.Report, server: v.Name == "server-snippet", at: v.Origin()}
}

func readSnippet(o *object, v value) *script {
	r := o.newSnippetReader(v)
	o.findAssigned()
	r.read(v.Raw, 0)
	r.offerAccess()
	r.at = r.origin
	switch {
	case len(r.clauses)+countClauses(r.blocks) > maxClauses:
		r.fail(v.Class, CodeSnippet, "the blocks of a snippet may make %d routes: shorten it", maxClauses)
		r.clauses, r.blocks = nil, nil
	case r.structured:
		r.redirects = nil // the clauses have them too, in their place among the blocks
	default:
		r.clauses = nil
	}
	if !r.server {
		r.nestBlocks()
	}
	return r.script
}

// read translates the directives of text, which begins at an offset of the snippet.
func (r *snippetReader) read(text string, offset int) {
	list, bad := snippet.Nginx(text)
	if len(list) > maxDirectives {
		r.at.Offset = offset + list[maxDirectives].Offset
		r.fail(class.Snippet, CodeSnippet, "a snippet may have %d directives: shorten it", maxDirectives)
		return
	}
	for _, d := range list {
		r.at.Offset, d.BlockOffset = offset+d.Offset, offset+d.BlockOffset
		r.directive(d)
	}
	if bad >= 0 {
		r.at.Offset = offset + bad
		r.fail(class.Snippet, CodeSnippet, "the snippet is malformed here: check its semicolons, quotes and braces")
	}
	r.makeRules()
}

// hasReturn reports whether the block of d has a return directive.
func hasReturn(d snippet.Directive) bool {
	list, _ := snippet.Nginx(d.Block[1 : len(d.Block)-1])
	return slices.ContainsFunc(list, func(d snippet.Directive) bool { return d.Name == "return" })
}

// directive translates d, or else gives it the outcome of its class.
func (r *snippetReader) directive(d snippet.Directive) {
	switch c, simple := snippet.NginxClass(d), d.Block == ""; {
	case simple && d.Name == "rewrite":
		r.rewrite(d)
	case simple && d.Name == "return":
		r.returns(d)
	case simple && (d.Name == "allow" || d.Name == "deny") && r.inside != "if" && r.access.add(d, r.at):
	case simple && d.Name == "default_type" && len(d.Args) == 1:
		r.contentType = d.Args[0]
	case simple && r.inside == "" && !r.server && slices.Equal(d.Args, []string{"off"}) && r.o.turnOff(d.Name):
	case simple && d.Name == "break" && r.ends():
	case !simple && d.Name == "location" && r.inside == "" && r.locationBlock(d):
	case !simple && d.Name == "if" && r.inside != "if" && (c == class.Guard || hasReturn(d)) && r.ifBlock(d):
	case !simple && d.Name == "limit_except" && r.inside == "" && r.limitExcept(d):
	case simple && c != class.Guard && r.headers(d):
	case c == class.Harmless:
		r.fail(c, CodeIgnored, "%s is ignored: it does not affect routing or rewriting", d.Name)
	case c.Outcome() == class.Warned:
		p := r.fail(c, CodeRefused, "%s is unsupported (%s): %v", d, c.Effect(), dialect.Handle(""))
		r.withholdInputs(d, false, p)
	default:
		r.fail(c, CodeSnippet, "%s is unsupported or malformed, and may restrict or divert requests: use an annotation, or %v", d, dialect.Handle(""))
	}
}

func (r *snippetReader) rewrite(d snippet.Directive) {
	flag := ""
	if len(d.Args) == 3 {
		flag = d.Args[2]
	}
	if len(d.Args) < 2 || len(d.Args) > 3 || !slices.Contains([]string{"", "last", "break", "redirect", "permanent"}, flag) {
		r.fail(class.Rewrite, CodeSnippet, "%s is malformed: write an expression, a replacement and optionally last, break, redirect or permanent", d)
		return
	}
	expr, err := regex.ParsePCRE(d.Args[0])
	if err != nil {
		r.fail(class.Rewrite, CodeRegex, "%s: %v", d, err.WithoutAdvice())
		return
	}
	to, f := parseTarget(d.Args[1])
	if f != nil {
		r.fail(class.Rewrite, f.code, "%s: %s", d, f.text)
		return
	}
	r.tests, r.captures = true, nil
	if n := to.lastGroup(); n > expr.Groups() {
		r.o.Warn(CodeNoGroup, r.at, "$%d is empty, because %.64s has no group %[1]d", n, expr)
		to = to.upTo(expr.Groups())
	}
	switch m := newMatcher(expr); {
	case flag == "permanent":
		r.rewriteToRedirect(d, m, to, 301)
	case flag == "redirect" || to.absolute:
		r.rewriteToRedirect(d, m, to, 302)
	case r.unreachable(d):
	case to.whole:
		r.fail(class.Rewrite, CodeVariable, "%s: the request URI is supported only in a redirect: use a capture", d)
	case r.inside == "location" && flag == "break", r.inside == "if" && r.outer.inside != "":
		r.decline(class.Rewrite, CodeSnippet, "%s is unsupported here: in a location block, write it outside any if and with the flag last", d)
	default:
		r.chained = r.chained || flag == ""
		r.lines = append(r.lines, &rewriteLine{matcher: m, at: r.at, to: to, flag: flag})
	}
}

// offerAccess makes a policy of the directives outside all blocks.
func (r *snippetReader) offerAccess() {
	a, o := &r.access, r.o
	r.at = a.at
	switch {
	case a.text == "":
		return
	case a.allowsRest && a.Deny == nil:
		o.Note(CodeIgnored, a.at, "allow all is ignored: it admits every client")
		return
	case !a.deniesRest && a.Deny == nil:
		a.err = errors.New("the list admits every client, which is hardly meant: end it with deny all")
	case !a.deniesRest:
		a.Allow = nil
	case a.Allow == nil:
		a.Deny = policy.Networks{netip.PrefixFrom(netip.IPv4Unspecified(), 0), netip.PrefixFrom(netip.IPv6Unspecified(), 0)}
	}
	setting := func(key string) string { return strings.TrimSpace(o.settings[key]) }
	a.AddressHeader = forwardedForHeader(setting)
	if on, _ := strconv.ParseBool(setting("use-proxy-protocol")); on && !o.Handles("use-proxy-protocol") {
		a.err = errors.New("allow and deny need the client's address from the PROXY protocol: " +
			"enforce them in the load balancer instead, or implement use-proxy-protocol in the listener; " +
			dialect.WithoutProxyProtocol)
	}
	written := policy.Opaque{Name: strings.TrimPrefix(a.at.Key, prefix), Value: strings.TrimSpace(a.text)}
	if !o.Offer(o.cluster, CodeSnippet, dialect.Demand{Written: written, Spec: new(a.Access), Err: a.err, At: a.at}) {
		r.fail(class.Guard, CodeSnippet, "%.80q restricts access: %v", written.Value, ingress.Suggest(ingress.OptionEnforce))
	}
	n := len(o.Policies) - 1
	r.policies, r.closes = o.Policies[n:], r.closes || !o.Policies[n].Applied()
	// nginx checks addresses before any login, and also on the paths that need none.
	o.Policies = slices.Concat(r.policies, o.Policies[:n])
	o.written, o.publicPolicies = slices.Concat(r.policies, o.written), slices.Concat(r.policies, o.publicPolicies)
}

// enter returns a reader for the body of d, whose problems close only that block.
func (r *snippetReader) enter(d snippet.Directive) *snippetReader {
	report := r.o.For(r.o.Source)
	report.Where = "for the requests of " + d.String() + ": "
	return &snippetReader{script: &script{origin: r.origin}, o: r.o, report: &report, at: r.at, outer: r,
		inside: d.Name, server: r.server, chained: r.chained && d.Name == "if", expanded: r.expanded}
}

// readBody translates the body of d. If that fails, one closed clause remains.
func (r *snippetReader) readBody(d snippet.Directive) {
	at := r.at
	if !r.closes {
		r.read(d.Block[1:len(d.Block)-1], d.BlockOffset+1)
	}
	r.at, r.outer.expanded = at, r.expanded
	if r.closes {
		r.clauses, r.rules = []clause{{at: at, closed: true}}, nil
	}
	for i := range r.clauses {
		r.clauses[i].body = cmp.Or(r.clauses[i].body, r.script)
	}
	r.outer.moves, r.outer.structured = r.outer.moves || r.moves, true
}

// ifBlock translates an if, unless its condition is unsupported.
func (r *snippetReader) ifBlock(d snippet.Directive) bool {
	c, ok := parseComparison(d.Args)
	inner, paths, conditions := r.enter(d), everywhere, []condition{{}}
	if ok && (c.variable == "$uri" || c.variable == "$request_uri") {
		paths, ok = inner.paths(c)
	} else if ok {
		conditions, ok = r.conditions(c)
	}
	switch {
	case !ok && r.chained && c.variable == "$uri":
		r.decline(class.Guard, CodeSnippet, "%s is unsupported after a rewrite without a flag: move it before the rewrite, or add the flag last", d)
		return true
	case !ok && paths == everywhere, r.o.assigned[strings.ToLower(c.variable)]:
		return false
	case r.unreachable(d):
		return true
	case !ok:
		inner.decline(class.Guard, CodeSnippet, "the condition is unsupported, so it is taken to hold for all paths like it: test only the path, in RE2 syntax")
	}
	inner.readBody(d)
	if inner.rules != nil {
		inner.clauses = append(inner.clauses, clause{at: r.at, rules: inner.rules, body: inner.script})
	}
	if len(r.lines) > 0 || r.varies || inner.breaks && r.o.target != nil {
		r.report.Warn(CodeSnippetChain, r.at, "%s is tested before all rewrites, and does not skip any: make it and them exclude each other", d)
	}
	r.chained, r.varies = r.chained || inner.chained, r.varies || inner.rules != nil
	for _, c := range inner.clauses {
		c.testsClientPath = inner.withQuery
		for _, c.condition = range conditions {
			if c.refuses() || !c.unsure {
				r.clauses = append(r.clauses, c.within(paths))
			}
		}
	}
	return true
}

// limitExcept closes the methods that a limit_except block restricts, unless it is malformed.
func (r *snippetReader) limitExcept(d snippet.Directive) bool {
	spared := strings.Replace(strings.ToUpper(strings.Join(d.Args, "|")), "GET", "GET|HEAD", 1)
	conditions, ok := r.conditions(comparison{variable: "$request_method", operand: "^(" + spared + ")$", negated: true, regex: true})
	if !ok || !isNameList(spared) || len(conditions) != 1 || r.ends() {
		return false
	}
	r.enter(d).decline(class.Guard, CodeSnippet, "the block is unsupported: write an if on $request_method")
	r.clauses, r.structured = append(r.clauses, clause{at: r.at, condition: conditions[0], closed: true}), true
	return true
}

// locationBlock translates a location, unless it is malformed.
func (r *snippetReader) locationBlock(d snippet.Directive) bool {
	if len(d.Args) == 0 || len(d.Args) > 2 {
		return false
	}
	modifier, path := d.Args[0], d.Args[len(d.Args)-1]
	if len(d.Args) == 1 {
		path = strings.TrimLeft(path, "=~*")
		modifier = strings.TrimSuffix(modifier, path)
	}
	inner, b := r.enter(d), &block{modifier: strings.Replace(modifier, "~*", "~", 1)}
	switch {
	case b.modifier == "~":
		var ok bool
		if b.area, ok = inner.parseArea(path, modifier == "~*"); !ok {
			inner.decline(class.Guard, CodeRegex, "the expression is unsupported, so it is taken to match all paths like it: use RE2 syntax, and escapes such as %%20")
		}
	case modifier == "" && strings.HasPrefix(path, "@"):
		r.fail(class.Extra, CodeRefused, "%s is unsupported, and matches no request by itself: implement it in the proxy", d)
		return true
	case modifier == "=":
		b.area = literalArea(route.Exact, normalize(path), false)
	case modifier == "" || modifier == "^~":
		b.area = literalArea(route.TextPrefix, normalize(path), false)
	}
	if !strings.HasPrefix(b.text, "/") {
		return false
	}
	if !r.isValid(b.area) {
		b.kind = route.Regex
		if !r.isValid(b.area) { // a prefix such as "/./" is no valid path
			return false
		}
	}
	inner.readBody(d)
	b.clauses = inner.completeLocation()
	r.blocks = append(r.blocks, b)
	return true
}

// completeLocation returns the clauses of a location block, with one for the requests that
// it neither answers nor rewrites. A block does not inherit proxy_pass, so nginx looks for
// a file, of which the controller has none.
func (r *snippetReader) completeLocation() []clause {
	if r.ends() {
		r.clauses[len(r.clauses)-1].rules = r.rules
		return r.clauses
	}
	status := 404
	if r.access.deniesRest {
		status = 403
	}
	if r.rules == nil && (status == 404 || len(r.access.Allow) > 0) {
		r.report.Warn(CodeNoEffect, r.at, "the block has no proxy_pass, so even the clients that it admits do not reach the Service, and get %d here: give the path an Ingress of its own", status)
	}
	return append(r.clauses, clause{at: r.at, body: r.script, rules: r.rules, response: &ingress.Response{Status: status}})
}
