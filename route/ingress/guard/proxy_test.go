package guard_test

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A proxy serves manifests through the loader and the real handler, across reloads.
type proxy struct {
	*rig
	opts     dialects.Options
	problems []ingress.Problem
	site     *site.Site
	classes  values // maps ingress classes to the dialects that read them
}

// newProxy returns a proxy that enforces policies, and trusts the peers in 198.51.100.0/24.
func newProxy() *proxy {
	p := &proxy{rig: new(rig)}
	p.opts.Enforce = guard.New(&guard.Options{Transport: transport(p.authenticate)}).Enforce
	p.handler = sitehttp.New(nil, &sitehttp.Options{
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")},
		Transport:      transport(func(_ http.ResponseWriter, r *http.Request) { p.forwarded = r.Clone(r.Context()) }),
	})
	return p
}

// apply replaces the proxy's configuration with the given YAML documents, as a reload does.
func (p *proxy) apply(t testing.TB, objects ...string) *proxy {
	t.Helper()
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(strings.Join(objects, "\n---\n"))))
	cluster := set.Cluster()
	maps.Copy(cluster.Classes, p.classes)
	// A controller's Site is not refused for a mistake, so it too must leave no way around a guard.
	config := indialects.Unrefused(dialects.ObjectsOf(&set, &p.opts).Compile(cluster, &p.opts))
	p.site, p.problems = config.Site, config.Problems
	p.handler.(*sitehttp.Handler).Swap(p.site)
	return p
}

// An object describes a manifest with one path, which its String method writes as YAML. class is
// the class of an Ingress, or one of the kinds "HTTPProxy" and "HTTPRoute". The host "-" stands
// for an Ingress or HTTPRoute without a host.
//
// Empty fields have defaults: object{} is the Ingress "app" of the class nginx, which sends the
// prefix "/" of the host "h" to the Service "web".
type object struct {
	name, class, host, path, service string
	annotations                      []string // each is YAML, such as "key: value"
	more                             string   // further YAML for an Ingress's spec, or another kind's rule
	regex                            bool
}

func (o object) String() string {
	host, path, service := cmp.Or(o.host, "h"), cmp.Or(o.path, "/"), cmp.Or(o.service, "web")
	metadata := fmt.Sprintf("metadata: {name: %s, annotations: {%s}}\n", cmp.Or(o.name, "app"), strings.Join(o.annotations, ", "))
	switch kind := "Prefix"; o.class {
	case "HTTPProxy":
		return fmt.Sprintf("kind: HTTPProxy\n%sspec: {virtualhost: {fqdn: %q}, routes: [{conditions: [{prefix: %q}], services: [{name: %s, port: 80}], %s}]}", metadata, host, path, service, o.more)
	case "HTTPRoute":
		hostnames := strconv.Quote(host)
		if host == "-" {
			hostnames = ""
		}
		kind = "PathPrefix"
		if o.regex {
			kind, path = "RegularExpression", path+".*"
		}
		return fmt.Sprintf("kind: HTTPRoute\n%sspec: {hostnames: [%s], rules: [{matches: [{path: {type: %s, value: %q}}], backendRefs: [{name: %s, port: 80}], %s}]}", metadata, hostnames, kind, path, service, o.more)
	default:
		if o.regex {
			kind = "ImplementationSpecific"
		}
		return fmt.Sprintf("kind: Ingress\n%sspec: {ingressClassName: %s, rules: [{host: %q, http: {paths: [{path: %q, pathType: %s, backend: {service: {name: %s, port: {number: 80}}}}]}}], %s}",
			metadata, cmp.Or(o.class, "nginx"), strings.Trim(host, "-"), path, kind, service, o.more)
	}
}

// annotated returns the manifest of the default object, with a class and annotations.
func annotated(class string, annotations ...string) string {
	return object{class: class, annotations: annotations}.String()
}

const (
	officeOnly    = prefix + "allowlist-source-range: " + office
	useMiddleware = "traefik.ingress.kubernetes.io/router.middlewares: default-m@kubernetescrd"
	users         = "kind: Secret\nmetadata: {name: users}\nstringData: {auth: 'ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw='}"
)

// middleware returns the manifest of the Traefik Middleware that useMiddleware refers to.
func middleware(spec string) string {
	return "kind: Middleware\nmetadata: {name: m}\nspec: {" + spec + "}"
}

func configMap(name, data string) string {
	return "kind: ConfigMap\nmetadata: {name: " + name + "}\ndata: {" + data + "}"
}
