package dialects

// This file reports the settings of an Ingress that reach Ingresses of other namespaces.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/controllers"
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
	hosts   []string // those of its rules, and the further ones that it takes
	reaches []*reach
}

// A reach is one setting of an Ingress, on one host.
type reach struct {
	by                 ingress.Source
	dialect, key, host string
}

// crossings returns a warning on both Ingresses for each setting that crosses namespaces. Their
// number is linear, because each side is matched only with the oldest Ingress of the other.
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
		// In haproxy-ingress the settings of a wildcard reach the hosts below it. The two meet
		// under the name of their domain, with a leading dot.
		if domain, ok := strings.CutPrefix(dialect.WildcardOf(host), "*"); ok && rewriter == "haproxy-ingress" {
			t.hosts = append(t.hosts, domain)
			if host[0] == '*' {
				own = append(own, domain)
			}
		}
	}
	for _, name := range tables[rewriter].HostWide() { // they are reported in either mode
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
				add(prefix+name, host, dialect.WildcardOf(host)) // the wildcard loses the requests for it
			}
		}
	}
	for _, item := range in.TLS {
		add(tlsField, item.Hosts...)
	}
	if len(in.TLS) > 0 && rewriter == "nginx" { // it also redirects the hosts that it does not list
		add(tlsField, slices.DeleteFunc(slices.Clone(own), func(host string) bool { return host == "" })...)
	}
	return t
}

// furtherHosts returns the hosts that an annotation takes for an Ingress with rules for own.
func furtherHosts(name, value string, own []string) (hosts []string) {
	switch name {
	case "server-alias", "host-aliases", "redirect-from":
		for _, alias := range strings.Fields(strings.ReplaceAll(value, ",", " ")) {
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
	// If both ask for https, one dialect takes the older's certificate. Two may not agree on that.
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

// oldestTwo holds the first values of two different namespaces, which is enough to find one
// outside any namespace.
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
