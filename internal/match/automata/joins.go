package automata

// The second attempt of a search records its visits to splits and runs. That alone would let it repeat
// the instructions between two of those for each way that leads to them: a{1,500}\B{1000} has 500 ways
// into the same 1,000 assertions. So the places where ways meet are recorded too.

import "slices"

// maxRepeated is how many instructions a search may repeat behind such a place. Ordinary expressions
// seldom have more there, and so do not pay for an opJoin.
const maxRepeated = 3

// addJoins puts an opJoin before each instruction that needs one, and returns how many it has added.
func (t *translator) addJoins() int {
	if !slices.ContainsFunc(t.insts, func(in *inst) bool { return in != nil && in.op == opSplit }) {
		return 0
	}
	var links []**inst
	for _, in := range t.insts {
		if in != nil && in.next.beginsLongStretch() {
			links = append(links, &in.next)
		}
		if in != nil && in.alt.beginsLongStretch() {
			links = append(links, &in.alt)
		}
	}
	ways := make(map[*inst]int, len(links))
	for _, link := range links {
		ways[*link]++
	}
	joins := map[*inst]*inst{}
	for _, link := range links {
		to := *link
		if ways[to] == 1 {
			continue
		}
		if joins[to] == nil {
			// A run looks ahead at the literal and the first bytes of its successor.
			joins[to] = &inst{op: opJoin, save: -1, choice: t.count + int32(len(joins)) + 1, next: to, literal: to.literal, first: to.first}
		}
		*link = joins[to]
	}
	return len(joins)
}

// beginsLongStretch reports whether more than maxRepeated instructions from in on are not recorded. A
// long literal counts as several. in may be nil.
func (in *inst) beginsLongStretch() bool {
	for n := 0; in != nil && in.op != opSplit && in.op != opRun && in.op != opLazyRun; in = in.next {
		n += 1 + len(in.literal)/bytesPerWork
		if n > maxRepeated {
			return true
		}
	}
	return false
}
