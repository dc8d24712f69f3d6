package contour

// This file decides which root serves a host. A root is an HTTPProxy with a virtualhost.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// roots holds the roots that Contour reads, by host and in order of precedence.
type roots map[string][]*object

// findRoots returns the roots among objects. With RefuseLikeController it first marks the objects
// of other classes than the default as foreign, and leaves them out. If no HTTPProxy or Ingress has
// the default class, it marks none.
func findRoots(spec field, objects []*object, ingresses *ingress.Result) roots {
	isRead := func(o *object) bool { return mappedClass(o, spec.cluster) == defaultClass }
	hasIngress := slices.Contains(slices.Collect(maps.Values(ownIngresses(ingresses))), defaultClass)
	byClass := spec.refuses() && (hasIngress || slices.ContainsFunc(objects, isRead))
	all := make(roots)
	for _, o := range objects {
		o.foreign = byClass && !isRead(o)
		if o.VirtualHost == nil || o.foreign {
			continue
		}
		if host, err := parseFQDN(o.VirtualHost.FQDN); err == nil {
			all[host] = append(all[host], o)
		}
	}
	if spec.refuses() {
		for _, list := range all {
			slices.SortStableFunc(list, func(a, b *object) int { return preference(b, spec.cluster) - preference(a, spec.cluster) })
		}
	}
	return all
}

// mappedClass returns the class of o after Cluster.Classes.
func mappedClass(o *object, c *ingress.Cluster) string {
	if c == nil {
		return o.Class()
	}
	return strings.ToLower(cmp.Or(c.Classes[o.Class()], o.Class()))
}

// preference ranks the roots of different classes that share a host, the highest first. A class
// that the caller has mapped in Cluster.Classes is the one that the caller is interested in, so it
// wins. The default class comes next.
func preference(o *object, c *ingress.Cluster) (rank int) {
	if c != nil && c.Classes[o.Class()] != "" {
		rank += 2
	}
	if o.Class() == defaultClass {
		rank++
	}
	return rank
}

// admit reports whether p serves its host, and otherwise records why it does not.
func (r roots) admit(spec field, p *object, host string) bool {
	class, fqdn := spec.child("ingressClassName"), spec.child("virtualhost.fqdn")
	if p.foreign {
		class.Note(CodeClass, class.at, "Contour reads only the class contour unless it is told otherwise, so this root of class %.64q is not served: "+
			"to select it, %v, where the dialect is contour",
			p.Class(), ingress.Suggest(ingress.OptionClasses))
		return false
	}
	first := r[host][0]
	if p.Class() != first.Class() {
		class.Note(CodeClass, class.at, "%s is served by a root of class %.64q, and not by this one of class %.64q: load the two classes apart",
			host, first.Class(), p.Class())
		class.Relate(first.source)
		return false
	}
	if p != first {
		fqdn.error(CodeDuplicate, "%s already has a root, so this one is not served: let one include the other", host)
		fqdn.Relate(first.source)
		return false
	}
	if !spec.refuses() {
		return true
	}
	second := slices.IndexFunc(r[host], func(o *object) bool { return o != p && o.Class() == p.Class() })
	if second >= 0 {
		fqdn.error(CodeDuplicate, "%s has another root, and Contour serves neither: let one include the other", host)
		fqdn.Relate(r[host][second].source)
		return false
	}
	if tls := p.VirtualHost.TLS; tls != nil && tls.SecretName == "" && !tls.Passthrough {
		spec.child("virtualhost.tls").warn(CodeNoTLS, "there is neither secretName nor passthrough, so Contour does not serve this root: add one of them")
		return false
	}
	return true
}
