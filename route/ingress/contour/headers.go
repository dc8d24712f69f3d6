package contour

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const (
	requestHeaders  = "requestHeadersPolicy"
	responseHeaders = "responseHeadersPolicy"
)

// headers translates the named policy of a route, or of the service s. A
// request's Host becomes a rule, and closes the route if it cannot be set.
func (f field) headers(policy string, p *HeadersPolicy, s *Service) (ops []ingress.HeaderOp, host []rewrite.Rule) {
	if p == nil {
		return nil, nil
	}
	f = f.child(policy)
	f.unread(p.Unread, nil)
	seen := make(map[string]bool)
	for i, h := range p.Set {
		item, name, c := f.item("set", i), strings.ToLower(h.Name), class.Header
		if name == "host" && policy == requestHeaders {
			c = class.Rewrite
		}
		item.unread(h.Unread, nil)
		value, static := expand(h.Value, f.Source.Namespace, s)
		switch err := token.CheckField(h.Name, value); {
		case seen[name]:
			item.fail(c, CodeUnsupported, "header %.64s is set twice: remove this one", h.Name)
		case !static:
			unset := item.fail(c, CodeDynamic, "%.64q has an Envoy variable, so header %.64s cannot be set: write a literal value", h.Value, h.Name)
			if policy == requestHeaders {
				ops = append(ops, dialect.Replacement{Name: h.Name, Value: h.Value}.Withhold(unset)...)
			}
		case c == class.Rewrite:
			if _, err := hostname.Parse(value); err != nil {
				item.fail(c, CodeHost, "Host %.64q: %v", value, err)
			}
			host = []rewrite.Rule{{Action: rewrite.SetHost(value), Origin: f.at}}
		case name == "host":
			item.fail(c, CodeUnsupported, "a response has no Host header: remove it")
		case err != nil:
			item.fail(c, CodeUnsupported, "%v", err).Nature = ingress.Mistake
		default:
			ops = append(ops, ingress.HeaderOp{Name: h.Name, Value: value})
		}
		seen[name] = true
	}
	for i, name := range p.Remove {
		switch err := token.CheckField(name, ""); {
		case err != nil:
			f.item("remove", i).fail(class.Header, CodeUnsupported, "%v", err).Nature = ingress.Mistake
		case policy == requestHeaders && strings.EqualFold(name, "Host"):
			f.item("remove", i).fail(class.Header, CodeUnsupported, "the Host of a request cannot be removed: set another one")
		default:
			ops = append(ops, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
		}
	}
	if f.Mode == Compat { // Envoy removes headers before it sets them
		slices.SortStableFunc(ops, func(a, b ingress.HeaderOp) int { return cmp.Compare(b.Op, a.Op) })
	}
	return ops, host
}

// routeLast gives a route the last word on the headers that its services change too, as Envoy
// does. An entry applies those of a backend after its own, so the overruled ones are left out.
func routeLast(e *ingress.Entry, setsHost bool) {
	for i := range e.Backends {
		b := &e.Backends[i]
		b.RequestHeaders = withoutNamesOf(b.RequestHeaders, e.RequestHeaders)
		b.ResponseHeaders = withoutNamesOf(b.ResponseHeaders, e.ResponseHeaders)
		if setsHost {
			b.Rules = nil
		}
	}
}

func withoutNamesOf(ops, later []ingress.HeaderOp) []ingress.HeaderOp {
	if len(ops) == 0 {
		return ops
	}
	names := make(map[string]bool, len(later))
	for _, op := range later {
		names[strings.ToLower(op.Name)] = true
	}
	return slices.DeleteFunc(ops, func(op ingress.HeaderOp) bool { return names[strings.ToLower(op.Name)] })
}

// variable matches Contour's own variables and those that it passes on to Envoy.
// Anything else between percent signs is text.
var variable = regexp.MustCompile(`%(CONTOUR_[^%]*|REQ\([^%]*\)[^%]*` +
	`|HOSTNAME|PROTOCOL|RESPONSE_CODE_DETAILS|RESPONSE_FLAGS|UPSTREAM_REMOTE_ADDRESS` +
	`|DOWNSTREAM_(LOCAL|REMOTE)_ADDRESS(_WITHOUT_PORT)?` +
	`|DOWNSTREAM_LOCAL_(PORT|SUBJECT|URI_SAN)` +
	`|DOWNSTREAM_PEER_(CERT|CERT_V_END|CERT_V_START|FINGERPRINT_1|FINGERPRINT_256|ISSUER|SERIAL|SUBJECT|URI_SAN)` +
	`|DOWNSTREAM_TLS_(CIPHER|SESSION_ID|VERSION))%`)

// expand replaces Contour's variables. static is false if any other remains.
func expand(value, namespace string, s *Service) (text string, static bool) {
	static = true
	text = variable.ReplaceAllStringFunc(value, func(name string) string {
		switch {
		case name == "%CONTOUR_NAMESPACE%":
			return namespace
		case name == "%CONTOUR_SERVICE_NAME%" && s != nil:
			return s.Name
		case name == "%CONTOUR_SERVICE_PORT%" && s != nil:
			return strconv.Itoa(s.Port)
		}
		static = false
		return name
	})
	return text, static
}

// cookies adds the rewrites of cookie paths and domains to e.Back.
func (f field) cookies(e *ingress.Entry, policies []CookieRewritePolicy) {
	for i, p := range policies {
		f := f.item("cookieRewritePolicies", i)
		for _, name := range p.Unread {
			f.child(name).fail(class.Header, CodeUnsupported, "rewriting this attribute is unsupported")
		}
		if p.PathRewrite == nil && p.DomainRewrite == nil && len(p.Unread) == 0 {
			f.warn(CodeCookie, "no attribute of cookie %.64q is rewritten: add pathRewrite or domainRewrite", p.Name)
		}
		f.child("pathRewrite").cookie(e, p.Name, p.PathRewrite, rewrite.MapCookiePath)
		f.child("domainRewrite").cookie(e, p.Name, p.DomainRewrite, rewrite.MapCookieDomain)
	}
}

func (f field) cookie(e *ingress.Entry, name string, r *Rewrite, kind rewrite.MappingKind) {
	if r == nil {
		return
	}
	f.unread(r.Unread, nil)
	m := rewrite.Mapping{Kind: kind, From: "~.*", To: strings.ReplaceAll(r.Value, "$", "$$")}
	earlier := slices.IndexFunc(e.Back, func(other rewrite.Mapping) bool { return other.Kind == kind })
	switch err := rewrite.ValidateMappings([]rewrite.Mapping{m}, nil); {
	case earlier >= 0 && e.Back[earlier] != m:
		f.error(CodeCookie, "an earlier policy already applies to every cookie, including %.64q: use one policy", name)
	case err != nil:
		f.error(CodeCookie, "%v", err)
	default:
		f.warn(CodeCookie, "every cookie that has the attribute is rewritten, not only %.64q", name)
		if earlier < 0 {
			e.Back = append(e.Back, m)
		}
	}
}
