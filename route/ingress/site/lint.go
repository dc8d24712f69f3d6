package site

// This file passes on what the Lint methods of packages rewrite and route find, and notes the rules
// that may match more or less than was meant.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
)

// A linter turns findings into notes.
type linter struct {
	*review
	opts     *rewrite.Options
	findings map[*rewrite.Program]programFindings // entries share programs
}

// programFindings is what there is to say about a program, whatever its route.
type programFindings struct {
	lint  rewrite.RuleErrors
	scope inspect.Scope
}

func newLinter(v *review) *linter {
	l := &linter{review: v, findings: make(map[*rewrite.Program]programFindings)}
	if v.cluster != nil {
		l.opts = v.cluster.Rewrite
	}
	return l
}

func (l *linter) noteRoute(e *ingress.Entry, index int, finding *route.RouteError) {
	if !advice.Concerns(e, finding) {
		return
	}
	key := strings.ToLower(strings.TrimPrefix(finding.Field, "Pattern."))
	if strings.HasPrefix(finding.Field, "When.") {
		list, _, _ := strings.Cut(finding.Field, "[")
		key = strings.ToLower(list)
		if advice.FromManifest(e) {
			key = "" // each dialect has its own place for conditions
		}
	}
	l.note(index, ingress.Problem{
		Code: ingress.CodeRouteNeverMatches, Origin: rewrite.Origin{Key: key}, Detail: advice.For(e, finding.Err), Err: finding,
	})
}

// check adds the notes about the rules and the redirect of r, whose entry has the given index.
func (l *linter) check(r *Route, index int) {
	l.checkRules(r, index)
	if finding := advice.OnRedirect(r.Entry); finding != nil {
		l.note(index, ingress.Problem{Code: ingress.CodeRuleNeverMatches, Origin: rewrite.Origin{Key: "redirect"}, Detail: finding.Error(), Err: finding})
	}
}

func (l *linter) checkRules(r *Route, index int) {
	l.checkProgram(r.Entry, index, r.Compiled.Program, func() string { return "rules" })
	for i, program := range r.Compiled.Forward {
		l.checkProgram(r.Entry, index, program, func() string { return fmt.Sprintf("backends[%d].forward_rules", i) })
	}
	// A Redirector hides its program. Most only set the scheme and port, and need no second one.
	if to := r.Entry.Redirect; to != nil && slices.ContainsFunc(to.Rules, mayHaveFinding) {
		program, _ := rewrite.Compile(to.Rules, l.opts) // Build has accepted them
		l.checkProgram(r.Entry, index, program, func() string { return "redirect.rules" })
		delete(l.findings, program) // no other entry has it
	}
}

// checkProgram adds the notes about one program of e. key returns where e has its rules.
func (l *linter) checkProgram(e *ingress.Entry, index int, program *rewrite.Program, key func() string) {
	report := func(code ingress.Code, finding *rewrite.RuleError) {
		p := ingress.Problem{Code: code, Origin: finding.Origin, Detail: advice.For(e, finding.Err), Err: finding}
		if finding.Origin == (rewrite.Origin{}) {
			p.Detail = fmt.Sprintf("%s[%d]: %v: %s", key(), finding.Index, finding.Op, p.Detail)
		}
		l.note(index, p)
	}
	findings := l.findingsOf(program)
	for _, finding := range findings.lint {
		report(advice.CodeOf(finding), finding)
	}
	for _, finding := range findings.scope.AnyPath {
		if e.Pattern.Type != route.Exact { // or the route has only one path
			report(ingress.CodeRuleScope, finding.(*rewrite.RuleError))
		}
	}
	for _, host := range findings.scope.Hosts {
		if l.matchesDeeperNames(e.Pattern, host.Labels) {
			report(ingress.CodeRuleScope, host.Skips.(*rewrite.RuleError))
		}
	}
}

// matchesDeeperNames reports whether p has a wildcard that matches subdomains of a rule's host,
// whose labels have "*" for a parameter.
func (l *linter) matchesDeeperNames(p route.Pattern, rule []string) bool {
	suffix, isWildcard := strings.CutPrefix(p.Canonical().Host, "*.")
	if !isWildcard {
		return false
	}
	fixed := strings.Split(suffix, ".")
	for i := 1; i <= min(len(fixed), len(rule)); i++ {
		if label := rule[len(rule)-i]; label != "*" && label != fixed[len(fixed)-i] {
			return false
		}
	}
	return l.anyDepth() || len(fixed)+1 > len(rule)
}

func mayHaveFinding(r rewrite.Rule) bool {
	switch r.Action.Op() {
	case rewrite.OpSetScheme, rewrite.OpSetPort:
		return false
	case rewrite.OpSetHost, rewrite.OpSetHostname:
		note, _ := slip.Host.Leftover(r.Action.Args()[0], strconv.Quote)
		return note != nil
	}
	return true
}

func (l *linter) findingsOf(program *rewrite.Program) programFindings {
	findings, known := l.findings[program]
	if !known && program != nil {
		findings = programFindings{program.Lint(), inrewrite.Scope(program)}
		l.findings[program] = findings
	}
	return findings
}
