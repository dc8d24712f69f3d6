package convert

// Which problems of the source matter for its conversion.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// needsPerson reports whether a finding leaves something to decide. The others are only listed.
func needsPerson(d *lint.Diagnostic) bool {
	unchanged := d.Nature == ingress.NoEffect && !traits.Has(d.Code, traits.Unapplied) || traits.Has(d.Code, traits.Portable)
	return d.Level == ingress.Error || d.Level == ingress.Warning && d.Code != string(CodeDiffers) && !unchanged
}

// addFindings adds what the source asks for and the output may lack.
func (c *conversion) addFindings() error {
	r, diagnostics := c.result, lint.Run(c.source)
	if c.opts.Verify && !c.read.Compat {
		diagnostics = append(diagnostics, lint.Run(c.diff.A)...)
	}
	for _, d := range diagnostics {
		switch code := ingress.Code(d.Code); {
		case d.IsOfContraryRoute(): // the command has said that already
		case d.Level == ingress.Error || d.Unread():
			r.Findings, r.Incomplete = append(r.Findings, d), true
		case quirks[code] != "", traits.Has(code, traits.Universal):
		case (c.opts.Verify || c.read.Compat) && code.Nature() == ingress.Quirk: // a comparison in Compat mode shows whether the output has it
		case d.Level == ingress.Warning, traits.Has(code, traits.Unapplied), code == nginx.CodeCanaryIgnored:
			r.Findings = append(r.Findings, d)
		}
	}
	problems := slices.Concat(c.problems, c.notices)
	r.Incomplete = r.Incomplete || slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Severity != ingress.Note })
	handled, err := handledProblems(c.set, c.read)
	for _, p := range append(problems, handled...) {
		r.Findings = append(r.Findings, lint.FromProblem(c.source, p))
	}
	return err
}

// handledProblems names what the user has promised to implement, which are the
// problems that appear without that promise.
func handledProblems(set *manifests.Set, read engine.Options) (problems []ingress.Problem, err error) {
	if len(read.Handled) == 0 {
		return nil, nil
	}
	read.Enforce = false // or a guard would have no problem either way
	source, err := engine.Load(set, &read)
	if err != nil {
		return nil, err
	}
	read.Handled = nil
	unhandled, err := engine.Load(set, &read)
	if err != nil {
		return nil, err
	}
	known := make(map[string]bool)
	for _, p := range source.Problems {
		known[p.Error()] = true
	}
	for _, p := range unhandled.Problems {
		if !known[p.Error()] && p.Severity != ingress.Note && p.Origin != (rewrite.Origin{}) {
			problems = append(problems, ingress.Problem{
				Severity: ingress.Warning, Code: CodeHandled, Source: p.Source, Origin: p.Origin, Related: p.Related,
				Detail: "this is listed with -handled, so the output serves requests without it: configure it in the new proxy first",
			})
		}
	}
	return problems, nil
}
