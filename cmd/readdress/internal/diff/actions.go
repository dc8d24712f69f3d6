package diff

// Actions: what the rules and redirects of an entry tell about requests for which
// they do something.

import (
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// rules returns all rules of an entry.
func rules(e *ingress.Entry) []rewrite.Rule {
	list := slices.Clone(e.Rules)
	if e.Redirect != nil {
		list = append(list, e.Redirect.Rules...)
	}
	for i := range e.Backends {
		list = append(list, e.Backends[i].Rules...)
	}
	return list
}

// maxSegments is how many segments a path has for an action that strips more.
const maxSegments = 64

// paths returns paths, and beginnings of paths, with which an action does
// something. hosts are those that it may take from a path.
func paths(a rewrite.Action, hosts []string) []string {
	var list []string
	a = a.Inner()
	switch a.Op() {
	case rewrite.OpTrimPathPrefix, rewrite.OpReplacePathPrefix, rewrite.OpTrimPathText,
		rewrite.OpReplacePathText, rewrite.OpSetPath, rewrite.OpAddPathPrefix:
		for _, arg := range a.Args() {
			if strings.HasPrefix(arg, "/") {
				list = append(list, arg)
			}
		}
	case rewrite.OpRewritePath, rewrite.OpReplacePathRegex:
		list = append(list, regexMark+a.Args()[0])
	case rewrite.OpRewritePathTemplate:
		list = append(list, templateMark+a.Args()[0])
	case rewrite.OpRewriteURL:
		_, path, _ := splitTemplate(a.Args()[0])
		list = append(list, templateMark+path)
	case rewrite.OpStripPathSegments:
		n, err := strconv.Atoi(a.Args()[0])
		if err == nil {
			list = append(list, strings.Repeat("/x", min(n, maxSegments)))
		}
	case rewrite.OpHostFromPathPrefix:
		for _, h := range hosts {
			list = append(list, "/"+host(h, 0))
		}
	}
	return list
}

var parameter = regexp.MustCompile(`\{[^}]*\}`)

// splitTemplate takes a template of RewriteURL apart. It returns a host that matches, or "", and
// conditions for a query that does.
func splitTemplate(template string) (host, path string, pairs []route.Condition) {
	template, text, hasQuery := strings.Cut(template, "?")
	host, path, _ = strings.Cut(template, "/")
	for pair := range strings.SplitSeq(parameter.ReplaceAllString(text, "x"), "&") {
		if name, value, _ := strings.Cut(pair, "="); hasQuery && name != "" {
			pairs = append(pairs, route.Condition{Name: query.Decode(name), Value: query.Decode(value)})
		}
	}
	return parameter.ReplaceAllString(host, "x"), "/" + path, pairs
}

// These marks stand before the patterns in a list of paths.
const (
	regexMark    = "~"
	templateMark = "="
)

// ruleSeeds returns a seed for each path that a template or a Last rule looks for.
// Such rules choose among requests as routes do, so their edges are tried as
// systematically. A rule file has no routes, so all its paths and hosts get a seed.
func ruleSeeds(routes []seed) (list []seed) {
	for _, s := range routes {
		if s.site == nil {
			continue
		}
		for _, r := range rules(s.site.Entry) {
			list = append(list, seedsOfRule(s, r)...)
		}
	}
	return list
}

// seedsOfRule returns the seeds for one rule of the route s.
func seedsOfRule(s seed, r rewrite.Rule) (list []seed) {
	a := r.Action.Inner()
	if a.Op() == rewrite.OpReplaceHostSuffix && s.config.Rules != nil {
		suffix := strings.TrimPrefix(a.Args()[0], ".")
		for _, name := range []string{suffix, "a." + suffix, "a" + suffix} {
			list = append(list, seed{config: s.config, site: s.site, host: name})
		}
	}
	mayBeInList := slices.Contains([]rewrite.Op{rewrite.OpLast, rewrite.OpRewritePathTemplate, rewrite.OpRewriteURL}, r.Action.Op())
	if s.config.Rules == nil && !mayBeInList {
		return list
	}
	if a.Op() == rewrite.OpRewriteURL {
		name, _, pairs := splitTemplate(a.Args()[0])
		s.host, s.when.Query = s.withPort(cmp.Or(name, s.host)), slices.Concat(s.when.Query, pairs)
	}
	for _, path := range paths(r.Action, nil) {
		s.pattern.Path, s.pattern.Type = path, route.Prefix
		if kind, ok := map[string]route.PathType{regexMark: route.Regex, templateMark: route.Template}[path[:1]]; ok {
			s.pattern.Path, s.pattern.Type = path[1:], kind
		}
		list = append(list, s)
	}
	return list
}

func queryKeys(a rewrite.Action) (keys []string) {
	a = a.Inner()
	switch a.Op() {
	case rewrite.OpAddQuery, rewrite.OpSetQuery, rewrite.OpDefaultQuery:
		return a.Args()[:1]
	case rewrite.OpRenameQuery, rewrite.OpDeleteQuery, rewrite.OpKeepQuery:
		return a.Args()
	case rewrite.OpDeleteQueryPrefix:
		for _, prefix := range a.Args() {
			keys = append(keys, prefix, prefix+"x")
		}
	case rewrite.OpRewriteURL:
		for _, template := range a.Args() {
			_, _, pairs := splitTemplate(template)
			for _, pair := range pairs {
				keys = append(keys, pair.Name)
			}
		}
	}
	return keys
}

// queries returns the parameters from which a redirect takes its location.
func queries(r *ingress.Redirect) []string {
	if r.FromQuery == "" {
		return nil
	}
	key := url.QueryEscape(r.FromQuery) + "="
	list := []string{key, key + "/x", key + "//other.example/", key + "https://other.example/x"}
	for _, h := range r.Hosts {
		list = append(list, key+"https://"+host(h, 0)+"/x")
	}
	return list
}

// chain returns a path for a route's actions, which run one after the other:
// what the first takes away can be in front of what the second looks for, and the
// route's own path in front of both.
func (g *Generator) chain(s *seed, own string) string {
	var b strings.Builder
	if g.rng.IntN(2) == 0 {
		b.WriteString(strings.TrimSuffix(own, "/"))
	}
	first := g.rng.IntN(len(s.paths))
	last := min(len(s.paths), first+1+g.rng.IntN(3))
	for _, p := range s.paths[first:last] {
		if expression, ok := strings.CutPrefix(p, regexMark); ok {
			p = g.sample(expression)
		} else if template, ok := strings.CutPrefix(p, templateMark); ok {
			p = g.fill(template)
		}
		b.WriteString(strings.TrimSuffix(p, "/"))
	}
	return b.String()
}

// url makes a request for a URL that the redirect of a route matches, for the
// route's own host where the expression takes that too.
func (g *Generator) url(s *seed) engine.Request {
	text := g.text(s.url)
	scheme, rest, ok := strings.Cut(text, "://")
	if !ok || scheme != "http" && scheme != "https" {
		scheme, rest = []string{"http", "https"}[g.rng.IntN(2)], strings.TrimPrefix(text, "://")
	}
	name, target := rest, "/"
	if i := strings.IndexAny(rest, "/?"); i >= 0 {
		name, target = rest[:i], rest[i:]
	}
	if g.rng.IntN(2) == 0 { // the expression may take paths that the route does not
		target = variants[g.rng.IntN(len(variants))](g.path(&s.pattern))
	}
	own := host(s.pattern.Host, 0)
	re, err := regexp.Compile(s.url)
	if engine.CheckHost(name) != nil || err == nil && re.MatchString(scheme+"://"+own+target) {
		name = own
	}
	path, query, _ := strings.Cut(target, "?")
	return g.request(s, scheme, name, path, query, true)
}

// crossOrigin makes r a request or a preflight from an origin that c allows or
// nearly allows.
func (g *Generator) crossOrigin(r *engine.Request, c *ingress.CORS) {
	origin := "https://other.example"
	switch n, i := len(c.AllowOrigins), g.rng.IntN(len(c.AllowOrigins)+len(c.AllowOriginPatterns)+1); {
	case i < n && c.AllowOrigins[i] != "*":
		origin = strings.Replace(c.AllowOrigins[i], "*", g.pick([]string{"a", "a.b"}), 1)
	case i > n:
		origin = g.text(c.AllowOriginPatterns[i-n-1])
	}
	r.Headers = append(r.Headers, engine.Header{Name: "Origin", Value: origin})
	if g.rng.IntN(2) == 0 {
		r.Method = http.MethodOptions
		r.Headers = append(r.Headers,
			engine.Header{Name: "Access-Control-Request-Method", Value: http.MethodPut},
			engine.Header{Name: "Access-Control-Request-Headers", Value: "content-type"})
	}
}
