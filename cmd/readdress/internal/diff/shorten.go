package diff

// Shorten: the simplest request that shows the same difference.

import (
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

// maxTries bounds the work for one request.
const maxTries = 500

// Shorten returns the simplest request it can find that belongs to g.
func (d *Diff) Shorten(g *Group) engine.Request {
	r, tries := g.Request, 0
	keeps := func(candidate engine.Request) bool {
		tries++
		got, err := d.askBoth(&candidate)
		return err == nil && got.Way == g.Way
	}
	for again := true; again; {
		again = false
		for candidate := range simpler(r) {
			if tries >= maxTries {
				return r
			}
			if keeps(candidate) {
				r, again = candidate, true
				break
			}
		}
	}
	return r
}

// simpler yields requests that are a little simpler than r.
func simpler(r engine.Request) iter.Seq[engine.Request] {
	return func(yield func(engine.Request) bool) {
		for _, change := range simplifications(&r) {
			c := r
			c.Headers = slices.Clone(r.Headers)
			change(&c)
			if !yield(c) {
				return
			}
		}
	}
}

// simplifications returns changes to r. They build their URLs only when they are called,
// because a long path has many.
func simplifications(r *engine.Request) (changes []func(*engine.Request)) {
	with := func(change func(c *engine.Request)) { changes = append(changes, change) }
	if r.Method != "" && r.Method != "GET" {
		with(func(c *engine.Request) { c.Method = "" })
	}
	for i := range r.Headers {
		with(func(c *engine.Request) { c.Headers = slices.Delete(c.Headers, i, i+1) })
	}
	scheme, rest, _ := strings.Cut(r.URL, "://")
	host, target := rest, ""
	if i := strings.IndexAny(rest, "/?"); i >= 0 {
		host, target = rest[:i], rest[i:]
	}
	build := func(scheme, host, target string) {
		with(func(c *engine.Request) { c.URL = scheme + "://" + host + target })
	}
	if scheme == "https" {
		build("http", host, target)
	}
	if name, _, ok := strings.Cut(host, ":"); ok && !strings.HasPrefix(host, "[") {
		build(scheme, name, target)
	}
	if lower := strings.ToLower(host); lower != host {
		build(scheme, lower, target)
	}
	path, query, hasQuery := strings.Cut(target, "?")
	if hasQuery {
		build(scheme, host, path)
		pairs := strings.Split(query, "&")
		for i := range pairs {
			if len(pairs) > 1 {
				build(scheme, host, path+"?"+strings.Join(slices.Delete(slices.Clone(pairs), i, i+1), "&"))
			}
		}
		query = "?" + query
	}
	segments := strings.Split(strings.TrimPrefix(path, "/"), "/")
	replace := func(i int, by ...string) {
		with(func(c *engine.Request) {
			c.URL = scheme + "://" + host + "/" + strings.Join(slices.Concat(segments[:i], by, segments[i+1:]), "/") + query
		})
	}
	for i, segment := range segments {
		if len(segments) > 1 {
			replace(i)
		}
		if n := len(segment); n > 1 {
			for _, shorter := range []string{segment[:n/2], segment[:n-1], segment[1:]} {
				replace(i, shorter)
			}
		}
	}
	return changes
}
