// Package lint lists what is wrong with manifests and rule files, each with its position.
package lint

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/single"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/traefik"
	"github.com/readdress/readdress/visibility"
)

// A Diagnostic is a problem with its position in a manifest.
type Diagnostic struct {
	At      manifests.Position
	Level   ingress.Severity
	Code    string // explained by "readdress codes"
	Cause   string // the code of the underlying error, if any
	Object  string
	Key     string // of the annotation or field
	Detail  string
	Related []string

	Owner string // Object without the rule and path

	Nature ingress.Nature

	from ingress.Problem // in the library's words; zero if there is none
}

func (d *Diagnostic) problem() manifests.Problem {
	p := manifests.Problem{Position: d.At, Problem: d.from}
	p.Severity, p.Code, p.Detail = d.Level, ingress.Code(d.Code), d.Detail
	return p
}

// The prefixes of codes that packages have without one.
const (
	annotationPrefix = "annotation-"
	visibilityPrefix = "visibility-"
)

// maxRelated limits the other places in a line of text. A guard in a ConfigMap
// relates to every Ingress.
const maxRelated = 10

// Run returns the diagnostics of a configuration in the order of the files.
func Run(c *engine.Config) []Diagnostic {
	if c.Rules != nil {
		return Rules(c.Rules)
	}
	list := slices.Grow([]Diagnostic(nil), len(c.Set.Problems)+len(c.Problems))
	for _, p := range c.Set.Problems {
		list = append(list, fromSet(c, p))
	}
	for i := range c.Problems {
		list = append(list, FromProblem(c, c.Problems[i]))
	}
	return Sorted(weighSlips(c, list))
}

func fromSet(c *engine.Config, p manifests.Problem) Diagnostic {
	return Diagnostic{
		At: p.Position, Level: p.Severity, Code: string(p.Code), Nature: p.Nature, from: p.Problem,
		Object: p.Source.String(), Owner: p.Source.Object().String(), Detail: p.Reword(c.Wording),
	}
}

// FromProblem returns the diagnostic of a problem.
func FromProblem(c *engine.Config, p ingress.Problem) Diagnostic {
	set := c.Set
	locate := c.Locate
	if aboutKey(&p) {
		locate = set.LocateKey
	}
	d := Diagnostic{
		At: locate(p.Source, p.Origin), Level: p.Severity, Code: string(p.Code),
		Object: p.Source.String(), Owner: p.Source.Object().String(), Key: p.Origin.Key,
		Nature: p.Nature, from: p,
	}
	if fault, ok := errors.AsType[*jsonread.Error](p.Err); ok && c.Entries != nil && p.Origin.Key == "" {
		d.At = locate(p.Source, rewrite.Origin{Key: fault.Path})
	}
	if lost, ok := p.Err.(*ingress.LostGuardError); ok && lost.Line > 0 {
		d.At = manifests.Position{File: lost.File, Line: lost.Line, Column: lost.Column}
	} else if fault, ok := errors.AsType[*annotation.Error](p.Err); ok {
		d.Cause = annotationPrefix + string(fault.Code)
		if p.Remedy == nil {
			p.Detail = fault.Detail // behind it are offsets, which the positions of the other places say better
		}
		for _, o := range fault.Related {
			d.Related = append(d.Related, o.Key+" "+set.Locate(p.Source, o).String())
		}
	}
	d.Detail = p.Reword(c.Wording)
	if p.Code == ingress.CodeUnknownService && p.Severity != ingress.Note {
		d.Detail += "; it counts as missing because the files contain other Services: add it, or leave all Services out"
	}
	for _, r := range p.Related {
		d.Related = append(d.Related, placeOf(c, r))
	}
	return d
}

func placeOf(c *engine.Config, s ingress.Source) string {
	return strings.TrimSpace(s.String() + " " + c.Locate(s, rewrite.Origin{}).String())
}

// aboutKey reports whether a problem is with the name of an annotation or field,
// and not with its value.
func aboutKey(p *ingress.Problem) bool {
	if fault, ok := errors.AsType[*annotation.Error](p.Err); ok {
		return fault.Code == annotation.CodeUnknownKey
	}
	switch p.Code {
	case contour.CodeUnknown:
		return !strings.HasSuffix(p.Origin.Key, ".protocol") // that is a value
	case traefik.CodeUnknown: // also of what a middleware has, which is in another object
		return strings.Contains(p.Origin.Key, "/") && !strings.HasSuffix(p.Origin.Key, ".middlewares")
	}
	return traits.Has(p.Code, traits.Naming)
}

// Visibility returns the warnings of a visibility configuration. fields are where
// in the document it can be.
func Visibility(d *single.Document, list []visibility.Warning, fields []string) []Diagnostic {
	var out []Diagnostic
	for _, w := range list {
		level := ingress.Warning
		if w.Code == visibility.EmptyExportDefault || w.Code == visibility.LostRestriction {
			level = ingress.Note // istiod accepts both without a word, so the mesh may well be right
		}
		out = append(out, Diagnostic{
			At: manifests.Position(d.Locate(w.Path, fields...)), Level: level, Code: visibilityPrefix + string(w.Code),
			Key: w.Path, Detail: w.Detail,
		})
	}
	return out
}

// Sorted returns list in order of position, code and text, without what is
// there twice.
func Sorted(list []Diagnostic) []Diagnostic {
	slices.SortFunc(list, func(a, b Diagnostic) int {
		if order := cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Code, b.Code)); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.Message(), b.Message()), cmp.Compare(a.Level, b.Level))
	})
	return slices.CompactFunc(list, func(a, b Diagnostic) bool {
		return a.At == b.At && a.Code == b.Code && a.Message() == b.Message()
	})
}

// Faults returns how many diagnostics are errors or warnings.
func Faults(list []Diagnostic) int {
	n := 0
	for _, d := range list {
		if d.Level != ingress.Note {
			n++
		}
	}
	return n
}

// Unread reports whether d is about an object whose routes or guards are missing altogether.
func (d *Diagnostic) Unread() bool {
	return d.Level != ingress.Note && traits.Has(d.Code, traits.Unread) && !d.IsOfContraryRoute()
}

// IsOfContraryRoute reports whether d is about a kustomization that leaves out, moves or renames a route.
func (d *Diagnostic) IsOfContraryRoute() bool { return errors.Is(d.from.Err, cause.ErrContraryRoute) }

// Message returns what stands behind the code.
func (d *Diagnostic) Message() string {
	var b strings.Builder
	if d.Object != "" {
		b.WriteString(d.Object + ": ")
	}
	if d.Key != "" {
		b.WriteString(d.Key + ": ")
	}
	b.WriteString(d.Detail)
	if len(d.Related) > 0 {
		b.WriteString("; see " + strings.Join(d.Related[:min(len(d.Related), maxRelated)], ", "))
	}
	if len(d.Related) > maxRelated {
		fmt.Fprintf(&b, " and %d more", len(d.Related)-maxRelated)
	}
	if d.Cause != "" {
		b.WriteString(" [" + d.Cause + "]")
	}
	return b.String()
}

// WriteText writes a line for each: file:line:col: code: message.
func WriteText(w io.Writer, list []Diagnostic) error {
	p := term.NewPrinter(w)
	for i := range list {
		d := &list[i]
		style := map[ingress.Severity]term.Style{ingress.Error: term.Red, ingress.Warning: term.Yellow, ingress.Note: term.Cyan}[d.Level]
		err := p.Line(0, 4, term.Span{Text: d.At.String() + ": ", Style: term.Bold}, term.Span{Text: d.Code, Style: style},
			term.Span{Text: ": " + d.Level.String() + ": " + d.Message()})
		if err != nil {
			return err
		}
	}
	return nil
}

// WriteGitHub writes workflow commands, which GitHub shows beside the lines.
func WriteGitHub(w io.Writer, list []Diagnostic) error {
	for i := range list {
		d := &list[i]
		command := map[ingress.Severity]string{ingress.Error: "error", ingress.Warning: "warning", ingress.Note: "notice"}[d.Level]
		place := "file=" + property(d.At.File)
		if d.At.Line > 0 {
			place += fmt.Sprintf(",line=%d,col=%d", d.At.Line, d.At.Column)
		}
		if _, err := fmt.Fprintf(w, "::%s %s,title=%s::%s\n", command, place, property(d.Code), data(d.Message())); err != nil {
			return err
		}
	}
	return nil
}

var (
	dataEscapes     = strings.NewReplacer("%", "%25")
	propertyEscapes = strings.NewReplacer("%", "%25", ":", "%3A", ",", "%2C")
)

// data keeps line breaks. What else is not printable is escaped: logs are read on
// terminals.
func data(s string) string {
	lines := strings.Split(s, "\n")
	for i, line := range lines {
		lines[i] = dataEscapes.Replace(term.Printable(line))
	}
	return strings.Join(lines, "%0A")
}

func property(s string) string { return propertyEscapes.Replace(term.Printable(s)) }

type diagnosticJSON struct {
	Level   string   `json:"level"`
	Code    string   `json:"code"`
	Cause   string   `json:"cause,omitempty"`
	File    string   `json:"file"`
	Line    int      `json:"line,omitempty"`
	Column  int      `json:"column,omitempty"`
	Plus    int      `json:"plus,omitempty"`
	Object  string   `json:"object,omitempty"`
	Key     string   `json:"key,omitempty"`
	Detail  string   `json:"detail"`
	Related []string `json:"related,omitempty"`
}

// MarshalJSON writes the fields that are not empty.
func (d Diagnostic) MarshalJSON() ([]byte, error) {
	return json.Marshal(diagnosticJSON{
		Level: d.Level.String(), Code: d.Code, Cause: d.Cause, File: d.At.File, Line: d.At.Line, Column: d.At.Column, Plus: d.At.Plus,
		Object: d.Object, Key: d.Key, Detail: d.Detail, Related: d.Related,
	})
}
