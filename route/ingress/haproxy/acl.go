package haproxy

// The two uses of HAProxy's conditions that Compat mode evaluates, both for haproxytech: a
// canary's route-acl on one header or cookie, and paths that the frontend denies.

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

var aclSyntax = regexp.MustCompile(`^(?:req\.)?(hdr|cook|cookie)\(([\w-]+)\) +(?:-m +found|(?:-m +str +)?(\w[\w.-]*))$`)

// cutRouteACL returns the annotations of a Service without a route-acl that it can evaluate, and its condition.
func cutRouteACL(annotations map[string]string) (rest map[string]string, when *route.Conditions) {
	const key = techPrefix + "route-acl"
	parts := aclSyntax.FindStringSubmatch(strings.TrimSpace(annotations[key]))
	if parts == nil {
		return annotations, nil
	}
	c := route.Condition{Name: parts[2], Value: parts[3]}
	if c.Value == "" {
		c.Test = route.Present
	}
	when = (&route.Conditions{Cookies: []route.Condition{c}})
	if parts[1] == "hdr" {
		when = &route.Conditions{Headers: []route.Condition{c}}
	}
	rest = maps.Clone(annotations)
	delete(rest, key)
	return rest, when
}

// mainPaths returns the patterns of the Ingress that lead to a Service without a route-acl. The
// controller applies the guards and rewrites of that route to a canary's requests too.
func (r *reader) mainPaths() map[route.Pattern]bool {
	paths := make(map[route.Pattern]bool)
	for i := range r.paths {
		if p := &r.paths[i]; !p.Default && r.service(p).routeACL == nil {
			paths[r.pattern(p)] = true
		}
	}
	return paths
}

const frontendSnippet = "frontend-config-snippet"

// cutDenials returns the ConfigMap without those rules of its frontend snippet that deny paths,
// and the paths. A rewrite could lead to them, so the Ingresses must have none.
func cutDenials(m *ingress.ConfigMap, list []*ingress.Ingress) (rest *ingress.ConfigMap, denied []route.Pattern) {
	rewrites := func(in *ingress.Ingress) bool {
		text, _ := lookup(cmp.Or(in, &ingress.Ingress{}).Annotations, "path-rewrite")
		return text != ""
	}
	if configured(m, frontendSnippet) == "" || configured(m, "path-rewrite") != "" || slices.ContainsFunc(list, rewrites) {
		return m, nil
	}
	text := []byte(m.Data[frontendSnippet])
	directives, _ := snippet.HAProxy(string(text))
	for _, d := range directives {
		if paths := deniedPaths(d); paths != nil && len(denied)+len(paths) <= maxItems {
			denied, text[d.Offset] = append(denied, paths...), '#' // the other lines keep their places
		}
	}
	rest = dialect.CloneConfig(m)
	rest.Data[frontendSnippet] = string(text)
	return rest, denied
}

// deniedPaths returns the paths of a rule such as "http-request deny if { path_beg /a /b }", or nil.
func deniedPaths(d snippet.Directive) (paths []route.Pattern) {
	n := len(d.Args)
	if d.Name != "http-request" || n < 6 || !slices.Equal(d.Args[:3], []string{"deny", "if", "{"}) || d.Args[n-1] != "}" {
		return nil
	}
	kind, known := map[string]route.PathType{"path": route.Exact, "path_beg": route.TextPrefix}[d.Args[3]]
	for _, path := range d.Args[4 : n-1] {
		if !known || !strings.HasPrefix(path, "/") || !regex.IsPlainPath(path) {
			return nil
		}
		paths = append(paths, route.Pattern{Path: path, Type: kind, Priority: 1})
	}
	return paths
}

// deny answers 403 for the paths under each host of haproxytech, before all routes.
func (all *locations) deny(paths []route.Pattern, m *ingress.ConfigMap) {
	done := make(map[string]bool)
	for l := range all.of(false) {
		for i := 0; i < len(paths) && !done[l.host]; i++ {
			e := ingress.Entry{Pattern: paths[i], Response: &ingress.Response{Status: 403}}
			e.Pattern.Host = l.host
			e.Source = ingress.Source{Kind: "ConfigMap", Namespace: m.Namespace, Name: m.Name, Rule: -1, Path: i, Part: "under " + cmp.Or(l.host, "*")}
			all.add(location{role: asVariant, protected: true}, e)
		}
		done[l.host] = true
	}
}
