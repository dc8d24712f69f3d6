package haproxy

// haproxytech limits a rule of its ConfigMap to the Ingresses that inherit it. If none
// does, the rule has no condition, and so applies to every request.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// These keys make such rules, as do those for CORS.
var (
	frontendGuards = []string{"allow-list", "whitelist", "deny-list", "blacklist", "auth-type"}
	frontendKeys   = append([]string{"set-host", "path-rewrite", "request-set-header", "response-set-header"}, frontendGuards...)
)

// lookup returns an annotation of haproxytech, even one that is not supported. As for the
// reader, a blank one does not hide another prefix.
func lookup(annotations map[string]string, name string) (text string, found bool) {
	for _, prefix := range dialect.HAProxyTech.Prefixes {
		value, ok := annotations[prefix+name]
		text, found = cmp.Or(text, strings.TrimSpace(value)), found || ok
	}
	return text, found
}

func (r *reader) written(name string) string {
	text, _ := lookup(r.in.Annotations, name)
	return text
}

func (r *reader) configured(key string) string { return configured(r.shared.techMap, key) }

func configured(m *ingress.ConfigMap, key string) string {
	if m == nil {
		return ""
	}
	return strings.TrimSpace(m.Data[key])
}

// unconditional returns m without the rules that one of the Ingresses inherits. It
// returns nil if there is no ConfigMap or no Ingress.
func unconditional(m *ingress.ConfigMap, list []*ingress.Ingress) *ingress.ConfigMap {
	if m == nil || len(list) == 0 {
		return nil
	}
	inherits := func(in *ingress.Ingress, key string) bool {
		text, overrides := lookup(in.Annotations, key)
		return len(in.Rules) > 0 && (!overrides || text == configured(m, key))
	}
	rest := dialect.CloneConfig(m)
	maps.DeleteFunc(rest.Data, func(key, _ string) bool {
		switch key {
		case "auth-secret", "auth-realm", "src-ip-header", "proxy-protocol": // options of the guards
			return false
		case "cors-enable":
			return slices.ContainsFunc(list, func(in *ingress.Ingress) bool { return inherits(in, key) && inherits(in, "cors-allow-origin") })
		}
		isRule := slices.Contains(frontendKeys, key)
		return !strings.HasPrefix(key, "cors-") && (!isRule || slices.ContainsFunc(list, func(in *ingress.Ingress) bool { return inherits(in, key) }))
	})
	return rest
}

// readUnconditional returns the reader of the unconditional rules, or nil. Its problems are
// those of their guards.
func (w *rewriter) readUnconditional(list []*ingress.Ingress, c *ingress.Cluster, all *shared) *reader {
	m := unconditional(w.techMap, list)
	if m == nil {
		return nil
	}
	r := w.newReader(&ingress.Ingress{Namespace: m.Namespace, Name: m.Name}, false, c, all, new(ingress.Translation))
	config := techAnnotations.ReadConfig(m, w.techHandled, r.Out)
	r.Use(config)
	r.Open(r.in, c)
	r.Out.Problems = nil
	r.Inherit()
	config.Claim(0)
	guards := r.Report // an invalid rewrite closes only the paths that inherit it
	r.Out = new(ingress.Translation)
	r.Apply(r)
	r.Report = guards
	return r
}

// reportUnconditional adds those problems of the unconditional guards that no Ingress has led to.
func (all *shared) reportUnconditional() {
	if all.unconditional == nil {
		return
	}
	for _, p := range all.unconditional.Out.Problems {
		samePlace := func(known ingress.Problem) bool { return known.Source == p.Source && known.Origin == p.Origin }
		if !slices.ContainsFunc(all.out.Problems, samePlace) {
			p.Related = nil
			all.out.Problems = append(all.out.Problems, p)
		}
	}
}

// applyUnconditional puts the unconditional rules of the ConfigMap before those of e, in Compat.
func (r *reader) applyUnconditional(e *ingress.Entry) {
	all := r.shared.unconditional
	if all == nil || !r.compat || e.Redirect != nil {
		return
	}
	own := e.Rules
	e.Rules = slices.Clone(all.headers.host)
	for _, line := range all.lines {
		e.Rules = append(e.Rules, line.rule())
	}
	e.Rules = append(e.Rules, own...)
	e.RequestHeaders = slices.Concat(all.headers.request, e.RequestHeaders)
	e.ResponseHeaders = slices.Concat(all.headers.response, e.ResponseHeaders)
	if all.CORS != nil && e.CORS != nil {
		both := *e.CORS
		both.AllowOrigins = slices.Concat(both.AllowOrigins, all.CORS.AllowOrigins)
		both.AllowOriginPatterns = slices.Concat(both.AllowOriginPatterns, all.CORS.AllowOriginPatterns)
		e.CORS = &both
	}
}
