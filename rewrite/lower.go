package rewrite

// This file converts a compiled program to the form that package analysis reads, in which each
// action that only changes the path is written as regular expressions with replacements.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
)

func init() {
	inspect.Hook = func(program any, hook int8) []inspect.Step {
		if p := program.(*Program); p != nil {
			return p.hooks[Hook(hook).index()].lower()
		}
		return nil
	}
}

func (h *hookProgram) lower() (steps []inspect.Step) {
	stages := h.query
	for i := range h.steps {
		// Query actions are described by the passes into which they were fused.
		if len(stages) > 0 && stages[0].firstStep == i {
			steps, stages = stages[0].appendLowered(steps), stages[1:]
		}
		if s := &h.steps[i]; s.touches() != QueryChanged {
			steps = append(steps, s.lower(h))
		}
	}
	return steps
}

func (s *step) lower(h *hookProgram) inspect.Step {
	out := inspect.Step{Last: s.last}
	replace := func(expr, with string) {
		out.Paths = append(out.Paths, inspect.Substitution{Expr: expr, Template: []inspect.Part{{Text: with}, {Group: 1}}})
	}
	switch s.op {
	case OpSetPath:
		replace("^()", s.args[0])
		out.Reverse = inspect.Irreversible
	case OpAddPathPrefix:
		replace("^(.*)", s.args[0])
	case OpStripPathSegments:
		replace(fmt.Sprintf("^(?:/[^/]*){%d}(/.*)", s.segments()), "")
		replace(fmt.Sprintf("^(?:/[^/]*){%d}/[^/]+()$", s.segments()-1), "")
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		for _, prefix := range s.match {
			replace(s.lowerPrefix(prefix))
		}
	case OpRewritePath, OpReplacePathRegex, OpRewritePathTemplate:
		t := &s.sub.template
		out.Paths = []inspect.Substitution{{Expr: s.sub.expression(), Template: t.path.lower(), All: s.sub.replacesAll()}}
		out.DropsQuery, out.Prepend, out.Reverse = t.dropsQuery, t.query.lower(), inspect.Irreversible
		if s.sub.to != nil {
			out.Reverse = inspect.ByTemplate
		}
	case OpRewriteURL:
		out.Op, out.Args, out.Sample, out.Reverse = uint8(s.op), s.action.args, s.sub.sample(), inspect.ByTemplate
		if s.sub.url.choosesHost() {
			out.Args = slices.Concat(out.Args, h.allowedHosts.Entries())
		}
		for _, pair := range s.sub.url.pairs {
			out.Keys = append(out.Keys, pair.name)
		}
	case OpHostFromPathPrefix:
		out.Op, out.Args = uint8(s.op), h.allowedHosts.Entries()
	default:
		out.Op, out.Args = uint8(s.op), s.args
	}
	return out
}

// lowerPrefix returns an expression that captures what follows prefix, and the text that
// is put before that.
func (s *step) lowerPrefix(prefix string) (expr, with string) {
	expr, with = "^"+regex.QuotePath(prefix), strings.Join(s.args, "")
	if s.fold {
		expr = "(?i)" + expr
	}
	switch {
	case s.slash == needsSlash:
		return expr + "(/.*)", with
	case s.slash == putSlash:
		return expr + "(.*)", "/"
	case s.bySegment() && strings.HasSuffix(with, "/"):
		return expr + "(?:/|$)(.*)", with
	case s.bySegment():
		return expr + "(/.*)?$", with
	case strings.HasSuffix(with, "/"):
		return expr + "/?(.*)", with
	}
	return expr + "(.*)", with
}

func (sub *substitution) expression() string {
	if sub.from == nil {
		return sub.regex.source
	}
	expr := "^"
	for _, part := range sub.from.parts {
		switch part.group {
		case 0:
			expr += regex.QuotePath(part.text)
		case int(sub.from.rest):
			expr += "(.*)"
		default:
			expr += "([^/]+)"
		}
	}
	return expr + "$"
}

// sample returns a URL that RewriteURL matches. Each parameter has a value of its own.
func (sub *substitution) sample() inspect.Sample {
	fill := func(parts ...templatePart) string {
		var b strings.Builder
		for _, p := range parts {
			if b.WriteString(p.text); p.group > 0 {
				fmt.Fprint(&b, "x", p.group)
			}
		}
		return b.String()
	}
	var pairs []string
	for _, pair := range sub.url.pairs {
		if pair.required {
			pairs = append(pairs, escapeQuery(pair.name)+"="+fill(templatePart{escapeQuery(pair.value), int(pair.group)}))
		}
	}
	return inspect.Sample{Host: fill(sub.url.host...), Path: fill(sub.from.parts...), Query: strings.Join(pairs, "&")}
}

func (parts templateParts) lower() (out []inspect.Part) {
	for _, p := range parts {
		out = append(out, inspect.Part{Text: p.text, Group: p.group})
	}
	return out
}

func (q *queryStage) appendLowered(steps []inspect.Step) []inspect.Step {
	steps = q.pass.appendLowered(steps)
	for _, d := range q.defaults {
		steps = append(steps, inspect.Step{Query: fmt.Sprintf(" default %q", d.pair), Keys: []string{d.name}})
	}
	return steps
}

func (p *queryPass) appendLowered(steps []inspect.Step) []inspect.Step {
	var fates []string
	for i, name := range p.names {
		if f := p.fates[i]; f > 0 {
			fates = append(fates, fmt.Sprintf("%q to %s", name, p.newNames[f-1]))
		} else if dropped := p.others == drop || p.keys.hasPrefix(escapeQuery(name)); dropped != (f == drop) {
			fates = append(fates, fmt.Sprintf("except %q", name))
		}
	}
	keys := slices.Clip(p.names)
	for _, prefix := range p.keys.prefixes {
		if keys = append(keys, prefix, prefix+"x"); p.others == keep {
			fates = append(fates, fmt.Sprintf("all %q", prefix))
		}
	}
	slices.Sort(fates)
	s := inspect.Step{Keys: keys, DropsQuery: fates == nil && p.others == drop}
	switch {
	case p.appendOnly && p.added == "":
		return steps
	case !s.DropsQuery:
		s.Query = fmt.Sprint(fates, p.others, p.rawDrops, p.added)
	case p.added != "":
		s.Prepend = []inspect.Part{{Text: p.added[1:]}}
	}
	return append(steps, s)
}
