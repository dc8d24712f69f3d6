package browser

// This file guesses the requests of an entry.

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

const (
	anyLabel = "any"
	anyHost  = anyLabel + ".invalid" // RFC 2606 keeps it from being that of a real site
	anyText  = "x"
	anyFile  = "x/Page-1.html"
	tracking = "utm_source=x" // a parameter that others add to a link
)

const (
	maxConditions = 32 // methods that are tried, and headers and cookies of a request
	maxShared     = 8  // headers and cookies of a request that has those of other entries too
)

// Tested says which parts of a request matter to any entry of a configuration. Requests that differ
// only in the others get the same answers.
type Tested struct {
	Scheme, Method, Cookies bool

	// A loop can need the headers or cookies of several redirects at once. These are the first few.
	headers, cookies []route.Condition
}

// Add adds what matters to e.
func (t *Tested) Add(e *ingress.Entry) {
	hasPattern := e.Redirect != nil && e.Redirect.Pattern != ""
	t.Scheme = t.Scheme || e.When.Scheme != "" || hasPattern
	t.Method = t.Method || len(e.When.Methods) > 0
	t.Cookies = t.Cookies || len(e.When.Cookies) > 0
	for _, c := range e.When.Headers {
		t.Scheme = t.Scheme || isSchemeHeader(c.Name)
		t.Cookies = t.Cookies || strings.EqualFold(c.Name, "Cookie")
	}
	if e.Redirect != nil {
		t.headers = withOthers(t.headers, e.When.Headers)
		t.cookies = withOthers(t.cookies, e.When.Cookies)
	}
}

// withOthers returns own with the other conditions that test further names, up to maxShared in all.
// It does not modify own.
func withOthers(own, others []route.Condition) []route.Condition {
	for _, other := range others {
		hasName := func(c route.Condition) bool { return strings.EqualFold(c.Name, other.Name) }
		if len(own) < maxShared && !slices.ContainsFunc(own, hasName) {
			own = append(slices.Clip(own), other)
		}
	}
	return own
}

// Samples iterates over a bounded number of requests that probably match e, the plainest first.
// If the entry has a redirect, that must compile.
func (t Tested) Samples(e *ingress.Entry) iter.Seq[Request] {
	return func(yield func(Request) bool) {
		urls := sampleURLs(e)
		for _, r := range t.clients(&e.When) {
			for _, r.URL = range urls {
				for _, r.URL.Scheme = range t.schemes(&e.When) {
					if !yield(r) {
						return
					}
				}
			}
		}
	}
}

// clients returns requests without a URL.
func (t Tested) clients(when *route.Conditions) (requests []Request) {
	own := sampleHeaders(when.Headers, when.Cookies)
	shared := sampleHeaders(withOthers(when.Headers, t.headers), withOthers(when.Cookies, t.cookies))
	for _, headers := range slices.Compact([]string{own, shared}) {
		for _, method := range t.methods(when) {
			requests = append(requests, Request{method: method, headers: headers})
		}
	}
	return requests
}

func (t Tested) schemes(when *route.Conditions) []string {
	switch {
	case when.Scheme != "":
		return []string{when.Scheme}
	case t.Scheme:
		return []string{"https", "http"}
	}
	return []string{"https"}
}

func (t Tested) methods(when *route.Conditions) []string {
	switch {
	case len(when.Methods) > 0:
		return when.Methods[:min(len(when.Methods), maxConditions)]
	case t.Method:
		return []string{"GET", "POST"}
	}
	return []string{"GET"}
}

// SampleHost returns a host that the canonical host of a route matches.
func SampleHost(pattern string) string {
	return cmp.Or(strings.Replace(pattern, "*", anyLabel, 1), anyHost)
}

// WithAwkwardValues returns variations of r in which one value of the query has a slash or is empty.
func (r Request) WithAwkwardValues() (requests []Request) {
	if r.URL.RawQuery == "" {
		return nil
	}
	pairs := strings.Split(r.URL.RawQuery, "&")
	for i, pair := range pairs[:min(len(pairs), maxConditions)] {
		name, value, _ := strings.Cut(pair, "=")
		for _, awkward := range []string{pair + "/" + value, name + "="} {
			r.URL.RawQuery = strings.Join(slices.Concat(pairs[:i], []string{awkward}, pairs[i+1:]), "&")
			requests = append(requests, r)
		}
	}
	return requests
}

// sampleURLs returns clean URLs without a scheme.
func sampleURLs(e *ingress.Entry) []rewrite.URL {
	p := e.Pattern.Canonical()
	base := rewrite.URL{Host: SampleHost(p.Host), RawQuery: sampleQuery(e.When.Query)}
	paths := samplePaths(p)
	to := cmp.Or(e.Redirect, new(ingress.Redirect))
	if strings.HasPrefix(to.Location, "/") || strings.Contains(to.Location, "://") {
		paths = paths[:min(len(paths), 1)] // all of them lead to the same place
	}
	urls := make([]rewrite.URL, 0, len(paths))
	for _, base.Path = range paths {
		urls = append(urls, base)
	}
	if to.Pattern != "" {
		urls = append(urls, forPattern(to.Pattern, base, p.Host == base.Host)...)
		for _, u := range urls {
			u.RawQuery = joinQuery(u.RawQuery, tracking)
			urls = append(urls, u)
		}
	}
	clean := urls[:0]
	for _, u := range urls {
		err := resolving.Clean(&u, nil)
		if err == nil {
			clean = append(clean, u)
		}
	}
	return clean
}

// samplePaths returns paths for a canonical pattern, the shortest first.
func samplePaths(p route.Pattern) []string {
	path := cmp.Or(p.Path, "/")
	switch p.Type {
	case route.Exact:
		return []string{path}
	case route.Template:
		return slices.Compact([]string{fillTemplate(path, ""), fillTemplate(path, anyText), fillTemplate(path, anyFile)})
	case route.Regex, route.RegexFirst:
		paths := regexSamples(p.Path)
		for i, text := range paths {
			paths[i] = "/" + strings.TrimPrefix(text, "/")
		}
		return paths
	}
	folder := strings.TrimSuffix(path, "/") + "/"
	return slices.Compact([]string{path, folder, folder + anyText, folder + anyFile})
}

// fillTemplate returns a path for a template, with rest in place of a final {name...}.
func fillTemplate(template, rest string) (path string) {
	segments, _ := pathtemplate.Parse(template) // no request reaches an invalid one
	var b strings.Builder
	for _, s := range segments {
		b.WriteByte('/')
		if s.Kind == pathtemplate.Rest {
			b.WriteString(rest)
		} else {
			b.WriteString(s.Fill(func() string { return anyText }))
		}
	}
	return b.String()
}

func regexSamples(expr string) []string {
	parsed, err := regex.Parse(expr)
	if err != nil {
		return nil
	}
	return slices.Compact(parsed.Samples())
}

// forPattern returns variations of base that the pattern of a redirect probably matches. That may
// describe a whole URL, a path, or only the end of one.
func forPattern(pattern string, base rewrite.URL, hasFixedHost bool) (urls []rewrite.URL) {
	for _, text := range regexSamples(pattern) {
		u, err := rewrite.Parse(text)
		if err != nil {
			if !strings.HasPrefix(text, "/") {
				text = base.Path + text
			}
			u, _ = rewrite.ParseTarget("", base.Host, text) // Clean refuses what this does
		}
		u.Scheme, u.RawQuery = "", joinQuery(base.RawQuery, u.RawQuery)
		if !hasFixedHost && u.Host != base.Host && strings.Contains(u.Host, ".") {
			urls = append(urls, u)
		}
		u.Host = base.Host
		urls = append(urls, u)
	}
	return urls
}

func joinQuery(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "&" + b
}

func sampleQuery(conditions []route.Condition) string {
	var pairs []string
	for name, value := range sampleValues(conditions) {
		pairs = append(pairs, string(escape.AppendQuery(nil, name))+"="+string(escape.AppendQuery(nil, value)))
	}
	return strings.Join(pairs, "&")
}

// sampleHeaders returns the headers of a Request.
func sampleHeaders(onHeaders, onCookies []route.Condition) string {
	var lines, cookies []string
	for name, value := range sampleValues(onHeaders[:min(len(onHeaders), maxConditions)]) {
		if !followsURL(name) {
			lines = append(lines, name+": "+value+"\n")
		}
	}
	for name, value := range sampleValues(onCookies[:min(len(onCookies), maxConditions)]) {
		cookies = append(cookies, name+"="+value)
	}
	if len(cookies) > 0 {
		lines = append(lines, "Cookie: "+strings.Join(cookies, "; ")+"\n")
	}
	return strings.Join(lines, "")
}

// sampleValues iterates over a name and a value for each condition that needs one.
func sampleValues(conditions []route.Condition) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for _, c := range conditions {
			value := c.Value
			switch c.Test {
			case route.Equals, route.BeginsWith:
			case route.Present:
				value = anyText
			case route.Matches:
				value = cmp.Or(regexSamples(c.Value)...)
			default: // it holds if there is no value
				continue
			}
			if !yield(c.Name, value) {
				return
			}
		}
	}
}
