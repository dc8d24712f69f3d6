package sitehttp_test

// Backends that list their addresses, and the cookies that keep a client on one.

import (
	"crypto/tls"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
	"github.com/readdress/readdress/split"
)

// pools returns the api route with a backend of weight 1 for each list of addresses.
func pools(lists ...[]string) ingress.Entry {
	e := api()
	for _, addresses := range lists {
		e.Backends = append(e.Backends, ingress.Backend{Addresses: addresses, Weight: 1})
	}
	return e
}

func TestAddresses(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		a, b, c := rig.named("a"), rig.named("b"), rig.named("c")
		busy := rig.backend(replies(response(503, length(0)))).addr
		retrying := sitehttp.Options{Retry: ingress.Retry{Attempts: 3, OnStatus: []int{503}}}
		for name, tt := range map[string]struct {
			opts  sitehttp.Options
			entry ingress.Entry
			want  map[string]int
		}{
			"they take turns":                 {sitehttp.Options{}, pools([]string{a, b}, []string{c}), map[string]int{"a": 3, "b": 3, "c": 6}},
			"pools that overlap":              {sitehttp.Options{}, pools([]string{a, b}, []string{a, c}), map[string]int{"a": 6, "b": 3, "c": 3}},
			"a retry asks the next":           {retrying, pools([]string{busy, a}, []string{c}), map[string]int{"a": 6, "c": 6}},
			"and not another backend":         {retrying, pools([]string{busy}, []string{c}), map[string]int{"503": 6, "c": 6}},
			"unless all are down":             {retrying, pools([]string{rig.down(), rig.down()}, []string{c}), map[string]int{"c": 12}},
			"Options.Endpoints alone decides": {sitehttp.Options{Endpoints: endpoints(c)}, pools([]string{a, b}), map[string]int{"c": 12}},
			"also that there is none":         {sitehttp.Options{Endpoints: endpoints()}, pools([]string{a, b}), map[string]int{"503": 12}},
		} {
			assert.Equal(rig, tt.want, rig.proxy(tt.opts, tt.entry).tally(12, get()), name)
		}
	})
}

// The certificate is valid for 127.0.0.1 and example.com.
func TestCertificatesOfAddresses(t *testing.T) {
	rig := newRig(t)
	addr, trust := rig.tlsServer(&http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Sni", r.TLS.ServerName)
	})})
	const sortsFirst = "127.0.0.0:1"
	for upstream, want := range map[string]message{
		"":                {"status": "200", "Sni": ""},
		"example.com:443": {"status": "200", "Sni": "example.com"},
		"other.test:443":  {"status": "502"},
	} {
		e := pools([]string{addr, sortsFirst})
		e.Backends[0].Scheme, e.Backends[0].Upstream = "https", upstream
		p := rig.proxy(sitehttp.Options{Endpoints: endpoints(addr), TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}, e)
		rig.expect(p.do(get()), want)
	}
}

func TestPathOfTheAffinityCookie(t *testing.T) {
	rig := newRig(t)
	backend := rig.named("a")
	for _, tt := range []struct {
		kind               route.PathType
		path, target, want string
	}{
		{route.Prefix, "", "/cart/1", "/"},
		{route.Prefix, "/shop", "/shop/cart/1", "/shop"},
		{route.Prefix, "/shop/eu/", "/shop/eu/cart", "/shop/eu"},
		{route.Prefix, "/shop", "/shop", "/shop"},
		{route.Prefix, "/caf%C3%A9", "/caf%c3%a9/x", "/caf%c3%a9"},
		{route.Prefix, "/a/b;v=1", "/a/b;v=1/x", "/a"},
		{route.Exact, "/shop/cart", "/shop/cart", "/shop/cart"},
		{route.TextPrefix, "/shop/ca", "/shop/cart/1", "/shop"},
		{route.Template, "/users/{id}/files", "/users/7/files", "/users"},
		{route.Regex, "/shop/[a-z]+", "/shop/cart", "/shop"},
		{route.Regex, "/(?i)shop/.*", "/Shop/cart/1", "/Shop"},
		{route.Regex, "/(shop|store)/.*", "/shop/cart", "/"},
		{route.Prefix, "/shop", "/old/store/cart/1", "/old/store"},
	} {
		e := pools([]string{backend})
		e.Pattern.Type, e.Pattern.Path, e.Affinity = tt.kind, tt.path, new(ingress.Affinity)
		e.Rules = []rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/shop", "/v2")}}
		old := pools([]string{backend})
		old.Pattern.Path = "/old"
		old.Rules = []rewrite.Rule{{Hook: rewrite.BeforeLocation, Action: rewrite.ReplacePathPrefix("/old/store", "/shop")}}

		cookie, err := http.ParseSetCookie(rig.proxy(sitehttp.Options{}, e, old).do(request("GET " + tt.target))["Set-Cookie"])
		require.NoError(t, err, tt.target)
		assert.Equal(t, tt.want, cookie.Path, tt.target)
	}
}

func TestSeveralAffinityCookies(t *testing.T) {
	rig := newRig(t)
	addrs := map[string]string{"a": rig.named("a"), "b": rig.named("b"), "c": rig.named("c"), "down": rig.down(), "foreign": "other:80"}
	e := pools([]string{addrs["down"], addrs["a"], addrs["b"]}, []string{addrs["c"]})
	e.Affinity = &ingress.Affinity{Cookie: "id"}
	p := rig.proxy(sitehttp.Options{}, e)
	p.tally(6, get()) // finds the one that is down

	for cookies, want := range map[string]string{"a b": "a", "b a": "b", "c a": "c", "foreign c b": "c", "down b a": "b"} {
		header := "Cookie: id=zz"
		for name := range strings.FieldsSeq(cookies) {
			header += "; id=" + strconv.FormatUint(split.Hash(addrs[name]), 16)
		}
		assert.Equal(t, map[string]int{want: 4}, p.tally(4, get(header)), cookies)
		rig.expect(p.do(get(header)), message{"Set-Cookie": ""})
	}
}
