package rewrite

// What Options.Untrusted refuses. The budget for loading is in package regex.

// untrustedMaxLength is the default of Options.MaxLength for untrusted rules.
const untrustedMaxLength = 16 << 10

// checkUntrusted records an error for each way in which s could lead a request out of the host and
// the folder that the proxy has chosen for it.
func (p *preparer) checkUntrusted(s *step, h Hook) {
	// A rule at BeforeLocation chooses the route, and one at Forward sees the path of the proxy's target.
	if h != AfterLocation {
		p.failf("", "these rules may not run at the hook %v: write AfterLocation, which is the default", h)
	}
	if s.touches()&(HostChanged|SchemeChanged) != 0 {
		p.failf("", "these rules may change only the path and the query: to send visitors to another host, port or scheme, write a redirect")
	}
	// Apply refuses a dot-segment that a rewrite has made, unless the rule's own text spells it, as /..%2Fbank does.
	// So refusing such text here leaves no way to make one.
	if s.maySpell() {
		p.failf("", "the new path may have a segment of dots, such as ..%%2F or ..; which some servers read as the folder above: "+
			"write the path that is meant, without such a segment")
	}
}

// mayBuild reports whether the machine may put together a path of n bytes that prefix actions have
// changed. Only untrusted rules have a limit for that.
func (hook *hookProgram) mayBuild(n int) bool { return !hook.isUntrusted || n <= hook.maxLength }
