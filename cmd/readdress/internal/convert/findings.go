package convert

// Which problems of the source matter for its conversion.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/internal/traits"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// quirks has the remarks on what a controller does to every Ingress alike, and no mode reproduces.
var quirks = map[ingress.Code]string{
	nginx.CodeDropsSlash: "redirects to https and www keep a trailing slash, which ingress-nginx drops",
	nginx.CodeNormalises: "ingress-nginx merges slashes and decodes a path before matching it, which is now up to the new proxy",
	nginx.CodeDecodes:    "a rewritten path keeps escapes such as %2F, which ingress-nginx decodes",
}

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
		case d.Level == ingress.Error || d.Unread():
			r.Findings, r.Incomplete = append(r.Findings, d), true
		case quirks[code] != "":
			if c.opts.Verify || d.Level == ingress.Warning {
				r.remark(quirks[code])
			}
		case traits.Has(code, traits.Universal):
		case (c.opts.Verify || c.read.Compat) && code.Nature() == ingress.Quirk: // a comparison in Compat mode shows whether the output has it
		case d.Level == ingress.Warning, traits.Has(code, traits.Unapplied), code == nginx.CodeCanaryIgnored:
			r.Findings = append(r.Findings, d)
		}
	}
	c.remarkDefaults()
	problems := slices.Concat(c.problems, c.notices)
	r.Incomplete = r.Incomplete || slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Severity != ingress.Note })
	handled, err := handledProblems(c.set, c.read)
	for _, p := range append(problems, handled...) {
		r.Findings = append(r.Findings, lint.FromProblem(c.source, p))
	}
	return err
}

// remarkHTTPS says if the reference, which was loaded with read, has https where the old controller has none.
func (c *conversion) remarkHTTPS(reference *engine.Config, read engine.Options) error {
	mayLack := func(d ingress.Decision) bool { return d.Rewriter == "haproxy" || d.Rewriter == "nginxorg" }
	if !read.Compat || !slices.ContainsFunc(reference.Decisions, mayLack) {
		return nil
	}
	read.AlwaysHTTPS = false
	exact, err := engine.Load(c.set, &read)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(exact.Sites, reference.Sites, func(a, b *engine.Site) bool { return a.Entry.When.Scheme == b.Entry.When.Scheme }) {
		c.result.remark("the old controller has no https for hosts outside spec.tls, but the new routes are not limited to http")
	}
	return nil
}

// remarkDefaults names what the old controller does for all routes without being asked.
func (c *conversion) remarkDefaults() {
	defaults := make(map[string]bool)
	for _, site := range c.diff.A.Sites {
		settings := site.Entry.Settings()
		for i := range site.Entry.Backends {
			settings = append(settings, site.Entry.Backends[i].Settings()...)
		}
		for _, s := range settings {
			if s.Default && s.Name != ingress.SettingVerbatim && c.form != "bfe-data" { // no other proxy derives a reverse mapping
				defaults[s.Name] = true
			}
		}
	}
	if len(defaults) > 0 {
		c.result.remark("the new proxy's defaults replace those of the old controller for " + strings.Join(slices.Sorted(maps.Keys(defaults)), ", "))
	}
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
