package overlap

// This file decides whether a template or an expression was written as an exception to a longer path.

import (
	"path"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
)

// maxWalk bounds the work for one pair. A path with a longer beginning has no such exceptions.
const maxWalk = 256

// mentions reports whether the text of q has the last segment of the beginning of p in one piece.
func (q *Path) mentions(p *Path) bool {
	return !IsLiteral(q.Of) && strings.Contains(strings.ToLower(q.Of.Path), path.Base(p.beginning))
}

// picksOut reports whether q, which seems to be an exception to the longer p, is one. It has to spell
// the last segment of the beginning of p at its place, and not just have it in the name of a group or
// match it by a class. Whatever else q matches is then part of the exception. There is nothing to check
// if q takes no request from p.
func (q *Path) picksOut(p *Path) bool {
	if len(p.literal) > maxWalk {
		return false
	}
	beginning, whole := p.literal, asFolder(p.literal)
	if p.Of.Type == route.Prefix {
		beginning = whole
	}
	return !q.walker().MayBegin(beginning, p.folds) || q.walker().Spells(whole, p.folds)
}

// Respell is [regex.Walker.Respell] for p, which has to be a template or an expression.
func (p *Path) Respell(path string, isFree []bool, steps *int) string {
	return p.walker().Respell(path, isFree, steps)
}

func (p *Path) walker() *regex.Walker {
	p.walk.Do(func() { p.walked = regex.NewWalker(p.Expression()) })
	return p.walked
}

// Expression returns p, which has to be a template or an expression, as that of a [route.Regex].
func (p *Path) Expression() string {
	if p.Of.Type == route.Template {
		return templateExpression(p.Of.Path)
	}
	return p.Of.Path
}

// templateExpression returns an expression for the paths of a valid template.
func templateExpression(template string) string {
	segments, _ := pathtemplate.Parse(template)
	expr, isOpen := pathtemplate.Expression(segments, regexp.QuoteMeta)
	if isOpen {
		expr += ".*"
	}
	return expr + "$"
}
