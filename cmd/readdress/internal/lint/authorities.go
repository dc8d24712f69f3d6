package lint

// This file knows the certificates of authorities that operators write into a cluster.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// authorities has the Secrets and ConfigMaps that will have a ca.crt.
type authorities struct {
	config   *engine.Config
	unplaced placement
	written  map[[2]string][]string // their namespaces by kind and name, where "" is any
}

// writtenAuthorities returns those of cert-manager's Certificates and trust-manager's Bundles.
func writtenAuthorities(c *engine.Config, unplaced placement) authorities {
	a := authorities{c, unplaced, make(map[[2]string][]string)}
	add := func(kind, name, namespace string) {
		key := [2]string{kind, name}
		a.written[key] = append(a.written[key], namespace)
	}
	for _, o := range c.Set.OfKind("cert-manager.io", "Certificate") {
		var v struct {
			Metadata struct{ Namespace string }
			Spec     struct{ SecretName string }
		}
		_ = o.Decode(&v) // a field of another type stays empty
		add("Secret", v.Spec.SecretName, v.Metadata.Namespace)
	}
	for _, o := range c.Set.OfKind("trust.cert-manager.io", "Bundle") {
		var v struct {
			Spec struct {
				Target struct{ ConfigMap, Secret struct{ Key string } }
			}
		}
		_ = o.Decode(&v) // likewise
		for kind, key := range map[string]string{"ConfigMap": v.Spec.Target.ConfigMap.Key, "Secret": v.Spec.Target.Secret.Key} {
			if key == "ca.crt" {
				add(kind, o.Ref.Name, "")
			}
		}
	}
	return a
}

// explains reports whether d is about a BackendTLSPolicy that lacks only such authorities.
func (a authorities) explains(d *Diagnostic) bool {
	if len(d.from.Related) != 1 || d.from.Related[0].Kind != "BackendTLSPolicy" {
		return false
	}
	policy := d.from.Related[0]
	o := a.config.Object(policy)
	if o == nil || !a.isWritten(d.from.Missing, policy) {
		return false
	}
	var v struct {
		Spec struct {
			Validation struct{ CACertificateRefs []ingress.ObjectRef }
		}
	}
	_ = o.Decode(&v) // the loader has, and has reported only the first that is missing
	return !slices.ContainsFunc(v.Spec.Validation.CACertificateRefs, func(ref ingress.ObjectRef) bool {
		ref.Namespace = policy.Namespace
		return a.config.Set.Find(ref) == nil && !a.isWritten(ref, policy)
	})
}

func (a authorities) isWritten(ref ingress.ObjectRef, policy ingress.Source) bool {
	mayMove := policy.Namespace == "default" && a.unplaced[[2]string{policy.Kind, policy.Name}]
	isBeside := func(namespace string) bool { return namespace == policy.Namespace || namespace == "" || mayMove }
	return ref.Group == "" && slices.ContainsFunc(a.written[[2]string{ref.Kind, ref.Name}], isBeside)
}
