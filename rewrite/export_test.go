package rewrite

// CompileWithTables is Compile, with a table for each series of at least shortest prefix actions.
func CompileWithTables(rules []Rule, shortest int) (*Program, error) {
	p := newPreparer(nil)
	p.minTable = shortest
	return p.compile(rules)
}
