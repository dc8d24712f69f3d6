package dialects_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

// A multiplier adds objects for one host, and its subdomains, that draw about 600 routes from the budget.
type multiplier struct {
	name string
	of   cluster
	add  func(c *cluster, host string)
	last string // a request that only the whole object answers with the Service web; # stands for the host
}

const officeGuard = "allowlist-source-range=10.0.0.0/8"

var multipliers = []multiplier{
	{"aliases", ingressNginx, func(c *cluster, host string) {
		c.ingress(times(10, host+"/p# p web", ","), "server-alias="+times(64, "a#."+host, ","), officeGuard)
	}, "a63.#/p9"},
	{"aliases of one path", ingressNginx, func(c *cluster, host string) {
		c.ingress(host+"/ p web", "server-alias="+times(100, "a#."+host, ","), "canary=false", "configuration-snippet="+times(5, "rewrite ^/old#$ /new permanent;", "\n"))
	}, "a99.#/"},
	{"redirects", ingressNginx, func(c *cluster, host string) {
		c.ingress(times(18, "h#."+host+"/ p web", ","), "configuration-snippet="+times(40, "rewrite ^/old#$ /new permanent;", "\n"))
	}, "h17.#/"},
	{"conditions", ingressNginx, func(c *cluster, host string) {
		c.ingress(times(18, host+"/p# p web", ","), "configuration-snippet="+times(36, "if ($http_x = v#) { return 403; }", "\n"))
	}, "#/p17"},
	{"blocks", ingressNginx, func(c *cluster, host string) {
		c.ingress(times(17, "h#."+host+"/ p web", ","), "server-snippet="+times(40, "location /b# { return 403; }", "\n"))
	}, "h16.#/"},
	{"hosts without paths", ingressNginx, func(c *cluster, host string) {
		c.ingress("default web")
		last := &c.objects[len(c.objects)-1]
		*last = strings.Replace(*last, `"rules":[]`, `"rules":[`+times(154, `{"host":"h#.`+host+`"}`, ",")+`]`, 1)
	}, "h153.#/"},
	{"aliases of haproxy-ingress", community, func(c *cluster, host string) {
		c.ingress(times(10, host+"/p# p web", ","), "server-alias="+times(64, "a#."+host, ","))
	}, "a63.#/p9"},
	{"aliases of Kong", kongProxy, func(c *cluster, host string) {
		c.ingress(times(21, host+"/p# p web", ","), "host-aliases="+times(32, "a#."+host, ","))
	}, "a31.#/p20"},
	{"hostnames", cluster{}, func(c *cluster, host string) {
		matches := times(21, `{"path":{"value":"/p#"}}`, ",")
		c.custom("HTTPRoute", host, `"hostnames":[`+times(16, `"h#.`+host+`"`, ",")+`],"rules":[{"matches":[`+matches+`],`+toWeb+`}]`)
	}, "h15.#/p20"},
	{"includes", cluster{}, func(c *cluster, host string) {
		includes := times(33, `{"name":"`+host+`-leaf","conditions":[{"prefix":"/i#"}]}`, ",")
		c.custom("HTTPProxy", host, `"virtualhost":{"fqdn":"`+host+`"},"includes":[`+includes+`]`)
		c.custom("HTTPProxy", host+"-leaf", `"routes":[`+times(24, `{"conditions":[{"prefix":"/p#"}],"services":[{"name":"web","port":80}]}`, ",")+`]`)
	}, "#/i32/p23"},
}

// A history collects objects of any dialect, each newer than the one before.
type history struct{ objects []string }

func (h *history) add(namespace string, of cluster, add func(*cluster)) {
	add(&of)
	for _, text := range of.objects {
		var o object
		_ = json.Unmarshal([]byte(text), &o) // a cluster writes valid JSON
		metadata := o["metadata"].(object)
		if o["kind"] == "Ingress" {
			metadata["name"] = fmt.Sprint("n", 9999-len(h.objects)) // names must not decide
		}
		metadata["namespace"], metadata["creationTimestamp"] = namespace, time.Unix(int64(len(h.objects)+1), 0).UTC().Format(time.RFC3339)
		text, _ := json.Marshal(o)
		h.objects = append(h.objects, string(text))
	}
}

func (h *history) multiply(namespace string, m multiplier, host string) {
	h.add(namespace, m.of, func(c *cluster) { m.add(c, host) })
}

func (h *history) load(t *testing.T, budget int) (*site.Site, []ingress.Problem) {
	return (&cluster{objects: h.objects}).load(t, budget)
}

func (m multiplier) isServed(s *site.Site, host string) bool {
	return decide(s, "http://"+strings.ReplaceAll(m.last, "#", host)) == "web"
}

// overBudget returns the objects that have an error which names the option.
func overBudget(problems []ingress.Problem) (objects []ingress.Source) {
	for _, p := range problems {
		named := p.Remedy != nil && slices.Contains(p.Remedy.Options, ingress.OptionRouteBudget)
		ofBudget := slices.Contains([]ingress.Code{ingress.CodeExpansion, gateway.CodeLimit, contour.CodeLimit}, p.Code)
		if named && ofBudget && p.Severity == ingress.Error && !slices.Contains(objects, p.Source.Object()) {
			objects = append(objects, p.Source.Object())
		}
	}
	return objects
}

// The translation takes dialects and kinds in a fixed order, which must not decide.
func TestHeavyOldestObjectOfANamespaceComesFirst(t *testing.T) {
	optin.Heavy.Require(t)
	testsize.SkipRace(t)
	for _, older := range multipliers {
		for _, newer := range multipliers {
			var h history
			h.multiply("shop", older, "older")
			h.multiply("shop", newer, "newer")
			h.add("shop", ingressNginx, func(c *cluster) { c.ingress("plain/ p web,tls plain", "server-alias=www.plain") })
			s, problems := h.load(t, 800)
			name := older.name + ", then " + newer.name
			assert.True(t, older.isServed(s, "older"), name)
			assert.False(t, newer.isServed(s, "newer"), name)
			assert.Len(t, overBudget(problems), 1, name)
			assert.Equal(t, "web", decide(s, "https://www.plain/"), "an ordinary Ingress needs no budget: %s", name)
		}
	}
}

func TestOptionRaisesOrLiftsTheBudget(t *testing.T) {
	for _, m := range multipliers {
		var h history
		h.multiply("shop", m, "older")
		h.multiply("shop", m, "newer")
		for _, budget := range []int{1600, 0, -1} {
			s, problems := h.load(t, budget)
			assert.True(t, m.isServed(s, "newer"), "%s within %d", m.name, budget)
			assert.Empty(t, overBudget(problems), m.name)
		}
	}
}

func TestDispatcherHasTheBudgetToo(t *testing.T) {
	var h history
	h.multiply("shop", multipliers[7], "older")
	h.multiply("shop", multipliers[0], "newer")
	dispatcher, err := ingress.NewDispatcher(dialects.All(nil)...)
	require.NoError(t, err)
	ingresses := read(t, h.objects...).Ingresses()
	assert.Equal(t, []ingress.Source{ingresses[1].Source()}, overBudget(dispatcher.Dispatch(ingresses, &ingress.Cluster{RouteBudget: 800}).Problems))
	assert.Empty(t, overBudget(dispatcher.Dispatch(ingresses, nil).Problems))
}

func TestSecondRoundReportsEachHostOnce(t *testing.T) {
	var h history
	h.multiply("shop", multipliers[7], "older")
	h.multiply("shop", multipliers[0], "newer")
	var names []string
	dialects.Load(read(t, h.objects...), nil, &dialects.Options{RouteBudget: 800, OnNginxHost: func(h nginx.Host) { names = append(names, h.Name) }})
	assert.Equal(t, 1, strings.Count(" "+strings.Join(names, "  ")+" ", " newer "))
}

func routesOf(s *site.Site, namespace string) (list []string) {
	for r := range s.Routes() {
		if r.Entry.Source.Namespace == namespace {
			text, _ := json.Marshal(r.Entry)
			list = append(list, string(text))
		}
	}
	return list
}

func TestHeavyOtherNamespacesDoNotDependOnTheBudget(t *testing.T) {
	optin.Heavy.Require(t)
	testsize.SkipRace(t)
	load := func(flood int, victim multiplier) []string {
		var h history
		for i := range flood {
			for j, m := range multipliers {
				h.multiply("tenant", m, fmt.Sprintf("t%d-%d", i, j))
			}
		}
		h.objects = append(h.objects, make([]string, 100-len(h.objects))...) // so that the others keep their names
		h.add("tenant", ingressNginx, func(c *cluster) {
			c.ingress("shared/ p web", "server-alias="+aliases(20), "server-snippet="+times(10, "location /b# { return 403; }", "\n"))
		})
		h.add("shop", ingressNginx, func(c *cluster) { c.ingress(times(10, "shared/p# p web", ",")) })
		h.multiply("shop", victim, "own")
		s, _ := h.load(t, 1000)
		assert.True(t, victim.isServed(s, "own"), victim.name)
		assert.Equal(t, "web", decide(s, "http://a19.example/p9"), victim.name)
		return routesOf(s, "shop")
	}
	for _, victim := range multipliers {
		assert.Equal(t, load(0, victim), load(2, victim), victim.name)
	}
}

// Either side of a shared host may be the one that multiplies too much.
func TestSharedHostsUseUpNobodysBudget(t *testing.T) {
	snippet := "server-snippet=" + times(50, "if ($http_x = v#) { rewrite ^ /x# break; }", "\n")
	for _, annotation := range []string{"server-alias=" + aliases(50), snippet} {
		var h history
		h.add("platform", ingressNginx, func(c *cluster) { c.ingress("shared/ p other", annotation) })
		for i := range 20 {
			h.add("tenant", ingressNginx, func(c *cluster) { c.ingress(times(4, fmt.Sprintf("shared/t%d-# p app", i), ",")) })
		}
		h.add("shop", ingressNginx, func(c *cluster) { c.ingress(times(4, "shared/p# p web", ",")) })
		for _, namespace := range []string{"platform", "tenant", "shop"} {
			h.multiply(namespace, multipliers[0], namespace)
		}
		s, problems := h.load(t, 1000)
		for _, namespace := range []string{"platform", "tenant", "shop"} {
			assert.True(t, multipliers[0].isServed(s, namespace), namespace)
		}
		assert.Equal(t, "web", decide(s, "http://shared/p3"))
		require.NotEmpty(t, overBudget(problems))
		for _, source := range overBudget(problems) {
			assert.Equal(t, "tenant", source.Namespace)
		}
	}
}

func TestOneNamespaceCannotMultiplyAllOthers(t *testing.T) {
	var h history
	for i := range 50 {
		host := fmt.Sprint("shop", i)
		h.add(host, ingressNginx, func(c *cluster) { c.ingress(times(4, host+"/p# p web", ",")) })
		h.add("tenant", ingressNginx, func(c *cluster) { c.ingress(host+"/t p app", "server-alias="+times(100, "a#."+host, ",")) })
	}
	s, _ := h.load(t, 1000)
	assert.Less(t, len(slices.Collect(s.Routes())), 2*1000+50*5*5)
	assert.Equal(t, "web", decide(s, "http://shop49/p3"))
}

// The hosts of haproxy-ingress get copies of the paths without a host, whichever namespace has those.
func TestFallbackOfAHostDoesNotDependOnOtherNamespaces(t *testing.T) {
	var h history
	h.add("tenant", community, func(c *cluster) {
		c.ingress(times(100, "/t# p app", ","))
		c.ingress(times(100, "h#.tenant/x p app", ","))
	})
	h.add("shop", community, func(c *cluster) { c.ingress("*.shop/api p web,www.shop/home p other") })
	s, problems := h.load(t, 100)
	assert.Equal(t, "web", decide(s, "http://www.shop/api"))
	assert.Less(t, len(routesOf(s, "tenant")), 200+16*100+2*100)
	require.NotEmpty(t, overBudget(problems))
	for _, source := range overBudget(problems) {
		assert.Equal(t, "tenant", source.Namespace)
	}
}

func TestGuestOnAHostDoesNotCostItsOwnerTheBlocks(t *testing.T) {
	blocks := multipliers[4]
	var h history
	h.multiply("shop", blocks, "own")
	h.add("tenant", ingressNginx, func(c *cluster) { c.ingress(times(17, "h#.own/guest p app", ",")) })
	s, problems := h.load(t, 800)
	assert.Empty(t, overBudget(problems))
	assert.True(t, blocks.isServed(s, "own"))
}

// Each kind of repetition takes less than half of the budget, and all together take more than the whole.
func TestOldestObjectIsHeldToTheBudget(t *testing.T) {
	var h history
	h.add("shop", ingressNginx, func(c *cluster) {
		c.ingress(times(20, "h#.big/ p web", ","), "server-snippet="+times(20, "location /b# { return 403; }", "\n"),
			"configuration-snippet="+times(24, "rewrite ^/old#$ /new permanent;", "\n"), "server-alias="+aliases(10))
	})
	s, problems := h.load(t, 1000)
	assert.Len(t, overBudget(problems), 1)
	assert.NotEqual(t, "web", decide(s, "http://a9.example/"))

	s, problems = h.load(t, 4000)
	assert.Empty(t, overBudget(problems), "a larger budget helps")
	assert.Equal(t, "web", decide(s, "http://h19.big/"))
	assert.Equal(t, "web", decide(s, "http://a9.example/"))
}

func TestAliasesEarnNoCreditForFallingBack(t *testing.T) {
	c := community
	c.ingress(times(100, "h#/p p web", ",")+","+times(50, "/w# p web", ","), "server-alias="+aliases(4))
	_, problems := c.load(t, 300)
	assert.Len(t, overBudget(problems), 1)

	s, problems := c.load(t, -1)
	assert.Empty(t, overBudget(problems))
	assert.Equal(t, "web", decide(s, "http://h99/w49"))
}

func TestRoutesWithoutAListenerUseUpNothing(t *testing.T) {
	var h history
	h.add("shop", cluster{}, func(c *cluster) {
		c.gateway("g", 1)
		for i := range 3 {
			c.custom("HTTPRoute", fmt.Sprint("stray", i), fullRoute(`{"name":"gone"}`, toWeb))
		}
		c.custom("HTTPRoute", "served", fullRoute(`{"name":"g"}`, toWeb))
	})
	s, problems := h.load(t, 2000)
	assert.Empty(t, overBudget(problems))
	assert.Equal(t, "web", decide(s, "http://h15.shop.example/q63"))
}

// Without the budget each of these multiplies one path, or makes a second route for each alias.
func TestFloodsStayNearTheBudget(t *testing.T) {
	for name, m := range map[string]multiplier{
		"redirects of one path": {of: ingressNginx, add: func(c *cluster, host string) {
			c.ingress(host+"/ p web", "configuration-snippet="+times(90, "rewrite ^/old#$ /new permanent;", "\n"))
		}},
		"redirects to https of Kong": {of: kongProxy, add: func(c *cluster, host string) {
			c.ingress(times(5, host+"/p# p web", ","), "host-aliases="+times(32, "a#."+host, ","), "protocols=https", "https-redirect-status-code=308")
		}},
	} {
		const objects, allowance = 100, 20
		assert.Less(t, len(slices.Collect(m.flood(t, objects)().Routes())), 3000+objects*allowance, name)
	}
}

func (m multiplier) flood(t *testing.T, objects int) func() *site.Site {
	var h history
	for i := range objects {
		h.multiply("tenant", m, fmt.Sprint("t", i))
	}
	set := read(t, h.objects...)
	return func() *site.Site {
		s, _ := dialects.Load(set, nil, &dialects.Options{Mode: ingress.Compat, Enforce: admitAll, RouteBudget: 3000})
		return s
	}
}

// Five objects fill the budget. If all were served, fifty would keep ten times as much.
func TestHeavyTenTimesTheObjectsKeepLittleMore(t *testing.T) {
	optin.Heavy.Require(t)
	testsize.SkipRace(t)
	kept := func(load func() *site.Site) int64 {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		s := load()
		runtime.GC()
		runtime.ReadMemStats(&after)
		runtime.KeepAlive(s)
		runtime.KeepAlive(load)
		return int64(after.HeapAlloc) - int64(before.HeapAlloc)
	}
	for _, m := range multipliers {
		few, many := kept(m.flood(t, 5)), kept(m.flood(t, 50))
		assert.Less(t, many, 3*few, m.name)
	}
}

func TestTenTimesTheObjectsTakeLittleMoreWork(t *testing.T) {
	counter := cost.NewCounter(t)
	for _, m := range multipliers {
		counter.Growth(m.name, 5, 50, 4, func(n int) func() {
			load := m.flood(t, n)
			return func() { load() }
		})
	}
}

// These need the default budget, and nothing else of their namespace draws on it.
func TestHeavyLargeObjectsFitTheDefaultBudget(t *testing.T) {
	optin.Heavy.Require(t)
	testsize.SkipRace(t)
	redirects := func(n int) string {
		return "configuration-snippet=" + times(n, "rewrite ^/old#$ /new permanent;", "\n")
	}
	for request, set := range map[string]func(c *cluster){
		"http://h299.shop.example/": func(c *cluster) { c.ingress(hosts(300), redirects(40)) },
		"https://a99.example/p51":   func(c *cluster) { c.ingress(paths(52)+",tls shop.example *.example", "server-alias="+aliases(100)) },
		"http://h699.shop.example/": func(c *cluster) {
			c.ingress(times(20, "*.shop.example/p# p web", ","), officeGuard)
			c.ingress(hosts(700))
		},
	} {
		c := ingressNginx
		set(&c)
		s, problems := c.load(t, 0)
		assert.Empty(t, slices.DeleteFunc(problems, func(p ingress.Problem) bool { return p.Severity != ingress.Error }), request)
		assert.Equal(t, "web", decide(s, request))
	}
}
