package dialect

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// This file has the guards of platforms' own controllers, which have no dialect.

// A cloud is such a controller, with the words that identify it in the name or the
// spec.controller of an IngressClass.
type cloud struct {
	*Controller
	words []string
}

var (
	gce = &Controller{"the GKE ingress controller", []string{"cloud.google.com/", "beta.cloud.google.com/"}, []Row[any]{
		{Name: "backend-config", On: Service},
	}}
	alb = &Controller{"the AWS Load Balancer Controller", []string{"alb.ingress.kubernetes.io/"}, []Row[any]{
		{Name: "auth-type", On: both, Off: []string{"none"}},
		{Name: "inbound-cidrs", Type: AllowList, Off: []string{"0.0.0.0/0"}}, // its default
		{Name: "security-groups", Aliases: []string{"security-group-prefix-lists"}},
		{Name: "wafv2-acl-arn", Aliases: []string{"wafv2-acl-name", "waf-acl-id", "web-acl-id"}, Off: []string{"none"}},
		{Name: "mutual-authentication", Type: onIf("JSON", func(s string) bool { return strings.Contains(s, "verify") })},
		{Name: "jwt-validation"},
	}}
	openShift = &Controller{"the OpenShift router", []string{"haproxy.router.openshift.io/"}, []Row[any]{
		{Name: "ip_allowlist", Aliases: []string{"ip_whitelist"}, Type: onIf("CIDR list", func(s string) bool { return !AdmitsEveryone(strings.Fields(s)) })},
	}}

	clouds = []cloud{{gce, []string{"gce"}}, {alb, []string{"alb"}}, {openShift, []string{"openshift"}}}
)

// cloudOf returns the controller that the class of in was written for, if it is one
// of the clouds. Its guards are in force today, so they are no leftovers.
func cloudOf(in *ingress.Ingress, c *ingress.Cluster) *Controller {
	name, _ := new(ingress.Cluster).Class(in)
	if c != nil && c.Object != nil {
		var class struct{ Spec struct{ Controller string } }
		if data, ok := c.Object(ingress.ObjectRef{Group: "networking.k8s.io", Kind: "IngressClass", Name: name}); ok && jsonread.Unmarshal(data, &class) == nil {
			if ingress.DialectOf(class.Spec.Controller) != "" {
				return nil
			}
			name += " " + class.Spec.Controller
		}
	}
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if i := slices.IndexFunc(clouds, func(c cloud) bool { return slices.Contains(c.words, word) }); i >= 0 {
			return clouds[i].Controller
		}
	}
	return nil
}

// closeForCloud closes the paths of in if the annotations, which are its own or a
// Service's, have guards of the controller that it was written for. It returns the
// other annotations.
func (r *Reader[S]) closeForCloud(in *ingress.Ingress, on Scope, annotations map[string]string) map[string]string {
	var keys []string
	for key := range annotations {
		if g := guards[key]; g != nil && !slices.Contains(translated, g[0].of) && g[0].inForce(on, key, annotations) && g[0].of == cloudOf(in, r.cluster) {
			keys = append(keys, key)
		}
	}
	if keys == nil {
		return annotations
	}
	slices.Sort(keys)
	rest := maps.Clone(annotations)
	for _, key := range keys {
		at, handled := rewrite.Origin{Key: key}, slices.Contains(r.Handled, key)
		if r.Record(at, key, annotations[key], handled); !handled {
			r.Fail(class.Guard, codeForeign, at, "%s can restrict access in %s, whose class this Ingress has, and is unsupported: "+
				"replace it with the access control of %s, or %v", key, guards[key][0].of.Name, r.Table.Name, Handle(""))
		}
		delete(rest, key)
	}
	return rest
}
