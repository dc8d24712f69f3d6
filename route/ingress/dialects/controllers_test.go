package dialects_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
)

type object = map[string]any

// A cluster collects the objects of one controller. Earlier Ingresses are older.
type cluster struct {
	class, prefix string
	objects       []string
}

func (c *cluster) add(version, kind, name string, metadata, rest object) {
	metadata["name"], rest["apiVersion"], rest["kind"], rest["metadata"] = name, version, kind, metadata
	text, _ := json.Marshal(rest)
	c.objects = append(c.objects, string(text))
}

func (c *cluster) pairs(prefix string, list []string) object {
	all := object{}
	for _, pair := range list {
		name, value, _ := strings.Cut(pair, "=")
		all[prefix+name] = value
	}
	return all
}

// ingress adds an Ingress. Its parts are separated by commas, and each is "tls HOST...", "default SERVICE"
// or "HOST/PATH TYPE SERVICE", where the type is e, p or i. The annotations are NAME=VALUE.
func (c *cluster) ingress(parts string, annotations ...string) {
	backend := func(name string) object { return object{"service": object{"name": name, "port": object{"number": 80}}} }
	types := map[string]string{"e": "Exact", "p": "Prefix", "i": "ImplementationSpecific"}
	spec, rules := object{"ingressClassName": c.class}, []object{}
	for part := range strings.SplitSeq(parts, ",") {
		switch words := strings.Fields(part); words[0] {
		case "tls":
			spec["tls"] = []object{{"hosts": words[1:]}}
		case "default":
			spec["defaultBackend"] = backend(words[1])
		default:
			host, path, _ := strings.Cut(words[0], "/")
			if len(rules) == 0 || rules[len(rules)-1]["host"] != host {
				rules = append(rules, object{"host": host, "http": object{"paths": []object{}}})
			}
			http := rules[len(rules)-1]["http"].(object)
			http["paths"] = append(http["paths"].([]object), object{"path": "/" + path, "pathType": types[words[1]], "backend": backend(words[2])})
		}
	}
	spec["rules"] = rules
	c.add("networking.k8s.io/v1", "Ingress", fmt.Sprint("i", len(c.objects)), object{"annotations": c.pairs(c.prefix, annotations)}, object{"spec": spec})
}

func (c *cluster) service(name string, annotations ...string) {
	c.add("v1", "Service", name, object{"annotations": c.pairs(c.prefix, annotations)}, object{"spec": object{"ports": []object{{"port": 80}}}})
}

func (c *cluster) configMap(data ...string) {
	name := map[string]string{"haproxy": "kubernetes-ingress", "haproxy-ingress": "haproxy-ingress"}[c.class]
	c.add("v1", "ConfigMap", name, object{}, object{"data": c.pairs("", data)})
}

var (
	tech      = cluster{class: "haproxy", prefix: "haproxy.org/"}
	community = cluster{class: "haproxy-ingress", prefix: "haproxy-ingress.github.io/"}
	f5        = cluster{class: "nginxorg", prefix: "nginx.org/"}
)

// profiles are Strict, Compat as a proxy has it, and Compat as the tool has it.
var profiles = []dialects.Options{{}, {Mode: ingress.Compat}, {Mode: ingress.Compat, RefuseLikeController: true}}

// decide returns the status and Location, or the Service and any Host that differs, for a URL that may be
// followed by a header as NAME=VALUE.
func decide(s *site.Site, request string) string {
	url, header, _ := strings.Cut(request, " ")
	r := httptest.NewRequest("GET", url, nil)
	if name, value, ok := strings.Cut(header, "="); ok {
		r.Header.Set(name, value)
	}
	u, _ := rewritehttp.URL(r)
	var d site.Decision
	s.Decide(&d, site.Request{URL: u, Header: rewritehttp.Of(r)}, nil)
	text := strings.TrimSpace(fmt.Sprint(d.Status, " ", d.Location))
	if d.Status == 0 {
		if f := d.Forward(0, nil); f.Status != 0 {
			text = fmt.Sprint(f.Status)
		} else {
			text = f.Backend.Service.Name
			if f.URL.Host != u.Host {
				text += " as " + f.URL.Host
			}
		}
	}
	if slices.ContainsFunc(d.ResponseHeaders, func(op ingress.HeaderOp) bool { return op.Name == "Access-Control-Allow-Origin" && op.Value != "" }) {
		text += " +cors"
	}
	return text
}

// A rule has answers by request: one for all profiles, or three that are separated by bars.
type rule struct {
	name    string
	of      cluster
	set     func(*cluster)
	answers map[string]string
	warning string // part of a problem that the tool shows
}

func checkRules(t *testing.T, rules []rule) {
	for _, r := range rules {
		t.Run(r.of.class+"/"+r.name, func(t *testing.T) {
			r.set(&r.of)
			for i, opts := range profiles {
				s, problems := dialects.Load(read(t, r.of.objects...), nil, &opts)
				for request, answers := range r.answers {
					want := strings.Split(answers, " | ")
					assert.Equal(t, want[i%len(want)], decide(s, request), "%s in profile %d", request, i)
				}
				for _, p := range problems {
					require.NotContains(t, []ingress.Code{ingress.CodeRewriter, ingress.CodeBadEntry}, p.Code, p)
				}
				if opts.RefuseLikeController {
					assert.Contains(t, fmt.Sprint(problems), cmp.Or(r.warning, "["))
				}
			}
		})
	}
}

const (
	techGuard      = "allow-list=10.0.0.0/8"
	communityGuard = "allowlist-source-range=10.0.0.0/8"
	f5Guard        = "basic-auth-secret=users"
)

func TestWhatAControllerGuardsIsNeverOpen(t *testing.T) {
	type answers = map[string]string
	beside := func(open, guarded string, guard ...string) func(*cluster) {
		return func(c *cluster) { c.ingress(open); c.ingress(guarded, guard...) }
	}
	checkRules(t, []rule{
		{"the first Service by name", tech, beside("h/admin p web", "h/admin p admin", techGuard), answers{"http://h/admin/x": "500"}, "is first by name"},
		{"a canary of the loser", tech, func(c *cluster) {
			beside("h/ p web, h/ p next", "h/ p admin", techGuard)(c)
			c.service("admin")
			c.service("web")
			c.service("next", "route-acl=cookie(beta) -m found")
		}, answers{"http://h/ Cookie=beta=1": "500"}, ""},
		{"a tie of two types", tech, beside("h/admin p web", "h/admin i admin", techGuard), answers{"http://h/admin": "500", "http://h/admin/x": "web"}, ""},
		{"a final slash", tech, beside("h/ p web", "h/admin/ i admin", techGuard), answers{"http://h/adminx": "500"}, "are protected too"},
		{"a snippet of the Service", tech, beside("a/ p web, b/ p api", "h/admin p web", "backend-config-snippet=http-request deny"),
			answers{"http://a/": "500", "http://b/": "api"}, "applies it to all paths of Service web"},
		{"a backend of its own", tech, beside("a/ p web", "h/admin p web", "backend-config-snippet=http-request deny", "standalone-backend=true"),
			answers{"http://a/": "web"}, ""},
		{"a guard that no Ingress inherits", tech, func(c *cluster) { c.ingress("h/ p web", "allow-list="); c.configMap(techGuard) }, answers{"http://h/": "500"}, ""},
		{"a snippet of the Service", community, beside("h/a p web", "h/b p web", "config-backend=http-request deny"), answers{"http://h/a": "500"}, ""},
		{"any letter case", community, beside("h/ p web", "h/admin i admin", communityGuard), answers{"http://h/ADMIN/x": "500", "http://h/other": "web"}, ""},
		{"a prefix of a wildcard", community, beside("*.h/ p web", "*.h/admin p admin", communityGuard), answers{"http://a.h/adminx": "500", "http://a.h/x": "web"}, ""},
		{"the order of a wildcard", community, beside("*.h/a/b e web, *.h/a/longer e web", "*.h/a p admin", communityGuard),
			answers{"http://a.h/a/b": "500", "http://a.h/a/longer": "web"}, ""},
		{"a wildcard behind a host", community, beside("a.h/x p web, default web", "*.h/admin p admin", communityGuard), answers{"http://a.h/admin": "500", "http://a.h/y": "web"}, ""},
		{"the oldest default backend", community, func(c *cluster) {
			c.ingress("default admin", communityGuard)
			c.ingress("h/x p web, default web, /y.* i web", "path-type=regex")
		},
			answers{"http://h/": "500", "http://other/y": "500", "http://h/x": "web"}, ""},
		{"a path in capitals", community, beside("h/Admin p web", "h/admin/s i admin", communityGuard), answers{"http://h/Admin/s": "500", "http://h/Admin/x": "web"}, ""},
		{"an alias of another Ingress", community, func(c *cluster) {
			c.ingress("h/ p web", "server-alias=alias")
			c.ingress("h/admin p admin", communityGuard)
		},
			answers{"http://alias/admin": "500"}, ""},
		{"a whole host", community, beside("default web, *.h/y p web", "a.h/x p web, tls a.h", "auth-tls-secret=ca"), answers{"https://a.h/": "404", "https://a.h/y": "404"}, ""},
		{"the hosts of a wildcard", community, beside("a.h/ p web, tls a.h", "*.h/x p web, tls *.h", "auth-tls-secret=ca"), answers{"https://a.h/": "500"}, ""},
		{"beside another dialect's wildcard", f5, func(c *cluster) {
			c.ingress("*.h/ p web", f5Guard)
			c.class, c.prefix = tech.class, tech.prefix
			beside("*.o/ p web", "/ p admin", techGuard)(c)
		}, answers{"http://b.a.o/": "500"}, ""},
		{"but not its own path under another host", f5, beside("h/ p web", "/ p web", f5Guard), answers{"http://h/": "web", "https://h/": "web | web | 500"}, ""},
		{"a wildcard of any depth", f5, beside("/ p web", "*.h/ p web", f5Guard), answers{"http://b.a.h/": "500"}, ""},
		{"a prefix as text", f5, func(c *cluster) { c.ingress("h/admin p admin", f5Guard); c.ingress("h/ p web") }, answers{"http://h/adminx": "500", "http://h/": "500 | 404 | 404"}, ""},
	})
}

func TestRulesOfHAProxyTechnologies(t *testing.T) {
	type answers = map[string]string
	checkRules(t, []rule{
		{"redirect to https", tech, func(c *cluster) {
			c.ingress("h/ p web, tls h", "ssl-redirect-code=307", "ssl-redirect-port=444", "cors-enable=true")
		},
			answers{"http://h/ Origin=https://o": "302 https://h:444/ | 307 https://h:444/ +cors | 307 https://h:444/ +cors"}, ""},
		{"tls without hosts", tech, func(c *cluster) { c.ingress("h/ p web, tls", "ssl-redirect-port=444") },
			answers{"http://h/": "302 https://h:444/ | 302 https://h:444/ | web"}, "ignores an item without hosts"},
		{"default backend", tech, func(c *cluster) { c.ingress("a/x p web"); c.ingress("/ p api, default last") },
			answers{"http://a/": "404 | last | last", "http://other/": "api"}, ""},
		{"equal paths", tech, func(c *cluster) { c.ingress("h/a p web, h/b p web"); c.ingress("h/a p api, h/b i api") },
			answers{"http://h/a": "web | web | api", "http://h/b": "web | web | api", "http://h/b/x": "web"}, "is first by name"},
		{"snippets", tech, func(c *cluster) {
			c.ingress("h/a p web", "backend-config-snippet=http-request set-header Host in")
			c.ingress("h/b p web, h/c p api")
		},
			answers{"http://h/b": "web | web as in | web as in", "http://h/c": "api"}, ""},
		{"a rule that no Ingress inherits", tech, func(c *cluster) { c.ingress("h/a p web, default last", "set-host=own"); c.configMap("set-host=all") },
			answers{"http://h/a": "web as own", "http://h/": "last | last as all | last as all"}, ""},
		{"a rule that one inherits", tech, func(c *cluster) { c.ingress("h/a p web, default last"); c.configMap("set-host=all") },
			answers{"http://h/a": "web as all", "http://h/": "last"}, ""},
		{"denied paths", tech, func(c *cluster) {
			c.ingress("h/ p web, h/admin/logo e web")
			c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin /x }\nhttp-request deny if { path /y }")
		}, answers{"http://h/y/z": "500 | web | web", "http://h/admin/logo": "500 | 403 | 403", "http://h/y": "500 | 403 | 403", "http://h//admin": "500 | 400 | 400"}, ""},
		{"denied paths behind a rewrite", tech, func(c *cluster) {
			c.ingress("h/ p web", "path-rewrite=/admin")
			c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin }")
		}, answers{"http://h/": "500"}, ""},
		{"denied paths behind a rewrite with the older prefix", tech, func(c *cluster) {
			c.prefix = "haproxy."
			c.ingress("h/ p web", "org/path-rewrite=", "com/path-rewrite=/admin")
			c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin }")
		}, answers{"http://h/": "500"}, ""},
		{"origins that no Ingress inherits", tech, func(c *cluster) {
			c.ingress("h/ p web", "cors-allow-origin=own")
			c.configMap("cors-enable=true")
		}, answers{"http://h/ Origin=https://o": "web | web +cors | web +cors"}, ""},
		{"denied paths with a further condition", tech, func(c *cluster) {
			c.ingress("h/ p web")
			c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin } || { src 10.0.0.1 }")
		}, answers{"http://h/": "500"}, ""},
		{"route-acl", tech, func(c *cluster) {
			c.ingress("h/ p web, h/ p next, h/ p beta, other/ p next")
			c.service("web")
			c.service("next", "route-acl=req.hdr(X-Canary) -m str yes")
			c.service("beta", "route-acl=cookie(beta) -m found")
		}, answers{"http://h/": "web", "http://h/ X-Canary=yes": "web | next | next", "http://h/ Cookie=beta=1": "web | beta | beta", "http://other/ X-Canary=yes": "404"}, "only beside the same path"},
		{"the annotation for the class", tech, func(c *cluster) {
			c.class, c.prefix = "", "kubernetes.io/"
			c.ingress("h/ p web", "ingress.class=haproxy")
			c.add("networking.k8s.io/v1", "IngressClass", "haproxy", object{}, object{"spec": object{"controller": "haproxy.org/ingress-controller/haproxy"}})
		}, answers{"http://h/": "web | web | 404"}, "set spec.ingressClassName"},
		{"a limit without a period", tech, func(c *cluster) { c.ingress("h/ p web", "rate-limit-requests=5") }, answers{"http://h/": "web"}, "rejects as a whole"},
		{"a guarded default backend", tech, func(c *cluster) { c.ingress("default web", techGuard) }, answers{"http://h/": "500"}, "without the guards"},
		{"a guard on a Service", tech, func(c *cluster) { c.ingress("h/ p web"); c.service("web", techGuard) }, answers{"http://h/": "500"}, "serves the path to everybody"},
	})
}

func TestRulesOfHAProxyIngress(t *testing.T) {
	type answers = map[string]string
	const away = "302 https://new/"
	checkRules(t, []rule{
		{"https", community, func(c *cluster) { c.ingress("a.h/ p web, b/ p web, *.h/ p api, tls *.h", "ssl-redirect=false") },
			answers{"https://a.h/": "web | web | api", "https://b/": "web | web | 404", "http://b/": "web"}, ""},
		{"https for all hosts", community, func(c *cluster) { c.ingress("h/ p web"); c.configMap("ssl-always-add-https=true") }, answers{"https://h/": "web"}, ""},
		{"app-root and aliases", community, func(c *cluster) { c.ingress("h/ p web", "app-root=/a", "server-alias=alias") },
			answers{"http://h/": "302 /a", "http://alias/": "302 /a | 302 /a | web"}, ""},
		{"falling through", community, func(c *cluster) { c.ingress("a.h/a p a, *.h/b p b, /c p c") },
			answers{"http://a.h/b": "404 | b | b", "http://a.h/c": "404 | c | c", "http://x.h/c": "404 | c | c"}, ""},
		{"default backends", community, func(c *cluster) {
			c.ingress("default old")
			c.ingress("h/a p web, default new, /x.* i web", "path-type=regex")
		},
			answers{"http://h/": "new | new | old", "http://other/x": "web | web | old"}, "tries a default backend before this path"},
		{"redirect-to", community, func(c *cluster) {
			c.ingress("h/a p web, /b p web, default last", "redirect-to=https://new/", "cors-enable=true")
		},
			answers{"http://h/a Origin=https://o": away + " +cors | " + away + " | " + away, "http://other/b": away + " | " + away + " | 404", "http://h/": away + " | " + away + " | last"}, "answers 404"},
		{"redirects of a closed Ingress", community, func(c *cluster) { c.ingress("h/a p web", communityGuard, "app-root=/a", "redirect-from=old") },
			answers{"https://h/": "404 | 302 /a | 302 /a", "http://h/": "404 | 302 /a | 302 https://h/", "http://old/": "404 | 302 http://h/ | 302 http://h/"}, ""},
		{"headers", community, func(c *cluster) {
			c.ingress("h/a p web", "headers=Host: in")
			c.ingress("h/b p web", "headers=Host: own")
		},
			answers{"http://h/b": "web as own | web as in | web as in"}, ""},
		{"aliases", community, func(c *cluster) { c.ingress("h/a p web", "server-alias=alias"); c.ingress("h/b p api") }, answers{"http://alias/b": "404 | api | api"}, ""},
		{"prefixes of a wildcard", community, func(c *cluster) { c.ingress("*.h/a p web, *.h/b/ p web") },
			answers{"http://x.h/ax": "404 | web | web", "http://x.h/b": "web | web | 404"}, ""},
		{"a redirect before a longer path", community, func(c *cluster) { c.ingress("*.h/ p web", "redirect-to=https://new/"); c.ingress("a.h/a p api") },
			answers{"http://a.h/a": "api"}, "narrow the redirect"},
		{"a guard under an alias", community, func(c *cluster) {
			c.ingress("h/ p web", "server-alias=alias")
			c.ingress("h/admin p web", communityGuard)
		},
			answers{"http://alias/admin": "500"}, "skips the guard"},
		{"a guarded expression", community, func(c *cluster) {
			c.ingress("h/ p web")
			c.ingress("h/admin/.*php i web", communityGuard, "path-type=regex")
		},
			answers{"http://h/admin/x.php": "500"}, "never applies its guard"},
		{"origins", community, func(c *cluster) { c.ingress("h/ p web", "cors-enable=true", "cors-allow-origin-regex=^https://a$") },
			answers{"http://h/ Origin=https://b": "web"}, "admits every origin"},
	})
}

func TestRulesOfF5(t *testing.T) {
	type answers = map[string]string
	checkRules(t, []rule{
		{"https", f5, func(c *cluster) { c.ingress("a.h/ p web, b/ p web"); c.ingress("*.h/x p api, tls *.h") },
			answers{"https://a.h/x": "web | web | api", "https://a.h/": "web | web | 404", "https://b/": "web | web | 404", "https://c.b.h/x": "404 | 404 | api"}, ""},
		{"a rule without a host", f5, func(c *cluster) { c.ingress("h/ p web"); c.ingress("/ p api") },
			answers{"http://other/": "api | api | 301 https://other/", "https://h/": "web | web | api"}, ""},
		{"default backend", f5, func(c *cluster) { c.ingress("h/a p web, default last") }, answers{"http://h/": "last", "http://other/": "last | last | 404"}, ""},
		{"no rules", f5, func(c *cluster) { c.ingress("default last") }, answers{"http://h/": "last | last | 404"}, "without rules"},
		{"a host twice", f5, func(c *cluster) { c.ingress("h/a p web, g/ p web, h/b p web") }, answers{"http://g/": "web | web | 404"}, "twice"},
		{"an invalid value", f5, func(c *cluster) { c.ingress("h/ p web", "proxy-read-timeout=soon"); c.ingress("h/ p api") }, answers{"http://h/": "web | web | api"}, "rejects the whole Ingress"},
		{"invalid tuning", f5, func(c *cluster) { c.ingress("h/ p web", "proxy-buffers=many") }, answers{"http://h/": "web | web | 404"}, "a number and a size"},
		{"an invalid rewrite", f5, func(c *cluster) { c.ingress("h/ p web", "rewrite-target=x") }, answers{"http://h/": "500 | 500 | 404"}, ""},
		{"a rejected guard", f5, func(c *cluster) { c.ingress("h/ p web", f5Guard, "proxy-buffers=many"); c.ingress("h/ p web") }, answers{"http://h/": "500"}, ""},
		{"a missing Service", f5, func(c *cluster) { c.ingress("h/ p web"); c.service("api") }, answers{"http://h/": "500 | 502 | 502"}, "answered with 502"},
	})
}

func TestInheritedGuardIsReportedOnce(t *testing.T) {
	c := community
	c.ingress("a.h/x p web, b.h/x p web, default web")
	c.ingress("*.h/admin p web", communityGuard)
	opts := profiles[2]
	opts.Enforce = admitAll
	s, problems := dialects.Load(read(t, c.objects...), nil, &opts)
	assert.Equal(t, "web", decide(s, "http://a.h/admin"))
	assert.Equal(t, "500", decide(s, "https://a.h/admin"), "the controller would give it to the default backend")
	assert.NotContains(t, fmt.Sprint(problems), "under a.h")
}

// Hosts fall back on the rules without a host, so their product is bounded.
func TestCopiesAreBounded(t *testing.T) {
	c := community
	var parts []string
	for i := range 300 {
		parts = append(parts, fmt.Sprintf("/p%d p web", i))
	}
	for i := range 300 {
		parts = append(parts, fmt.Sprintf("h%d/x p web", i))
	}
	c.ingress(strings.Join(parts, ","))
	s, problems := c.load(t, 1000)
	assert.Less(t, len(slices.Collect(s.Routes())), 600+16*600+1000)
	assert.Equal(t, []string{"i0"}, blamed(problems, ingress.CodeExpansion))
	assert.Equal(t, "web", decide(s, "http://h0/p299"))
	assert.Equal(t, "web", decide(s, "http://h299/x"))
}
