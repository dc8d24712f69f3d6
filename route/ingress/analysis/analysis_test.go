package analysis_test

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

type entry = ingress.Entry

// siteOf builds a Site from the entries. An entry without backends gets the backend "s".
func siteOf(tb testing.TB, entries ...entry) *site.Site {
	entries = slices.Clone(entries)
	for i := range entries {
		if entries[i].Backends == nil {
			entries[i].Backends = []ingress.Backend{backend("s", 1)}
		}
	}
	// The Site is left unprotected, so that the analysis has ways around its guards to find.
	s, problems := site.New(entries, &site.Options{Cluster: &ingress.Cluster{DeferProtection: true}})
	for _, p := range problems {
		require.NotEqual(tb, ingress.Error, p.Severity, p)
	}
	return s
}

func rulesOf(actions ...rewrite.Action) (rules []rewrite.Rule) {
	for _, a := range actions {
		rules = append(rules, rewrite.Rule{Action: a})
	}
	return rules
}

// summary returns the What of the first difference, or the verdict if there is none. It returns
// "reverse mapping" only if nothing else differs, since most changes to a rewrite change that too.
func summary(r analysis.Report[analysis.Difference]) string {
	for _, d := range r.Found {
		if d.What != ingress.SettingReverseMapping || len(r.Found) == 1 {
			return d.What
		}
	}
	return r.Verdict.String()
}

func TestCompare(t *testing.T) {
	api := route.Pattern{Host: "h", Path: "/api"}
	does := func(actions ...rewrite.Action) entry { return entry{Pattern: api, Rules: rulesOf(actions...)} }
	redirects := func(r ingress.Redirect) entry { return entry{Pattern: api, Redirect: &r} }
	cors := func(c ingress.CORS, origins ...string) entry {
		c.AllowOrigins, c.PreflightStatus = origins, 204
		return entry{CORS: &c}
	}
	header := func(name string, test route.Test, value string) entry {
		return entry{When: route.Conditions{Headers: []route.Condition{{Name: name, Test: test, Value: value}}}}
	}
	cookie := entry{When: route.Conditions{Cookies: []route.Condition{{Name: "beta", Value: "1"}}}}
	closed := func(value, service string) entry {
		e := entry{Policies: guard(value), Backends: []ingress.Backend{backend(service, 1)}}
		e.Close("test")
		return e
	}
	port := func(name string) entry {
		b := backend("s", 1)
		b.Service.PortName = name
		return entry{Backends: []ingress.Backend{b}}
	}
	post := rewrite.RewriteURL("/api/post?p={id}&v=a+b", "/posts/{id}")
	early := entry{Rules: []rewrite.Rule{{Hook: rewrite.BeforeLocation, Action: rewrite.SetPath("/")}}}
	for name, c := range map[string]struct {
		a, b entry
		want string
	}{
		"rules that agree on the route's paths are equal": {
			does(rewrite.TrimPathPrefix("/api")), does(rewrite.StripPathSegments(1)), "proved",
		},
		"a capture, which keeps its escapes, differs from literal text": {
			does(rewrite.RewritePath("^/(api)", "/$1")), does(rewrite.SetPath("/api")), "path",
		},
		"a prefix rule and an equal regex differ in reverse mapping": {
			does(rewrite.TrimPathPrefix("/api")), does(rewrite.RewritePath("^/api(/.*|)$", "$1")), "reverse mapping",
		},
		"equal regexes that reorder their captures are equal": {
			does(rewrite.RewritePath(`/(\d+)/(\w+)$`, "/$2/$1")), does(rewrite.RewritePath(`/([0-9]+)/(\w\w*)$`, "/$2/$1")), "proved",
		},
		"swapping two captures changes the path": {
			does(rewrite.RewritePath(`/(\d)/(\d)$`, "/$2/$1")), does(rewrite.RewritePath(`/(\d)/(\d)$`, "/$1/$2")), "path",
		},
		"a capture in a loop is undecided": {
			does(rewrite.RewritePath(`(\d)+`, "/$1")), does(rewrite.RewritePath(`\d*(\d)`, "/$1")), "undecided",
		},
		"different query rules with the same effect are equal": {
			does(rewrite.DeleteQuery("a"), rewrite.SetQuery("b", "1")), does(rewrite.DeleteQuery("b", "a"), rewrite.AddQuery("b", "1")), "proved",
		},
		"deleting one more parameter changes the query": {
			does(rewrite.DeleteQuery("a", "b")), does(rewrite.DeleteQuery("a")), "query",
		},
		"SetHost and SetHostname differ for a host with a port": {
			does(rewrite.SetHost("x")), does(rewrite.SetHostname("x")), "host",
		},
		"BeforeLocation rules are undecided even if they are the same": {
			early, early, "undecided",
		},

		"a rule that never matches before a URL template changes nothing": {
			does(post), does(rewrite.TrimPathPrefix("/other"), post), "proved",
		},
		"a URL template without host and query is mapped back unlike a path template": {
			does(rewrite.RewriteURL("/api/{x}", "/{x}")), does(rewrite.RewritePathTemplate("/api/{y}", "/{y}")), "undecided",
		},
		"renaming a variable of a URL template changes nothing": {
			does(post), does(rewrite.RewriteURL("/api/post?p={n}&v=a+b", "/posts/{n}")), "proved",
		},
		"removing a URL template changes the path": {
			does(post), does(), "path",
		},
		"a URL template and a path template that set a parameter differ": {
			does(rewrite.RewriteURL("/api/{x}", "/?u={x}")), does(rewrite.RewritePathTemplate("/api/{x}", "/?u={x}")), "query",
		},
		"removing LowerPath changes the path": {
			does(rewrite.LowerPath()), does(), "path",
		},
		"DefaultQuery differs from SetQuery": {
			does(rewrite.DefaultQuery("a", "1")), does(rewrite.SetQuery("a", "1")), "query",
		},
		"deleting parameters by prefix differs from deleting one name": {
			does(rewrite.DeleteQueryPrefix("utm")), does(rewrite.DeleteQuery("utm")), "query",
		},
		"deletions that a shorter prefix covers change nothing": {
			does(rewrite.DeleteQueryPrefix("utm", "utm_"), rewrite.DeleteQuery("utm_id")), does(rewrite.DeleteQueryPrefix("utm")), "proved",
		},
		"renaming a parameter before or after its deletion differs": {
			does(rewrite.RenameQuery("utm_id", "id"), rewrite.DeleteQueryPrefix("utm")), does(rewrite.DeleteQueryPrefix("utm"), rewrite.RenameQuery("utm_id", "id")), "query",
		},

		"a fixed Location equals rules that build the same URL": {
			redirects(ingress.Redirect{Location: "https://n/a"}),
			redirects(ingress.Redirect{Rules: rulesOf(rewrite.SetScheme("https"), rewrite.SetHost("n"), rewrite.RewritePath(".", "/a?"))}), "proved",
		},
		"two ways to write one redirect pattern are equal": {
			redirects(ingress.Redirect{Pattern: `^https?://h/(.*)`, Template: "https://n/$1"}),
			redirects(ingress.Redirect{Pattern: `^(http|https)://h/(?P<rest>.*)$`, Template: "https://n/${rest}"}), "proved",
		},
		"a narrower redirect pattern changes the status": {
			redirects(ingress.Redirect{Pattern: `.*/(\d+)$`, Template: "/$1"}), redirects(ingress.Redirect{Pattern: `.*/(\d{1,9})$`, Template: "/$1"}), "status",
		},
		"another redirect status for POST is found": {
			redirects(ingress.Redirect{Location: "/", StatusOther: 307}), redirects(ingress.Redirect{Location: "/"}), "status",
		},
		"allowing more hosts for a redirect from the query changes the status": {
			redirects(ingress.Redirect{FromQuery: "to", Hosts: []string{"*.n"}}), redirects(ingress.Redirect{FromQuery: "to"}), "status",
		},

		"two ways to write one CORS policy are equal": {
			cors(ingress.CORS{AllowMethods: "PUT, GET"}, "https://a", "https://b:443"),
			cors(ingress.CORS{AllowMethods: "GET,PUT", AllowOriginPatterns: []string{"^https://[ab]$"}}), "proved",
		},
		"limiting a wildcard origin to one label changes CORS": {
			cors(ingress.CORS{}, "https://*.a"), cors(ingress.CORS{SingleLabel: true}, "https://*.a"), "CORS",
		},
		"allowing all methods differs from allowing PUT": {
			cors(ingress.CORS{AllowMethods: "*"}, "*"), cors(ingress.CORS{AllowMethods: "PUT"}, "*"), "CORS",
		},

		"a cookie condition equals an exact regex on the Cookie header": {
			cookie, header("Cookie", route.Matches, `(.*; ?)?beta=1(;.*)?`), "proved",
		},
		"a regex that also matches longer cookie names differs": {
			cookie, header("Cookie", route.Matches, `.*beta=1(;.*)?`), "status",
		},
		"(?i)k differs from [kK], because it matches the Kelvin sign": {
			header("X", route.Matches, "(?i)k"), header("X", route.Matches, "[kK]"), "status",
		},
		"conditions on different non-ASCII letters differ": {
			header("X", route.Equals, "ü"), header("X", route.Equals, "ö"), "status",
		},
		"two ways to test for a non-ASCII letter are undecided": {
			header("X", route.Equals, "ü"), header("X", route.Matches, "ü"), "undecided",
		},
		"the guards of closed routes are compared": {
			closed("a", "s"), closed("b", "s"), "policy",
		},
		"the backends of closed routes with guards are compared": {
			closed("a", "s"), closed("a", "t"), "backends",
		},
		"ports with the same number and different names differ": {
			port("http"), port("metrics"), "backends",
		},
	} {
		a, b := siteOf(t, c.a), siteOf(t, c.b)
		assert.Equal(t, c.want, summary(analysis.Compare(a, b, nil)), name)
		assert.Equal(t, c.want, summary(analysis.Compare(b, a, nil)), name)
	}
}

func TestBypasses(t *testing.T) {
	admin := entry{Pattern: route.Pattern{Host: "h", Path: "/admin"}, When: route.Conditions{Methods: []string{"POST"}}, Policies: guard("a")}
	same, public := route.Pattern{Host: "h"}, route.Pattern{Host: "h", Path: "/pub"}
	elsewhere, canary := []ingress.Backend{backend("t", 1)}, backend("t", 1)
	canary.Fallback = new(backend("s", 1))
	for name, c := range map[string]struct {
		open entry
		want string
	}{
		"an open route for the other paths of the host is no bypass": {
			entry{Pattern: same}, "proved",
		},
		"an open route to another Service is no bypass": {
			entry{Backends: elsewhere}, "proved",
		},
		"a route with a different guard is no bypass": {
			entry{Policies: guard("b")}, "proved",
		},
		"a rewrite to a prefix outside /admin is no bypass": {
			entry{Pattern: public, Rules: rulesOf(rewrite.ReplacePathPrefix("/pub", "/static"))}, "proved",
		},
		"an open route for other hosts is a bypass": {
			entry{}, "POST http://other.example/admin",
		},
		"a rewrite that deletes text from the path is a bypass": {
			entry{Pattern: same, Rules: rulesOf(rewrite.ReplacePathRegex("^/v1|-old$", ""))}, "POST http://h/v1admin",
		},
		"a fallback to the guarded Service is a bypass": {
			entry{Backends: []ingress.Backend{canary}}, "POST http://other.example/admin",
		},
		"a mirror to the guarded Service is a bypass": {
			entry{Backends: elsewhere, Mirrors: []ingress.Mirror{{Backend: backend("s", 1), Percent: 1}}}, "POST http://other.example/admin",
		},
		"reordered captures that can form /admin are a bypass": {
			entry{Pattern: public, Rules: rulesOf(rewrite.RewritePath("^/pub/([^/]+)/(.+)", "/$2/$1"))}, "POST http://h/pub/x/admin",
		},
		"reordered captures under another prefix are no bypass": {
			entry{Pattern: public, Rules: rulesOf(rewrite.RewritePath("^/pub/([^/]+)/(.+)", "/u/$2/$1"))}, "proved",
		},
		"a capture in a loop is undecided": {
			entry{Pattern: public, Rules: rulesOf(rewrite.RewritePath("^/pub(/[a-z]+)+", "$1"))}, "undecided",
		},
	} {
		report := analysis.Bypasses(siteOf(t, admin, c.open), nil)
		got := report.Verdict.String()
		if report.Found != nil {
			got = report.Found[0].OpenRequest.String()
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestNilSwitchedAndSlashMergingSitesGetTheRightVerdict(t *testing.T) {
	s := siteOf(t, entry{})
	require.Equal(t, "proved", summary(analysis.Compare(nil, new(site.Site), nil)))
	require.Equal(t, "status", summary(analysis.Compare(nil, s, nil)))
	require.Equal(t, "proved", summary(analysis.ComparePrograms(nil, new(rewrite.Program), nil)))
	require.Equal(t, analysis.Proved, analysis.Unreachable(nil, nil).Verdict)
	require.Equal(t, analysis.Proved, analysis.Bypasses(nil, nil).Verdict)

	chosen := site.Switch(func(site.Request) int { return 0 }, s)
	require.Equal(t, "undecided", summary(analysis.Compare(s, chosen, nil)))
	require.Equal(t, "proved", summary(analysis.Compare(s, chosen.Declare(), nil)))

	merging := func(path string) *site.Site {
		e := entry{Pattern: route.Pattern{Path: path, Type: route.Regex}, Backends: []ingress.Backend{backend("s", 1)}}
		s, _ := site.New([]entry{e}, &site.Options{Input: &rewrite.Input{MergeSlashes: true}})
		return s
	}
	require.Equal(t, "path", summary(analysis.Compare(s, merging("/"), nil)))
	require.Equal(t, "proved", summary(analysis.Compare(merging("/+a"), merging("/a"), nil)))
}

func TestURLsOnlyAndIgnoreExcuseASetting(t *testing.T) {
	a, b := siteOf(t, entry{}), siteOf(t, entry{MaxBodySize: 1, Defaults: []string{"body limit"}})
	require.Equal(t, "body limit", summary(analysis.Compare(a, b, nil)))
	require.Equal(t, "proved", summary(analysis.Compare(a, b, &analysis.Options{URLsOnly: true})))
	require.Equal(t, "proved", summary(analysis.Compare(a, b, &analysis.Options{Ignore: func(s ingress.Setting, _, _ *site.Route) bool { return s.Default }})))
}

// No budget, however small, may turn a difference into a proof.
func TestSmallBudgetsGiveNoFalseProof(t *testing.T) {
	rules := func(expr string) []rewrite.Rule { return rulesOf(rewrite.RewritePath(expr, "/$1")) }
	a, b := rules(`^/a/(\d+)`), rules(`^/a/(\d{1,5})`)
	open := siteOf(t, entry{Pattern: route.Pattern{Path: "/12"}, Policies: guard("")}, entry{Pattern: route.Pattern{Path: "/a"}, Rules: a})
	for steps := 1; steps < 50_000; steps += 1 + steps/8 {
		opts := &analysis.Options{MaxSteps: steps}
		require.NotEqual(t, analysis.Proved, analysis.Compare(siteOf(t, entry{Rules: a}), siteOf(t, entry{Rules: b}), opts).Verdict, steps)
		require.NotEqual(t, analysis.Proved, analysis.ComparePrograms(rewrite.MustCompile(a, nil), rewrite.MustCompile(b, nil), opts).Verdict, steps)
		require.NotEqual(t, analysis.Proved, analysis.Bypasses(open, opts).Verdict, steps)
		require.Empty(t, analysis.Unreachable(open, opts).Found, steps)
	}
}

// explosive returns a Site with the simple host "plain", and the host "hard", whose 30 regular
// expressions can match in exponentially many combinations.
func explosive(tb testing.TB) *site.Site {
	entries := []entry{{Pattern: route.Pattern{Host: "plain"}}}
	for i := range 30 {
		entries = append(entries, entry{Pattern: route.Pattern{Host: "hard", Path: fmt.Sprintf("/.*/w%d/", i), Type: route.Regex}})
	}
	return siteOf(tb, entries...)
}

func TestTooComplexHostLeavesOnlyItselfUndecided(t *testing.T) {
	report := analysis.Compare(explosive(t), explosive(t), &analysis.Options{MaxSteps: 100_000})
	require.Equal(t, analysis.Undecided, report.Verdict)
	require.Len(t, report.Gaps, 1)
	require.Equal(t, "hard", report.Gaps[0].Host)
	require.Len(t, report.Gaps[0].Routes, 60)
}

func TestHeavyManyTooComplexHostsCostLittleMoreThanAFew(t *testing.T) {
	optin.Heavy.Require(t)
	allocations := func(hosts int) float64 {
		entries := []entry{{Pattern: route.Pattern{Host: "plain"}, Rules: rulesOf(rewrite.TrimPathPrefix("/a"))}}
		for i := range 16 * hosts {
			entries = append(entries, entry{Pattern: route.Pattern{Host: "h" + strconv.Itoa(i/16), Path: fmt.Sprintf("/.*/w%d/", i), Type: route.Regex}})
		}
		s := siteOf(t, entries...)
		return testing.AllocsPerRun(1, func() {
			require.Len(t, analysis.Unreachable(s, &analysis.Options{MaxSteps: 400_000}).Gaps, hosts)
		})
	}
	require.Less(t, allocations(30), 1.5*allocations(6))
}

func TestHundredHeaderConditionsAreDecided(t *testing.T) {
	var entries []entry
	for i := range 100 {
		entries = append(entries, entry{When: route.Conditions{Headers: []route.Condition{{Name: "X-" + strconv.Itoa(i), Value: "1"}}}})
	}
	require.Equal(t, "proved", summary(analysis.Compare(siteOf(t, entries...), siteOf(t, entries...), nil)))
}

// cluster returns n routes with different paths, spread over some hosts.
func cluster(tb testing.TB, n, hosts int) *site.Site {
	entries := make([]entry, n)
	for i := range entries {
		path := "/app" + strconv.Itoa(i)
		entries[i] = entry{Pattern: route.Pattern{Host: "h" + strconv.Itoa(i%hosts), Path: path}, Rules: rulesOf(rewrite.TrimPathPrefix(path))}
	}
	return siteOf(tb, entries...)
}

func TestCompareAllocatesLinearlyInTheRoutes(t *testing.T) {
	for _, hosts := range []int{1, 1000} {
		allocations := func(n int) float64 {
			a, b := cluster(t, n, hosts), cluster(t, n, hosts)
			return testing.AllocsPerRun(1, func() { require.Equal(t, "proved", summary(analysis.Compare(a, b, nil))) })
		}
		require.Less(t, allocations(800), 4.5*allocations(200))
	}
}

func BenchmarkCompare(b *testing.B) {
	for name, s := range map[string]*site.Site{"1000 hosts": cluster(b, 1000, 1000), "1000 paths": cluster(b, 1000, 1), "explosion": explosive(b)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				analysis.Compare(s, s, nil)
			}
		})
	}
}

// The generated tests protect the proofs only for the actions that they use.
func TestEveryActionIsGenerated(t *testing.T) {
	for _, op := range everyop.All() {
		generated := slices.ContainsFunc(actions, func(a rewrite.Action) bool { return a.Op() == op })
		require.True(t, generated || op == rewrite.OpLast, "add %v to actions, and translate it in package rewrite", op)
	}
}

// Changing any field of an Entry must change its Settings, which Compare compares as text. The
// exceptions are listed in known. A new field fails this test until it is in one or the other.
func TestEveryFieldIsCompared(t *testing.T) {
	known := strings.Fields(`.Source .Role .Defaults .Closed .Policies .Rules .Pattern.Host .Pattern.Path .Pattern.Type .Pattern.Priority
		.When.Scheme .When.Methods .When.Headers .When.Cookies .When.Query
		.Redirect.Status .Redirect.StatusOther .Redirect.Rules .Redirect.ListenerPort .Redirect.Location .Redirect.FromQuery
		.Redirect.Hosts .Redirect.Pattern .Redirect.Template .Redirect.OnlyGET
		.Backends.Service .Backends.Upstream .Backends.Scheme .Backends.Weight .Backends.Invalid .Backends.InvalidStatus
		.Backends.AwaitsEnforcers .Backends.Rules .Backends.Defaults .Backends.Protocol`)
	var e entry
	settings := func() string {
		text := fmt.Sprint(e.Settings())
		for _, b := range e.Backends {
			text += fmt.Sprint(b.Settings())
		}
		return text
	}
	var check func(name string, v reflect.Value)
	check = func(name string, v reflect.Value) {
		before := settings()
		switch kind := v.Kind(); {
		case slices.Contains(known, name), strings.HasSuffix(name, "Origin"):
			return
		case v.Type() == reflect.TypeFor[ingress.Backend]() && name != ".Backends":
			check(name, v.FieldByName("Upstream"))
			return
		case kind == reflect.Struct:
			for field, value := range v.Fields() {
				check(name+"."+field.Name, value)
			}
			return
		case kind == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			check(name, v.Elem())
			return
		case kind == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			check(name, v.Index(0))
			return
		case kind == reflect.Bool:
			v.SetBool(true)
			defer v.SetBool(false)
		case kind == reflect.String:
			v.SetString("x")
		default:
			v.Set(reflect.ValueOf(2).Convert(v.Type()))
		}
		assert.NotEqual(t, before, settings(), "Entry%s is not compared: add it to Settings, or to the analysis", name)
	}
	check("", reflect.ValueOf(&e).Elem())
}

func TestCompareFollowsARequestToTheNextHost(t *testing.T) {
	// The host h reaches the route /b of all hosts only in the table that tries the next host.
	backends := []ingress.Backend{backend("s", 1)}
	entries := []entry{
		{Pattern: route.Pattern{Host: "h", Path: "/a"}, Backends: backends},
		{Pattern: route.Pattern{Path: "/b"}, Backends: backends},
	}
	fallsBack, problems := site.New(entries, &site.Options{Cluster: &ingress.Cluster{Table: &route.Options{TryNextHost: true}}})
	require.Empty(t, problems)

	report := analysis.Compare(siteOf(t, entries...), fallsBack, nil)
	require.Len(t, report.Found, 1)
	u := report.Found[0].Request.URL
	assert.Equal(t, "h/b", u.Host+u.Path)
}
