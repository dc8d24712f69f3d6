package rewrite

// Validate returns the error that Compile would return, usually at a fraction of the cost. It compiles
// no regular expression, and it builds a program only if the rules are so many or so long that
// the program might exceed the size limits. It does parse expressions, which can take seconds for
// hostile ones; see [Compile].
func Validate(rules []Rule, opts *Options) error {
	p := newPreparer(opts)
	p.validateOnly = true
	if len(rules) > p.opts.maxRegexps() || mayBeTooLarge(rules) {
		_, err := p.compile(rules)
		return err
	}
	p.checksOnly = true
	for i := range rules {
		p.prepare(i, &rules[i])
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
