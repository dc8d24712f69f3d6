package route

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/rewrite"
)

// An inspector implements the functions of internal/inspect/inroute, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

// An anyTable is a *Table[T] of any T, which a method cannot have as a type parameter.
type anyTable interface {
	matchIndex(rewrite.URL, Request) int
	captures(expr, path string) []inspect.Capture
	finder() any
	shadows(withContinued bool) []Shadow
}

func (inspector) MatchIndex(table any, u rewrite.URL, r Request) int {
	return table.(anyTable).matchIndex(u, r)
}

func (t *Table[T]) matchIndex(u rewrite.URL, r Request) int {
	if t.empty() {
		return -1
	}
	i, err := t.index.find(u.Host, u.Path, newRequest(&u, r))
	if err != nil {
		return -1
	}
	return int(i)
}

func (inspector) Captures(table any, expr, path string) []inspect.Capture {
	return table.(anyTable).captures(expr, path)
}

func (t *Table[T]) captures(expr, path string) []inspect.Capture {
	if t.empty() || t.index.groups[expr] == nil {
		return nil
	}
	return t.index.groups[expr].find(path)
}

func (inspector) Finder(table any) any { return table.(anyTable).finder() }

func (t *Table[T]) finder() any {
	return func(scheme, host, path, query string, r Request) (value T, others token.Methods, err error) {
		if t.empty() {
			return value, 0, nil
		}
		req := request{scheme: scheme, query: query, r: r}
		i, err := t.index.find(host, path, &req)
		if i < 0 || err != nil {
			return value, req.otherMethods, err
		}
		return t.values[i], 0, nil
	}
}

func (inspector) LiteralShadows(table any) []Shadow { return table.(anyTable).shadows(false) }
