package traefik

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

var atPath = rewrite.Origin{Key: "path"}

// match sets the type and path of a pattern, or reports why p is left out.
func (r *router) match(pattern *route.Pattern, report *dialect.Report, p *ingress.PathRule) bool {
	matcher := r.matcher.Text
	switch p.Type {
	case "Exact":
		matcher = matchPath
	case "Prefix":
		matcher = matchPrefix
	}
	if r.matcher.Set && matcher != r.matcher.Text {
		report.Warn(CodeDead, r.matcher.Origin(), "this annotation has no effect on %s: use ImplementationSpecific", r.WrittenType(p))
	}
	pattern.Type = route.TextPrefix
	switch before, _, hasBrace := strings.Cut(p.Path, "{"); {
	case r.braces.Set && hasBrace && matcher != matchRegexp:
		pattern.Path = before
		return report.Unroutable(pattern, CodeRefused, r.braces.Origin(), errors.New("expressions in braces are unsupported: use router.pathmatcher PathRegexp"))
	case matcher == matchRegexp:
		ok := r.matchExpression(pattern, report)
		pattern.Type = route.RegexFirst
		return ok
	case matcher == matchPath:
		pattern.Type = route.Exact
	case matcher != matchPrefix && !report.Closed():
		return report.Unroutable(pattern, CodeValue, r.matcher.Origin(), fmt.Errorf("%.64q is not a path matcher: write Path, PathPrefix or PathRegexp", matcher))
	case p.Type == "Prefix" && !r.compat:
		pattern.Type = route.Prefix
	case p.Type == "Prefix" && strings.Trim(p.Path, "/") != "":
		report.Note(CodeTextPrefix, rewrite.Origin{}, "%s matches every path that begins with this text; Strict mode matches whole segments", p.Path)
	}
	if fault := judge.Pattern(*pattern, r.cluster); fault != nil {
		at := rewrite.Origin{Key: strings.ToLower(strings.TrimPrefix(fault.Field, "Pattern."))}
		return report.Unroutable(pattern, ingress.CodeBadEntry, at, fmt.Errorf("%s: %w", fault.Field, fault.Err))
	}
	if strings.ContainsAny(p.Path, `{[*|^\`) || strings.Contains(p.Path, ".+") || strings.HasSuffix(p.Path, "$") {
		report.Warn(CodeNeverMatches, atPath, "Traefik 3 matches %.64q as text: for a regular expression, use router.pathmatcher PathRegexp with pathType ImplementationSpecific%s", p.Path, slip.AsRegex(p.Path))
	}
	return true
}

// matchExpression is like match for a PathRegexp, which may match anywhere in a path.
func (r *router) matchExpression(p *route.Pattern, report *dialect.Report) bool {
	p.Type = route.Regex
	x, err := regex.Parse(p.Path)
	if err != nil {
		return report.Unroutable(p, CodeRegexp, dialect.Advance(atPath, err.Offset), err)
	}
	checkMatches(report, atPath, x, x.Anchored())
	path := "/?.*(?:" + p.Path + ")"
	if x.Anchored() {
		path = regex.FromPrefixMatch(p.Path)
	}
	if fault := judge.Pattern(route.Pattern{Path: path, Type: p.Type}, r.cluster); fault != nil {
		return report.Unroutable(p, CodeRegexp, atPath, fault.Err)
	}
	if r.target.Set && !report.Closed() {
		report.Fail(class.Rewrite, CodeRefused, r.target.Origin(), "an expression has no prefix to replace: use a replacePathRegex middleware")
	}
	p.Path = path
	return true
}

// rulesFor returns a copy of rules that begin like the router's, fitted to a pattern.
func (r *router) rulesFor(p route.Pattern, rules []rewrite.Rule) []rewrite.Rule {
	rules = slices.Clone(rules)
	if i := slices.IndexFunc(rules, changesPath); r.narrow != nil && i >= 0 {
		if action, ok := r.narrow(p); ok {
			rules[i].Action = action
		}
	}
	return r.withEmptyPath(rules)
}

// write writes the entries of a path that is served, and with withRoot the
// app-root redirect of its host.
func (r *router) write(p *ingress.PathRule, pattern route.Pattern, backends []ingress.Backend, withRoot bool) {
	e := ingress.Entry{
		Source: p.Source, Pattern: pattern, Backends: backends, Rules: r.rulesFor(pattern, r.rules),
		RequestHeaders: slices.Clone(r.request), ResponseHeaders: slices.Clone(r.response), Policies: r.Policies,
		MaxBodySize: r.maxBody, BufferRequest: r.buffers,
	}
	r.CopyTo(&e)
	if prefix, varies := r.stripped(pattern); varies {
		e.SendPrefix = true
	} else if prefix != "" {
		e.RequestHeaders = slices.Insert(e.RequestHeaders, 0, ingress.HeaderOp{Name: "X-Forwarded-Prefix", Value: prefix})
	}
	to := r.redirects
	if v1 := r.v1Redirects; !p.Default {
		to.byScheme, to.from, to.byURL = cmp.Or(to.byScheme, v1.byScheme), cmp.Or(to.from, v1.from), cmp.Or(to.byURL, v1.byURL)
	}
	e.Redirect = to.byURL
	if r.target.Set && !p.Default {
		if action := replaceMatch(pattern, r.target.Text); action.Op() != 0 {
			e.Rules = append(e.Rules, rewrite.Rule{Action: action, Origin: r.target.Origin()})
		}
	}
	if withRoot {
		root := route.Pattern{Host: p.Host, Path: "/", Type: route.Exact}
		r.emit(dialect.AppRoot(p.Source, root, r.appRoot), to)
	}
	r.emit(e, to)
}

// emit appends e, after the entries that redirect its requests of the wrong scheme or port.
func (r *router) emit(e ingress.Entry, to redirects) {
	if to.byScheme != nil {
		redirect := *to.byScheme
		redirect.Rules = r.rulesFor(e.Pattern, redirect.Rules)
		r.Out.Entries = append(r.Out.Entries, ingress.Entry{
			Source:          dialect.Part(e.Source, controllers.PartUpgrade),
			Role:            cmp.Or(e.Role, ingress.RoleUpgrade),
			Pattern:         e.Pattern,
			When:            route.Conditions{Scheme: to.from},
			Redirect:        &redirect,
			CORS:            to.cors,
			ResponseHeaders: to.headers,
		})
		if to.port != "" {
			port := e // with its guards, so that other spellings of the path stay protected
			port.Source = dialect.Part(e.Source, "redirect-port")
			port.Redirect, port.CORS, port.ResponseHeaders = &redirect, to.cors, to.headers
			port.When = route.Conditions{Scheme: otherScheme[to.from], Headers: []route.Condition{otherPort(to.port)}}
			if to.port == defaultPort[port.When.Scheme] {
				port.Source, port.Role = dialect.Part(e.Source, controllers.PartOtherPort), ingress.RoleOtherPort
				port.When.Headers = append(port.When.Headers, somePort)
			}
			r.Out.Entries = append(r.Out.Entries, port)
		}
	}
	r.Out.Entries = append(r.Out.Entries, e)
}
