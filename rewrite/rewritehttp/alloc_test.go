package rewritehttp_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func rules(actions ...rewrite.Action) *rewrite.Program {
	var list []rewrite.Rule
	for _, a := range actions {
		list = append(list, rewrite.Rule{Action: a})
	}
	return rewrite.MustCompile(list, nil)
}

func TestAllocations(t *testing.T) {
	for _, c := range []struct {
		name, target string
		p            *rewrite.Program
		want         float64
	}{
		{"nothing to do", "/other", rules(rewrite.TrimPathPrefix("/api")), 0},
		{"trim", "/api/users?x=1", rules(rewrite.TrimPathPrefix("/api")), 0},
		{"trim before sub-delimiters", "/api/it's(1)", rules(rewrite.TrimPathPrefix("/api")), 0},
		{"set all", "/api?x=1", rules(rewrite.SetHost("a.example"), rewrite.SetPath("/x"), rewrite.DropQuery()), 0},
		// The decoded form of the rest is there already.
		{"trim before %2F", "/api/a%2Fb", rules(rewrite.TrimPathPrefix("/api")), 0},
		{"trim before UTF-8", "/api/caf%C3%A9", rules(rewrite.TrimPathPrefix("/api")), 0},
		{"set with escape", "/api", rules(rewrite.SetPath("/a%2Fb")), 1},
		{"join", "/users", rules(rewrite.AddPathPrefix("/v2")), 1},
		{"join with escape", "/a%2Fb", rules(rewrite.AddPathPrefix("/v2")), 2},
		{"join query", "/users?x=1", rules(rewrite.AddQuery("y", "2")), 1},
		{"join both", "/users?x=1", rules(rewrite.AddPathPrefix("/v2"), rewrite.AddQuery("y", "2")), 2},
		{"join both with escape", "/a%2Fb?x=1", rules(rewrite.AddPathPrefix("/v2"), rewrite.AddQuery("y", "2")), 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := read(t, "GET "+c.target)
			host, u := r.Host, *r.URL
			got := testing.AllocsPerRun(100, func() {
				r.Host, *r.URL = host, u
				if _, err := rewritehttp.Apply(c.p, rewrite.AfterLocation, r); err != nil {
					t.Fatal(err)
				}
			})
			if got != c.want {
				t.Errorf("%v allocations, want %v", got, c.want)
			}
		})
	}
}

// What With returned is the caller's own, and needs no second copy.
func TestAllocationsOfApplyAfterWith(t *testing.T) {
	p := rules(rewrite.DropQuery())
	r := read(t, "GET /a?x=1")
	u, err := rewritehttp.URL(r)
	if err != nil {
		t.Fatal(err)
	}
	r = rewritehttp.With(r, u)
	got := testing.AllocsPerRun(100, func() {
		r.URL.RawQuery = "x=1"
		if _, err := rewritehttp.Apply(p, rewrite.AfterLocation, r); err != nil || r.URL.RawQuery != "" {
			t.Fatal(r.URL, err)
		}
	})
	if got != 0 {
		t.Errorf("%v allocations, want 0", got)
	}
}

func TestAllocationsOfURLAndWith(t *testing.T) {
	for _, target := range []string{"/", "/a/b?x", "/a%2Fb", "/caf%C3%A9", "/a!", "http://other.example/a%20b"} {
		r := read(t, "GET "+target)
		if got := testing.AllocsPerRun(100, func() { rewritehttp.URL(r) }); got != 0 {
			t.Errorf("URL of %s: %v allocations, want 0", target, got)
		}
		u, err := rewritehttp.URL(r)
		if err != nil {
			t.Fatal(err)
		}
		if got := testing.AllocsPerRun(100, func() { rewritehttp.With(r, u) }); got != 2 {
			t.Errorf("With of %s: %v allocations, want 2", target, got)
		}
	}
}

func TestAllocationsOfRequest(t *testing.T) {
	r := read(t, "GET /")
	r.Header.Set("X-Tenant", "a")
	got := testing.AllocsPerRun(100, func() {
		var q interface {
			Method() string
			Header(string) (string, bool)
		} = rewritehttp.Of(r)
		if v, ok := q.Header("X-Tenant"); v != "a" || !ok || q.Method() != http.MethodGet {
			t.Fatal(v, ok)
		}
	})
	if got != 0 {
		t.Errorf("%v allocations, want 0", got)
	}
}

func TestAllocationsOfRewriteAndMapHeader(t *testing.T) {
	p, r := rules(rewrite.TrimPathPrefix("/api")), read(t, "GET /api/a%2Fb?x=1")
	u, header := *r.URL, http.Header{"Content-Type": {"text/plain"}}
	got := testing.AllocsPerRun(100, func() {
		*r.URL = u
		change, err := rewritehttp.Rewrite(p, rewrite.AfterLocation, nil, r)
		if err != nil || r.URL.RawPath != "/a%2Fb" {
			t.Fatal(r.URL, err)
		}
		rewritehttp.MapHeader(header, change.Inverse)
	})
	if got != 0 {
		t.Errorf("%v allocations, want 0", got)
	}
}

func TestAllocationsOfHandler(t *testing.T) {
	next, w := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), http.ResponseWriter(headerWriter{})
	r := read(t, "GET /api/a%2Fb?x=1")
	for want, p := range map[float64]*rewrite.Program{
		1: rules(rewrite.TrimPathPrefix("/api")),
		3: rules(rewrite.AddQuery("y", "2")),
		4: rules(rewrite.AddPathPrefix("/v2")),
		5: rules(rewrite.AddPathPrefix("/v2"), rewrite.AddQuery("y", "2")),
	} {
		h := rewritehttp.Handler(p, nil, next)
		if got := testing.AllocsPerRun(100, func() { h.ServeHTTP(w, r) }); got != want {
			t.Errorf("%v allocations, want %v", got, want)
		}
	}
}

// The copy of the request is one allocation, and the result of any action at most one more.
func TestAllocationsOfMiddleware(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	next := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	r := read(t, "GET /api/v1/Users/12345/orders?lang=en&user=bob&utm_source=mail")
	r.Host = "acme.shop.example"
	for want, list := range map[float64][]rewrite.Action{
		1: {rewrite.TrimPathPrefix("/api"), rewrite.SetPath("/a"), rewrite.RewritePath(`^/other/(\d+)`, "/$1")},
		2: {
			rewrite.AddPathPrefix("/v2"), rewrite.SetPort("81"), rewrite.LowerPath(), rewrite.SetQuery("user", "eve"), rewrite.DefaultQuery("a", "1"),
			rewrite.RewritePath(`^/api/v(\d+)/Users/(\d+)/(.*)$`, "/u/$2/$3?v=$1"),
			rewrite.RewritePath(strings.Repeat("(.)", 20), "$2$1"),
			rewrite.ReplacePathRegex(`([a-z])`, "$1$1"),
			rewrite.RewritePathTemplate("/api/{v}/Users/{id}/{rest...}", "/{rest}?user={id}"),
			rewrite.RewriteURL("{t}.shop.example/api/?user={u}", "up.internal/{t}/{u}/?via={t}"),
		},
	} {
		for _, action := range list {
			h := rewritehttp.Middleware(rules(action), rewrite.AfterLocation, nil, next)
			if got := testing.AllocsPerRun(100, func() { h.ServeHTTP(nil, r) }); got != want {
				t.Errorf("%v: %v allocations, want %v", action, got, want)
			}
		}
	}
}
