package site

// This file notes the patterns of redirects that never match, and the templates that never give a
// valid Location or let a client choose its host.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// maxProbedPlaces is at how many places text is inserted into one request.
const maxProbedPlaces = 16

// hostExtensions are inserted into a request, to see whether they end up in the target's host.
var hostExtensions = []string{".other.invalid", "x", "1"}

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
	c.checkTemplate(r)
	if !hasFixedOrigin(to.Template) {
		c.checkTargetHost(r)
	}
}

// checkTemplate notes a template that turns every match into 400. Samples cannot show that alone,
// since other captures might work, so its fixed text has to explain them.
func (c *redirectCheck) checkTemplate(r *Route) {
	to := r.Entry.Redirect
	fault := faultOf(to.Template)
	if fault == nil {
		return
	}
	pattern := regexp.MustCompile(to.Pattern)
	var refused []browser.Request
	for request := range c.tested.Samples(r.Entry) {
		status, _, err := r.redirect(request)
		if status != 0 {
			return
		}
		match := pattern.FindStringIndex(request.URL.String())
		isExplained := !fault.atBeginning || match != nil && match[0] == 0
		if errors.Is(err, ingress.ErrLocation) && isExplained {
			refused = append(refused, request)
		}
	}
	if len(refused) > 0 {
		c.noteRedirect(r, ingress.Problem{
			Code: fault.code, Status: statusBadRequest,
			Detail: fmt.Sprintf("every request that the pattern matches gets 400, such as %v, because the template %s", refused[0], fault.detail),
		})
	}
}

// A templateFault is fixed text that no Location can have.
type templateFault struct {
	code        ingress.Code
	detail      string // the cause and a remedy
	atBeginning bool   // it is a fault only where the template begins the Location
}

func faultOf(template string) *templateFault {
	fixed, _, _ := strings.Cut(strings.ToLower(template), "$")
	mayBeginWith := func(text string) bool { return strings.HasPrefix(fixed, text) || strings.HasPrefix(text, fixed) }
	host, _ := hostIn(template)
	switch {
	case strings.ContainsFunc(template, func(r rune) bool { return r <= ' ' || r == 0x7F }):
		return &templateFault{ingress.CodeRuleNeverMatches, "has a space or a control character: remove it, or write %20 for a space", false}
	case strings.ContainsFunc(host, func(r rune) bool { return r > unicode.MaxASCII }):
		name, _, _ := strings.Cut(host, "$")
		converted, _ := hostname.Parse(name)
		return &templateFault{ingress.CodeRuleNeverMatches, "has a host that is not ASCII: write " + cmp.Or(converted, "its form with xn--"), false}
	case strings.HasPrefix(fixed, "//"), strings.HasPrefix(fixed, `/\`), !slices.ContainsFunc([]string{"/", "http://", "https://"}, mayBeginWith):
		return &templateFault{ingress.CodeRedirectNoScheme, "is neither a path nor an http or https URL: begin it with https:// or with a single slash", true}
	case strings.Contains(template, "://"+host+"#") && !strings.Contains(host, "$"):
		return &templateFault{ingress.CodeRuleNeverMatches, "has a fragment directly after its host: write a slash before the #", true}
	case hasInvalidHost(fixed):
		return &templateFault{ingress.CodeRuleNeverMatches, fmt.Sprintf("has the invalid host %.64q: write only a name and an optional port", host), true}
	}
	return nil
}

// hostIn returns the text of a template that stands where a URL has its host, and whether a
// delimiter ends it.
func hostIn(template string) (host string, isEnded bool) {
	scheme, host, hasScheme := strings.Cut(template, "://")
	if !hasScheme || strings.ContainsAny(scheme, "/?#") {
		host = template
	}
	if end := strings.IndexAny(host, "/?#"); end >= 0 {
		return host[:end], true
	}
	return host, false
}

// hasInvalidHost reports whether no text after the fixed beginning of a URL can give it a valid host.
func hasInvalidHost(fixed string) bool {
	if !strings.HasPrefix(fixed, "http://") && !strings.HasPrefix(fixed, "https://") {
		return false
	}
	host, isEnded := hostIn(fixed)
	mayBecomeValid := !isEnded && (strings.HasPrefix(host, "[") || hostname.Check(host+"a") || hostname.Check(host+"1"))
	return !hostname.Check(host) && !mayBecomeValid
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
			if longer == host || !strings.HasPrefix(longer, host) {
				continue
			}
			d := c.decide(probe)
			if d != nil && d.Route == r {
				c.noteRedirect(r, onlyNote(ingress.CodeRuleScope,
					fmt.Sprintf("clients can lengthen the target's host, so that %v leads to %.128s", probe, longer),
					"write a slash after the host in the template, or let the capture begin with one, as (/.*)?$ does"))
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
