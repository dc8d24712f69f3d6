package engine

// This file reads rules in the JSON and YAML forms of package rewrite.

import (
	"cmp"
	"encoding/json"
	"errors"
	"path"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A RuleFile is a list of rules that applies to every request.
type RuleFile struct {
	Name    string
	Program *rewrite.Program // nil if there are Faults
	Faults  []*manifests.Error

	lines   []int // the offsets at which they start
	rules   []rewrite.Rule
	options *rewrite.Options
}

// ReadRules compiles a rule file. The error says that it is not a list; mistakes
// in single rules are its Faults.
func ReadRules(name string, data []byte, opts *Options) (*RuleFile, error) {
	if err := document.CheckSize(name, data); err != nil {
		return nil, positioned(err)
	}
	f := &RuleFile{Name: name, options: &rewrite.Options{AllowedHosts: opts.Hosts}}
	text, offset := plainText(data), 0
	for line := range strings.SplitAfterSeq(text, "\n") {
		f.lines = append(f.lines, offset)
		offset += len(line)
	}
	read := f.readJSON
	if isYAML(name, text) {
		read = f.readYAML
	}
	err := read(text)
	if err == nil && f.Faults == nil {
		f.Program, err = rewrite.Compile(f.rules, f.options)
	}
	faults, ok := errors.AsType[rewrite.RuleErrors](err)
	if !ok && err != nil {
		return nil, err
	}
	for _, fault := range faults {
		f.Faults = append(f.Faults, f.locateError(*opts.Wording.RuleError(fault)))
	}
	return f, nil
}

// isYAML reports whether a rule file is meant as YAML. One that is meant as JSON is not read
// as YAML, although that would accept some of its mistakes, because ParseRules does not.
func isYAML(name, text string) bool {
	start := text[len(preamble.FindString(text)):]
	switch extension := strings.ToLower(path.Ext(name)); {
	case extension == ".json", json.Valid([]byte(text)):
		return false
	case extension == ".yaml", extension == ".yml":
		return true
	}
	return strings.HasPrefix(start, "-") || withoutList.MatchString(start)
}

func (f *RuleFile) readJSON(text string) (err error) {
	if start := strings.TrimSpace(text); !strings.HasPrefix(start, "[") {
		return f.errorAt(strings.Index(text, start), `rules must be in a list, in JSON without comments: write [{"action": ...}]`)
	}
	// ParseRules has the offset of a syntax error only in its message.
	_, syntax := jsonread.Parse(text)
	syntax = cmp.Or(syntax, jsonread.CheckText(text))
	if syntax != nil {
		return f.errorAt(syntax.Offset, syntax.Err.Error()+commaAdvice(text, syntax.Offset))
	}
	f.rules, err = rewrite.ParseRules([]byte(text), "")
	return err
}

func (f *RuleFile) readYAML(text string) error {
	l, err := parseList(f.Name, []byte(text), "rules")
	if err != nil {
		return err
	}
	f.rules = make([]rewrite.Rule, len(l.items))
	for i := range f.rules {
		if fault := l.decode(i, "rule", f.rules[i].UnmarshalYAML); fault != nil {
			f.Faults = append(f.Faults, fault)
		}
		at := l.locate(i, "")
		f.rules[i].Origin = rewrite.Origin{Index: i, Offset: f.lines[at.Line-1] + at.Column - 1}
	}
	return nil
}

// commaAdvice returns the remedy for a syntax error at offset that comes from a comment, or from adding or
// removing a rule, and otherwise "".
func commaAdvice(text string, offset int) string {
	before := strings.TrimSpace(text[:min(offset, len(text))])
	if before == "" || offset >= len(text) {
		return ""
	}
	if text[offset] == '/' {
		return ": JSON has no comments, so remove this one or write the file in YAML"
	}
	switch before[len(before)-1:] + text[offset:offset+1] {
	case ",]", ",}":
		return ": remove the comma before it"
	case "}{", `}"`:
		return ": write a comma before it"
	}
	return ""
}

// Err joins the faults.
func (f *RuleFile) Err() error { return joinFaults(f.Faults) }

// Describe implements ListFile.
func (f *RuleFile) Describe() string { return f.Name + " is a rule file" }

// A RuleFinding is about a rule that compiles.
type RuleFinding struct {
	*manifests.Error
	Level ingress.Severity
	Code  ingress.Code
}

// Classify returns the level and the code for a finding of rewrite.Program.Lint.
func Classify(finding error) (ingress.Severity, ingress.Code) {
	switch {
	case slip.IsVariable(finding):
		return ingress.Note, ingress.CodeLiteralVariable
	case slip.IsNote(finding):
		return ingress.Note, ingress.CodeRuleScope
	}
	return ingress.Warning, ingress.CodeRuleNeverMatches
}

// Lint describes the findings of rewrite.Program.Lint, and the rules such as /?p={id}, which match
// their query on every path.
func (f *RuleFile) Lint() (findings []RuleFinding) {
	for _, e := range f.Program.Lint() {
		level, code := Classify(e)
		findings = append(findings, RuleFinding{f.locateError(*e), level, code})
	}
	for _, e := range inrewrite.Scope(f.Program).AnyPath {
		findings = append(findings, RuleFinding{f.locateError(*e.(*rewrite.RuleError)), ingress.Note, ingress.CodeRuleScope})
	}
	return findings
}

// Locate returns the position of a rule.
func (f *RuleFile) Locate(o rewrite.Origin) *Position { return NewPosition(f.position(o.Offset)) }

func (f *RuleFile) locateError(e rewrite.RuleError) *manifests.Error {
	offset := e.Origin.Offset
	e.Origin = rewrite.Origin{} // the message need not repeat the position
	return f.errorAt(offset, e.Error())
}

func (f *RuleFile) errorAt(offset int, detail string) *manifests.Error {
	return &manifests.Error{Position: f.position(offset), Detail: detail}
}

func (f *RuleFile) position(offset int) manifests.Position {
	line := max(1, sort.SearchInts(f.lines, offset+1))
	return manifests.Position{File: f.Name, Line: line, Column: offset - f.lines[line-1] + 1}
}
