package annotation

// This file checks that the parsed actions compile.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// validateActions records an error for each action that does not compile.
// rewrite.Validate allocates for every rule, so it gets only those that are not
// obviously valid. That bypasses its limit on the size of a program; see checkProgramSize.
func (p *parser) validateActions() {
	opts := p.opts.rewrite()
	var rules []rewrite.Rule
	var drafts []*draft // parallel to rules
	for i := range p.drafts {
		if d := &p.drafts[i]; !d.obviouslyValid(opts) {
			rules = append(rules, d.rule)
			drafts = append(drafts, d)
		}
	}
	if len(rules) == 0 && (opts == nil || len(opts.AllowedHosts) == 0) {
		return
	}
	err := rewrite.Validate(rules, opts)
	errs, _ := errors.AsType[rewrite.RuleErrors](err)
	for _, f := range errs {
		if f.Index < 0 {
			p.addError(&Error{Index: -1, Offset: -1, Code: CodeOptions, Detail: limitQuotes("Options." + f.Param + ": " + f.Err.Error()), Err: f.Err})
			continue
		}
		d := drafts[f.Index]
		o := d.rule.Origin
		e := &Error{Key: o.Key, Index: o.Index, Offset: o.Offset, Code: CodeParam, Detail: limitQuotes(d.errorDetail(f)), Err: f.Err}
		if d.param.Exists() {
			e.Offset = d.param.Locate(max(f.Offset, 0))
		}
		p.addError(e)
	}
}

// maxShortPath is the length up to which the few path actions of this grammar cannot make a program too large.
const maxShortPath = 256

// checkProgramSize records an error if the actions are valid, but too large together. Only a long path can cause that,
// because it counts once for each action after it.
func (p *parser) checkProgramSize() {
	if len(p.errs) > 0 || !slices.ContainsFunc(p.drafts, func(d draft) bool { return d.pathLength() > maxShortPath }) {
		return
	}
	rules := make([]rewrite.Rule, len(p.drafts))
	for i := range p.drafts {
		rules[i] = p.drafts[i].rule
	}
	errs, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rules, p.opts.rewrite()))
	for _, f := range errs {
		cause := p.drafts[f.Index]
		for _, d := range p.drafts {
			if d.rule.Hook == cause.rule.Hook && d.pathLength() > cause.pathLength() {
				cause = d
			}
		}
		o := cause.rule.Origin
		detail := fmt.Sprintf("a path of %d bytes is too long beside the other actions at %v: write a shorter one, or fewer actions", cause.pathLength(), cause.rule.Hook)
		p.addError(&Error{Key: o.Key, Index: o.Index, Offset: o.Offset, Code: CodeLimit, Detail: detail, Err: f.Err})
	}
}

// pathLength returns the length of the path that the action writes, or 0. A prefix that is only
// looked for adds nothing to the size of a program.
func (d *draft) pathLength() int {
	switch d.keyword.op {
	case rewrite.OpSetPath, rewrite.OpAddPathPrefix:
		return len(d.args[0])
	}
	return 0
}

// errorDetail returns the message for an action that does not compile. It is that
// of package rewrite, unless an annotation calls for different advice.
func (d *draft) errorDetail(e *rewrite.RuleError) string {
	if e.Op == rewrite.OpHostFromPathPrefix {
		return "lets the request choose the host: list the hosts that it may choose in Options.Rewrite.AllowedHosts"
	}
	text := d.param.Text()
	if host, ok := errors.AsType[*hostname.Error](e.Err); ok {
		return quote(text) + ": " + host.Reason
	}
	if e.Offset >= 0 && e.Offset == strings.IndexByte(text, '?') {
		return quote(text) + " has a question mark: write %3F for one in the path, and set a query with query-add"
	}
	return e.Err.Error()
}

// obviouslyValid reports whether a cheap check proves that the action compiles.
func (d *draft) obviouslyValid(opts *rewrite.Options) bool {
	switch d.keyword.op {
	case rewrite.OpSetHost:
		_, err := hostname.Parse(d.args[0])
		return err == nil
	case rewrite.OpHostFromPathPrefix:
		return opts != nil && opts.AllowAnyHost
	case rewrite.OpSetPath, rewrite.OpAddPathPrefix, rewrite.OpTrimPathPrefix:
		return isPlainPath(d.args[0])
	case rewrite.OpStripPathSegments, rewrite.OpAddQuery, rewrite.OpDeleteQuery, rewrite.OpRenameQuery, rewrite.OpKeepQuery:
		return true // numbers and query names were checked during parsing
	}
	return false
}

// isPlainPath reports whether path is absolute, has no repeated slash, and
// consists of letters, digits, "-", "_" and "." in segments that do not begin
// with a dot.
func isPlainPath(path string) bool {
	prev := byte(0)
	for i := range len(path) {
		c := path[i]
		switch {
		case i == 0 && c != '/', c == '/' && prev == '/', c == '.' && prev == '/':
			return false
		case !isDigit(c) && c|0x20-'a' >= 26 && strings.IndexByte("/._-", c) < 0:
			return false
		}
		prev = c
	}
	return path != ""
}
