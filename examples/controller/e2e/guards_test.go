package e2e

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

const (
	office     = "203.0.113.0/24"
	fromOffice = "X-Forwarded-For: 203.0.113.7"

	// Both users have the password sesame.
	annBcrypt = "ann:$2y$05$QTwTd1PcY.WMTS4ZWckISu6vagryq7PtYk7PWRJTbCAEomZy5dtxq\n"
	bobMD5    = "bob:$apr1$HmJeux3d$0PYNMw0g3Lds1B3fpEG/Z0\n"
	asAnn     = "Authorization: Basic YW5uOnNlc2FtZQ=="
	asBob     = "Authorization: Basic Ym9iOnNlc2FtZQ=="
)

func TestSourceRanges(t *testing.T) {
	ns := newNamespace(t, "web", "next")
	ns.ingress("office", spec{annotations: values{"whitelist-source-range": office, "server-alias": "alias.test"}})
	ns.ingress("canary", spec{host: "office.test", service: "next", annotations: values{"canary": "true", "canary-by-header": "X-Canary"}})
	ns.ingress("public", spec{annotations: values{"denylist-source-range": office}})
	ns.ingress("haproxy", spec{class: "haproxy", annotations: values{"haproxy.org/allow-list": office}})

	direct := start(t)
	direct.expect("403", "http://office.test/", fromOffice)
	direct.expect("403", "http://alias.test/")
	direct.expect("403", "http://office.test/", "X-Canary: always")
	direct.expect("200 web /", "http://public.test/")

	proxied := start(t, "-trusted-proxy=127.0.0.0/8", "-ingress-class=haproxy")
	proxied.expect("200 web /", "http://office.test/", fromOffice)
	proxied.expect("200 next /", "http://alias.test/", fromOffice, "X-Canary: always")
	proxied.expect("403", "http://office.test/", fromOffice+", 198.51.100.7")
	proxied.expect("403", "http://public.test/", fromOffice)
	proxied.expect("200 web /", "http://haproxy.test/", fromOffice)
	proxied.expect("403", "http://haproxy.test/")

	configure(t, values{"whitelist-source-range": office})
	direct.await("403", "http://public.test/")
}

func TestBasicAuth(t *testing.T) {
	const url = "http://staff.test/"
	ns := newNamespace(t, "web")
	ns.ingress("staff", spec{annotations: values{"auth-type": "basic", "auth-secret": "users", "auth-realm": "Staff"}})
	r := start(t)
	r.expect("500", url, asAnn)
	ns.awaitWarning("staff", "does not exist")

	ns.secret("users", "Opaque", values{"auth": annBcrypt})
	r.await("401", url)
	assert.Equal(t, `Basic realm="Staff"`, r.expect("401", url, asBob).Header.Get("WWW-Authenticate"))
	assert.NotContains(t, r.expect("200 web /", url, asAnn).echo.Header, "Authorization")

	remove := ns.secret("users", "Opaque", values{"auth": bobMD5})
	r.await("200 web /", url, asBob)
	r.expect("401", url, asAnn)
	remove()
	r.await("500", url, asBob)
}

// newAuthService stands in for oauth2-proxy. It admits the cookie session=ann.
func newAuthService(t *testing.T) *testcluster.Backend {
	return newBackend(t, "oauth2", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Cookie") != "session=ann" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Header().Set("X-Auth-Request-User", "ann")
		w.Header().Add("Set-Cookie", "session_0=a")
		w.Header().Add("Set-Cookie", "session_1=b")
		w.WriteHeader(http.StatusAccepted)
	}))
}

// As is usual with oauth2-proxy, a second Ingress serves /oauth2 on the same host.
func TestExternalAuth(t *testing.T) {
	const url, session = "http://app.test/cart?id=1", "Cookie: session=ann"
	ns := newNamespace(t, "web")
	ns.service("oauth2", newAuthService(t))
	ns.ingress("app", spec{annotations: values{
		"auth-url":              "http://$host/oauth2/auth",
		"auth-signin":           "http://$host/oauth2/start?rd=$escaped_request_uri",
		"auth-response-headers": "X-Auth-Request-User, X-Auth-Request-Groups",
	}})
	r := start(t)
	r.expect("500", url, session) // auth-url is itself guarded

	ns.ingress("oauth2", spec{host: "app.test", path: "/oauth2", service: "oauth2"})
	r.await("302 http://app.test/oauth2/start?rd=%2Fcart%3Fid%3D1", url)
	a := r.expect("200 web /cart?id=1", url, session, "X-Auth-Request-User: root", "X-Auth-Request-Groups: admins")
	assert.Equal(t, []string{"ann"}, a.echo.Header["X-Auth-Request-User"])
	assert.NotContains(t, a.echo.Header, "X-Auth-Request-Groups")
	assert.Equal(t, []string{"session_0=a", "session_1=b"}, a.Header["Set-Cookie"])

	ns.service("oauth2")
	r.await("500", url, session)
}

func TestOtherGuardsClose(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.secret("users", "Opaque", values{"auth": annBcrypt})
	ns.ingress("shop", spec{})
	closed := map[string]values{
		"firewall": {"enable-modsecurity": "true", "whitelist-source-range": "127.0.0.1"},
		"digest":   {"auth-type": "digest", "auth-secret": "users"},
		"mistyped": {"whitelist-source-range": "127.0.0.1/33"},
	}
	for name, annotations := range closed {
		ns.ingress(name, spec{host: "shop.test", path: "/" + name, annotations: annotations})
	}
	r := start(t)
	r.expect("200 web /", "http://shop.test/")
	for name := range closed {
		r.expect("500", "http://shop.test/"+name, asAnn)
		r.expect("400", "http://shop.test/"+name+"%2Fx")
		ns.awaitWarning(name, "nginx-access")
	}
}
