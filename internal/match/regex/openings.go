package regex

// The "openings" of an expression are the literal texts that its matches begin with. They let an index skip
// the expression, and they prove a miss without reading the rest of a path.
//
//	expression   Text     EndsPath  AlwaysMatches
//	^/(a|bc)$    /a, /bc  yes       yes
//	^/a.*        /a       no        yes
//	^/a\d+       /a       no        no
//	/a           empty    no        no
//
// The expression is read from left to right. AlwaysMatches starts out true, and any part that could fail for
// some path with the text clears it. When in doubt, it is safe to end a text early and clear both flags.

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits on Openings. Where an expression has more, its texts end earlier.
const (
	MaxOpeningBytes = 256 // of one text
	maxOpenings     = 16
	maxClassSize    = 10 // each member of a class makes a text of its own
)

// Openings describes the paths that an expression can match: each begins with one of the texts.
// An expression that is not anchored has only the empty text.
type Openings struct {
	List []Opening // never empty; none includes another, so a path has at most one of them
	Fold bool      // letter case is ignored
}

// An Opening is the beginning of some paths.
type Opening struct {
	Text          string // the digits of escapes are in lower case, and with Openings.Fold so are all letters
	EndsPath      bool   // the path has nothing after Text
	AlwaysMatches bool   // the expression matches every path that has this opening
}

// AreFixed reports whether the expression matches exactly the texts, as (?i)^/old/?$ does.
func (s *Openings) AreFixed() bool {
	return !slices.ContainsFunc(s.List, func(opening Opening) bool { return !opening.EndsPath || !opening.AlwaysMatches })
}

// Find returns the opening that path has, or nil if the expression certainly does not match it. It
// does not allocate, and reads only the beginning of a long path.
func (s *Openings) Find(path string) *Opening {
	longest := 0
	for _, opening := range s.List {
		longest = max(longest, len(opening.Text))
	}
	var room Room
	text := room.Spell(path, s.Fold, longest+1) // the beginning of the path, written as Opening.Text is
	for i := range s.List {
		opening := &s.List[i]
		n := len(opening.Text)
		fits := n == len(text) || n < len(text) && !opening.EndsPath
		if fits && string(text[:n]) == opening.Text {
			return opening
		}
	}
	return nil
}

// Openings returns the texts that the paths matched by e begin with. With anchored, e counts as
// beginning with ^. e must be the result of ForPaths, so that its escapes match in both cases, as %2F and %2f.
func (e *Expr) Openings(anchored bool) *Openings {
	var openings Openings
	trails := followTrails(e.tree, []trail{{AlwaysMatches: true, anchored: anchored}})
	openings.Fold = slices.ContainsFunc(trails, func(t trail) bool { return t.hasFolded })
	for _, t := range trails {
		if openings.Fold { // the text of ^/a(?i)b now also stands for /Ab, which does not match
			t.Text, t.AlwaysMatches = Folded(t.Text), t.AlwaysMatches && !t.hasExact
		}
		if at := strings.Index(e.text, t.Text); at >= 0 {
			t.Text = e.text[at:][:len(t.Text)] // share the memory, since a long list of rules keeps many texts
		}
		openings.add(t.Opening)
	}
	return &openings
}

// add adds an opening unless one in s includes it, and removes those that the new one includes.
func (s *Openings) add(opening Opening) {
	for i, other := range s.List {
		if other.Text == opening.Text && other.EndsPath == opening.EndsPath {
			s.List[i].AlwaysMatches = other.AlwaysMatches || opening.AlwaysMatches
		}
		if other.Includes(opening) {
			return
		}
	}
	s.List = append(slices.DeleteFunc(s.List, opening.Includes), opening)
}

// Includes reports whether every path that has other also has s.
func (s Opening) Includes(other Opening) bool {
	if s.EndsPath {
		return other.EndsPath && other.Text == s.Text
	}
	return strings.HasPrefix(other.Text, s.Text)
}

// A trail is an Opening under construction. A trail splits at each choice, so that there is one for each way
// through the alternatives.
type trail struct {
	Opening
	anchored    bool // it has passed ^
	isTextFinal bool // it has passed something other than a literal, so Text cannot grow
	reachesEnd  bool // it has passed $ or .*, so a later $ does not clear AlwaysMatches

	hasFolded, hasExact bool // whether Text has a letter under (?i), and whether it has one without
}

// followTrails returns the trails that continue the given ones through re. It may modify trails.
// It follows each node of re at most once, with all trails together.
func followTrails(re *syntax.Regexp, trails []trail) []trail {
	if re.Op == syntax.OpConcat || re.Op == syntax.OpCapture {
		for _, sub := range re.Sub {
			trails = followTrails(sub, trails)
		}
		return trails
	}
	if branched := branchTrails(re, trails); branched != nil {
		return branched
	}
	for i := range trails {
		trails[i].advance(re)
	}
	return trails
}

// branchTrails is followTrails for a choice such as a|b, a? or [ab]. It returns nil if re is no choice, if no
// text can grow, or if there would be too many trails. It leaves trails unchanged, so the caller can advance them.
func branchTrails(re *syntax.Regexp, trails []trail) (branched []trail) {
	if !slices.ContainsFunc(trails, func(t trail) bool { return !t.isTextFinal }) {
		return nil
	}
	options := choices(re)
	if options == nil {
		return nil
	}
	var growing []trail
	for _, t := range trails {
		if t.isTextFinal {
			t.advance(re)
			branched = append(branched, t)
		} else {
			growing = append(growing, t)
		}
	}
	for _, option := range options {
		branched = append(branched, followTrails(option, slices.Clone(growing))...)
		if len(branched) > maxOpenings {
			return nil
		}
	}
	return branched
}

// choices returns the alternatives that re consists of, or nil if it is no choice among a few.
func choices(re *syntax.Regexp) (options []*syntax.Regexp) {
	switch re.Op {
	case syntax.OpAlternate:
		return re.Sub
	case syntax.OpQuest:
		return []*syntax.Regexp{re.Sub[0], {Op: syntax.OpEmptyMatch}}
	case syntax.OpCharClass:
		return classMembers(re.Rune)
	}
	return nil
}

// classMembers returns a literal for each member of a small class, or nil. A letter that the class
// has in every case is one literal.
func classMembers(class []rune) (members []*syntax.Regexp) {
	for i := 0; i < len(class); i += 2 {
		for r := class[i]; r <= class[i+1]; r++ {
			member := syntax.Regexp{Op: syntax.OpLiteral}
			if hasEveryCase(class, r) {
				if r != lowestCase(r) {
					continue
				}
				member.Flags = syntax.FoldCase
			}
			if len(members) == maxClassSize {
				return nil
			}
			member.Rune = []rune{r}
			members = append(members, &member)
		}
	}
	return members
}

func hasEveryCase(class []rune, r rune) bool {
	for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
		if !inClass(class, other) {
			return false
		}
	}
	return true
}

// advance continues t through re without branching.
func (t *trail) advance(re *syntax.Regexp) {
	switch {
	case re.Op == syntax.OpEmptyMatch:
	case re.Op == syntax.OpBeginText && !t.isTextFinal && t.Text == "":
		t.anchored = true
	case re.Op == syntax.OpEndText && t.isTextFinal: // always holds in ^/a.*$, but not in ^/a\d*$
		t.AlwaysMatches = t.AlwaysMatches && t.reachesEnd
	case re.Op == syntax.OpEndText && t.anchored: // directly after the text, as in ^/a$
		t.EndsPath, t.isTextFinal, t.reachesEnd = true, true, true
	case isAssertion(re) && re.Op != syntax.OpEndText: // such as \b, which consumes nothing but may fail
		t.AlwaysMatches = false
	case re.Op == syntax.OpLiteral && t.anchored && !t.isTextFinal:
		t.extend(re)
	default:
		// Anything else ends the text: a repeat, a choice that was not split, or a literal without ^ before it.
		// The rest of a path is unknown, so only a part that can match the empty text is sure to match.
		t.isTextFinal, t.AlwaysMatches = true, t.AlwaysMatches && !mayFailOnEmpty(re)
		t.reachesEnd = t.reachesEnd || matchesAnyText(re)
	}
}

// extend adds a literal to the text of t.
func (t *trail) extend(literal *syntax.Regexp) {
	var room Room
	text := append(room[:0], t.Text...)
	for _, r := range literal.Rune {
		if len(text)+utf8.UTFMax > MaxOpeningBytes {
			t.isTextFinal, t.AlwaysMatches = true, false
			break
		}
		switch {
		case isLetterOfEscape(r, string(text[max(len(text)-2, 0):])): // as the F of %2F
			// Text has %2f, which stands for both cases. The literal matches both only if it ignores case.
			r, t.AlwaysMatches = foldRune(r), t.AlwaysMatches && folds(literal)
		case unicode.SimpleFold(r) == r: // it has no other case
		case folds(literal):
			t.hasFolded = true
		default:
			t.hasExact = true
		}
		text = utf8.AppendRune(text, r)
	}
	t.Text = string(text)
}

// matchesAnyText reports whether re is .* or .*?, which match the rest of any path.
func matchesAnyText(re *syntax.Regexp) bool {
	return re.Op == syntax.OpStar && (re.Sub[0].Op == syntax.OpAnyCharNotNL || re.Sub[0].Op == syntax.OpAnyChar)
}
