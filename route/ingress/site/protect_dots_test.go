package site_test

// The cost of refusing hidden dots and of stand-ins, and the Sites that package guard's tests cannot build.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

const guardedElsewhere = `{host: staff, path: /admin, upstream: "x:1", policies: [{access: {allow: [192.0.2.0/24]}}]}`

// siteOf compiles entries in YAML.
func siteOf(t *testing.T, opts site.Options, list ...string) *site.Site {
	var entries []ingress.Entry
	require.NoError(t, yaml.Unmarshal([]byte("["+strings.Join(list, ", ")+"]"), &entries))
	opts.Guard = enforcesAll.Guard
	s, _ := site.New(entries, &opts)
	return s
}

// statusOf returns the status of the Decision for a path of the host "h".
func statusOf(s *site.Site, path string) int {
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path}}, nil)
	return d.Status
}

// keep lets dot-segments reach the routes.
var keep = site.Options{Input: &rewrite.Input{DotSegments: rewrite.KeepDotSegments}}

func TestEachSiteJudgesHiddenDotsByItsOwnTables(t *testing.T) {
	open := siteOf(t, keep, `{host: h, path: /hook, upstream: "x:1"}`, `{host: other, response: {status: 403}}`)
	joined := site.Join(open, siteOf(t, keep, guardedElsewhere))
	for range 2 {
		assert.Equal(t, 0, statusOf(open, "/hook/..%2Fadmin"))
		assert.Equal(t, 400, statusOf(joined, "/hook/..%2Fadmin"))
		assert.Equal(t, 400, statusOf(joined.Continue(joined), "/hook/..%2Fadmin"))
	}
}

func TestRefusalOfAWiderHostCountsIfRequestsCanReachIt(t *testing.T) {
	const (
		open    = `{host: h, path: /img, path_type: TextPrefix, upstream: "x:1", rules: [{action: {replacePathText: [/img, /public/]}}]}`
		refusal = `{path: /admin, response: {status: 403}}`
	)
	nextHost := site.Options{Input: keep.Input, Cluster: &ingress.Cluster{Table: &route.Options{TryNextHost: true}}}
	assert.Equal(t, 0, statusOf(siteOf(t, keep, open, refusal), "/img/..%2Fadmin"))
	assert.Equal(t, 400, statusOf(siteOf(t, nextHost, open, refusal), "/img/..%2Fadmin"))
	assert.Equal(t, 400, statusOf(site.Join(siteOf(t, keep, open), siteOf(t, keep, refusal)), "/img/..%2Fadmin"))
}

func TestKeptDotSegmentsDoNotLeaveTheirRoute(t *testing.T) {
	s := siteOf(t, keep, `{host: h, path: /hook, upstream: "x:1"}`, guardedElsewhere)
	for path, want := range map[string]int{"/hook/a/./b": 0, "/hook/a/../b": 400, "/hook/../admin": 400, "/hook/a%2Fb/../../admin": 400} {
		assert.Equal(t, want, statusOf(s, path), path)
	}
}

func TestKeptDotSegmentsHideNoGuard(t *testing.T) {
	s := siteOf(t, keep, `{host: h, upstream: "x:1"}`, `{host: h, path: /shop, upstream: "y:1"}`, strings.Replace(guardedElsewhere, "staff", "h", 1))
	for path, want := range map[string]int{"/./admin": 400, "/%2e/admin": 400, "/a/../admin": 400, "/./shop": 0, "/.well-known": 0} {
		assert.Equal(t, want, statusOf(s, path), path)
	}
}

func TestLookingForHiddenDotsDoesNotAllocate(t *testing.T) {
	testsize.SkipRace(t) // which empties pools at random
	s := siteOf(t, site.Options{}, guardedElsewhere,
		`{host: h, path: /plain, upstream: "x:1"}`,
		`{host: h, path: /route, upstream: "x:1", rules: [{action: {addPathPrefix: /public}}]}`,
		`{host: h, path: /backend, upstream: "x:1", forward_rules: [{hook: Forward, action: {addPathPrefix: /public}}]}`,
	)
	var d site.Decision
	for path, scratch := range map[string]*rewrite.Scratch{"/plain": nil, "/route": new(rewrite.Scratch), "/backend": nil} {
		r := site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path + strings.Repeat("/a..b/c%20d.png", 10)}}
		assert.Zero(t, testing.AllocsPerRun(100, func() {
			scratch.Reuse()
			s.Decide(&d, r, scratch)
		}), path)
		assert.Zero(t, d.Status, path)
	}
}

func TestOnlyARequestThatMeetsAStandInAllocates(t *testing.T) {
	testsize.SkipRace(t)
	standIn := ingress.Entry{Pattern: route.Pattern{Host: "h", Path: "/admin"}, Backends: []ingress.Backend{{Upstream: "y:1", Weight: 1}}}
	standIn.Close(ingress.CodeDropped)
	last, _ := site.New([]ingress.Entry{standIn}, nil)
	s := site.Join(siteOf(t, site.Options{}, `{path: /, upstream: "x:1"}`, `{path: /admin/logo, upstream: "x:1"}`), last)
	var d site.Decision
	for path, allocates := range map[string]bool{"/cart": false, "/admin/logo": true} {
		r := site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path}}
		assert.Equal(t, allocates, testing.AllocsPerRun(10, func() { s.Decide(&d, r, nil) }) > 0, path)
	}
}

func TestHiddenDotsWork(t *testing.T) {
	const webhook = `{host: h, path: /webhook, upstream: "x:1"}`
	c := cost.NewCounter(t)

	// The sizes choose the segment, so this compares the padded path with and without dots.
	c.Growth("a padded path", 0, 1, 1, func(n int) func() {
		s := siteOf(t, keep, webhook, guardedElsewhere)
		path := "/webhook/" + []string{"zz", ".."}[n] + "%2Fb%3B%5Cb;%5C%2F//c/" + strings.Repeat(";/", 2000)
		return func() { statusOf(s, path) }
	})

	c.Growth("guards are compared once", 10, 100, 1.5, func(n int) func() {
		list := []string{strings.Replace(guardedElsewhere, "staff", "h", 1)}
		for i := range n {
			list = append(list, strings.Replace(guardedElsewhere, "staff", fmt.Sprint("staff", i), 1))
		}
		s := siteOf(t, keep, list...)
		return func() {
			for range 1000 {
				statusOf(s, "/admin/a/..%2Fb")
			}
		}
	})
}
