package convert

// HTTPRoutes, and the listeners that they attach to.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// Options say where HTTPRoutes belong, and how the output is checked.
type Options struct {
	// Gateway is the parent of the routes, if it has a name. Without a namespace,
	// each route looks for it in its own.
	Gateway Ref
	// HTTP and HTTPS name its listeners. Without a name, routes attach by port.
	HTTP, HTTPS Name
	// Class, if set, causes the Gateway to be written too.
	Class Name
	// Certificate is the Secret for the hosts of that Gateway that have none.
	Certificate Ref
	// Target, if set, is the implementation whose objects and features the output may use.
	Target Target
	// MergeClasses puts the routes of all ingress classes on one Gateway.
	MergeClasses bool
	// Verify compares the output with the source in Compat mode, whichever mode writes it.
	Verify bool

	excludes func(object ingress.Source) bool // if set, tells those of other Gateways
	requests int                              // that Run compares, if tests want fewer than diff's default
}

// A Name is the name of an object or a listener. It implements flag.Value.
type Name string

var nameSyntax = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)

const maxName = 253

func (n *Name) String() string { return string(*n) }

// Set accepts the names that Kubernetes accepts, and "" for none.
func (n *Name) Set(s string) error {
	if len(s) > maxName || s != "" && !nameSyntax.MatchString(s) {
		return fmt.Errorf("%.64q is not a valid name: write lower-case letters, digits, hyphens and dots", s)
	}
	*n = Name(s)
	return nil
}

// checkHost validates the host of an Ingress rule or a listener, which may be empty.
func checkHost(host string) error { return new(Name).Set(strings.TrimPrefix(host, "*.")) }

// A Ref names an object. It implements flag.Value.
type Ref struct {
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

func (r *Ref) String() string { return strings.TrimPrefix(r.Namespace+"/"+r.Name, "/") }

// Set parses NAME or NAMESPACE/NAME.
func (r *Ref) Set(s string) error {
	namespace, name, ok := strings.Cut(s, "/")
	if !ok {
		namespace, name = "", s
	} else if name == "" {
		return errors.New("the name is missing: write NAMESPACE/NAME")
	} else if !hostname.IsLabel(namespace) {
		return fmt.Errorf("%.64q is not a valid namespace: write lower-case letters, digits and hyphens", namespace)
	}
	*r = Ref{namespace, name}
	return new(Name).Set(name)
}

// names hands out valid names that differ within each namespace.
type names map[Ref]int

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

func (taken names) unique(namespace, name string) string {
	const stem = maxName - 13 // leaves room for a number
	if name == "" || new(Name).Set(name) != nil {
		name = notInName.ReplaceAllString(strings.ToLower(name), "-")
		name = cmp.Or(strings.Trim(name[:min(len(name), stem)], "-"), "unnamed")
	}
	key := Ref{namespace, name}
	taken[key]++
	if taken[key] == 1 {
		return name
	}
	return taken.unique(namespace, fmt.Sprintf("%.*s-%d", stem, name, taken[key]))
}

var ports = map[string]int{"http": 80, "https": 443}

func (out *output) httproutes(
	entries []ingress.Entry, extras []gateway.Extra, set *manifests.Set, opts *Options,
) (objects []any, err error) {
	var extensions []any
	protected := make(map[string]bool) // by host
	for i := range entries {
		if isProtected(&entries[i]) {
			protected[entries[i].Pattern.Canonical().Host] = true
		}
	}
	if t, ok := targets[opts.Target]; ok {
		extensions, out.problems = t.extend(entries, extras)
	}
	w := &gateway.WriteOptions{Extras: extras, Wrote: func(entry int, r *gateway.HTTPRoute, rule int) {
		at := ingress.Source{Kind: "HTTPRoute", Namespace: r.Namespace, Name: r.Name, Rule: rule}
		out.origins[at], out.rules[at] = entry, &r.Rules[rule]
	}}
	if opts.Gateway.Name != "" {
		// Until they are attached below, the routes have their scheme as section name.
		w.Parents = []gateway.ParentRef{{Namespace: opts.Gateway.Namespace, Name: opts.Gateway.Name}}
		w.Sections = map[string]string{"http": "http", "https": "https"}
	}
	routes, problems := gateway.Write(entries, w)
	for _, r := range routes {
		if protected[routeHost(r)] {
			matchLineBreaks(r)
		}
	}
	switch {
	case opts.Gateway.Name == "":
		problems = append(problems, lostCertificates(set, "write a Gateway for it with -gateway and -gateway-class")...)
	case opts.Class == "":
		for _, r := range routes {
			p, scheme := r.Parents[0], r.Parents[0].SectionName
			p.SectionName = string(map[string]Name{"http": opts.HTTP, "https": opts.HTTPS}[scheme])
			if p.SectionName == "" {
				p.Port = ports[scheme]
			}
			r.Parents = []gateway.ParentRef{p}
		}
	case len(routes) > 0:
		b := builder{Options: *opts, problems: problems}
		objects, err = b.build(routes, entries, set)
		problems = b.problems
	}
	objects = append(objects, extensions...)
	for _, r := range routes {
		objects = append(objects, r)
	}
	out.routes, out.problems = routes, append(out.problems, problems...)
	return objects, err
}

// matchLineBreaks lets the dots in the paths of r match any character. Traefik decodes %0A
// before it matches, so /admin/%0A would miss a guarded ^/admin.*$ and reach a broader rule.
// All expressions of a host get the flag, which keeps their order by length.
func matchLineBreaks(r *gateway.HTTPRoute) {
	for i := range r.Rules {
		if p := &matchOf(&r.Rules[i]).Path; p.Type == "RegularExpression" && !strings.HasPrefix(p.Value, "^(?s)") {
			p.Value = "^(?s)" + regex.TrimCaret(p.Value)
		}
	}
}
