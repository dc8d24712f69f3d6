package dialects

// This file reports crossings. A crossing is a setting of an Ingress that applies to a whole host,
// such as app-root or an alias, where an Ingress of another namespace uses that host too.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// CodeCrossNamespace: a canary, an alias or a setting for a whole host reaches an Ingress of
// another namespace, and both get a warning. Where hosts have owners, it is an error of the
// object that is refused a host. Fix: keep the Ingresses of each host in one namespace.
const CodeCrossNamespace ingress.Code = "cross-namespace" // traits: Portable, Rivalry

const (
	wwwRedirect = "from-to-www-redirect"
	tlsField    = "spec.tls"
)

// A tenant is an Ingress that a dialect has read.
type tenant struct {
	*ingress.Ingress
	dialect string
	hosts   []string // the hosts of its rules, and those that its annotations add, such as aliases
	reaches []*reach
}

// A reach says that one setting of an Ingress affects everything on one host. key is the name of
// the annotation, or tlsField.
type reach struct {
	by                 ingress.Source
	dialect, key, host string
}

// crossings returns a warning on both Ingresses for each setting that crosses namespaces. To keep
// the number of warnings linear, not every pair is reported. A setting is paired with the oldest
// Ingress of another namespace on its host, and an Ingress with the oldest Ingress of another
// namespace that has the setting.
func (l *loader) crossings(decisions []ingress.Decision) []ingress.Problem {
	if !slices.ContainsFunc(decisions, func(d ingress.Decision) bool { return d.Ingress.Namespace != decisions[0].Ingress.Namespace }) {
		return nil
	}
	all, dialects := bySource(l.Ingresses), dialectsOf(l.Ingresses, decisions)
	var tenants []*tenant
	users, reaches := make(map[string]oldestTwo[*tenant]), make(map[string]map[string]oldestTwo[*reach])
	for _, d := range decisions {
		if d.Rewriter == "" {
			continue
		}
		t := newTenant(all[d.Ingress], dialects[d.Ingress])
		tenants = append(tenants, t)
		for _, host := range t.hosts {
			users[host] = users[host].with(d.Ingress.Namespace, t)
		}
	}

	report := crossingReport{told: make(map[told]bool)}
	for _, t := range tenants {
		for _, r := range t.reaches {
			other := users[r.host].outside(r.by.Namespace)
			if other == nil {
				continue
			}
			report.add(r, other)
			if reaches[r.host] == nil {
				reaches[r.host] = make(map[string]oldestTwo[*reach])
			}
			reaches[r.host][r.key] = reaches[r.host][r.key].with(r.by.Namespace, r)
		}
	}
	for _, t := range tenants {
		for _, host := range t.hosts {
			for _, key := range slices.Sorted(maps.Keys(reaches[host])) {
				report.add(reaches[host][key].outside(t.Source().Namespace), t)
			}
		}
	}
	return report.problems
}

func newTenant(in *ingress.Ingress, rewriter string) *tenant {
	t, own := &tenant{Ingress: in, dialect: rewriter}, ruleHosts(in)
	add := func(key string, hosts ...string) {
		for _, host := range hosts {
			t.reaches = append(t.reaches, &reach{in.Source(), rewriter, key, hostKey(host)})
		}
	}
	t.hosts = slices.Clone(own)
	for _, host := range own {
		// In haproxy-ingress the settings of a wildcard also affect the hosts that it covers. To
		// find such pairs, both *.example and a.example are also listed as ".example".
		if domain, ok := strings.CutPrefix(dialect.WildcardOf(host), "*"); ok && rewriter == "haproxy-ingress" {
			t.hosts = append(t.hosts, domain)
			if host[0] == '*' {
				own = append(own, domain)
			}
		}
	}
	for _, name := range tables[rewriter].HostWide() { // reported in both Strict and Compat mode
		for _, prefix := range controllers.Of(rewriter).Prefixes {
			value := strings.TrimSpace(in.Annotations[prefix+name])
			if on, err := strconv.ParseBool(value); value == "" || err == nil && !on {
				continue
			}
			if name != wwwRedirect {
				add(prefix+name, own...)
			}
			for _, host := range furtherHosts(name, value, own) {
				t.hosts = append(t.hosts, host)
				add(prefix+name, host, dialect.WildcardOf(host)) // its wildcard loses the requests for host
			}
		}
	}
	for _, item := range in.TLS {
		add(tlsField, item.Hosts...)
	}
	if len(in.TLS) > 0 && rewriter == "nginx" { // ingress-nginx also redirects the hosts that spec.tls omits
		add(tlsField, slices.DeleteFunc(slices.Clone(own), func(host string) bool { return host == "" })...)
	}
	return t
}

// furtherHosts returns the hosts that an annotation adds to an Ingress: its aliases, or the names
// that are redirected to it. own are the hosts of the Ingress's rules.
func furtherHosts(name, value string, own []string) (hosts []string) {
	switch name {
	case "server-alias", "host-aliases", "redirect-from":
		for alias := range strings.FieldsSeq(strings.ReplaceAll(value, ",", " ")) {
			hosts = append(hosts, hostKey(alias))
		}
	case wwwRedirect:
		for _, host := range own {
			if bare, ok := strings.CutPrefix(host, "www."); ok {
				hosts = append(hosts, bare)
			} else {
				hosts = append(hosts, "www."+host)
			}
		}
	}
	return hosts
}

// A crossingReport collects the warnings, and leaves out those that would say nothing new.
type crossingReport struct {
	problems []ingress.Problem
	told     map[told]bool
}

// told records that the Ingress to has a warning about a setting of the Ingress by.
type told struct {
	to, by ingress.Source
	key    string
}

// add reports that r, which may be nil, affects another Ingress.
func (c *crossingReport) add(r *reach, other *tenant) {
	// If both Ingresses have spec.tls and the same dialect, the older one's certificate is used,
	// which needs no warning. Two dialects may disagree about the certificate.
	if r == nil || r.key == tlsField && len(other.TLS) > 0 && r.dialect == other.dialect {
		return
	}
	warn := func(to, related ingress.Source, origin, format string, args ...any) {
		if once := (told{to, r.by, r.key}); !c.told[once] {
			c.told[once] = true
			c.problems = append(c.problems, crossing(ingress.Warning, to, related, origin, format, args...))
		}
	}
	warn(r.by, other.Source(), r.key, "this also affects %v, which has %s in another namespace", other.Source(), nameOfHost(r.host))
	warn(other.Source(), r.by, "", "%v of another namespace affects %s with %s", r.by, nameOfHost(r.host), r.key)
}

func crossing(severity ingress.Severity, at, related ingress.Source, origin, format string, args ...any) ingress.Problem {
	return ingress.Problem{
		Severity: severity, Code: CodeCrossNamespace, Source: at, Origin: rewrite.Origin{Key: origin}, Related: []ingress.Source{related},
		Detail: fmt.Sprintf(format, args...) + ": keep each host in one namespace",
	}
}

func nameOfHost(host string) string {
	if host == "" {
		return "the unknown hosts"
	}
	if host[0] == '.' {
		host = "*" + host
	}
	return fmt.Sprintf("the host %.64q", host)
}

// oldestTwo remembers the first value that was added, and the first one from a different namespace.
// These two are enough to answer, for any namespace, which is the first value from another one.
type oldestTwo[T comparable] struct {
	namespace     string // of first
	first, second T
}

func (o oldestTwo[T]) with(namespace string, value T) oldestTwo[T] {
	var none T
	if o.first == none {
		o.namespace, o.first = namespace, value
	} else if o.second == none && namespace != o.namespace {
		o.second = value
	}
	return o
}

// outside returns the first value of another namespace, or the zero value.
func (o oldestTwo[T]) outside(namespace string) T {
	if namespace == o.namespace {
		return o.second
	}
	return o.first
}

// ruleHosts returns the hosts of the rules of in, with "" for a rule that has only paths.
func ruleHosts(in *ingress.Ingress) (hosts []string) {
	for _, rule := range in.Rules {
		if rule.Host != "" || len(rule.Paths) > 0 {
			hosts = append(hosts, hostKey(rule.Host))
		}
	}
	return hosts
}

// bySource returns the Ingresses that are not nil. Of two with one name, it keeps the older,
// as a Dispatcher does.
func bySource(list []*ingress.Ingress) map[ingress.Source]*ingress.Ingress {
	all := make(map[ingress.Source]*ingress.Ingress, len(list))
	for _, in := range list {
		if in != nil && (all[in.Source()] == nil || in.Created.Before(all[in.Source()].Created)) {
			all[in.Source()] = in
		}
	}
	return all
}
