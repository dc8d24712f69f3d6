package guard_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// someGuards are annotations, without a prefix, that admit no outsider without credentials.
var someGuards = []values{
	byAddress, byPassword, byService, {"basic-auth-secret": "f5", "basic-auth-realm": "Cafe"},
	{"whitelist-source-range": office}, {"allow-list": office}, {"whitelist": office}, {"whitelist-source-range": "10/8"},
	{"denylist-source-range": "203.0.113.1"}, {"deny-list": "203.0.113.1"}, {"blacklist": "203.0.113.1"},
	{"auth-type": "basic-auth", "auth-secret": "map"}, {"auth-type": "digest"}, {"auth-secret": "other/file"}, {"basic-auth-secret": "f5"},
	{"auth-url": "http://$host/auth"}, {"global-auth-url": "http://auth/"}, {"enable-global-auth": "true"},
	{"auth-tls-secret": "ca"}, {"block-cidrs": "203.0.113.1"}, {"plugins": "key-auth"}, {"router.middlewares": "auth"},
}

// someSettings are annotations that are no guards, but change routes or how guards apply.
var someSettings = []values{
	{"canary": "true", "canary-weight": "100"}, {"canary": " true", "canary-weight": "100"}, {"canary-weight": "1"},
	{"server-alias": "alias"}, {"server-alias": "*.h"}, {"app-root": "/a"}, {"from-to-www-redirect": "true"},
	{"use-regex": "true", "path-type": "regex", "path-regex": "case_sensitive"}, {"rewrite-target": "/"}, {"path-rewrite": "("},
	{"satisfy": "any"}, {"enable-global-auth": "false"}, {"no-auth-locations": "/a"}, {"whitelist-source-range": " "},
	{"http-header-match": "?"},
}

// someClasses pairs ingress classes with prefixes for annotations. Repeated ones are more likely.
var someClasses = []struct{ name, prefix string }{
	{"nginx", prefix}, {"nginx", prefix}, {"nginx", prefix}, {"", prefix}, {"nginx", "nginx.org/"}, {"nginxorg", "nginx.org/"},
	{"haproxy", "haproxy.org/"}, {"haproxy", "haproxy-ingress.github.io/"}, {"haproxy", "ingress.kubernetes.io/"},
	{"haproxy-ingress", "haproxy-ingress.github.io/"}, {"haproxy-ingress", "ingress.kubernetes.io/"},
	{"traefik", "traefik.ingress.kubernetes.io/"}, {"kong", "konghq.com/"}, {"contour", "ingress.kubernetes.io/"},
}

func pick[T any](rnd *rand.Rand, from ...T) T { return from[rnd.IntN(len(from))] }

func randomAnnotations(rnd *rand.Rand, prefix string) values {
	all := values{}
	for range rnd.IntN(4) {
		for name, value := range pick(rnd, pick(rnd, someGuards, someSettings)...) {
			all[prefix+name] = value
		}
	}
	return all
}

// randomIngresses returns a rig with random options, and Ingresses to load that each have a Service
// of their own.
func randomIngresses(rnd *rand.Rand) (r *rig, list []*ingress.Ingress) {
	class, services := pick(rnd, someClasses...), make(map[string]values)
	r = &rig{mode: pick(rnd, ingress.Strict, ingress.Compat), cluster: new(ingress.Cluster)}
	r.cluster.Classes = pick(rnd, nil, values{"haproxy": "haproxy", "nginx": "nginx"})
	r.cluster.Service = func(_, name string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: services[name]}, true
	}
	r.config = pick(rnd, nil, map[string]values{class.name: randomAnnotations(rnd, "")})
	for i := range 1 + rnd.IntN(3) {
		class, other := pick(rnd, class, class, class, pick(rnd, someClasses...)), pick(rnd, someClasses...)
		annotations := with(randomAnnotations(rnd, class.prefix), pick(rnd, nil, nil, randomAnnotations(rnd, other.prefix)))
		in := newIngress(fmt.Sprint("s", i), class.name, annotations, pick(rnd, "/", "/", "/a", "/a", "/a/(?!x)", "/a/ü.*", acme))
		in.Rules[0].Host = pick(rnd, "h", "h", "h", "h", "*.h", "")
		in.Default = pick(rnd, nil, nil, nil, in.Rules[0].Paths[0].Backend)
		if class.name == "nginxorg" && i == 0 {
			in.Annotations["nginx.org/mergeable-ingress-type"], in.Rules[0].Paths = "master", nil
		} else if class.name == "nginxorg" {
			in.Annotations["nginx.org/mergeable-ingress-type"] = "minion"
		}
		services[in.Name] = pick(rnd, nil, nil, randomAnnotations(rnd, class.prefix))
		list = append(list, in)
	}
	return r, list
}

// promote returns the named canary, if there is one, as an ordinary Ingress for all hosts.
func promote(list []*ingress.Ingress, name string) []*ingress.Ingress {
	for _, in := range list {
		if in.Name == name && in.Annotations[prefix+"canary"] != "" {
			main := newIngress(name, "nginx", with(in.Annotations, values{prefix + "canary": "", prefix + "canary-weight": ""}))
			main.Rules = []ingress.Rule{{Paths: in.Rules[0].Paths}}
			return []*ingress.Ingress{main}
		}
	}
	return nil
}

// Each random set of Ingresses is served twice: with this package, and as a reference without it,
// so that every guarded path answers 500. Enforcing the guards opens some of those paths to clients
// that they admit, but an outsider must reach no Service that the reference keeps it from.
func TestHeavyEnforcingGuardsOpensNothingToOutsiders(t *testing.T) {
	opened, seeds := 0, optin.Sample(t, testsize.Of(t, 750, 3000))
	for seed := range uint64(seeds) {
		r, list := randomIngresses(testseed.Rand(t, seed, 0))
		describe := func() string {
			text, err := json.Marshal([]any{seed, r.mode, r.config, list})
			require.NoError(t, err)
			return string(text)
		}
		setup := describe()
		unenforced := func(list []*ingress.Ingress) *rig {
			objects := dialects.Objects{Ingresses: list}
			return new(rig).use(objects.Dispatch(r.cluster, r.loaderOptions()))
		}
		reference := unenforced(list)
		r.load(list...)
		require.Equal(t, setup, describe(), "Dispatch modified its arguments")
		require.Equal(t, reference.Decisions, r.Decisions, setup)

		for _, host := range []string{"h", "alias", "x.h"} {
			for _, path := range []string{"/", "/a", "/a/%C3%BC", acme} {
				url := "http://" + host + path
				closed := reference.get(outsider, url).Code == 500
				r.get(outsider, url)
				if r.backend() != "" && r.backend() != reference.backend() {
					// Only a canary may make a difference. The reference drops a guarded canary
					// even from a path that needs no login. The canary may get the requests
					// for such a path if it would serve them as an ordinary Ingress too.
					require.NotEmpty(t, reference.backend(), "%s in %s", url, setup)
					alone := unenforced(promote(list, r.backend()))
					require.Equal(t, 200, alone.get(outsider, url).Code, "%s in %s", url, setup)
				}
				if closed && r.get(insider, url, "Authorization", ann, "Cookie", "session=ann").Code == 200 {
					opened++
				}
			}
		}
	}
	assert.Greater(t, opened, seeds/3, "too few guards were enforced for the test to mean much")
}
