package ingress

// Rewriter: who knows a dialect.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route"
)

// A Rewriter translates the Ingresses of one dialect into entries.
// Its methods must be deterministic and safe for
// concurrent use, and must not modify or retain their arguments.
//
// A Rewriter may also implement Priority() int, which is the default for
// Registration.Priority.
type Rewriter interface {
	// Name returns the dialect's lower-case name. It identifies the rewriter in
	// registrations and counts as a known class.
	Name() string
	// Match reports whether the rewriter claims an Ingress. Cluster.Claims is
	// the usual way to decide.
	Match(in *Ingress, c *Cluster) bool
	// Rewrite translates all claimed Ingresses, sorted by creation time, namespace
	// and name. It gets them together because they can affect one another.
	Rewrite(in []*Ingress, c *Cluster) Translation
}

// A Translation is the output of a Rewriter: entries in order of precedence,
// with default backends last, and a problem for everything that is not served.
type Translation struct {
	Entries  []Entry
	Problems []Problem
	// Outside are guarded paths that [Translation.Protect] keeps the Entries from serving. Those
	// that are in no table at all are closed with [CodeDropped] or [CodeUnmatched].
	Outside []Entry `json:",omitzero"`
}

// Add appends all of other.
func (t *Translation) Add(other Translation) {
	t.Entries = append(t.Entries, other.Entries...)
	t.Problems = append(t.Problems, other.Problems...)
	t.Outside = append(t.Outside, other.Outside...)
}

// Each returns a Rewriter that translates Ingresses independently. It calls
// rewrite for each non-nil Ingress in order of precedence, and moves the
// entries of default backends to the end.
func Each(name string, match func(in *Ingress, c *Cluster) bool, rewrite func(in *Ingress, c *Cluster) Translation) Rewriter {
	return each{name, match, rewrite}
}

type each struct {
	name    string
	match   func(*Ingress, *Cluster) bool
	rewrite func(*Ingress, *Cluster) Translation
}

func (e each) Name() string                       { return e.name }
func (e each) Match(in *Ingress, c *Cluster) bool { return e.match(in, c) }

func (e each) Rewrite(list []*Ingress, c *Cluster) Translation {
	// Entries and problems are large, so they are joined once.
	entries, problems := make([][]Entry, len(list)), make([][]Problem, len(list))
	var outside []Entry
	for i, in := range list {
		if in != nil {
			t := e.rewrite(in, c)
			entries[i], problems[i], outside = t.Entries, t.Problems, append(outside, t.Outside...)
		}
	}
	return Translation{DefaultsLast(slices.Concat(entries...)), slices.Concat(problems...), outside}
}

// DefaultsLast makes a table try default backends (Source.Path -1) last. It
// moves them to the end of entries, keeping their order, and turns the pattern
// "/" or "" into the regular expression "/", which ranks last and is free to
// match. As a prefix it would hide every regular expression of its host. On a host
// with negative priorities they get the lowest. It modifies and returns entries.
func DefaultsLast(entries []Entry) []Entry {
	first := slices.IndexFunc(entries, func(e Entry) bool { return e.Source.isDefault() })
	if first < 0 {
		return entries
	}
	lowest := make(map[string]int)
	for i := range entries {
		if e := &entries[i]; e.Pattern.Priority < 0 {
			host := e.host()
			lowest[host] = min(lowest[host], e.Pattern.Priority)
		}
	}
	var last []Entry
	others := entries[:first]
	for _, e := range entries[first:] {
		if !e.Source.isDefault() {
			others = append(others, e)
			continue
		}
		if (e.Pattern.Path == "/" || e.Pattern.Path == "") && e.Pattern.Type != route.Exact {
			e.Pattern.Path, e.Pattern.Type = "/", route.Regex
		}
		if e.Pattern.Type == route.Regex {
			e.Pattern.Priority = lowest[e.host()]
		}
		last = append(last, e)
	}
	return append(others, last...)
}

// host returns the host of e as a table compares it.
func (e *Entry) host() string { return route.Pattern{Host: e.Pattern.Host}.Canonical().Host }

// isDefault reports whether what came from s serves a default backend.
func (s Source) isDefault() bool { return s.Path < 0 }

// Priorities for a Registration. Lower values are tried first.
const (
	DefaultPriority  = 1000
	FallbackPriority = 1100 // for a catch-all rewriter
)

// A Registration adds a rewriter to a Dispatcher.
type Registration struct {
	Rewriter Rewriter
	// Priority orders rewriters, lowest first, and may be negative. If it is 0, a
	// non-zero result of the rewriter's Priority method is used, or else
	// DefaultPriority. Ties go to external rewriters, then to declaration order.
	Priority int
	// External rewriters replace the built-in one of the same name.
	External bool
	// Disabled drops every rewriter of this name. Its class stays known.
	Disabled bool
}

func (r Registration) priority() int {
	own := 0
	if p, ok := r.Rewriter.(interface{ Priority() int }); ok {
		own = p.Priority()
	}
	return cmp.Or(r.Priority, own, DefaultPriority)
}
