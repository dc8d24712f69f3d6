package manual_test

// What the page on rewriters says about serving entries, and about registering a rewriter of one's own.

import (
	"log"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func serveEntries(result *ingress.Result) *http.Server {
	s, problems := site.New(result.Entries, nil)
	for _, problem := range problems {
		log.Print(problem.Error())
	}
	server := sitehttp.NewServer(sitehttp.New(s, nil))
	server.Addr = "localhost:8080"
	return server
}

var (
	loginOfNginx   = map[string]string{"nginx.ingress.kubernetes.io/auth-url": "http://login.example/check"}
	loginOfHAProxy = map[string]string{"haproxy.org/auth-type": "basic-auth", "haproxy.org/auth-secret": "users"}
)

// ingressFor returns an Ingress that sends one path of example.com to the Service web.
func ingressFor(name, class, path string, annotations map[string]string) *ingress.Ingress {
	paths := []ingress.Path{{Path: path, Type: "Prefix", Backend: &ingress.BackendRef{Service: "web", Port: 80}}}
	return &ingress.Ingress{Name: name, ClassName: class, Annotations: annotations, Rules: []ingress.Rule{{Host: "example.com", Paths: paths}}}
}

func dispatch(t *testing.T, registrations []ingress.Registration, in ...*ingress.Ingress) *ingress.Result {
	dispatcher, err := ingress.NewDispatcher(registrations...)
	require.NoError(t, err)
	return dispatcher.Dispatch(in, nil)
}

// statusAt returns the status of a path, if every backend answers 200.
func statusAt(result *ingress.Result, path string) int {
	s, _ := site.New(result.Entries, nil)
	backend := inProcess(func(http.ResponseWriter, *http.Request) {})
	return get(sitehttp.New(s, &sitehttp.Options{Transport: backend}), path).Code
}

func TestServingTheEntriesOfARewriter(t *testing.T) {
	besideRoot := func(in *ingress.Ingress) *ingress.Result {
		return dispatch(t, []ingress.Registration{{Rewriter: nginx.New(nil)}}, ingressFor("root", "nginx", "/", nil), in)
	}
	closed := besideRoot(ingressFor("admin", "nginx", "/admin", loginOfNginx))
	assert.Equal(t, http.StatusInternalServerError, get(serveEntries(closed).Handler, "/admin").Code)
	assert.Equal(t, http.StatusOK, statusAt(closed, "/cart"))
	assert.Equal(t, http.StatusBadRequest, statusAt(closed, "/Admin"), "another spelling")

	foreign := besideRoot(ingressFor("admin", "nginx", "/admin", loginOfHAProxy))
	assert.Equal(t, http.StatusInternalServerError, statusAt(foreign, "/admin"))
	require.NotEmpty(t, foreign.Problems)
	assert.Equal(t, ingress.Error, foreign.Problems[0].Severity)

	ofKong := ingressFor("admin", "kong", "/admin", map[string]string{"konghq.com/plugins": "login"})
	assert.Equal(t, http.StatusInternalServerError, statusAt(besideRoot(ofKong), "/admin"), "its rewriter is missing")
	withAll := dispatch(t, dialects.All(nil), ingressFor("root", "nginx", "/", nil), ofKong)
	assert.Equal(t, http.StatusInternalServerError, statusAt(withAll, "/admin"))

	assert.Equal(t, http.StatusOK, statusAt(besideRoot(ingressFor("bad", "nginx", "admin[", nil)), "/cart"))
	assert.Equal(t, http.StatusInternalServerError, statusAt(besideRoot(ingressFor("bad", "nginx", "admin[", loginOfNginx)), "/cart"))

	secure := ingressFor("secure", "nginx", "/pay", nil)
	secure.TLS = []ingress.TLS{{Hosts: []string{"example.com"}}}
	assert.Equal(t, "https://example.com/pay", follow(serveEntries(besideRoot(secure)).Handler, "/pay"))
}

func TestAnExternalRewriterReplacesABuiltInOneButOpensNoLogin(t *testing.T) {
	matchNginx := func(in *ingress.Ingress, c *ingress.Cluster) bool { return c.Claims(in, []string{"nginx"}, nil) }
	own := ingress.Registration{Rewriter: ingress.Each("nginx", matchNginx, translatePlain), External: true}
	status := func(class string, annotations map[string]string) int {
		return statusAt(dispatch(t, append(dialects.All(nil), own), ingressFor("admin", class, "/admin", annotations)), "/admin")
	}
	assert.Equal(t, http.StatusOK, status("nginx", map[string]string{"nginx.ingress.kubernetes.io/permanent-redirect": "/a"}))
	assert.Equal(t, http.StatusInternalServerError, status("nginx", loginOfNginx))
	assert.Equal(t, http.StatusInternalServerError, status("", loginOfNginx))
}

func TestTheLoginOfAServiceNeedsACluster(t *testing.T) {
	cluster := &ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: loginOfHAProxy}, true
	}}
	status := func(c *ingress.Cluster, own ...ingress.Registration) int {
		dispatcher, err := ingress.NewDispatcher(append(own, dialects.All(nil)...)...)
		require.NoError(t, err)
		return statusAt(dispatcher.Dispatch([]*ingress.Ingress{ingressFor("admin", "", "/admin", nil)}, c), "/admin")
	}
	assert.Equal(t, http.StatusOK, status(nil))
	assert.Equal(t, http.StatusInternalServerError, status(cluster))

	matchAll := func(*ingress.Ingress, *ingress.Cluster) bool { return true }
	own := ingress.Registration{Rewriter: ingress.Each("plain", matchAll, translatePlain), Priority: ingress.FallbackPriority}
	assert.Equal(t, http.StatusOK, status(cluster, own), "a rewriter that claims the Ingress opens that login")
}

func TestARewriterOfIngressesWithoutAClassOpensNoLogin(t *testing.T) {
	hasNoClass := func(in *ingress.Ingress, c *ingress.Cluster) bool {
		class, _ := c.Class(in)
		return class == ""
	}
	status := func(priority int, annotations map[string]string) int {
		own := ingress.Registration{Rewriter: ingress.Each("plain", hasNoClass, translatePlain), Priority: priority}
		return statusAt(dispatch(t, append([]ingress.Registration{own}, dialects.All(nil)...), ingressFor("admin", "", "/admin", annotations)), "/admin")
	}
	assert.Equal(t, http.StatusOK, status(0, nil))
	assert.Equal(t, http.StatusOK, status(0, map[string]string{"haproxy.com/allow-list": "0.0.0.0/0"}))
	for _, login := range []map[string]string{
		loginOfNginx,
		loginOfHAProxy,
		{"haproxy.com/allow-list": "192.0.2.0/24"},
		{"haproxy-ingress.github.io/auth-secret": "users"},
		{"ingress.kubernetes.io/auth-url": "http://login.example/check"},
		{"nginx.org/basic-auth-secret": "users"},
		{"nginx.com/jwt-key": "key"},
		{"alb.ingress.kubernetes.io/auth-type": "oidc"},
		{"haproxy.router.openshift.io/ip_whitelist": "192.0.2.0/24"},
	} {
		assert.Equal(t, http.StatusInternalServerError, status(0, login), login)
	}
	for _, plugin := range []map[string]string{
		{"konghq.com/plugins": "login"},
		{"traefik.ingress.kubernetes.io/router.middlewares": "default-login@kubernetescrd"},
	} {
		assert.Equal(t, http.StatusOK, status(0, plugin), plugin)
		assert.Equal(t, http.StatusInternalServerError, status(ingress.FallbackPriority, plugin), plugin)
	}
}
