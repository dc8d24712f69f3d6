package nginx_test

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// shop has the ConfigMap "headers", and every Service but "absent".
var shop = &ingress.Cluster{
	Service: func(_, name string) (ingress.ServiceInfo, bool) {
		if name == "external" || name == "absent" {
			return ingress.ServiceInfo{External: name == "external"}, name == "external"
		}
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 8080}, {Number: 80}}}, true
	},
	Object: func(ref ingress.ObjectRef) ([]byte, bool) {
		return map[string][]byte{"headers": []byte(`{"data": {"Team": "$host"}}`)}[ref.Name], ref.Name == "headers"
	},
}

func dropIn(config values) *nginx.Options {
	return &nginx.Options{Mode: nginx.Compat, DropIn: true, ConfigMap: &ingress.ConfigMap{Name: "settings", Data: config}}
}

func toService(name string, annotations values) *ingress.Ingress {
	in := named(name, "h", annotations, "Prefix /")
	in.Rules[0].Paths[0].Backend = &ingress.BackendRef{Service: name, Port: 80}
	return in
}

// listing returns the routes with their settings, and the problems but for notes.
func listing(opts *nginx.Options, list ...*ingress.Ingress) string {
	d, _ := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(opts)})
	result := d.Dispatch(list, shop)
	var out strings.Builder
	for _, e := range result.Entries {
		settings := e.Settings()
		fmt.Fprint(&out, e.Pattern.Host, e.Pattern.Path)
		for _, b := range e.Backends {
			fmt.Fprint(&out, " to ", b.Service.Name, map[bool]any{true: -b.InvalidStatus, false: ""}[b.Invalid])
			settings = append(settings, b.Settings()...)
		}
		for _, s := range settings {
			fmt.Fprint(&out, "\n\t", map[bool]string{true: "default "}[s.Default], s.Name, ": ", s.Text)
		}
		out.WriteString("\n")
	}
	for _, p := range result.Problems {
		if p.Severity != ingress.Note {
			fmt.Fprintln(&out, p.Error())
		}
	}
	return out.String()
}

func TestAnExternalNameHasEveryPortAsAnUnusedDefaultBackend(t *testing.T) {
	in := toService("external", nil)
	in.Default = &ingress.BackendRef{Service: "external", Port: 8080}
	assert.NotContains(t, listing(compatMode, in), "has no port")
	assert.Contains(t, listing(&nginx.Options{Mode: nginx.Compat}, in), "has no port 8080")
}

func TestDefaultsOfEachMode(t *testing.T) {
	in := toService("web", nil)
	assert.Equal(t, "h/ to web\n", listing(nil, in))
	assert.Equal(t, `h/ to web
	default retries: on connect failure, reset, timeout; up to 3 attempts
	default verbatim: Location, cookie path, cookie domain
	default request buffering: on
`, listing(&nginx.Options{Mode: nginx.Compat}, in))
	for _, want := range []string{
		"default timeouts: connect 5s, read 1m0s, write 1m0s", "default body limit: at most 1048576 bytes",
		"default HSTS: max-age=31536000; includeSubDomains", `default response headers: set Server "readdress"`, "/healthz\n\tfixed response: 200",
	} {
		assert.Contains(t, listing(&nginx.Options{DropIn: true}, in), want)
	}
}

func TestUsualIngressHasNoWarning(t *testing.T) {
	in := named("api", "h", values{"rewrite-target": "/$2"}, "ImplementationSpecific /api(/|$)(.*)")
	in.TLS = []ingress.TLS{{Hosts: []string{"h"}, Secret: "tls"}}
	for _, opts := range []*nginx.Options{nil, {Mode: nginx.Compat}, dropIn(nil)} {
		assert.NotRegexp(t, "warning|error", listing(opts, in)+listing(opts, in, toService("web", nil)))
	}
}

func TestSettings(t *testing.T) {
	secure := values{"backend-protocol": "HTTPS", "proxy-ssl-secret": "shop/ca"}
	for _, test := range []struct {
		opts        *nginx.Options
		annotations values
		want        string // or, after "!", what must be missing
	}{
		{nil, values{"proxy-redirect-to": "off", "proxy-cookie-path": "off"}, "\tverbatim: Location, cookie path\n"},
		{nil, values{"proxy-request-buffering": "on"}, "\trequest buffering: on"},
		{dropIn(values{"proxy-request-buffering": "off"}), nil, "!buffering"},
		{nil, values{"load-balance": "ewma"}, "fewest requests"},
		{nil, values{"upstream-hash-by": "$binary_remote_addr", "upstream-hash-by-subset": "true"}, `hash of "${remote_addr}", subsets of 3`},
		{nil, values{"upstream-hash-by": "$pid"}, "served without it"},
		{nil, values{"default-backend": "pages", "custom-http-errors": "503, 404"}, "no endpoints, from shop/pages:8080; for [404 503]; also the backend's"},
		{nil, values{"default-backend": "absent"}, "warning"},
		{nil, values{"custom-http-errors": "200"}, "not a valid status"},
		{nil, values{"mirror-target": "https://test$request_uri", "mirror-request-body": "off"}, `test:443 (upstream TLS: on); host test; target "$request_uri"; without the body`},
		{nil, values{"mirror-target": "http://test$http_x"}, "!mirrors"},
		{nil, values{"connection-proxy-header": "close"}, `set Connection "close"`},
		{nil, values{"custom-headers": "other/headers"}, "another namespace"},
		{dropIn(values{"global-allowed-response-headers": "Team"}), values{"custom-headers": "other/headers"}, `set Team "$host"`},
		{dropIn(nil), values{"custom-headers": "shop/headers"}, "web-503"},
		{dropIn(nil), values{"custom-headers": "shop/absent"}, "answers 503"},
		{dropIn(nil), values{"backend-protocol": "AUTO_HTTP"}, "upstream TLS: on, not verified"},
		{dropIn(nil), secure, "not verified"},
		{nil, secure, "!not verified"},
		{dropIn(nil), values{"affinity": "cookie", "session-cookie-expires": "60"}, "Expires in 1m0s"},
		{&nginx.Options{DropIn: true}, values{"configuration-snippet": "add_header A b;"}, "!h/ to web"},
		{dropIn(values{"annotation-value-word-blocklist": "a,lua,"}), values{"app-root": "/lua"}, "!h/ to web"},
		{dropIn(values{"hsts": "false"}), nil, "!HSTS"},
		{dropIn(values{"hsts-max-age": "6", "hsts-include-subdomains": "false", "hsts-preload": "true"}), nil, "\tHSTS: max-age=6; preload"},
		{dropIn(values{"hide-headers": "A", "server-tokens": "false"}), nil, `remove A "", remove Server ""`},
		{dropIn(values{"add-headers": "x/headers"}), nil, `response templates: Team "${host}"`},
		{dropIn(values{"proxy-set-headers": "x/headers"}), nil, `request templates: Team "${host}"`},
		{dropIn(values{"location-snippet": "add_header Up $proxy_host;"}), nil, `add Up "shop-web-80"`},
		{dropIn(values{"server-snippet": "add_header A b; deny all;"}), nil, "web-503"},
		{dropIn(values{"use-gzip": "true", "gzip-types": "*", "gzip-disable": "old"}), nil, `gzip; level 1; from 256 bytes; not for agents "(?i)old"`},
		{dropIn(values{"ssl-protocols": "SSLv3"}), nil, "not a valid list of TLS versions"},
		{&nginx.Options{ConfigMap: dropIn(values{"hsts": "true"}).ConfigMap}, nil, "apply it with Options.DropIn"},
	} {
		want, missing := strings.CutPrefix(test.want, "!")
		got := listing(test.opts, toService("web", test.annotations))
		assert.Equal(t, !missing, strings.Contains(got, want), "%s in\n%s", test.want, got)
	}
}

func TestBackendsOfDropIn(t *testing.T) {
	opts := dropIn(nil)
	assert.Contains(t, listing(opts, toService("absent", nil)), "to absent-503")
	assert.Contains(t, listing(opts, toService("absent", values{"default-backend": "pages"})), "to absent\n")
	assert.NotRegexp(t, "503|error", listing(opts, toService("external", nil)))
	assert.Contains(t, listing(opts, toService("web", nil), toService("absent", values{"canary": "true"})), "fallback: without endpoints, to shop/web:80")

	verifying := named("api", "h", values{"proxy-ssl-secret": "shop/ca", "proxy-ssl-verify": "on", "proxy-ssl-name": "pod"}, "Prefix /api")
	assert.Contains(t, listing(opts, verifying, toService("web", values{"backend-protocol": "HTTPS"})), "TLS: on, CA in Secret ca, server name pod\n")

	opts.DefaultBackend = ingress.Service{Namespace: "ops", Name: "pages"}
	assert.Regexp(t, "(?s)\nh/ to pages.*\n/ to pages", listing(opts, verifying))
}

func TestHostsForTheListener(t *testing.T) {
	in := toService("web", values{"server-alias": "alias", "from-to-www-redirect": "true"})
	in.Rules = append(in.Rules, ingress.Rule{Host: "unlisted", Paths: in.Rules[0].Paths})
	in.TLS = []ingress.TLS{{Hosts: []string{"unserved"}, Secret: "a"}, {Hosts: []string{"H"}, Secret: "b"}}
	got := values{}
	listing(&nginx.Options{OnHost: func(h nginx.Host) { got[h.Name] = strings.Join(h.Secrets, " ") }}, in)
	assert.Equal(t, values{"h": "b", "www.h": "b", "alias": "b", "unlisted": "a b", "www.unlisted": "a b"}, got)
}

func TestListenerTrust(t *testing.T) {
	assert.Empty(t, nginx.ListenerOf(nil).TrustedProxies)
	l := nginx.ListenerOf(&ingress.ConfigMap{Data: values{"use-proxy-protocol": "true", "enable-real-ip": "true"}})
	assert.Empty(t, l.TrustedProxies, "clients behind the load balancer could name any address")
	assert.Equal(t, "0.0.0.0/0", l.ProxyProtocolFrom.String())
	assert.Empty(t, nginx.ListenerOf(&ingress.ConfigMap{Data: values{"use-forwarded-headers": "true", "proxy-real-ip-cidr": "typo"}}).TrustedProxies)
}

func TestCiphersAgainstOpenSSL(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	parse := func(list string) []uint16 {
		return nginx.ListenerOf(&ingress.ConfigMap{Data: values{"ssl-ciphers": list}}).Ciphers
	}
	for list := range strings.FieldsSeq(`HIGH:!aNULL EECDH+AESGCM:EDH+AESGCM ALL:!SHA1:!kRSA ALL:-AES256:ECDSA:+RSA !AES128:aRSA
		SHA256 TLSv1 SSLv3 TLSv1.2:!CHACHA20 ECDHE-RSA-AES256-GCM-SHA384,AES128-SHA DEFAULT:@STRENGTH`) {
		out, err := exec.Command("openssl", "ciphers", "-stdname", list).Output()
		require.NoError(t, err)
		assert.Equal(t, slices.DeleteFunc(parse("ALL"), func(id uint16) bool { return !strings.Contains(string(out), tls.CipherSuiteName(id)+" ") }), parse(list), list)
	}
}

// FuzzDropIn gives a value to one annotation and to the key of the same name.
func FuzzDropIn(f *testing.F) {
	keys := strings.Fields(`mirror-target mirror-host custom-http-errors default-backend custom-headers upstream-hash-by ssl-ciphers
		hide-headers add-headers location-snippet gzip-disable gzip-types hsts-max-age block-referers auth-snippet auth-cache-duration auth-cache-key`)
	for i := range keys {
		for _, text := range []string{"http://[::1]:8$uri", "!+:-", "404,~*a", "x/headers", "proxy_set_header Host a; if ($a) { set $b c; }", "Host, Connection"} {
			f.Add(uint(i), text)
		}
	}
	f.Fuzz(func(t *testing.T, i uint, text string) {
		v := values{"use-gzip": "true", "mirror-target": "http://copy/"}
		key := keys[i%uint(len(keys))]
		v[key] = text
		if strings.HasPrefix(key, "auth-") {
			v["auth-url"], v["auth-cache-key"] = "http://auth/", cmp.Or(v["auth-cache-key"], "k")
		}
		nginx.ListenerOf(dropIn(v).ConfigMap)
		assert.NotContains(t, listing(dropIn(v), toService("web", v)), ": "+string(ingress.CodeBadEntry)+": ")
	})
}
