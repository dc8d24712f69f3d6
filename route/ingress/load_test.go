package ingress_test

// Loading a cluster: Dispatch and Build for 1,000 Ingresses. This file uses only
// the exported API, so that it can be copied into another version to compare.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/route/ingress"
)

// A workload is a typical Ingress of one controller. Each copy has its own two
// paths and Service, and every other one has TLS.
type workload struct {
	name, class    string
	path, pathType string            // path has a %d
	annotations    map[string]string // a value may have a %d
}

const (
	specific = "ImplementationSpecific"
	ownHost  = "app%d.example.com"
)

var workloads = []workload{
	{"nginx/plain", "nginx", "/app%d", "Prefix", map[string]string{"nginx.ingress.kubernetes.io/proxy-body-size": "8m"}},
	{"nginx/idiom", "nginx", "/app%d(/|$)(.*)", specific, map[string]string{"nginx.ingress.kubernetes.io/use-regex": "true", "nginx.ingress.kubernetes.io/rewrite-target": "/$2"}},
	{"nginx/regex", "nginx", "/app%d/v([0-9]+)/(.*)", specific, map[string]string{"nginx.ingress.kubernetes.io/use-regex": "true", "nginx.ingress.kubernetes.io/rewrite-target": "/$2"}},
	{"haproxy/plain", "haproxy", "/app%d", "Prefix", map[string]string{"haproxy.org/path-rewrite": `^/app%d(/|$)(.*) /\2`}},
	{"haproxy/regex", "haproxy-ingress", "/app%d/v[0-9]+/", specific, map[string]string{"haproxy-ingress.github.io/path-type": "regex"}},
	{"traefik/plain", "traefik", "/app%d", "Prefix", map[string]string{"traefik.ingress.kubernetes.io/router.middlewares": "team-app%d@kubernetescrd"}},
	{"traefik/regex", "traefik", "^/app%d/v[0-9]+/", specific, map[string]string{"traefik.ingress.kubernetes.io/router.pathmatcher": "PathRegexp"}},
	{"contour/plain", "contour", "/app%d", "Prefix", map[string]string{"ingress.kubernetes.io/force-ssl-redirect": "true"}},
	{"contour/regex", "contour", "/app%d/v[0-9]+/.*", specific, nil},
	{"kong/plain", "kong", "/app%d", "Prefix", map[string]string{"konghq.com/strip-path": "true"}},
	{"kong/regex", "kong", "/~/app%d/v([0-9]+)/(.*)", specific, map[string]string{"konghq.com/rewrite": "/$2"}},
	{"bfe/plain", "bfe", "/app%d", "Prefix", map[string]string{"bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim": `[{"params": "/app%d"}]`}},
}

func (w workload) ingress(host string, i int) *ingress.Ingress {
	number := strings.NewReplacer("%d", fmt.Sprint(i)).Replace
	name, host := number("app%d"), number(host)
	backend := &ingress.BackendRef{Service: name, Port: 80}
	in := &ingress.Ingress{Namespace: "team", Name: name, ClassName: w.class, Annotations: map[string]string{}}
	in.Rules = []ingress.Rule{{Host: host, Paths: []ingress.Path{
		{Path: number(w.path), Type: w.pathType, Backend: backend},
		{Path: number(strings.Replace(w.path, "%d", "%d/admin", 1)), Type: w.pathType, Backend: backend},
	}}}
	for key, value := range w.annotations {
		in.Annotations[key] = number(value)
	}
	if i%2 == 0 {
		in.TLS = []ingress.TLS{{Hosts: []string{host}}}
	}
	return in
}

// loader returns a function that loads n Ingresses of the workloads, in turns.
func loader(tb testing.TB, host string, n int, mix ...workload) func() {
	var regs []ingress.Registration
	for _, rw := range rewriters() {
		regs = append(regs, ingress.Registration{Rewriter: rw})
	}
	d, err := ingress.NewDispatcher(regs...)
	if err != nil {
		tb.Fatal(err)
	}
	list, middlewares := make([]*ingress.Ingress, n), make(map[string][]byte)
	for i := range list {
		list[i] = mix[i/2%len(mix)].ingress(host, i)
		middlewares[list[i].Name] = fmt.Appendf(nil, `{"spec": {"stripPrefix": {"prefixes": ["/app%d"]}}}`, i)
	}
	cluster := &ingress.Cluster{Object: func(ref ingress.ObjectRef) ([]byte, bool) {
		object, ok := middlewares[ref.Name]
		return object, ok
	}}
	return func() {
		result := d.Dispatch(list, cluster)
		_, problems := ingress.Build(result.Entries, cluster, func(_ *ingress.Entry, c *ingress.Compiled) (*ingress.Compiled, error) { return c, nil })
		failed := slices.ContainsFunc(result.Problems, func(p ingress.Problem) bool { return p.Severity == ingress.Error })
		if failed || len(result.Entries) < 2*n || len(problems) > 0 {
			tb.Fatalf("%d entries, and problems: %.300s", len(result.Entries), fmt.Sprint(result.Problems, problems))
		}
	}
}

func BenchmarkLoad(b *testing.B) {
	run := func(name string, mix ...workload) {
		b.Run(name, func(b *testing.B) {
			load := loader(b, ownHost, 1000, mix...)
			b.ReportAllocs()
			for b.Loop() {
				load()
			}
		})
	}
	for _, w := range workloads {
		run(w.name, w)
	}
	run("mix", workloads...)
}
