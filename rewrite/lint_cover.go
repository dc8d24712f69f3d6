package rewrite

// Deciding whether one prefix, template or expression matches every URL that another one matches.
//
// The later one is represented by a few sample URLs, and the earlier one is run on them by the
// code that matches requests. The samples are chosen so that a prefix or template that matches
// all of them matches every URL that they stand for.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata"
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
	if s.op.has(walked) {
		for i := range s.match {
			tests = append(tests, pathTest{s, position, i})
		}
	}
	return tests
}

// text returns t as the rule has it.
func (t pathTest) text() string { return t.step.action.args[t.arg] }

// isRegex reports whether t is a regular expression that is not equivalent to anything simpler.
func (t pathTest) isRegex() bool { return t.step.engine() != nil }

// ignoresCase reports whether the samples of t stand for their other spellings too.
func (t pathTest) ignoresCase() bool {
	return t.step.fold || t.isRegex() && t.step.engine().Openings.Fold
}

// url returns what t asks of the host and query, or nil.
func (t pathTest) url() *urlPattern {
	if t.step.sub == nil {
		return nil
	}
	return t.step.sub.url
}

// expression parses the regular expression of RewritePath or ReplacePathRegex. A Program does not
// keep the tree, because it would be far larger with it.
func (s *step) expression() *regex.Expr {
	expr, _ := regex.Parse(s.action.args[0]) // Compile has accepted it
	return expr
}

// alwaysMatches reports whether s matches every URL.
func (s *step) alwaysMatches() bool {
	switch {
	case s.op.has(alwaysMatches):
		return true
	case s.sub != nil && s.sub.regex != nil:
		return s.sub.regex.matchesAll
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

// budgetOfLint returns what Lint may spend on trying the expressions and templates of steps on sample
// paths. One try can cost the product of two lengths, so a limit on their number is not enough.
func budgetOfLint(steps []step) *automata.Budget {
	const bytesPerBudget = 1024
	size := 0
	for i := range steps {
		for _, arg := range steps[i].action.args {
			size += len(arg)
		}
	}
	return new(automata.NewBudget(regex.Limits{}, defaultMaxRegexps+size/bytesPerBudget))
}

// covers reports whether t matches every URL that later matches. samples are those of later.
// It reports false for an expression if b cannot pay for the comparison.
func (t pathTest) covers(later pathTest, samples []draft, b *automata.Budget) bool {
	// Two samples stand for all letter cases, or for all labels. An expression may list just those two,
	// and the text in a mixed segment may occur in both.
	hasLabels := later.url() != nil && later.url().choosesHost() && later.step.sub.from.groups > 0
	if sub := t.step.sub; sub == nil || sub.regex == nil {
		mayDeceive := sub != nil && sub.from.isMixed() && (hasLabels || sub.splitsHostLabel())
		return !mayDeceive && t.matchesAll(samples)
	}
	mayDeceive := hasLabels || later.ignoresCase() && !t.ignoresCase()
	if !t.isRegex() {
		return !mayDeceive && t.matchesAll(samples)
	}
	if later.isRegex() && (later.text() == t.text() || t.isContinuedBy(later, b)) {
		return true
	}
	openings := t.step.engine().Openings
	first := openings.Find(samples[0].path)
	for _, d := range samples {
		isPaid := b.PayForText(min(len(d.path), regex.MaxOpeningBytes) + len(openings.List))
		if !isPaid {
			return false
		}
		opening := openings.Find(d.path)
		if opening == nil || mayDeceive && opening != first {
			return false
		}
		if !opening.AlwaysMatches && (hasLabels || !t.matchesAddress(d, later.ignoresCase(), b)) {
			return false
		}
	}
	return true
}

// isContinuedBy is regex.Continues for two expressions. It reports false if b cannot pay for reading them.
func (t pathTest) isContinuedBy(later pathTest, b *automata.Budget) bool {
	const timesAsCostly = 8 // as writing the text, because both are split into tokens several times
	if !strings.HasPrefix(later.text(), regex.Stem(t.text())) {
		return false
	}
	isPaid := b.PayForText(timesAsCostly * len(later.text()))
	return isPaid && regex.Continues(later.text(), t.text())
}

// matchesAddress reports whether the sample d is a fixed address that t, an expression, matches in
// every spelling. With anyCase, that includes the case of its letters.
func (t pathTest) matchesAddress(d draft, anyCase bool, b *automata.Budget) bool {
	if strings.Contains(d.path, anyText) || !t.matches(d, b) {
		return false
	}
	hasSpellings := anyCase || strings.Contains(d.path, "%")
	return !hasSpellings || t.step.sub.regex.ignoresCase
}

// matchesAll reports whether t is a prefix or template that matches all samples.
func (t pathTest) matchesAll(samples []draft) bool {
	return !t.isRegex() && !slices.ContainsFunc(samples, func(d draft) bool { return !t.matches(d, nil) })
}

// matches reports whether t matches d. An expression takes its cost from b, and misses if that cannot pay.
func (t pathTest) matches(d draft, b *automata.Budget) bool {
	s := t.step
	if s.sub != nil {
		match, err := s.sub.findPaid(b, &d, new(Scratch))
		return len(match) > 0 && err == nil
	}
	_, ok := s.cutPrefix(d.path, t.arg)
	return ok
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
// represent more, because only its openings are taken into account.
func (t pathTest) samples() []draft {
	switch s := t.step; {
	case t.isRegex():
		return samplesOfOpenings(s.engine().Openings)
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

// samplesOfOpenings returns the samples of the paths that have one of the openings.
func samplesOfOpenings(openings *regex.Openings) (samples []draft) {
	for _, opening := range openings.List {
		if !strings.HasPrefix(opening.Text, "/") {
			continue // no path has it, unless it is empty and so the only one
		}
		spellings := []string{opening.Text}
		if openings.Fold {
			spellings = append(spellings, strings.ToUpper(opening.Text))
		}
		for _, path := range spellings {
			if opening.EndsPath {
				samples = append(samples, draft{path: path})
			} else {
				samples = append(samples, startingWith(draft{path: path})...)
			}
		}
	}
	if samples == nil {
		return everyURL
	}
	return samples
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
		case part.Group == 0:
			path.WriteString(part.Text)
		case toHost.has(part.Group):
			path.WriteString(word)
		case part.Group == int(sub.from.rest):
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
		case part.Group == 0:
			host.WriteString(part.Text)
		case u.toHost.has(part.Group):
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
