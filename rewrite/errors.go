package rewrite

// The errors of Clean, Apply and Compile.

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/errlist"
	"github.com/readdress/readdress/internal/faults/quoted"
)

// ErrRefused matches every request-time error of this package with errors.Is.
// Respond to such a request with 400 Bad Request.
var ErrRefused = errors.New("rewrite: request refused")

// Errors returned for a request. They are preallocated and match [ErrRefused].
var (
	// ErrTarget: the request target is not in origin-form or absolute-form.
	ErrTarget = refuse("request target is not a path or an absolute http URL")
	// ErrDotSegment: the path has, or a rewrite would create, a segment "." or
	// ".." in any spelling. That includes the hidden ones that [DotSegments]
	// describes, such as "..;" and "..%2F".
	ErrDotSegment = refuse("path has a dot-segment")
	// ErrPath: the path is empty or relative, or contains an invalid byte or
	// escape, or a replacement would separate the characters of an escape.
	ErrPath = refuse("path is malformed")
	// ErrHost: the host is invalid or not allowed, before or after the rewrite.
	ErrHost = refuse("host is malformed or not allowed")
	// ErrQuery: the query contains an invalid byte.
	ErrQuery = refuse("query is malformed")
	// ErrTooLong: the path or the query is, or would become, longer than allowed. That includes a path which is
	// too long for the number of rules that match it one after the other; see [Compile].
	ErrTooLong = refuse("path or query is too long")
	// ErrBudget: matching a regular expression against this path takes more work than
	// [RegexpLimits].Budget allows, by itself or together with those that the hook has run before.
	ErrBudget = refuse("path is too long for a regular expression, unless Options.Regexp.Budget is raised")
)

type refusal struct{ msg string }

func refuse(msg string) error { return &refusal{msg} }

func (e *refusal) Error() string        { return "rewrite: " + e.msg }
func (e *refusal) Is(target error) bool { return target == ErrRefused }

// ErrNoAllowedHosts is the cause of a RuleError if the Options allow no host to
// [HostFromPathPrefix], or to a [RewriteURL] with a parameter in its new host.
var ErrNoAllowedHosts = errors.New("lets the request choose the host: list what it may choose in Options.AllowedHosts, or set AllowAnyHost")

// A RuleError describes an invalid rule.
type RuleError struct {
	Index  int    // index in the slice passed to Compile, or -1 for Options
	Origin Origin // copied from the rule
	Op     Op     // kind of the rule's action (the inner one for Last), or 0 if there is none
	Param  string // invalid parameter, such as "prefix[1]", or "" for the whole rule
	Offset int    // byte offset in the parameter, or -1 for all of it
	Err    error  // what is wrong and what to write instead
}

// Error returns one line that names the rule, the action and the parameter.
func (e *RuleError) Error() string {
	var b strings.Builder
	if e.Index < 0 {
		b.WriteString("options")
	} else {
		b.WriteString("rule " + strconv.Itoa(e.Index))
		if e.Origin != (Origin{}) {
			b.WriteString(" (" + e.Origin.String() + ")")
		}
	}
	if e.Op != 0 {
		b.WriteString(": " + e.Op.String())
	}
	if e.Param != "" {
		b.WriteString(": " + e.Param)
	}
	if e.Err != nil {
		b.WriteString(": " + e.Err.Error())
	}
	return b.String()
}

// Unwrap returns e.Err.
func (e *RuleError) Unwrap() error { return e.Err }

// RuleErrors lists all errors in a set of rules, ordered by rule and parameter.
// [Compile], [Program.Lint] and [Program.Invertible] return it.
type RuleErrors []*RuleError

// Error returns one line for each of the first hundred errors, and counts the rest.
func (l RuleErrors) Error() string { return errlist.Lines("rewrite: ", l) }

// Unwrap returns the individual errors, for errors.Is and errors.As.
func (l RuleErrors) Unwrap() []error { return errlist.Unwrap(l) }

// err returns l, sorted, as an error, or nil if it is empty.
func (l RuleErrors) err() error {
	if len(l) == 0 {
		return nil
	}
	return l.sorted()
}

// sorted sorts l by rule, in place, and returns it.
func (l RuleErrors) sorted() RuleErrors {
	slices.SortStableFunc(l, func(a, b *RuleError) int { return a.Index - b.Index })
	return l
}

// maxQuoted is the number of bytes of a value that an error message repeats.
const maxQuoted = 64

// quote quotes a value for a message and cuts long ones.
func quote(s string) string { return quoted.Text(s, maxQuoted) }
