package haproxy

import (
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// A fault is a mistake in a value. The caller knows what it means for the path.
type fault struct {
	code ingress.Code
	at   rewrite.Origin
	err  error
}

// failed reports f, if it is not nil, with the outcome of class c.
func (f *fault) failed(r *dialect.Report, c class.Class) bool {
	if f != nil {
		r.Fail(c, f.code, f.at, "%v", f.err)
	}
	return f != nil
}

// validate returns what keeps an action from compiling, or nil.
func validate(a rewrite.Action, at rewrite.Origin, c *ingress.Cluster) *fault {
	if err := judge.Action(a, c); err != nil {
		return &fault{CodeValue, at, err.Err}
	}
	return nil
}

// A field is a part of an annotation or of a path, with its position.
type field struct {
	text string
	at   rewrite.Origin
}

func fieldOf(v dialect.Value) field { return field{v.Text, v.At(0)} }

// format parses f as a log-format string of text and the groups \0 to \9.
func (f field) format() (t dialect.Template, bad *fault) {
	var text []byte
	for i := 0; i < len(f.text); i++ {
		switch c, rest := f.text[i], f.text[i+1:]; {
		case c == '%' && strings.HasPrefix(rest, "%"):
			text = append(text, '%')
			i++
		case c == '%':
			return nil, &fault{CodeExpression, dialect.Advance(f.at, i), errors.New("only HAProxy can evaluate a log-format expression: write literal text, with %% for a percent sign")}
		case c == '\\' && rest != "" && '0' <= rest[0] && rest[0] <= '9':
			t, text = append(t, dialect.Piece{Text: string(text), Group: int(rest[0] - '0'), Offset: i}), text[:0]
			i++
		case c == '\\':
			return nil, &fault{CodeValue, dialect.Advance(f.at, i), errors.New(`a backslash is valid only in \0 to \9, the groups of a regular expression`)}
		default:
			text = append(text, c)
		}
	}
	return append(t, dialect.Piece{Text: string(text)}), nil
}

// literal parses f as a format without groups.
func (f field) literal() (string, *fault) {
	t, bad := f.format()
	if bad != nil {
		return "", bad
	}
	if len(t.References()) > 0 {
		return "", &fault{CodeValue, dialect.Advance(f.at, t[0].Offset), errors.New("there is no regular expression for this group to refer to: remove it")}
	}
	return t[0].Text, nil
}

// A replacement makes a new path from what a regular expression matches.
type replacement struct {
	expr            *regex.Expr
	target          dialect.Template
	regex, template string // the arguments of rewrite.RewritePath
	origin          rewrite.Origin
}

func (p *replacement) action() rewrite.Action { return rewrite.RewritePath(p.regex, p.template) }

// newReplacement parses an expression and its format. Warnings go to r.
func newReplacement(r *dialect.Report, c *ingress.Cluster, from, to field) (*replacement, *fault) {
	target, bad := to.format()
	if bad != nil {
		return nil, bad
	}
	expr, err := regex.Parse(from.text)
	if err != nil {
		return nil, &fault{CodeRegexp, dialect.Advance(from.at, err.Offset), err}
	}
	target, missing := target.Within(0, expr.Groups())
	p := &replacement{expr, target, from.text, target.String(), from.at}
	if slices.ContainsFunc(target.References(), func(ref dialect.Piece) bool { return ref.Group == 0 }) {
		// Package rewrite has no group 0, so the whole match becomes group 1.
		shifted := slices.Clone(target)
		for i := range shifted {
			shifted[i].Group++
		}
		p.regex, p.template = "("+from.text+")", shifted.String()
	}
	if err := judge.Action(p.action(), c); err != nil && err.Param == "regex" {
		return nil, &fault{CodeRegexp, dialect.Advance(from.at, max(0, err.Offset)), err.Err}
	} else if err != nil {
		return nil, &fault{CodeValue, to.at, err.Err}
	}
	if len(missing) > 0 {
		r.Warn(CodeNoGroup, dialect.Advance(to.at, missing[0].Offset), `the expression has no group %d, so \%[1]d is empty`, missing[0].Group)
	}
	if i := strings.IndexByte(to.text, '?'); i >= 0 {
		r.Warn(CodeQuery, dialect.Advance(to.at, i), "HAProxy would send two question marks; here this query is put before the request's own")
	}
	return p, nil
}
