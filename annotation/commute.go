package annotation

// This file decides whether two actions can run in either order.

import "github.com/readdress/readdress/rewrite"

// commute reports whether the actions of two annotations have the same effect
// in either order, on every URL. The annotations must not be mutually
// exclusive, and a's must come before b's in keywords.
//
//   - host commutes with every other action. host-from-path-prefix commutes
//     with query actions, but not with path actions.
//   - Two path actions never do, unless one of them is the prefix "/", which
//     changes nothing.
//   - query-add of k commutes with query-delete of D if k is not in D, with
//     query-delete-all-except of K if k is in K, and with query-rename from f
//     to t if k is not f, or f is t.
//   - query-delete and query-delete-all-except of names S commute with
//     query-rename from f to t if both or neither of f and t are in S, and with
//     each other always.
//   - An action that this file does not know commutes with nothing.
func commute(a, b *draft) bool {
	effectOfA, effectOfB := a.effect(), b.effect()
	isUnknown := effectOfA == unknownEffect || effectOfB == unknownEffect
	if isUnknown || effectOfA == changesPath && effectOfB == changesPath {
		return false
	}
	switch [2]rewrite.Op{a.keyword.op, b.keyword.op} {
	case [2]rewrite.Op{rewrite.OpAddQuery, rewrite.OpDeleteQuery}:
		return !b.hasArg(a.args[0])
	case [2]rewrite.Op{rewrite.OpAddQuery, rewrite.OpKeepQuery}:
		return b.hasArg(a.args[0])
	case [2]rewrite.Op{rewrite.OpAddQuery, rewrite.OpRenameQuery}:
		from, to := b.args[0], b.args[1]
		return a.args[0] != from || from == to
	case [2]rewrite.Op{rewrite.OpDeleteQuery, rewrite.OpRenameQuery}:
		return a.hasArg(b.args[0]) == a.hasArg(b.args[1])
	case [2]rewrite.Op{rewrite.OpRenameQuery, rewrite.OpKeepQuery}:
		return b.hasArg(a.args[0]) == b.hasArg(a.args[1])
	}
	return true
}

// An effect says what an action can do to the path.
type effect uint8

const (
	unknownEffect effect = iota
	keepsPath
	changesPath
)

func (d *draft) effect() effect {
	switch d.keyword.op {
	case rewrite.OpSetHost, rewrite.OpAddQuery, rewrite.OpDeleteQuery, rewrite.OpRenameQuery, rewrite.OpKeepQuery:
		return keepsPath
	case rewrite.OpSetPath, rewrite.OpStripPathSegments, rewrite.OpHostFromPathPrefix:
		return changesPath
	case rewrite.OpAddPathPrefix, rewrite.OpTrimPathPrefix:
		if d.args[0] == "/" {
			return keepsPath
		}
		return changesPath
	}
	return unknownEffect
}

// hasArg reports whether name is one of the action's arguments.
func (d *draft) hasArg(name string) bool {
	if d.argSet == nil {
		d.argSet = new(nameSet)
		for _, n := range d.args {
			d.argSet.add(n)
		}
	}
	return d.argSet.has(name)
}
