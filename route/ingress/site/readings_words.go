package site

// This file reads a path in the letter case of the templates and expressions that it may be meant for.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// These bound the work of finding the other letter cases of one path. The filter leaves few paths to respell, and
// those are nearly always disguised, so that little is lost by refusing a long one.
const (
	maxFilterSteps = 1 << 16
	maxCaseSteps   = 1 << 13
	bytesPerStep   = 16 // of a lookup, which is much faster than a step of Respell
)

// errTooLongToRespell is not [rewrite.ErrBudget], because no option raises these bounds.
var errTooLongToRespell = fmt.Errorf("site: the path is too long to be compared with the guarded and limited paths in another letter case: %w", rewrite.ErrRefused)

// wordedPaths are the templates and expressions with words behind their literal beginning, as in /users/{id}/edit.
type wordedPaths struct {
	routes      []*Route // one for each path
	hasPath     map[route.Pattern]bool
	hasCapitals bool
	filter      func() *automata.Filter // of the routes in any letter case; is built on first use
}

// patternToken matches a word, or syntax whose letters are none: an escape, a class, flags or a parameter.
var patternToken = regexp.MustCompile(`[A-Za-z]+|%[[:xdigit:]]{2}|\\.|\[.*?\]|\(\?[^:>)]*|\{.*?\}`)

var pathToken = regexp.MustCompile(`[A-Za-z]+|%[[:xdigit:]]{2}`)

// wordsOf returns the runs of letters that a pattern spells out.
func wordsOf(pattern string) []string {
	return slices.DeleteFunc(patternToken.FindAllString(pattern, -1), func(t string) bool { return strings.ContainsAny(t[:1], `%\[({`) })
}

func (p *spellings) addWorded(owner ingress.Target, r *Route) {
	written := r.Entry.Pattern.Path
	if overlap.IsLiteral(&r.Entry.Pattern) || strings.HasPrefix(written, "/(?i)") || slices.Equal(wordsOf(written), wordsOf(r.path.Literal())) {
		return
	}
	if p.worded == nil {
		p.worded, p.owners = make(map[ingress.Target]*wordedPaths), new(sync.Map)
	}
	w := cmp.Or(p.worded[owner], &wordedPaths{hasPath: make(map[route.Pattern]bool)})
	path := route.Pattern{Path: written, Type: r.Entry.Pattern.Type}
	if w.hasPath[path] {
		return
	}
	w.routes, w.hasPath[path] = append(w.routes, r), true
	words := strings.Join(wordsOf(written), "")
	w.hasCapitals = w.hasCapitals || words != strings.ToLower(words)
	w.filter = sync.OnceValue(w.buildFilter)
	p.worded[owner] = w
}

func (w *wordedPaths) buildFilter() *automata.Filter {
	exprs := make([]string, len(w.routes))
	for i, r := range w.routes {
		if e, invalid := regex.Parse(regex.Anchor(regex.Fold(r.path.Expression()))); invalid == nil {
			e, _ = e.ForPaths() // it is usable despite a fault
			exprs[i] = e.String()
		}
	}
	return automata.NewFilter(exprs)
}

// appendCases adds path in the letter case of each route that matches it only in another case. It reports false
// if that takes too much work. w may be nil.
func (w *wordedPaths) appendCases(list []string, path string, chosen *Route) (_ []string, isComplete bool) {
	if w == nil || !w.hasCapitals && !strings.ContainsAny(path, "%ABCDEFGHIJKLMNOPQRSTUVWXYZ") {
		return list, true
	}
	steps, pass := maxCaseSteps, automata.Pass{Before: len(w.routes), Thorough: true, Steps: maxFilterSteps}
	var normal string
	var isFree []bool
	w.filter().Candidates(path, &pass, func(i int) bool {
		steps -= len(path) / bytesPerStep
		pattern := w.routes[i].path
		if pattern.Matches(path) {
			return steps >= 0
		}
		if isFree == nil {
			normal = spelling.Normal(path)
			isFree = freeLetters(normal, chosen)
		}
		if read := pattern.Respell(normal, isFree, &steps); read != "" && !slices.Contains(list, read) {
			list = append(list, read)
		}
		return steps >= 0
	})
	return list, steps >= 0
}

// freeLetters marks the letters of path whose case may change: neither the digits of an escape, nor a word that
// the chosen route spells so. Whoever has written a route for /Docs means it to differ from /docs.
func freeLetters(path string, chosen *Route) []bool {
	isFree, kept := make([]bool, len(path)), wordsOf(chosen.Entry.Pattern.Path)
	for _, span := range pathToken.FindAllStringIndex(path, -1) {
		token := path[span[0]:span[1]]
		isFreeWord := token[0] != '%' && !slices.Contains(kept, token)
		for i := span[0]; i < span[1]; i++ {
			isFree[i] = isFreeWord
		}
	}
	return isFree
}
