package rewrite

// pathTest.covers decides whether an earlier prefix, template or expression matches every URL that a later one
// matches. Lint then reports the later rule as hidden. If in doubt, the answer is no, so that Lint stays silent.
//
// The later one is represented by a few sample URLs (of type draft), and the earlier one is run on them. Where any
// text may stand, a sample has anyText, a byte that no literal equals. Only a parameter or the open end of a prefix
// can match that byte, and those match any other text there too. With X for anyText:
//
//	the template /api/{id}  has the sample /api/X
//	the prefix /api         has the samples /api/, /api/X, /api//X and /api
//
// The prefix matches the template's sample, so it covers the template. The reverse fails on three samples.
//
// An expression, however, may match X and yet miss other text. So it is judged by its openings: the literal
// texts with which its matches begin, such as /a/ and /b/ for ^/(a|b)/\d+.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// A pathTest is one prefix, template or regular expression of a step.
type pathTest struct {
	step     *step
	position int // of the step in its hook
	arg      int // which of the step's prefixes
}

func (s *step) pathTests(position int) (tests []pathTest) {
	if s.sub != nil {
		return []pathTest{{s, position, 0}}
	}
	if s.op.has(walked) { // a prefix action
		for i := range s.match {
			tests = append(tests, pathTest{s, position, i})
		}
	}
	return tests
}

func (t pathTest) text() string { return t.step.action.args[t.arg] }

// isGeneralRegex reports whether t is an expression that Compile has not reduced to a prefix or to a few
// fixed paths.
func (t pathTest) isGeneralRegex() bool { return t.step.engine() != nil }

// ignoresCase reports whether t ignores letter case, so that its samples stand for all mixtures of cases.
func (t pathTest) ignoresCase() bool {
	return t.step.fold || t.isGeneralRegex() && t.step.engine().Openings.Fold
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
	if t.step.fold || t.isGeneralRegex() {
		return false
	}
	return !slices.ContainsFunc(t.samples(), func(d draft) bool { return !hasUpperCase(d.path) })
}

// budgetOfLint returns what Lint may spend on trying the expressions and templates of steps on sample
// paths. One try can cost the product of two lengths, so a limit on their number is not enough.
func budgetOfLint(steps []step, isUntrusted bool) *automata.Budget {
	const bytesPerBudget = 1024
	size := 0
	for i := range steps {
		for _, arg := range steps[i].action.args {
			size += len(arg)
		}
	}
	if isUntrusted {
		size = min(size, regex.UntrustedLintBytes)
	}
	return new(automata.NewBudgetOfLint(regex.Limits{}, defaultMaxRegexps+size/bytesPerBudget))
}

// covers reports whether t matches every URL that later matches. samples are those of later.
// It reports false for an expression if b cannot pay for the comparison.
func (t pathTest) covers(later pathTest, samples []draft, b *automata.Budget) bool {
	// In three cases the samples may mislead, because t can match them all by chance:
	//   - A parameter that goes into the new host, as in /{x} to {x}.example/, has to be a valid label. Its
	//     samples are /a and /b. ^/(a|b)$ matches both, and yet does not cover /{x}.
	//   - If later ignores case, its samples have only the lower and the upper case, and no mixture.
	//   - If t puts {a} of the segment {a}-{b} into the new host, other text may split so that {a} is no label.
	laterChoosesHost := later.url() != nil && later.url().choosesHost() && later.step.sub.from.groups > 0
	if sub := t.step.sub; sub == nil || sub.regex == nil {
		// t is a prefix or template. It can match by chance only in a segment with text and parameters: {y}-{z}.
		samplesMayMislead := sub != nil && sub.from.isMixed() && (laterChoosesHost || sub.splitsHostLabel())
		return !samplesMayMislead && t.matchesAll(samples)
	}
	// From here on, t is an expression.
	samplesMayMislead := laterChoosesHost || later.ignoresCase() && !t.ignoresCase()
	if !t.isGeneralRegex() { // it matches only a few fixed paths
		return !samplesMayMislead && t.matchesAll(samples)
	}
	if later.isGeneralRegex() && (later.text() == t.text() || t.isContinuedBy(later, b)) { // the texts prove it
		return true
	}
	// Each sample has to begin with an opening of t. If the samples may mislead, they all need the same one.
	// ^/(a|b) has one opening for the sample /a and another for /b, which proves nothing about /c.
	openings := t.step.engine().Openings
	first := openings.Find(samples[0].path)
	for _, d := range samples {
		isPaid := b.PayForText(min(len(d.path), regex.MaxOpeningBytes) + len(openings.List))
		if !isPaid {
			return false
		}
		opening := openings.Find(d.path)
		if opening == nil || samplesMayMislead && opening != first {
			return false
		}
		// ^/a/ matches every path with its opening. ^/a/\d+ does not, so it covers only a fixed path, such as /a/1.
		if !opening.AlwaysMatches && (laterChoosesHost || !t.matchesFixedPath(d, later.ignoresCase(), b)) {
			return false
		}
	}
	return true
}

// isContinuedBy reports whether the expression later is t with more text that only narrows it, as
// ^/u/[0-9]+/orders is for ^/u/[0-9]+. It reports false if b cannot pay for reading the two.
func (t pathTest) isContinuedBy(later pathTest, b *automata.Budget) bool {
	const timesAsCostly = 8 // as writing the text, because both are split into tokens several times
	if !strings.HasPrefix(later.text(), regex.Stem(t.text())) {
		return false
	}
	isPaid := b.PayForText(timesAsCostly * len(later.text()))
	return isPaid && regex.Continues(later.text(), t.text())
}

// matchesFixedPath reports whether the sample d has no anyText, and the expression t matches it in
// every spelling. With anyCase, that includes the case of its letters.
func (t pathTest) matchesFixedPath(d draft, anyCase bool, b *automata.Budget) bool {
	if strings.Contains(d.path, anyText) || !t.matches(d, b) {
		return false
	}
	hasSpellings := anyCase || strings.Contains(d.path, "%") // %2f is also %2F
	return !hasSpellings || t.step.sub.regex.ignoresCase
}

// matchesAll reports whether t matches all samples. It is always false for a general expression.
func (t pathTest) matchesAll(samples []draft) bool {
	return !t.isGeneralRegex() && !slices.ContainsFunc(samples, func(d draft) bool { return !t.matches(d, nil) })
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

// anyText stands for any text in the path of a sample. No literal equals it, as none can have control bytes.
const anyText = "\x00"

// everyURL has the samples of all URLs.
var everyURL = startingWith(draft{path: "/"})

// startingWith returns the samples of the URLs that are like d, with any text after its path: nothing, more
// of the same segment, or a further segment.
func startingWith(d draft) []draft {
	return []draft{d, {d.host, d.path + anyText, d.query}, {d.host, d.path + "/" + anyText, d.query}}
}

// samples returns the URLs that represent all that t matches. Those of a regular expression represent
// more, because only its openings are taken into account. That can lose a finding, but cannot add one.
func (t pathTest) samples() []draft {
	switch s := t.step; {
	case t.isGeneralRegex():
		return samplesOfOpenings(s.engine().Openings)
	case s.sub != nil && s.sub.regex != nil: // an expression for a few fixed paths
		var samples []draft
		for _, l := range s.sub.literals() {
			samples = append(samples, draft{path: l.Path})
		}
		return samples
	case s.sub != nil && s.sub.url != nil:
		// A RewriteURL. Its host and query cannot hold anyText, so use two words: no literal equals both.
		return append(s.sub.samples("a"), s.sub.samples("b")...)
	case s.sub != nil:
		return s.sub.samples("a")
	case s.fold: // a prefix that ignores case
		prefix := s.match[t.arg]
		return append(s.prefixSamples(strings.ToLower(prefix)), s.prefixSamples(strings.ToUpper(prefix))...)
	}
	return t.step.prefixSamples(t.step.match[t.arg])
}

// samplesOfOpenings returns the samples of the paths that have one of the openings.
func samplesOfOpenings(openings *regex.Openings) (samples []draft) {
	for _, opening := range openings.List {
		if !strings.HasPrefix(opening.Text, "/") {
			continue // every path begins with a slash; if no opening is left, the result is everyURL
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

// samples returns the samples of a template. Each parameter gets the most awkward value that this template
// accepts, so that a stricter template fails on the sample. In the path, that is anyText, unless the value
// goes into the new host and so has to be a label. The values for labels and the query contain word.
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

// withStrayPercents escapes every byte of a value but "%", so that 5% becomes %35%. A client may send that
// spelling, which is the most awkward one, because its broken escape cannot go into a path.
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
