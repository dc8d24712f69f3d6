package haproxy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// setHeaders gives e the header rules of annotations and snippets in HAProxy's order.
func (s *settings) setHeaders(e *ingress.Entry, annotated headerRules) {
	e.RequestHeaders = slices.Concat(s.early.request, annotated.request, s.late.request)
	e.ResponseHeaders = slices.Concat(s.early.response, s.late.response, annotated.response)
	e.Rules = slices.Concat(s.early.host, annotated.host, s.late.host)
}

// hostRule returns the rule that sets the Host header.
func (r *reader) hostRule(host string, at rewrite.Origin) []rewrite.Rule {
	action := rewrite.SetHost(strings.TrimSpace(host))
	if validate(action, at, r.cluster).failed(&r.Report, class.Rewrite) {
		return nil
	}
	return []rewrite.Rule{{Action: action, Origin: at}}
}

// addRequestHeaders adds operations to h. One that sets Host becomes its rule.
func (r *reader) addRequestHeaders(h *headerRules, at rewrite.Origin, ops ...ingress.HeaderOp) {
	for _, op := range ops {
		if strings.EqualFold(op.Name, "Host") {
			h.host = r.hostRule(op.Value, at)
		} else {
			h.request = append(slices.Clip(h.request), op)
		}
	}
}

// headerOp parses the value of a header and validates the field.
func headerOp(action ingress.HeaderAction, name, format field) (ingress.HeaderOp, *fault) {
	value, bad := format.literal()
	if err := token.CheckField(name.text, value); err != nil {
		bad = &fault{CodeValue, name.at, err}
	}
	return ingress.HeaderOp{Op: action, Name: name.text, Value: value}, bad
}

// headerLines parses lines of a name and a value, and skips those that are invalid.
// haproxy-ingress allows a colon between the two, and haproxytech quotes around the
// value.
func (r *reader) headerLines(v dialect.Value) (ops []ingress.HeaderOp) {
	colon := ""
	if r.Table.Controller == dialect.HAProxyIngress {
		colon = ":"
	}
	lines := 0
	for at, line := range v.Items("\n") {
		lines++
		if lines > maxItems {
			r.Error(CodeValue, at, "only the first %d lines are read", maxItems)
			break
		}
		end := strings.IndexAny(line, colon+" \t")
		if end < 0 {
			r.Error(CodeValue, at, "this line is ignored: write a header name and a value")
			continue
		}
		text := strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line[end:]), colon))
		value := field{text, dialect.Advance(at, len(line)-len(text))}
		if n := len(text); colon == "" && n > 1 && text[0] == '"' && text[n-1] == '"' {
			value = field{text[1 : n-1], dialect.Advance(value.at, 1)}
		}
		if op, bad := headerOp(ingress.SetHeader, field{line[:end], at}, value); bad != nil {
			p := r.Error(bad.code, bad.at, "%v; the header is not set", bad.err)
			if !strings.HasPrefix(v.Name, "response") {
				ops = append(ops, dialect.Replacement{Name: line[:end], Value: text}.Withhold(p)...)
			}
		} else {
			ops = append(ops, op)
		}
	}
	return ops
}

// snippet returns h with the plain header rules of a snippet added. Every other
// directive gets the outcome of its class.
func (r *reader) snippet(h headerRules, v dialect.Value) headerRules {
	fail := func(c class.Class, offset int, what string) *ingress.Problem {
		r.guarded = r.guarded || c.Outcome() == class.Closed
		return r.Fail(c, CodeSnippet, dialect.Advance(v.Origin(), offset), "%s: %v", what, dialect.Handle(v.Name))
	}
	rejections := snippet.HAProxyRejections(v.Raw)
	r.rejections = r.rejections.With(rejections)
	_, bounded := rejections.Scopes()
	list, bad := snippet.HAProxy(v.Raw)
	if bad >= 0 {
		fail(v.Class, bad, "this quote is not closed")
	}
	for _, d := range list {
		c, at := snippet.HAProxyClass(d), dialect.Advance(v.Origin(), d.Offset)
		op, plain := plainHeader(d)
		switch {
		case c == class.Harmless:
			r.Note(CodeIgnored, at, "%q is ignored: it does not affect routing or rewriting", d)
		case bounded && snippet.HAProxyRejects(d) && r.Omitted():
			r.Error(CodeSnippet, at, "%q is unsupported (%s), and where a path is not served, another route can forward the requests that it would reject: %v",
				d, c.Effect(), dialect.Handle(v.Name))
		case bounded && snippet.HAProxyRejects(d): // see rejections.go
			p := r.Error(CodeSnippet, at, "%q is unsupported (%s), so the requests that it can match answer 500: %v", d, c.Effect(), dialect.Handle(v.Name))
			p.Status = 500
		case !plain, c == class.Rewrite && op.Op != ingress.SetHeader:
			p := fail(c, d.Offset, fmt.Sprintf("%q is unsupported (%s)", d, c.Effect()))
			if len(h.request)+len(h.response) < maxItems {
				h.request = append(slices.Clip(h.request), replacementOf(d).Withhold(p)...)
			}
		case len(h.request)+len(h.response) == maxItems:
			fail(c, d.Offset, fmt.Sprintf("only %d header rules are supported", maxItems))
		case d.Name == "http-request":
			r.addRequestHeaders(&h, at, op)
		default:
			h.response = append(slices.Clip(h.response), op)
		}
	}
	return h
}

// replacementOf returns the header of the request that d would set or delete. It has no name if there is none.
func replacementOf(d snippet.Directive) dialect.Replacement {
	switch {
	case d.Name == "http-request" && len(d.Args) >= 3 && d.Args[0] == "set-header":
		return dialect.Replacement{Name: d.Args[1], Value: d.Args[2], IsConditional: len(d.Args) > 3}
	case d.Name == "http-request" && len(d.Args) >= 2 && d.Args[0] == "del-header":
		return dialect.Replacement{Name: d.Args[1], IsConditional: len(d.Args) > 2}
	}
	return dialect.Replacement{}
}

var headerActions = map[string]ingress.HeaderAction{"set-header": ingress.SetHeader, "add-header": ingress.AddHeader}

// plainHeader returns the operation of a header rule that has no condition, no
// expression and no environment variable.
func plainHeader(d snippet.Directive) (op ingress.HeaderOp, ok bool) {
	switch {
	case d.Name != "http-request" && d.Name != "http-response":
	case len(d.Args) == 2 && d.Args[0] == "del-header":
		return ingress.HeaderOp{Op: ingress.RemoveHeader, Name: d.Args[1]}, token.Is(d.Args[1])
	case len(d.Args) == 3 && !strings.Contains(d.Args[2], "$"):
		action, known := headerActions[d.Args[0]]
		op, bad := headerOp(action, field{text: d.Args[1]}, field{text: d.Args[2]})
		return op, known && bad == nil
	}
	return op, false
}
