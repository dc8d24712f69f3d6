package rewrite

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/match/regex"
)

// Compile, which prepares the rules and then compiles each hook.

// Compile validates rules and compiles them into a Program. Within a hook, rules run by
// Rule.Order and then in slice order. The arguments are not retained, and a nil opts uses safe
// defaults.
//
// If rules are invalid, or exceed the [limits] that bound the work for a request, the error is
// a [RuleErrors] that lists every problem. If they exceed the budget for loading that [RegexpLimits] describes,
// the list ends with the rule at which they do. For the rules of customers, set [Options].Untrusted.
//
// # Limits of a hook
//
// A hook can have [Options].MaxRegexps regular expressions, and 64 templates that one request may be
// compared with; see [Last] for long lists. Two kinds of either are so cheap that they do not count:
//
//   - Those that only replace a prefix, such as ^/old/(.*?)$ with /new/$1.
//   - Those that match at most 16 fixed paths, such as (?i)^/old/?$. Such a rule does count if it also
//     matches a host or a query, or if it writes a query and is not wrapped in Last.
//
// Eight or more actions in a row that trim or replace a prefix form an indexed table, which can have any length,
// and in which some may have Last. In a hook that would otherwise exceed the limits below, fewer do too. A request is refused with
// [ErrTooLong] if the paths that the rules of tables match add up to 64 MiB, as when 32 rules match one after the other
// on a path of 2 MiB, or 8,000 on one of 8 KB. An [Inverse] does not map a URL that would be refused.
//
// In general, a hook can compile to 8,192 instructions, and to 8 MiB of constants, each of which counts
// again at every later rule that it can reach. It can have 64 groups of query actions between Last rules.
// To get past these limits, divide the rules among routes. A template of
// [RewriteURL] can have 32 query parameters.
//
// [limits]: https://github.com/readdress/readdress/blob/main/docs/reliability.md#rules-and-routes
func Compile(rules []Rule, opts *Options) (*Program, error) {
	p := newPreparer(opts)
	return p.compile(rules)
}

func (p *preparer) compile(rules []Rule) (*Program, error) {
	p.pricer.Cache = regex.NewCacheOfLong()
	if i := firstOfFarTooMany(rules); i >= 0 {
		s := p.prepare(i, &rules[i])
		return nil, append(p.errs, s.ruleError(errListsTooLong))
	}
	steps := make([]step, 0, len(rules))
	for i := range rules {
		steps = append(steps, p.prepare(i, &rules[i]))
		if p.pricer.HasRefused() {
			break
		}
		if p.countEngine(&steps[i], rules[i].Hook) > maxListText {
			p.errs = append(p.errs, steps[i].ruleError(errListsTooLong))
			break
		}
	}
	if err := p.errs.err(); err != nil {
		return nil, err
	}
	slices.SortStableFunc(steps, func(a, b step) int {
		x, y := &rules[a.rule], &rules[b.rule]
		return cmp.Or(cmp.Compare(x.Hook.index(), y.Hook.index()), cmp.Compare(x.Order, y.Order))
	})

	prog := &Program{maxLength: p.opts.maxLength()}
	for _, h := range Hooks() {
		hook := &prog.hooks[h.index()]
		hook.program, hook.allowedHosts, hook.maxLength = prog, p.allowedHosts, prog.MaxLength()
		hook.alone.hook, hook.name = hook, h
		hook.isUntrusted = p.opts.Untrusted
		n := 0
		for n < len(steps) && rules[steps[n].rule].Hook == h {
			n++
		}
		hook.steps, steps = steps[:n:n], steps[n:]
	}
	prog.markWrittenNames()
	prog.mayMislead = prog.mayMisleadLocations()
	for i := range prog.hooks {
		hook := &prog.hooks[i]
		offender, err := hook.compile(p)
		if err != nil {
			p.errs = append(p.errs, offender.ruleError(err))
		}
	}
	if err := p.errs.err(); err != nil {
		return nil, err
	}
	return prog, nil
}

// firstOfFarTooMany counts the Last rules that change the path, which saves parsing them if a hook has more than
// its lists and its instructions could hold. It then returns the index of the first beyond maxListed, or else -1.
func firstOfFarTooMany(rules []Rule) int {
	var count, firstBeyond [numHooks]int
	for i := range rules {
		r := &rules[i]
		op := r.Action.Inner().op
		changesPath := op < numOps && opInfo[op].touches&PathChanged != 0
		if r.Action.op != OpLast || !changesPath || !r.Hook.Valid() {
			continue
		}
		h := r.Hook.index()
		count[h]++
		if count[h] == maxListed+1 {
			firstBeyond[h] = i
		}
		if count[h] > maxListed+maxCode {
			return firstBeyond[h]
		}
	}
	return -1
}

// countEngine adds a Last expression to the size of its hook's lists, and returns that size. It lets
// Compile refuse far too many expressions without parsing them all. As many as may stand outside
// the lists are left out.
func (p *preparer) countEngine(s *step, h Hook) int {
	if !s.last || s.engine() == nil || !h.Valid() {
		return 0
	}
	total := &p.engines[h.index()]
	total.count++
	if total.count > defaultMaxRegexps {
		total.bytes += s.listedBytes()
	}
	return total.bytes
}

// MustCompile is like [Compile] but panics on error.
func MustCompile(rules []Rule, opts *Options) *Program {
	p, err := Compile(rules, opts)
	if err != nil {
		panic(err)
	}
	return p
}

// Validate returns the error that Compile would return, usually at a fraction of the cost. It compiles
// no regular expression, and it builds a program only if the rules are so many or so long that
// the program might exceed the size limits.
func Validate(rules []Rule, opts *Options) error {
	p := newPreparer(opts)
	p.validateOnly = true
	if len(rules) > p.opts.maxRegexps() || mayBeTooLarge(rules) {
		_, err := p.compile(rules)
		return err
	}
	p.checksOnly = !p.opts.Untrusted // checkUntrusted reads the steps
	for i := range rules {
		p.prepare(i, &rules[i])
		if p.pricer.HasRefused() {
			break
		}
	}
	return p.errs.err()
}

// mayBeTooLarge reports whether rules could exceed a bound of the fuser. It
// assumes the worst: that every parameter of a path action adds three branches,
// that no two branches share code, and that every byte is escaped.
func mayBeTooLarge(rules []Rule) bool {
	if len(rules) > min(maxOfAKind, maxTemplates, maxPasses) {
		return true
	}
	var branches, length, text int64 = 1, 1, 1
	for i := range rules {
		a := rules[i].Action.Inner()
		if rules[i].Action.op == OpLast {
			branches *= 2 // the hook ends here or goes on
		}
		if a.op < numOps && opInfo[a.op].touches&PathChanged != 0 {
			branches *= 1 + 3*int64(max(len(a.args), 1))
		}
		length += 1 + int64(len(a.args))
		for _, arg := range a.args {
			text += 1 + 3*int64(len(arg))
		}
		// One more branch is the code for the path "*".
		if places := (branches + 1) * length; places > maxCode || places*text > maxText {
			return true
		}
	}
	return false
}

// ValidateMappings returns the error that CompileMappings would return, without
// compiling a regular expression.
func ValidateMappings(list []Mapping, opts *Options) error {
	c := mappingCompiler{validateOnly: true}
	_, err := c.compileAll(list, opts)
	return err
}
