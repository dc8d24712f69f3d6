package routehttp

// A table tells "@" from %40, but a literal segment of a handler matches both.
//
// The table has such segments in their plain spelling, with no punctuation escaped, so one lookup is
// enough for most requests. A path that does have such an escape cannot simply be decoded, because
// expressions and text beside a parameter have to see it as it is. It is therefore looked up once more,
// decoded, among only the routes that have punctuation in a literal segment, and the better route wins.

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/route"
)

// A spellingGroup has those of these routes for which the same segments must not be decoded. That
// is rarely any, so most sets have at most one group.
type spellingGroup struct {
	kept   []int // as for plainSpelling
	lookUp inroute.Finder[*endpoint]
}

// newSpellingGroups returns the groups for valid routes.
func newSpellingGroups(routes []route.Route[*endpoint], opts *route.Options) (groups []spellingGroup) {
	members := map[string][]route.Route[*endpoint]{}
	for i := range routes {
		inLiteral, kept := findPunctuation(routes[i].Pattern)
		if inLiteral {
			key := fmt.Sprint(kept)
			members[key] = append(members[key], routes[i])
		}
	}
	for _, list := range members {
		_, kept := findPunctuation(list[0].Pattern)
		groups = append(groups, spellingGroup{kept, newPartFinder(list, opts)})
	}
	return groups
}

// A rank orders the routes that match one request.
type rank struct {
	host  int // greater for a more specific one
	place int // in the table, which has the routes of each host in order of precedence
}

func (a rank) beats(b rank) bool { return a.host > b.host || a.host == b.host && a.place < b.place }

// setRanks ranks the endpoints of a table.
func setRanks(t *route.Table[*endpoint]) {
	place := 0
	for p, e := range t.All() {
		e.rank = rank{host: math.MaxInt, place: place}
		if p.Host == "" || p.Host[0] == '*' {
			e.rank.host = len(p.Host)
		}
		place++
	}
}

// withPlainLiterals returns p with its literal segments in their plain spelling. An invalid pattern
// stays as it is, for its error to quote.
func withPlainLiterals(p route.Pattern) route.Pattern {
	if isExpression(p.Type) || !hasEscapedPunctuation(p.Path) || route.Validate(p, route.Conditions{}, nil) != nil {
		return p
	}
	_, kept := findPunctuation(p)
	p.Path = plainSpelling(p.Path, kept)
	return p
}

// findPunctuation reports whether a literal segment of p has punctuation, in either spelling. It also
// returns the positions of the segments that have some beside a parameter.
func findPunctuation(p route.Pattern) (inLiteral bool, besideParameter []int) {
	path := p.Path
	if p.Type == route.Template {
		path = strings.TrimSuffix(path, "{$}")
	}
	if isExpression(p.Type) || !hasPunctuation(path) {
		return false, nil
	}
	for position, segment := range strings.Split(path, "/") {
		switch {
		case !hasPunctuation(segment):
		case p.Type == route.Template && strings.Contains(segment, "{"):
			besideParameter = append(besideParameter, position)
		default:
			inLiteral = true
		}
	}
	return inLiteral, besideParameter
}

// plainSpelling decodes the punctuation of a path, except in the segments at the kept positions, which
// count from 1 and are sorted.
func plainSpelling(path string, kept []int) string {
	var plain strings.Builder
	plain.Grow(len(path))
	position := 0
	for i := strings.IndexByte(path, '%'); i >= 0; i = strings.IndexByte(path, '%') {
		position += strings.Count(path[:i], "/")
		_, isKept := slices.BinarySearch(kept, position)
		c, width := escape.OctetAt(path, i)
		if escape.IsPunctuation(c) && !isKept {
			plain.WriteString(path[:i])
			plain.WriteByte(c)
		} else {
			plain.WriteString(path[:i+width])
		}
		path = path[i+width:]
	}
	plain.WriteString(path)
	return plain.String()
}

func hasEscapedPunctuation(text string) bool {
	for i := strings.IndexByte(text, '%'); i >= 0; i = strings.IndexByte(text, '%') {
		c, width := escape.OctetAt(text, i)
		if escape.IsPunctuation(c) {
			return true
		}
		text = text[i+width:]
	}
	return false
}

func hasPunctuation(text string) bool {
	for i := range len(text) {
		if escape.IsPunctuation(text[i]) {
			return true
		}
	}
	return hasEscapedPunctuation(text)
}
