package site

// This file notes the values that look right, often because another server would understand them,
// and are taken literally here.

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/networks"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/variable"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A valueCheck adds those notes about one entry to a review.
type valueCheck struct {
	*review
	entry *ingress.Entry
	index int
}

// checkValues adds the notes about e, which has the given index. Dialects check their own values.
func (v *review) checkValues(e *ingress.Entry, index int) {
	if advice.FromManifest(e) {
		return
	}
	c := valueCheck{v, e, index}
	c.checkRedirect()
	c.checkHeaders("", e.RequestHeaders, e.ResponseHeaders)
	for i, b := range e.Backends {
		if len(b.RequestHeaders)+len(b.ResponseHeaders) > 0 {
			c.checkHeaders(fmt.Sprintf("backends[%d].", i), b.RequestHeaders, b.ResponseHeaders)
		}
	}
	c.checkTemplates("request_templates", e.RequestTemplates)
	c.checkTemplates("response_templates", e.ResponseTemplates)
	c.checkAddedHeaders()
	c.checkHSTS()
	c.checkStripPrefix()
	c.checkAllowLists()
}

func findVariable(text string) string {
	return cmp.Or(variable.FindNginx(text), variable.FindCaddy(text))
}

// noteVariable notes a variable in the value that what names.
func (c valueCheck) noteVariable(at rewrite.Origin, what, found, remedy string) {
	c.note(c.index, ingress.Problem{
		Code: ingress.CodeLiteralVariable, Origin: at,
		Detail: fmt.Sprintf("%.128s has %.64s, which is sent as it is written: %s", what, found, remedy),
	})
}

func (c valueCheck) checkRedirect() {
	to := c.entry.Redirect
	if to == nil {
		return
	}
	if found := findVariable(to.Location); found != "" {
		c.noteVariable(rewrite.Origin{Key: "redirect.location"}, "the location", found,
			"to keep parts of the request's URL, write rules such as [{action: {setScheme: https}}, {action: {setHost: shop.example}}] in its place")
	}
	if found := variable.FindCaddy(to.Template); found != "" {
		c.noteVariable(rewrite.Origin{Key: "redirect.template"}, "the template", found, "capture that part in the pattern, and write ${1}")
	}
}

// checkHeaders checks the fixed headers whose keys begin with parent.
func (c valueCheck) checkHeaders(parent string, request, response []ingress.HeaderOp) {
	check := func(side string, ops []ingress.HeaderOp) {
		for i, op := range ops {
			if found := findVariable(op.Value); found != "" {
				c.noteVariable(rewrite.Origin{Key: parent + side + "_headers", Index: i}, "the header "+op.Name, found, headerRemedy(side, op, found))
			}
		}
	}
	check("request", request)
	check("response", response)
}

const (
	leaveToProxy   = "leave it out, because the proxy sets it itself"
	leaveToTrusted = "leave it out, and accept it from trusted proxies with Forwarded.Pass or -trusted-header"
)

// isSetByProxy reports whether package sitehttp gives every request this forwarding header.
func isSetByProxy(header string) bool {
	switch strings.ToLower(header) {
	case "x-forwarded-for", "x-forwarded-host", "x-forwarded-port", "x-forwarded-proto", "x-real-ip":
		return true
	}
	return false
}

// findForgery returns the variable by which a template would let a client write a forwarding
// header, or "".
func findForgery(header, template string) string {
	if !token.IsForwarding(token.Fold(nil, header)) {
		return ""
	}
	return variable.FindClaim(template)
}

// headerRemedy says what to write in place of op, which has a variable. side is request or response.
func headerRemedy(side string, op ingress.HeaderOp, found string) string {
	isRequest := side == "request"
	switch {
	case token.IsFraming(op.Name), isRequest && isSetByProxy(op.Name):
		return leaveToProxy
	case isRequest && findForgery(op.Name, op.Value) != "":
		return leaveToTrusted
	}
	remedy := fmt.Sprintf("write the header in the entry's %s_templates", side)
	if op.Op == ingress.SetHeader {
		remedy = fmt.Sprintf("remove it here with [{op: remove, name: %.64s}], and %s", op.Name, remedy)
	}
	if !variable.IsSupported(found) {
		remedy += ", with a variable that those have, such as $host, $request_uri or $remote_addr"
	}
	return remedy
}

func (c valueCheck) checkTemplates(key string, list []ingress.HeaderTemplate) {
	for i, t := range list {
		if found := variable.FindCaddy(t.Value); found != "" {
			c.noteVariable(rewrite.Origin{Key: fmt.Sprintf("%s[%d].value", key, i)}, "the header "+t.Name, found,
				"write a variable of nginx, such as $host, $request_uri or $remote_addr")
		}
	}
}

// checkAddedHeaders notes the request templates that let a client's own value into their header.
func (c valueCheck) checkAddedHeaders() {
	e := c.entry
	if len(e.RequestTemplates) == 0 || answersItself(e) {
		return
	}
	cleared := clearedHeaders(e)
	for i, t := range e.RequestTemplates {
		var detail string
		switch claim := findForgery(t.Name, t.Value); {
		case claim != "":
			remedy := "give it a fixed value, or " + leaveToTrusted
			if isSetByProxy(t.Name) {
				remedy = leaveToProxy
			}
			detail = fmt.Sprintf("%.64s copies what the client has sent, so any client can forge the header %.64s: "+
				"%s, and do not remove it in request_headers", claim, t.Name, remedy)
		case !cleared[strings.ToLower(t.Name)]:
			detail = fmt.Sprintf("a template only adds a value, so the backend first gets any %.64s that the client or a proxy has set: "+
				"to replace it, also write request_headers: [{op: remove, name: %.64s}]", t.Name, t.Name)
		default:
			continue
		}
		c.note(c.index, ingress.Problem{
			Code: ingress.CodeTemplateAdds, Origin: rewrite.Origin{Key: fmt.Sprintf("request_templates[%d]", i)}, Detail: detail,
		})
	}
}

// clearedHeaders returns the headers of which e forwards no value of the client, in lower case.
func clearedHeaders(e *ingress.Entry) map[string]bool {
	cleared := make(map[string]bool)
	for _, op := range e.RequestHeaders {
		if op.Op != ingress.AddHeader {
			cleared[strings.ToLower(op.Name)] = true
		}
	}
	for _, name := range withheldHeaders(e.Policies) {
		cleared[strings.ToLower(name)] = true
	}
	return cleared
}

// maxAge matches the directive without which browsers ignore the header (RFC 6797, section 6.1).
var maxAge = regexp.MustCompile(`(?i)(^|;)\s*max-age\s*=\s*(\d+|"\d+")\s*(;|$)`)

func (c valueCheck) checkHSTS() {
	if value := c.entry.HSTS; value != "" && !maxAge.MatchString(value) {
		c.noteNoEffect(c.index, "hsts", fmt.Sprintf("browsers ignore the header %.64q, because it has no max-age in seconds: "+
			"write max-age=31536000 for a year, with a semicolon before any further directive, or remove hsts", value))
	}
}

func (c valueCheck) checkStripPrefix() {
	const key = "strip_prefix"
	rules := c.entry.Rules
	if len(rules) == 0 || rules[0].Origin.Key != key || rules[0].Action.Op() != rewrite.OpTrimPathPrefix {
		return
	}
	runsEarlier := func(r rewrite.Rule) bool { return r.Order < rules[0].Order }
	mayMatch := func(prefix string) bool { return overlap.MayHavePrefix(c.entry.Pattern, prefix) }
	prefixes := rules[0].Action.Args()
	if !slices.ContainsFunc(rules, runsEarlier) && !slices.ContainsFunc(prefixes, mayMatch) {
		c.noteNoEffect(c.index, key, fmt.Sprintf("no path of the entry has the prefix %.64q, so nothing is removed: "+
			"write the whole segments to remove from %.64q", prefixes[0], c.entry.Pattern.Path))
	}
}

// checkAllowLists notes an allow that admits nobody, or nobody of one IP version that it lists.
func (c valueCheck) checkAllowLists() {
	if !c.entry.Policies.Guarded() {
		return
	}
	var refused []netip.Prefix // by one of the policies, whatever the others say
	for _, p := range c.entry.Policies {
		if a, _ := p.Spec.(*policy.Access); a != nil && !(a.Any && hasLogin(p)) {
			refused = append(refused, a.Deny...)
		}
	}
	byAny := networks.Merge(refused)
	for i, p := range c.entry.Policies {
		a, _ := p.Spec.(*policy.Access)
		if a == nil {
			continue
		}
		if lost := cmp.Or(cancelled(a.Allow, byAny), cancelled(a.Allow, networks.Merge(a.Deny))); lost != "" {
			c.noteNoEffect(c.index, policyOrigin(i).Key+".access.allow", fmt.Sprintf("deny wins over allow in any order, and has all of %.128s: "+
				"take those out of deny, since allow alone keeps all other clients out", lost))
		}
	}
}

// cancelled lists the networks of each IP version whose allowed addresses are all denied.
func cancelled(allow policy.Networks, denied networks.Set) string {
	admits := make(map[int]bool) // by the length of an address
	for _, p := range allow {
		if !denied.Covers(p) {
			admits[p.Addr().BitLen()] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(allow), func(p netip.Prefix) bool { return admits[p.Addr().BitLen()] }).String()
}

func hasLogin(p policy.Policy) bool {
	a, _ := p.Spec.(*policy.Access)
	return a != nil && (a.Basic != nil || a.External != nil)
}
