package diff

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func ingressOf(name, annotations, path, service string) string {
	return fmt.Sprintf(`---
kind: Ingress
metadata: {name: %s, annotations: {%s}}
spec:
  ingressClassName: nginx
  rules: [{host: %[1]s.example, http: {paths: [{path: '%[3]s', pathType: ImplementationSpecific, backend: {service: {name: %s, port: {number: 80}}}}]}}]
`, name, strings.ReplaceAll(annotations, "@", "nginx.ingress.kubernetes.io/"), path, service)
}

func compareAll(t *testing.T, a, b string, s Sample) *Diff {
	var sides [2]*engine.Config
	for i, text := range []string{a, b} {
		set := new(manifests.Set)
		err := set.Read("f", strings.NewReader(text))
		require.NoError(t, err)
		sides[i], err = engine.Load(set, &engine.Options{Compat: true})
		require.NoError(t, err)
	}
	d := New(sides[0], sides[1])
	require.NoError(t, d.Run(s))
	return d
}

func TestVerdicts(t *testing.T) {
	const route = "---\nkind: HTTPRoute\nmetadata: {name: r}\nspec: {hostnames: [h.example], rules: [{backendRefs: [{name: web, port: 80}]}]}\n"
	with := func(annotations string) string { return ingressOf("h", annotations, "/", "web") }
	for _, c := range []struct{ a, b, want string }{
		{with(""), route, "proved"},
		{with(""), with("@proxy-read-timeout: '60'"), "proved"},
		{with(""), with("@proxy-read-timeout: '61'"), "timeouts"},
		{with(""), with("@proxy-request-buffering: 'off'"), "request buffering"},
		{with(""), with("") + route, "hidden by Ingress default/h"},
		{with("@auth-url: 'http://a/'"), with("@auth-url: 'http://a/'"), "closes the route on both sides"},
	} {
		got := "proved"
		if d := compareAll(t, c.a, c.b, Sample{N: 1}); d.Different > 0 {
			got = d.Groups()[0].What
		} else if !d.Proved() {
			got = d.Gaps[0].Reason
		}
		require.Contains(t, got, c.want, c.b)
	}
}

func TestListenerGaps(t *testing.T) {
	const route = "---\nkind: HTTPRoute\nmetadata: {name: r}\nspec: {parentRefs: [{name: g}], hostnames: [h.example], rules: [{backendRefs: [{name: web, port: 80}]}]}\n"
	gateway := func(port int, host, secret string) string {
		return route + fmt.Sprintf("---\nkind: Gateway\nmetadata: {name: g}\nspec: {listeners: [{name: a, protocol: HTTPS, port: %d, hostname: %q, tls: {certificateRefs: [{name: %s}]}}]}\n", port, host, secret)
	}
	plain := ingressOf("h", "@ssl-redirect: 'false'", "/", "web")
	secure := plain + "  tls: [{hosts: [h.example], secretName: a}]\n"
	for _, c := range []struct{ a, b, want string }{
		{gateway(443, "h.example", "a"), gateway(443, "*.example", "a"), ""},
		{gateway(443, "h.example", "a"), gateway(8443, "h.example", "a"), "[443] and [8443]"},
		{secure, gateway(8443, "h.example", "b"), "was default/a and is now default/b"},
		{secure, plain, "now the proxy's default"},
		{plain, secure, "is now default/a"},
		{secure, route, ""},
	} {
		d := compareAll(t, c.a, c.b, Sample{N: 1})
		d.CompareListeners(0)
		require.Equal(t, c.want == "", d.Gaps == nil, d.Gaps)
		require.Contains(t, fmt.Sprint(d.Gaps), c.want)
	}
}

func TestOnlyGapsAreSampled(t *testing.T) {
	const hosts = 3
	var a, b string
	for i := range hosts {
		name := fmt.Sprint("h", i)
		a, b = a+ingressOf(name, "", "/", name), b+ingressOf(name, "", "/", name+"-next")
	}
	d := compareAll(t, a, a, Sample{})
	require.True(t, d.Proved())
	require.Equal(t, hosts, d.Requests)

	// No proof follows a capture in a loop.
	loop := func(path string) string { return ingressOf("z", "@rewrite-target: /$1", path, "web") }
	d = compareAll(t, a+loop(`/(\d)+$`), a+loop(`/\d*(\d)$`), Sample{})
	require.False(t, d.Proved())
	require.Equal(t, "z.example", d.Gaps[0].Host)
	require.Greater(t, d.Requests, MinRequests)

	changes := compareAll(t, a+ingressOf("z", "", "/", "old"), b+ingressOf("z", "", "/", "moved"), Sample{}).Changes()
	require.Len(t, changes, 2)
	require.Equal(t, "http://z.example/", changes[0][0].Request.URL)
}
