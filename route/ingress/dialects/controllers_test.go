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

// ingress adds an Ingress. parts is a list separated by commas, in which each item is "tls HOST...",
// "default SERVICE" or "HOST/PATH TYPE SERVICE". The type is e for Exact, p for Prefix or i for
// ImplementationSpecific. The annotations are NAME=VALUE, without the controller's prefix.
//
// For example, c.ingress("h/a p web, default last", "app-root=/a") sends the Prefix /a of the host h
// to the Service web, and has the Service last as its default backend.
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
	tech      = cluster{class: "haproxy", prefix: "haproxy.org/"} // the controller of HAProxy Technologies
	community = cluster{class: "haproxy-ingress", prefix: "haproxy-ingress.github.io/"}
	f5        = cluster{class: "nginxorg", prefix: "nginx.org/"}
)

// profiles are Strict, Compat, and Compat with RefuseLikeController. The last predicts what the
// controller itself does.
var profiles = []dialects.Options{{}, {Mode: ingress.Compat}, {Mode: ingress.Compat, RefuseLikeController: true}}

// decide describes the answer to a request, which is a URL that may be followed by a header, as in
// "http://h/ Cookie=beta=1". The answer is a status with any Location, such as "302 /a", or the name
// of a Service. "web as in" means that the Service web gets the Host "in", and a final " +cors"
// that the response allows an origin.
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

// A rule is a test case for one behaviour of a controller. answers maps each request to the result
// of decide: either one for all profiles, or one for each, as in "404 | web | web".
type rule struct {
	name    string
	of      cluster
	set     func(*cluster)
	answers map[string]string
	warning string // text that a problem must contain with RefuseLikeController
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
		{"of two equal paths, the guarded one counts if its Service is first by name",
			tech, beside("h/admin p web", "h/admin p admin", techGuard), answers{"http://h/admin/x": "500"}, "is first by name"},
		{"the canary of an open path does not bypass an equal guarded path",
			tech, func(c *cluster) {
				beside("h/ p web, h/ p next", "h/ p admin", techGuard)(c)
				c.service("admin")
				c.service("web")
				c.service("next", "route-acl=cookie(beta) -m found")
			}, answers{"http://h/ Cookie=beta=1": "500"}, ""},
		{"a guarded ImplementationSpecific path protects only its own text from an equal Prefix",
			tech, beside("h/admin p web", "h/admin i admin", techGuard), answers{"http://h/admin": "500", "http://h/admin/x": "web"}, ""},
		{"a guard on /admin/ also covers /adminx",
			tech, beside("h/ p web", "h/admin/ i admin", techGuard), answers{"http://h/adminx": "500"}, "are protected too"},
		{"a denying backend snippet covers all paths of its Service",
			tech, beside("a/ p web, b/ p api", "h/admin p web", "backend-config-snippet=http-request deny"),
			answers{"http://a/": "500", "http://b/": "api"}, "applies it to all paths of Service web"},
		{"with standalone-backend, a denying snippet leaves other paths of the Service open",
			tech, beside("a/ p web", "h/admin p web", "backend-config-snippet=http-request deny", "standalone-backend=true"),
			answers{"http://a/": "web"}, ""},
		{"a guard in the ConfigMap applies if every Ingress overrides it",
			tech, func(c *cluster) { c.ingress("h/ p web", "allow-list="); c.configMap(techGuard) }, answers{"http://h/": "500"}, ""},
		{"a denying backend snippet covers all paths of its Service",
			community, beside("h/a p web", "h/b p web", "config-backend=http-request deny"), answers{"http://h/a": "500"}, ""},
		{"a guarded ImplementationSpecific path is guarded in any letter case",
			community, beside("h/ p web", "h/admin i admin", communityGuard), answers{"http://h/ADMIN/x": "500", "http://h/other": "web"}, ""},
		{"a guarded Prefix of a wildcard also covers /adminx",
			community, beside("*.h/ p web", "*.h/admin p admin", communityGuard), answers{"http://a.h/adminx": "500", "http://a.h/x": "web"}, ""},
		{"on a wildcard, a guarded Prefix covers a short Exact path below it but not a long one",
			community, beside("*.h/a/b e web, *.h/a/longer e web", "*.h/a p admin", communityGuard),
			answers{"http://a.h/a/b": "500", "http://a.h/a/longer": "web"}, ""},
		{"the guarded path of a wildcard comes before a host's default backend",
			community, beside("a.h/x p web, default web", "*.h/admin p admin", communityGuard), answers{"http://a.h/admin": "500", "http://a.h/y": "web"}, ""},
		{"the oldest default backend keeps its guard beside a newer open one",
			community, func(c *cluster) {
				c.ingress("default admin", communityGuard)
				c.ingress("h/x p web, default web, /y.* i web", "path-type=regex")
			},
			answers{"http://h/": "500", "http://other/y": "500", "http://h/x": "web"}, ""},
		{"an open path in capitals does not bypass a longer guarded path",
			community, beside("h/Admin p web", "h/admin/s i admin", communityGuard), answers{"http://h/Admin/s": "500", "http://h/Admin/x": "web"}, ""},
		{"a guarded path is also guarded under the alias of another Ingress",
			community, func(c *cluster) {
				c.ingress("h/ p web", "server-alias=alias")
				c.ingress("h/admin p admin", communityGuard)
			},
			answers{"http://alias/admin": "500"}, ""},
		{"a host with client certificates falls back on no wildcard or default backend",
			community, beside("default web, *.h/y p web", "a.h/x p web, tls a.h", "auth-tls-secret=ca"), answers{"https://a.h/": "404", "https://a.h/y": "404"}, ""},
		{"the client certificates of a wildcard cover the hosts below it",
			community, beside("a.h/ p web, tls a.h", "*.h/x p web, tls *.h", "auth-tls-secret=ca"), answers{"https://a.h/": "500"}, ""},
		{"a guarded wildcard does not make another dialect's wildcard match deeper names",
			f5, func(c *cluster) {
				c.ingress("*.h/ p web", f5Guard)
				c.class, c.prefix = tech.class, tech.prefix
				beside("*.o/ p web", "/ p admin", techGuard)(c)
			}, answers{"http://b.a.o/": "500"}, ""},
		{"a guarded rule without a host leaves the same path of a named host open over http",
			f5, beside("h/ p web", "/ p web", f5Guard), answers{"http://h/": "web", "https://h/": "web | web | 500"}, ""},
		{"a guarded wildcard covers names of any depth",
			f5, beside("/ p web", "*.h/ p web", f5Guard), answers{"http://b.a.h/": "500"}, ""},
		{"a guard on /admin also covers /adminx",
			f5, func(c *cluster) { c.ingress("h/admin p admin", f5Guard); c.ingress("h/ p web") }, answers{"http://h/adminx": "500", "http://h/": "500 | 404 | 404"}, ""},
	})
}

func TestRulesOfHAProxyTechnologies(t *testing.T) {
	type answers = map[string]string
	checkRules(t, []rule{
		{"Compat redirects to https with the annotated status and with CORS headers",
			tech, func(c *cluster) {
				c.ingress("h/ p web, tls h", "ssl-redirect-code=307", "ssl-redirect-port=444", "cors-enable=true")
			},
			answers{"http://h/ Origin=https://o": "302 https://h:444/ | 307 https://h:444/ +cors | 307 https://h:444/ +cors"}, ""},
		{"the controller does not redirect for a tls item without hosts",
			tech, func(c *cluster) { c.ingress("h/ p web, tls", "ssl-redirect-port=444") },
			answers{"http://h/": "302 https://h:444/ | 302 https://h:444/ | web"}, "ignores an item without hosts"},
		{"in Compat, a default backend serves the unmatched paths of other Ingresses' hosts",
			tech, func(c *cluster) { c.ingress("a/x p web"); c.ingress("/ p api, default last") },
			answers{"http://a/": "404 | last | last", "http://other/": "api"}, ""},
		{"of two equal paths, the controller takes the Service that is first by name",
			tech, func(c *cluster) { c.ingress("h/a p web, h/b p web"); c.ingress("h/a p api, h/b i api") },
			answers{"http://h/a": "web | web | api", "http://h/b": "web | web | api", "http://h/b/x": "web"}, "is first by name"},
		{"in Compat, a backend snippet applies to all paths of its Service",
			tech, func(c *cluster) {
				c.ingress("h/a p web", "backend-config-snippet=http-request set-header Host in")
				c.ingress("h/b p web, h/c p api")
			},
			answers{"http://h/b": "web | web as in | web as in", "http://h/c": "api"}, ""},
		{"in Compat, a set-host of the ConfigMap that no Ingress inherits reaches the default backend",
			tech, func(c *cluster) { c.ingress("h/a p web, default last", "set-host=own"); c.configMap("set-host=all") },
			answers{"http://h/a": "web as own", "http://h/": "last | last as all | last as all"}, ""},
		{"a set-host of the ConfigMap that an Ingress inherits does not reach the default backend",
			tech, func(c *cluster) { c.ingress("h/a p web, default last"); c.configMap("set-host=all") },
			answers{"http://h/a": "web as all", "http://h/": "last"}, ""},
		{"Compat denies just the paths of a frontend snippet, and Strict closes all",
			tech, func(c *cluster) {
				c.ingress("h/ p web, h/admin/logo e web")
				c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin /x }\nhttp-request deny if { path /y }")
			}, answers{"http://h/y/z": "500 | web | web", "http://h/admin/logo": "500 | 403 | 403", "http://h/y": "500 | 403 | 403", "http://h//admin": "500 | 400 | 400"}, ""},
		{"a denying frontend snippet closes a path that is rewritten",
			tech, func(c *cluster) {
				c.ingress("h/ p web", "path-rewrite=/admin")
				c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin }")
			}, answers{"http://h/": "500"}, ""},
		{"a denying frontend snippet closes a path that haproxy.com/path-rewrite rewrites",
			tech, func(c *cluster) {
				c.prefix = "haproxy."
				c.ingress("h/ p web", "org/path-rewrite=", "com/path-rewrite=/admin")
				c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin }")
			}, answers{"http://h/": "500"}, ""},
		{"in Compat, the ConfigMap's CORS applies if every Ingress overrides the origins",
			tech, func(c *cluster) {
				c.ingress("h/ p web", "cors-allow-origin=own")
				c.configMap("cors-enable=true")
			}, answers{"http://h/ Origin=https://o": "web | web +cors | web +cors"}, ""},
		{"a denying frontend snippet with a further condition closes all paths",
			tech, func(c *cluster) {
				c.ingress("h/ p web")
				c.configMap("frontend-config-snippet=http-request deny if { path_beg /admin } || { src 10.0.0.1 }")
			}, answers{"http://h/": "500"}, ""},
		{"in Compat, route-acl selects a Service only beside an equal path",
			tech, func(c *cluster) {
				c.ingress("h/ p web, h/ p next, h/ p beta, other/ p next")
				c.service("web")
				c.service("next", "route-acl=req.hdr(X-Canary) -m str yes")
				c.service("beta", "route-acl=cookie(beta) -m found")
			}, answers{"http://h/": "web", "http://h/ X-Canary=yes": "web | next | next", "http://h/ Cookie=beta=1": "web | beta | beta", "http://other/ X-Canary=yes": "404"}, "only beside the same path"},
		{"the controller does not serve an Ingress whose class is only in the annotation",
			tech, func(c *cluster) {
				c.class, c.prefix = "", "kubernetes.io/"
				c.ingress("h/ p web", "ingress.class=haproxy")
				c.add("networking.k8s.io/v1", "IngressClass", "haproxy", object{}, object{"spec": object{"controller": "haproxy.org/ingress-controller/haproxy"}})
			}, answers{"http://h/": "web | web | 404"}, "set spec.ingressClassName"},
		{"a rate limit without a period is reported, and the path is served",
			tech, func(c *cluster) { c.ingress("h/ p web", "rate-limit-requests=5") }, answers{"http://h/": "web"}, "rejects as a whole"},
		{"a guarded default backend stays guarded, with a warning that the controller drops the guard",
			tech, func(c *cluster) { c.ingress("default web", techGuard) }, answers{"http://h/": "500"}, "without the guards"},
		{"a guard on a Service applies, with a warning that the controller ignores it",
			tech, func(c *cluster) { c.ingress("h/ p web"); c.service("web", techGuard) }, answers{"http://h/": "500"}, "serves the path to everybody"},
	})
}

func TestRulesOfHAProxyIngress(t *testing.T) {
	type answers = map[string]string
	const away = "302 https://new/"
	checkRules(t, []rule{
		{"the controller serves https only for the hosts that tls lists",
			community, func(c *cluster) { c.ingress("a.h/ p web, b/ p web, *.h/ p api, tls *.h", "ssl-redirect=false") },
			answers{"https://a.h/": "web | web | api", "https://b/": "web | web | 404", "http://b/": "web"}, ""},
		{"ssl-always-add-https serves https without tls",
			community, func(c *cluster) { c.ingress("h/ p web"); c.configMap("ssl-always-add-https=true") }, answers{"https://h/": "web"}, ""},
		{"the controller does not apply app-root under an alias",
			community, func(c *cluster) { c.ingress("h/ p web", "app-root=/a", "server-alias=alias") },
			answers{"http://h/": "302 /a", "http://alias/": "302 /a | 302 /a | web"}, ""},
		{"in Compat, a host falls back on its wildcard and on the rules without a host",
			community, func(c *cluster) { c.ingress("a.h/a p a, *.h/b p b, /c p c") },
			answers{"http://a.h/b": "404 | b | b", "http://a.h/c": "404 | c | c", "http://x.h/c": "404 | c | c"}, ""},
		{"the controller prefers the oldest default backend, even to an expression without a host",
			community, func(c *cluster) {
				c.ingress("default old")
				c.ingress("h/a p web, default new, /x.* i web", "path-type=regex")
			},
			answers{"http://h/": "new | new | old", "http://other/x": "web | web | old"}, "tries a default backend before this path"},
		{"the controller applies redirect-to only to the paths of a named host",
			community, func(c *cluster) {
				c.ingress("h/a p web, /b p web, default last", "redirect-to=https://new/", "cors-enable=true")
			},
			answers{"http://h/a Origin=https://o": away + " +cors | " + away + " | " + away, "http://other/b": away + " | " + away + " | 404", "http://h/": away + " | " + away + " | last"}, "answers 404"},
		{"in Compat, a closed Ingress keeps its app-root and redirect-from",
			community, func(c *cluster) { c.ingress("h/a p web", communityGuard, "app-root=/a", "redirect-from=old") },
			answers{"https://h/": "404 | 302 /a | 302 /a", "http://h/": "404 | 302 /a | 302 https://h/", "http://old/": "404 | 302 http://h/ | 302 http://h/"}, ""},
		{"in Compat, the first Ingress sets the headers for all paths of a Service",
			community, func(c *cluster) {
				c.ingress("h/a p web", "headers=Host: in")
				c.ingress("h/b p web", "headers=Host: own")
			},
			answers{"http://h/b": "web as own | web as in | web as in"}, ""},
		{"in Compat, an alias also serves the paths that other Ingresses have on its host",
			community, func(c *cluster) { c.ingress("h/a p web", "server-alias=alias"); c.ingress("h/b p api") }, answers{"http://alias/b": "404 | api | api"}, ""},
		{"in Compat, the Prefix of a wildcard matches as text",
			community, func(c *cluster) { c.ingress("*.h/a p web, *.h/b/ p web") },
			answers{"http://x.h/ax": "404 | web | web", "http://x.h/b": "web | web | 404"}, ""},
		{"a longer path is served despite the redirect of its wildcard, with a warning",
			community, func(c *cluster) { c.ingress("*.h/ p web", "redirect-to=https://new/"); c.ingress("a.h/a p api") },
			answers{"http://a.h/a": "api"}, "narrow the redirect"},
		{"a guard applies under an alias, with a warning that the controller skips it",
			community, func(c *cluster) {
				c.ingress("h/ p web", "server-alias=alias")
				c.ingress("h/admin p web", communityGuard)
			},
			answers{"http://alias/admin": "500"}, "skips the guard"},
		{"a guarded expression applies beside the prefix /, with a warning that the controller never reaches it",
			community, func(c *cluster) {
				c.ingress("h/ p web")
				c.ingress("h/admin/.*php i web", communityGuard, "path-type=regex")
			},
			answers{"http://h/admin/x.php": "500"}, "never applies its guard"},
		{"an origin that cors-allow-origin-regex does not match gets no CORS headers, with a warning",
			community, func(c *cluster) { c.ingress("h/ p web", "cors-enable=true", "cors-allow-origin-regex=^https://a$") },
			answers{"http://h/ Origin=https://b": "web"}, "admits every origin"},
	})
}

func TestRulesOfF5(t *testing.T) {
	type answers = map[string]string
	checkRules(t, []rule{
		{"the controller gives https to the wildcard with tls, and to no host without tls",
			f5, func(c *cluster) { c.ingress("a.h/ p web, b/ p web"); c.ingress("*.h/x p api, tls *.h") },
			answers{"https://a.h/x": "web | web | api", "https://a.h/": "web | web | 404", "https://b/": "web | web | 404", "https://c.b.h/x": "404 | 404 | api"}, ""},
		{"for the controller, a rule without a host redirects http and takes https for hosts without tls",
			f5, func(c *cluster) { c.ingress("h/ p web"); c.ingress("/ p api") },
			answers{"http://other/": "api | api | 301 https://other/", "https://h/": "web | web | api"}, ""},
		{"the controller gives a default backend only the hosts of its Ingress",
			f5, func(c *cluster) { c.ingress("h/a p web, default last") }, answers{"http://h/": "last", "http://other/": "last | last | 404"}, ""},
		{"the controller does not serve an Ingress without rules",
			f5, func(c *cluster) { c.ingress("default last") }, answers{"http://h/": "last | last | 404"}, "without rules"},
		{"the controller rejects an Ingress that has two rules for one host",
			f5, func(c *cluster) { c.ingress("h/a p web, g/ p web, h/b p web") }, answers{"http://g/": "web | web | 404"}, "twice"},
		{"the controller rejects an Ingress with an invalid value, and the next one gets the host",
			f5, func(c *cluster) { c.ingress("h/ p web", "proxy-read-timeout=soon"); c.ingress("h/ p api") }, answers{"http://h/": "web | web | api"}, "rejects the whole Ingress"},
		{"the controller rejects an Ingress with invalid proxy-buffers",
			f5, func(c *cluster) { c.ingress("h/ p web", "proxy-buffers=many") }, answers{"http://h/": "web | web | 404"}, "a number and a size"},
		{"an invalid rewrite closes the path, and the controller rejects the Ingress",
			f5, func(c *cluster) { c.ingress("h/ p web", "rewrite-target=x") }, answers{"http://h/": "500 | 500 | 404"}, ""},
		{"the guarded path of a rejected Ingress is not open through the next Ingress",
			f5, func(c *cluster) { c.ingress("h/ p web", f5Guard, "proxy-buffers=many"); c.ingress("h/ p web") }, answers{"http://h/": "500"}, ""},
		{"in Compat, a missing Service answers 502",
			f5, func(c *cluster) { c.ingress("h/ p web"); c.service("api") }, answers{"http://h/": "500 | 502 | 502"}, "answered with 502"},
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

// Each host gets a copy of every rule without a host, so 300 of each would make 90,000 routes.
func TestCopiesOfRulesWithoutAHostStayWithinTheBudget(t *testing.T) {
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
