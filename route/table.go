package route

// Tables and their lookup methods.

import (
	"iter"

	"github.com/readdress/readdress/rewrite"
)

// A Route associates a value with the requests that match a pattern and
// conditions.
type Route[T any] struct {
	Pattern Pattern    `json:",case:ignore"`
	When    Conditions `json:",case:ignore"`
	Value   T          `json:",case:ignore"`
}

// Options configures a Table. A nil or zero Options follows the Ingress rules.
type Options struct {
	// AnyDepthWildcard makes a wildcard host match any number of labels, as in the
	// Gateway API, rather than one.
	AnyDepthWildcard bool `json:",case:ignore"`
	// TryNextHost falls back to less specific hosts if no route of the best host
	// matches.
	TryNextHost bool `json:",case:ignore"`
	// Regexp bounds regular expressions, of paths and of conditions.
	Regexp rewrite.RegexpLimits `json:",case:ignore"`
}

// A Table matches requests to routes. It is immutable and safe for concurrent
// use; replace it through an atomic.Pointer. A nil or zero Table matches
// nothing.
//
// A lookup does not allocate, apart from pooled memory for decoding escapes, long requests
// and slow regular expressions. Its cost depends on the length of the path, and
// not on the number of routes or their priorities, unless many of them may
// match it. Routes with one host and path are indexed by their Equals conditions,
// and otherwise tried one by one; see [Conditions]. A long query or Cookie header is read only a
// few times, however many conditions test it. With Options.TryNextHost a lookup may visit one host per label.
//
// One pass over the path selects the regular expressions of a host that are worth
// running. Only if that pass would take as long as the slowest expression may, or meets
// a byte outside ASCII, are all of them tried.
//
// If a regular expression takes more work than eight times Options.Regexp.Budget, the lookup finds
// nothing. Falling through would let a client choose its route by padding its request.
// All expressions of a lookup, of paths and of conditions, may take 64 times that budget
// together. Thousands that fail early, or routes that share one, do not use it up.
type Table[T any] struct {
	index  index
	values []T
}

// empty reports whether the table has no routes.
func (t *Table[T]) empty() bool { return t == nil || len(t.values) == 0 }

// NewTable builds a table. It does not retain its arguments, and opts may be
// nil. The order of routes breaks ties. Duplicates are not errors; see
// [Table.Conflicts].
//
// The table is never nil. Invalid routes are omitted from it and reported in a
// [RouteErrors].
//
// Apart from sorting each host's routes, it takes linear time. A table uses at
// most 64 bytes per route, plus 16 with priorities, in addition to text,
// values, each distinct regular expression and set of conditions, an index
// for each host that has templates or many expressions, and one for each path
// that many routes share.
//
// The expressions have a budget for loading, which [rewrite.RegexpLimits] describes. Once that is used up, each
// further route whose expressions cost more than their bytes add to it is invalid.
func NewTable[T any](routes []Route[T], opts *Options) (*Table[T], error) {
	t := &Table[T]{values: make([]T, len(routes))}
	b := newBuilder(len(routes), newChecker(opts, true))
	for i := range routes {
		b.add(i, &routes[i].Pattern, &routes[i].When)
		t.values[i] = routes[i].Value
	}
	b.build(&t.index)
	if len(b.errs) > 0 {
		return t, b.errs
	}
	return t, nil
}

// Lookup returns the value of the best unconditional route for the host and
// escaped path of a clean URL. The host's case, port and trailing dot are
// ignored. A host with only conditional routes still hides less specific hosts.
//
// As with [Table.Match], false can also mean that the request is over its budget.
func (t *Table[T]) Lookup(host, path string) (value T, ok bool) {
	if t.empty() {
		return value, false
	}
	i, err := t.index.find(host, path, &request{pathOnly: true})
	if i < 0 || err != nil {
		return value, false
	}
	return t.values[i], true
}

// Match returns the value of the best route for u, which Input.Clean has
// accepted, and r, which may be nil. A nil u and the path "*" match nothing.
//
// It also returns false for a request that is over the budget of regular expressions.
// So do not pass a miss on to a default backend, or a client could skip its route by
// padding its request. [Table.Route] tells the two cases apart.
func (t *Table[T]) Match(u *rewrite.URL, r Request) (value T, ok bool) {
	value, err := t.match(u, r)
	return value, err == nil
}

func (t *Table[T]) match(u *rewrite.URL, r Request) (value T, err error) {
	if t.empty() || u == nil {
		return value, ErrNoRoute
	}
	i, err := t.index.find(u.Host, u.Path, newRequest(u, r))
	switch {
	case err != nil:
		return value, err
	case i < 0:
		return value, ErrNoRoute
	}
	return t.values[i], nil
}

// Route is like Match, but also runs the BeforeLocation rules of the program
// that before returns for the matched value. If they change u, it matches once
// more, without running the second route's BeforeLocation rules. The Result
// describes that rewrite. before may be nil or return nil.
//
// The error is [ErrNoRoute] (respond with 404) or matches rewrite.ErrRefused
// (respond with 400), as rewrite.ErrBudget does. On error u is unchanged.
func (t *Table[T]) Route(u *rewrite.URL, r Request, before func(T) *rewrite.Program, s *rewrite.Scratch) (T, rewrite.Result, error) {
	var none T
	value, err := t.match(u, r)
	if err != nil {
		return none, rewrite.Result{}, err
	}
	if before == nil {
		return value, rewrite.Result{}, nil
	}
	was := *u
	result, err := before(value).Apply(rewrite.BeforeLocation, u, s)
	if err != nil {
		return none, rewrite.Result{}, err
	}
	if result.Changed() == 0 {
		return value, result, nil
	}
	if value, err = t.match(u, r); err != nil {
		*u = was
		return none, rewrite.Result{}, err
	}
	return value, result, nil
}

// All iterates over the routes with canonical patterns, omitting the losers of
// conflicts. Hosts are in declaration order, and each host's routes in order of
// precedence.
func (t *Table[T]) All() iter.Seq2[Pattern, T] {
	return func(yield func(Pattern, T) bool) {
		if t == nil {
			return
		}
		for h := range t.index.hostCount() {
			for i := range t.index.recordsOf(h) {
				r := &t.index.recordsOf(h)[i]
				for _, m := range t.index.routesOf(r) {
					if !yield(t.index.pattern(h, i, m.route), t.values[m.route]) {
						return
					}
				}
			}
		}
	}
}
