package engine

// BFE's rewrite.data as a configuration.

import (
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// LoadRewrites compiles BFE's rewrite.data. The file has no backends, so the
// Config forwards every request to a nameless one.
func LoadRewrites(data []byte) *Config {
	cluster := &ingress.Cluster{Rewrite: &rewrite.Options{AllowAnyHost: true}, Table: &route.Options{TryNextHost: true}}
	entries, problems := bfe.Read(data, &bfe.ReadOptions{Rewrite: cluster.Rewrite, Table: cluster.Table})
	entries = append(entries, ingress.Entry{Source: ingress.Source{Kind: "rewrite.data", Name: "(no rule)"}.Object()})
	for i := range entries {
		entries[i].Pattern.Priority = -i // the first rule that matches wins
		entries[i].Backends = []ingress.Backend{{Upstream: "backend:80", Weight: 1}}
	}
	c := &Config{Set: new(manifests.Set), RewritesOnly: true, rewrite: cluster.Rewrite}
	c.site, _ = site.New(entries, &site.Options{Cluster: cluster}) // Read has reported the problems
	c.addTable("rewrite.data", c.site, c.addSite)
	c.Problems, c.Sites = problems, c.Sites[:len(c.Sites)-1] // the last is not the user's
	return c
}
