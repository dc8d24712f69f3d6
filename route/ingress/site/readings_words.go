package site

// This file reads a path in the letter case of the templates and expressions that it may be meant for.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// wordedPaths are the templates and expressions with words behind their literal beginning, as in /users/{id}/edit.
type wordedPaths struct {
	routes      []route.Route[*Route] // which match in any letter case
	spelled     map[string][]string   // how the routes write each word, by its lower case
	hasCapitals bool
	table       func() (*route.Table[*Route], error) // is built on first use
}

// patternToken matches a word, or syntax whose letters are none: an escape, a class, flags or a parameter.
var patternToken = regexp.MustCompile(`[A-Za-z]+|%[[:xdigit:]]{2}|\\.|\[.*?\]|\(\?[^:>)]*|\{.*?\}`)

var pathToken = regexp.MustCompile(`[A-Za-z]+|%[[:xdigit:]]{2}`)

// wordsOf returns the runs of letters that a pattern spells out, the shortest first.
func wordsOf(pattern string) []string {
	words := slices.DeleteFunc(patternToken.FindAllString(pattern, -1), func(t string) bool { return strings.ContainsAny(t[:1], `%\[({`) })
	return slices.SortedStableFunc(slices.Values(words), func(a, b string) int { return len(a) - len(b) })
}

func (p *spellings) addWorded(owner ingress.Target, r *Route) {
	expr := r.Entry.Pattern.Path
	if overlap.IsLiteral(&r.Entry.Pattern) || strings.HasPrefix(expr, "/(?i)") || slices.Equal(wordsOf(expr), wordsOf(r.path.Literal())) {
		return
	}
	if r.Entry.Pattern.Type == route.Template {
		segments, _ := pathtemplate.Parse(expr) // no request reaches an invalid one
		expr, _ = pathtemplate.Expression(segments, regex.QuotePath)
	}
	if p.worded == nil {
		p.worded, p.owners = make(map[ingress.Target]*wordedPaths), new(sync.Map)
	}
	w := cmp.Or(p.worded[owner], &wordedPaths{spelled: make(map[string][]string)})
	w.routes = append(w.routes, route.Route[*Route]{Pattern: route.Pattern{Path: regex.Fold(expr), Type: route.RegexFirst}, Value: r})
	for _, word := range wordsOf(r.Entry.Pattern.Path) {
		lower := strings.ToLower(word)
		w.hasCapitals = w.hasCapitals || word != lower
		if !slices.Contains(w.spelled[lower], word) {
			w.spelled[lower] = append(w.spelled[lower], word)
		}
	}
	// The routes have passed the limits of their Site, which may be above the defaults.
	unlimited := &route.Options{Regexp: rewrite.RegexpLimits{PatternBytes: 1 << 30, Instructions: 1 << 30}}
	w.table = sync.OnceValues(func() (*route.Table[*Route], error) { return route.NewTable(w.routes, unlimited) })
	p.worded[owner] = w
}

// appendCases adds path in the letter case of a route that it matches in any case, and allocates only if there is
// one. A word stays as it is if the chosen route spells it so. w may be nil.
func (w *wordedPaths) appendCases(list []string, path string, chosen *Route) []string {
	if w == nil || !w.hasCapitals && !strings.ContainsAny(path, "%ABCDEFGHIJKLMNOPQRSTUVWXYZ") {
		return list
	}
	table, _ := w.table() // it omits duplicates
	g, _, err := table.Route(&rewrite.URL{Path: path}, nil, nil, nil)
	if err == route.ErrNoRoute { // after any other error, the path may match
		return list
	}
	path = spelling.Normal(path)
	kept := wordsOf(chosen.Entry.Pattern.Path)
	add := func(replace func(token string) string) {
		read := pathToken.ReplaceAllStringFunc(path, func(token string) string {
			if token[0] == '%' || slices.Contains(kept, token) {
				return token
			}
			return replace(token)
		})
		if read != path && !slices.Contains(list, read) {
			list = append(list, read)
		}
	}
	// An expression such as /api/[A-Z]{2} may be an exception to g, and then needs its own capitals.
	isException := g != nil && !overlap.IsLiteral(&chosen.Entry.Pattern) && g.path.Matches(path)
	if !isException {
		// The other letters may be a value that needs its capitals, or a word that g writes in pieces.
		words := wordsOf(cmp.Or(g, chosen).Entry.Pattern.Path)
		add(func(token string) string { return respell(token, words) })
		add(func(token string) string { return respell(strings.ToLower(token), words) })
	}
	if g != nil && g.Entry.Pattern.Type == route.Template {
		if read := respellSegments(path, g.Entry.Pattern.Path, kept); read != path {
			list = append(list, read)
		}
	}
	// The table finds only one route, and others may match too. Each round tries the next spelling of their words.
	for round, hasMore := 0, true; hasMore; round++ {
		hasMore = false
		add(func(token string) string {
			forms := w.spelled[strings.ToLower(token)]
			if forms == nil {
				return token
			}
			hasMore = hasMore || round+1 < len(forms)
			return forms[min(round, len(forms)-1)]
		})
	}
	return list
}

// respellSegments gives each segment that is not kept the case that the template has at its place. Unlike
// respell, it copes with a template that writes one word in two ways, such as /users/{id}/Users.
func respellSegments(path, template string, kept []string) string {
	segments := strings.Split(path, "/")
	for i, written := range strings.Split(template, "/") {
		if i < len(segments) && strings.EqualFold(segments[i], written) && !slices.Contains(kept, segments[i]) {
			segments[i] = written
		}
	}
	return strings.Join(segments, "/")
}

// respell returns text with each of the words that it contains in the case of that word. Later words win.
func respell(text string, words []string) string {
	for _, word := range words {
		if i := strings.Index(strings.ToLower(text), strings.ToLower(word)); i >= 0 {
			text = text[:i] + word + text[i+len(word):]
		}
	}
	return text
}
