package guard_test

import (
	"encoding/base64"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// These annotations of ingress-nginx ask for an allow list, basic and external authentication.
var (
	byAddress  = values{"allowlist-source-range": office}
	byPassword = values{"auth-type": "basic", "auth-secret": "file"}
	byService  = values{"auth-url": "http://auth/check"}
)

// with merges sets of annotations. A later value replaces an earlier one.
func with(all ...values) values {
	merged := values{}
	for _, v := range all {
		maps.Copy(merged, v)
	}
	return merged
}

func TestAllowAndDenyListsDecideByTheClientsAddress(t *testing.T) {
	for _, c := range []struct{ class, allow, deny string }{
		{"nginx", "allowlist-source-range", "denylist-source-range"},
		{"nginx", "whitelist-source-range", "denylist-source-range"},
		{"haproxy", "haproxy.org/allow-list", "haproxy.com/deny-list"},
		{"haproxy", "haproxy.org/whitelist", "ingress.kubernetes.io/blacklist"},
		{"haproxy-ingress", "ingress.kubernetes.io/whitelist-source-range", "haproxy-ingress.github.io/denylist-source-range"},
	} {
		r := new(rig).load(newIngress("web", c.class, values{c.allow: "192.0.2.77/24, 2001:db8::/32", c.deny: "192.0.2.9,::ffff:192.0.2.10,2001:db8::9"}))
		assert.Empty(t, r.Problems, c.allow)
		for from, want := range map[string]int{
			insider: 200, "[::ffff:192.0.2.1]:1": 200, "[2001:db8::1]:1": 200,
			outsider: 403, "192.0.2.9:1": 403, "192.0.2.10:1": 403, "[2001:db8::9%eth0]:1": 403,
		} {
			assert.Equal(t, want, r.get(from, "/", "X-Forwarded-For", "192.0.2.1").Code, "%s from %s", c.allow, from)
		}
	}

	r := serve(values{"denylist-source-range": office})
	assert.Equal(t, 200, r.get(outsider, "/").Code)
	assert.Equal(t, 403, r.get("@", "/").Code, "a client without an address might be on the list")

	r = serve(with(byAddress, values{"whitelist-source-range": everyone}))
	assert.Equal(t, 403, r.get(outsider, "/").Code, "allowlist-source-range wins over its older name")
}

func TestBasicAuthAdmitsOnlyTheRightPassword(t *testing.T) {
	for _, c := range []struct {
		class           string
		annotations     values
		realm, passedOn string // passedOn is the Authorization header that the backend gets
	}{
		{"nginx", with(byPassword, values{"auth-realm": `The "shop"`}), `The \"shop\"`, ""},
		{"nginx", with(byPassword, values{"auth-secret": "shop/map", "auth-secret-type": "auth-map"}), "", ""},
		{"haproxy", values{"haproxy.org/auth-type": "basic-auth", "haproxy.org/auth-secret": "map"}, "Protected-Content", ann},
		{"haproxy-ingress", values{"ingress.kubernetes.io/auth-type": "basic", "ingress.kubernetes.io/auth-secret": "file"}, "localhost", ann},
		{"nginx", values{"nginx.org/basic-auth-secret": "f5", "nginx.org/basic-auth-realm": "Cafe"}, "Cafe", ann},
	} {
		r := new(rig).load(newIngress("web", c.class, c.annotations))
		assert.Empty(t, r.Problems, c.annotations)
		for _, wrong := range []string{"", ":", "ann:", "ann:second", "ann:other", "eve:other", "eve:sesame", "ann:" + strings.Repeat("x", 300)} {
			w := r.get(outsider, "/", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(wrong)))
			assert.Equal(t, 401, w.Code, wrong)
			assert.Equal(t, `Basic realm="`+c.realm+`"`, w.Header().Get("WWW-Authenticate"))
		}
		if assert.Equal(t, 200, r.get(outsider, "/", "Authorization", ann).Code) {
			assert.Equal(t, c.passedOn, r.forwarded.Header.Get("Authorization"))
		}
	}
}

func TestAllGuardsMustAdmitUnlessSatisfyIsAny(t *testing.T) {
	anyOf, denied := values{"satisfy": "any"}, values{"denylist-source-range": office}
	password, session := []string{"Authorization", ann}, []string{"Cookie", "session=ann"}
	all := with(byAddress, byPassword, byService)
	for _, c := range []struct {
		annotations values
		from        string
		header      []string
		want        int
	}{
		{all, insider, append(password, session...), 200},
		{all, outsider, append(password, session...), 403},
		{all, insider, password, 401},
		{all, insider, session, 401},
		{with(all, anyOf), insider, nil, 200},
		{with(all, anyOf), outsider, password, 200},
		{with(all, anyOf), outsider, session, 200},
		{with(all, anyOf), outsider, nil, 401},
		{with(byAddress, anyOf), outsider, nil, 403},
		{with(denied, byPassword, anyOf), outsider, nil, 401},
		{with(denied, anyOf), outsider, nil, 200},
		{with(denied, anyOf), insider, nil, 403},
	} {
		assert.Equal(t, c.want, serve(c.annotations).get(c.from, "/", c.header...).Code, c)
	}

	r := serve(with(all, anyOf))
	r.service = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }
	assert.Equal(t, 401, r.get(outsider, "/").Code, "the client is still asked for a password")
}

func TestGuardThatCannotBeEnforcedAnswers500WithOneError(t *testing.T) {
	for _, c := range []struct {
		class       string
		annotations values
		want        string
	}{
		{"nginx", values{"allowlist-source-range": office + ", 10/8"}, `at offset 14: nginx-access: "10/8" is not a valid network`},
		{"nginx", values{"denylist-source-range": ","}, "the list is empty"},
		{"nginx", values{"auth-type": "basic"}, "name their Secret in auth-secret"},
		{"nginx", with(byPassword, values{"auth-type": "digest"}), `"digest" is unsupported`},
		{"nginx", with(byPassword, values{"auth-secret": "absent"}), "does not exist"},
		{"nginx", with(byPassword, values{"auth-secret": "other/file"}), "another namespace"},
		{"nginx", with(byPassword, values{"auth-secret": "map"}), `no key "auth"`},
		{"nginx", with(byPassword, values{"auth-secret": "empty"}), "no users"},
		{"nginx", with(byPassword, values{"auth-secret": "plain"}), "line 2: unknown hash"},
		{"nginx", with(byPassword, values{"auth-secret": "torn"}), "line 1: it is not a user"},
		{"nginx", with(byPassword, values{"auth-secret-type": "ldap"}), "not a valid format"},
		{"nginx", with(byPassword, values{"auth-realm": "a\nb"}), "control character"},
		{"nginx", values{"auth-url": "auth/check"}, "begin it with http://"},
		{"nginx", values{"auth-url": "http://$http_x_auth/"}, "the host is not valid"},
		{"nginx", values{"auth-url": "http://auth$request_method/"}, "the host is not valid"},
		{"nginx", values{"auth-url": "http://ann:classified@auth/"}, "the host is not valid"},
		{"nginx", values{"auth-url": "http://auth/%zz"}, "the path is not valid"},
		{"nginx", values{"auth-url": "http://auth/a b"}, "percent-encode it"},
		{"nginx", values{"auth-url": "http://auth/$arg_x"}, "$arg_x is unsupported"},
		{"nginx", with(byService, values{"auth-method": "CONNECT"}), "not a supported method"},
		{"nginx", with(byService, values{"auth-signin": "/$request_uri"}), "a fixed path"},
		{"nginx", with(byService, values{"auth-response-headers": "X-User, content-length"}), "can be passed on"},
		{"nginx", with(byService, values{"auth-snippet": "return 200;"}), "is unsupported here"},
		{"nginx", with(byService, values{"auth-proxy-set-headers": "headers"}), "there is no ConfigMap"},
		{"nginx", with(byAddress, values{"enable-modsecurity": "true"}), "annotation is unsupported"},
		{"haproxy", values{"haproxy.org/allow-list": "patterns/ips"}, "pattern files are unsupported"},
		{"haproxy", values{"haproxy.org/allow-list": office, "haproxy.org/src-ip-header": "X-Client"}, "src-ip-header is unsupported"},
		{"haproxy-ingress", values{"ingress.kubernetes.io/allowlist-source-range": office + ",!192.0.2.9"}, "not a valid network"},
		{"haproxy-ingress", values{"ingress.kubernetes.io/auth-url": "http://auth/"}, "annotation is unsupported"},
	} {
		r := new(rig).load(newIngress("web", c.class, c.annotations))
		assert.Equal(t, 500, r.get(insider, "/", "Authorization", ann, "Cookie", "session=ann").Code, c.annotations)
		assert.Contains(t, r.errors(), c.want)
		assert.NotContains(t, r.errors(), "\n", "one mistake is one error")
		assert.NotContains(t, r.errors(), "classified")
	}
}

func TestAGuardWithoutOptionsEnforcesRangesButClosesLogins(t *testing.T) {
	r := new(rig).loadWith(nil, nil, newIngress("a", "nginx", byAddress, "/a"), newIngress("b", "nginx", byPassword, "/b"), newIngress("c", "nginx", byService, "/c"))
	for path, want := range map[string]int{"/a": 200, "/b": 500, "/c": 500} {
		assert.Equal(t, want, r.get(insider, path).Code, path)
	}
	assert.Contains(t, r.errors(), "Secret")
	assert.Contains(t, r.errors(), "Options.Transport")
}

func TestGuardsOfTheConfigMapApplyUnlessAnIngressOverridesThem(t *testing.T) {
	r := &rig{config: map[string]values{"nginx": {
		"whitelist-source-range": office, "denylist-source-range": "192.0.2.9",
		"global-auth-url": "http://global/", "global-auth-signin": "/login", "global-auth-response-headers": "X-User",
	}}}
	r.load(
		newIngress("web", "nginx", values{"auth-signin": "/unused"}),
		newIngress("own", "nginx", byService, "/own"),
		newIngress("open", "nginx", values{"allowlist-source-range": everyone, "enable-global-auth": "false"}, "/open"),
		newIngress("solver", "nginx", values{"whitelist-source-range": everyone}, acme),
		newIngress("kong", "kong", nil, "/kong"),
	)
	assert.Equal(t, "none", r.errors())
	assert.Equal(t, 403, r.get(outsider, "/").Code)
	assert.Equal(t, 403, r.get("192.0.2.9:1", "/open").Code)
	assert.Equal(t, "/login?rd=http://h%2F", r.get(insider, "/").Header().Get("Location"))
	assert.Equal(t, 200, r.get(insider, "/", "Cookie", "session=ann").Code)
	assert.Equal(t, "ann", r.forwarded.Header.Get("X-User"))
	assert.Equal(t, 401, r.get(insider, "/own").Code)
	assert.Equal(t, "auth", r.asked.Host)
	for _, path := range []string{"/open", acme, "/kong"} {
		assert.Equal(t, 200, r.get(outsider, path).Code, path)
	}

	r.config["nginx"]["global-auth-url"] = "global"
	r.load(newIngress("web", "nginx", nil), newIngress("solver", "nginx", values{"whitelist-source-range": everyone}, acme))
	assert.Contains(t, r.errors(), "data.global-auth-url")
	assert.Equal(t, 500, r.get(insider, "/").Code)
	assert.Equal(t, 200, r.get(outsider, acme).Code)
}

func TestACMEChallengesNeedNoLogin(t *testing.T) {
	login := with(byPassword, byService, values{"auth-response-headers": "X-User"})
	r := serve(login, "/", acme)
	assert.Equal(t, 200, r.get(outsider, acme, "X-User", "root").Code)
	assert.Empty(t, r.forwarded.Header["X-User"])
	assert.Equal(t, 401, r.get(outsider, "/.well-known/acme-challenge/other").Code, "the path of the Ingress counts, not that of the request")
	assert.NotEqual(t, 200, r.get(outsider, acme+"/../../../admin").Code)
	assert.Equal(t, 401, serve(with(login, values{"rewrite-target": "/admin"}), acme).get(outsider, acme).Code)
	assert.Equal(t, 403, serve(byAddress, acme).get(outsider, acme).Code, "ingress-nginx applies ranges everywhere")

	r.config = map[string]values{"nginx": {"no-auth-locations": "/health"}}
	r.load(newIngress("web", "nginx", login, "/health", acme))
	assert.Equal(t, 200, r.get(outsider, "/health").Code)
	assert.Equal(t, 401, r.get(outsider, acme).Code)
}

func TestCanaryIsGuardedLikeItsMainIngressOrGetsNoRequests(t *testing.T) {
	for _, c := range []struct {
		own  values // the guards that the canary itself asks for
		want string // the Service that gets a request for the canary
	}{{nil, "next"}, {byAddress, "next"}, {byPassword, "web"}} {
		r := new(rig).load(newIngress("web", "nginx", byAddress), newIngress("next", "nginx", with(c.own, values{"canary": "true", "canary-by-header": "X-Next"})))
		assert.Equal(t, 403, r.get(outsider, "/", "X-Next", "always").Code)
		assert.Equal(t, 200, r.get(insider, "/", "X-Next", "always").Code)
		assert.Equal(t, c.want, r.backend(), c.own)
		assert.Equal(t, c.want == "next", r.errors() == "none", r.errors())
	}
}

func TestGuardedExpressionThatCannotBeServedAnswers500(t *testing.T) {
	for path, target := range map[string]string{"/admin/(?!login)": "/admin/users", "/admin/ü.*": "/admin/%C3%BC"} {
		r := new(rig).load(newIngress("web", "nginx", nil), newIngress("admin", "nginx", with(byAddress, values{"use-regex": "true"}), path))
		assert.Equal(t, 500, r.get(outsider, target).Code, path)
		assert.Equal(t, 200, r.get(outsider, "/").Code, path)
		assert.Contains(t, r.errors(), "a route without guards")
	}
}

func TestOtherSpellingsOfGuardedPathsAreGuardedOrRefused(t *testing.T) {
	for _, host := range []string{"h", "H", ""} {
		web, exact := newIngress("web", "nginx", nil), newIngress("exact", "nginx", byAddress, "/dir/")
		web.Rules[0].Host, exact.Rules[0].Paths[0].Type = host, "Exact"
		r := &rig{cluster: &ingress.Cluster{Table: &route.Options{TryNextHost: true}}}
		r.load(web, exact,
			newIngress("admin", "nginx", byPassword, "/admin", "/a/b", acme),
			newIngress("assets", "nginx", nil, "/admin/assets"),
			newIngress("closed", "nginx", values{"enable-modsecurity": "true"}, "/closed"),
		)
		for want, paths := range map[int][]string{
			200: {"//shop", "/group%2Fproject", "/admin/assets//x", "//dir"},
			401: {"/%61dmin", "/admin//x", "/admin/a%2Fb"},
			400: {
				"///admin", "/a//b", "/a%2fb", "/admin%2Fx", "/%2F%61dmin", "/x/%2e.%2Fadmin", "/admin%2F..%2Fx",
				"/admin/assets/..%2Fusers", acme + "/..%2F..%2F..%2Fadmin", "//closed", "/dir//", "/dir/x%2F..",
			},
		} {
			for _, path := range paths {
				assert.Equal(t, want, r.get(outsider, path).Code, "%s with a route for %q", path, host)
			}
		}
	}
}

func TestTheOpenRouteOfAnotherHostGetsNoPolicy(t *testing.T) {
	open := newIngress("open", "nginx", nil)
	open.Rules[0].Host = "other"
	for _, e := range new(rig).load(open, newIngress("web", "nginx", byAddress)).Entries {
		assert.Equal(t, e.Source.Name == "open", len(e.Policies) == 0 || e.Closed != "", e.Source)
	}
}

func TestMinionsHaveTheLoginOfTheirMaster(t *testing.T) {
	master := newIngress("master", "nginxorg", values{"nginx.org/mergeable-ingress-type": "master", "nginx.org/basic-auth-secret": "f5"})
	master.Rules[0].Paths = nil
	r := new(rig).load(master, newIngress("minion", "nginxorg", values{"nginx.org/mergeable-ingress-type": "minion"}))
	assert.Equal(t, 401, r.get(outsider, "/").Code)
	assert.Equal(t, "none", r.errors())
}
