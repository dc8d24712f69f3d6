package dialect

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Report records the problems of an object or of one of its paths, and their
// outcome.
type Report struct {
	Out     *ingress.Translation // receives the problems
	Source  ingress.Source
	Where   string // begins every detail, such as "on Service web: "
	Outcome class.Outcome
	Reason  ingress.Code // of the first problem that closes the paths or leaves them out
	// Failures are all the problems that do so, without those of the report that For has copied.
	Failures []Failure
	// ClosedStatus, unless it is 0, is what messages say in place of 500.
	ClosedStatus int

	// Policies are those of the paths. Reports share the slice, so clip it to append.
	Policies policy.List
	snippets policy.List // that may be guards; only a closed entry gets them
}

// A Failure is something that could not be applied to a path.
type Failure struct {
	Code ingress.Code
	Key  string // of the annotation or field
}

// For returns a report for one path of r's object. It begins with r's outcome
// and policies.
func (r *Report) For(path ingress.Source) Report {
	part := *r
	part.Source, part.Failures = path, nil
	return part
}

// Include adds the outcome and the policies of another object that applies to the path.
func (r *Report) Include(other *Report) {
	r.Outcome, r.Reason = max(r.Outcome, other.Outcome), cmp.Or(r.Reason, other.Reason)
	r.Policies, r.snippets = slices.Concat(r.Policies, other.Policies), slices.Concat(r.snippets, other.snippets)
}

// Close closes the path for a problem that is reported elsewhere.
func (r *Report) Close(code ingress.Code) { r.Outcome, r.Reason = class.Closed, cmp.Or(r.Reason, code) }

// Status returns what a closed path answers.
func (r *Report) Status() int { return cmp.Or(r.ClosedStatus, 500) }

// Add records a problem, and returns it so that the caller can add facts before it records the
// next. Control characters in its detail are escaped. If the last argument is an
// *ingress.Remedy, it also becomes the problem's Remedy. Arguments that are errors contribute
// what package cause defines.
func (r *Report) Add(s ingress.Severity, code ingress.Code, at rewrite.Origin, format string, args ...any) *ingress.Problem {
	if len(args) > 0 || strings.Contains(format, "%") {
		format = fmt.Sprintf(format, args...)
	}
	p := r.Adopt(ingress.Problem{Severity: s, Code: code, Nature: code.Nature(), Detail: format}, at)
	Advise(p, RemedyIn(args))
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			addFacts(p, err)
		}
	}
	return p
}

// Adopt records a problem that has no place yet, such as one of Cluster.Resolve.
func (r *Report) Adopt(p ingress.Problem, at rewrite.Origin) *ingress.Problem {
	p.Source, p.Origin, p.Detail = r.Source, at, oneLine(r.Where+p.Detail)
	r.Out.Problems = append(r.Out.Problems, p)
	return &r.Out.Problems[len(r.Out.Problems)-1]
}

func addFacts(p *ingress.Problem, err error) {
	syntax, _ := errors.AsType[*regex.Error](err)
	if errors.Is(err, errors.ErrUnsupported) || syntax != nil && syntax.OnlyPCRE && traits.Has(p.Code, traits.PCRE) {
		p.Nature = ingress.Unsupported
	}
	if missing, ok := errors.AsType[*cause.Missing](err); ok {
		p.Missing = ingress.ObjectRef(missing.Ref)
	}
	if errors.Is(err, cause.ErrNamespace) {
		p.Err = err
	}
}

// Advise gives p a remedy, which may be nil. What an option of the proxy can apply is no
// mistake in the object.
func Advise(p *ingress.Problem, remedy *ingress.Remedy) {
	applies := func(o ingress.Option) bool {
		return o == ingress.OptionHandled || o == ingress.OptionEnforce || o == ingress.OptionDropIn || o == ingress.OptionAllowedHosts
	}
	p.Remedy = remedy
	if remedy != nil && slices.ContainsFunc(remedy.Options, applies) {
		p.Nature = ingress.Unsupported
	}
}

// RemedyIn returns the last argument of a message if it is a remedy, and otherwise nil.
func RemedyIn(args []any) (remedy *ingress.Remedy) {
	if len(args) > 0 {
		remedy, _ = args[len(args)-1].(*ingress.Remedy)
	}
	return remedy
}

// Handle returns the remedy of listing name as handled. An empty name stands for the
// annotation or field that the problem is about.
func Handle(name string) *ingress.Remedy {
	return &ingress.Remedy{Options: []ingress.Option{ingress.OptionHandled}, Name: oneLine(name)}
}

// Note records a note.
func (r *Report) Note(code ingress.Code, at rewrite.Origin, format string, args ...any) *ingress.Problem {
	return r.Add(ingress.Note, code, at, format, args...)
}

// Warn records a warning.
func (r *Report) Warn(code ingress.Code, at rewrite.Origin, format string, args ...any) *ingress.Problem {
	return r.Add(ingress.Warning, code, at, format, args...)
}

// Error records a mistake after which the path is still served.
func (r *Report) Error(code ingress.Code, at rewrite.Origin, format string, args ...any) *ingress.Problem {
	return r.Add(ingress.Error, code, at, format, args...)
}

// Relate adds other places to the last problem.
func (r *Report) Relate(to ...ingress.Source) {
	last := &r.Out.Problems[len(r.Out.Problems)-1]
	last.Related = append(last.Related, to...)
}

// Fail records that something of class c cannot be applied. The class decides
// the outcome and the severity, and the consequence is appended to the detail.
func (r *Report) Fail(c class.Class, code ingress.Code, at rewrite.Origin, format string, args ...any) *ingress.Problem {
	outcome := c.Outcome()
	if outcome == class.Omitted && r.Policies.Guarded() {
		outcome = class.Closed
	}
	if outcome > max(r.Outcome, class.Warned) {
		r.Reason = code
	}
	r.Outcome = max(r.Outcome, outcome)
	switch outcome {
	case class.Served:
		return r.Note(code, at, format, args...)
	case class.Warned:
		return r.Warn(code, at, format+"; the path is served without it", args...)
	}
	if failure := (Failure{code, at.Key}); len(r.Failures) == 0 || r.Failures[len(r.Failures)-1] != failure {
		r.Failures = append(r.Failures, failure)
	}
	var p *ingress.Problem
	if outcome == class.Omitted {
		p = r.Error(code, at, format+"; the path is not served", args...)
	} else {
		p = r.Error(code, at, format+"; the path answers "+strconv.Itoa(r.Status()), args...)
		p.Status = r.Status()
	}
	if p.Nature == ingress.NoEffect {
		p.Nature = ingress.Mistake
	}
	return p
}

// Decline is like Fail for something that is valid, and that this module does not support.
func (r *Report) Decline(c class.Class, code ingress.Code, at rewrite.Origin, format string, args ...any) {
	r.Fail(c, code, at, format, args...).Nature = ingress.Unsupported
}

// Closed reports whether the path answers 500. A guarded path is closed where another
// would be left out.
func (r *Report) Closed() bool {
	return r.Outcome == class.Closed || r.Outcome == class.Omitted && r.Policies.Guarded()
}

// Omitted reports whether the path is left out.
func (r *Report) Omitted() bool { return r.Outcome == class.Omitted && !r.Closed() }

// Protected reports whether the path is closed or guarded, so that no broader route
// may get its requests.
func (r *Report) Protected() bool { return r.Closed() || r.Policies.Guarded() }

// Finish gives e the policies of r, and closes e if r is closed.
func (r *Report) Finish(e *ingress.Entry) {
	e.Policies = r.Policies
	if r.Closed() {
		e.Policies = slices.Concat(r.Policies, r.snippets)
		e.Close(cmp.Or(r.Reason, ingress.CodeBadEntry))
	}
}

// ClosedEntry returns the entry of a path that r has closed.
func (r *Report) ClosedEntry(p *ingress.PathRule, pattern route.Pattern) ingress.Entry {
	e := ingress.Entry{Source: p.Source, Pattern: pattern, Backends: []ingress.Backend{{Service: p.Backend.Service, Weight: 1, Invalid: true}}}
	r.Finish(&e)
	return e
}

// Leftovers warns about the guards of other controllers among the annotations
// of an object that own serves. Keys in handled are passed over.
func (r *Report) Leftovers(own *Controller, on Scope, annotations map[string]string, handled []string) {
	var keys []string
	for key := range annotations {
		if guards[key] != nil && !slices.Contains(handled, key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	for _, key := range keys {
		r.warnForeignGuard(own, on, key, annotations)
	}
}

// warnForeignGuard warns about key if it is another controller's guard and is in force.
func (r *Report) warnForeignGuard(own *Controller, on Scope, key string, annotations map[string]string) (warned bool) {
	var owners []string
	for _, g := range guards[key] {
		if g.of == own {
			return false
		}
		if g.inForce(on, key, annotations) {
			owners = append(owners, g.of.Name)
		}
	}
	if owners != nil {
		p := r.Warn(codeForeign, rewrite.Origin{Key: key}, "%s can restrict access in %s, but %s does not read it: "+
			"use this controller's own access control, and remove the annotation", key, strings.Join(owners, " and "), own.Name)
		if on == Ingress && refusesClients(key, annotations[key]) {
			p.Err = &cause.UnreadGuard{Key: key, Value: annotations[key]}
		}
	}
	return owners != nil
}

// codeForeign is the dialects' CodeForeign.
const codeForeign = "foreign-dialect"

// IsControl reports whether r is an ASCII control character or invalid UTF-8.
func IsControl(r rune) bool { return r < ' ' || r == 0x7f || r == utf8.RuneError }

// oneLine returns s with its control characters escaped.
func oneLine(s string) string {
	if !strings.ContainsFunc(s, IsControl) {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		if IsControl(r) {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
