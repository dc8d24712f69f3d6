package route

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

// An inspector lets other packages of this module use private parts of a Table, without exported methods
// that would be a promise to users. They call the typed functions of internal/inspect/inroute, which find
// the inspector in a registry. Each of its methods passes the call on to an unexported method of the table.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

// An anyTable is a *Table[T] of any T. The methods of inspector need it, because they implement an interface, and so cannot have type parameters.
type anyTable interface {
	matchIndex(rewrite.URL, Request) int
	captures(expr, path string) []inspect.Capture
	finder() any
	shadows(compareTexts bool) []Shadow
}

func (inspector) MatchIndex(table any, u rewrite.URL, r Request) int {
	return table.(anyTable).matchIndex(u, r)
}

// matchIndex returns the index of the route that Match chooses, or -1 if Match reports false.
func (t *Table[T]) matchIndex(u rewrite.URL, r Request) int {
	if t.empty() {
		return -1
	}
	i, err := t.index.find(u.Host, u.Path, newRequest(&u, r))
	if err != nil {
		return -1
	}
	return int(i)
}

func (inspector) Captures(table any, expr, path string) []inspect.Capture {
	return table.(anyTable).captures(expr, path)
}

// captures returns the named groups that expr, the expression of one of the routes, finds in path.
func (t *Table[T]) captures(expr, path string) []inspect.Capture {
	if t.empty() || t.index.groups[expr] == nil {
		return nil
	}
	return t.index.groups[expr].find(path)
}

func (inspector) Finder(table any) any { return table.(anyTable).finder() }

// finder returns a function that is like Match, but takes the parts of a URL and returns a refusal as an
// error. After a miss, others has the methods of routes that were passed over for their method. The
// function is returned as any because its type depends on T; package inroute asserts the type.
func (t *Table[T]) finder() any {
	return func(scheme, host, path, query string, r Request) (value T, others token.Methods, err error) {
		if t.empty() {
			return value, 0, nil
		}
		req := request{scheme: scheme, query: query, r: r}
		i, err := t.index.find(host, path, &req)
		if i < 0 || err != nil {
			return value, req.otherMethods, err
		}
		return t.values[i], 0, nil
	}
}

// LiteralShadows is Table.Shadows, but compares two regular expressions only by their literal beginnings.
func (inspector) LiteralShadows(table any) []Shadow { return table.(anyTable).shadows(false) }
