package convert

// The parts of the Gateway API that an implementation need not support.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/route/ingress/gateway"
)

// featuresOf returns the features beyond the core that a written rule needs. Where the API
// names one, that is the name in status.supportedFeatures of a GatewayClass.
func featuresOf(r *gateway.Rule) (list []string) {
	need := func(ok bool, name string) {
		if ok {
			list = append(list, name)
		}
	}
	m := matchOf(r)
	need(m.Method != "", "HTTPRouteMethodMatching")
	need(len(m.QueryParams) > 0, "HTTPRouteQueryParamMatching")
	for _, v := range slices.Concat(m.Headers, m.QueryParams, []gateway.ValueMatch{{Type: m.Path.Type}}) {
		need(v.Type == "RegularExpression", "RegularExpression matches")
	}
	if t := r.Timeouts; t != nil {
		need(t.Request != "", "HTTPRouteRequestTimeout")
		need(t.BackendRequest != "", "HTTPRouteBackendTimeout")
	}
	for _, f := range r.Filters {
		need(f.CORS != nil, "HTTPRouteCORS")
		need(f.ResponseHeaderModifier != nil, "HTTPRouteResponseHeaderModification")
		if m := f.RequestMirror; m != nil {
			need(slices.Contains(list, "HTTPRouteRequestMirror"), "HTTPRouteRequestMultipleMirrors")
			need(true, "HTTPRouteRequestMirror")
			need(m.Fraction != nil, "HTTPRouteRequestPercentageMirror")
		}
		if x := f.ExtensionRef; x != nil {
			need(true, x.Kind+"s of "+x.Group)
		}
		if u := f.URLRewrite; u != nil {
			need(u.Hostname != "", "HTTPRouteHostRewrite")
			need(u.Path.Type != "", "HTTPRoutePathRewrite")
		}
		if to := f.RequestRedirect; to != nil {
			need(to.Scheme != "", "HTTPRouteSchemeRedirect")
			need(to.Port != 0, "HTTPRoutePortRedirect")
			need(to.Path.Type != "", "HTTPRoutePathRedirect")
			need(to.StatusCode > 302, statusFeature(to.StatusCode))
		}
	}
	for _, b := range r.BackendRefs {
		for _, f := range b.Filters {
			need(f.RequestHeaderModifier != nil, "HTTPRouteBackendRequestHeaderModification")
			need(f.RequestHeaderModifier == nil, f.Type+" on a backendRef")
		}
	}
	return list
}

func statusFeature(status int) string {
	return fmt.Sprintf("HTTPRoute%dRedirectStatusCode (status %[1]d)", status)
}

// listFeatures adds the features of the output to the result. When verifying, it warns
// about those that the implementation is known to lack.
func (c *conversion) listFeatures() {
	name, t := c.opts.implementation(), c.opts.target()
	for at, rule := range c.rules {
		for _, feature := range featuresOf(rule) {
			c.result.Features = append(c.result.Features, feature)
			if c.opts.Verify && slices.Contains(t.lacks, feature) {
				c.warn(CodeTarget, c.sites[c.origins[at]].Entry.Source.Object(), "%s does not support %s: convert with -target %s", t.version, feature, name)
			}
		}
	}
	for _, r := range c.routes {
		if len(r.Parents) > 0 && r.Parents[0].Port != 0 {
			c.result.Features = append(c.result.Features, "HTTPRouteParentRefPort")
		}
	}
}
