package rewrite

// Compiling one hook: its steps are simplified, a constant scheme and host are
// set aside, and the remainder is fused.

import (
	"slices"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
)

// compile compiles hook.steps. If they exceed a limit, it returns the step at
// which that happened.
func (hook *hookProgram) compile(p *preparer) (offender *step, err error) {
	for i := range hook.steps {
		s := &hook.steps[i]
		hook.touches |= s.touches()
		hook.spellsDots = hook.spellsDots || s.maySpell()
		if s.sub != nil {
			hook.hasPatterns = true
			hook.patternsUseQuery = hook.patternsUseQuery || s.sub.usesQuery()
		}
	}
	if hook.touches == 0 {
		return nil, nil
	}
	offender, err = hook.buildWithinLimits(p.opts.maxRegexps(), p.minTable)
	if err != nil || p.validateOnly {
		return offender, err
	}
	hook.listsExpressions = slices.ContainsFunc(hook.steps, func(s step) bool { return s.listed && s.engine() != nil })
	hook.leadingList = hook.hasLeadingList()
	hook.budget = automata.NewBudget(regex.Limits(p.opts.Regexp), p.opts.maxRegexps())
	offender, err = hook.compileExpressions(p.opts.maxRegexps(), p.pricer.Cache)
	// Without a machine there is no pattern, and hoistAuthority has set the authority. Shortcuts keep
	// no account of what they spend.
	if err == nil && hook.needsMachine && !hook.listsExpressions {
		hook.shortcut, hook.authority = findShortcut(hook)
	}
	return offender, err
}

// buildWithinLimits builds a hook with as many steps in its lists as possible. A hook at the limits
// of its lists can still run a few expressions one by one, so it tries ever narrower choices of
// steps. If none fits, the error is that of the widest.
func (hook *hookProgram) buildWithinLimits(maxRegexps, minTable int) (offender *step, err error) {
	for _, listable := range []func(*step) bool{(*step).canBeListed, (*step).isListedByExactText, (*step).isListedPrefixOrTemplate} {
		at, failure := hook.index(listable, maxRegexps)
		if failure == nil {
			at, failure = hook.buildCode(minTable)
		}
		if failure == errTooComplex { // the prefix actions may be what multiplies the code
			at, failure = hook.buildCode(1)
		}
		if failure == nil {
			return nil, nil
		}
		if err == nil {
			offender, err = at, failure
		}
		if hook.lists == nil && failure != errListsTooLong {
			break // a narrower choice would change nothing
		}
	}
	return offender, err
}

// index makes lists of the steps that listable accepts, and checks the limits.
func (hook *hookProgram) index(listable func(*step) bool, maxRegexps int) (offender *step, err error) {
	for i := range hook.steps {
		hook.steps[i].listed = false
	}
	hook.lists, offender, err = findLists(hook.steps, listable)
	if err != nil {
		return offender, err
	}
	return checkLimits(hook.steps, hook.lists, maxRegexps)
}

// buildCode compiles the query actions and the instructions of a hook whose lists are known. At least minTable
// prefix actions in a row become a table.
func (hook *hookProgram) buildCode(minTable int) (offender *step, err error) {
	hook.tables = findTables(hook.steps, minTable)
	hook.query = compileQuery(hook.steps)
	hook.code = make([]inst, 0, 5) // enough for one prefix
	steps := slices.Clone(hook.steps)
	simplify(steps)
	hook.needsMachine = !hook.hoistAuthority(steps)
	first, at := hook.fuse(steps)
	if at >= 0 {
		return &hook.steps[at], errTooComplex
	}
	forAsterisk := slices.DeleteFunc(append(steps[:0], hook.steps...), func(s step) bool {
		return opInfo[s.action.op].touches&(PathChanged|QueryChanged) != 0
	})
	simplify(forAsterisk)
	asterisk, at := hook.fuse(forAsterisk)
	if at >= 0 {
		return &forAsterisk[at], errTooComplex
	}
	hook.start, hook.asterisk = &hook.code[first.pc], &hook.code[asterisk.pc]
	hook.endedAtStart, hook.endedAtAsterisk = first.endedBy, asterisk.endedBy
	return nil, nil
}

// checkLimits checks the limits that do not depend on fusion.
func checkLimits(steps []step, lists map[int]*ruleList, maxRegexps int) (offender *step, err error) {
	var regexps, templates, added, passes int
	afterLast, ofKind := false, [numOps]int{}
	for i := range steps {
		s := &steps[i]
		afterLast = afterLast || s.last
		if afterLast && s.touches() == QueryChanged {
			passes, afterLast = passes+1, false
			if passes > maxPasses {
				return s, errTooManyPasses
			}
		}
		crowdedTemplate := s
		switch {
		case s.listed:
			if l := lists[i]; l != nil {
				templates, crowdedTemplate = templates+l.templates.tests, &steps[max(l.templates.step, i)]
			}
		case s.isCheapFixedAddress():
		case s.sub != nil && (s.op == OpRewritePath || s.op == OpReplacePathRegex):
			regexps++
		case s.sub != nil:
			templates++
		case s.op == OpAddQuery || s.op == OpSetQuery || s.op == OpDefaultQuery:
			added += len(s.args[0]) + len(s.args[1])
		}
		if !s.op.has(uncounted) {
			ofKind[s.op]++
		}
		switch {
		case regexps > maxRegexps:
			return s, tooManyRegexps(maxRegexps)
		case templates > maxTemplates:
			return crowdedTemplate, errTooManyTemplates
		case ofKind[s.op] > maxOfAKind:
			return s, errTooManyOfAKind
		case added > maxText:
			return s, errAddsTooMuch
		}
	}
	return nil, nil
}

// isCheapFixedAddress reports whether s is a pattern for a few fixed paths whose cost does not grow
// with the request. One that uses the query may read or copy all of it, which is harmless only if
// it happens once, when the rule ends the hook.
func (s *step) isCheapFixedAddress() bool {
	return s.sub != nil && s.sub.longestPath() > 0 && !s.sub.url.hasConditions() && (s.last || !s.sub.usesQuery())
}

// hoistAuthority reports whether the steps can run without a machine. If so, it
// moves the scheme and host that they set, which are then constants, into
// hook.authority.
func (hook *hookProgram) hoistAuthority(steps []step) bool {
	var hoisted []*step
	scheme, host, mayEnd := "", "", false
	for i := range steps {
		s := &steps[i]
		mayEnd = mayEnd || s.last
		if mayEnd && s.touches()&^PathChanged != 0 || s.listed || s.tabled {
			return false // whether it runs can depend on the request, or it is in a list or a table
		}
		if !s.op.has(noMachine) {
			return false
		}
		switch s.op {
		case OpSetHost:
			host = s.args[0]
			hoisted = append(hoisted, s)
		case OpSetScheme:
			scheme = s.args[0]
			hoisted = append(hoisted, s)
		}
	}
	for _, s := range hoisted {
		s.op = 0
	}
	hook.authority = authority{scheme, host}
	return true
}

// fuse compiles steps and returns the edge to their first instruction. over is
// the index of the step that exceeded a limit, or -1.
func (hook *hookProgram) fuse(steps []step) (first edge, over int) {
	f := fuser{hook: hook, steps: steps, memo: map[position]edge{}, codeLimit: len(hook.code) + maxCode, overflow: -1}
	return f.compileFrom(position{form: pathForm{rest: slashRest}}), f.overflow
}

// simplify merges and removes steps without changing their effect. A removed
// step stays in the slice with op 0, so that indices remain valid.
func simplify(steps []step) {
	joinHosts(steps)
	dropDead(steps)
}

// joinHosts merges a step that sets the host name and a later SetPort into one
// SetHost. It skips ports 80 and 443, whose effect depends on the scheme.
func joinHosts(steps []step) {
	named := -1 // the step that decides the name
	for i := range steps {
		if i > 0 && steps[i-1].last {
			named = -1 // the hook may end between the two
		}
		switch s := &steps[i]; s.op {
		case OpSetHost, OpSetHostname:
			named = i
		case OpSetPort:
			port := s.args[0]
			if named < 0 || port == "80" || port == "443" {
				continue
			}
			host, _ := hostname.Split(steps[named].args[0])
			if port != "" {
				host += ":" + port
			}
			steps[named].op = 0
			s.op, s.args, named = OpSetHost, []string{host}, i
		default:
			if s.op.mayReadHost() {
				named = -1
			}
		}
	}
}

// dropDead removes steps whose result a later step overwrites, unless they can
// fail or have another effect.
func dropDead(steps []step) {
	host, path := false, false // whether a later step overwrites them
	for i := len(steps) - 1; i >= 0; i-- {
		s := &steps[i]
		if s.last {
			host, path = false, false // the later steps may not run
		}
		if s.spelled().Any() {
			path = false // the final check has to know whether it has matched
		}
		dead := false
		switch {
		case s.op == OpSetHost:
			dead, host = host, true
		case s.op == OpSetHostname, s.op == OpSetPort:
			dead = host
		case s.op == OpSetPath:
			dead, path = path, true
		case s.op.has(removable) && !s.tabled: // a table can refuse a request
			dead = path
		case s.op == OpHostFromPathPrefix: // it does not read the host that it replaces
			path = false
		default:
			host = host && !s.op.mayReadHost()
			path = path && s.touches()&PathChanged == 0
		}
		if dead {
			s.op = 0
		}
	}
}

// mayReadHost reports whether an action may depend on the host that the earlier ones have left.
func (op Op) mayReadHost() bool { return opInfo[op].touches&HostChanged != 0 || op == OpRewriteURL }
