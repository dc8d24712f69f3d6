package regex

// Estimating the work of package syntax from the text of an expression, in the units of the budget for loading.

import "strings"

// The costs of parsing, for all the times that an expression is parsed while it is loaded.
const (
	unicodeClassCost         = 96 // of a Unicode class such as \pL, which has hundreds of ranges
	unicodeClassCostPerGroup = 16 // more for each group around it, at whose end those ranges may be sorted again
	foldsPerUnit             = 4  // characters of a range under (?i), up to wideRange
	visitsPerUnit            = 8  // nodes of the syntax tree; see treeVisits
)

// parseCost estimates what parsing text costs beyond the time to read it, as if it began with (?i) if fold is set.
func parseCost(text string, fold bool) int {
	cost := treeVisits(text) / visitsPerUnit
	mayHaveUnicodeClass := strings.Contains(text, `\p`) || strings.Contains(text, `\P`)
	mayFoldRange := (fold || strings.Contains(text, "(?")) && strings.Contains(text, "[")
	if mayHaveUnicodeClass || mayFoldRange {
		forEachAtom(text, fold, noCharacter, func(a atom) { cost += a.parseCost() })
	}
	return cost
}

func (a atom) parseCost() (cost int) {
	class := a.text
	if class[0] != '[' {
		class = classFrom(class) // \pL costs as much as [\pL]
	}
	costOfUnicodeClass := unicodeClassCost + unicodeClassCostPerGroup*a.depth
	if a.isWideFold() { // foldedClass writes its ranges out, and they are parsed again
		costOfUnicodeClass += 2 * unicodeClassCost
	}
	for m := range membersOf(class) {
		if strings.HasPrefix(m.text, `\p`) || strings.HasPrefix(m.text, `\P`) {
			cost += costOfUnicodeClass
		} else if a.folds {
			first, last := m.bounds()
			cost += min(int(last-first), wideRange) / foldsPerUnit
		}
	}
	return cost
}

// treeVisits estimates how often package syntax visits the nodes of an expression again. It does so in two
// places, both of which take quadratic time:
//
//   - The end of a group may go through all that is inside it, as in (?:(?:(?:...).).).
//   - Two neighboring alternatives lose their common beginning node by node, and each step goes
//     through all the remaining nodes. In ...a|...b each side has three nodes that count, which gives 3 × 3 visits.
func treeVisits(text string) (visits int) {
	var room [8]openGroup
	open := append(room[:0], openGroup{}) // the expression and each open group
	for _, token := range tokens(text) {
		inner := &open[len(open)-1]
		visits += len(open) - 1 // each group around the token visits it once more
		switch {
		case token == "(":
			open = append(open, openGroup{})
		case token == "|":
			visits += inner.endAlternative()
		case token == ")" && len(open) > 1:
			visits += inner.endAlternative()
			open = open[:len(open)-1]
			open[len(open)-1].current += inner.shortest // their common beginning becomes part of the outer one
		case strings.IndexByte(operators, token[0]) >= 0: // plain characters in a row are one node
			inner.current++
		}
	}
	return visits + open[0].endAlternative()
}

// An openGroup has the numbers of nodes in its alternatives.
type openGroup struct {
	current, previous, shortest int
	hasPrevious                 bool
}

// endAlternative returns the visits for comparing the current alternative with the previous one, and begins the next.
func (g *openGroup) endAlternative() (visits int) {
	visits = g.previous * g.current
	if !g.hasPrevious || g.current < g.shortest {
		g.shortest = g.current
	}
	*g = openGroup{previous: g.current, shortest: g.shortest, hasPrevious: true}
	return visits
}
