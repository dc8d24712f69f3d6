package lint

// This file has the diagnostics of files of rules and entries, and of what the Lint methods of
// packages rewrite and route find elsewhere.

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// CodeRuleInvalid: a rule does not compile, so its file cannot be used.
// Fix: correct the value named in the message.
const CodeRuleInvalid ingress.Code = "rule-invalid"

// File returns all diagnostics of a file of rules or entries.
func File(file engine.ListFile) []Diagnostic {
	if rules, ok := file.(*engine.RuleFile); ok {
		return Rules(rules)
	}
	c, err := file.Config()
	if err != nil {
		return located(file.(*engine.EntryFile).Faults, ingress.Error, ingress.CodeBadEntry)
	}
	return append(Run(c), Analyze(c)...)
}

// Rules returns the diagnostics of a rule file.
func Rules(f *engine.RuleFile) []Diagnostic {
	findings, list := f.Lint(), located(f.Faults, ingress.Error, CodeRuleInvalid)
	slices.SortStableFunc(findings, func(a, b engine.RuleFinding) int { return cmp.Compare(a.Level, b.Level) })
	for _, e := range findings {
		list = append(list, Diagnostic{At: e.Position, Level: e.Level, Code: string(e.Code), Detail: e.Detail})
	}
	return list
}

func located(errs []*manifests.Error, level ingress.Severity, code ingress.Code) (list []Diagnostic) {
	for _, e := range errs {
		list = append(list, Diagnostic{At: e.Position, Level: level, Code: string(code), Detail: e.Detail})
	}
	return list
}

// mayBeLiteral reports whether d is about text that can be a real address.
func mayBeLiteral(d *Diagnostic) bool {
	finding, ok := errors.AsType[*slip.Finding](d.from.Err)
	return ok && finding.MayBeLiteral
}

// weighSlips raises the library's notes about rules to warnings, and in a file of entries also
// those about paths and weights. It removes those for which a dialect has a better diagnostic.
func weighSlips(c *engine.Config, list []Diagnostic) []Diagnostic {
	isSlip := func(d Diagnostic) bool {
		switch ingress.Code(d.Code) {
		case ingress.CodeRuleNeverMatches, ingress.CodeRouteNeverMatches, ingress.CodeNoWeight:
			return true
		}
		return false
	}
	if !slices.ContainsFunc(list, isSlip) {
		return list
	}
	type place struct {
		source ingress.Source
		key    string
	}
	covered := make(map[place]bool)
	for i := range list {
		switch d := &list[i]; {
		case mayBeLiteral(d), slip.IsNote(d.from.Err):
		case isSlip(*d) && (c.Entries != nil || d.Code == string(ingress.CodeRuleNeverMatches)):
			d.Level = ingress.Warning
		case isSlip(*d), d.Level == ingress.Note, c.Entries != nil:
		case traits.Has(d.Code, traits.Misdirects):
			covered[place{source: pathOf(d.from.Source)}] = true
		case d.Key == "path": // every path has this key
			covered[place{pathOf(d.from.Source), d.Key}] = true
		case d.Key != "":
			covered[place{d.from.Source.Object(), d.Key}] = true
		}
	}
	return slices.DeleteFunc(list, func(d Diagnostic) bool {
		path, parent := pathOf(d.from.Source), d.Key[:max(strings.LastIndexByte(d.Key, '.'), 0)]
		candidates := []place{{source: path}, {path, d.Key}, {path.Object(), d.Key}, {path.Object(), parent}}
		return isSlip(d) && slices.ContainsFunc(candidates, func(p place) bool { return covered[p] })
	})
}
