package dialects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
)

const annotatedIngress = `
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {%s}}
spec:
  ingressClassName: %s
  rules: [{host: shop.example, http: {paths: [{path: "%s", pathType: ImplementationSpecific, backend: {service: {name: %s, port: {number: 80}}}}]}}]
`

func TestProblemsCarryTheirFacts(t *testing.T) {
	const nginx, traefik = "nginx.ingress.kubernetes.io/", "traefik.ingress.kubernetes.io/"
	type facts struct {
		nature  ingress.Nature
		missing ingress.ObjectRef
		status  int
	}
	gone := ingress.ObjectRef{Kind: "Service", Namespace: "default", Name: "gone"}
	for _, c := range []struct {
		class, annotation, path, service string
		dropIn                           bool
		code                             ingress.Code
		want                             facts
	}{
		{"nginx", "", "/", "gone", false, "unknown-service", facts{ingress.Mistake, gone, 500}},
		{"nginx", "", "/", "gone", true, "unknown-service", facts{ingress.Mistake, gone, 503}},
		{"nginx", nginx + "auth-url: http://login", "/", "web", false, "nginx-access", facts{nature: ingress.Unsupported, status: 500}},
		{"nginx", nginx + "auth-url: http://login", "/", "web", true, "nginx-access", facts{nature: ingress.Unsupported, status: 503}},
		{"nginx", nginx + "use-regex: 'true'", "/(?!a).*", "web", false, "nginx-regex", facts{nature: ingress.Unsupported}},
		{"nginx", nginx + "use-regex: 'true'", "/(a", "web", false, "nginx-regex", facts{nature: ingress.Mistake}},
		{"nginx", nginx + "rewrite-target: /", "/a", "web", false, "nginx-implied-regex", facts{nature: ingress.Quirk}},
		{"nginx", nginx + "nothing-like-it: a", "/", "web", false, "nginx-unknown", facts{nature: ingress.NoEffect}},
		{"nginx", nginx + "rewrite-targt: /", "/", "web", false, "nginx-unknown", facts{nature: ingress.Mistake}},
		{"nginx", nginx + "custom-headers: extra", "/", "web", false, "nginx-refused",
			facts{nature: ingress.Unsupported, missing: ingress.ObjectRef{Kind: "ConfigMap", Namespace: "default", Name: "extra"}}},
		{"traefik", traefik + "router.middlewares: a-b@file", "/", "web", false, "traefik-middleware",
			facts{ingress.Mistake, ingress.ObjectRef{Group: "traefik.io", Kind: "Middleware", Name: "a-b@file"}, 500}},
	} {
		set := new(manifests.Set)
		require.NoError(t, set.Read("shop.yaml", strings.NewReader(fmt.Sprintf(annotatedIngress, c.annotation, c.class, c.path, c.service))))
		_, problems := dialects.Load(set, nil, &dialects.Options{DropIn: c.dropIn})
		i := slices.IndexFunc(problems, func(p ingress.Problem) bool { return p.Code == c.code })
		require.GreaterOrEqual(t, i, 0, "%s: %v", c.code, problems)
		p := problems[i]
		assert.Equal(t, c.want, facts{p.Nature, p.Missing, p.Status}, p.Error())
		if p.Status != 0 {
			assert.Contains(t, p.Detail, fmt.Sprint(" ", p.Status))
		}
	}
}

func TestOneTableOfControllers(t *testing.T) {
	all, _ := dialects.Names()
	for _, r := range dialects.All(nil) {
		assert.Contains(t, all, r.Rewriter.Name())
	}
	// A leftover annotation gives no other dialect the Ingresses of an unregistered one.
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	require.NoError(t, err)
	for _, class := range slices.DeleteFunc(all, func(name string) bool { return name == "nginx" }) {
		in := &ingress.Ingress{Name: "shop", ClassName: class, Annotations: map[string]string{"nginx.ingress.kubernetes.io/ssl-redirect": "false"}}
		assert.Equal(t, ingress.CodeUnregistered, d.Dispatch([]*ingress.Ingress{in}, nil).Problems[0].Code, class)
	}
}

func TestDropInReadsServicesAsTheController(t *testing.T) {
	for _, spec := range []string{"{type: ExternalName, externalName: a.example}", "{ports: [{port: 81, targetPort: 80}]}"} {
		set := new(manifests.Set)
		text := strings.Replace(fmt.Sprintf(annotatedIngress, "", "nginx", "/", "web"), "{ports: [{port: 80}]}", spec, 1)
		require.NoError(t, set.Read("shop.yaml", strings.NewReader(text)))
		for _, dropIn := range []bool{false, true} {
			_, problems := dialects.Load(set, nil, &dialects.Options{DropIn: dropIn})
			assert.Equal(t, dropIn, !slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeUnknownPort }), spec)
		}
	}
}

func TestOnlyAPredictionOfIngressNginxGivesAnExternalNameEveryPort(t *testing.T) {
	const external, withTarget = "{type: ExternalName, externalName: a.example}", "{ports: [{port: 81, targetPort: 80}]}"
	predicting := dialects.Options{Mode: ingress.Compat, RefuseLikeController: true}
	for _, c := range []struct {
		class, spec string
		opts        dialects.Options
		hasPort     bool
	}{
		{"nginx", external, predicting, true},
		{"nginx", "{type: ExternalName, externalName: a.example, ports: [{port: 81}]}", predicting, true},
		{"nginx", external, dialects.Options{Mode: ingress.Compat}, false},
		{"nginx", external, dialects.Options{RefuseLikeController: true}, false},
		{"nginx", "{}", predicting, false},
		{"traefik", external, predicting, false},
		{"traefik", withTarget, predicting, false},
	} {
		set := new(manifests.Set)
		text := strings.Replace(fmt.Sprintf(annotatedIngress, "", c.class, "/", "web"), "{ports: [{port: 80}]}", c.spec, 1)
		require.NoError(t, set.Read("shop.yaml", strings.NewReader(text)))
		_, problems := dialects.Load(set, nil, &c.opts)
		assert.Equal(t, c.hasPort, !slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeUnknownPort }), "%+v", c)
	}
}

func ExampleObjects_Certificates() {
	offering := func(name string, year int) *ingress.Ingress {
		tls := []ingress.TLS{{Hosts: []string{"shop.example"}, Secret: name + "-tls"}}
		return &ingress.Ingress{Name: name, Created: time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), TLS: tls}
	}
	objects := dialects.Objects{Ingresses: []*ingress.Ingress{offering("cart", 2025), offering("shop", 2020)}}
	for _, c := range objects.Certificates() {
		fmt.Println(c.Of, c.Hosts, c.Secret)
	}
	// Output:
	// Ingress default/shop [shop.example] shop-tls
	// Ingress default/cart [shop.example] cart-tls
}
