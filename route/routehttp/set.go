package routehttp

// Finding the route for a request as a ServeMux does. The entry point is resolve.
//
// One lookup in the table is not always enough. With routes for / and /admin/, a request for /admin matches
// the first. But it must be redirected to /admin/, which may have a login, so the path is also looked up with
// a slash added:
//
//	request   lookup   with a slash  outcome
//	/admin/x  /admin/  not needed    served by /admin/
//	/admin    /        /admin/       redirected to /admin/
//	/about    /        /             served by /
//
// An endpoint is the value of one route. It is open if it also matches longer paths, as both of these do. It is
// a directory if its shortest path ends in a slash. A depth is a number of slashes: 2 for /admin/.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A routeSet holds the routes of a handler. Its methods take clean URLs, and their errors are refusals.
type routeSet struct {
	table           *route.Table[*endpoint]
	lookUp          inroute.Finder[*endpoint] // looks a request up in table
	lookUpDirectory inroute.Finder[*endpoint] // the same among directories alone; nil if there is no expression
	spellings       []spellingGroup           // the routes that have punctuation, such as /@me; see find
	directoryDepths map[int]bool              // the depths at which there is a directory
	methods         []string                  // all that have a route, sorted
}

type match struct {
	endpoint   *endpoint // nil if no route has matched
	path       string    // in the spelling that has matched
	needsSlash bool      // the request has to be redirected to reach the endpoint

	// Without an endpoint, the methods with which the request would have a route, or token.AnyMethod if unknown.
	otherMethods token.Methods
}

// resolve returns the route for u, or the directory to which u has to be redirected by adding a slash.
func (s *routeSet) resolve(u *rewrite.URL, r route.Request) (match, error) {
	m, err := s.find(s.lookUp, u, u.Path, r)
	if err != nil || m.endpoint != nil && !m.endpoint.isOpen || strings.HasSuffix(u.Path, "/") {
		return m, err // only a miss or an open route can give way to a directory, and only if a slash is missing
	}
	// Try the path with a slash, unless no directory is that deep.
	depth := strings.Count(u.Path, "/") + 1
	if !s.directoryDepths[depth] {
		return m, nil
	}
	withSlash, err := s.find(s.lookUp, u, u.Path+"/", r)
	// Rare: the RegexFirst /[a-z]+/$ wins for /admin/. An expression causes no redirect, but it may have outranked
	// a directory, so look again among the directories alone. That is not needed if the same expression has won for
	// /admin too, and so serves the request.
	if e := withSlash.endpoint; e != nil && e != m.endpoint && isExpression(e.pattern.Type) {
		withSlash, err = s.find(s.lookUpDirectory, u, withSlash.path, r)
	}
	if err != nil {
		return match{}, err
	}
	if withSlash.otherMethods != 0 {
		// Say only POST has a route for /admin/. Then POST is allowed for /admin only if that route is a directory.
		// The lookup does not tell, so mark the methods as unknown, and allowedMethods will try each of them.
		m.otherMethods |= token.AnyMethod
	}
	isDirectory := withSlash.endpoint != nil && withSlash.endpoint.isDirectory && withSlash.endpoint.depth == depth
	// Redirect to /admin/, unless /admin has matched a route for that very path, such as the Prefix /admin.
	if !isDirectory || m.endpoint != nil && m.endpoint.isOwnRoute(u.Path) {
		return m, nil
	}
	return match{endpoint: withSlash.endpoint, needsSlash: true}, nil
}

// find returns the best route for u with the given path. One lookup is usually enough. But /%40me also has to
// match a route for /@me. So a path with escaped punctuation is looked up again, decoded, and the route of
// higher precedence wins.
func (s *routeSet) find(lookUp inroute.Finder[*endpoint], u *rewrite.URL, path string, r route.Request) (match, error) {
	e, otherMethods, err := lookUp(u.Scheme, u.Host, path, u.RawQuery, r)
	best := match{endpoint: e, path: path, otherMethods: otherMethods}
	if err != nil || len(s.spellings) == 0 || !hasEscapedPunctuation(path) {
		return best, err
	}
	for _, group := range s.spellings {
		// Decode all segments but those at the positions in kept, where the routes have one such as {user}@{host}.
		plain := plainSpelling(path, group.kept)
		e, otherMethods, err := group.lookUp(u.Scheme, u.Host, plain, u.RawQuery, r)
		if err != nil {
			return match{}, err
		}
		best.otherMethods |= otherMethods
		if e != nil && (best.endpoint == nil || e.rank.beats(best.endpoint.rank)) {
			best.endpoint, best.path = e, plain
		}
	}
	return best, nil
}

// allowedMethods returns the Allow header for a request that has no route, or "" if no method has one.
// otherMethods comes from the match of the request.
func (s *routeSet) allowedMethods(u *rewrite.URL, r route.Request, otherMethods token.Methods) (string, error) {
	allowed := make([]string, 0, 8)
	for _, method := range s.methods {
		hasRoute := otherMethods&token.MethodBit(method) != 0
		if otherMethods&token.AnyMethod != 0 {
			m, err := s.resolve(u, requestWithMethod{r, method})
			if err != nil {
				return "", err
			}
			hasRoute = m.endpoint != nil
		}
		if hasRoute {
			allowed = append(allowed, method)
		}
	}
	return strings.Join(allowed, ", "), nil
}

type requestWithMethod struct {
	route.Request
	method string
}

func (r requestWithMethod) Method() string { return r.method }
