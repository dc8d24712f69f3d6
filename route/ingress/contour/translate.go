package contour

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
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
//
// If Contour also has Ingresses, use [Options.TranslateWith].
func (o *Options) Translate(proxies []*HTTPProxy, c *ingress.Cluster) ingress.Translation {
	return o.TranslateWith(new(ingress.Result), proxies, c)
}

// TranslateWith is [Options.Translate] for a Contour that also has Ingresses, which have been
// dispatched to the rewriter of [New]. It changes their entries: the address list of a root covers
// the Ingress paths of its host, and over https so do its authorization and its client certificate.
// Protect those entries afterwards, as package dialects does.
func (o *Options) TranslateWith(ingresses *ingress.Result, proxies []*HTTPProxy, c *ingress.Cluster) ingress.Translation {
	var out ingress.Translation
	spec := field{&dialect.Report{Out: &out}, cmp.Or(o, &Options{}), c, rewrite.Origin{Key: "spec"}}
	w := walk{
		objects: make(map[objectName]*object, len(proxies)), sources: make(map[ingress.Source]int, len(proxies)),
		ledger: dialect.Ledger(c), free: make(map[freeInclude]bool),
	}
	objects := w.index(spec, proxies)
	roots := findRoots(spec, objects, ingresses)
	guarded := make(map[string]guardedHost)
	for _, p := range objects {
		spec.Source = p.source
		spec.Leftovers(dialect.Contour, dialect.Ingress, p.Annotations, spec.Handled)
		if p.VirtualHost == nil {
			continue
		}
		host, err := parseFQDN(p.VirtualHost.FQDN)
		switch {
		case err != nil:
			spec.child("virtualhost.fqdn").error(CodeHost, "%.64q: %v", p.VirtualHost.FQDN, err)
		case roots.admit(spec, p, host):
			w.serve(spec.apart(), p, host)
			if len(w.fields) > 0 {
				guarded[host] = guardedHost{mappedClass(p, c), w.fields}
			}
		default:
			w.dropRoot(spec, p, host)
		}
	}
	for _, p := range objects {
		if p.VirtualHost == nil && !p.included {
			spec.Source = p.source
			spec.child("virtualhost").warn(CodeOrphan, "no root includes this object, so it is not served: include it, or add a virtualhost")
		}
	}
	guardIngresses(ingresses, guarded)
	if spec.Mode == Compat {
		regexFirst(&out)
		orderHosts(out.Entries, func(*ingress.Entry) bool { return true }, spec.Options)
		dialect.LeaveResponses(out.Entries)
	} else {
		closeOvertaken(ingresses, &out)
	}
	out.Validate(c)
	out.Outside = append(out.Outside, w.unpaid...)
	dialect.Protect(&out, w.dropped, c)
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
		spec.Source = o.source
		if w.objects[name] != nil {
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

// begin makes root the current one, and reads the fields of its virtual host.
func (w *walk) begin(spec field, root *object, host string) {
	w.site = site{
		root: root.source, host: host, allowances: make(map[string]*budget.Allowance), refused: make(map[[2]string]bool),
		prefixes: make(spellings), slashed: make(map[ingress.Source]bool),
	}
	owner := budget.Object{Kind: proxyKind, Namespace: root.source.Namespace, Name: root.Name, Created: root.Created}
	w.payer = budget.Payer{Ledger: w.ledger, Object: owner}
	w.credit = budget.Cost(root.size) * creditPerPart
	vh := root.VirtualHost
	w.fields = spec.child("virtualhost").hostFields(vh.Unread, vh.values)
	w.cors = spec.child("virtualhost").cors(vh.values)
	if vh.TLS == nil || vh.TLS.Passthrough {
		return
	}
	f := spec.child("virtualhost.tls")
	w.toHTTPS = vh.TLS.SecretName != ""
	if !w.toHTTPS {
		f.warn(CodeUnsupported, "there is no secretName, so http is not redirected to https: add one")
	}
	w.fields = append(w.fields, f.tlsFields(vh.TLS.Unread, vh.values)...)
}

// serve writes the entries of a root. If a problem closes spec, all routes of the root are closed.
func (w *walk) serve(spec field, root *object, host string) {
	w.begin(spec, root, host)
	vh, all := root.VirtualHost, match{path: "/"}
	if vh.TLS == nil && spec.refuses() && !dialect.KeepsHTTPS(spec.cluster) {
		w.scheme = "http"
	}
	if vh.TLS != nil && vh.TLS.Passthrough {
		f := spec.child("virtualhost.tls")
		f.unread([]string{"passthrough"}, nil)
		if f.Closed() {
			w.emitClosed(f, all.entry())
		}
		return
	}
	if hasField(root.Unread, "tcpproxy") && !slices.Contains(spec.Handled, "tcpproxy") {
		f := spec.child("tcpproxy").apart()
		f.fail(class.Answer, CodeUnsupported, "a TCP proxy takes all https requests of the host: %v", dialect.Handle(""))
		w.emitClosed(f, ingress.Entry{Pattern: all.pattern(), When: route.Conditions{Scheme: "https"}})
		w.scheme = "http"
	}
	first := len(spec.Out.Entries)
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
