package site_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestEmpty(t *testing.T) {
	for _, s := range []*site.Site{nil, {}, build(t), site.Join(), site.Join(nil), site.Select(nil)} {
		s = s.Continue(s)
		assert.Equal(t, "404", ask(t, s, "http://h/"))
		assert.Equal(t, "400", ask(t, s, "http://h/../x"))
		assert.Empty(t, slices.Collect(s.Routes()))
		assert.Empty(t, s.Table().Conflicts())
	}
}

func TestInvalidEntryKeepsItsRequests(t *testing.T) {
	s, problems := site.New([]ingress.Entry{{Backends: to("all")}, {Pattern: path("/bad"), Backends: to("not a host")}}, nil)
	assert.Len(t, problems, 1)
	assert.Equal(t, "500", ask(t, s, "http://h/bad"))
	assert.Equal(t, "all:80 http://h/", ask(t, s, "http://h/"))
}

func TestJoin(t *testing.T) {
	strict, problems := site.New([]ingress.Entry{{Backends: to("b")}}, &site.Options{Input: &rewrite.Input{Strict: true, Normalize: true}})
	require.Empty(t, problems)
	s := site.Join(site.Join(build(t, shop()...)), nil, strict)
	for url, want := range map[string]string{
		"http://h/some/%7e%2F": "some:80 http://h/some/%7e%2F",
		"http://h/closed":      "500",
		"http://h/old/x":       "b:80 http://h/old/x", // without the first Site's rewrite
		"http://h/%7e":         "b:80 http://h/~",
		"http://h/%2F":         "400",
	} {
		assert.Equal(t, want, ask(t, s, url))
	}
	assert.Len(t, slices.Collect(s.Routes()), len(shop())+1)
	for r := range s.Routes() {
		assert.Equal(t, "/api", r.Entry.Pattern.Path)
		break
	}
}

func TestSelect(t *testing.T) {
	s := site.Select(func(port int, _ string) int { return slices.Index([]int{80, 443, 9000}, port) },
		build(t, ingress.Entry{Pattern: path("/a"), Backends: to("plain")}),
		build(t, ingress.Entry{Backends: to("secure")}))
	for _, tt := range []struct {
		url  string
		port int
		want string
	}{
		{"http://h/a", 0, "plain:80"},
		{"https://h/a", 0, "secure:80"},
		{"http://h/a", 443, "secure:80"},
		{"http://h:443/b", 0, ""},
		{"http://h/a", 81, ""},
		{"http://h/a", 9000, ""},
	} {
		r := request(t, tt.url, nil)
		r.Port = tt.port
		assert.Equal(t, tt.want, serve(s, new(site.Decision), r, 0, nil).upstream, "%+v", tt)
	}
}

func manyHosts(n int) []ingress.Entry {
	entries := make([]ingress.Entry, n)
	for i := range entries {
		entries[i] = ingress.Entry{Pattern: route.Pattern{Host: fmt.Sprintf("h%d.example", i)}, Backends: to("web")}
	}
	return entries
}

func TestReloadAllocations(t *testing.T) {
	const n = 1000
	entries := manyHosts(n)
	bare := testing.AllocsPerRun(3, func() {
		ingress.Build(entries, nil, func(_ *ingress.Entry, c *ingress.Compiled) (*ingress.Compiled, error) { return c, nil })
	})
	assert.InDelta(t, 2, (testing.AllocsPerRun(3, func() { site.New(entries, nil) })-bare)/n, 0.1, "for each entry, beyond Build")
	small, large := build(t, entries[0]), build(t, entries...)
	assert.Equal(t, testing.AllocsPerRun(10, func() { small.Continue(small) }), testing.AllocsPerRun(10, func() { large.Continue(large) }))
}

func BenchmarkReload10000(b *testing.B) {
	entries := manyHosts(10_000)
	var old *site.Site
	b.ReportAllocs()
	for b.Loop() {
		s, _ := site.New(entries, nil)
		old = s.Continue(old)
	}
}
