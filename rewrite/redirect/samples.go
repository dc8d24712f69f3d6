package redirect

// Making up requests that a rule redirects, for Lint to follow.

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// samples returns a few requests that r probably redirects. They have no host if r has none.
// allowed has further hosts to try for a {name...}.
func (r *rule) samples(allowed []string, exprs *regex.Cache) (urls []rewrite.URL) {
	if r.target == nil {
		return nil
	}
	hosts := []string{r.sampleHost()}
	if r.host.isOpen() {
		hosts = append(hosts, allowed...)
	}
	u, paths := rewrite.URL{RawQuery: r.sampleQuery(exprs)}, exprs.Valid(r.path.source).Samples()
	for _, u.Host = range hosts {
		for _, path := range paths {
			u.Path = "/" + strings.TrimPrefix(path, "/")
			for _, scheme := range schemes {
				u.Scheme = cmp.Or(r.Scheme, scheme)
				urls = append(urls, u)
			}
		}
	}
	return urls
}

// sampleHost returns a name that the Host of r matches, or "" if it has none.
func (r *rule) sampleHost() string {
	name := strings.ReplaceAll(r.host.key, anyLabel, "any")
	if r.host.isOpen() {
		return cmp.Or(name, "any") + ".example"
	}
	return name
}

func (r *rule) sampleQuery(exprs *regex.Cache) string {
	if !r.hasQuery() {
		return ""
	}
	var pairs []string
	for _, e := range r.conditions.query {
		pairs = append(pairs, strings.Trim(exprs.Valid(e.source).Example(), "&"))
	}
	return strings.Join(pairs, "&")
}

// sampleAllowedHosts returns a few of the names that Options.AllowedHosts has, because it refuses made-up ones.
func (l *List) sampleAllowedHosts() (names []string) {
	const most = 4
	entries := l.limits.AllowedHosts.Entries()
	for _, entry := range entries[:min(len(entries), most)] {
		name, _ := hostname.Split(entry)
		if name[0] == '.' {
			name = "any" + name
		}
		names = append(names, name)
	}
	return names
}

// A client sends the same made-up headers with each request. The nil client sends none.
type client struct {
	headers map[string]string
	first   string // of their names
}

// sampleClient returns a client that probably meets the Headers of r.
func (r *rule) sampleClient(exprs *regex.Cache) *client {
	if r.target == nil || !r.hasHeaders() {
		return nil
	}
	c := client{headers: map[string]string{}}
	for _, h := range r.conditions.headers {
		value := exprs.Valid(h.value.source).Example()
		if h.mustMatch && value != "" {
			c.headers[h.name], c.first = value, cmp.Or(c.first, h.name)
		}
	}
	if c.first == "" {
		return nil
	}
	return &c
}

// Header implements Request.
func (c *client) Header(name string) (value string, ok bool) {
	if c != nil {
		value, ok = c.headers[name]
	}
	return value, ok
}

// clause returns the words that tell c from other clients in a finding.
func (c *client) clause() string {
	if c == nil {
		return ""
	}
	return fmt.Sprintf(" for a client that sends %s", quote(c.first+": "+c.headers[c.first]))
}
