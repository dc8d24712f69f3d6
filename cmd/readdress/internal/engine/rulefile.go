package engine

// This file reads rules in the JSON form of package rewrite.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// MaxRuleFile is the largest size of a rule file in bytes.
const MaxRuleFile = 4 << 20

// A RuleFile is a list of rules that applies to every request.
type RuleFile struct {
	Name    string
	Program *rewrite.Program // nil if there are Faults
	Faults  []*manifests.Error

	lines   []int // the offsets at which they start
	rules   []rewrite.Rule
	options *rewrite.Options
}

var (
	manifestKey = regexp.MustCompile(`["'](apiVersion|kind|metadata)["']\s*:|[\s{,](apiVersion|kind|metadata):\s`)
	actionKey   = regexp.MustCompile(`\baction["']?\s*:`)
)

// IsRules reports whether a file, or its beginning, is meant as rules: it has an
// action and nothing of a manifest. With anyList, a JSON list needs no action. The text
// is not parsed, so that a broken file gets the errors of its own format.
func IsRules(data []byte, anyList bool) bool {
	text := strings.TrimSpace(plainText(data))
	if text == "" || !strings.Contains("[{/-", text[:1]) || manifestKey.MatchString(text) {
		return false
	}
	return anyList && text[0] == '[' || actionKey.MatchString(text)
}

// plainText returns a file in UTF-8 with Unix line endings.
func plainText(data []byte) string { return strings.Join(document.Lines(data), "\n") }

// ReadRules compiles a rule file. The error says that it is not a JSON list; mistakes
// in single rules are its Faults.
func ReadRules(name string, data []byte, opts *Options) (*RuleFile, error) {
	if len(data) > MaxRuleFile {
		return nil, fmt.Errorf("%s: a rule file is limited to %d MiB: shorten it", name, MaxRuleFile>>20)
	}
	f := &RuleFile{Name: name, options: &rewrite.Options{AllowedHosts: opts.Hosts}}
	text, offset := plainText(data), 0
	for line := range strings.SplitAfterSeq(text, "\n") {
		f.lines = append(f.lines, offset)
		offset += len(line)
	}
	if start := strings.TrimSpace(text); !strings.HasPrefix(start, "[") {
		return nil, f.errorAt(strings.Index(text, start), `rules must be in a list, in JSON without comments: write [{"action": ...}]`)
	}
	// ParseRules has the offset of a syntax error only in its message.
	_, syntax := jsonread.Parse(text)
	if syntax = cmp.Or(syntax, jsonread.CheckText(text)); syntax != nil {
		return nil, f.errorAt(syntax.Offset, syntax.Err.Error()+commaAdvice(text, syntax.Offset))
	}
	var err error
	if f.rules, err = rewrite.ParseRules([]byte(text), ""); err == nil {
		f.Program, err = rewrite.Compile(f.rules, f.options)
	}
	faults, ok := errors.AsType[rewrite.RuleErrors](err)
	if !ok {
		return f, err
	}
	for _, fault := range faults {
		f.Faults = append(f.Faults, f.locateError(*opts.Wording.RuleError(fault)))
	}
	return f, nil
}

// commaAdvice returns the remedy for a syntax error at offset that comes from adding or
// removing a rule, and otherwise "".
func commaAdvice(text string, offset int) string {
	before := strings.TrimSpace(text[:min(offset, len(text))])
	if before == "" || offset >= len(text) {
		return ""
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
func (f *RuleFile) Err() error {
	var errs []error
	for _, fault := range f.Faults {
		errs = append(errs, fault)
	}
	return errors.Join(errs...)
}

// NeverMatching describes the rules that compile but can never match.
func (f *RuleFile) NeverMatching() (list []*manifests.Error) {
	for _, e := range f.Program.Lint() {
		list = append(list, f.locateError(*e))
	}
	return list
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
