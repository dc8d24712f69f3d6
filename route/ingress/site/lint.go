package site

// This file passes on what the Lint methods of packages rewrite and route find.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
)

// A linter turns findings into notes.
type linter struct {
	opts     *rewrite.Options
	findings map[*rewrite.Program]rewrite.RuleErrors // entries share programs
	reported map[noteKey]bool
	notes    []ingress.Problem
}

// A noteKey is the same for the entries that a dialect makes of one path.
type noteKey struct {
	path   ingress.Source
	detail string
}

// lint returns the notes about s. indexes has the index of each route's entry.
func (s *Site) lint(indexes []int, c *ingress.Cluster) []ingress.Problem {
	l := linter{findings: make(map[*rewrite.Program]rewrite.RuleErrors), reported: make(map[noteKey]bool)}
	if c != nil {
		l.opts = c.Rewrite
	}
	ofRoutes := s.table.Lint()
	for i, r := range s.routes {
		for ; len(ofRoutes) > 0 && ofRoutes[0].Index == i; ofRoutes = ofRoutes[1:] {
			finding := ofRoutes[0]
			l.note(r.Entry, indexes[i], ingress.Problem{Code: ingress.CodeRouteNeverMatches, Origin: rewrite.Origin{Key: "path"}, Detail: advice.For(r.Entry, finding.Err), Err: finding})
		}
		l.checkRules(r, indexes[i])
		if detail := advice.OnRedirect(r.Entry); detail != "" {
			l.note(r.Entry, indexes[i], ingress.Problem{Code: ingress.CodeRuleNeverMatches, Origin: rewrite.Origin{Key: "redirect"}, Detail: detail})
		}
	}
	return l.notes
}

func (l *linter) checkRules(r *Route, index int) {
	report := func(field string, findings rewrite.RuleErrors) {
		for _, finding := range findings {
			p := ingress.Problem{Code: ingress.CodeRuleNeverMatches, Origin: finding.Origin, Detail: advice.For(r.Entry, finding.Err), Err: finding}
			if finding.Origin == (rewrite.Origin{}) {
				p.Detail = fmt.Sprintf("%s[%d]: %v: %s", field, finding.Index, finding.Op, p.Detail)
			}
			l.note(r.Entry, index, p)
		}
	}
	report("Rules", l.findingsOf(r.Compiled.Program))
	for i, program := range r.Compiled.Forward {
		if findings := l.findingsOf(program); findings != nil {
			report(fmt.Sprintf("Backends[%d].Rules", i), findings)
		}
	}
	// A Redirector hides its program. Most only set the scheme and port, and need no second one.
	if to := r.Entry.Redirect; to != nil && slices.ContainsFunc(to.Rules, mayHaveFinding) {
		program, _ := rewrite.Compile(to.Rules, l.opts) // Build has accepted them
		report("Redirect.Rules", program.Lint())
	}
}

func mayHaveFinding(r rewrite.Rule) bool {
	return !slices.Contains([]rewrite.Op{rewrite.OpSetScheme, rewrite.OpSetPort, rewrite.OpSetHost, rewrite.OpSetHostname}, r.Action.Op())
}

func (l *linter) findingsOf(program *rewrite.Program) rewrite.RuleErrors {
	findings, known := l.findings[program]
	if !known && program != nil {
		findings = program.Lint()
		l.findings[program] = findings
	}
	return findings
}

// note adds p as a note about an entry, which it names as ingress.Build does.
func (l *linter) note(e *ingress.Entry, index int, p ingress.Problem) {
	p.Severity, p.Source = ingress.Note, e.Source
	if e.Source == (ingress.Source{}) {
		p.Detail = fmt.Sprintf("entry %d (%.128q): %s", index, e.Pattern, p.Detail)
	}
	key := noteKey{p.Source, p.Detail}
	if key.path.Part = ""; !l.reported[key] {
		l.reported[key], l.notes = true, append(l.notes, p)
	}
}
