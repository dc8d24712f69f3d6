package redirect

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

// An inspector implements the functions of internal/inspect/inredirect, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) FindVarying(l *List, u rewrite.URL, r Request) (Answer, []string, error) {
	return l.findVarying(u, r)
}
