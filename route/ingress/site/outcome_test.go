package site_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// An Outcome has a status exactly if every pick of the handler leads to that status.
func TestOutcomeAgreesWithEveryPick(t *testing.T) {
	valid := ingress.Backend{Upstream: "app:80", Weight: 1}
	invalid, unavailable, idle := ingress.Backend{Invalid: true, Weight: 1}, ingress.Backend{Invalid: true, InvalidStatus: 503, Weight: 1}, valid
	idle.Weight = 0
	for _, c := range []struct {
		backends       []ingress.Backend
		status, picked int
	}{
		{[]ingress.Backend{valid}, 0, 0},
		{[]ingress.Backend{unavailable}, 503, 0},
		{[]ingress.Backend{idle}, 500, -1},
		{[]ingress.Backend{idle, unavailable}, 503, 1},
		{[]ingress.Backend{unavailable, unavailable}, 503, -1},
		{[]ingress.Backend{invalid, unavailable}, 0, -1},
		{[]ingress.Backend{valid, invalid}, 0, -1},
	} {
		s, _ := site.New([]ingress.Entry{{Backends: c.backends}}, nil)
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "shop.example", Path: "/"}}, nil)
		o := d.Outcome(0)
		assert.Equal(t, [2]int{c.status, c.picked}, [2]int{o.Status, o.Picked}, "%v", c.backends)
		for hash := uint64(1); hash < 8; hash++ {
			served := d.Forward(d.Pick(hash), nil)
			assert.Equal(t, served.Status, d.Outcome(hash).Status)
			assert.True(t, o.Status == 0 || o.Status == served.Status && o.Err == served.Err, "%v", c.backends)
		}
	}
}

func ExampleOfProgram() {
	p := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Hook: rewrite.Forward, Action: rewrite.SetHost("users.internal")},
	}, nil)
	x := site.OfProgram(p).Explain(site.Request{URL: rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/users"}})
	fmt.Println(x.Decision.Outcome(0).Forwards[0].URL)
	// Output: https://users.internal/users
}
