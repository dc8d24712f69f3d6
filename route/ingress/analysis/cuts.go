package analysis

// Program.Apply refuses a path if a replacement would separate the characters of an escape. So two rules that
// write the same paths can still differ: replacing each 2 by 2 changes nothing, but refuses /a%20b.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// A cutter is a step that refuses such paths.
type cutter struct {
	input   regular.Machine // from the client's path to the one that the step sees
	expr    string
	all     bool
	groups  []int    // that it copies, first into the path and then into the query, with 0 for other text
	history []string // branch.applied, up to and including the step
}

// cutEscape matches what regular.Regexp.MarkEdges makes of an escape that has an edge inside.
const cutEscape = `%(?:` + regular.Edge + `+[[:xdigit:]]` + regular.Edge + `*|[[:xdigit:]]` + regular.Edge + `+)[[:xdigit:]]`

// recordCutter is called before sub, the latest of the applied steps, changes the path of b.
func (b *branch) recordCutter(s *inspect.Step, sub inspect.Substitution) {
	if !sub.GuardsEscapes {
		return
	}
	c := cutter{input: b.path[0], expr: sub.Expr, all: sub.All, history: b.applied}
	for _, part := range slices.Concat(sub.Template, s.Prepend) {
		c.groups = append(c.groups, part.Group)
	}
	b.cutters = append(slices.Clip(b.cutters), c)
}

// pathsCutOnlyBy returns example paths of both branches that a step of x may refuse, unless y has the same step
// after the same history. It does not know that captures can rejoin, so the paths are only suspects.
func (r *runner) pathsCutOnlyBy(x, y *branch) (paths []string) {
	for _, c := range x.cutters {
		isSame := func(d cutter) bool { return slices.Equal(c.history, d.history) && slices.Equal(c.groups, d.groups) }
		if slices.ContainsFunc(y.cutters, isSame) {
			continue
		}
		if path, _, ok := regular.Compare(c.input.Then(r.cutBy(c), &r.budget), y.path[0], &r.budget); ok {
			paths = append(paths, path)
		}
	}
	return paths
}

// cutBy returns a Machine that accepts the paths in which a capture or a match of c has an edge inside an escape.
func (p *prover) cutBy(c cutter) regular.Machine {
	type key string
	return p.remember(key(fmt.Sprint(c.all, c.groups, c.expr)), func() regular.Machine {
		marking := p.compile(c.expr).MarkEdges(c.groups, c.all, &p.budget)
		return p.texts(domain{without: regular.Edge}).Then(marking, &p.budget).Then(p.texts(domain{with: cutEscape}), &p.budget)
	})
}
