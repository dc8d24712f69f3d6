package diff

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestGeneratorAimsAtEveryAction(t *testing.T) {
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		entry := &ingress.Entry{Pattern: route.Pattern{Host: everyop.URL.Host}, Rules: []rewrite.Rule{{Action: a}}}
		config := &engine.Config{Sites: []*engine.Site{{Route: &site.Route{Entry: entry}}}}
		g := NewGenerator(config, config, testseed.Of(t, 1))
		for range 500 {
			u, _ := rewrite.Parse(g.Next().URL)
			if everyop.Apply(u, a) != u {
				return
			}
		}
		t.Errorf("%v changes no generated request: add a case to paths or queryKeys", a)
	})
}

func TestGeneratorTellsActionsApart(t *testing.T) {
	template, last := rewrite.RewritePathTemplate, rewrite.Last
	const named = `^/u/(?P<a>\d+)/(?P<b>\d+)$`
	for _, pair := range [][2]rewrite.Action{
		{template("/u/{a}/f/{b}", "/{a}/{b}"), template("/u/{b}/f/{a}", "/{a}/{b}")},
		{template("/u/{a}/f/{b}", "/{b}"), template("/u/{a}/f/{b...}", "/{b}")},
		{template("/u/{a}/{$}", "/?a={a}"), template("/u/{a}/{$}", "/?a={a}?")},
		{rewrite.RewriteURL("{t}.shop.example/i.php?v=a+b&p={id}", "/{t}/{id}"), rewrite.RewriteURL("{t}.shop.example/i.php?v=a+b&p={id}", "/{id}")},
		{rewrite.RewriteURL("/u/{a}", "/?user={a}"), template("/u/{a}", "/?user={a}")},
		{rewrite.DeleteQueryPrefix("utm_"), rewrite.DeleteQuery("utm_")},
		{rewrite.DefaultQuery("lang", "en"), rewrite.SetQuery("lang", "en")},
		{rewrite.LowerPath(), rewrite.AddPathPrefix("/")},
		{template("/u/{a}", "/{a}"), last(template("/u/{a}", "/{a}"))},
		{last(rewrite.TrimPathPrefix("/u/v")), last(rewrite.TrimPathPrefix("/u/w"))},
		{last(rewrite.RewritePath(named, "/${a}")), last(rewrite.RewritePath(named, "/${b}"))},
	} {
		var configs [2]engine.Config
		var programs [2]*rewrite.Program
		for i, action := range pair {
			rules := []rewrite.Rule{{Action: action}, {Action: rewrite.AddQuery("via", "x")}}
			configs[i].Sites = []*engine.Site{{Route: &site.Route{Entry: &ingress.Entry{Rules: rules}}}}
			programs[i] = rewrite.MustCompile(rules, nil)
		}
		g, differ := NewGenerator(&configs[0], &configs[1], testseed.Of(t, 1)), false
		for range 500 {
			a, _ := rewrite.Parse(g.Next().URL)
			b := a
			programs[0].Apply(rewrite.AfterLocation, &a, nil)
			programs[1].Apply(rewrite.AfterLocation, &b, nil)
			differ = differ || a != b
		}
		if !differ {
			t.Errorf("no request tells %v from %v", pair[0], pair[1])
		}
	}
}

func TestGeneratorReachesEveryRule(t *testing.T) {
	e := new(ingress.Entry)
	for i := range 64 {
		e.Rules = append(e.Rules, rewrite.Rule{Action: rewrite.Last(rewrite.RewritePathTemplate(fmt.Sprintf("/%d/{id}/edit", i), "/{id}"))})
	}
	c := &engine.Config{Sites: []*engine.Site{{Route: &site.Route{Entry: e}}}}
	g, matching, reached := NewGenerator(c, c, testseed.Of(t, 1)), regexp.MustCompile(`^/(\d+)/[^/]+/edit$`), map[string]bool{}
	for range g.Enough() {
		u, _ := rewrite.Parse(g.Next().URL)
		if m := matching.FindStringSubmatch(u.Path); m != nil {
			reached[m[1]] = true
		}
	}
	if len(reached) != len(e.Rules) {
		t.Errorf("%d of %d rules were reached", len(reached), len(e.Rules))
	}
}
