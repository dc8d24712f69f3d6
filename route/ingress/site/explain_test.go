package site_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func ExampleSite_Explain() {
	s, _ := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		Backends: []ingress.Backend{{Upstream: "stable:80", Weight: 9}, {Upstream: "canary:80", Weight: 1}},
	}, {
		Pattern:  route.Pattern{Host: "shop.example", Path: "/"},
		Backends: []ingress.Backend{{Upstream: "web:80", Weight: 1}},
	}}, nil)

	fmt.Println(s.Explain(site.Request{URL: rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/items"}}))
	// Output:
	// split between 2 backends
	// route    shop.example/api Prefix
	//   lost   shop.example/ Prefix: it matches too, but a more specific path wins
	// rule     TrimPathPrefix("/api") gives https://shop.example/items
	// backend  weight 9: forwarded as http://shop.example/items to stable:80
	// backend  weight 1: forwarded as http://shop.example/items to canary:80
}

func TestExplain(t *testing.T) {
	at := func(path string) route.Pattern { return route.Pattern{Host: "h", Path: path} }
	web := []ingress.Backend{{Upstream: "web:80", Weight: 1}}
	closed := ingress.Entry{Pattern: at("/app/admin"), Backends: web}
	closed.Close(ingress.CodeDropped)
	first, problems := site.New([]ingress.Entry{
		{Pattern: at("/app"), Backends: web},
		{Pattern: route.Pattern{Host: "h", Path: "/app/x", Type: route.Exact}, Redirect: &ingress.Redirect{Location: "/y"}},
		{Pattern: at("/old"), Backends: web, Rules: []rewrite.Rule{{Hook: rewrite.BeforeLocation, Action: rewrite.TrimPathPrefix("/old")}}},
	}, nil)
	require.Empty(t, problems)
	second, _ := site.New([]ingress.Entry{closed, {Pattern: at("/old"), Backends: web}, {Pattern: at("/none")}}, nil)
	listeners := site.Select(func(port int, _ string) int { return port - 80 }, site.Join(first, nil, second), second)

	for _, tt := range []struct {
		port            int
		path            string
		asked           []*site.Site
		outcome, reason string
	}{
		{80, "/app", []*site.Site{first}, "forwarded as http://h/app to web:80", "the path does not match"},
		{80, "/app/x", []*site.Site{first}, "redirected with 302 to /y", "an exact path wins"},
		{80, "/old/app", []*site.Site{first, first}, "forwarded as http://h/app", "gives http://h/app\n"},
		{80, "/old/x", []*site.Site{first, first, second}, "forwarded as http://h/old/x", "gives http://h/x\n"},
		{80, "/app/admin", []*site.Site{first, second}, "answered with 500: the route is closed", "its own route h/app/admin Prefix decides"},
		{80, "/app//admin", []*site.Site{first}, "answered with 400", "another spelling"},
		{80, "/app/..", nil, "answered with 400", "dot-segment"},
		{81, "/none", []*site.Site{second}, "answered with 500", "route    h/none"},
		{81, "/app", []*site.Site{second}, "answered with 404", "the path does not match"},
		{82, "/app", nil, "answered with 404", "no listener"},
	} {
		t.Run(fmt.Sprint(tt.port, tt.path), func(t *testing.T) {
			x := listeners.Explain(site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: tt.path}, Port: tt.port})
			assert.True(t, strings.HasPrefix(x.String(), tt.outcome), x.String())
			assert.Contains(t, x.String(), tt.reason)
			require.Len(t, x.Lookups, len(tt.asked))
			for i, l := range x.Lookups {
				assert.Same(t, tt.asked[i], l.Site)
			}
			if x.Decision.Route != nil {
				assert.Same(t, x.Decision.Route, x.Lookups[len(x.Lookups)-1].Chosen)
			}
		})
	}
	assert.Equal(t, 404, (*site.Site)(nil).Explain(site.Request{URL: rewrite.URL{Path: "/"}}).Decision.Status)
}

func TestExplainTakesNoTurn(t *testing.T) {
	s, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "a:80", Weight: 1}, {Upstream: "b:80", Weight: 1}}}}, nil)
	var picked []int
	for range 2 {
		x := s.Explain(site.Request{URL: rewrite.URL{Path: "/"}})
		assert.Contains(t, x.String(), "split between 2")
		picked = append(picked, x.Decision.Pick(0))
	}
	assert.ElementsMatch(t, []int{0, 1}, picked)
}

func TestExplainTellsTiesOfTemplates(t *testing.T) {
	for _, tt := range []struct{ first, second, reason string }{
		{"/{a}.{b}", "/{a}-{b}", "an equally specific path wins by its conditions or its order"},
		{"/{a}.{b}", "/{a}", "a more specific path wins"},
		{"/{a}.{b}", "/x{a}", "a more specific path wins"},
	} {
		var entries []ingress.Entry
		for _, path := range []string{tt.first, tt.second} {
			entries = append(entries, ingress.Entry{
				Pattern:  route.Pattern{Path: path, Type: route.Template},
				Backends: []ingress.Backend{{Upstream: "web:80", Weight: 1}},
			})
		}
		s, problems := site.New(entries, nil)
		require.Empty(t, problems)
		assert.Contains(t, s.Explain(site.Request{URL: rewrite.URL{Path: "/x.y-z"}}).String(), tt.reason)
	}
}
