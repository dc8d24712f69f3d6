// What an Inverse makes of the headers of a response, however the upstream spells them. A cookie
// reaches on the client's side what it reaches on the upstream's.

package rewrite_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func TestInverseZero(t *testing.T) {
	var v rewrite.Inverse
	for header, method := range inverseMethods {
		for _, in := range []string{"", "/x", "//b/x", "http://b/x", "0;url=/x", "a=1; Path=/; Domain=b", "</x>"} {
			if got, changed := method(v, in); got != in || changed {
				t.Errorf("%s of %q is %q, %t", header, in, got, changed)
			}
		}
	}
	if got, ok := v.Destination("/x"); got != "" || ok {
		t.Errorf("Destination is %q, %t", got, ok)
	}
	if got := v.Prefix(); got != "" {
		t.Errorf("Prefix is %q", got)
	}
}

// URLs that no Clean has seen, and a Result of another request: nothing
// panics, nothing that was not in the value gets into it, and where the parts do
// not fit, paths stay.
func TestNewInverseOfAnything(t *testing.T) {
	trimmed := func(path string) rewrite.Result {
		u := withPath(path)
		r, err := program(rewrite.TrimPathPrefix("/app")).Apply(rewrite.AfterLocation, &u, nil)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	for _, c := range []struct {
		name             string
		client, upstream rewrite.URL
		r                rewrite.Result
		in, want         string
	}{
		{"empty URLs", rewrite.URL{}, rewrite.URL{}, trimmed("/app/x"), "/y", "/y"},
		{"client too short", withPath("/a"), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"upstream too short", withPath("/app/x"), withPath("/"), trimmed("/app/x"), "/y", "/y"},
		{"other rest", withPath("/app/x"), withPath("/z"), trimmed("/app/x"), "/y", "/y"},
		{"another request", withPath("/abc/x/y"), withPath("/x/y"), trimmed("/app/z"), "/y", "/abc/y"},
		{"joint within a segment", withPath("/apple/x"), withPath("/le/x"), trimmed("/app/z"), "/y", "/y"},
		{"base path in front", withPath("/app/x"), withPath("/base/x"), trimmed("/app/x"), "/base/y", "/app/y"},
		{"base path in front of nothing", withPath("/app"), withPath("/base/"), trimmed("/app"), "/base/y", "/app/y"},
		{"control bytes", withPath("/a\r\n/x"), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"question mark", withPath("/a?b/x"), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"backslash", withPath(`/\ab/x`), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"dot-segments", withPath("/../x"), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"relative", withPath("abcd/x"), withPath("/x"), trimmed("/app/x"), "/y", "/y"},
		{"host of the client", rewrite.URL{Scheme: "http", Host: "a\r\nb", Path: "/app/x"}, withPath("/x"), trimmed("/app/x"), "http://" + usual.Host + "/y", ""},
		{"user information of the client", rewrite.URL{Scheme: "http", Host: "u@b", Path: "/app/x"}, withPath("/x"), trimmed("/app/x"), "http://" + usual.Host + "/y", ""},
		{"no host of the client", rewrite.URL{Scheme: "http", Path: "/app/x"}, withPath("/x"), trimmed("/app/x"), "http://" + usual.Host + "/y", ""},
		{"scheme of the client", rewrite.URL{Scheme: "javascript", Host: "b", Path: "/app/x"}, withPath("/x"), trimmed("/app/x"), usual.Scheme + "://" + usual.Host + "/y", ""},
		{"asterisk", withPath("*"), withPath("*"), rewrite.Result{}, "/y", "/y"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := rewrite.NewInverse(c.client, c.upstream, c.r)
			if got, _ := v.Location(c.in); got != c.want {
				t.Errorf("Location of %q is %q, want %q", c.in, got, c.want)
			}
		})
	}

	r := testseed.Rand(t, 9, 9)
	for range randomRuns() {
		p := rewrite.MustCompile(rewritetest.Rules(r, 2), anyHost)
		u := rewritetest.CleanURL(r)
		result, _ := p.Apply(rewrite.AfterLocation, &u, nil)
		k := knownRewrite{client: rewritetest.URL(r), upstream: rewritetest.URL(r), result: result}
		for header, method := range inverseMethods {
			for _, in := range []string{rewritetest.URL(r).String(), "a=1; Path=/; Domain=" + k.upstream.Host, "0;url='" + k.upstream.String()} {
				got, changed := method(k.inverse(), in)
				if err := checkInverse(header, in, got, changed); err != nil {
					t.Fatalf("%#v and %#v: %v", k.client, k.upstream, err)
				}
			}
		}
	}
}

func TestInversePrefix(t *testing.T) {
	for _, c := range []struct {
		path   string
		action rewrite.Action
		want   string
	}{
		{"/app/x", rewrite.TrimPathPrefix("/app"), "/app"},
		{"/app", rewrite.TrimPathPrefix("/app"), "/app"},
		{"/app/", rewrite.TrimPathPrefix("/app"), "/app"},
		{"/%61pp/x", rewrite.TrimPathPrefix("/app"), "/%61pp"},
		{"/app/x", rewrite.ReplacePathPrefix("/app", "/v2"), "/app"},
		{"/a/b/c", rewrite.StripPathSegments(2), "/a/b"},
		{"/x", rewrite.AddPathPrefix("/v2"), ""},
		{"/apple", rewrite.TrimPathPrefix("/app"), ""},
		{"/x", rewrite.SetPath("/y"), ""},
		{"//evil.example/x", rewrite.StripPathSegments(2), ""},
		{"//x", rewrite.StripPathSegments(1), ""},
	} {
		k, err := applyHooks(program(c.action), withPath(c.path))
		if err != nil {
			t.Fatal(err)
		}
		if got := k.inverse().Prefix(); got != c.want {
			t.Errorf("%v of %s: prefix %q, want %q", c.action, c.path, got, c.want)
		}
	}
}

// A Destination goes forth, and what the upstream could take for another of its
// URLs does not go on.
func TestInverseDestination(t *testing.T) {
	client := rewrite.URL{Scheme: "https", Host: "dav.example", Path: "/files/a.txt"}
	k, err := applyHooks(program(rewrite.ReplacePathPrefix("/files", "/tenant1"), rewrite.SetHost("up.internal:8080")), client)
	if err != nil {
		t.Fatal(err)
	}
	k.upstream.Scheme = "http"
	k.aliases = []string{"10.0.0.5"}
	same, err := applyHooks(nil, client)
	if err != nil {
		t.Fatal(err)
	}
	template := requestTo(t, program(rewrite.RewriteURL("/files/v{n}/{name}", "/tenant1/{n}/{name}")), "/files/v1/a")
	onlyQuery := requestTo(t, program(rewrite.RewriteURL("/files/{p...}?v={n}", "/files/{p}?version={n}")), "/files/a?v=1")
	withQuery := requestTo(t, program(rewrite.RewriteURL("/files/{name}?v={n}", "/tenant1/{n}/{name}")), "/files/a?v=1")
	for _, c := range []struct {
		k        knownRewrite
		in, want string // want empty: refused
	}{
		{k, "https://dav.example/files/b.txt", "http://up.internal:8080/tenant1/b.txt"},
		{k, "https://DAV.example:443/files/b%20c", "http://up.internal:8080/tenant1/b%20c"},
		{k, "/files/b.txt", "/tenant1/b.txt"},
		{k, "/files", "/tenant1"},
		{k, "/tenant2/b.txt", ""},
		{k, "/tenant1/b.txt", ""},
		{k, "https://dav.example/tenant2/b.txt", ""},
		{k, "http://up.internal:8080/tenant2/b.txt", ""},
		{k, "http://10.0.0.5/tenant2/b.txt", ""},
		{k, "https://other.example/files/b.txt", ""},
		{k, "/files/../tenant2/b.txt", ""},
		{k, "/files/x/%2e%2e/../tenant2", ""},
		{k, "/files//../tenant2", ""},
		{k, "https://dav.example/files/..%2ftenant2", ""},
		{k, `/files/a\b/../../tenant2`, ""},
		{k, "/files/%2e.%5Ctenant2", ""},
		{k, "/files/..;/tenant2", ""},
		{k, "/files/%3Bx/../tenant2", ""},
		{k, "/files/%2F/../tenant2", ""},
		{k, "/files/a/../b", "/tenant1/a/../b"},
		{k, "https://dav.example/files/a/../b?c;d//", "http://up.internal:8080/tenant1/a/../b?c;d//"},
		{k, "/files/a//b;c%2Fd..e/./f", "/tenant1/a//b;c%2Fd..e/./f"},
		{template, "/files/v2/b", "/tenant1/2/b"},
		{template, "/files/v..;/tenant2", ""},
		{template, "/files/v..%2Ftenant2/b", ""},
		{template, "/tenant2/b", ""},
		{withQuery, "/files/b?v=2", "/tenant1/2/b"},
		{withQuery, "/tenant2/b", ""},
		{onlyQuery, "/files/b", "/files/b"},
		{k, "/filesx", ""},
		{k, "b.txt", ""},
		{k, "", ""},
		{k, "/files/a\r\nb", ""},
		{k, `/\files`, ""},
		{same, "https://dav.example/b.txt", "https://dav.example/b.txt"},
		{same, "/b.txt", "/b.txt"},
		{same, "/../b.txt", "/../b.txt"},
		{same, "https://other.example/b.txt", ""},
	} {
		if got, ok := c.k.inverse().Destination(c.in); got != c.want || ok != (c.want != "") {
			t.Errorf("%q became %q, %t, want %q", c.in, got, ok, c.want)
		}
	}
}

// The time is linear: with a hundred thousand of anything, more than that would
// show.
func TestInverseOfLongValues(t *testing.T) {
	client, upstream, r := newInverse(t)
	v := rewrite.NewInverse(client, upstream, r)
	for _, c := range []struct{ header, unit string }{
		{"Location", "/a"}, {"Location", "/.."}, {"Location", "/a/.."}, {"Location", `\`}, {"Location", "%61"}, {"Location", "?#"},
		{"Set-Cookie", "; Path=/"}, {"Set-Cookie", ";"}, {"Set-Cookie", "; Domain=up.internal"}, {"Set-Cookie", "="},
		{"Refresh", "0"}, {"Refresh", "0;"}, {"Refresh", " "}, {"Refresh", "0;url='"},
		{"Link", "</a>,"}, {"Link", "<"}, {"Link", `</a>;a="`}, {"Link", ","},
	} {
		in := strings.Repeat(c.unit, 100_000)
		got, changed := inverseMethods[c.header](v, in)
		if err := checkInverse(c.header, in, got, changed); err != nil {
			t.Errorf("%s of many %q: %.200v", c.header, c.unit, err)
		}
	}
}

func TestAPrivateAddressWithoutAPublicURLIsRemoved(t *testing.T) {
	const outside, inside = "http://web/other", "http://web/store/2"
	client := rewrite.URL{Scheme: "http", Host: "shop.example", Path: "/shop/cart"}
	sent := client
	result, err := program(rewrite.ReplacePathPrefix("/shop", "/store"), rewrite.SetHost("web")).Apply(rewrite.AfterLocation, &sent, nil)
	if err != nil {
		t.Fatal(err)
	}
	itself, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: outside, To: outside}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	v := rewrite.NewInverse(client, sent, result, "api.example:443", "shop.example")
	for _, c := range []wayBack{
		{Header: "Location", In: outside, Refused: true},
		{Header: "Location", In: "//WEB.:80/other", Refused: true},
		{Header: "Refresh", In: "5; url='" + outside + "'", Refused: true},
		{Header: "Link", In: "<" + outside + ">; rel=help", Refused: true},
		{Header: "Link", In: "<" + outside + `>; title="a, b", <` + inside + ">; rel=next", Want: "<http://shop.example/shop/2>; rel=next"},
		{Header: "Link", In: "</a>, <" + outside + ">, <>, <" + outside + ">", Want: "</a>, <>"},
	} {
		c.check(t, v)
	}
	for _, kept := range []string{"/other", "http://pay.example/other", "http://shop.example/other", "https://api.example/other"} {
		wayBack{Header: "Location", In: kept, Want: kept}.check(t, v)
	}
	for _, keeping := range []rewrite.Inverse{v.With(itself), v.Without(rewrite.MapLocation), {}} {
		for header, value := range map[string]string{"Location": outside, "Refresh": "0;" + outside, "Link": "<" + outside + ">"} {
			wayBack{Header: header, In: value, Want: value}.check(t, keeping)
		}
	}
	wayBack{Header: "Location", In: "http:///other", Want: "http:///other"}.check(t, rewrite.Inverse{})
}

func TestRawBytesInAResponseMatchTheirEscapes(t *testing.T) {
	for _, c := range []struct {
		action              rewrite.Action
		header, value, want string
	}{
		{rewrite.ReplacePathPrefix("/app", "/caf%C3%A9"), "Location", "/café/é", "/app/é"},
		{rewrite.ReplacePathPrefix("/app", "/a%20b%7C"), "Refresh", "0; url=/a b|/c", "0; url=/app/c"},
		{rewrite.ReplacePathPrefix("/app", "/caf%C3%A9"), "Set-Cookie", "a=1; Path=/café", "a=1; Path=/app"},
		{rewrite.ReplacePathPrefix("/app", "/a%5Cb"), "Location", `/a\b/c`, `/a\b/c`}, // to a browser, that is /a/b/c
		{rewrite.ReplacePathPrefix("/app", "/a%2Fb"), "Location", "/a/b/c", "/a/b/c"},
		{rewrite.ReplacePathPrefix("/app", "/a%25"), "Location", "/a%/c", "/a%/c"},
		{rewrite.RewritePathTemplate("/app/{id}", "/caf%C3%A9/{id}.html"), "Location", "/café/8.html", "/app/8"},
		{rewrite.RewriteURL("/app/{id}", "/caf%C3%A9?id={id}"), "Location", "/café?id=8", "/app/8"},
		{rewrite.RewriteURL("/app/{id}", "/caf%C3%A9?id={id}"), "Location", "/thé", "/thé"},
		{rewrite.RewritePathTemplate("/app/{id}", "/{id}/page"), "Set-Cookie", "a=1; Path=/a|b/page", "a=1; Path=/app/a|b"},
	} {
		_, v := inverseAfter("/app/7", "", actions(c.action))
		got, _ := inverseMethods[c.header](v, c.value)
		assert.Equal(t, c.want, got, "%v", c.action)
	}
}

func TestAnUpgradeOfTheRequestsOwnURLIsKeptInAnySpelling(t *testing.T) {
	for _, host := range []string{"shop.example", "shop.example:80"} {
		client := rewrite.URL{Scheme: "http", Host: host, Path: "/caf%C3%A9", RawQuery: "q=%C3%A9"}
		backend := client
		backend.Scheme = "https"
		for _, location := range []string{"https://shop.example/caf%C3%A9?q=%C3%A9", "https://shop.example/caf%c3%a9?q=é", "https://shop.example/café?q=%C3%A9"} {
			got, _ := rewrite.NewInverse(client, backend, rewrite.Result{}).Location(location)
			assert.Equal(t, location, got, "http would make a loop for %s", host)
		}
	}
}

func TestUnicodeAndPunycodeNameOneBackend(t *testing.T) {
	client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/"}
	spellings := []string{"bücher.example", "BÜCHER.example.", "xn--bcher-kva.example"}
	for _, configured := range spellings {
		asBackend := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: configured + ":81", Path: "/"}, rewrite.Result{})
		asAlias := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: "web", Path: "/"}, rewrite.Result{}, configured+":81")
		for _, written := range append(spellings, "b%C3%BCcher.example") {
			for _, v := range []rewrite.Inverse{asBackend, asAlias} {
				location, _ := v.Location("http://" + written + ":81/a")
				assert.Equal(t, "https://shop.example/a", location, "%s for %s", written, configured)
				cookie, _ := v.SetCookie("a=1; Domain=." + written)
				assert.Equal(t, "a=1; Domain=shop.example", cookie, "%s for %s", written, configured)
			}
		}
		_, changed := asBackend.Location("http://bucher.example:81/a")
		assert.False(t, changed)
		destination, _ := asBackend.Destination("https://shop.example/b")
		assert.Equal(t, "http://xn--bcher-kva.example:81/b", destination)
	}
}

// Names are scanned eight bytes at a time, so the odd letter has to be tried in every position.
func TestALetterOfANameIsConvertedWhereverItStands(t *testing.T) {
	client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/"}
	for length := 1; length <= 25; length++ {
		name := strings.Repeat("a", length)
		v := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: name, Path: "/"}, rewrite.Result{})
		for i := range length {
			for _, letter := range []string{"%61", "\uff41"} { // escaped, and in full width
				written := name[:i] + letter + name[i+1:]
				location, _ := v.Location("http://" + written + "/a")
				assert.Equal(t, "https://shop.example/a", location, written)
			}
		}
	}
}

// pathMatch is RFC 6265, section 5.1.4.
func pathMatch(cookie, request string) bool {
	rest, ok := strings.CutPrefix(request, cookie)
	return ok && (rest == "" || strings.HasSuffix(cookie, "/") || rest[0] == '/')
}

// Every Path that has to do with the prefix that was put, below it or above it,
// is sent for the same pages on both sides.
func TestCookiePathReachesTheSame(t *testing.T) {
	prefixes := []string{"/", "/a", "/a/b", "/c"}
	rests := []string{"/", "/a", "/a/", "/a/b", "/a/b/c", "/ab", "//a", "/b"}
	var paths []string
	for _, p := range append([]string{"/", "/a/b/c", "/c/a", "/c/a/b", "/a/b/a"}, prefixes[1:]...) {
		paths = append(paths, p, strings.TrimSuffix(p, "/")+"/")
	}
	kept, moved := 0, 0
	for _, cut := range prefixes {
		for _, put := range prefixes {
			p := program(rewrite.ReplacePathPrefix(cut, put))
			client := rewrite.URL{Scheme: "http", Host: "x.com", Path: strings.TrimSuffix(cut, "/") + "/x"}
			k, err := applyHooks(p, client)
			if err != nil {
				t.Fatal(err)
			}
			was, is, _ := k.prefixes()
			for _, path := range paths {
				if !pathMatch(path, is+"/") && !pathMatch(is+"/", path) {
					continue // elsewhere
				}
				got, _ := k.inverse().SetCookie("a=1; Path=" + path)
				got = strings.TrimPrefix(got, "a=1; Path=")
				for _, rest := range rests {
					if pathMatch(path, is+rest) != pathMatch(got, was+rest) {
						t.Errorf("%s became %s: Path=%s became %s, of which one is sent for %s and the other not for %s", cut, put, path, got, is+rest, was+rest)
					}
				}
				if got == path {
					kept++
				} else {
					moved++
				}
			}
		}
	}
	if kept < 20 || moved < 40 {
		t.Errorf("%d Paths stayed and %d moved", kept, moved)
	}
}

// Clients keep one cookie for each Path, so a login through a template needs the same one as a logout beside it.
func TestATemplateDoesNotChangeHowAPrefixComesBack(t *testing.T) {
	login := rewrite.RewriteURL("/login/{with}", "/auth?with={with}")
	for _, prefix := range actions(rewrite.TrimPathPrefix("/app"), rewrite.StripPathSegments(1), rewrite.ReplacePathPrefix("/app", "/")) {
		for _, base := range []string{"", "/store"} {
			for _, request := range []string{"/app/login/mail", "/app//login/mail"} {
				_, beside := inverseAfter(request, base, actions(prefix))
				_, through := inverseAfter(request, base, actions(prefix, login))
				for _, path := range []string{cmp.Or(base, "/"), base + "/", base + "/cart", base + "/cart/"} {
					want, _ := beside.SetCookie("a=1; Path=" + path)
					got, _ := through.SetCookie("a=1; Path=" + path)
					assert.Equal(t, want, got, "%v, %s in front of %s, Path=%s", prefix, base, request, path)
				}
			}
		}
	}
}

func TestTheRootOfACookieAfterATemplate(t *testing.T) {
	trim := rewrite.TrimPathPrefix("/app")
	for _, c := range []struct {
		actions []rewrite.Action
		want    string
	}{
		{actions(trim, rewrite.RewriteURL("/login/{with}", "/auth?with={with}")), "/app"},
		{actions(rewrite.RewriteURL("/app/login/{with}", "/app/auth?with={with}"), trim), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/{rest...}", "/{rest}?seen=1")), "/app"},
		{actions(rewrite.RewriteURL("shop.example/app/{rest...}", "/{rest}")), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/login/{with}", "/auth/{with}")), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/login/mail", "/")), "/app"},
		{actions(trim, rewrite.RewritePath(`^/login/(\w+)$`, "/auth/$1")), "/app"},
		{actions(trim, rewrite.SetPath("/auth")), "/app"},
		{actions(rewrite.RewritePath(`^/app/(.+)`, "/v2/$1")), "/app"},
		{actions(rewrite.RewritePath(`^/app/(.+)`, "/v2/app/$1")), "/app"},
		{actions(rewrite.RewritePath(`^/app/login/(.+)`, "/login/$1")), "/app/login"},
		{actions(rewrite.RewritePath(`^/(app/.+)`, "/v2/$1")), "/"},
		{actions(rewrite.RewritePathTemplate("/app/login/mail", "/")), "/"},
		{actions(rewrite.RewritePathTemplate("/app/login/{with}", "/inner/{with}"), rewrite.TrimPathPrefix("/inner")), "/"},
		{actions(trim, rewrite.RewriteURL("/login/{with}", "auth.internal/auth/{with}")), "/app"},
	} {
		_, v := inverseAfter("/app/login/mail", "", c.actions)
		got, _ := v.SetCookie("a=1; Path=/")
		assert.Equal(t, "a=1; Path="+c.want, got, "%v", c.actions)
	}
}

func TestACookieKeepsTheFinalSlashOfATemplate(t *testing.T) {
	_, v := inverseAfter("/docs/7/", "", actions(rewrite.RewritePathTemplate("/docs/{id}/{$}", "/d/{id}")))
	got, _ := v.SetCookie("a=1; Path=/d/7")
	assert.Equal(t, "a=1; Path=/docs/7/", got)
}
