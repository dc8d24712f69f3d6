package route

// Reporting duplicate routes, each with a URL that both match.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

// A Conflict is two routes with the same pattern and the same conditions: the
// spelling of hosts and paths, the names of parameters, the order of conditions
// and the priorities do not matter. The higher priority wins, then the earlier
// route, and the other can never be chosen.
type Conflict struct {
	Winner, Loser int // indexes in the slice given to NewTable
	// Witness is a URL that matches both routes, apart from their method, header
	// and cookie conditions. It is zero if no such URL was found.
	Witness rewrite.URL
}

// String returns the conflict in one line.
func (c Conflict) String() string {
	s := fmt.Sprintf("route %d is never chosen: route %d has the same pattern and conditions", c.Loser, c.Winner)
	if c.Witness != (rewrite.URL{}) {
		s += "; both match " + c.Witness.String()
	}
	return s
}

// Conflicts returns every route that loses to one of equal pattern and
// equal conditions, and so can never be chosen, ordered by loser. [Table.Shadows]
// also finds routes that a broader one covers.
// The witnesses are made by each call.
func (t *Table[T]) Conflicts() []Conflict {
	if t == nil {
		return nil
	}
	return t.index.conflicts()
}

func (x *index) conflicts() []Conflict {
	var list []Conflict
	for _, c := range x.duplicates {
		list = append(list, Conflict{int(c.winner), int(c.loser), x.witness(x.hostOf(c.record), &x.records[c.record], &x.when[c.when])})
	}
	return list
}

// witness returns a URL that matches host h, record r and the conditions c, or the
// zero URL if it finds none.
func (x *index) witness(h int32, r *record, c *conditions) rewrite.URL {
	u := rewrite.URL{Scheme: c.scheme, Host: x.nameOf(h)}
	if u.Scheme == "" {
		u.Scheme = "http"
	}
	switch {
	case u.Host == "":
		u.Scheme = c.scheme // any name could belong to another host, so the URL has none
	case u.Host[0] == '.':
		u.Host = "x" + u.Host
	}
	query, ok := x.witnessQuery(c.query)
	if !ok {
		return rewrite.URL{}
	}
	u.RawQuery = query
	for _, path := range x.witnessPaths(r) {
		if ok, err := x.matches(r, path, false, new(budget)); ok && err == nil {
			u.Path = path
			return u
		}
	}
	return rewrite.URL{}
}

// withValues makes a path of an outline.
var withValues = strings.NewReplacer(paramMark, "x", mixedMark, "x", restMark, "")

// witnessPaths returns paths that probably match a record.
func (x *index) witnessPaths(r *record) []string {
	if r.pathType() == Template {
		return []string{withValues.Replace(x.pathOf(r))}
	}
	if !r.pathType().isRegex() {
		return []string{cmp.Or(x.pathOf(r), "/")}
	}
	var paths []string
	for _, text := range x.exprs[r.path].samples() {
		if text == "" {
			text = "/"
		}
		u := rewrite.URL{Path: text}
		if err := (&rewrite.Input{DotSegments: rewrite.KeepDotSegments}).Clean(&u, nil); err == nil && u.Path == text {
			paths = append(paths, text)
		}
	}
	return paths
}

// witnessQuery returns a query for which all conditions hold, and whether it found
// one. The conditions are sorted by name.
func (x *index) witnessQuery(list []condition) (string, bool) {
	var pairs []string
	for sameName := range runs(list, func(a, b condition) bool { return a.Name == b.Name }) {
		guesses := guessPairs(sameName[:min(len(sameName), maxGuessed)])
		i := slices.IndexFunc(guesses, func(pair string) bool {
			lost, _, err := x.firstFailure(&conditions{query: sameName}, &request{query: pair})
			return lost == "" && err == nil
		})
		if i < 0 {
			return "", false
		}
		if guesses[i] != "" {
			pairs = append(pairs, guesses[i])
		}
	}
	return strings.Join(pairs, "&"), true
}

// maxGuessed is the number of conditions on one name from which values are
// guessed. It keeps the search linear.
const maxGuessed = 8

// guessPairs returns query pairs that may satisfy conditions on one name. The
// first is empty, which stands for no pair.
func guessPairs(list []condition) []string {
	name := string(escape.AppendQuery(nil, list[0].Name))
	pairs := []string{""}
	for i := range list {
		values := []string{list[i].Value, list[i].Value + "x"}
		switch list[i].Test {
		case Matches:
			values = list[i].expr.samples()
		case Present:
			pairs = append(pairs, name)
		}
		for _, value := range values {
			pairs = append(pairs, name+"="+string(escape.AppendQuery(nil, value)))
		}
	}
	return pairs
}
