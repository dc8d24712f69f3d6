package lint

// Findings that the user has accepted.

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// IgnoreAnnotation lists the codes that lint does not report for an object.
const IgnoreAnnotation = controllers.IgnoreAnnotation

// CodeIgnore: the annotation readdress/ignore names a code that does not exist.
// Fix: correct the code or remove it.
const CodeIgnore ingress.Code = "unknown-ignore"

// ParseCodes returns the known codes in a list that is separated by commas or
// white space, and an error for the first unknown one.
func ParseCodes(all []codes.Code, list string) (known []string, err error) {
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		if slices.ContainsFunc(all, func(c codes.Code) bool { return c.Name == name }) {
			known = append(known, name)
		} else if err == nil {
			_, err = codes.Find(all, name)
		}
	}
	slices.Sort(known)
	return slices.Compact(known), err
}

// Ignore removes the diagnostics whose code or cause is listed in everywhere or
// in the [IgnoreAnnotation] of their object, or of the Service in which they are
// located. It appends one for each invalid annotation.
func Ignore(list []Diagnostic, set *manifests.Set, all []codes.Code, everywhere []string) []Diagnostic {
	byObject := make(map[string][]string)
	for _, o := range set.Objects() {
		value, ok := o.Annotations[IgnoreAnnotation]
		if !ok {
			continue
		}
		object := o.Source().String()
		var err error
		if byObject[object], err = ParseCodes(all, value); err != nil {
			list = append(list, Diagnostic{
				At: o.Locate(fmt.Sprintf("metadata.annotations[%q]", IgnoreAnnotation)), Level: ingress.Warning, Code: string(CodeIgnore),
				Object: object, Owner: object, Key: IgnoreAnnotation, Detail: err.Error(),
			})
		}
	}
	holder := func(manifests.Position) string { return "" }
	if len(byObject) > 0 {
		holder = serviceAt(set)
	}
	return slices.DeleteFunc(list, func(d Diagnostic) bool {
		matches := func(code string) bool { return code == d.Code || code == d.Cause }
		ignoredBy := func(codes []string) bool { return slices.ContainsFunc(codes, matches) }
		return ignoredBy(everywhere) || ignoredBy(byObject[d.Owner]) || ignoredBy(byObject[holder(d.At)])
	})
}

// serviceAt returns a function that names the Service around a position, if any.
func serviceAt(set *manifests.Set) func(manifests.Position) string {
	type start struct {
		at     manifests.Position
		source ingress.Source
	}
	var starts []start
	for _, o := range set.Objects() {
		starts = append(starts, start{o.Position(), o.Source()})
	}
	for _, p := range set.Problems { // they mark the objects that were rejected
		starts = append(starts, start{p.Position, p.Source})
	}
	slices.SortFunc(starts, func(a, b start) int { return a.at.Compare(b.at) })
	return func(at manifests.Position) string {
		i := sort.Search(len(starts), func(i int) bool { return starts[i].at.Compare(at) > 0 }) - 1
		if i < 0 || starts[i].at.File != at.File || starts[i].source.Kind != "Service" {
			return ""
		}
		return starts[i].source.String()
	}
}
