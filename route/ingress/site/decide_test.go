package site_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/split"
)

// header is a route.Request that keeps the method under the empty name.
type header map[string]string

func (h header) Method() string { return cmp.Or(h[""], "GET") }

func (h header) Header(name string) (string, bool) {
	value, ok := h[name]
	return value, ok
}

var (
	fromApp   = header{"Origin": "https://app"}
	preflight = header{"": "OPTIONS", "Origin": "https://app", "Access-Control-Request-Method": "PUT"}
)

func to(name string) []ingress.Backend   { return []ingress.Backend{{Upstream: name + ":80", Weight: 1}} }
func path(p string) route.Pattern        { return route.Pattern{Path: p} }
func set(name string) []ingress.HeaderOp { return []ingress.HeaderOp{{Name: name, Value: "1"}} }

func rule(hook rewrite.Hook, a rewrite.Action) []rewrite.Rule {
	return []rewrite.Rule{{Hook: hook, Action: a}}
}

var cluster = &ingress.Cluster{Rewrite: &rewrite.Options{AllowedHosts: []string{"ok.example"}}}

// shop has an entry for each way in which a decision can end.
func shop() []ingress.Entry {
	cors := &ingress.CORS{AllowOrigins: []string{"https://app"}, PreflightStatus: 204}
	return []ingress.Entry{
		{
			Pattern: path("/api"), Rules: rule(rewrite.AfterLocation, rewrite.TrimPathPrefix("/api")),
			RequestHeaders: set("In"), ResponseHeaders: set("Out"),
			Back: []rewrite.Mapping{{Kind: rewrite.MapLocation, From: "/legacy/", To: "/mapped/"}},
			Backends: []ingress.Backend{{
				Upstream: "api:8443", Scheme: "https", Weight: 1, Rules: rule(rewrite.Forward, rewrite.AddPathPrefix("/v2")),
				RequestHeaders: set("Backend-In"), ResponseHeaders: set("Backend-Out"),
			}},
		},
		{Pattern: path("/old"), Rules: rule(rewrite.BeforeLocation, rewrite.TrimPathPrefix("/old")), Backends: to("unused")},
		{Pattern: path("/cors"), CORS: cors, Backends: to("cors")},
		{Pattern: path("/cors"), When: route.Conditions{Methods: []string{"PUT"}}, Backends: to("put")},
		{Pattern: path("/moved"), CORS: cors, ResponseHeaders: set("Out"), Redirect: &ingress.Redirect{Status: 301, Location: "https://new/"}},
		{Pattern: path("/port"), Redirect: &ingress.Redirect{Status: 302, ListenerPort: true, Rules: rule(rewrite.AfterLocation, rewrite.SetPath("/"))}},
		{Pattern: path("/next"), Redirect: &ingress.Redirect{Status: 302, FromQuery: "to"}},
		{Pattern: path("/some"), Redirect: &ingress.Redirect{Status: 302, Pattern: `^.*/yes$`, Template: "/there"}, Backends: to("some")},
		{Pattern: path("/none")},
		{Pattern: path("/zero"), Backends: []ingress.Backend{{Upstream: "zero:80"}}},
		{Pattern: path("/closed"), Backends: []ingress.Backend{{Invalid: true, Weight: 1}}},
		{Pattern: path("/split"), Backends: append(to("a"), to("b")...)},
		{Pattern: route.Pattern{Host: "early"}, Rules: rule(rewrite.AfterLocation, rewrite.HostFromPathPrefix()), Backends: to("tenant")},
		{Pattern: route.Pattern{Host: "late"}, Backends: []ingress.Backend{{Upstream: "tenant:80", Weight: 1, Rules: rule(rewrite.Forward, rewrite.HostFromPathPrefix())}}},
	}
}

func isNoteOf500(p ingress.Problem) bool { return p.Severity == ingress.Note && p.Status == 500 }

func build(t testing.TB, entries ...ingress.Entry) *site.Site {
	t.Helper()
	s, problems := site.New(entries, &site.Options{Cluster: cluster})
	require.Empty(t, slices.DeleteFunc(problems, isNoteOf500))
	return s
}

func request(t testing.TB, url string, h route.Request) site.Request {
	t.Helper()
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	return site.Request{URL: u, Header: h}
}

// An outcome is all that a proxy takes from a decision.
type outcome struct {
	status            int
	err               error
	location          string
	upstream, url     string
	request, response []ingress.HeaderOp
	back              string // what becomes of backLocation
}

const backLocation = "/v2/x"

func serve(s *site.Site, d *site.Decision, r site.Request, hash uint64, scratch *rewrite.Scratch) outcome {
	s.Decide(d, r, scratch)
	if d.Status != 0 {
		return outcome{status: d.Status, err: d.Err, location: d.Location, response: d.ResponseHeaders}
	}
	f := d.Forward(d.Pick(hash), scratch)
	o := outcome{status: f.Status, err: f.Err, response: slices.Collect(f.ResponseHeaders())}
	if f.Status == 0 {
		o.upstream, o.url, o.request = f.Backend.Upstream, f.URL.String(), slices.Collect(f.RequestHeaders())
		o.back, _ = f.Inverse().Location(backLocation)
	}
	return o
}

func (o outcome) String() string {
	text := fmt.Sprintln(o.status, o.location, o.upstream, o.url)
	for _, op := range slices.Concat(o.request, o.response) {
		text += " " + strings.TrimPrefix(op.Name, "Access-Control-")
	}
	return strings.TrimPrefix(strings.Join(strings.Fields(text), " "), "0 ")
}

func ask(t *testing.T, s *site.Site, url string) string {
	t.Helper()
	return serve(s, new(site.Decision), request(t, url, nil), 0, nil).String()
}

var cases = []struct {
	url    string
	header header
	want   string
	err    error
}{
	{"http://h/api/a%2fb?q=;", nil, "api:8443 https://h/v2/a%2fb?q=; In Backend-In Out Backend-Out", nil},
	{"http://h/%61pi/%7e|", nil, "api:8443 https://h/v2/%7e%7C In Backend-In Out Backend-Out", nil},
	{"http://h/cors", fromApp, "cors:80 http://h/cors Allow-Origin Vary", nil},
	{"http://h/old/api/x", nil, "api:8443 https://h/v2/x In Backend-In Out Backend-Out", nil},
	{"http://h/old/nothing", nil, "404", route.ErrNoRoute},
	{"http://h/apix", nil, "404", route.ErrNoRoute},
	{"http://h/api/../x", nil, "400", rewrite.ErrDotSegment},
	{"https://h/cors", nil, "cors:80 http://h/cors Vary", nil},
	{"http://h/cors", header{"": "PUT"}, "put:80 http://h/cors", nil},
	{"http://h/cors", preflight, "204 Allow-Origin Vary", nil},
	{"http://h/moved", nil, "301 https://new/ Out Vary", nil},
	{"http://h/moved", preflight, "301 https://new/ Out Allow-Origin Vary", nil},
	{"http://h/port", nil, "302 http://h:8080/", nil},
	{"http://h/next?to=//elsewhere", nil, "400", ingress.ErrLocation},
	{"http://h/some/yes", nil, "302 /there", nil},
	{"http://h/some/no", nil, "some:80 http://h/some/no", nil},
	{"http://h/none", nil, "500", split.ErrNoBackend},
	{"http://h/zero", nil, "500", split.ErrNoBackend},
	{"http://h/closed", nil, "500", split.ErrInvalidBackend},
	{"http://h/split", nil, "a:80 http://h/split", nil},
	{"http://h/split", nil, "b:80 http://h/split", nil},
	{"http://early/no.example/x", nil, "400", rewrite.ErrHost},
	{"http://late/no.example/x", nil, "400", rewrite.ErrHost},
	{"http://late/ok.example/x", nil, "tenant:80 http://ok.example/x", nil},
}

func TestDecide(t *testing.T) {
	entries := shop()
	s := build(t, entries...)
	var d site.Decision // shared, so that anything left from a request shows in the next
	for _, tt := range cases {
		r := request(t, tt.url, tt.header)
		r.Port = 8080
		got := serve(s, &d, r, 0, nil)
		assert.Equal(t, tt.want, got.String(), tt.url)
		assert.ErrorIs(t, got.err, tt.err, tt.url)
	}
	assert.Equal(t, shop(), entries, "the entries were modified")
	assert.Equal(t, "cors:80 http://h/cors Vary", ask(t, s, "http://h/cors"), "without a Header")
}

func TestInverse(t *testing.T) {
	var d site.Decision
	build(t, shop()...).Decide(&d, request(t, "http://h/old/api/x", nil), nil)
	f := d.Forward(0, nil)
	assert.Equal(t, f, d.Forward(0, nil), "a retry starts from the same URL")
	for from, want := range map[string]string{
		"/v2/y":                    "/old/api/y",
		"/legacy/y":                "/mapped/y",
		"https://api:8443/v2/y":    "http://h/old/api/y",
		"https://192.0.2.1:9/v2/y": "http://h/old/api/y",
		"https://other/v2/y":       "https://other/v2/y",
	} {
		got, _ := f.Inverse("192.0.2.1:9").Location(from)
		assert.Equal(t, want, got)
	}
}

func TestForwardWithoutBackend(t *testing.T) {
	s := build(t, shop()...)
	var zero, redirected, forwarded site.Decision
	s.Decide(&redirected, request(t, "http://h/some/yes", nil), nil)
	s.Decide(&forwarded, request(t, "http://h/some/no", nil), nil)
	assert.Equal(t, []int{-1, -1, -1}, []int{zero.Pick(0), zero.PickExcept(nil), redirected.Pick(0)})
	for _, f := range []site.Forward{zero.Forward(0, nil), redirected.Forward(0, nil), forwarded.Forward(1, nil), {Status: 500}} {
		assert.Equal(t, 500, f.Status)
		assert.Empty(t, slices.Collect(f.RequestHeaders()))
		assert.Empty(t, slices.Collect(f.ResponseHeaders()))
		assert.Zero(t, f.Inverse())
	}
}

var hotPaths = []struct {
	name, url string
	header    header
}{
	{"rewrite", "http://h/api/items?page=2", nil},
	{"reroute", "http://h/old/api/a|b", nil},
	{"split", "http://h/split", nil},
	{"cors", "http://h/cors", fromApp},
	{"preflight", "http://h/cors", preflight},
	{"redirect", "http://h/moved", nil},
	{"404", "http://h/nothing", nil},
	{"400", "http://h/../x", nil},
	{"500", "http://h/closed", nil},
}

// A worker holds the memory that a proxy reuses.
type worker struct {
	decision site.Decision
	scratch  rewrite.Scratch
}

// handle makes every call that a proxy makes for r.
func (w *worker) handle(s *site.Site, r site.Request) {
	d := &w.decision
	w.scratch.Reuse()
	s.Decide(d, r, &w.scratch)
	if d.Status != 0 {
		return
	}
	picked := d.Pick(0)
	f := d.Forward(picked, &w.scratch)
	for range f.RequestHeaders() {
	}
	for range f.ResponseHeaders() {
	}
	f.Inverse()
	d.PickExcept(func(i int) bool { return i == picked })
}

func TestAllocations(t *testing.T) {
	plain := build(t, shop()...)
	combined := site.Join(build(t), site.Select(func(int, string) int { return 0 }, plain))
	for _, s := range []*site.Site{plain, combined, nil} {
		for _, tt := range hotPaths {
			w, r := new(worker), request(t, tt.url, tt.header)
			assert.Zero(t, testing.AllocsPerRun(100, func() { w.handle(s, r) }), tt.name)
		}
	}
}

func BenchmarkDecide(b *testing.B) {
	s := build(b, shop()...)
	for _, tt := range hotPaths {
		b.Run(tt.name, func(b *testing.B) {
			w, r := new(worker), request(b, tt.url, tt.header)
			b.ReportAllocs()
			for b.Loop() {
				w.handle(s, r)
			}
		})
	}
}
