package manifests

// Positions, errors and problems.

import (
	"cmp"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress"
)

// A Position is a place in a file. The zero Position means that it is unknown.
type Position struct {
	File   string
	Line   int // from 1, or 0 for the file as a whole
	Column int // from 1, in bytes of UTF-8
	// Plus is a byte offset into the value that begins at Line and Column. It is 0
	// unless the file does not spell that value out, as with base64.
	Plus int
}

// String returns "file:line:column", followed by "+n" if Plus is n, or just the
// file if there is no line.
func (p Position) String() string { return document.Position(p).String() }

// Compare orders positions by file, line and column. It returns -1, 0 or +1.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.File, q.File), cmp.Compare(p.Line, q.Line), cmp.Compare(p.Column, q.Column), cmp.Compare(p.Plus, q.Plus))
}

// An Error says why a file cannot be read or an object cannot be decoded.
type Error struct {
	Position Position
	Detail   string // what is wrong and how to fix it
}

// Error returns the position and the detail.
func (e *Error) Error() string { return e.Position.String() + ": " + e.Detail }

func newError(err *document.Error) *Error { return &Error{Position(err.Position), err.Detail} }

// A Problem is an [ingress.Problem] with its position in a file.
type Problem struct {
	Position Position
	ingress.Problem
}

// Error returns the position and the problem in one line.
func (p Problem) Error() string { return p.Position.String() + ": " + p.Problem.Error() }

// The codes of the problems in a [Set].
const (
	// CodeValue: a value has a type that Kubernetes rejects, such as a number as an
	// annotation, so the object is not used. Fix: quote the value.
	CodeValue ingress.Code = "manifest-value" // traits: Unread
	// CodeObject: an object does not fit the schema of its kind and is not used.
	// Fix: correct the field named in the message.
	CodeObject ingress.Code = "manifest-object" // traits: Unread
	// CodeDuplicate: two objects have the same kind, namespace and name, and only the
	// first is used. Fix: rename one, or merge the two and keep the guards of both.
	CodeDuplicate ingress.Code = "manifest-duplicate" // traits: Unread
	// CodeKind: an object of this kind, or a file that is not a manifest, is not
	// read. Nor is a second ConfigMap of one controller, which is an error. Fix: select
	// one of the ConfigMaps. Otherwise none is needed, unless the object routes traffic
	// or its kind is misspelled.
	CodeKind ingress.Code = "manifest-kind" // traits: Comparison, Unread
	// CodeGuard: a policy, a global plugin, an extension of Istio or a ConfigMap's setting
	// may restrict access but is not applied. For a policy that can keep clients out, the
	// files are refused. Fix: enforce it in the proxy and list it as handled, or follow the message.
	CodeGuard ingress.Code = "manifest-guard" // traits: Unread
	// CodeField: Kubernetes would reject the object or drop a field of it, because
	// the field is unknown, missing or invalid, or kubectl would read it in another way. The
	// object is still used here. Fix: correct the field named in the message.
	CodeField ingress.Code = "manifest-field" // traits: Misdirects
	// CodeUnreadable: a file in a folder cannot be read and is skipped. That is an error
	// if it looks like a routing object, and otherwise a note. Fix: correct the syntax.
	CodeUnreadable ingress.Code = "manifest-unreadable" // traits: Unread
	// CodeUnrendered: Helm, kustomize, Flux or SOPS changes a source before the cluster
	// gets it. That is a warning if routes cannot be checked because of it, or are not
	// deployed as they are written, and otherwise a note.
	// Fix: check the output of the command in the message.
	CodeUnrendered ingress.Code = "manifest-unrendered" // traits: Unread
)

// report adds a problem at a node of an object, and returns it for further facts.
func (s *Set) report(severity ingress.Severity, code ingress.Code, o *Object, n *document.Node, format string, args ...any) *Problem {
	return s.reportError(severity, code, o.Source(), o.errorf(n, format, args...))
}

func (s *Set) reportError(severity ingress.Severity, code ingress.Code, source ingress.Source, err *Error) *Problem {
	s.Problems = append(s.Problems, Problem{err.Position, ingress.Problem{Severity: severity, Code: code, Source: source, Detail: err.Detail}})
	return &s.Problems[len(s.Problems)-1]
}
