package lint

// This file tells mistakes from the limitations of this project.

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/traits"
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
		foreign[d.Ingress] = d.Rewriter == "" && !misspelled || d.Rewriter == "haproxy" && c.IsGuessed(d)
	}
	unplaced, onGKE := withoutNamespace(c.Set), servedByGKE(c)
	hasMiddlewares := c.Set.OfKind("traefik.io", "Middleware") != nil
	for i := range list {
		d := &list[i]
		provider := providerOf(d.from.Missing)
		aboutClass := d.Code == string(ingress.CodeUnmatched) || d.Code == string(nginx.CodeForeign)
		ofForeignController := aboutClass && foreign[d.from.Source]
		mayBeDefinedElsewhere := provider != "" && (provider != "kubernetescrd" || !hasMiddlewares)
		if ofForeignController || mayBeDefinedElsewhere {
			d.Level = ingress.Note // it is still worth knowing that nothing was checked
		} else if d.Level != ingress.Note && onGKE.explains(d) {
			d.Level, d.Detail = ingress.Note, "this holds only if GKE's own controller does not serve the Ingress: "+d.Detail
		} else if d.Level != ingress.Note && unplaced.explains(d) {
			d.Level, d.Detail = ingress.Note, "this holds only if objects without a namespace go to default: "+d.Detail
		} else if _, isUnread := d.from.Err.(*cause.UnreadGuard); isUnread && d.from.Status != 0 {
			d.Level, d.Detail = ingress.Warning, d.Detail+" here, but its own controller serves it"
		}
	}
	hasServices, written := c.Set.Cluster().Service != nil, writtenAuthorities(c, unplaced)
	return slices.DeleteFunc(append(list, strayGuards(c)...), func(d Diagnostic) bool {
		return d.unsupported() || written.explains(&d) || d.Code == string(ingress.CodeUnresolvedPort) && !hasServices
	})
}

// gkeAnnotations begin the annotations that only GKE's own controller reads.
var gkeAnnotations = []string{
	"networking.gke.io/", "ingress.gcp.kubernetes.io/", "cloud.google.com/", "beta.cloud.google.com/", "kubernetes.io/ingress.allow-http",
	"kubernetes.io/ingress.global-static-ip-name", "kubernetes.io/ingress.regional-static-ip-name",
}

func isGKEAnnotation(key string) bool {
	return slices.ContainsFunc(gkeAnnotations, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// gkeIngresses are those that a dialect has read here, although GKE may serve them.
type gkeIngresses map[ingress.Source]bool

// servedByGKE goes by the class. GKE also serves an Ingress without one, which counts if it has
// an annotation of GKE's.
func servedByGKE(c *engine.Config) gkeIngresses {
	found := make(gkeIngresses)
	for _, d := range c.Decisions {
		found[d.Ingress] = !d.Known && strings.HasPrefix(d.Class, "gce")
		ref := ingress.ObjectRef{Kind: d.Ingress.Kind, Namespace: d.Ingress.Namespace, Name: d.Ingress.Name}
		if o := c.Set.Find(ref); o != nil && d.Class == "" {
			found[d.Ingress] = slices.ContainsFunc(slices.Collect(maps.Keys(o.Annotations)), isGKEAnnotation)
		}
	}
	return found
}

// explains reports whether d is about an annotation that GKE reads, or about two Ingresses
// of which GKE serves only one.
func (s gkeIngresses) explains(d *Diagnostic) bool {
	onGKE := s[d.from.Source.Object()]
	if traits.Has(d.Code, traits.Rivalry) && len(d.from.Related) == 1 {
		return onGKE != s[d.from.Related[0].Object()]
	}
	return onGKE && isGKEAnnotation(d.Key)
}

// A placement tells by kind and name whether an object may go to any namespace, as Helm, Flux
// or kubectl -n choose. Those that name their namespace are false.
type placement map[[2]string]bool

func withoutNamespace(set *manifests.Set) placement {
	found := make(placement)
	for _, o := range set.Objects() {
		var v struct{ Metadata struct{ Namespace string } }
		unplaced := o.Ref.Namespace == "default" && o.Decode(&v) == nil && v.Metadata.Namespace == ""
		for _, name := range controllers.Spellings(o.Ref.Kind, o.Ref.Name) {
			key := [2]string{o.Ref.Kind, name}
			found[key] = found[key] || unplaced
		}
	}
	return found
}

// explains reports whether d may be gone once all objects have their namespace.
func (s placement) explains(d *Diagnostic) bool {
	missing, source := d.from.Missing, d.from.Source
	mayMove := source.Namespace == "default" && s[[2]string{source.Kind, source.Name}]
	for name := range controllers.NamesOfMissing(missing.Kind, missing.Name) {
		if unplaced, exists := s[[2]string{missing.Kind, name}]; unplaced || exists && mayMove && missing.Namespace == source.Namespace {
			return true
		}
		if missing.Namespace != "" {
			break // the name is whole
		}
	}
	return mayMove && errors.Is(d.from.Err, cause.ErrNamespace)
}

// platformClasses belong to controllers that read the annotations of no dialect.
var platformClasses = []string{
	"alb", "azure-application-gateway", "openshift-default", "tailscale",
	"gce", "gce-internal", "gce-multi-cluster", "gce-regional-external",
}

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

// providerOf returns the provider in a well-formed reference to a Middleware, which Traefik may
// resolve outside the files. It returns "" for any other reference.
func providerOf(ref ingress.ObjectRef) string {
	name, provider, _ := strings.Cut(ref.Name, "@")
	if ref.Kind != "Middleware" || ref.Namespace != "" || name == "" || !slices.Contains([]string{"kubernetescrd", "file", "http", "internal"}, provider) {
		return ""
	}
	return provider
}

// unsupported reports whether d is about a limitation of this project, and no mistake.
func (d *Diagnostic) unsupported() bool {
	return d.Nature == ingress.Unsupported || d.Level == ingress.Note && traits.Has(d.Code, traits.Comparison)
}
