package rewrite

// Deciding whether one prefix or template matches every URL that another one matches.
//
// The later one is represented by a few sample URLs, and the earlier one is run on them by the
// code that matches requests. The samples are chosen so that a prefix or template that matches
// all of them matches every URL that they stand for.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
)

// A pathTest is one prefix, template or regular expression of a step.
type pathTest struct {
	step     *step
	position int // of the step in its hook
	arg      int
}

// pathTests returns the tests of s, which is at the given position in its hook.
func (s *step) pathTests(position int) (tests []pathTest) {
	if s.sub != nil {
		return []pathTest{{s, position, 0}}
	}
	if s.touches() == PathChanged {
		for i := range s.match {
			tests = append(tests, pathTest{s, position, i})
		}
	}
	return tests
}

// text returns t as the rule has it.
func (t pathTest) text() string { return t.step.action.args[t.arg] }

// isRegex reports whether t is a regular expression that is not equivalent to anything simpler.
func (t pathTest) isRegex() bool {
	sub := t.step.sub
	return sub != nil && sub.regex != nil && sub.literals() == nil
}

// url returns what t asks of the host and query, or nil.
func (t pathTest) url() *urlPattern {
	if t.step.sub == nil {
		return nil
	}
	return t.step.sub.url
}

// expression returns the regular expression of RewritePath or ReplacePathRegex.
func (s *step) expression() *regex.Expr {
	expr, _ := regex.Parse(s.action.args[0]) // Compile has accepted it
	return expr
}

// alwaysMatches reports whether s matches every URL.
func (s *step) alwaysMatches() bool {
	switch s.op {
	case OpSetHost, OpSetHostname, OpSetPort, OpSetScheme, OpSetPath, OpAddPathPrefix, OpLowerPath:
		return true
	case OpRewritePath, OpReplacePathRegex:
		return s.expression().MatchesAll()
	}
	return slices.ContainsFunc(s.pathTests(0), func(t pathTest) bool { return t.matchesAll(everyURL) })
}

// needsUpperCase reports whether every path that t matches has an upper-case letter.
func (t pathTest) needsUpperCase() bool {
	if t.step.fold || t.isRegex() {
		return false
	}
	return !slices.ContainsFunc(t.samples(), func(d draft) bool { return !hasUpperCase(d.path) })
}

// matchesAll reports whether t is a prefix or template that matches all samples.
func (t pathTest) matchesAll(samples []draft) bool {
	return !t.isRegex() && !slices.ContainsFunc(samples, func(d draft) bool { return !t.matches(d) })
}

// matches reports whether t, a prefix or template, matches d.
func (t pathTest) matches(d draft) bool {
	s := t.step
	if s.sub != nil {
		match, _ := s.sub.find(&d, new(Scratch)) // a sample is never too long
		return len(match) > 0
	}
	n, ok := escape.CutPrefix(d.path, s.match[t.arg], s.fold)
	return ok && (!s.bySegment() || pathForm{text: d.path[n:]}.onBoundary(s.slash == needsSlash))
}

// anyText stands for arbitrary text in the path of a sample. It equals no literal, because
// arguments cannot contain control bytes.
const anyText = "\x00"

// everyURL has the samples of all URLs.
var everyURL = startingWith(draft{path: "/"})

// startingWith returns the samples of the URLs that are like d, with any text after its path.
func startingWith(d draft) []draft {
	return []draft{d, {d.host, d.path + anyText, d.query}, {d.host, d.path + "/" + anyText, d.query}}
}

// samples returns the URLs that represent all that t matches. Those of a regular expression
// represent more, because only its literal beginning is taken into account.
func (t pathTest) samples() []draft {
	switch s := t.step; {
	case t.isRegex():
		if expr := s.expression(); expr.Anchored() {
			return startingWith(draft{path: expr.Prefix()})
		}
		return everyURL
	case s.sub != nil && s.sub.regex != nil:
		var samples []draft
		for _, l := range s.sub.literals() {
			samples = append(samples, draft{path: l.Path})
		}
		return samples
	case s.sub != nil && s.sub.url != nil:
		// Any valid label or value could be a literal of the other rule, but not two of them.
		return append(s.sub.samples("a"), s.sub.samples("b")...)
	case s.sub != nil:
		return s.sub.samples("a")
	case s.fold:
		prefix := s.match[t.arg]
		return append(s.prefixSamples(strings.ToLower(prefix)), s.prefixSamples(strings.ToUpper(prefix))...)
	}
	return t.step.prefixSamples(t.step.match[t.arg])
}

// prefixSamples returns the samples for one prefix of s.
func (s *step) prefixSamples(prefix string) []draft {
	if !s.bySegment() {
		return startingWith(draft{path: prefix})
	}
	below := startingWith(draft{path: prefix + "/"})
	if s.slash == needsSlash {
		return below
	}
	return append(below, draft{path: prefix})
}

// samples returns the samples of a template. Each parameter gets a value that contains word, and
// that is refused wherever the rules for a value are stricter than in this template.
func (sub *substitution) samples(word string) []draft {
	var d draft
	var toHost templateParts
	if u := sub.url; u != nil {
		toHost = u.toHost
		d.host, d.query = u.sampleHost(word), newQueryState(u.sampleQuery(word))
	}
	var path strings.Builder
	for _, part := range sub.from.parts {
		switch {
		case part.group == 0:
			path.WriteString(part.text)
		case toHost.has(part.group):
			path.WriteString(word)
		case part.group == int(sub.from.rest):
			d.path = path.String()
			return startingWith(d)
		default:
			path.WriteString(anyText)
		}
	}
	d.path = path.String()
	return []draft{d}
}

// sampleHost returns the host of a sample, or "" if any host matches.
func (u *urlPattern) sampleHost(word string) string {
	var host strings.Builder
	for _, part := range u.host {
		switch {
		case part.group == 0:
			host.WriteString(part.text)
		case u.toHost.has(part.group):
			host.WriteString(word)
		default:
			host.WriteString("_" + word) // it cannot go into a host
		}
	}
	return host.String()
}

// sampleQuery returns the query of a sample.
func (u *urlPattern) sampleQuery(word string) string {
	var pairs []string
	for _, pair := range u.pairs {
		var value string
		switch {
		case !pair.required:
			continue
		case pair.group == 0:
			value = withStrayPercents(pair.value)
		case u.toHost.has(int(pair.group)):
			value = word
		case pair.intoPath:
			value = "_" + word // it cannot go into a host
		default:
			value = "/" + word // it cannot go into a host or a path
		}
		pairs = append(pairs, escapeQuery(pair.name)+"="+value)
	}
	return strings.Join(pairs, "&")
}

// withStrayPercents escapes every byte of a value but "%". A client may spell it so, and such a
// value cannot go into a path.
func withStrayPercents(value string) string {
	var spelled []byte
	for _, c := range []byte(value) {
		if c == '%' {
			spelled = append(spelled, c)
		} else {
			spelled = escape.Append(spelled, c)
		}
	}
	return string(spelled)
}
