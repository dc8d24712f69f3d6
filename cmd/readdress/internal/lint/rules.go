package lint

import (
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// The codes for rule files.
const (
	// CodeRuleInvalid: a rule does not compile, so its file cannot be used.
	// Fix: correct the value named in the message.
	CodeRuleInvalid ingress.Code = "rule-invalid"
	// CodeRuleNeverMatches: a rule compiles but can never match, or has {id} in its
	// replacement where ${id} was meant. Rules see the escaped
	// path without its query, and a prefix is literal text.
	// Fix: change the rule as the message says, or remove it.
	CodeRuleNeverMatches ingress.Code = "rule-never-matches"
)

// Rules returns the diagnostics of a rule file.
func Rules(f *engine.RuleFile) (list []Diagnostic) {
	for _, e := range f.Faults {
		list = append(list, Diagnostic{At: e.Position, Level: ingress.Error, Code: string(CodeRuleInvalid), Detail: e.Detail})
	}
	for _, e := range f.NeverMatching() {
		list = append(list, Diagnostic{At: e.Position, Level: ingress.Warning, Code: string(CodeRuleNeverMatches), Detail: e.Detail})
	}
	return list
}
