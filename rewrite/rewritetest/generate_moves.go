package rewritetest

// Taking back the actions that move every path, so that a URL reaches the rules behind them.

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// mostRulesRead is the length of the stretch that CleanURLFor reads of a long list.
const mostRulesRead = 64

// rulesToRead returns a random stretch of the rules, in running order. It adds the moves near both ends
// of the list, because one of those can stand before all other rules.
func rulesToRead(r *rand.Rand, rules []rewrite.Rule) []rewrite.Rule {
	start, end := 0, len(rules)
	if len(rules) > mostRulesRead {
		first := r.IntN(len(rules)+mostRulesRead-1) - mostRulesRead + 1 // the first and last rules get their share too
		start, end = max(first, 0), min(first+mostRulesRead, len(rules))
	}
	head, tail := rules[:min(start, mostRulesRead)], rules[max(end, len(rules)-mostRulesRead):]
	read := slices.Concat(onlyMoves(head), rules[start:end], onlyMoves(tail))
	hooks := rewrite.Hooks()
	slices.SortStableFunc(read, func(a, b rewrite.Rule) int {
		return cmp.Or(slices.Index(hooks[:], a.Hook)-slices.Index(hooks[:], b.Hook), cmp.Compare(a.Order, b.Order))
	})
	return read
}

func onlyMoves(rules []rewrite.Rule) []rewrite.Rule {
	return slices.DeleteFunc(slices.Clone(rules), func(rule rewrite.Rule) bool { return !isMove(rule.Action.Inner()) })
}

// isMove reports whether an action adds or removes segments without looking for any text.
func isMove(action rewrite.Action) bool {
	op := action.Op()
	return op == rewrite.OpAddPathPrefix || op == rewrite.OpStripPathSegments || op == rewrite.OpHostFromPathPrefix
}

// mostStripped is how many segments a path gets for StripPathSegments, whose number has no limit.
const mostStripped = 64

// takeBack changes u to a URL that the moves turn into u. It sometimes leaves one out, because that
// may be the mistake.
func takeBack(r *rand.Rand, u *rewrite.URL, moves []rewrite.Action, allowed allowedHosts) {
	if len(moves) > 0 && oneIn(r, 3) { // an expression may match behind the added prefixes
		moves = slices.DeleteFunc(slices.Clone(moves), func(move rewrite.Action) bool { return move.Op() == rewrite.OpAddPathPrefix })
	}
	for _, move := range slices.Backward(moves) {
		if oneIn(r, 8*len(moves)) {
			continue
		}
		switch move.Op() {
		case rewrite.OpAddPathPrefix: // by number, because a parameter or another spelling may stand for a segment
			for range strings.FieldsFuncSeq(move.Args()[0], func(c rune) bool { return c == '/' }) {
				u.Path = withoutFirstSegment(u.Path)
			}
		case rewrite.OpStripPathSegments:
			n, _ := strconv.Atoi(move.Args()[0])
			for range min(n, mostStripped) {
				u.Path = "/" + pick(r, plainSegments) + u.Path
			}
		case rewrite.OpHostFromPathPrefix:
			if len(allowed.names) > 0 && oneIn(r, 2) { // the other half keeps the host that a later rule looks for
				u.Host = allowed.sample(r)
			}
			u.Path, u.Host = "/"+u.Host+u.Path, pick(r, hosts)
		}
	}
}
