package overlap

import "github.com/readdress/readdress/route"

// Priorities returns falling priorities, from zero on, with which a table tries patterns in the given
// order. follows reports whether a table already tries a pattern after the one before it. Such
// neighbours share a priority.
//
// A table tries all routes with the same expression where the first of them is declared. If they get
// different priorities, some lose that place, so the next expression cannot rely on coming after them.
func Priorities(order []route.Pattern, follows func(i int) bool) []int {
	canonical, total := make([]route.Pattern, len(order)), make(map[route.Pattern]int)
	for i, p := range order {
		if p.Type == route.Regex || p.Type == route.RegexFirst {
			canonical[i] = p.Canonical()
			total[canonical[i]]++
		}
	}
	priorities := make([]int, len(order))
	together := 1 // how many routes with the previous pattern are neighbours and share its priority
	for i := 1; i < len(order); i++ {
		isSame := canonical[i] == canonical[i-1]
		mayHaveMoved := !isSame && order[i].Type == order[i-1].Type && together < total[canonical[i-1]]
		priorities[i] = priorities[i-1]
		if mayHaveMoved || !follows(i) {
			priorities[i]--
		}
		together++
		if !isSame || priorities[i] != priorities[i-1] {
			together = 1
		}
	}
	return priorities
}
