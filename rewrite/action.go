package rewrite

// Actions and their kinds.

import (
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/faults/quoted"
)

// An Op is the kind of an Action. The zero Action has Op 0.
type Op uint8

const (
	OpSetHost Op = 1 + iota
	OpSetHostname
	OpSetPort
	OpHostFromPathPrefix
	OpReplaceHostSuffix
	OpSetPath
	OpAddPathPrefix
	OpTrimPathPrefix
	OpStripPathSegments
	OpReplacePathPrefix
	OpTrimPathText
	OpReplacePathText
	OpRewritePath
	OpReplacePathRegex
	OpAddQuery
	OpSetQuery
	OpDeleteQuery
	OpRenameQuery
	OpKeepQuery
	OpDropQuery
	OpSetScheme
	OpRewritePathTemplate
	OpLast
	OpRewriteURL
	OpDeleteQueryPrefix
	OpDefaultQuery
	OpLowerPath
	numOps
)

// String returns the name of the constructor, such as "TrimPathPrefix";
// "Action{}" for the zero Op, and Op(n) for an unknown one.
func (op Op) String() string {
	if op >= numOps {
		return "Op(" + strconv.Itoa(int(op)) + ")"
	}
	return opInfo[op].name
}

// param returns the name of argument i, for error messages.
func (op Op) param(i int) string {
	info := &opInfo[op]
	if info.list {
		return info.params[0] + "[" + strconv.Itoa(i) + "]"
	}
	return info.params[i]
}

// An Action is one change to a URL. Constructors such as [SetHost] only record
// their arguments; [Compile] validates them. The zero Action does not compile.
// Actions are immutable and safe for concurrent use; compare them with
// [Action.Equal].
type Action struct {
	op   Op
	args []string // never shared with a caller; a number is in decimal
}

// Op returns the kind of a; 0 for the zero Action.
func (a Action) Op() Op { return a.op }

// Args returns a copy of the arguments in constructor order, as they were
// given; StripPathSegments's number is in decimal. It is nil if there are none.
// For [Last] it is the name of the inner action followed by its arguments.
func (a Action) Args() []string { return slices.Clone(a.args) }

// Inner returns the action that [Last] wraps, or a itself if its Op is not OpLast.
func (a Action) Inner() Action {
	switch {
	case a.op != OpLast:
		return a
	case len(a.args) == 1:
		return Action{op: opNamed[a.args[0]]}
	}
	return Action{opNamed[a.args[0]], a.args[1:]}
}

// Equal reports whether a and b have the same op and the same arguments.
func (a Action) Equal(b Action) bool {
	return a.op == b.op && slices.Equal(a.args, b.args)
}

// String returns the text form, such as TrimPathPrefix("/a", "/b") or Last(SetPath("/a")). For
// the zero Action it returns "Action{}", which cannot be parsed.
func (a Action) String() string {
	switch a.op {
	case 0:
		return opInfo[0].name
	case OpLast:
		return "Last(" + a.Inner().String() + ")"
	}
	b := []byte(a.op.String() + "(")
	for i, arg := range a.args {
		if i > 0 {
			b = append(b, ", "...)
		}
		if opInfo[a.op].numeric {
			b = append(b, arg...)
		} else {
			b = quoted.Append(b, arg)
		}
	}
	return string(append(b, ')'))
}
