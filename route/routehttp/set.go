package routehttp

// Finding the route for a request as a ServeMux does, which can take several lookups.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A routeSet holds the routes of a handler. Its methods take clean URLs, and their errors are refusals.
type routeSet struct {
	table           *route.Table[*endpoint]
	lookUp          inroute.Finder[*endpoint] // of table
	lookUpDirectory inroute.Finder[*endpoint] // of the directories alone; nil if there is no expression
	spellings       []spellingGroup
	directoryDepths map[int]bool // of the endpoints that are directories
	methods         []string     // all that have a route, sorted
}

// A match is the result of a search.
type match struct {
	endpoint   *endpoint     // nil if there is none
	path       string        // in the spelling that has matched
	needsSlash bool          // the request has to be redirected to reach the endpoint
	others     token.Methods // without an endpoint, as from an inroute.Finder
}

// resolve returns the route for u, or the directory whose path it is but for the final slash.
func (s *routeSet) resolve(u *rewrite.URL, r route.Request) (match, error) {
	m, err := s.find(s.lookUp, u, u.Path, r)
	if err != nil || m.endpoint != nil && !m.endpoint.isOpen || strings.HasSuffix(u.Path, "/") {
		return m, err
	}
	depth := strings.Count(u.Path, "/") + 1
	if !s.directoryDepths[depth] {
		return m, nil
	}
	withSlash, err := s.find(s.lookUp, u, u.Path+"/", r)
	if e := withSlash.endpoint; e != nil && e != m.endpoint && isExpression(e.pattern.Type) {
		// An expression causes no redirect, but must not hide the directory's route, which may have a login.
		withSlash, err = s.find(s.lookUpDirectory, u, withSlash.path, r)
	}
	if err != nil {
		return match{}, err
	}
	if withSlash.others != 0 {
		m.others |= token.AnyMethod // their routes need not be directories
	}
	isDirectory := withSlash.endpoint != nil && withSlash.endpoint.isDirectory && withSlash.endpoint.depth == depth
	if !isDirectory || m.endpoint != nil && m.endpoint.isOwnRoute(u.Path) {
		return m, nil
	}
	return match{endpoint: withSlash.endpoint, needsSlash: true}, nil
}

// find returns the best route for u with the given path, in any spelling of its literal segments.
func (s *routeSet) find(lookUp inroute.Finder[*endpoint], u *rewrite.URL, path string, r route.Request) (match, error) {
	e, others, err := lookUp(u.Scheme, u.Host, path, u.RawQuery, r)
	best := match{endpoint: e, path: path, others: others}
	if err != nil || len(s.spellings) == 0 || !hasEscapedPunctuation(path) {
		return best, err
	}
	for _, group := range s.spellings {
		plain := plainSpelling(path, group.kept)
		e, others, err := group.lookUp(u.Scheme, u.Host, plain, u.RawQuery, r)
		if err != nil {
			return match{}, err
		}
		best.others |= others
		if e != nil && (best.endpoint == nil || e.rank.beats(best.endpoint.rank)) {
			best.endpoint, best.path = e, plain
		}
	}
	return best, nil
}

// allowedMethods returns the Allow header for a request that has no route, or "" if no method has one.
// others is that of its match.
func (s *routeSet) allowedMethods(u *rewrite.URL, r route.Request, others token.Methods) (string, error) {
	allowed := make([]string, 0, 8)
	for _, method := range s.methods {
		hasRoute := others&token.MethodBit(method) != 0
		if others&token.AnyMethod != 0 {
			m, err := s.resolve(u, otherMethod{r, method})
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

// An otherMethod is a request with its method replaced.
type otherMethod struct {
	route.Request
	method string
}

func (r otherMethod) Method() string { return r.method }
