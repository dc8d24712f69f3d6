package bfe

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// WriteOptions configure Write. Nil is the zero value.
type WriteOptions struct {
	// Version is the version of the file. The default is "1".
	Version string
	// Sections names the list of rules, which BFE calls a product, of each hook.
	// The default is "default" for AfterLocation, the only hook at which BFE
	// rewrites. Rules of other hooks are left out. BFE evaluates the conditions of a
	// section on the URL that the sections of earlier hooks produced.
	Sections map[rewrite.Hook]string
	// SeedPrefix writes a Prefix as req_path_prefix_in, for a BFE that lacks
	// req_path_element_prefix_in. /foo then also matches /foobar, and a rule that
	// trims it gets a warning.
	SeedPrefix bool
}

// Write converts the rules of entries to rewrite.data, the file that BFE's
// mod_rewrite loads. Each entry becomes one rule with Last set, in the order in
// which a table tries them, so priorities are kept. An entry without rules gets
// a rule without actions, so that no other rule rewrites its requests. The file
// has no backends, redirects or headers.
//
// The problems report what BFE cannot express. If that is an entry's condition,
// the entry is left out; if it is an action, the rule has no actions. The file is
// valid either way. Write does not modify or retain its arguments, and takes
// n log n time.
//
// Unlike a table, BFE does not take a Host with a final dot for the host without it,
// so it applies none of that host's rules to such a request.
func Write(entries []ingress.Entry, opts *WriteOptions) ([]byte, []ingress.Problem) {
	w := writer{Out: new(ingress.Translation), opts: cmp.Or(opts, new(WriteOptions))}
	w.sections = sectionsOf(w.opts.Sections, &w.Report)
	order, _ := export.Order(entries, nil)
	for _, i := range order {
		w.Source = entries[i].Source
		w.entry(&entries[i])
	}
	return formatFile(cmp.Or(w.opts.Version, "1"), w.sections), w.Out.Problems
}

type writer struct {
	dialect.Report
	opts     *WriteOptions
	sections []section
}

const noActions = "; the rule is written without actions"

var anyHost = &rewrite.Options{AllowAnyHost: true}

// entry adds a rule for e to each section.
func (w *writer) entry(e *ingress.Entry) {
	if faults := judge.Route(e.Pattern, e.When, nil); faults != nil {
		for _, f := range faults {
			w.Error(CodeCond, rewrite.Origin{}, "%s: %v; the entry is left out", f.Field, f.Err)
		}
		return
	}
	cond, err := writeCondition(e, w.opts.SeedPrefix)
	if e.Redirect != nil { // its requests are never rewritten, so the rule is not missed
		w.Warn(CodeNotRewrite, rewrite.Origin{}, "the redirect is left out: configure it in mod_redirect")
	} else if err != nil {
		w.Error(CodeCond, rewrite.Origin{}, "the entry cannot be expressed as a BFE condition and is left out: %v", err)
	}
	if e.Response != nil {
		w.Warn(CodeNotRewrite, rewrite.Origin{}, "the fixed response %d is left out: configure it in another module of BFE", e.Response.Status)
	}
	if len(e.Policies) > 0 && !e.IsClosed() {
		w.Warn(CodeNotRewrite, rewrite.Origin{}, "the guards and limits are left out: configure them in other modules of BFE")
	}
	// A redirect to https accompanies a rule for both schemes, which should stay in force.
	if err != nil || e.Redirect != nil && e.When.Scheme != "" {
		return
	}
	if p := export.WithoutTemplate(e.Pattern); (p.Type == route.Regex || p.Type == route.RegexFirst) && cmp.Or(p.Path, "/") != "/" {
		w.Warn(CodeDecoded, rewrite.Origin{}, decodedPaths)
	}
	byHook := w.rulesByHook(e)
	for _, hook := range rewrite.Hooks() {
		rules := byHook[hook]
		if i := slices.IndexFunc(w.sections, func(s section) bool { return s.hook == hook }); i >= 0 {
			w.sections[i].rules = append(w.sections[i].rules, formatRule(cond, w.actions(e, rules)))
		} else if len(rules) > 0 {
			w.Warn(CodeHook, rules[0].Origin, "the rules of hook %v are left out, because it has no section", hook)
		}
	}
}

// rulesByHook returns the rules of an entry, and of its first backend that has
// any, in running order. It returns none if a rule is where Build would refuse it.
func (w *writer) rulesByHook(e *ingress.Entry) map[rewrite.Hook][]rewrite.Rule {
	valid := w.checkHooks("Rules", e.Rules, false, "backends")
	var forward []rewrite.Rule
	for i, b := range e.Backends {
		valid = w.checkHooks(fmt.Sprintf("Backends[%d].Rules", i), b.Rules, true, "entry") && valid
		if len(forward) == 0 {
			forward = b.Rules
		}
	}
	if !valid {
		return nil
	}
	byHook := make(map[rewrite.Hook][]rewrite.Rule)
	for _, r := range export.InOrder(slices.Concat(e.Rules, forward)) {
		byHook[r.Hook] = append(byHook[r.Hook], r)
	}
	return byHook
}

func (w *writer) checkHooks(field string, rules []rewrite.Rule, forward bool, elsewhere string) bool {
	valid := true
	for i, r := range rules {
		if !r.Hook.Valid() || (r.Hook == rewrite.Forward) != forward {
			valid = false
			w.Error(CodeHook, r.Origin, "%s[%d] is a rule of hook %v: write it in the Rules of the %s"+noActions, field, i, r.Hook, elsewhere)
		}
	}
	return valid
}

// actions converts the rules of one hook: all of them, or none.
func (w *writer) actions(e *ingress.Entry, rules []rewrite.Rule) (out []action) {
	if len(rules) == 0 || rules[0].Hook == rewrite.Forward && !w.canForward(e, rules[0].Origin) {
		return nil
	}
	if err := rewrite.Validate(rules, anyHost); err != nil {
		w.Error(CodeAction, rules[0].Origin, "the rules do not compile: %v"+noActions, err)
		return nil
	}
	final := &rules[len(rules)-1]
	final.Action = final.Action.Inner() // Last has no rule to skip
	paths := export.PathOf(e.Pattern)
	for _, r := range rules {
		if a, code, err := writeAction(r.Action, paths); err != nil {
			w.Error(code, r.Origin, "%v: %v"+noActions, r.Action, err)
		} else {
			out = append(out, a)
		}
		paths, _ = paths.After(r.Action)
	}
	if len(out) < len(rules) {
		return nil
	}
	w.warnDifferences(e, rules)
	return out
}

// warnDifferences warns about written rules that behave differently in BFE.
func (w *writer) warnDifferences(e *ingress.Entry, rules []rewrite.Rule) {
	var named []string // the names that earlier rules have given to parameters
	for _, r := range rules {
		switch args := r.Action.Args(); r.Action.Op() {
		case rewrite.OpHostFromPathPrefix:
			w.Warn(CodeAnyHost, r.Origin, "BFE takes any host from the path: reject foreign hosts there")
		case rewrite.OpTrimPathPrefix, rewrite.OpStripPathSegments:
			if w.opts.SeedPrefix && e.Pattern.Type == route.Prefix {
				w.Warn(CodeTrim, r.Origin, "%v: BFE also trims in the middle of a segment, and req_path_prefix_in does not rule that out", r.Action)
			}
		case rewrite.OpAddQuery:
			named = append(named, args[0])
		case rewrite.OpRenameQuery:
			named = append(named, args[1])
			if needsEscapes(args[0]) {
				w.Warn(CodeParam, r.Origin, "%v: BFE never renames a parameter whose name needs escapes", r.Action)
			}
		case rewrite.OpKeepQuery, rewrite.OpDropQuery:
			if i := slices.IndexFunc(named, needsEscapes); i >= 0 {
				w.Warn(CodeParam, r.Origin, "%v: BFE does not find parameter %s, which an earlier action named, and keeps it: put this action first", r.Action, quote(named[i]))
			}
			named = nil
		}
	}
}

// canForward reports whether the entry's condition also works at Forward, where
// BFE sees the rewritten URL and no backend.
func (w *writer) canForward(e *ingress.Entry, at rewrite.Origin) bool {
	same := func(a, b rewrite.Rule) bool { return a.Order == b.Order && a.Action.Equal(b.Action) }
	matched := rewrite.HostChanged | rewrite.PathChanged
	if len(e.When.Query) > 0 {
		matched |= rewrite.QueryChanged
	}
	switch p, err := rewrite.Compile(e.Rules, anyHost); {
	case slices.ContainsFunc(e.Backends, func(b ingress.Backend) bool { return !slices.EqualFunc(b.Rules, e.Backends[0].Rules, same) }):
		w.Error(CodeHook, at, "the backends have different rules at Forward, and a section does not know backends: write the same for all")
	case err != nil || p.Touches(rewrite.AfterLocation)&matched != 0:
		w.Error(CodeHook, at, "the rules at AfterLocation change the host, path or query that the section for Forward would match: move these rules to AfterLocation")
	default:
		return true
	}
	return false
}

// writeAction returns the command that does to the paths what a does.
func writeAction(a rewrite.Action, paths export.Path) (action, ingress.Code, error) {
	args, op := a.Args(), a.Op()
	switch {
	case op == rewrite.OpLast:
		return action{}, CodeAction, errors.New("BFE runs all actions of a rule: write an entry for each alternative")
	case op == rewrite.OpDropQuery:
		op = rewrite.OpKeepQuery
	case op == rewrite.OpStripPathSegments:
		prefix, ok := paths.Segments(export.Stripped(a))
		if !ok {
			return action{}, CodeTrim, errors.New("BFE cannot strip segments by number, and the entry's path does not name so many")
		}
		args[0], op = prefix, rewrite.OpTrimPathText
	case (op == rewrite.OpTrimPathPrefix || op == rewrite.OpTrimPathText) && len(args) > 1:
		return action{}, CodeAction, errors.New("BFE trims only one prefix: write an entry for each")
	case op == rewrite.OpTrimPathPrefix && export.Prefix(args[0]).Text == "":
		op = rewrite.OpAddPathPrefix // does nothing, whereas BFE's trim would take a slash from "//x"
	case op == rewrite.OpTrimPathPrefix:
		args[0], op = export.Prefix(args[0]).Text, rewrite.OpTrimPathText
		if !paths.EndsSegment(args[0]) {
			return action{}, CodeTrim, errors.New("BFE also trims in the middle of a segment, and the entry's path does not rule that out: give the entry this path")
		}
	}
	i := slices.IndexFunc(commands, func(c command) bool { return c.op == op })
	if i < 0 {
		return action{}, CodeAction, errors.New("BFE has no such action")
	}
	out := action{cmd: commands[i].name}
	for _, arg := range args {
		param, err := commands[i].write(arg)
		if err != nil || param == "" {
			return action{}, CodeParam, cmp.Or(err, errors.New("BFE does not accept an empty parameter"))
		}
		out.params = append(out.params, param)
	}
	return out, "", nil
}
