package lint

// This file reduces the diagnostics to those on which somebody should act.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/names"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

// CodeNoClass: an Ingress has no class, so its dialect is assumed. Fix: none is needed
// if that is its controller; otherwise set spec.ingressClassName, or provide the default
// IngressClass.
const CodeNoClass ingress.Code = "no-class"

// Review returns diagnostics of c as a person should see them. Those that follow from an
// unrendered source give way to the one that says how to render it, and those that a
// cluster would not have become notes. It modifies list.
func Review(c *engine.Config, list []Diagnostic) []Diagnostic {
	losers := make(map[ingress.Source][]ingress.Source) // by the route that shadows them here
	for i := range list {
		d := &list[i]
		switch p := c.Set.Attribute(d.problem()); {
		case string(p.Code) != d.Code:
			*d = fromSet(c, p)
		case p.Severity != d.Level:
			d.Level, d.Detail = p.Severity, p.Detail
		case slices.Contains(rivalries, p.Code) && len(d.others) == 1 && c.Apart(d.source, d.others[0]):
			earlier := losers[d.others[0]]
			j := slices.IndexFunc(earlier, func(other ingress.Source) bool { return !c.Apart(d.source, other) })
			same := strings.Contains(d.Detail, "the same host, path and conditions")
			if same && j >= 0 {
				d.Related = []string{placeOf(c.Set, earlier[j])}
				continue
			}
			if same {
				losers[d.others[0]] = append(earlier, d.source)
			}
			d.Level, d.Detail = ingress.Note, "this holds only if one proxy serves both classes or Gateways: "+d.Detail
		}
	}
	return Sorted(list)
}

// rivalries are the codes for one object that gets in the way of another.
var rivalries = []ingress.Code{ingress.CodeShadowed, nginx.CodeHostWide, nginx.CodeHostTaken, nginxorg.CodeHost}

// Assumptions returns a note for each dialect that has read Ingresses which have
// neither a class nor annotations that name it.
func Assumptions(c *engine.Config) (list []Diagnostic) {
	byDialect := make(map[string][]ingress.Source)
	for _, d := range c.Decisions {
		if d.Class == "" && d.Rewriter != "" && !mentions(c.Set, d.Ingress, strings.TrimSuffix(d.Rewriter, "org")) {
			byDialect[d.Rewriter] = append(byDialect[d.Rewriter], d.Ingress)
		}
	}
	for dialect, sources := range byDialect {
		detail := "it has no class, so the dialect " + dialect + " is assumed"
		if len(sources) > 1 {
			detail += fmt.Sprintf(", as for %d more", len(sources)-1)
		}
		list = append(list, FromProblem(c, ingress.Problem{Severity: ingress.Note, Code: CodeNoClass, Source: sources[0], Detail: detail}))
	}
	return Sorted(list)
}

// mentions reports whether the name of one of an object's annotations contains a word.
func mentions(set *manifests.Set, object ingress.Source, word string) bool {
	if o := set.Find(ingress.ObjectRef{Kind: object.Kind, Namespace: object.Namespace, Name: object.Name}); o != nil {
		for key := range o.Annotations {
			if strings.Contains(key, word) {
				return true
			}
		}
	}
	return false
}

// ForController removes the diagnostics about what the manifests' own controller does
// and this project does not. It modifies list.
func ForController(c *engine.Config, list []Diagnostic) []Diagnostic {
	foreign, dialects := make(map[ingress.Source]bool), engine.Dialects()
	for _, d := range c.Decisions {
		if d.Rewriter == "" && names.Nearest(d.Class, dialects) == "" {
			foreign[d.Ingress] = true
		}
	}
	hasMiddlewares := c.Set.OfKind("traefik.io", "Middleware") != nil
	for i := range list {
		d := &list[i]
		missing := missingMiddleware.FindStringSubmatch(d.Detail)
		if d.Code == string(ingress.CodeUnmatched) && foreign[d.source] || missing != nil && (missing[1] != "kubernetescrd" || !hasMiddlewares) {
			d.Level = ingress.Note // it is still worth knowing that nothing was checked
		}
	}
	hasServices := c.Set.Cluster().Service != nil
	return slices.DeleteFunc(list, func(d Diagnostic) bool {
		return d.unsupported() || d.Code == string(ingress.CodeUnresolvedPort) && !hasServices
	})
}

// missingMiddleware matches a well-formed reference, which Traefik may resolve outside the files.
var missingMiddleware = regexp.MustCompile(`^there is no Middleware for "[^"@]+@(kubernetescrd|file|http|internal)"`)

// limitations are the codes for what is valid and not implemented here. A code that
// also stands for mistakes has the words that tell the two apart.
var limitations = map[string]string{
	"bfe-redirect-hosts":     "",
	"contour-cookie":         "",
	"contour-dynamic":        "",
	"contour-unsupported":    "",
	"gateway-backend":        "is not a Service",
	"guard-dropped":          "",
	"haproxy-acl":            "",
	"haproxy-expression":     "",
	"haproxy-not-translated": "",
	"haproxy-refused":        "",
	"haproxy-regexp":         "RE2 has no",
	"kong-unsupported":       "",
	"manifest-guard":         "is not read",
	"manifest-kind":          "route traffic",
	"nginx-alias-depth":      "",
	"nginx-cors-preflight":   "",
	"nginx-escapes":          "",
	"nginx-header-capture":   "",
	"nginx-refused":          "",
	"nginx-regex":            "RE2 has no",
	"nginx-snippet-chain":    "",
	"nginx-variable":         "",
	"nginxorg-path":          "RE2 has no",
	"resource-backend":       "",
	"traefik-not-translated": "",
	"traefik-order":          "",
	"traefik-priority":       "",
	"traefik-refused":        "",
}

var (
	quotation       = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	saysUnsupported = regexp.MustCompile(`\b(?:is|are|an) (?:unsupported|not supported)\b|instructions: at most|write a shorter expression`)

	// A value that is not among the choices is a typo, unless some controller has it.
	badChoice    = regexp.MustCompile(`"([^"]*)" is (?:unsupported|not supported)(?:,[^:]*)?: write`)
	otherChoices = []string{"digest", "TCP", "TLS", "UDP"}
)

// unsupported reports whether d is about a limitation of this project, and no mistake.
func (d *Diagnostic) unsupported() bool {
	if d.Level == ingress.Note && (d.Code == string(manifests.CodeKind) || strings.HasSuffix(d.Code, "-ignored")) {
		return true
	}
	if d.remedy != nil && slices.ContainsFunc(d.remedy.Options, func(o ingress.Option) bool {
		return o == ingress.OptionHandled || o == ingress.OptionEnforce || o == ingress.OptionDropIn || o == ingress.OptionAllowedHosts
	}) {
		return true
	}
	ours := quotation.ReplaceAllString(d.Detail, "") // without the user's text
	if words, listed := limitations[d.Code]; listed && strings.Contains(ours, words) {
		return true
	}
	if m := badChoice.FindStringSubmatch(d.Detail); m != nil {
		return slices.Contains(otherChoices, m[1])
	}
	return saysUnsupported.MatchString(ours)
}
