package convert

// Which problems of the source matter for its conversion.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/kong"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
	"github.com/readdress/readdress/route/ingress/traefik"
)

// quirks are what a controller does to every Ingress alike, and no mode reproduces.
var quirks = map[ingress.Code]string{
	nginx.CodeDropsSlash: "redirects to https and www keep a trailing slash, which ingress-nginx drops",
	nginx.CodeNormalises: "ingress-nginx merges slashes and decodes a path before matching it, which is now up to the new proxy",
	nginx.CodeDecodes:    "a rewritten path keeps escapes such as %2F, which ingress-nginx decodes",
}

// reproduced are the warnings about what Compat mode does as the controller does. A
// comparison in that mode shows whether the output does it too.
var reproduced = []ingress.Code{
	nginx.CodeRegexPrefix, nginx.CodeHostWide, nginx.CodeImpliedRegex, nginx.CodeSlashRedirect, nginx.CodeCorsPreflight,
	nginx.CodeRedirectOrder, nginx.CodeDefaultLocation, nginx.CodeCanaryService, nginx.CodeCanaryTotal,
	contour.CodeRegexFirst, kong.CodeRegexFirst,
}

// unchanged are the warnings about mistakes that the conversion neither causes nor makes
// worse, mostly annotations without effect. They are listed, but need no decision.
var unchanged = []ingress.Code{
	ingress.CodeShadowed, nginx.CodeForeign,
	nginx.CodeUnknown, nginx.CodeNoEffect, nginx.CodeRedirectWins, nginx.CodeCanaryIgnored, nginx.CodeHostTaken,
	nginx.CodeNoCapture, nginx.CodeNoGroup, nginx.CodeDropsTail, nginx.CodeShiftedGroup, nginx.CodeOptionalSlash, nginx.CodeOneTarget,
	traefik.CodeDead, traefik.CodeOnService, traefik.CodeNoGroup, haproxy.CodeDead, haproxy.CodeUnknown, haproxy.CodeDuplicate,
	kong.CodeUnknown, kong.CodeOverridden, nginxorg.CodeUnknown, bfe.CodeUnknown,
}

// needsPerson reports whether a finding leaves something to decide.
func needsPerson(d *lint.Diagnostic) bool {
	code := ingress.Code(d.Code)
	misspelled := strings.Contains(d.Detail, "did you mean") // its author expects an effect
	return d.Level == ingress.Error || d.Level == ingress.Warning && code != CodeDiffers && (misspelled || !slices.Contains(unchanged, code))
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
		case code == ingress.CodeNoHost, code == ingress.CodeNoPath, code == ingress.CodeDefaultBackend:
		case (c.opts.Verify || c.read.Compat) && slices.Contains(reproduced, code):
		case d.Level == ingress.Warning, strings.HasSuffix(d.Code, "-ignored"):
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

// remarkDefaults names what the old controller does for all routes without being asked.
func (c *conversion) remarkDefaults() {
	defaults := make(map[string]bool)
	for _, site := range c.diff.A.Sites {
		settings := site.Entry.Settings()
		for i := range site.Entry.Backends {
			settings = append(settings, site.Entry.Backends[i].Settings()...)
		}
		for _, s := range settings {
			if s.Default && s.Name != "verbatim" && c.form != "bfe-data" { // no other proxy derives a reverse mapping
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
