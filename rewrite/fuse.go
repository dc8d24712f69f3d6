package rewrite

// Fusion compiles a chain of path actions so that the path is copied only once.
//
// Prefix actions only remove text from the front of a path and put other text there. After
// any number of them, the path is therefore some text that is known at compile time,
// followed by a suffix of the request's path. These files call the first part the
// constant and the second the rest.
//
// The fuser runs the chain at compile time on such pairs. An action that looks only at the
// constant needs no instruction. One that has to look at the rest becomes a branch, and the
// remaining actions are compiled once for each outcome.
//
// For example, AddPathPrefix("/a") makes the constant "/a", with the whole path as the rest.
// A following TrimPathPrefix("/a/b") finds "/a" in the constant, so only "/b" is tested at
// run time. If it is there, the new path is what follows it. Otherwise it is "/a" and the
// request's path.
//
// A regular expression or path template builds a new string, which then takes the place of
// the request's path. Whichever string the rest is a suffix of is called the base.

import (
	"fmt"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A restKind is what is known at compile time about how the rest begins.
type restKind uint8

const (
	noRest         restKind = iota // the constant is the whole path
	slashRest                      // the rest starts with a slash
	midSegmentRest                 // the rest starts with another byte
)

// A pathForm describes the path between two actions as a constant followed by
// the rest.
type pathForm struct {
	text      string // the constant
	rest      restKind
	isRebuilt bool // by SetPath, LowerPath or a pattern, so that more than a prefix has changed
}

// Limits on what one hook may compile to.
const (
	maxCode      = 1 << 13 // instructions
	maxText      = 8 << 20 // bytes of constant paths, and separately of added query parameters
	maxTemplates = 64      // each can copy the whole path of one request
	maxOfAKind   = 64      // of an action that reads the whole query or path; see uncounted
	maxPasses    = 64      // groups of query actions that follow a Last; each can copy the whole query
)

// A fuser compiles the steps of one hook.
type fuser struct {
	hook  *hookProgram
	steps []step

	memo      map[position]edge
	codeLimit int // for len(hook.code); each entry point may add maxCode
	textBytes int // the size of the constants at all positions so far, which also bounds the work
	overflow  int // the step at which a bound was exceeded; otherwise -1
}

// A position is a point in the chain, with what is known about the path there. Branches that
// reach equal positions share the code from there on.
type position struct {
	step       int // the next step
	arg        int // the next of its prefixes to try
	form       pathForm
	spelled    escape.DotCount // by the prefix actions that have matched so far
	skipStages int32           // how many groups of query actions a Last rule has cut off
	endedBy    lastRule        // the rule that has led to the end of the chain
}

// An edge leads to an instruction. It, and not the final instruction, says which Last rule has matched
// on the way, because many rules can share one final instruction.
type edge struct {
	pc      int32
	endedBy lastRule
}

// emit appends an instruction for a step and returns its index.
func (f *fuser) emit(in inst, step int) int32 {
	if len(f.hook.code) >= f.codeLimit {
		f.overflowAt(step)
		return 0
	}
	f.hook.code = append(f.hook.code, in)
	return int32(len(f.hook.code) - 1)
}

func (f *fuser) overflowAt(step int) {
	if f.overflow < 0 {
		f.overflow = min(step, len(f.steps)-1)
	}
}

// compileFrom compiles the chain from p on and returns the edge to its first
// instruction. It loops over steps that need no code, because recursion over
// them would be unbounded.
func (f *fuser) compileFrom(p position) edge {
	passed := make([]position, 0, 4) // the steps between them need no code, so they share it
	for {
		to, known := f.memo[p]
		if p.endedBy != 0 {
			to.endedBy, p.endedBy = p.endedBy, 0
			to.pc = f.compileFrom(p).pc
		} else if !known {
			f.textBytes += len(p.form.text)
			if f.textBytes > maxText {
				f.overflowAt(p.step)
			}
			if f.overflow >= 0 {
				return edge{}
			}
			passed = append(passed, p)
			to.pc, p = f.compileStep(p)
			if to.pc == noCode {
				continue
			}
		}
		for _, p := range passed {
			f.memo[p] = to
		}
		return to
	}
}

// noCode is returned in place of an instruction index if a step was resolved at
// compile time.
const noCode = -1

// compileStep compiles the step at p. If the step needs an instruction, it
// compiles the remaining chain too and returns the index of that instruction.
// Otherwise it returns noCode and the position after the step.
func (f *fuser) compileStep(p position) (pc int32, next position) {
	if p.step == len(f.steps) {
		in := f.end(p.form)
		in.end.skipStages, in.end.spelled = p.skipStages, p.spelled
		return f.emit(in, p.step), p
	}
	if f.steps[p.step].listed {
		return f.list(f.hook.lists[p.step], p), p
	}
	if f.steps[p.step].tabled {
		return f.table(f.hook.tableOf(p.step), p), p
	}
	switch s := &f.steps[p.step]; s.op {
	case OpSetHost, OpSetHostname, OpSetPort, OpSetScheme:
		return f.emitThen(authorityInst(s), p, f.matched(p, p.form)), p
	case OpReplaceHostSuffix:
		return f.test(authorityInst(s), p, f.matched(p, p.form)), p
	case OpSetPath:
		return noCode, f.matched(p, pathForm{s.args[0], noRest, true})
	case OpAddPathPrefix:
		return noCode, f.matched(p, pathForm{s.args[0] + p.form.text, p.form.rest, p.form.isRebuilt})
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		return f.prefix(s, p)
	case OpStripPathSegments:
		return f.strip(s, p)
	case OpHostFromPathPrefix:
		return f.hostFromPath(p)
	case OpRewritePath, OpReplacePathRegex, OpRewritePathTemplate, OpRewriteURL:
		return f.substitute(s, p), p
	case OpLowerPath:
		return f.lowerPath(p), p
	}
	return noCode, p.missed() // a query action or a removed step
}

// matched returns the position after the step at p has matched and produced form.
// After a rule made with Last, that is the end of the chain.
func (f *fuser) matched(p position, form pathForm) position {
	s := &f.steps[p.step]
	next := position{step: p.step + 1, form: form, spelled: p.spelled}
	if f.hook.spellsDots && !s.listed { // the machine finds out which rule of a list has matched
		next.spelled = next.spelled.Plus(s.spelled())
	}
	if s.last {
		next.step, next.endedBy = len(f.steps), s.asLastRule()
		next.skipStages = f.stagesAfter(p.step)
	}
	return next
}

// stagesBefore returns the number of query stages that come before a step.
func (f *fuser) stagesBefore(step int) int {
	stages := f.hook.query
	return sort.Search(len(stages), func(i int) bool { return stages[i].firstStep > step })
}

// stagesAfter returns the number of query stages that are cut off if a step ends the hook.
func (f *fuser) stagesAfter(step int) int32 { return int32(len(f.hook.query) - f.stagesBefore(step)) }

// missed returns the position after the step at p has left the path alone.
func (p position) missed() position {
	return position{step: p.step + 1, form: p.form, spelled: p.spelled}
}

// emitThen emits an instruction for the step at p that is always followed by next.
func (f *fuser) emitThen(in inst, p, next position) int32 {
	return f.branch(in, p.step, [numOutcomes]position{next, next, next, next})
}

// branch emits an instruction and compiles the remaining chain for each of its
// outcomes.
func (f *fuser) branch(in inst, step int, to [numOutcomes]position) int32 {
	pc := f.emit(in, step)
	for i, p := range to {
		at := f.compileFrom(p)
		if f.overflow >= 0 {
			return 0
		}
		f.hook.code[pc].next[i], f.hook.code[pc].endedBy[i] = at.pc, at.endedBy
	}
	return pc
}

// test is branch for an instruction that either matches or changes nothing.
func (f *fuser) test(in inst, p, matched position) int32 {
	missed := p.missed()
	to := [numOutcomes]position{missed, missed, missed, missed}
	to[onMatch] = matched
	return f.branch(in, p.step, to)
}

// strip compiles StripPathSegments.
func (f *fuser) strip(s *step, p position) (pc int32, next position) {
	text, rest := p.form.text, p.form.rest
	at, n := 0, s.segments()
	for ; n > 0 && at < len(text); n-- {
		if text[at:] == "/" && rest == noRest {
			return noCode, p.missed() // fewer segments
		}
		end := strings.IndexByte(text[at+1:], '/')
		if end < 0 && rest == midSegmentRest {
			return f.stripRest(n, p), p
		}
		if end < 0 {
			at = len(text)
		} else {
			at += 1 + end
		}
	}
	if n > 0 {
		if rest == noRest {
			return noCode, p.missed()
		}
		return f.stripRest(n, p), p
	}
	text = text[at:]
	if text == "" && rest == noRest {
		text = "/"
	}
	return noCode, f.matched(p, pathForm{text, rest, p.form.isRebuilt})
}

// stripRest emits an instruction that removes n segments from the rest, because the constant
// has too few.
func (f *fuser) stripRest(n int, p position) int32 {
	return f.branch(inst{op: codeStrip, rest: p.form.rest, segments: n}, p.step, [numOutcomes]position{
		onMiss:       p.missed(),
		onEmpty:      f.matched(p, pathForm{"/", noRest, p.form.isRebuilt}),
		onSlash:      f.matched(p, pathForm{"", slashRest, p.form.isRebuilt}),
		onMidSegment: p.missed(),
	})
}

// hostFromPath compiles HostFromPathPrefix.
func (f *fuser) hostFromPath(p position) (pc int32, next position) {
	text, rest := p.form.text, p.form.rest
	if text != "" {
		host, end := text[1:], strings.IndexByte(text[1:], '/')
		if end < 0 && rest == slashRest {
			end = len(host)
		}
		if end >= 0 {
			host = host[:end]
			if !hostAllowed(host, f.hook.allowedHosts) {
				return f.emit(inst{op: codeRefuseHost}, p.step), p
			}
			next = f.matched(p, pathForm{text[1+end:], rest, p.form.isRebuilt})
			return f.emitThen(inst{op: codeSetHost, text: host}, p, next), p
		}
		if rest == noRest {
			return noCode, p.missed()
		}
	}
	found := f.matched(p, pathForm{"", slashRest, p.form.isRebuilt})
	in := inst{op: codeHostFromPath, rest: rest}
	if text != "" {
		in.text = text[1:]
	}
	return f.test(in, p, found), p
}

// substitute compiles a regular expression or a path template. After a match, the
// constant is empty and the rest is the whole string that it has built.
func (f *fuser) substitute(s *step, p position) int32 {
	in := inst{op: codeSubstitute, text: p.form.text, rest: p.form.rest, sub: s.sub}
	in.pattern = patternOperands{source: s.action.args[0], stages: f.stagesBefore(p.step), longestPath: s.sub.longestPath()}
	var matched position
	in.pattern.lead, matched = f.takeAddedPrefixes(f.matched(p, rebased))
	return f.test(in, p, matched)
}

// rebased is the form of a path that an action has built anew.
var rebased = pathForm{"", slashRest, true}

// lowerPath compiles LowerPath. The action always matches, but its instruction reports a miss
// for a path in lower case, which then need not be copied.
func (f *fuser) lowerPath(p position) int32 {
	in := inst{op: codeLowerPath, text: p.form.text, rest: p.form.rest}
	same := f.matched(p, p.form)
	to := [numOutcomes]position{same, same, same, same}
	to[onMatch] = f.matched(p, rebased)
	return f.branch(in, p.step, to)
}

// takeAddedPrefixes returns what the AddPathPrefix steps at p add together, and
// the position after them.
func (f *fuser) takeAddedPrefixes(p position) (prefix string, next position) {
	for f.overflow < 0 && p.step < len(f.steps) && f.steps[p.step].op == OpAddPathPrefix {
		prefix = f.steps[p.step].args[0] + prefix
		f.textBytes += len(prefix)
		if f.textBytes > maxText {
			f.overflowAt(p.step)
		}
		p = f.matched(p, p.form)
	}
	return prefix, p
}

// end returns the final instruction for a path of the given form, with the
// cheapest check for new dot-segments that is sufficient.
func (f *fuser) end(at pathForm) inst {
	in := inst{op: codeEnd, text: at.text, rest: at.rest, end: endOperands{isRebuilt: at.isRebuilt}}
	switch {
	case escape.CountDots(at.text).Any():
		in.end.dotInText, in.end.check = true, checkAll
	case at.isRebuilt && at.rest != noRest:
		in.end.check = checkAll
	case at.rest == midSegmentRest && escape.CountDots(at.text, ".").Any(): // the text ends with a separator, as in /a%2F
		in.end.check = checkJoint
	}
	return in
}

func tooManyRegexps(most int) error {
	return fmt.Errorf("more than %d regular expressions at this hook that one request may be compared with: "+
		"put them in lists of %d or more consecutive Last rules, which do not count, or raise Options.MaxRegexps; "+
		"a rule without a prefix, template or expression ends a list, and a hook can have %d lists", most, minList, maxLists)
}

var (
	errTooManyTemplates = fmt.Errorf("more than %d path templates at this hook that one request may be compared with: "+
		"make them consecutive Last rules that differ in their literal segments, or in the first or last text of a segment, or use routes to choose among them", maxTemplates)
	errTooManyPasses  = fmt.Errorf("query actions and Last rules alternate more than %d times at this hook: put the query actions together", maxPasses)
	errTooManyOfAKind = fmt.Errorf("more than %d actions of this kind at this hook: write fewer, or use routes to choose among them", maxOfAKind)
	errAddsTooMuch    = fmt.Errorf("the query parameters added at this hook exceed %d bytes: add fewer or shorter ones", maxText)
)

// errTooComplex has no figures, because maxCode and maxText count what fusion makes, and not what the user has written.
var errTooComplex = fmt.Errorf("the actions of this hook are too many or too long to compile, counting each new path again at every later rule "+
	"that it can reach: write fewer or shorter actions, divide them among routes, write the actions that trim or replace a prefix "+
	"one after the other if their order allows that, or put Last rules together in at most %d lists", maxLists)
