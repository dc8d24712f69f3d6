package regex

// The literal texts that the matches of an expression begin with. They let an index skip the
// expression, and they prove a miss without reading the rest of a path.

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
	List []Opening // never empty; no path has two of them
	Fold bool      // letter case is ignored
}

// An Opening is the beginning of some paths.
type Opening struct {
	Text          string // as Room.Spell spells it
	EndsPath      bool   // the path has nothing after it
	AlwaysMatches bool   // the expression matches every such path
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
	text := room.Spell(path, s.Fold, longest+1)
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
// beginning with ^. e must be the result of EitherCase.
func (e *Expr) Openings(anchored bool) *Openings {
	var openings Openings
	trails := followTrails(e.tree, []trail{{Opening: Opening{AlwaysMatches: true}, anchored: anchored}})
	openings.Fold = slices.ContainsFunc(trails, func(t trail) bool { return t.hasFolded })
	for _, t := range trails {
		if openings.Fold {
			t.Text, t.AlwaysMatches = Folded(t.Text), t.AlwaysMatches && !t.hasExact
		}
		if at := strings.Index(e.text, t.Text); at >= 0 {
			t.Text = e.text[at:][:len(t.Text)] // a long list of rules keeps many of them
		}
		openings.add(t.Opening)
	}
	return &openings
}

// add adds an opening unless s has a wider one, and removes those that are narrower.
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

// A trail is the Opening of one choice among the alternatives of an expression, while it is being read.
type trail struct {
	Opening
	anchored   bool // it has passed ^
	complete   bool // its text cannot grow
	reachesEnd bool // the match can have got to the end of any path, by $ or .*

	hasFolded, hasExact bool // the text has a letter that matches in any case, and one that does not
}

// followTrails returns the trails that continue the given ones through re, which it may modify.
// It visits each node once.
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
		trails[i].pass(re)
	}
	return trails
}

// branchTrails is followTrails for a choice. It returns nil if re is none, or makes too many trails.
func branchTrails(re *syntax.Regexp, trails []trail) (branched []trail) {
	if !slices.ContainsFunc(trails, func(t trail) bool { return !t.complete }) {
		return nil
	}
	options := choices(re)
	if options == nil {
		return nil
	}
	var growing []trail
	for _, t := range trails {
		if t.complete {
			t.pass(re)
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

// pass continues t through re without branching.
func (t *trail) pass(re *syntax.Regexp) {
	switch {
	case re.Op == syntax.OpEmptyMatch:
	case re.Op == syntax.OpBeginText && !t.complete && t.Text == "":
		t.anchored = true
	case re.Op == syntax.OpEndText && t.complete:
		t.AlwaysMatches = t.AlwaysMatches && t.reachesEnd
	case re.Op == syntax.OpEndText && t.anchored:
		t.EndsPath, t.complete, t.reachesEnd = true, true, true
	case isAssertion(re) && re.Op != syntax.OpEndText:
		t.AlwaysMatches = false
	case re.Op == syntax.OpLiteral && t.anchored && !t.complete:
		t.extend(re)
	default:
		t.complete, t.AlwaysMatches = true, t.AlwaysMatches && !needsText(re)
		t.reachesEnd = t.reachesEnd || matchesAnyText(re)
	}
}

// extend adds a literal to the text of t.
func (t *trail) extend(literal *syntax.Regexp) {
	var room Room
	text := append(room[:0], t.Text...)
	for _, r := range literal.Rune {
		if len(text)+utf8.UTFMax > MaxOpeningBytes {
			t.complete, t.AlwaysMatches = true, false
			break
		}
		switch {
		case isLetterOfEscape(r, string(text[max(len(text)-2, 0):])):
			r, t.AlwaysMatches = foldRune(r), t.AlwaysMatches && folds(literal)
		case unicode.SimpleFold(r) == r:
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
