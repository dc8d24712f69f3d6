package redirectcsv

// This file decides which parameters of a request's query follow it to the new address.

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// maxNameSets limits the sets of parameter names for one path. A table finds a row among
// any number that differ in their values, but tries one set of names after the other.
const maxNameSets = 256

// clickIDs are the parameters that advertising networks add to a link.
var clickIDs = []string{"gclid", "gbraid", "wbraid", "dclid", "fbclid", "msclkid"}

// pathTests has the parameters that the old addresses with one path ask for. For /p?a=1, /p?a=2 and
// /p?a=1&b=1, the names are a and b, the sets are {a} and {a, b}, and the size is 3.
type pathTests struct {
	names map[string]bool // passing one on to this path could lead a client to another row, or into a loop
	sets  map[string]bool
	size  int // of all sets together
}

// linkTests gives each row the tests of the path that it leads to. The error is about a path with too many.
func linkTests(rows []rowRoute) error {
	byPath := make(map[string]pathTests)
	for _, r := range rows {
		if len(r.Value.selecting) == 0 {
			continue
		}
		path := plainPath(r.Pattern.Path)
		tests := byPath[path]
		tests.add(slices.Sorted(maps.Keys(r.Value.selecting)))
		if len(tests.sets) > maxNameSets {
			return fmt.Errorf("line %d: the old addresses with the path %.128q have more than %d different sets of parameter names: "+
				"keep only the parameters that choose the page, since a row also matches a request that has further ones",
				r.Value.line, r.Pattern.Path, maxNameSets)
		}
		byPath[path] = tests
	}
	for _, r := range rows {
		if r.Value.arrival != nil {
			r.Value.tested = byPath[plainPath(r.Value.arrival.Path)]
		}
	}
	return nil
}

// add adds the sorted names of one old address.
func (t *pathTests) add(names []string) {
	if t.names == nil {
		t.names = make(map[string]bool)
		t.sets = make(map[string]bool)
	}
	set := fmt.Sprintf("%q", names)
	if t.sets[set] {
		return
	}
	t.sets[set] = true
	t.size += len(names)
	for _, name := range names {
		t.names[name] = true
	}
}

// plainPath returns the same for all spellings of an escaped path.
func plainPath(path string) string {
	plain, _ := url.PathUnescape(cmp.Or(path, "/")) // parse has accepted its escapes
	return plain
}

// locationFor returns the new address with the parameters of the request that may follow. An address that has a query stays
// as it is, because that may be signed. Another host gets only those of a campaign, since any other may be a token.
func (r *redirect) locationFor(request *http.Request) string {
	address, _, _ := strings.Cut(r.location, "#")
	if strings.Contains(address, "?") || request.URL.RawQuery == "" {
		return r.location
	}
	isOwnHost := r.keepsHost() || r.to.Scheme == "https" && originOf(r.to) == originOf(&url.URL{Scheme: "https", Host: request.Host})
	var kept []string
	for pair := range strings.SplitSeq(request.URL.RawQuery, "&") {
		key, _, _ := strings.Cut(pair, "=")
		name, err := url.QueryUnescape(key)
		switch {
		case err != nil, r.selecting.Has(name), r.tested.names[name]:
		case isOwnHost:
			kept = append(kept, pair)
		case strings.HasPrefix(name, "utm_") || slices.Contains(clickIDs, name):
			kept = append(kept, strings.ReplaceAll(pair, ";", "%3B")) // some servers would take what follows for another parameter
		}
	}
	query := unescaped.ReplaceAllStringFunc(strings.Join(kept, "&"), url.PathEscape)
	if query == "" {
		return r.location
	}
	return address + "?" + query + r.location[len(address):]
}
