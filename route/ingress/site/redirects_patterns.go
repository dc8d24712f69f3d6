package site

// This file notes the patterns of redirects that never match, and the templates that let a client
// choose the host.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// maxProbedPlaces is at how many places text is inserted into one request.
const maxProbedPlaces = 16

// hostExtensions are inserted into a request, to see whether they end up in the target's host.
var hostExtensions = []string{otherDomain, "x", "1", otherDomain + "/"}

const otherDomain = ".other.invalid"

// checkPattern adds those notes about r. Dialects check their own patterns.
func (c *redirectCheck) checkPattern(r *Route) {
	to := r.Entry.Redirect
	if to.Pattern == "" || advice.FromManifest(r.Entry) {
		return
	}
	expr, _ := regex.Parse(to.Pattern) // Build has accepted it
	if !expr.MayMatchTextWith("https://") && !expr.MayMatchTextWith("http://") {
		c.noteRedirect(r, onlyNote(ingress.CodeRuleNeverMatches,
			fmt.Sprintf("the pattern %.128q can never match, because it sees scheme://host/path?query", to.Pattern),
			"begin it with ^https?://[^/]+ before a path, or with ^https?:// before a host"))
		return
	}
	c.checkTemplate(r, expr)
	if !hasFixedOrigin(to.Template) {
		c.checkTargetHost(r)
	}
}

// hasFixedOrigin reports whether a template begins a path before it has any capture.
func hasFixedOrigin(template string) bool {
	host, isEnded := hostIn(template)
	return isEnded && !strings.Contains(host, "$")
}

// checkTargetHost notes a redirect whose host grows with text of the path or query.
func (c *redirectCheck) checkTargetHost(r *Route) {
	pattern := regexp.MustCompile(r.Entry.Redirect.Pattern)
	var probed []rewrite.URL
	for request := range c.tested.Samples(r.Entry) {
		host := r.targetHost(request)
		anyScheme := rewrite.URL{Host: request.URL.Host, Path: request.URL.Path}
		if host == "" || slices.Contains(probed, anyScheme) {
			continue
		}
		probed = append(probed, anyScheme)
		for _, probe := range withExtensions(request, pattern) {
			longer := r.targetHost(probe)
			isChosen := longer != host && strings.HasPrefix(longer, host) || strings.HasSuffix(longer, otherDomain)
			if !isChosen {
				continue
			}
			d := c.decide(probe)
			if d != nil && d.Route == r {
				c.noteRedirect(r, onlyNote(ingress.CodeRuleScope,
					fmt.Sprintf("clients can lengthen the target's host, so that %v leads to %.128s", probe, longer),
					"write a slash after the host in the template, or narrow the capture, as to ([/?].*)?$ for a path or ([a-z]+) for a label"))
				return
			}
		}
	}
}

// targetHost returns the name of the host to which r redirects a request, or "".
func (r *Route) targetHost(request browser.Request) string {
	_, location, _ := r.redirect(request)
	location, _, _ = strings.Cut(location, "#")
	to, _ := rewrite.Parse(location) // a path has no host
	name, _ := hostname.Split(to.Host)
	return name
}

// withExtensions returns variations of a request, with text inserted into its path or query
// wherever the match of pattern or one of its groups begins or ends.
func withExtensions(request browser.Request, pattern *regexp.Regexp) (probes []browser.Request) {
	text := request.URL.String()
	pathStart := len(text) - len(request.URL.AppendTarget(nil))
	places := slices.DeleteFunc(pattern.FindStringSubmatchIndex(text), func(at int) bool { return at <= pathStart })
	slices.Sort(places)
	places = slices.Compact(places)
	for _, extension := range hostExtensions {
		for _, at := range places[:min(len(places), maxProbedPlaces)] {
			request.URL, _ = rewrite.Parse(text[:at] + extension + text[at:]) // its origin is unchanged
			probes = append(probes, request)
		}
	}
	return probes
}
