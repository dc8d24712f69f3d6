package overlap

// This file decides whether a template or an expression was written as an exception to a longer path.

import (
	"path"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/regex"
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

func (p *Path) walker() *regex.Walker {
	p.walk.Do(func() {
		expr := p.Of.Path
		if p.Of.Type == route.Template {
			expr = templateExpression(expr)
		}
		p.walked = regex.NewWalker(expr)
	})
	return p.walked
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
