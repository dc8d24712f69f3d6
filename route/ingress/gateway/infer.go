package gateway

// Listeners for routes whose Gateway is not at hand.

import (
	"cmp"
	"slices"
	"strings"
)

// infer handles a parent whose Gateway is unknown. It assumes one HTTP and one HTTPS listener, and
// adds to set those that p probably names.
func (a *attacher) infer(set map[*AttachedListener]bool, at field, r *HTTPRoute, p ParentRef) {
	if a.inferred == nil {
		a.inferred = []AttachedListener{
			{Name: "http", Port: 80, Protocol: "HTTP"},
			{Name: "https", Port: 443, Protocol: "HTTPS"},
		}
	}
	scheme := ""
	if parent := r.parent(p); p.SectionName != "" || p.Port != 0 || parent.Kind != gatewayKind {
		scheme = guessScheme(r, p)
		at.Note(CodeInferred, at.origin(), "the listeners of %.256v are unknown, so the route is assumed to serve %s", parent, cmp.Or(scheme, "both http and https"))
	}
	for i := range a.inferred {
		if l := &a.inferred[i]; scheme == "" || scheme == l.Name {
			set[l] = true
		}
	}
}

// guessScheme returns the scheme of the listener that p names, or "" if nothing
// points to one.
func guessScheme(r *HTTPRoute, p ParentRef) string {
	words := strings.FieldsFunc(p.SectionName, func(c rune) bool { return c == '-' || c == '.' })
	named := func(hints ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(hints, w) })
	}
	switch {
	case p.Port == 443, p.Port == 8443:
		return "https"
	case p.Port == 80, p.Port == 8000, p.Port == 8080:
		return "http"
	case named("https"):
		return "https"
	case named("http"), slices.ContainsFunc(r.Rules, upgrades):
		return "http"
	case named("websecure", "secure", "tls", "ssl", "443"):
		return "https"
	case named("plain", "insecure", "80"), p.SectionName == "web":
		return "http"
	}
	return ""
}

// upgrades reports whether r redirects to the same URL with https, which would
// loop on an HTTPS listener.
func upgrades(r Rule) bool {
	return slices.ContainsFunc(r.Filters, func(f Filter) bool {
		to := f.RequestRedirect
		return to != nil && to.Scheme == "https" && to.Hostname == "" && to.Path == PathModifier{} && cmp.Or(to.Port, 443) == 443
	})
}

// servesOnly reports whether all parents of r seem to name listeners for one scheme.
func (r *HTTPRoute) servesOnly(scheme string) bool {
	return len(r.Parents) > 0 && !slices.ContainsFunc(r.Parents, func(p ParentRef) bool { return guessScheme(r, p) != scheme })
}
