package rewrite

// This file translates the steps (validated rules) of a hook into inspect.Steps, from which package analysis
// proves that two programs rewrite alike. Most actions on the path become regular expressions with templates:
//
//	ReplacePathPrefix("/api", "/v2")            ^/api(/.*)?$   /v2$1   outlines /api and /api/*
//	RewritePathTemplate("/u/{id}", "/v/{id}")   ^/u/([^/]+)$   /v/$1   outline /u/{x}
//
// LowerPath and HostFromPathPrefix become no expression. They keep their Op, as the actions on the host do.
// An outline is a simple pattern that shows cheaply which paths a rule cannot match. Above, * stands for the
// mark inspect.AnyRest and {x} for inspect.AnySegment. internal/inspect/step.go defines all fields.
//
// A proof is only as good as this translation. An expression must do exactly what its action does, an outline
// must cover every path that the action matches, and an action that cannot be written exactly must become
// inspect.OpUnknown.

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
)

// translate is the entry point. It returns the steps of h, the rules that one call of Apply runs.
func (h *hookProgram) translate() (steps []inspect.Step) {
	steps = slices.Grow(steps, len(h.steps))
	stages := h.query
	for i := range h.steps {
		// Consecutive query actions were fused into one stage, which is translated in their place.
		if len(stages) > 0 && stages[0].firstStep == i {
			steps, stages = stages[0].appendTranslated(steps), stages[1:]
		}
		if s := &h.steps[i]; s.touches() != QueryChanged {
			steps = append(steps, s.translate(h))
		}
	}
	return steps
}

// translate translates a step that changes more than the query. In the first example, s.match is {"/api"} and
// s.args is {"/v2"}. In the second, s.sub has the two templates. s.fold is set if s ignores letter case.
func (s *step) translate(h *hookProgram) inspect.Step {
	out := inspect.Step{Last: s.last, Dots: s.dotEffect(), WritesDots: s.maySpell()} // both: see the end of the file
	// replace adds a substitution whose result is the text with, followed by group 1 of expr.
	replace := func(expr, with string, outlines ...string) {
		template := []inspect.Part{{Text: with}, {Group: 1}}
		// Beyond its outlines, the expression of a prefix action (walked) or of SetPath looks only for slashes.
		onlyTestsSlashes := s.op.has(walked) && !s.fold || s.op == OpSetPath
		out.Paths = append(out.Paths, inspect.Substitution{Expr: expr, Template: template, Outlines: outlines, OnlyTestsSlashes: onlyTestsSlashes})
		if !s.op.has(walked) { // SetPath loses the old path
			out.Reverse = inspect.Irreversible
		}
	}
	// Rare: if {a} of the segment {a}-{b} goes into the host, the rule splits the segment once and misses unless
	// {a} is a label. An expression would go on to try other splits.
	if s.sub != nil && s.sub.splitsHostLabel() {
		out.Op, out.Args = inspect.OpUnknown, append([]string{s.action.String()}, h.allowedHosts.Entries()...)
		return out
	}
	switch s.op {
	case OpSetPath:
		replace("^()", s.args[0], inspect.AnyRest)
	case OpAddPathPrefix:
		replace("^(.*)", s.args[0], inspect.AnyRest)
	case OpStripPathSegments: // the second expression is for a path with no further segment
		replace(fmt.Sprintf("^(?:/[^/]*){%d}(/.*)", s.segments()), "", inspect.AnyRest)
		replace(fmt.Sprintf("^(?:/[^/]*){%d}/[^/]+()$", s.segments()-1), "", inspect.AnyRest)
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		removes := slices.ContainsFunc(s.match, func(prefix string) bool { return prefix != "" })
		renames := removes && strings.Trim(s.with(), "/") != ""
		out.MayBePassed = renames || !s.bySegment()
		for _, prefix := range s.match {
			expr, with := s.translatePrefix(prefix)
			if s.fold { // Outlines are case-sensitive, so the prefix goes into Caseless, the outlines for any case
				replace(expr, with, inspect.AnyRest)
				out.Paths[len(out.Paths)-1].Caseless = s.prefixOutlines(strings.ToLower(prefix))
			} else {
				replace(expr, with, s.prefixOutlines(prefix)...)
			}
		}
	case OpRewritePath, OpReplacePathRegex, OpRewritePathTemplate, OpRewriteURL:
		s.translateSubstitution(&out, h)
	case OpHostFromPathPrefix:
		out.Op, out.Args = uint8(s.op), h.allowedHosts.Entries()
	case OpSetHost, OpSetHostname, OpSetPort, OpSetScheme, OpReplaceHostSuffix, OpLowerPath: // package analysis has code for these
		out.Op, out.Args = uint8(s.op), s.args
	default:
		out.Op, out.Args = inspect.OpUnknown, []string{s.action.String()}
	}
	return out
}

// translateSubstitution fills in out for a rule whose pattern is a regular expression (sub.regex) or a path
// template (sub.from, as /u/{id}). A template is "mixed" if a parameter shares its segment, as in /v{n}.
func (s *step) translateSubstitution(out *inspect.Step, h *hookProgram) {
	sub, t := s.sub, &s.sub.template
	out.Paths = []inspect.Substitution{{
		Expr: sub.expression(), Template: t.path.translate(), All: sub.replacesAll(), GuardsEscapes: sub.guardsEscapes(),
		Outlines: s.outlines(), OnlyTestsSlashes: sub.from != nil && !sub.from.isMixed() && (sub.url == nil || !sub.url.choosesHost()),
	}}
	if e := s.engine(); e != nil {
		out.Paths[0].Caseless = caselessOutlines(e.Openings)
	}
	out.Pass.DropsOthers, out.Prepend, out.Reverse = t.dropsQuery, t.query.translate(), inspect.Irreversible
	if sub.to != nil { // the target can be matched, so responses can be mapped back
		out.Reverse, out.Lenient = inspect.ByTemplate, t.ofURL // RewriteURL lets other paths pass unchanged
	}
	u := sub.url
	if u == nil { // the rest is for a RewriteURL that concerns the host or the query
		return
	}
	out.URL.Host, _ = u.host.translateHost()
	out.URL.ToHost, out.URL.ToPort = u.toHost.translateHost()
	if u.choosesHost() {
		out.URL.Allowed = h.allowedHosts.Entries()
	}
	for _, pair := range u.pairs {
		if pair.required {
			out.URL.Pairs = append(out.URL.Pairs, inspect.Pair{Name: pair.name, Value: pair.value, Group: int(pair.group)})
		}
		out.Pass.Fates = append(out.Pass.Fates, inspect.Fate{Name: pair.name, Dropped: true})
	}
	slices.SortFunc(out.Pass.Fates, byName)
}

func byName(a, b inspect.Fate) int { return strings.Compare(a.Name, b.Name) }

func (parts templateParts) translateHost() (labels []inspect.Part, port string) {
	for i, part := range parts {
		text := part.Text
		if i == len(parts)-1 {
			text, port = hostname.Split(text)
		}
		switch {
		case part.Group > 0:
			labels = append(labels, inspect.Part{Group: part.Group})
		case strings.HasPrefix(text, "["): // an IPv6 address can have dots
			labels = append(labels, inspect.Part{Text: text})
		default:
			for label := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '.' }) {
				labels = append(labels, inspect.Part{Text: label})
			}
		}
	}
	return labels, port
}

// prefixOutlines returns the outlines of the paths that begin with one prefix of s.
func (s *step) prefixOutlines(prefix string) []string {
	switch {
	case s.slash == needsSlash:
		return []string{prefix + "/" + inspect.AnyRest} // ^/a/(.*)$ matches only below /a/
	case s.bySegment(): // /api matches whole segments, and so not /apix
		return []string{prefix, prefix + "/" + inspect.AnyRest}
	}
	return []string{prefix + inspect.AnyRest}
}

// outlines returns outlines that cover the paths which s.sub matches. For an expression, they are its few
// fixed paths, as for ^/(a|b)$, or else its literal beginning followed by any text.
func (s *step) outlines() (outlines []string) {
	sub := s.sub
	if sub.from != nil {
		var outline []byte
		for _, part := range sub.from.bySegment() { // it has at most one parameter in each segment
			switch part.Group {
			case 0:
				outline = append(outline, part.Text...)
			case int(sub.from.rest):
				outline = append(outline, inspect.AnyRest...)
			default: // the mark stands for a whole segment, so the v of /v{n} is taken off again
				outline = append(outline[:bytes.LastIndexByte(outline, '/')+1], inspect.AnySegment...)
			}
		}
		return []string{string(outline)}
	}
	for _, literal := range sub.literals() {
		outlines = append(outlines, canonical(literal.Path))
	}
	if outlines != nil {
		return outlines
	}
	beginning := ""
	if expr, _ := s.expression().Escaped(); expr.Anchored() {
		beginning, _, _ = strings.Cut(expr.Prefix(), "%") // an expression may end within an escape
	}
	return []string{beginning + inspect.AnyRest}
}

// caselessOutlines returns an outline in lower case for each opening of an expression. An opening is a text
// with which some of the matching paths begin.
func caselessOutlines(openings *regex.Openings) (outlines []string) {
	for _, opening := range openings.List {
		outline := strings.ToLower(validBeginning(opening.Text))
		if !opening.EndsPath || len(outline) < len(opening.Text) {
			outline += inspect.AnyRest
		}
		outlines = append(outlines, outline)
	}
	return outlines
}

// validBeginning returns text up to its first incomplete escape, or the first byte that no path has.
func validBeginning(text string) string {
	for i := 0; i < len(text); i++ {
		_, isEscape := escape.Octet(text, i)
		if c := text[i]; c <= ' ' || c > '~' || c == '%' && !isEscape {
			return text[:i]
		}
	}
	return text
}

// translatePrefix returns an expression that captures what follows prefix, and the text that the action puts
// before the capture: ^/api(/.*)?$ and /v2. Simple regular expressions are compiled to prefix actions too, and
// s.slash records how they treat the slash after the prefix. Each case names a rule that it is for.
func (s *step) translatePrefix(prefix string) (expr, with string) {
	expr, with = "^"+regex.QuotePath(prefix), strings.Join(s.args, "")
	if s.fold {
		expr = "(?i)" + expr
	}
	switch {
	case s.slash == needsSlash: // from ^/a/(.*)$ to /$1
		return expr + "(/.*)", with
	case s.bySegment() && strings.HasSuffix(with, "/"): // from ^/a(/|$)(.*) to /b/$2
		return expr + "(?:/|$)(.*)", with
	case s.bySegment(): // ReplacePathPrefix("/a", "/b")
		return expr + "(/.*)?$", with
	case strings.HasSuffix(with, "/"): // ReplacePathText("/a", "/b/"), which merges the two slashes
		return expr + "/?(.*)", with
	}
	return expr + "(.*)", with
}

// labelGroup captures what [escape.IsLabel] accepts.
const labelGroup = "([0-9A-Za-z](?:[-0-9A-Za-z]{0,61}[0-9A-Za-z])?)"

// expression returns a regular expression for the paths that sub matches, with the same groups.
func (sub *substitution) expression() string {
	if sub.from == nil {
		return sub.regex.source
	}
	var expr strings.Builder
	expr.WriteString("^")
	for _, part := range sub.from.parts {
		switch {
		case part.Group == 0:
			expr.WriteString(regex.QuotePath(part.Text))
		case sub.url != nil && sub.url.toHost.has(part.Group): // the value goes into the host
			expr.WriteString(labelGroup)
		case part.Group == int(sub.from.rest):
			expr.WriteString("(.*)")
		case sub.from.beginsSegment(part.Group) && sub.from.endsSegment(part.Group):
			expr.WriteString("([^/]+)")
		default: // the parameter shares its segment, as in {name}.{type}
			expr.WriteString("(" + pathtemplate.ValueExpression(sub.from.textAfter(part.Group)) + ")")
		}
	}
	return expr.String() + "$"
}

func (parts templateParts) translate() (out []inspect.Part) {
	for _, p := range parts {
		out = append(out, inspect.Part{Text: p.Text, Group: p.Group})
	}
	return out
}

// appendTranslated appends a step for the pass of q, unless that does nothing, and one for each default.
func (q *queryStage) appendTranslated(steps []inspect.Step) []inspect.Step {
	if p := &q.pass; !p.appendOnly || p.added != "" {
		steps = append(steps, inspect.Step{Pass: p.translate()})
	}
	for _, d := range q.defaults {
		steps = append(steps, inspect.Step{Op: uint8(OpDefaultQuery), Args: []string{d.name, d.pair[len("&"):]}})
	}
	return steps
}

// translate translates p, which gives each of its names a fate: keep, drop or a rename. The result lists a name
// only if it is renamed, or is an exception to what p does by default.
func (p *queryPass) translate() inspect.QueryPass {
	out := inspect.QueryPass{DropsOthers: p.others == drop}
	for i, name := range p.names {
		f, droppedByDefault := p.fates[i], out.DropsOthers || p.keys.hasPrefix(escapeQuery(name))
		switch {
		case f > keep: // a positive fate is a rename, and counts from 1 in p.newNames
			out.Fates = append(out.Fates, inspect.Fate{Name: name, NewName: query.Decode(p.newNames[f-1][len("&"):])})
		case droppedByDefault != (f == drop):
			out.Fates = append(out.Fates, inspect.Fate{Name: name, Dropped: f == drop})
		}
	}
	slices.SortFunc(out.Fates, byName)
	if !out.DropsOthers {
		out.Prefixes, out.RawDrops = p.keys.prefixes, slices.Sorted(maps.Keys(p.rawDrops))
	}
	if p.added != "" {
		out.Append = strings.Split(p.added[len("&"):], "&")
	}
	return out
}
