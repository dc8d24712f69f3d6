// Package overlap decides which of two path patterns is more specific, whatever
// their types and priorities are. It also compares the conditions of routes, and turns an order into priorities.
//
// As a rule, the pattern with the longer literal beginning is more specific: /admin is more
// specific than "/". The exception is an expression that spells the other pattern's prefix and picks
// out some of its paths: /(api|admin)/health is more specific than /admin. Of /admin and /.*\.php or
// /[^/]+/admin, neither is more specific.
package overlap

import (
	"cmp"
	"iter"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// A Path is the path of a valid pattern. It analyses the pattern on first use, and
// is safe for concurrent use.
type Path struct {
	Of *route.Pattern

	parse, compile, walk sync.Once
	literal              string // the text with which all its paths begin
	folds                bool   // they may have that in any letter case
	beginning            string // the same in lower case
	walked               *regex.Walker
	samples              []string // request paths that stand for the pattern: /admin and /admin/~ for a Prefix /admin
	table                *route.Table[bool]

	divide       sync.Once
	alternatives []Alternative
}

// IsLiteral reports whether p is an exact path or a prefix.
func IsLiteral(p *route.Pattern) bool {
	return p.Type == route.Prefix || p.Type == route.Exact || p.Type == route.TextPrefix
}

var parameter, templateEnd = regexp.MustCompile(`\{.*?\}`), regexp.MustCompile(`\{(\$|[^/]*\.\.\.)\}$`)

// Beginning returns the text with which all paths of p begin, in lower case.
func (p *Path) Beginning() string {
	p.parse.Do(func() {
		text := route.Pattern{Path: p.Of.Path, Type: p.Of.Type}.Canonical().Path
		p.samples = []string{text}
		if p.Of.Type == route.Template {
			p.samples[0] = parameter.ReplaceAllString(templateEnd.ReplaceAllString(text, ""), "~")
			text, _, _ = strings.Cut(text, "{")
		} else if !IsLiteral(p.Of) {
			p.samples[0], text = regex.Example(text), "/"
			if e, err := regex.ParsePath(p.Of.Path); err == nil {
				text = cmp.Or(e.FoldedPrefix(), "/")
			}
			p.folds = strings.Contains(p.Of.Path, "(?i")
			if p.folds { // the parser folds to upper case
				p.samples[0] = strings.ToLower(p.samples[0])
			}
		}
		p.literal, p.beginning = text, strings.ToLower(text)
		p.samples[0] = "/" + strings.TrimPrefix(p.samples[0], "/")
	})
	return p.beginning
}

// Literal is Beginning in the letter case in which it is written. An expression that ignores case has none.
func (p *Path) Literal() string {
	if p.Beginning(); p.folds {
		return ""
	}
	return p.literal
}

// LiteralSegments returns how many whole segments all paths of p begin with.
func LiteralSegments(p *route.Pattern) int { return (&Path{Of: p}).LiteralSegments() }

// LiteralSegments is like the function of that name, but analyses the pattern only once.
func (p *Path) LiteralSegments() int {
	beginning, kind := p.Beginning(), p.Of.Type
	isWhole := kind == route.Prefix || kind == route.Exact || kind == route.Template && !strings.Contains(p.Of.Path, "{")
	if isWhole {
		return strings.Count(strings.TrimSuffix(beginning, "/"), "/")
	}
	return max(strings.Count(beginning, "/")-1, 0)
}

func (p *Path) prepare() {
	p.compile.Do(func() {
		p.Beginning()
		// The entry has passed the limits of its Cluster, which may be above the defaults.
		unlimited := &route.Options{Regexp: rewrite.RegexpLimits{PatternBytes: math.MaxInt32, Instructions: math.MaxInt32}}
		p.table, _ = route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: p.Of.Path, Type: p.Of.Type}}}, unlimited)
		if below := strings.TrimSuffix(p.samples[0], "/") + "/~"; p.matches(below) {
			p.samples = append(p.samples, below)
		}
	})
}

// Matches reports whether p matches a request's path.
func (p *Path) Matches(path string) bool {
	p.prepare()
	return p.matches(path)
}

func (p *Path) matches(path string) bool {
	_, ok := p.table.Lookup("", path)
	return ok
}

// Covers reports whether p matches all typical requests of q.
func (p *Path) Covers(q *Path) bool {
	p.prepare()
	q.prepare()
	_, all := p.covers(q)
	return all
}

// An Alternative is a part of an expression, as /metrics is of /(admin|metrics).
type Alternative struct {
	Expr   string // as in regex.Alternative
	Sample *Path  // a literal path within it
}

// Alternatives returns those of an expression. The typical requests of p itself are only those of the first.
func (p *Path) Alternatives() []Alternative {
	p.divide.Do(func() {
		if IsLiteral(p.Of) || p.Of.Type == route.Template {
			return
		}
		e, err := regex.ParsePath(p.Of.Path)
		if err != nil {
			return
		}
		p.prepare()
		for _, a := range e.Alternatives() {
			pattern := route.Pattern{Path: a.Sample, Type: route.Exact}
			if p.matches(asFolder(a.Sample) + "~") {
				pattern.Type = route.TextPrefix
			}
			if p.matches(a.Sample) {
				p.alternatives = append(p.alternatives, Alternative{a.Expr, &Path{Of: &pattern}})
			}
		}
	})
	return p.alternatives
}

// InCapitals returns a typical request of p in capitals as an Alternative, if p ignores case.
func (p *Path) InCapitals() (_ Alternative, ok bool) {
	p.prepare()
	text := strings.ToUpper(p.samples[0])
	return Alternative{p.Of.Path, &Path{Of: &route.Pattern{Path: text, Type: route.Exact}}}, p.folds && p.matches(text)
}

// covers reports whether p matches some of the samples of q, and whether it matches all of them.
func (p *Path) covers(q *Path) (some, all bool) {
	first, last := p.matches(q.samples[0]), p.matches(q.samples[len(q.samples)-1])
	return first || last, first && last
}

// isContentOf reports whether p matches everything below the prefix q, but not the prefix itself,
// as /admin/ does for /admin. Controllers split a prefix into these two forms, so Compare treats
// them as the same.
func (p *Path) isContentOf(q *Path) bool {
	hasPathsBelow := len(q.samples) > 1
	if !hasPathsBelow {
		return false
	}
	addsOnlySlash := p.beginning[len(q.beginning):] == "/"
	matchesItsBeginning := strings.EqualFold(p.samples[0], p.beginning)
	return addsOnlySlash && matchesItsBeginning && p.matches(q.samples[1])
}

// A Relation says how one path relates to another.
type Relation int8

// The relations of p to q, in p.Compare(q). They are ordered: from Same on, q matches requests
// of p without being more specific.
const (
	Apart    Relation = iota // no request matches both
	Wider                    // the other is more specific
	Same                     // each matches the other's typical requests
	Crossing                 // neither is more specific, but some request may match both
	Narrower                 // it is more specific than the other
)

var converse = [...]Relation{Apart: Apart, Wider: Narrower, Same: Same, Crossing: Crossing, Narrower: Wider}

// Compare returns how p relates to q. It allocates on the first use of each, and if one seems
// to be an exception to the other.
func (p *Path) Compare(q *Path) Relation {
	if len(p.Beginning()) < len(q.Beginning()) {
		return converse[q.Compare(p)]
	}
	if !strings.HasPrefix(p.beginning, q.beginning) {
		return Apart
	}
	p.prepare()
	q.prepare()
	touched, inside := q.covers(p)
	_, around := p.covers(q)
	switch longer := len(p.beginning) > len(q.beginning); {
	case inside && around, inside && p.isContentOf(q):
		return Same
	case inside, longer && touched:
		return Narrower
	case around && (!longer || q.picksOut(p)):
		return Wider
	case p.Of.Type == route.Exact, q.Of.Type == route.Exact, IsLiteral(p.Of) && IsLiteral(q.Of):
		return Apart
	case longer && q.mentions(p) && q.picksOut(p):
		return Wider
	}
	return Crossing
}

// An Index finds the paths that can overlap a given one.
type Index[T interface{ Beginning() string }] struct {
	sorted []T
}

// NewIndex indexes items, which it does not modify.
func NewIndex[T interface{ Beginning() string }](items []T) Index[T] {
	return Index[T]{slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return strings.Compare(a.Beginning(), b.Beginning()) })}
}

// Near iterates over the items whose beginning is a prefix of text or extends it.
func (x Index[T]) Near(text string) iter.Seq[T] {
	return func(yield func(T) bool) {
		rest := x.sorted
		for n := 1; n <= len(text); n++ {
			prefix := text[:n]
			i, _ := slices.BinarySearchFunc(rest, prefix, func(item T, s string) int { return strings.Compare(item.Beginning(), s) })
			for rest = rest[i:]; len(rest) > 0; rest = rest[1:] {
				beginning := rest[0].Beginning()
				if beginning != prefix && !strings.HasPrefix(beginning, text) {
					break
				}
				if !yield(rest[0]) {
					return
				}
			}
		}
	}
}

// Decoded returns a pattern for the requests that p matches only in a controller that decodes paths
// before it routes, and reports whether there are any. For /a%2Fb, that is /a/b.
func Decoded(p route.Pattern) (_ route.Pattern, ok bool) {
	if IsLiteral(&p) || p.Type == route.Template {
		written := p.Path
		p.Path = spelling.Decode(written)
		return p, p.Path != written && route.Validate(p, route.Conditions{}, sizes.ForRoutes(nil)) == nil
	}
	e, err := regex.Parse(p.Path)
	if err != nil {
		return p, false
	}
	if _, ok := e.Unescaped(); !ok {
		return p, false
	}
	p.Path, p.Type = string(escape.AppendPath(nil, cmp.Or(e.Prefix(), "/"))), route.TextPrefix
	return p, route.Validate(p, route.Conditions{}, sizes.ForRoutes(nil)) == nil
}
