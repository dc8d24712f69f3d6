package ingress

// Paths and Resolve: what an Ingress routes, and to which address.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A PathRule is one path of an Ingress with its host and its backend.
type PathRule struct {
	Source Source
	Host   string // "" for every host
	Path   string // as written; "/" if it is absent
	// Type is Exact, Prefix, ImplementationSpecific or, if it is absent, empty.
	// An unknown one is Prefix.
	Type    string
	Backend Backend // of weight 1; Invalid where it does not resolve
	Default bool    // it is the Ingress's default backend for this host
}

// Paths is a helper for rewriters. It returns the non-null paths of in, in
// manifest order and with resolved backends, and any problems with them. The
// default backend comes last, once for all hosts and once for each of the
// Ingress's hosts that lacks a "/". A nil Ingress has no paths. It takes linear
// time.
func (c *Cluster) Paths(in *Ingress) ([]PathRule, []Problem) {
	if in == nil {
		return nil, nil
	}
	paths := 0
	for _, rule := range in.Rules {
		paths += len(rule.Paths)
	}
	w := walker{c: c, in: in, rules: slices.Grow([]PathRule(nil), paths)}
	for i, rule := range in.Rules {
		if rule.Host == "" && len(rule.Paths) > 0 {
			w.report(Note, CodeNoHost, in.At(i, -1, ""), "a rule without a host serves every host that has no Ingress path of its own")
		}
		if len(rule.Paths) == 0 && in.Default == nil {
			w.report(Warning, CodeNoRule, in.At(i, -1, ""), "a rule without paths serves nothing: write a path and its backend")
		}
		for j, p := range rule.Paths {
			w.path(in.At(i, j, ""), rule.Host, p)
		}
	}
	if in.Default != nil {
		w.defaults()
	} else if len(in.Rules) == 0 {
		w.report(Warning, CodeNoRule, in.Source(), "there are neither rules nor a default backend: nothing is served")
	}
	return w.rules, w.problems
}

// A walker collects what Paths returns.
type walker struct {
	c        *Cluster
	in       *Ingress
	rules    []PathRule
	problems []Problem
}

func (w *walker) report(s Severity, code Code, at Source, format string, args ...any) {
	w.problems = append(w.problems, Problem{Severity: s, Code: code, Nature: code.Nature(), Source: at, Detail: fmt.Sprintf(format, args...)})
}

func warnIf(needsAction bool) Severity {
	if needsAction {
		return Warning
	}
	return Note
}

var pathTypes = []string{"Exact", "Prefix", "ImplementationSpecific"}

func (w *walker) path(at Source, host string, p Path) {
	if p == (Path{}) {
		w.report(Warning, CodeNoBackend, at, "a path that is null, or has no backend, is skipped")
		return
	}
	rule := PathRule{Source: at, Host: host, Path: p.Path, Type: p.Type}
	if rule.Path == "" {
		rule.Path = "/"
		w.report(warnIf(p.Type == "Exact" || p.Type == "Prefix"), CodeNoPath, at, `the path is missing and defaults to "/"`)
	}
	if p.Type != "" && !slices.Contains(pathTypes, p.Type) {
		advice := "write Exact, Prefix or ImplementationSpecific"
		if meant := names.Mistyped(p.Type, pathTypes); meant != "" {
			advice = "did you mean " + meant + "?"
		}
		w.report(Warning, CodePathType, at, "pathType %.64q is unknown, so the path is read as a prefix: %s", p.Type, advice)
		rule.Type = "Prefix"
	}
	rule.Backend = w.resolve(at, p.Backend)
	w.rules = append(w.rules, rule)
}

func (w *walker) defaults() {
	in := w.in
	// Beside rules, its author probably means only their hosts.
	w.report(warnIf(len(in.Rules) > 0), CodeDefaultBackend, in.Source(), `the default backend serves "/" of every host that has no Ingress path of its own`)
	backend := w.resolve(in.Source(), in.Default)
	add := func(host string, rule int) {
		w.rules = append(w.rules, PathRule{
			Source: in.At(rule, -1, "default-backend"), Host: host, Path: "/", Type: "Prefix", Backend: backend, Default: true,
		})
	}
	served := make(map[string]bool)
	for _, rule := range w.rules {
		if rule.Path == "/" && rule.Type != "Exact" {
			served[strings.ToLower(rule.Host)] = true
		}
	}
	for i, rule := range in.Rules {
		if host := strings.ToLower(rule.Host); host != "" && !served[host] {
			served[host] = true
			add(rule.Host, i)
		}
	}
	if !served[""] {
		add("", -1)
	}
}

func (w *walker) resolve(at Source, ref *BackendRef) Backend {
	if ref == nil {
		w.problems = append(w.problems, unresolved(CodeNoBackend, at, cause.Backend{Fault: "there is no backend", Advice: "write backend.service"}))
		return Backend{Weight: 1, Invalid: true}
	}
	backend, problems := w.c.Resolve(w.in.Namespace, *ref)
	for _, p := range problems {
		p.Source = at
		w.problems = append(w.problems, p)
	}
	return backend
}

// unresolved returns the problem of a backend that is invalid.
func unresolved(code Code, at Source, why cause.Backend) Problem {
	return Problem{Code: code, Nature: code.Nature(), Source: at, Detail: why.Answered(500), Err: &why, Status: 500}
}

// Resolve is a helper for rewriters, like dekube's resolve_backend. It returns
// the backend for ref, with weight 1; an empty namespace means "default". If
// ref cannot be resolved, the backend is Invalid and a problem says why. The
// caller must set the problem's Source.
func (c *Cluster) Resolve(namespace string, ref BackendRef) (Backend, []Problem) {
	namespace = cmp.Or(namespace, "default")
	b := Backend{
		Service: Service{Namespace: namespace, Name: ref.Service, Port: ref.Port, PortName: ref.PortName},
		Scheme:  "http", Weight: 1,
	}
	invalid := func(code Code, why cause.Backend) (Backend, []Problem) {
		b.Invalid = true
		p := unresolved(code, Source{}, why)
		if code == CodeUnknownService {
			p.Missing = ObjectRef{Kind: "Service", Namespace: namespace, Name: ref.Service}
		}
		return b, []Problem{p}
	}
	fault := func(format string, args ...any) cause.Backend {
		return cause.Backend{Fault: fmt.Sprintf(format, args...)}
	}
	switch {
	case ref.IsResource:
		b.Service = Service{}
		return invalid(CodeResourceBackend, fault("the backend is a resource, %s %.64q, not a Service", ref.Resource.Kind, ref.Resource.Name))
	case !hostname.IsLabel(ref.Service):
		return invalid(CodeBadName, cause.Backend{Fault: fmt.Sprintf("%.64q is not a valid Service name", ref.Service), Quoted: ref.Service})
	case !hostname.IsLabel(namespace):
		return invalid(CodeBadName, cause.Backend{Fault: fmt.Sprintf("%.64q is not a valid namespace name", namespace), Quoted: namespace})
	}

	var info ServiceInfo
	known := false
	if c != nil && c.Service != nil {
		info, known = c.Service(namespace, ref.Service)
		if !known && c.AssumePort == nil {
			return invalid(CodeUnknownService, fault("there is no Service %s in namespace %s", ref.Service, namespace))
		}
	}
	if c != nil && c.AssumePort != nil && len(info.Ports) == 0 {
		assumed := b.Service
		assumed.Port = cmp.Or(ref.Port, namedPort(info, false, ref.PortName))
		info.Ports, known = []ServicePort{{Name: ref.PortName, Number: c.AssumePort(assumed)}}, true
	}
	var problems []Problem
	switch {
	case ref.PortName != "":
		b.Service.Port = namedPort(info, known, ref.PortName)
		if b.Service.Port == 0 {
			why := fault("port %.64q of Service %s is not known", ref.PortName, ref.Service)
			why.Advice, why.Quoted = "write its number", ref.PortName
			why.Lacking = &cause.Ref{Kind: "Service", Namespace: namespace, Name: ref.Service}
			return invalid(CodeUnresolvedPort, why)
		}
		if !known {
			problems = append(problems, Problem{Severity: Warning, Code: CodeUnresolvedPort, Detail: fmt.Sprintf(
				"port %q is taken for %d, but Service %s may give it another number: provide the Service, or write the number", ref.PortName, b.Service.Port, ref.Service)})
		}
	case ref.Port == 0:
		b.Service.Port = 80
		problems = append(problems, Problem{Severity: Warning, Code: CodeDefaultPort, Detail: "the backend has no port, so 80 is used"})
	case ref.Port < 0 || ref.Port > 65535:
		return invalid(CodeUnknownPort, cause.Backend{Fault: fmt.Sprintf("%d is not a valid port", ref.Port), Advice: "write 1 to 65535"})
	case known && !slices.ContainsFunc(info.Ports, func(p ServicePort) bool { return p.Number == ref.Port }):
		why := fault("Service %s has no port %d", ref.Service, ref.Port)
		why.Lacking = &cause.Ref{Kind: "Service", Namespace: namespace, Name: ref.Service}
		return invalid(CodeUnknownPort, why)
	}
	b.Upstream = ref.Service + "." + namespace + ".svc." + c.domain() + ":" + strconv.Itoa(b.Service.Port)
	return b, problems
}

// namedPort returns the number of a port, 0 if nobody knows it.
func namedPort(info ServiceInfo, known bool, name string) int {
	for _, p := range info.Ports {
		if p.Name == name && 0 < p.Number && p.Number <= 65535 {
			return p.Number
		}
	}
	switch {
	case known:
		return 0
	case name == "http":
		return 80
	case name == "https":
		return 443
	}
	return 0
}
