package nginx

// This file decides which redirects and rewrites a location's requests get.
// nginx runs the server's snippet, the location's snippet, the redirect
// annotations and rewrite-target, in that order.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

func (l *location) decide() {
	own := l.o.locationSnippet
	rewrites := l.targetRules()
	for _, s := range l.s.snippetsOf(l.o) {
		l.rules = append(l.rules, s.rules...)
		if s == own || !l.s.appliesHostWide(l.o) {
			l.repeatClauses(s.clauses)
		} else {
			l.repeatClauses(slices.DeleteFunc(slices.Clone(s.clauses), func(c clause) bool { return !c.forwards() }))
			l.answered = s.ends()
		}
		for _, line := range s.redirects {
			if !l.always && !l.answered && !l.Closed() {
				l.addRedirect(line)
			}
		}
	}
	switch {
	case l.always || l.Closed():
	case l.o.redirect != nil:
		l.redirectAll(l.annotatedRedirect())
	case rewrites != nil && l.o.target.absolute:
		l.redirectAll(&ingress.Redirect{Status: 302, Rules: rewrites})
		rewrites = nil
	}
	switch {
	case l.Closed():
		return
	case l.always:
		l.warnUnused(rewrites)
		l.rules = l.s.rules()
	default:
		if own != nil {
			l.lintChain(own, rewrites)
			l.setHost(own.host)
		}
		l.rules = append(l.rules, rewrites...)
		l.setHost(l.o.vhost)
	}
	l.lintRedirects()
}

// addRedirect applies a snippet's redirect in the first form that fits l.
func (l *location) addRedirect(line *redirectLine) {
	switch {
	case line.exact:
		l.exact = append(l.exact, line)
	case l.redirect == nil && line.expr != nil && l.covers(line.literal):
		l.regexRedirects = append(l.regexRedirects, line)
	case !l.s.moves && !strings.Contains(l.literal, "%") && !nested(line.literal, l.literal):
		// No request of l matches.
	case l.redirect != nil:
		l.Decline(class.Answer, CodeSnippet, rewrite.Origin{Key: line.at.Key}, "a second redirect is unsupported on this path: anchor the first below the path, or move both to the path /")
	case line.expr == nil:
		l.redirect, l.always = line.to, true
	case l.o.httpsRedirectLast && l.toHTTPS() && l.addNarrowed(line):
	case line.onURL == nil:
		l.Decline(class.Answer, CodeSnippet, line.at, "a redirect with a query, $scheme, inner anchors or a leading capture is unsupported on this path: anchor it below the path, or move it to the path /")
	default:
		l.redirect, l.redirectKey = line.onURL, line.at.Key
	}
}

// addNarrowed makes a route of the paths of l that line redirects, if it can. Only a route
// precedes the redirect to https.
func (l *location) addNarrowed(line *redirectLine) bool {
	paths, exact := l.narrow(false, line.area())
	if exact && paths != (area{}) {
		line = new(*line)
		line.branch, line.literal = paths.expr, l.literal
		l.regexRedirects = append(l.regexRedirects, line)
	}
	return exact
}

// annotatedRedirect returns the redirect of temporal-redirect or permanent-redirect.
func (l *location) annotatedRedirect() *ingress.Redirect {
	o := l.o
	to := l.resolve(o.redirect)
	if o.snippetResetsCaptures && o.locationSnippet != nil && o.locationSnippet.tests && to.captures() {
		l.Warn(CodeNoGroup, o.redirect.Origin(), "the captures are empty, because a rewrite in configuration-snippet resets them")
		to = to.upTo(0)
	}
	return o.redirectTo(to, l.match)
}

// redirectAll applies an annotation's redirect after the snippets.
func (l *location) redirectAll(to *ingress.Redirect) {
	switch own := l.o.locationSnippet; {
	case l.redirect != nil:
		l.Decline(class.Answer, CodeSnippet, rewrite.Origin{Key: l.redirectKey}, "a directive redirects some requests and an annotation all, which is unsupported on this path: remove one of the two")
	case own != nil && (own.leaves || own.breaks || l.variants != nil):
		l.Fail(class.Answer, CodeSnippetChain, own.origin, "a rewrite exempts some requests from an annotation's redirect, which is unsupported: give them a path of their own")
	default:
		l.warnUnused(l.rules[len(l.s.rules()):])
		l.redirect, l.always = to, true
	}
}

func (l *location) warnUnused(rules []rewrite.Rule) {
	if len(rules) > 0 {
		l.Warn(CodeRedirectWins, rules[0].Origin, "every request is redirected, so nothing is rewritten: to rewrite them, give the redirect a path of its own")
	}
}

// lintChain warns where rules run that nginx would skip.
func (l *location) lintChain(own *script, rewrites []rewrite.Rule) {
	if own.breaks && rewrites != nil {
		l.Warn(CodeSnippetChain, rewrites[0].Origin, "nginx skips rewrite-target after a rewrite with break in configuration-snippet, but here it sees the result")
	}
	if own.moves && len(l.s.rules()) > 0 {
		l.Warn(CodeSnippetChain, own.origin, "nginx skips this snippet if server-snippet rewrites a request to another path, but here it runs: make the expressions exclude each other")
	}
}

// lintRedirects warns where redirects run in another order than in nginx.
func (l *location) lintRedirects() {
	testsURL := l.redirect != nil && !l.always
	partial := len(l.regexRedirects) > 0 || testsURL
	rewritesPath := func(r rewrite.Rule) bool { return r.Action.Op() == rewrite.OpRewritePath }
	usesPath := l.redirect != nil && slices.ContainsFunc(l.redirect.Rules, rewritesPath)
	if l.s.moves && (partial || usesPath) {
		l.Warn(CodeSnippetChain, atPath, "a snippet of this host rewrites requests between paths, but this redirect sees the client's path: make the expressions exclude each other")
	}
	httpsComesFirst := !l.o.httpsRedirectLast || testsURL
	if partial && l.toHTTPS() && httpsComesFirst {
		l.Warn(CodeRedirectOrder, atPath, "requests over http are redirected to https before the snippet's redirect applies")
	}
}
