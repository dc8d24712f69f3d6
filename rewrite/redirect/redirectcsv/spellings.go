package redirectcsv

// Clients differ in the punctuation that they escape, so a row for /a(1) also needs a route for /a%281%29.

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
)

const punctuation = "!'()*$&+,:;=@"

// spellers write a path with the marks that each kind of client escapes.
var spellers = []*strings.Replacer{
	newSpeller(""),          // browsers
	newSpeller("!'()*"),     // Go, and sites that keep a link from ending early in Markdown
	newSpeller("$&+,:;=@"),  // encodeURIComponent of JavaScript
	newSpeller(punctuation), // Python and PHP
}

func newSpeller(escaped string) *strings.Replacer {
	var pairs []string
	for _, mark := range punctuation {
		plain, escape := string(mark), fmt.Sprintf("%%%X", mark)
		if strings.ContainsRune(escaped, mark) {
			pairs = append(pairs, plain, escape)
		} else {
			pairs = append(pairs, escape, plain)
		}
	}
	return strings.NewReplacer(pairs...)
}

// withSpellings returns rows, followed by a route for each other spelling of their paths. It leaves out those that
// the file has as an old or a new address, so that a row can correct one spelling to another without a loop.
func withSpellings(rows []rowRoute) []rowRoute {
	owners := make(map[string]string) // for each path with a route or a page, the spelling of its row
	for _, r := range rows {
		owners[canonicalPath(r.Value.from)] = ""
		if r.Value.to != nil {
			owners[canonicalPath(r.Value.to)] = ""
		}
	}
	type spelling struct {
		row  int
		path string
	}
	var others []spelling // routes are large, so their slice is made only once its length is known
	for i, r := range rows {
		own := canonicalPath(r.Value.from)
		for _, path := range spellingsOf(own) {
			owner, isTaken := owners[path]
			if isTaken && owner != own {
				continue
			}
			owners[path] = own
			others = append(others, spelling{i, path})
		}
	}
	routes := slices.Grow(slices.Clip(rows), len(others))
	for _, other := range others {
		r := rows[other.row]
		r.Pattern.Path = other.path
		routes = append(routes, r)
	}
	return routes
}

func spellingsOf(path string) (paths []string) {
	for _, speller := range spellers {
		paths = append(paths, speller.Replace(path))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

func canonicalPath(u *url.URL) string {
	return route.Pattern{Path: u.EscapedPath(), Type: route.Exact}.Canonical().Path
}
