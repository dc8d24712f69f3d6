package site

// This file notes the templates of redirects that give no valid Location.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// checkTemplate notes a template that turns every match into 400. Samples cannot show that alone,
// since other captures might work, so its fixed text has to explain them.
func (c *redirectCheck) checkTemplate(r *Route, expr *regex.Expr) {
	request, isRefused := c.refusedSample(r)
	if !isRefused {
		return
	}
	to := r.Entry.Redirect
	match := regexp.MustCompile(to.Pattern).FindStringIndex(request.URL.String())
	beginsURL := match != nil && match[0] == 0
	alwaysDoes := expr.Anchored() || strings.HasPrefix(strings.ToLower(expr.FoldedPrefix()), "http") ||
		!strings.Contains(to.Pattern, "|") // samples take the first alternative
	fault := faultOf(to.Template, expr)
	switch {
	case fault != nil && (!fault.atBeginning || beginsURL && alwaysDoes):
		c.noteRefusal(r, request, fault.code, fault.detail)
	case !beginsURL && hasScheme(to.Template):
		c.noteURLInside(r, request)
	case beginsURL && strings.HasPrefix(to.Template, "$") && !strings.Contains(to.Template, "://"):
		c.noteRedirect(r, onlyNote(ingress.CodeRedirectNoScheme,
			fmt.Sprintf("%v gets 400, because the template makes neither a path nor a URL of it", request), beginProperly))
	}
}

const beginProperly = "begin it with https:// or with a single slash"

// refusedSample returns a request for which the Location of r is invalid, unless it is valid for another.
func (c *redirectCheck) refusedSample(r *Route) (first browser.Request, found bool) {
	for request := range c.tested.Samples(r.Entry) {
		status, _, err := r.redirect(request)
		switch {
		case status != 0:
			return first, false
		case !found && errors.Is(err, ingress.ErrLocation):
			first, found = request, true
		}
	}
	return first, found
}

func (c *redirectCheck) noteRefusal(r *Route, request browser.Request, code ingress.Code, fault string) {
	c.noteRedirect(r, ingress.Problem{
		Code: code, Status: statusBadRequest,
		Detail: fmt.Sprintf("every request that the pattern matches gets 400, such as %v, because the template %s", request, fault),
	})
}

// noteURLInside notes a whole URL that takes the place of only the path. Further down in a path that
// would be valid, so it is certain to fail only where the entry's own path brings the match.
func (c *redirectCheck) noteURLInside(r *Route, request browser.Request) {
	const fault, remedy = "replaces only the match, and so follows the request's host", "begin the pattern with ^https?://[^/]+"
	own := strings.TrimSuffix(r.Entry.Pattern.Path, "/")
	if own != "" && own == strings.TrimSuffix(request.URL.Path, "/") {
		c.noteRefusal(r, request, ingress.CodeRuleNeverMatches, fault+": "+remedy)
		return
	}
	c.noteRedirect(r, onlyNote(ingress.CodeRuleNeverMatches, fmt.Sprintf("%v gets 400, because the template %s", request, fault), remedy))
}

// A templateFault is fixed text that no Location can have.
type templateFault struct {
	code        ingress.Code
	detail      string // the cause and a remedy
	atBeginning bool   // it is a fault only where the template begins the Location
}

// faultOf returns the first such fault in the template of expr, or nil.
func faultOf(template string, expr *regex.Expr) *templateFault {
	fixed, _, _ := strings.Cut(strings.ToLower(template), "$")
	mayBeginWith := func(text string) bool { return strings.HasPrefix(fixed, text) || strings.HasPrefix(text, fixed) }
	isReadAsHost := strings.HasPrefix(fixed, "//") || strings.HasPrefix(fixed, `/\`)
	host, _ := hostIn(template)

	f := &templateFault{code: ingress.CodeRuleNeverMatches, atBeginning: true}
	switch {
	case strings.ContainsFunc(template, func(r rune) bool { return r <= ' ' || r == 0x7F }):
		f.detail, f.atBeginning = "has a space or a control character: remove it, or write %20 for a space", false
	case strings.ContainsFunc(host, func(r rune) bool { return r > unicode.MaxASCII }):
		name, _, _ := strings.Cut(host, "$")
		converted, _ := hostname.Parse(name)
		f.detail, f.atBeginning = "has a host that is not ASCII: write "+cmp.Or(converted, "its form with xn--"), false
	case isReadAsHost, beginsWithLabel(template, expr), !slices.ContainsFunc([]string{"/", "http://", "https://"}, mayBeginWith):
		f.code = ingress.CodeRedirectNoScheme
		f.detail = "is neither a path nor an http or https URL: " + beginProperly
	case strings.Contains(template, "://"+host+"#") && !strings.Contains(host, "$"):
		f.detail = "has a fragment directly after its host: write a slash before the #"
	case hasInvalidHost(fixed):
		f.detail = fmt.Sprintf("has the invalid host %.64q: write only a name and an optional port", host)
	default:
		return nil
	}
	return f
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
	if !hasScheme(fixed) {
		return false
	}
	host, isEnded := hostIn(fixed)
	mayBecomeValid := !isEnded && (strings.HasPrefix(host, "[") || hostname.Check(host+"a") || hostname.Check(host+"1"))
	return !hostname.Check(host) && !mayBecomeValid
}

func hasScheme(template string) bool {
	template = strings.ToLower(template)
	return strings.HasPrefix(template, "http://") || strings.HasPrefix(template, "https://")
}

// leadingLabel matches a template that begins like $1.new.example/.
var leadingLabel = regexp.MustCompile(`^\$\{?(\w+)\}?(?:\.[\w-]+)+(?:[/$]|$)`)

// beginsWithLabel reports whether a template has that form, with a group of expr that cannot begin a path.
func beginsWithLabel(template string, expr *regex.Expr) bool {
	match := leadingLabel.FindStringSubmatch(template)
	if match == nil {
		return false
	}
	group, err := strconv.Atoi(match[1])
	if err != nil {
		group = slices.Index(expr.Names(), match[1])
	}
	return group > 0 && !expr.Group(group).Slash
}
