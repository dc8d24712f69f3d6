package nginx

// This file has the state of the translation of one snippet.

import (
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A snippetReader translates one snippet, or one of its blocks.
type snippetReader struct {
	*script
	o        *object
	server   bool           // it is a server-snippet
	at       rewrite.Origin // of the current directive
	lines    []*rewriteLine // that do not redirect
	expanded int            // bytes of header values that each path expands

	report     *dialect.Report // of the Ingress, or of the block
	outer      *snippetReader  // nil outside a block
	inside     string          // "if", "location" or ""
	captures   *regex.Expr     // the block's test of the path, or nil
	withQuery  bool            // it is a test of $request_uri
	access     accessList
	structured bool // there is a block or a fixed response
	chained    bool // a rewrite has changed the path that later directives see
	varies     bool // an if has rewrites

	variables [][]string // the matches of setVariable, or nil until they are needed
}

// fail reports that the current directive, of class c, cannot be applied.
func (r *snippetReader) fail(c class.Class, code ingress.Code, format string, args ...any) *ingress.Problem {
	r.closes = r.closes || c.Outcome() == class.Closed
	return r.report.Fail(c, code, r.at, format, args...)
}

// decline is like fail for a directive that nginx accepts.
func (r *snippetReader) decline(c class.Class, code ingress.Code, format string, args ...any) {
	r.fail(c, code, format, args...).Nature = ingress.Unsupported
}

// A rewriteLine is a rewrite directive.
type rewriteLine struct {
	matcher
	at   rewrite.Origin
	to   target
	flag string
	hook rewrite.Hook
	ends bool // if it matches, nginx skips the lines after it
	// leaks is set if a line that nginx would skip can match its result.
	leaks bool
}

// unreachable reports d if an earlier directive answers every request.
func (r *snippetReader) unreachable(d snippet.Directive) bool {
	if r.ends() {
		r.o.Warn(CodeRedirectWins, r.at, "%s is never reached, because an earlier directive answers every request: put it first if it should apply, and otherwise remove it", d)
	}
	return r.ends()
}
