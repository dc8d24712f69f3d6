package gateway

import (
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A field is a place in an object, at which problems are reported. The fields
// of one match, rule or backendRef share a Report, and so an outcome.
type field struct {
	*dialect.Report
	key string // such as spec.rules[0].filters
}

// unreported returns a field of r that discards problems, for reading something again.
func (r *HTTPRoute) unreported() field {
	return field{Report: &dialect.Report{Out: new(ingress.Translation), Source: r.source()}}
}

// in returns a field inside f. name begins with a dot.
func (f field) in(name string) field { return field{f.Report, f.key + name} }

func (f field) item(i int) field { return f.in("[" + strconv.Itoa(i) + "]") }

// part returns f with an outcome of its own.
func (f field) part() field { return field{&dialect.Report{Out: f.Out, Source: f.Source}, f.key} }

func (f field) origin() rewrite.Origin { return rewrite.Origin{Key: f.key} }

// cause sets the error behind the last problem.
func (f field) cause(err error) { f.Out.Problems[len(f.Out.Problems)-1].Err = err }

// badMatch leaves the match out.
func (f field) badMatch(format string, args ...any) {
	f.Fail(class.Route, CodeMatch, f.origin(), format, args...)
}

// badFilter closes the rule or backend, because the API forbids skipping a filter.
func (f field) badFilter(format string, args ...any) *ingress.Problem {
	return f.Fail(class.Rewrite, CodeFilter, f.origin(), format, args...)
}

// badValue reports a setting that the API server rejects and that a rule can do without.
func (f field) badValue(format string, args ...any) {
	f.Error(CodeValue, f.origin(), format+"; the rule is served without it", args...)
}

// unsupported reports a valid setting that a rule can do without.
func (f field) unsupported(detail string) *ingress.Problem {
	return f.Fail(class.Extra, CodeUnsupported, f.origin(), "%s", detail)
}

func (f field) sameName() {
	f.Warn(CodeSameName, f.in(".name").origin(), "an earlier item has this name, and the first counts: keep the one that is meant")
}

const unknownField = "the field is unknown or empty: correct its name, indentation or value, and remove it only if it is not meant to select or restrict requests"

// mayBeFilter reports whether a field that was not decoded looks like a misspelled or misplaced filter, which
// may be a guard. Other fields may come from a newer Gateway API, and must not take a route offline.
func mayBeFilter(name string) bool {
	last := name[strings.LastIndexByte(name, '.')+1:]
	return names.Mistyped(last, []string{"filters", "extensionRef", "externalAuth"}) != ""
}

// unread reports the fields of f that were not decoded, and closes f if one may be a filter.
func (f field) unread(list []string, harmless ...string) {
	for _, name := range list {
		at := f.in("." + name).origin()
		switch {
		case slices.Contains(harmless, name):
			f.Note(CodeIgnored, at, "the field is ignored: it does not affect routing or rewriting within a listener")
		case mayBeFilter(name):
			f.Fail(class.Guard, CodeUnknownField, at, unknownField).Err = cause.ErrUnknownKey
		default:
			f.Warn(CodeUnknownField, at, unknownField).Err = cause.ErrUnknownKey
		}
	}
}

// bounded returns at most limit items of the list at f, and reports the rest.
func (f field) bounded[T any](list []T, limit int) []T {
	if len(list) > limit {
		f.Error(CodeLimit, f.origin(), "there are %d items: at most %d are allowed, and the rest are not served; write a second %s", len(list), limit, f.Source.Kind)
	}
	return list[:min(len(list), limit)]
}
