// Mapping a response back after rules with path templates, and after chains of rules.

package rewrite_test

import (
	"cmp"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// inverseAfter applies each list of actions as a hook of its own, adds a base
// path, and returns the upstream's path with the inverse.
func inverseAfter(path, base string, hooks ...[]rewrite.Action) (string, rewrite.Inverse) {
	client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: path}
	upstream := client
	var all rewrite.Result
	for _, list := range hooks {
		result, _ := program(list...).Apply(rewrite.AfterLocation, &upstream, nil)
		all = all.Then(result)
	}
	upstream.Scheme, upstream.Host, upstream.Path = "http", "up.internal", base+upstream.Path
	return upstream.Path, rewrite.NewInverse(client, upstream, all)
}

func TestInverseOfATemplate(t *testing.T) {
	const from, request = "/users/{id}/files/{rest...}", "/users/7/files/a"
	for _, c := range []struct{ to, header, value, want string }{ // an empty want means unchanged
		{"/f/{id}/{rest}", "Location", "http://up.internal/%66/8/b/c?q#x", "https://shop.example/users/8/files/b/c?q#x"},
		{"/f/{id}/{rest}", "Location", "http://other.example/f/8/b", ""},
		{"/f/{id}/{rest}", "Location", "/login", ""},
		{"/f/{id}/{rest}", "Location", "/f//b", ""},
		{"/f/{id}/{rest}", "Location", "/f/8/../../x", ""},
		{"/f/{id}/{rest}", "Location", `/f/8/..\x`, ""},
		{"/f/{id}/{rest}", "Refresh", "1; url=/f/8/", "1; url=/users/8/files/"},
		{"/f/{id}/{rest}", "Set-Cookie", "a=1; Path=/f/7", "a=1; Path=/users/7/files"},
		{"/f/{id}/{rest}", "Set-Cookie", "a=1; Path=/", ""},
		{"/f/{id}/{rest}", "Set-Cookie", "a=1; Path=/f/7,8", ""},
		{"/f/{id}/{rest}?user={id}", "Location", "/f/8/b", "/users/8/files/b"},
		{"/f/{rest}?user={id}", "Location", "/f/b?user=8", ""},
		{"/{rest}/by/{id}", "Location", "/b/by/c/by/8", "/users/8/files/b/by/c"},
		{"/{rest}/v{id}.json", "Location", "/b/v8.json.json", "/users/8.json/files/b"},
		{"/{rest}/v{id}.json", "Location", "/b/v...json", ""},
		{"/{id}0/{rest}", "Location", "/%20/b", ""},
		{"/{id}-{rest}", "Location", "/8-b-c/d", "/users/8/files/b-c/d"},
		{"/{id}/{rest}/{id}/{rest}", "Location", "/8/b/c/8/b/c", "/users/8/files/b/c"},
		{"/{id}/{rest}/{id}", "Location", "/8/b/9", ""},
	} {
		list := actions(rewrite.RewritePathTemplate(from, c.to))
		_, v := inverseAfter(request, "", list)
		if got, changed := inverseMethods[c.header](v, c.value); changed != (c.want != "") || changed && got != c.want {
			t.Errorf("%s, %s: %s became %s, want %q", c.to, c.header, c.value, got, c.want)
		}
		if err := program(list...).Invertible(); (err != nil) != (c.to == "/f/{rest}?user={id}") {
			t.Errorf("%s: Invertible returns %v", c.to, err)
		}
	}
	_, v := inverseAfter("/a", "", actions(rewrite.RewritePathTemplate("/{rest...}", "/f/{rest}/x")))
	if got, _ := v.Location("/f//other.example/x"); got != "https://shop.example//other.example" {
		t.Errorf("a path that looks like a host became %s", got)
	}
}

func TestInverseOfAnAmbiguousTemplate(t *testing.T) {
	_, v := inverseAfter("/docs/v1.2/json", "", actions(rewrite.RewritePathTemplate("/docs/{name}/{type}", "/{name}.{type}")))
	if got, _ := v.Location("/v1.2.json?page=2"); got != "/docs/v1.2/json?page=2" {
		t.Errorf("a redirect to the request's own path became %s", got)
	}
}

// A chain is reversed in the same way however it is divided among hooks.
func TestInverseOfAChainOfTemplates(t *testing.T) {
	chain := actions(
		rewrite.ReplacePathPrefix("/app/people", "/users"),
		rewrite.RewritePathTemplate("/users/{id}/{tab}", "/internal/{tab}/{id}"),
		rewrite.ReplacePathPrefix("/internal", "/v2"),
		rewrite.RewritePathTemplate("/v2/{a}/{b}", "/x/{a}/{b}.json"),
		rewrite.StripPathSegments(1),
		rewrite.AddPathPrefix("/data"),
	)
	const outside, inside = "/app/people/8/likes", "/base/data/likes/8.json"
	for i := range chain {
		for j := i; j < len(chain); j++ {
			_, v := inverseAfter("/app/people/7/posts", "/base", chain[:i], chain[i:j], chain[j:])
			location, _ := v.Location(inside)
			destination, _ := v.Destination(outside)
			if location != outside || destination != inside || v.Prefix() != "/app/people" {
				t.Errorf("divided at %d and %d: Location %s, Destination %s, Prefix %q", i, j, location, destination, v.Prefix())
			}
		}
	}
}

// What a Location is mapped to does not depend on whether the request's remainder was empty, although
// an empty one at the beginning of the new path leaves a slash that Apply drops.
func TestInverseAfterAnEmptyRemainder(t *testing.T) {
	remainders := []string{"", "en", "en/a"}
	for _, from := range []string{"/", "/docs/"} {
		for _, to := range []string{"/{rest}/index.html", "/{rest}/index.html?v=1", "/site/{rest}/index.html", "/{rest}.html"} {
			for _, action := range actions(rewrite.RewritePathTemplate(from+"{rest...}", to), rewrite.RewriteURL(from+"{rest...}", to)) {
				for _, later := range [][]rewrite.Action{nil, {rewrite.AddPathPrefix("/v1")}} {
					for _, asked := range remainders {
						_, v := inverseAfter(from+asked, "/base", actions(action), later)
						for _, goal := range remainders {
							location, _ := inverseAfter(from+goal, "/base", actions(action), later)
							if _, query, ok := strings.Cut(to, "?"); ok && action.Op() == rewrite.OpRewriteURL {
								location += "?" + query // this action is mapped back with its query
							}
							if got, _ := v.Location(location); got != from+goal {
								t.Errorf("%v and %v after %s: %s became %s, want %s", action, later, from+asked, location, got, from+goal)
							}
						}
					}
				}
			}
		}
	}
}

// No URL of a client arrives at this path, because the rule writes a slash after its prefix.
func TestPrefixWithAPathParameterIsNotMapped(t *testing.T) {
	_, v := inverseAfter("/a", "", actions(rewrite.AddPathPrefix("/site")))
	for location, want := range map[string]string{"/site;jsessionid=1": "/site;jsessionid=1", "/site/;jsessionid=1": "/;jsessionid=1"} {
		if got, _ := v.Location(location); got != want {
			t.Errorf("%s became %s, want %s", location, got, want)
		}
	}
}

// The upstream's own path maps back to the client's.
func TestInverseOfRandomTemplates(t *testing.T) {
	r := testseed.Rand(t, 6, 6)
	mapped := 0
	for range 4000 {
		list := actions(randomTemplate(r), rewrite.AddPathPrefix("/a"), randomTemplate(r))[r.IntN(3):]
		p, client := program(list...), testurl.For(r, rulesOf(list...))
		steps, result, err := p.Explain(rewrite.AfterLocation, client)
		if err != nil || len(steps) > len(list) || p.Invertible() != nil || strings.HasPrefix(client.Path, "//") || client.Path == "*" {
			continue // refused, or not reversible because slashes were dropped
		}
		path, v := inverseAfter(client.Path, "/base", list)
		back, _ := v.Location(path)
		got, _ := url.PathUnescape(back)
		if want, _ := url.PathUnescape(client.Path); got != want {
			t.Fatalf("%v: %s became %s and then %s", list, client.Path, path, back)
		}
		if _, _, spliced := result.Splice(); !spliced {
			mapped++
		}
		// A Result that belongs to other URLs must not cause a panic.
		rewrite.NewInverse(rewritetest.CleanURL(r), client, result.Then(result)).Location(path)
	}
	if mapped < 400 {
		t.Errorf("only %d paths went through a template", mapped)
	}
}

func TestBothTemplateActionsMapACookieForAFolder(t *testing.T) {
	for _, action := range actions(
		rewrite.RewritePathTemplate("/users/{id}/", "/u/{id}/"), rewrite.RewriteURL("/users/{id}/", "/u/{id}/"), rewrite.RewriteURL("x.com/users/{id}/", "/u/{id}/"),
	) {
		if got, _ := requestTo(t, program(action), "/users/7/x").inverse().SetCookie("s=1; Path=/u/7"); got != "s=1; Path=/users/7" {
			t.Errorf("%v: got %s", action, got)
		}
	}
}

func TestTheOwnPathLosesWhatARuleHasDropped(t *testing.T) {
	sent, v := inverseAfter("/cart", "", actions(rewrite.RewriteURL("shop.example/", "/index.html")))
	if got, _ := v.Location(sent); sent != "/index.html" || got != "/" {
		t.Errorf("%s became %s, want /", sent, got)
	}
}

func TestTemplatesThatOnlyReplaceAPrefixAreUndoneLikeOne(t *testing.T) {
	mapped := func(a rewrite.Action) (values []string) {
		_, v := inverseAfter("/shop/v1/cart", "", actions(rewrite.TrimPathPrefix("/shop"), a))
		for _, path := range []string{"/", "/login", "/v2/", "/v2/login"} {
			location, _ := v.Location(path)
			cookie, _ := v.SetCookie("a=1; Path=" + path)
			values = append(values, location, cookie)
		}
		return values
	}
	want := mapped(rewrite.ReplacePathPrefix("/v1", "/v2"))
	assert.Equal(t, want, mapped(rewrite.RewriteURL("/v1/{rest...}", "/v2/{rest...}")))
	assert.Equal(t, want, mapped(rewrite.RewritePathTemplate("/v1/{rest...}", "/v2/{rest...}")))
	assert.NotEqual(t, want, mapped(rewrite.RewriteURL("/v1/{page}", "/v2/{page}")))

	_, v := inverseAfter("/v1/cart", "", actions(rewrite.RewriteURL("/v1/{rest...}", "/v2/{rest...}")))
	location, _ := v.Location("/v2")
	assert.Equal(t, "/v2", location)
}

func TestNewInverseAllocatesAfterAnExpressionThatIsUndoneLikeATemplate(t *testing.T) {
	for expr, allocates := range map[string]bool{"^/api/(.*)": false, "^/api/(.+)": true} {
		client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/cart"}
		backend := client
		result, err := program(rewrite.RewritePath(expr, "/$1")).Apply(rewrite.AfterLocation, &backend, nil)
		assert.NoError(t, err)
		allocations := testing.AllocsPerRun(10, func() { rewrite.NewInverse(client, backend, result) })
		assert.Equal(t, allocates, allocations > 0, expr)
	}
}

func TestInverseReadsThePairsOfOneNameInOrder(t *testing.T) {
	for _, c := range []struct{ to, location, want string }{ // an empty want means unchanged
		{"/search?tag={a}&tag={b}", "/search?tag=go&tag=rust", "/tags/go/rust"},
		{"/search?tag={a}&tag={b}", "/search?page=2&tag=c&x&t%61g=zig&y=", "/tags/c/zig?page=2&x&y="},
		{"/search?tag={b}&in=all&tag={a}", "/search?in=all&tag=c&tag=zig", "/tags/zig/c"},
		{"/search?tag=new&tag={a}&tag={b}", "/search?tag=new&tag=c&tag=zig", "/tags/c/zig"},
		{"/search?tag={a}&tag={b}", "/search?tag=c", ""},
		{"/search/{b}?tag={a}&tag={a}", "/search/zig?tag=c", "/tags/c/zig"},
		{"/search/{a}/{b}?in=all&in=all", "/search/c/zig?in=all", "/tags/c/zig"},
	} {
		_, v := inverseAfter("/tags/go/rust", "", actions(rewrite.RewriteURL("/tags/{a}/{b}", c.to)))
		got, changed := v.Location(c.location)
		assert.Equal(t, c.want != "", changed, "%s, %s", c.to, c.location)
		assert.Equal(t, cmp.Or(c.want, c.location), got, c.to)
	}
}

// The second program is traced with the client's URL, for which it refuses a host. It did not for the
// URL that the first program gave it.
func TestInverseAfterAProgramThatWouldRefuseTheClientsURL(t *testing.T) {
	for name, c := range map[string]struct {
		second []rewrite.Action
		folder string
	}{
		"whatever the rest of the path is": {folder: "/shop/blog", second: actions(
			rewrite.AddPathPrefix("/refused"),
			rewrite.ReplacePathPrefix("/refused/blog", "/blog.internal"),
			rewrite.HostFromPathPrefix(),
			rewrite.RewritePathTemplate("/{id}", "/posts/{id}"),
		)},
		"before it sets the host of a template": {folder: "/shop/blog.internal", second: actions(
			rewrite.HostFromPathPrefix(),
			rewrite.SetHost("posts.internal"),
			rewrite.RewriteURL("posts.internal/{id}", "/posts/{id}"),
		)},
	} {
		client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: c.folder + "/1"}
		upstream := client
		first, err := program(rewrite.TrimPathPrefix("/shop")).Apply(rewrite.AfterLocation, &upstream, nil)
		require.NoError(t, err, name)
		var rules []rewrite.Rule
		for _, action := range c.second {
			rules = append(rules, rewrite.Rule{Action: action})
		}
		inner := rewrite.MustCompile(rules, &rewrite.Options{AllowedHosts: []string{"blog.internal"}})
		second, err := inner.Apply(rewrite.AfterLocation, &upstream, nil)
		require.NoError(t, err, name)

		got, _ := rewrite.NewInverse(client, upstream, first.Then(second)).Location("/posts/2")
		assert.Equal(t, c.folder+"/2", got, name)
	}
}
