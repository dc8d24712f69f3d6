package contour

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// Translate is [Options.Translate] with the zero Options.
func Translate(proxies []*HTTPProxy, c *ingress.Cluster) ingress.Translation {
	return (*Options)(nil).Translate(proxies, c)
}

// Translate returns the entries of all roots and of what they include. Roots are
// ordered by creation time, namespace and name, and the first one of a host wins.
// It does not retain the proxies; nil ones are skipped, and c may be nil. A route
// that cannot be translated is reported and gets an Invalid backend. One with
// invalid conditions is left out, unless it restricts access.
//
// The time is linear in the objects, each counted as often as it is included, up to
// Cluster.RouteBudget. A problem is reported once, however often its object is included.
func (o *Options) Translate(proxies []*HTTPProxy, c *ingress.Cluster) ingress.Translation {
	var out ingress.Translation
	spec := field{&dialect.Report{Out: &out}, cmp.Or(o, &Options{}), c, rewrite.Origin{Key: "spec"}}
	w := walk{
		objects: make(map[objectName]*object, len(proxies)), sources: make(map[ingress.Source]int, len(proxies)),
		ledger: dialect.Ledger(c), free: make(map[freeInclude]bool),
	}
	var dropped []ingress.Entry
	objects, roots := w.index(spec, proxies), make(map[string]ingress.Source)
	for _, p := range objects {
		spec.Source = p.source
		spec.Leftovers(dialect.Contour, dialect.Ingress, p.Annotations, spec.Handled)
		if p.VirtualHost == nil {
			continue
		}
		f := spec.child("virtualhost.fqdn")
		host, err := parseFQDN(p.VirtualHost.FQDN)
		switch other, taken := roots[host]; {
		case err != nil:
			f.error(CodeHost, "%.64q: %v", p.VirtualHost.FQDN, err)
		case taken:
			f.error(CodeDuplicate, "%s already has a root, so this one is not served: let one include the other", host)
			f.Relate(other)
			unserved := spec.apart()
			unserved.Out = new(ingress.Translation)
			w.serve(unserved, &object{HTTPProxy: &HTTPProxy{VirtualHost: p.VirtualHost, Routes: p.Routes}, source: p.source}, host)
			dropped = append(dropped, dialect.Dropped(unserved.Out.Entries...)...)
		default:
			roots[host] = p.source
			w.serve(spec.apart(), p, host)
		}
	}
	for _, p := range objects {
		if spec.Source = p.source; p.VirtualHost == nil && !p.included {
			spec.child("virtualhost").warn(CodeOrphan, "no root includes this object, so it is not served: include it, or add a virtualhost")
		}
	}
	if spec.Mode == Compat {
		regexFirst(&out)
		dialect.LeaveResponses(out.Entries)
	}
	out.Validate(c)
	dialect.Protect(&out, dropped, c)
	out.Problems = distinct(out.Problems)
	return out
}

// index returns the objects in order of precedence, without duplicates.
func (w *walk) index(spec field, proxies []*HTTPProxy) (list []*object) {
	for _, p := range proxies {
		if p != nil {
			source := ingress.Source{Kind: proxyKind, Namespace: cmp.Or(p.Namespace, "default"), Name: p.Name, Rule: -1, Path: -1}
			list = append(list, &object{HTTPProxy: p, source: source, size: p.parts()})
		}
	}
	slices.SortStableFunc(list, func(a, b *object) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.source.Namespace, b.source.Namespace), cmp.Compare(a.Name, b.Name))
	})
	kept := list[:0]
	for _, o := range list {
		name := objectName{o.source.Namespace, o.Name}
		if spec.Source = o.source; w.objects[name] != nil {
			spec.Error(CodeDuplicate, rewrite.Origin{}, "another HTTPProxy has this namespace and name, so this one is not served")
			continue
		}
		w.objects[name], kept = o, append(kept, o)
	}
	return kept
}

// parseFQDN returns the canonical form of a name, which may begin with "*.".
func parseFQDN(s string) (string, error) {
	name, wild := strings.CutPrefix(s, "*.")
	host, err := hostname.ParseName(name)
	if wild && hostname.IsIP(host) {
		return "", errors.New("an IP address has no subdomains")
	}
	return strings.TrimSuffix(s, name) + host, err
}

// serve writes the entries of a root. What closes spec closes all its routes.
func (w *walk) serve(spec field, root *object, host string) {
	w.site = site{root: root.source, host: host, allowances: make(map[string]*budget.Allowance), refused: make(map[[2]string]bool)}
	owner := budget.Object{Kind: proxyKind, Namespace: root.source.Namespace, Name: root.Name, Created: root.Created}
	w.payer = budget.Payer{Ledger: w.ledger, Object: owner}
	w.credit = budget.Cost(root.size) * creditPerPart
	vh, all := root.VirtualHost, match{path: "/"}
	spec.child("virtualhost").unread(vh.Unread, vh.values)
	w.cors = spec.child("virtualhost").cors(vh.values)
	if vh.TLS != nil {
		f := spec.child("virtualhost.tls")
		if vh.TLS.Passthrough {
			if f.unread([]string{"passthrough"}, nil); f.Closed() {
				w.emit(f, all.entry(), true)
			}
			return
		}
		if w.toHTTPS = vh.TLS.SecretName != ""; !w.toHTTPS {
			f.warn(CodeUnsupported, "there is no secretName, so http is not redirected to https: add one")
		}
		f.unread(vh.TLS.Unread, vh.values)
	}
	if hasField(root.Unread, "tcpproxy") && !slices.Contains(spec.Handled, "tcpproxy") {
		f := spec.child("tcpproxy").apart()
		f.fail(class.Answer, CodeUnsupported, "a TCP proxy takes all https requests of the host: %v", dialect.Handle(""))
		w.emit(f, ingress.Entry{Pattern: all.pattern(), When: route.Conditions{Scheme: "https"}}, true)
		w.scheme = "http"
	}
	first := len(spec.Out.Entries)
	w.prefixes, w.slashed = make(spellings), make(map[ingress.Source]bool)
	w.visit(spec, root, all, 0)
	kept := slices.DeleteFunc(spec.Out.Entries[first:], w.isRedundant)
	spec.Out.Entries = spec.Out.Entries[:first+len(kept)]
}

// distinct removes the repeated problems of objects that are included more than once.
func distinct(problems []ingress.Problem) []ingress.Problem {
	type place struct {
		ingress.Source
		ingress.Severity
		ingress.Code
		key string
	}
	seen := make(map[place]int)
	return slices.DeleteFunc(problems, func(p ingress.Problem) bool {
		p.Source.Part = ""
		at := place{p.Source, p.Severity, p.Code, p.Origin.Key}
		seen[at]++
		return seen[at] > 1
	})
}
