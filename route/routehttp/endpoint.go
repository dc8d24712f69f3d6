package routehttp

// What a handler knows about each of its routes.

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// An endpoint is the value of a route in the tables of a routeSet.
type endpoint struct {
	handler http.Handler
	layout  layout        // nil if there is none
	pattern route.Pattern // in the spelling that the tables have

	text         string            // for Request.Pattern
	textByMethod map[string]string // for the methods that need another text

	hasValues   bool // it may have parameters or named groups
	isOpen      bool // it may match paths with more segments than its own
	isDirectory bool // the shortest path that it matches ends in a slash
	depth       int  // of a directory: the number of slashes in that path

	rank  rank                          // set only if there are spellingGroups
	alone func() *route.Table[struct{}] // has only the regular expression of the route; nil for other types
}

func newEndpoint(r *route.Route[http.Handler], opts *route.Options) endpoint {
	e := endpoint{handler: httpcopy.LendToProxy(r.Value), pattern: withPlainLiterals(r.Pattern)}
	path := cmp.Or(r.Pattern.Path, "/")
	e.setTexts(r.When.Methods, r.Pattern.Host+path)

	endsInSlash := strings.HasSuffix(path, "/")
	switch r.Pattern.Type {
	case route.Template:
		e.layout = newLayout(path)
		e.hasValues = strings.Contains(path, "{")
		e.isOpen = endsInSlash || strings.HasSuffix(path, "...}")
		e.isDirectory = e.isOpen || strings.HasSuffix(path, "{$}")
	case route.Exact:
		e.isDirectory = endsInSlash
	case route.TextPrefix:
		e.isOpen, e.isDirectory = true, endsInSlash
	case route.Prefix:
		e.isOpen = true
	case route.Regex, route.RegexFirst:
		e.hasValues, e.isOpen, e.alone = true, true, lazyTable(path, opts)
	}
	e.depth = strings.Count(path, "/")
	return e
}

// lazyTable builds a table of one valid expression when it is first needed, which for most it never is.
func lazyTable(expr string, opts *route.Options) func() *route.Table[struct{}] {
	return sync.OnceValue(func() *route.Table[struct{}] {
		table, _ := route.NewTable([]route.Route[struct{}]{{Pattern: route.Pattern{Path: expr, Type: route.Regex}}}, opts)
		return table
	})
}

// setTexts prepares the results of patternFor. address is the host and path as the caller has written them.
func (e *endpoint) setTexts(methods []string, address string) {
	if len(methods) == 0 {
		e.text = address
		return
	}
	usual := methods[0]
	if slices.Contains(methods, http.MethodGet) {
		usual = http.MethodGet
	}
	e.text = usual + " " + address
	for _, method := range methods {
		if method == usual || method == http.MethodHead && usual == http.MethodGet {
			continue
		}
		if e.textByMethod == nil {
			e.textByMethod = map[string]string{}
		}
		e.textByMethod[method] = method + " " + address
	}
}

// patternFor returns the Pattern of a request that e has matched.
func (e *endpoint) patternFor(method string) string {
	if e.textByMethod == nil {
		return e.text
	}
	return cmp.Or(e.textByMethod[method], e.text)
}

// isWholeTemplate reports whether a template describes every segment of the paths that e matches. None
// of those is empty then, which saves most requests the search for "//".
func (e *endpoint) isWholeTemplate() bool { return e.pattern.Type == route.Template && !e.isOpen }

// isOwnRoute reports whether e, which is open and has matched a path without a final slash, is the route
// of that very path, rather than of all below a shorter one.
func (e *endpoint) isOwnRoute(path string) bool {
	if e.alone != nil {
		_, _, err := e.alone().Route(&rewrite.URL{Path: path + "/"}, nil, nil, nil)
		return errors.Is(err, route.ErrNoRoute)
	}
	return !e.isDirectory && decodedLen(path) == decodedLen(strings.TrimSuffix(e.pattern.Path, "/"))
}
