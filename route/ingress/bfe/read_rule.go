package bfe

// Reading one rule of rewrite.data.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// A reader reads rewrite.data. Its Source is the rule at hand.
type reader struct {
	dialect.Report
	c     *ingress.Cluster // only has the options
	rules []dataRule
}

// A dataRule is a rule of the file.
type dataRule struct {
	hook       rewrite.Hook
	cond       rewrite.Origin
	first, end int // its entries in Out.Entries, of which it has at least one
}

func (r *reader) at(offset int) rewrite.Origin {
	return rewrite.Origin{Key: "rewrite.data", Index: max(r.Source.Rule, 0), Offset: offset}
}

// fail reports a mistake for which the rule at hand is left out.
func (r *reader) fail(code ingress.Code, offset int, format string, args ...any) {
	r.Outcome = class.Omitted
	if r.Source.Kind != "" && r.Source.Rule >= 0 {
		format += "; the rule is left out"
	}
	r.Error(code, r.at(offset), format, args...)
}

// members describes the members of the file's objects.
var members = map[string]struct {
	kind     jsonread.Kind
	want     string
	optional bool
}{
	"Version": {jsonread.String, `a string, such as "1"`, false},
	"Config":  {jsonread.Object, `an object of lists of rules, such as {"default": []}`, false},
	"Cond":    {jsonread.String, `a condition, such as "default_t()"`, false},
	"Actions": {jsonread.List, "a list of actions, which may be empty", false},
	"Last":    {jsonread.Bool, "true", false},
	"Cmd":     {jsonread.String, `a command, such as "PATH_SET"`, false},
	"Params":  {jsonread.List, "a list of strings", true},
}

// object returns the named members of v, which BFE finds in any letter case.
func (r *reader) object(v jsonread.Value, names ...string) (values []jsonread.Value, ok bool) {
	if v.Kind() != jsonread.Object {
		r.fail(CodeSyntax, v.Offset, "%s: write an object with %s", v.Kind(), strings.Join(names, ", "))
		return nil, false
	}
	values, ok = make([]jsonread.Value, len(names)), true
	for _, m := range v.Members() {
		switch i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, m.Name) }); {
		case i < 0:
			r.Warn(CodeSyntax, r.at(m.Key.Offset), "unknown field %s, which BFE ignores: write one of %s", quote(m.Name), strings.Join(names, ", "))
		case values[i].Exists():
			r.fail(CodeSyntax, m.Key.Offset, "%s appears twice, in different letter case: remove one", names[i])
			ok = false
		default:
			values[i] = m.Value
		}
	}
	for i, name := range names {
		switch m, kind := members[name], values[i].Kind(); {
		case kind == m.kind, kind == jsonread.Null && m.optional:
			continue
		case values[i].Exists():
			r.fail(CodeSyntax, values[i].Offset, "%s is %s: write %s", name, kind, m.want)
		default:
			r.fail(CodeSyntax, v.Offset, "%s is missing: write %s", name, m.want)
		}
		ok = false
	}
	return values, ok
}

// rule adds an entry for each alternative of a rule's condition.
func (r *reader) rule(v jsonread.Value, hook rewrite.Hook, isFinal bool) {
	m, ok := r.object(v, "Cond", "Actions", "Last")
	if !ok {
		return
	}
	cond, actions, last := m[0], m[1], m[2]
	rules, alternatives := r.actions(actions.Items(), hook), r.condition(cond)
	if r.Omitted() || len(alternatives) == 0 {
		return
	}
	if last.Raw == "false" && !isFinal {
		r.Warn(CodeLast, r.at(last.Offset), "BFE also runs later rules: this one is read as the last for its requests")
	}
	rule := dataRule{hook: hook, cond: r.at(cond.Offset), first: len(r.Out.Entries)}
	for i, a := range alternatives {
		r.Source.Path = i
		a.pattern.Path = cmp.Or(a.pattern.Path, "/")
		faults := judge.Route(a.pattern, a.when, r.c)
		for _, f := range faults {
			r.Error(CodeCond, rule.cond, "%s: %v; this alternative of the rule is left out", f.Field, f.Err)
		}
		if faults == nil {
			r.Out.Entries = append(r.Out.Entries, ingress.Entry{
				Source:  r.Source,
				Pattern: a.pattern,
				When:    a.when,
				Rules:   trimBySegment(rules, a.pattern),
			})
		}
	}
	rule.end = len(r.Out.Entries)
	if rule.end > rule.first {
		r.rules = append(r.rules, rule)
	}
}

// trimBySegment replaces TrimPathText with TrimPathPrefix where the two do the
// same to the paths of a pattern. Other formats can express the latter.
func trimBySegment(rules []rewrite.Rule, p route.Pattern) []rewrite.Rule {
	isTrim := func(r rewrite.Rule) bool { return r.Action.Op() == rewrite.OpTrimPathText }
	if !slices.ContainsFunc(rules, isTrim) {
		return rules
	}
	rules, paths := slices.Clone(rules), export.PathOf(p)
	for i, r := range rules {
		if args := r.Action.Args(); isTrim(r) && !strings.HasSuffix(args[0], "/") && paths.EndsSegment(export.Canonical(args[0])) {
			rules[i].Action = rewrite.TrimPathPrefix(args[0])
		}
		paths, _ = paths.After(rules[i].Action)
	}
	return rules
}

func (r *reader) condition(v jsonread.Value) []alternative {
	text, offsets := v.Text(), v.Offsets()
	x, f := parseCond(text)
	if f != nil {
		r.fail(CodeSyntax, offsets[f.at], "%s", f.detail)
		return nil
	}
	b := brancher{deep: r.c.Table.AnyDepthWildcard, budget: budgetOf(text)}
	b.warn = func(at int, code ingress.Code, detail string) { r.Warn(code, r.at(offsets[at]), "%s", detail) }
	list := b.branch(x, false)
	if b.fault != nil {
		r.fail(CodeCond, offsets[b.fault.at], "%s", b.fault.detail)
	} else if len(list) == 0 {
		r.Warn(CodeNever, r.at(v.Offset), "no request meets the condition: the rule is left out")
	}
	return list
}

func (r *reader) actions(list []jsonread.Value, hook rewrite.Hook) (rules []rewrite.Rule) {
	const maxActions = 64
	if len(list) > maxActions {
		r.fail(CodeAction, list[maxActions].Offset, "there are more than %d actions: remove some", maxActions)
		return nil
	}
	for _, v := range list {
		if a, ok := r.action(v); ok {
			rules = append(rules, rewrite.Rule{Hook: hook, Action: a, Origin: r.at(v.Offset)})
		}
	}
	faults, _ := errors.AsType[rewrite.RuleErrors](judge.Rules(rules, r.c))
	for _, f := range faults {
		r.fail(CodeAction, f.Origin.Offset, "%v: %v", f.Op, f.Err)
	}
	return rules
}

// action reads an action. ok is false if it is invalid or does nothing.
func (r *reader) action(v jsonread.Value) (a rewrite.Action, ok bool) {
	m, ok := r.object(v, "Cmd", "Params")
	if !ok {
		return a, false
	}
	c, err := commandNamed(m[0].Text())
	if err != nil {
		r.fail(CodeAction, m[0].Offset, "%v", err)
		return a, false
	}
	params := m[1].Items()
	if c.params != anyNumber && len(params) != c.params {
		r.fail(CodeParam, cmp.Or(m[1], v).Offset, "%s has %d parameters: write %d", c.name, len(params), c.params)
		return a, false
	}
	args := make([]string, len(params))
	for i, p := range params {
		if args[i], err = c.read(p.Text()); p.Text() == "" {
			err = fmt.Errorf("a parameter is %.64s: write a string that is not empty", p.Raw)
		}
		if err != nil {
			r.fail(CodeParam, p.Offset, "%s: %v", c.name, err)
			return a, false
		}
	}
	if c.params == anyNumber && len(args) == 0 { // keeping none drops all, and deleting none does nothing
		return rewrite.DropQuery(), c.op == rewrite.OpKeepQuery
	}
	return c.action(args...), len(args) == 0 || r.checkQuirks(c, params)
}

// checkQuirks reports parameters with which BFE does not do what they suggest. It
// returns false if BFE does nothing.
func (r *reader) checkQuirks(c *command, params []jsonread.Value) bool {
	first, text := params[0], params[0].Text()
	switch {
	case c.op == rewrite.OpAddPathPrefix && !strings.HasSuffix(text, "/"):
		r.Warn(CodeAddGlues, r.at(first.Locate(len(text))), "BFE puts no slash between %s and the path: it is read with one; write %s", quote(text), quote(text+"/"))
	case c.op == rewrite.OpTrimPathText && text[0] != '/':
		r.Warn(CodeParam, r.at(first.Offset), "no path begins with %s, so it trims nothing in BFE: write %s", quote(text), quote("/"+text))
		return false
	case c.op == rewrite.OpRenameQuery && strings.ContainsAny(text, "%+="):
		r.Warn(CodeParam, r.at(first.Offset), "BFE never renames %s, because it looks for it both decoded and as it is sent: it is read decoded; remove the action, or write a name without escapes", quote(text))
	}
	var newName jsonread.Value
	switch c.op {
	case rewrite.OpAddQuery:
		newName = params[0]
	case rewrite.OpRenameQuery:
		newName = params[1]
	}
	if i := strings.IndexByte(newName.Text(), '='); i >= 0 {
		r.fail(CodeParam, newName.Locate(i), `%s: the "=" in %s ends the name of the parameter: write it as %%3D`, c.name, quote(newName.Text()))
	}
	return true
}
