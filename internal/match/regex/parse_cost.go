package regex

// Estimating the work of package syntax from the text of an expression, in the units of the budget for loading.

import "strings"

// The costs of parsing, for all the times that an expression is parsed while it is loaded.
const (
	tableCost        = 96 // of a Unicode class such as \pL, which has hundreds of ranges
	tableCostPerStep = 16 // more for each group around it, at whose end those ranges may be sorted again
	foldsPerUnit     = 4  // characters of a range under (?i), up to wideRange
	visitsPerUnit    = 8  // nodes of the syntax tree; see treeVisits
)

// parseCost estimates what parsing text costs beyond the time to read it, as if it began with (?i) if fold is set.
func parseCost(text string, fold bool) int {
	cost := treeVisits(text) / visitsPerUnit
	mayHaveTable := strings.Contains(text, `\p`) || strings.Contains(text, `\P`)
	mayFoldRange := (fold || strings.Contains(text, "(?")) && strings.Contains(text, "[")
	if mayHaveTable || mayFoldRange {
		forEachAtom(text, fold, noCharacter, func(a atom) { cost += a.parseCost() })
	}
	return cost
}

func (a atom) parseCost() (cost int) {
	class := a.text
	if class[0] != '[' {
		class = classFrom(class) // \pL costs as much as [\pL]
	}
	costOfTable := tableCost + tableCostPerStep*a.depth
	if a.isWideFold() { // foldedClass writes its ranges out, and they are parsed again
		costOfTable += 2 * tableCost
	}
	for m := range membersOf(class) {
		if strings.HasPrefix(m.text, `\p`) || strings.HasPrefix(m.text, `\P`) {
			cost += costOfTable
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
//     through all the remaining nodes, as in ....a|....b.
func treeVisits(text string) (visits int) {
	var room [8]openGroup
	open := append(room[:0], openGroup{}) // the expression and each open group
	for _, token := range tokens(text) {
		inner := &open[len(open)-1]
		visits += len(open) - 1
		switch {
		case token == "(":
			open = append(open, openGroup{})
		case token == "|":
			visits += inner.next()
		case token == ")" && len(open) > 1:
			visits += inner.next()
			open = open[:len(open)-1]
			open[len(open)-1].current += inner.shortest // their common beginning becomes part of the outer one
		case strings.IndexByte(operators, token[0]) >= 0: // plain characters in a row are one node
			inner.current++
		}
	}
	return visits + open[0].next()
}

// An openGroup has the numbers of nodes in its alternatives.
type openGroup struct {
	current, previous, shortest int
	hasPrevious                 bool
}

// next ends the current alternative, and returns the visits for comparing it with the previous one.
func (g *openGroup) next() (visits int) {
	visits = g.previous * g.current
	if !g.hasPrevious || g.current < g.shortest {
		g.shortest = g.current
	}
	g.previous, g.current, g.hasPrevious = g.current, 0, true
	return visits
}
