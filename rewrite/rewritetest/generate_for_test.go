package rewritetest

import (
	"net/url"
	"slices"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// Rules whose words CleanURL never has find them in a good part of the URLs,
// which are clean.
func TestCleanURLForFindsWhatRulesLookFor(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.TrimPathPrefix("/shop/", "kiosk"), rewrite.TrimPathText("/sh"), rewrite.ReplacePathPrefix("/shop/cart", "/"),
		rewrite.ReplacePathText("/Shop%2F", "/x"), rewrite.TrimPathPrefix("/caf\u00e9"),
		rewrite.RewritePath(`^/users/([0-9]+)/orders(/.*)?$`, "/o/$1$2"), rewrite.RewritePath(`(?i)^/(shop|kiosk)/[^/]{2,4}$`, "/$1"),
		rewrite.ReplacePathRegex(`\d{3,}-[x-z]`, "n"), rewrite.RewritePath(`^/shop(/|$)(.*)`, "/$2"),
		rewrite.DeleteQuery("token", "sid"), rewrite.RenameQuery("user id", "uid"), rewrite.SetQuery("100%&", "1"), rewrite.AddQuery("via", "x"),
		rewrite.KeepQuery("only"), rewrite.ReplaceHostSuffix(".shop.example", "kiosk.example"),
	} {
		rules := []rewrite.Rule{{Action: action}}
		p := rewrite.MustCompile(rules, nil)
		r := source(t)
		changed := 0
		const urls = 2_000
		for range urls {
			u := CleanURLFor(r, rules)
			for _, dots := range []rewrite.DotSegments{rewrite.RefuseDotSegments, rewrite.KeepDotSegments, rewrite.ResolveDotSegments} {
				if !isClean(u, dots) {
					t.Fatalf("%v: %#v is not clean under DotSegments %d", action, u, dots)
				}
			}
			in := u
			result, err := p.Apply(rewrite.AfterLocation, &u, nil)
			if err := Check(p, rewrite.AfterLocation, in, u, result, err); err != nil {
				t.Fatal(err)
			}
			if result.Changed() != 0 {
				changed++
			}
		}
		if changed < urls/5 || changed == urls && action.Op() != rewrite.OpAddQuery {
			t.Errorf("%v: %d of %d URLs change", action, changed, urls)
		}
	}
}

func TestCleanURLForHasTheBarePrefix(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.TrimPathPrefix("/my/shop"), rewrite.TrimPathPrefix("/kiosk", "my/shop/"), rewrite.TrimPathText("/my/shop"),
		rewrite.ReplacePathPrefix("/my/shop", "/"), rewrite.ReplacePathText("/my/shop/", "/"),
		rewrite.RewritePath(`^/my/shop/(.+)/(\d+)$`, "/$1"), rewrite.ReplacePathRegex(`^/my/shop/`, "/"),
		rewrite.RewritePathTemplate("/my/shop/{id}", "/{id}"), rewrite.RewriteURL("shop.example/my/shop/{rest...}", "/{rest}"),
	} {
		rules, r, found := []rewrite.Rule{{Action: action}}, source(t), false
		for i := 0; i < 5000 && !found; i++ {
			found = CleanURLFor(r, rules).Path == "/my/shop"
		}
		if !found {
			t.Errorf("%v: none of 5,000 paths is /my/shop", action)
		}
	}
}

// Two rules, of which the second looks at what the first has left.
func TestCleanURLForChains(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.TrimPathPrefix("/kiosk")}}
	p := rewrite.MustCompile(rules, nil)
	r := source(t)
	both := 0
	for range 2_000 {
		u := CleanURLFor(r, rules)
		before := len(u.Path)
		if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err == nil && before-len(u.Path) >= len("/shop/kiosk")-1 {
			both++
		}
	}
	if both < 100 {
		t.Errorf("%d of 2,000 paths had both prefixes", both)
	}
}

func TestCleanURLForAnyRules(t *testing.T) {
	r := source(t)
	for range 2_000 {
		rules := append(Rules(r, r.IntN(4)), rewrite.Rule{}, rewrite.Rule{Action: rewrite.RewritePath("(", "")}, rewrite.Rule{Action: rewrite.TrimPathPrefix()})
		if u := CleanURLFor(r, rules); !isClean(u, rewrite.RefuseDotSegments) {
			t.Fatalf("%#v is not clean", u)
		}
	}
	a, b := source(t), source(t)
	for range 100 {
		if CleanURLFor(a, nil) != CleanURLFor(b, nil) {
			t.Fatal("equal sources make different URLs")
		}
	}
}

// A property such as "the upstream gets one owner" must meet a client that sends one too.
func TestCleanURLForHasWrittenNames(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.RewritePathTemplate("/accounts/{id}", "/bills?v=1&owner={id}"), rewrite.RenameQuery("user", "owner"),
		rewrite.Last(rewrite.RewritePath(`^/accounts/([0-9]+)$`, "/bills?owner=$1")),
	} {
		rules := []rewrite.Rule{{Action: action}}
		p, r, twice := rewrite.MustCompile(rules, nil), source(t), 0
		for range 1000 {
			u := CleanURLFor(r, rules)
			_, _ = p.Apply(rewrite.AfterLocation, &u, nil)
			if query, _ := url.ParseQuery(u.RawQuery); len(query["owner"]) > 1 {
				twice++
			}
		}
		if twice < 20 {
			t.Errorf("%v: %d of 1,000 URLs end with two owners", action, twice)
		}
	}
}

func TestOtherRulesDoNotCrowdOutAPrefixOrAHostSuffix(t *testing.T) {
	pages := slices.Repeat([]rewrite.Rule{{Action: rewrite.RewriteURL("shop.example/cart", "/basket")}}, 40)
	for _, action := range []rewrite.Action{rewrite.TrimPathText("/kiosk"), rewrite.ReplaceHostSuffix("old.example", "new.example")} {
		alone := []rewrite.Rule{{Action: action}}
		p, rules, r, changed := rewrite.MustCompile(alone, nil), slices.Concat(pages, alone), source(t), 0
		for range 1000 {
			u := CleanURLFor(r, rules)
			result, _ := p.Apply(rewrite.AfterLocation, &u, nil)
			if result.Changed() != 0 {
				changed++
			}
		}
		if changed < 150 {
			t.Errorf("%v: %d of 1,000 URLs change", action, changed)
		}
	}
}

// Users compare their rules with package regexp, which does not decode letters.
func TestSampleOfAnExpressionKeepsItsSpelling(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.RewritePath(`^/users$`, "/u")}}
	p, r := rewrite.MustCompile(rules, nil), source(t)
	for range 1000 {
		in := CleanURLFor(r, rules)
		out := in
		_, _ = p.Apply(rewrite.AfterLocation, &out, nil)
		if out != in && in.Path != "/users" {
			t.Fatalf("%v matches", in)
		}
	}
}

// Query rules skip the path "*", so a query there would fail the properties of correct rules.
func TestTheAsteriskHasNoQuery(t *testing.T) {
	r := source(t)
	for range 5000 {
		u := CleanURL(r)
		if u.Path == "*" && (u.RawQuery != "" || u.ForceQuery) {
			t.Fatalf("%#v has a query", u)
		}
	}
}
