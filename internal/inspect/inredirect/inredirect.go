// Package inredirect is the way into package redirect that package inspect describes.
package inredirect

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

var inspector = inspect.Find[interface {
	FindVarying(*redirect.List, rewrite.URL, redirect.Request) (redirect.Answer, []string, error)
}]()

// FindVarying is List.FindRequest that also returns the names for the header Vary, which must not be
// modified. An Answer has no room for them, because it has to stay comparable.
func FindVarying(l *redirect.List, u rewrite.URL, r redirect.Request) (_ redirect.Answer, vary []string, _ error) {
	return inspector.FindVarying(l, u, r)
}
