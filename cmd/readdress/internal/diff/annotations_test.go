package diff

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

func TestOnlyExactAnnotationsAreProved(t *testing.T) {
	const (
		retries  = "N@proxy-next-upstream: "
		mirror   = "N@mirror-target: 'https://$host/', N@mirror-host: "
		cors     = "N@enable-cors: 'true', N@cors-max-age: "
		master   = "nginx.org/mergeable-ingress-type: master, nginx.org/proxy-next-upstream-tries: "
		verify   = "N@auth-tls-verify-client: optional_no_ca, N@auth-tls-secret: "
		keywords = "haproxy-ingress.github.io/affinity: cookie, ingress.kubernetes.io/session-cookie-keywords: "
	)
	for _, c := range []struct{ class, a, b, configured, handled, want string }{
		{class: "nginxorg", a: "nginx.org/websocket-services: web", want: "different protocol"},
		{class: "nginx", a: retries + "error timeout invalid_header", want: "undecided"},
		{class: "nginx", a: retries + "error invalid_header", b: retries + "error invalid_header", want: "proved"},
		{class: "nginx", a: retries + "timeout error", want: "proved"},
		{class: "nginx", a: "N@proxy-body-size: 8m", b: "N@proxy-body-size: 8192k", want: "proved"},
		{class: "nginx", a: "N@enable-modsecurity: 'false'", want: "proved"},
		{class: "contour", a: "ingress.kubernetes.io/force-ssl-redirect: 'false'", want: "proved"},
		// The ConfigMap's value takes the place of the annotation.
		{class: "nginx", a: retries + "error", configured: "proxy-next-upstream: error", want: "proved"},
		{class: "nginx", a: retries + "error", configured: "proxy-next-upstream: error invalid_header", want: "undecided"},
		// The annotation that an option belongs to is not applied.
		{class: "nginx", a: mirror + "a.example", b: mirror + "b.example", want: "undecided"},
		{class: "nginx", a: cors + "'1'", b: cors + "'2'", handled: "enable-cors", want: "undecided"},
		{class: "nginx", a: verify + "default/a", b: verify + "default/b", want: "undecided"},
		{class: "nginxorg", a: master + "'1'", b: master + "'2'", want: "differs in nginx.org/proxy-next-upstream-tries"},
		// Both HAProxy controllers read the shared prefix.
		{class: "haproxy-ingress", a: keywords + "indirect nocache", b: keywords + "nocache indirect", want: "proved"},
		{class: "haproxy-ingress", a: keywords + "indirect nocache", b: keywords + "indirect", want: "undecided"},
		{class: "haproxy-ingress", a: "ingress.kubernetes.io/whitelist-source-range: '0.0.0.0/0,::/0'", want: "proved"},
	} {
		load := func(annotations string) *engine.Config {
			text := ingressText("a", c.class, "/", "web", annotations)
			if c.configured != "" {
				text += objectText("v1", "ConfigMap", "ingress-nginx-controller", "data: {"+c.configured+"}")
			}
			return loadText(t, text, engine.Options{Compat: true, Handled: strings.Fields(c.handled)})
		}
		assert.Contains(t, verdict(t, load(c.a), load(c.b)), c.want, "%+v", c)
	}
}
