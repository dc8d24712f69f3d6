package site_test

// The limits of other routes. Package guard tests that they are enforced.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

func ExampleDecision_OtherLimits() {
	app := []ingress.Backend{{Upstream: "app:80", Weight: 1}}
	limit := policy.Policy{Spec: &policy.ConnectionLimit{Max: 2}, Handled: true}
	s, _ := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/"}, Backends: app},
		{Pattern: route.Pattern{Path: "/login"}, Backends: app, Policies: policy.List{limit}},
	}, nil)

	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Path: "//login"}}, nil)
	fmt.Println("route:", d.Route.Entry.Pattern)
	for _, l := range d.OtherLimits() {
		fmt.Printf("as on %v: %v\n", l.Route.Entry.Pattern, l.Policy)
	}
	// Output:
	// route: / Prefix
	// as on /login Prefix: limit concurrent requests to 2 for each client, then 429
}

func limitedLogin(handled bool) *site.Site {
	limit := policy.Policy{Spec: &policy.ConnectionLimit{Max: 2}, Handled: handled}
	s, _ := site.New([]ingress.Entry{{Backends: to("app")}, {Pattern: path("/login"), Backends: to("app"), Policies: policy.List{limit}}}, nil)
	return s
}

func TestExplanationNamesTheLimitOfAnotherRoute(t *testing.T) {
	r := request(t, "http://h//login", nil)
	assert.Regexp(t, `\nlimit +limit concurrent .* as one for /login Prefix\n`, limitedLogin(true).Explain(r).String())
	assert.NotContains(t, limitedLogin(false).Explain(r).String(), "limit", "nothing enforces it")
}

func TestOrdinaryPathsBesideALimitDoNotAllocate(t *testing.T) {
	s := site.Join(limitedLogin(true))
	for _, url := range []string{"http://h/login", "http://h/files/a%20b?next=//login;x", "http://h/Cart/A.PNG"} {
		w, r := new(worker), request(t, url, nil)
		assert.Zero(t, testing.AllocsPerRun(100, func() { w.handle(s, r) }), url)
		assert.Empty(t, w.decision.OtherLimits(), url)
	}
}

func BenchmarkDecideBesideALimit(b *testing.B) {
	for _, c := range []struct {
		name, url string
		handled   bool
	}{
		{"unenforced", "http://h/cart/items", false},
		{"ordinary", "http://h/cart/items", true},
		{"disguised", "http://h//login", true},
	} {
		b.Run(c.name, func(b *testing.B) {
			s, w, r := limitedLogin(c.handled), new(worker), request(b, c.url, nil)
			b.ReportAllocs()
			for b.Loop() {
				w.handle(s, r)
			}
		})
	}
}

func TestCapitalsBesideAGuardDoNotAllocate(t *testing.T) {
	refusal := &ingress.Response{Status: 403}
	s, _ := site.New([]ingress.Entry{{Backends: to("app")}, {Pattern: path("/admin"), Response: refusal}, {Pattern: path("/Staff"), Response: refusal},
		{Pattern: route.Pattern{Path: "/{user}/Edit", Type: route.Template}, Response: refusal},
		{Pattern: route.Pattern{Path: "/(debug|metrics)", Type: route.RegexFirst}, Response: refusal}}, nil)
	w, r := new(worker), request(t, "http://h/Cart/A.PNG", nil)
	assert.Zero(t, testing.AllocsPerRun(100, func() { w.handle(s, r) }))
}

func TestAPathThatIsTooLongToRespellIsRefusedWithThatCause(t *testing.T) {
	scripts := route.Pattern{Path: `/.*\.php$`, Type: route.RegexFirst}
	s, _ := site.New([]ingress.Entry{{Backends: to("app")}, {Pattern: scripts, Response: &ingress.Response{Status: 403}}}, nil)
	var d site.Decision
	s.Decide(&d, request(t, "http://h/"+strings.Repeat("A", 1<<13)+".PHP", nil), nil)
	assert.Equal(t, 400, d.Status)
	assert.ErrorIs(t, d.Err, rewrite.ErrRefused)
	assert.ErrorContains(t, d.Err, "in another letter case")
}
