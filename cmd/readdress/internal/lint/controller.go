package lint

// This file tells mistakes from the limitations of this project.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/policy"
)

// ForController removes the diagnostics about what the manifests' own controller does
// and this project does not. It modifies list.
func ForController(c *engine.Config, list []Diagnostic) []Diagnostic {
	foreign, dialects := make(map[ingress.Source]bool), engine.Dialects()
	for _, d := range c.Decisions {
		misspelled := len(d.Class) > 3 && names.Nearest(d.Class, dialects) != "" // gce is no typo of bfe
		// haproxy is also the last resort for an Ingress that points to no dialect.
		foreign[d.Ingress] = d.Rewriter == "" && !misspelled || d.Rewriter == "haproxy" && isAssumed(c.Set, d)
	}
	unplaced := withoutNamespace(c.Set)
	hasMiddlewares := c.Set.OfKind("traefik.io", "Middleware") != nil
	for i := range list {
		d := &list[i]
		missing := missingMiddleware.FindStringSubmatch(d.Detail)
		aboutClass := d.Code == string(ingress.CodeUnmatched) || d.Code == string(nginx.CodeForeign)
		if aboutClass && foreign[d.source] || missing != nil && (missing[2] != "kubernetescrd" || !hasMiddlewares) {
			d.Level = ingress.Note // it is still worth knowing that nothing was checked
		} else if d.Level != ingress.Note && unplaced.explains(d) {
			d.Level, d.Detail = ingress.Note, "this holds only if objects without a namespace go to default: "+d.Detail
		}
	}
	hasServices := c.Set.Cluster().Service != nil
	return slices.DeleteFunc(append(list, strayGuards(c)...), func(d Diagnostic) bool {
		return d.unsupported() || d.Code == string(ingress.CodeUnresolvedPort) && !hasServices
	})
}

// An objectSet holds objects by kind and name.
type objectSet map[[2]string]bool

// withoutNamespace returns the objects that Helm, Flux or kubectl -n may put in any namespace.
func withoutNamespace(set *manifests.Set) objectSet {
	found := make(objectSet)
	for _, o := range set.Objects() {
		var v struct{ Metadata struct{ Namespace string } }
		if o.Ref.Namespace == "default" && o.Decode(&v) == nil && v.Metadata.Namespace == "" {
			found[[2]string{o.Ref.Kind, o.Ref.Name}] = true
		}
	}
	return found
}

var (
	crossesNamespaces = regexp.MustCompile(`HTTPRoutes of namespace default\b|is in another namespace|looked up in namespace default\b`)
	missingGateway    = regexp.MustCompile(`^Gateway [^/ ]+/(\S+) is not among`)
)

// explains reports whether d may be gone once the objects of s have their namespace.
func (s objectSet) explains(d *Diagnostic) bool {
	if m := missingGateway.FindStringSubmatch(d.Detail); m != nil {
		return s[[2]string{"Gateway", m[1]}]
	}
	if m := missingMiddleware.FindStringSubmatch(d.Detail); m != nil {
		for _, name, ok := strings.Cut(m[1], "-"); ok; _, name, ok = strings.Cut(name, "-") { // Traefik writes namespace-name
			if s[[2]string{"Middleware", name}] {
				return true
			}
		}
	}
	return s[[2]string{d.source.Kind, d.source.Name}] && crossesNamespaces.MatchString(d.Detail)
}

// platformClasses belong to controllers that read the annotations of no dialect.
var platformClasses = []string{"alb", "azure-application-gateway", "gce", "gce-internal", "openshift-default", "tailscale"}

// strayGuards reports the guards that a dialect has read here, because it recognized
// their annotations, but that the controller of the class ignores.
func strayGuards(c *engine.Config) (list []Diagnostic) {
	classes := make(map[ingress.Source]string)
	for _, d := range c.Decisions {
		if d.Rewriter != "" && !d.Known && slices.Contains(platformClasses, d.Class) {
			classes[d.Ingress] = d.Class
		}
	}
	for _, s := range c.Sites {
		object := s.Entry.Source.Object()
		for _, p := range s.Entry.Policies {
			if _, isAccess := p.Spec.(*policy.Access); isAccess && classes[object] != "" {
				list = append(list, FromProblem(c, ingress.Problem{
					Severity: ingress.Warning, Code: nginx.CodeForeign, Source: object, Origin: rewrite.Origin{Key: p.Origin},
					Detail: "the controller of class " + classes[object] + " does not read this, so it keeps nobody out: use that controller's own access control",
				}))
			}
		}
	}
	return list
}

// missingMiddleware matches a well-formed reference, which Traefik may resolve outside the files.
var missingMiddleware = regexp.MustCompile(`^there is no Middleware for "([^"@]+)@(kubernetescrd|file|http|internal)"`)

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

// comparisons are the codes of the notes that compare a controller with this project.
var comparisons = strings.Fields(`contour-regex-first haproxy-slash kong-regex-first manifest-kind nginx-decodes nginx-drops-slash
	nginx-implied-regex nginx-normalises nginx-redirect-order traefik-text-prefix`)

var (
	// saysInvalid matches a mistake in something that is unsupported as well.
	saysInvalid = regexp.MustCompile(`" is not a valid |of group "" is not a Service`)

	quotation       = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	saysUnsupported = regexp.MustCompile(`\b(?:is|are|an) (?:unsupported|not supported)\b|instructions: at most|write a shorter expression`)

	// A value that is not among the choices is a typo, unless some controller has it.
	badChoice    = regexp.MustCompile(`"([^"]*)" is (?:unsupported|not supported)(?:,[^:]*)?: write`)
	otherChoices = []string{"digest", "TCP", "TLS", "UDP"}
)

// unsupported reports whether d is about a limitation of this project, and no mistake.
func (d *Diagnostic) unsupported() bool {
	if d.Level == ingress.Note && (slices.Contains(comparisons, d.Code) || strings.HasSuffix(d.Code, "-ignored")) {
		return true
	}
	if saysInvalid.MatchString(d.Detail) {
		return false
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
