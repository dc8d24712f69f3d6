package rewrite

// The instructions that path, host and scheme rules compile to.

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// An opcode is the kind of an instruction.
//
// Instructions do not edit the path. They move an offset through a string called
// the base, which is the request's path or the output of the latest template.
// The part after the offset is called the rest. The final instruction joins a
// constant and the rest to form the new path.
type opcode uint8

const (
	codeEnd           opcode = iota // finish with the path text + rest
	codeRefuseHost                  // fail with ErrHost
	codeSegmentPrefix               // consume text if the rest starts with these whole segments
	codeTextPrefix                  // consume text if the rest starts with it
	codeStrip                       // consume a number of segments
	codeHostFromPath                // consume one segment and set the host to text + that segment
	codeSubstitute                  // match text + rest, and make the expanded template the base
	codeList                        // run the first rule of a list that matches text + rest
	codeTable                       // apply the prefix actions of a table to text + rest, and make the result the base
	codeLowerPath                   // make text + rest, in lower case, the base
	codeSetHost                     // set the host and port to text
	codeSetHostname                 // set the host name to text
	codeSetPort                     // set the port to text
	codeHostSuffix                  // replace the suffix text of the host name with newSuffix
	codeSetScheme                   // set the scheme to text
)

var codeNames = [...]string{
	codeEnd:           "end",
	codeRefuseHost:    "fail",
	codeSegmentPrefix: "trim",
	codeTextPrefix:    "text",
	codeStrip:         "strip",
	codeHostFromPath:  "host-from-path",
	codeSubstitute:    "regex",
	codeList:          "list",
	codeTable:         "table",
	codeLowerPath:     "lower",
	codeSetHost:       "host",
	codeSetHostname:   "hostname",
	codeSetPort:       "port",
	codeHostSuffix:    "host-suffix",
	codeSetScheme:     "scheme",
}

// The outcomes of an instruction, which are indices into inst.next.
const (
	onMiss       = iota // it did not match and consumed nothing
	onEmpty             // it matched, and the rest is empty
	onSlash             // it matched, and the rest starts with a slash
	onMidSegment        // it matched, and the rest starts inside a segment
	numOutcomes

	onMatch = onSlash // for instructions that can match in only one way

	onListedPrefix = onEmpty // for codeList, where onMatch stands for a pattern
)

// An inst is one instruction.
type inst struct {
	op   opcode
	rest restKind           // what the compiler knows about the rest at this point
	next [numOutcomes]int32 // for each outcome, an index into hookProgram.code
	text string             // the constant operand; see opcode

	// The other operands each belong to one kind of instruction.
	prefix    prefixOperands  // codeSegmentPrefix and codeTextPrefix
	end       endOperands     // codeEnd
	segments  int             // codeStrip
	newSuffix string          // codeHostSuffix
	sub       *substitution   // codeSubstitute
	list      *ruleList       // codeList
	table     *prefixTable    // codeTable
	pattern   patternOperands // the instructions that can build a new base

	// For each outcome, the Last rule that then ends the hook. A list finds out its own rule as it runs.
	endedBy [numOutcomes]lastRule
}

// patternOperands say what surrounds a pattern at one place in the code.
type patternOperands struct {
	longestPath int    // that can match, or 0 if there is no such bound
	source      string // as configured, for Program.String
	lead        string // the prefix that the following rules add, which saves a second copy
	stages      int    // the number of query stages before it
}

// prefixOperands say how a prefix is compared.
type prefixOperands struct {
	// A short prefix and the slash after it are compared in one step: the path
	// starts with them if load64(path, 0)&mask == bits. Otherwise mask is 0.
	bits, mask uint64
	fold       bool // ignore ASCII case
	needsSlash bool // the prefix does not match at the end of the path
}

// endOperands say how the new path is checked and reported, and how much of
// the query is rewritten.
type endOperands struct {
	check      dotCheck
	dotInText  bool            // text contains a dot-segment, plain or hidden
	isRebuilt  bool            // see pathForm
	skipStages int32           // how many query stages follow the rule that ended the hook
	spelled    escape.DotCount // by the prefix actions on the way here
}

// A dotCheck says where the new path could have a dot-segment that the request
// did not have.
type dotCheck uint8

const (
	noCheck    dotCheck = iota // nowhere
	checkJoint                 // in the segment where text and the rest meet
	checkAll                   // anywhere
)

// authorityInst returns the instruction for a step that sets the scheme or edits
// the host.
func authorityInst(s *step) inst {
	in := inst{text: s.args[0]}
	switch s.op {
	case OpSetHost:
		in.op = codeSetHost
	case OpSetHostname:
		in.op = codeSetHostname
	case OpSetPort:
		in.op = codeSetPort
	case OpReplaceHostSuffix:
		in.op, in.newSuffix = codeHostSuffix, s.args[1]
	case OpSetScheme:
		in.op = codeSetScheme
	}
	return in
}

// String lists the instructions of every hook, one per line, for debugging. The
// format may change.
func (p *Program) String() string {
	var b strings.Builder
	for _, h := range Hooks() {
		if p == nil || p.hooks[h.index()].touches == 0 {
			continue
		}
		hook := &p.hooks[h.index()]
		fmt.Fprintf(&b, "%v: %v\n", h, hook.touches)
		for pc := range hook.code {
			if hook.touches&^QueryChanged == 0 {
				break
			}
			in := &hook.code[pc]
			if in == hook.asterisk && in.op == codeEnd {
				continue // nothing to do at the path "*"
			}
			mark := " "
			switch in {
			case hook.start:
				mark = ">"
			case hook.asterisk:
				mark = "*"
			}
			fmt.Fprintf(&b, "%s%3d  %v\n", mark, pc, in)
		}
		for i := range hook.query {
			fmt.Fprintf(&b, "  query %v\n", &hook.query[i])
		}
	}
	return b.String()
}

// String returns the instruction's line in Program.String.
func (in *inst) String() string {
	var b strings.Builder
	if in.sub != nil && in.sub.from != nil {
		b.WriteString("template")
	} else {
		b.WriteString(codeNames[in.op])
	}
	arg := func(format string, args ...any) { fmt.Fprintf(&b, " "+format, args...) }
	switch in.op {
	case codeEnd:
		switch {
		case in.rest == noRest:
			arg("%q", in.text)
		case in.text == "":
			arg("rest")
		default:
			arg("%q + rest", in.text)
		}
		if in.end.check == checkJoint {
			arg("check-joint")
		} else if in.end.check == checkAll {
			arg("check-all")
		}
		if in.end.isRebuilt {
			arg("opaque")
		}
		if in.end.skipStages > 0 {
			arg("skip-query:%d", in.end.skipStages)
		}
		return b.String()
	case codeRefuseHost:
		return b.String()
	case codeStrip:
		arg("%d", in.segments)
		if in.rest == midSegmentRest {
			arg("from-word")
		}
	case codeSubstitute:
		arg("%q", in.pattern.source)
		if in.text != "" {
			arg("on %q", in.text)
		}
		if in.pattern.lead != "" {
			arg("lead %q", in.pattern.lead)
		}
	case codeList:
		arg("of %d on %q no:%d prefix:%d pattern:%d", in.list.size, in.text,
			in.next[onMiss], in.next[onListedPrefix], in.next[onMatch])
		return b.String()
	case codeTable:
		arg("of %d on %q", in.table.end-in.table.first, in.text)
		if in.table.hasLast {
			arg("no:%d last:%d", in.next[onMiss], in.next[onMatch])
			return b.String()
		}
	case codeHostSuffix:
		arg("%q %q", in.text, in.newSuffix)
	case codeHostFromPath:
		if in.rest == midSegmentRest {
			arg("%q + rest", in.text)
		}
	default:
		arg("%q", in.text)
	}
	if in.prefix.fold {
		arg("fold")
	}
	switch in.op {
	case codeSegmentPrefix, codeTextPrefix, codeStrip:
		arg("no:%d empty:%d slash:%d", in.next[onMiss], in.next[onEmpty], in.next[onSlash])
		if in.op == codeTextPrefix {
			arg("word:%d", in.next[onMidSegment])
		}
	case codeHostFromPath, codeSubstitute, codeLowerPath:
		arg("no:%d yes:%d", in.next[onMiss], in.next[onMatch])
	default:
		if in.next[onMiss] != in.next[onMatch] {
			arg("no:%d", in.next[onMiss])
		}
		b.WriteString(" -> " + strconv.Itoa(int(in.next[onMatch])))
	}
	return b.String()
}
