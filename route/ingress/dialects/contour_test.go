package dialects_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// contourRoot returns an HTTPProxy. Each route is a condition and a Service, such as "prefix: /a web".
func contourRoot(name, virtualHost, more string, routes ...string) string {
	var list []string
	for _, r := range routes {
		at := strings.LastIndexByte(r, ' ')
		list = append(list, fmt.Sprintf("{conditions: [{%s}], services: [{name: %s, port: 80}]}", r[:at], r[at+1:]))
	}
	return fmt.Sprintf("kind: HTTPProxy\nmetadata: {name: %s}\nspec: {virtualhost: {%s}, routes: [%s], %s}", name, virtualHost, strings.Join(list, ", "), more)
}

func contourIngress(service, host, path, more string) string {
	return fmt.Sprintf("kind: Ingress\nmetadata: {name: %s}\nspec: {ingressClassName: contour, "+
		"rules: [{host: %q, http: {paths: [{path: %s, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}], %[4]s}", service, host, path, more)
}

const contourDefault = "defaultBackend: {service: {name: sorry, port: {number: 80}}}"

func compileContour(t *testing.T, opts *dialects.Options, classes map[string]string, objects ...string) *dialects.Config {
	t.Helper()
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(strings.Join(objects, "\n---\n"))))
	cluster := set.Cluster()
	maps.Copy(cluster.Classes, classes)
	return dialects.ObjectsOf(&set, opts).Compile(cluster, opts)
}

// serviceFor returns the Service that gets a request, or else the status.
func serviceFor(config *dialects.Config, url string, header ...string) string {
	req := httptest.NewRequest("GET", url, nil)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	var reached recordingTransport
	w := httptest.NewRecorder()
	sitehttp.New(config.Site, &sitehttp.Options{Transport: &reached}).ServeHTTP(w, req)
	if reached.service != "" {
		return reached.service
	}
	return strconv.Itoa(w.Code)
}

type recordingTransport struct{ service string }

func (r *recordingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	r.service, _, _ = strings.Cut(req.URL.Host, ".")
	return httptest.NewRecorder().Result(), nil
}

// Each request has two answers. predicted is the one with RefuseLikeController, which is that of
// Contour's route builder and which the name of the case describes. served is the one without that
// option, which also serves some requests that Contour does not.
func TestContourServesIngressesAndHTTPProxiesFromOneTable(t *testing.T) {
	const secured, listed = "fqdn: a.h, tls: {secretName: cert}", "tls: [{hosts: [a.h], secretName: cert}]"
	type answers struct{ predicted, served string }
	for name, c := range map[string]struct {
		objects []string
		want    map[string]answers
	}{
		"Contour gives a default backend no requests for a named host": {
			[]string{contourRoot("r", "fqdn: a.h", "", "prefix: /cart cart"), contourIngress("app", "b.h", "/app", contourDefault)},
			map[string]answers{"http://a.h/cart": {"cart", "cart"}, "http://a.h/x": {"404", "sorry"}, "http://b.h/x": {"404", "sorry"}, "http://c/": {"sorry", "sorry"}},
		},
		"the Ingress paths and HTTPProxy routes of a host are sorted together": {
			[]string{contourRoot("r", "fqdn: a.h", "", "prefix: / root", "prefix: /api/v2 v2", "regex: /api/x.* x"), contourIngress("api", "a.h", "/api", ""), contourIngress("all", "a.h", "/", "")},
			map[string]answers{"http://a.h/api/v1": {"api", "api"}, "http://a.h/api/v2": {"v2", "v2"}, "http://a.h/api/xy": {"x", "x"}, "http://a.h/": {"root", "root"}},
		},
		"Contour does not fall back from a host to its wildcard or to a rule without a host": {
			[]string{contourRoot("r", "fqdn: '*.h'", "", "prefix: /w wild"), contourIngress("app", "a.h", "/app", ""), contourIngress("any", "", "/", "")},
			map[string]answers{"http://b.h/w": {"wild", "wild"}, "http://a.h/w": {"404", "wild"}, "http://b.h/x": {"404", "any"}, "http://a.b.h/w": {"404", "any"}, "http://c/": {"any", "any"}},
		},
		"Contour does not serve an Ingress without tls over https": {
			[]string{contourRoot("r", secured, "", "prefix: / root"), contourIngress("app", "a.h", "/app", "")},
			map[string]answers{"https://a.h/app": {"root", "app"}, "http://a.h/app": {"app", "app"}, "http://a.h/": {"301", "301"}},
		},
		"Contour does not serve a root without tls over https": {
			[]string{contourRoot("r", "fqdn: a.h", "", "prefix: / root"), contourIngress("app", "a.h", "/app", listed)},
			map[string]answers{"https://a.h/app": {"app", "app"}, "https://a.h/": {"404", "root"}},
		},
		"Contour gives https requests to the wildcard if only that has tls": {
			[]string{contourRoot("r", "fqdn: a.h", "", "prefix: / root"), contourRoot("w", "fqdn: '*.h', tls: {secretName: cert}", "", "prefix: / wild")},
			map[string]answers{"https://a.h/": {"wild", "root"}, "http://a.h/": {"root", "root"}},
		},
		"Contour serves neither of two roots for one host": {
			[]string{contourRoot("a", "fqdn: a.h", "", "prefix: / first"), contourRoot("b", "fqdn: a.h", "", "prefix: / second")},
			map[string]answers{"http://a.h/": {"404", "first"}},
		},
		"Contour ignores roots of another class beside those of the default class": {
			[]string{
				contourRoot("a", "fqdn: a.h", "ingressClassName: internal", "prefix: / staff"), contourRoot("b", "fqdn: a.h", "", "prefix: / public"),
				contourRoot("c", "fqdn: c.h", "ingressClassName: internal", "prefix: / wiki"),
			},
			map[string]answers{"http://a.h/": {"public", "staff"}, "http://c.h/": {"404", "wiki"}},
		},
		"a root of another class is served if no object has the default class": {
			[]string{contourRoot("a", "fqdn: a.h", "ingressClassName: internal", "prefix: / staff")},
			map[string]answers{"http://a.h/": {"staff", "staff"}},
		},
		"Contour does not serve a root whose tls has no Secret": {
			[]string{contourRoot("r", "fqdn: a.h, tls: {}", "", "prefix: / root")},
			map[string]answers{"http://a.h/": {"404", "root"}},
		},
		"the prefix of a missing include answers 502": {
			[]string{contourRoot("r", "fqdn: a.h", "includes: [{name: gone, conditions: [{prefix: /x}]}]", "prefix: / root")},
			map[string]answers{"http://a.h/x": {"502", "502"}},
		},
	} {
		prediction := compileContour(t, &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true}, nil, c.objects...)
		server := compileContour(t, &dialects.Options{Mode: ingress.Compat}, nil, c.objects...)
		for url, want := range c.want {
			assert.Equal(t, want, answers{serviceFor(prediction, url), serviceFor(server, url)}, "%s: %s", name, url)
		}
	}
}

func TestContourClassCanBeSelected(t *testing.T) {
	objects := []string{contourRoot("a", "fqdn: a.h", "", "prefix: / public"), contourRoot("b", "fqdn: a.h", "ingressClassName: internal", "prefix: / staff")}
	opts := &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true}
	problems := compileContour(t, opts, nil, objects...).Problems
	require.Len(t, problems, 1)
	assert.Equal(t, contour.CodeClass, problems[0].Code)
	assert.Equal(t, ingress.Note, problems[0].Severity)
	assert.Equal(t, ingress.Suggest(ingress.OptionClasses), problems[0].Remedy)
	assert.Equal(t, "staff", serviceFor(compileContour(t, opts, map[string]string{"internal": "contour"}, objects...), "http://a.h/"))
}

func TestContourConditions(t *testing.T) {
	root := contourRoot("r", "fqdn: h", "", "prefix: / root",
		"prefix: /a}, {header: {name: x-a, notexact: one} exact",
		"prefix: /b}, {header: {name: x-a, notcontains: ON, ignoreCase: true, treatMissingAsEmpty: true} contains",
		"prefix: /c}, {header: {name: x-b, present: true} later",
		"prefix: /c}, {header: {name: x-a, present: true} earlier")
	config := compileContour(t, &dialects.Options{Mode: ingress.Compat}, nil, root)
	assert.Equal(t, "root", serviceFor(config, "http://h/a"), "an absent header fails")
	assert.Equal(t, "root", serviceFor(config, "http://h/a", "X-A", "one"))
	assert.Equal(t, "exact", serviceFor(config, "http://h/a", "X-A", "two"))
	assert.Equal(t, "contains", serviceFor(config, "http://h/b"))
	assert.Equal(t, "root", serviceFor(config, "http://h/b", "X-A", "one"))
	assert.Equal(t, "earlier", serviceFor(config, "http://h/c", "X-A", "1", "X-B", "1"), "the names of the headers decide")
}

func TestContourRouteLiftsGuardOfHost(t *testing.T) {
	for guard, lifted := range map[string]string{
		"authorization: {extensionRef: {name: sso}}": "authPolicy: {disabled: true}",
		"jwtProviders: [{name: a, default: true}]":   "jwtVerificationPolicy: {disabled: true}",
	} {
		root := contourRoot("r", "fqdn: h, tls: {secretName: cert}, "+guard, "", "prefix: / root", "prefix: /pub pub")
		config := compileContour(t, nil, nil, strings.Replace(root, "services: [{name: pub", lifted+", services: [{name: pub", 1))
		assert.Equal(t, "500", serviceFor(config, "https://h/"), guard)
		assert.Equal(t, "pub", serviceFor(config, "https://h/pub"), guard)
	}
}

// Config.HTTPProxies keeps the routes that were copied into the table of Ingresses, and Dispatch
// applies the guards of roots as Compile does.
func TestMergedRootStaysInItsOwnSiteAndGuardsDispatchedIngresses(t *testing.T) {
	objects := []string{contourRoot("r", "fqdn: a.h, ipDenyPolicy: [{source: Peer, cidr: 10.0.0.0/8}]", "", "prefix: / root"), contourIngress("app", "a.h", "/app", "")}
	opts := &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true}
	assert.Len(t, slices.Collect(compileContour(t, opts, nil, objects...).HTTPProxies.Routes()), 1)

	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(strings.Join(objects, "\n---\n"))))
	result := dialects.ObjectsOf(&set, opts).Dispatch(set.Cluster(), opts)
	require.Len(t, result.Entries, 1)
	assert.Equal(t, contour.CodeGuard, result.Entries[0].Closed)
}

func TestOwnedRootInheritsNoRoutesOfAnotherNamespace(t *testing.T) {
	foreign := strings.Replace(contourIngress("any", "", "/", ""), "name: any}", "name: any, namespace: other}", 1)
	config := compileContour(t, &dialects.Options{Mode: ingress.Compat, HostOwners: true}, nil, contourRoot("r", "fqdn: a.h", "", "prefix: /cart cart"), foreign)
	assert.Equal(t, "cart", serviceFor(config, "http://a.h/cart"))
	assert.Equal(t, "404", serviceFor(config, "http://a.h/x"))
}
