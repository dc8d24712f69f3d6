package route_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// octets lists the spellings of some octets. Expressions cannot have those after the second.
var octets = [][]string{
	{"%C3", "%c3"}, {"%A9", "%a9"}, {"%2F", "%2f"}, {"%AB", "%aB", "%Ab", "%ab"}, {"%3A", "%3a"}, {"%20", "%20"},
	{":", ":"}, {"j", "j", "%6A", "%6a"}, {"J", "J", "%4A", "%4a"}, {"~", "~", "%7E", "%7e"},
}

// However the configuration and the request spell a segment, every kind of route and of
// rewrite matches exactly if the octets are the same.
func TestAllPatternsAgreeOnEscapes(t *testing.T) {
	rng := testseed.Rand(t, 3, 7)
	spell := func(word []int, most int) (text string) {
		for _, i := range word {
			text += octets[i][rng.IntN(min(most, len(octets[i])))]
		}
		return text
	}
	for range 400 {
		word := rng.Perm(len(octets))[:1+rng.IntN(3)]
		literal, expr := "/"+spell(word, 4), "/"+regexp.QuoteMeta(spell(word, 2))
		if rng.IntN(4) == 0 {
			expr = `/\Q` + spell(word, 2) + `\E`
		}
		matchers := matchersFor(t, literal, expr)
		for range 8 {
			sent, want := word, rng.IntN(3) > 0
			if !want {
				sent = append([]int{(word[0] + 1 + rng.IntN(len(octets)-1)) % len(octets)}, word[1:]...)
			}
			path := "/" + spell(sent, 4) + "/x"
			for name, matches := range matchers {
				if matches(path) != want {
					t.Fatalf("%s on %s: want a match: %t", name, path, want)
				}
			}
		}
	}
}

// matchersFor returns every way to ask whether a path is a given segment followed by /x.
func matchersFor(t *testing.T, literal, expr string) map[string]func(path string) bool {
	matchers := make(map[string]func(string) bool)
	for _, p := range []route.Pattern{
		{Path: literal}, {Path: literal + "/x", Type: route.Exact}, {Path: literal + "/", Type: route.TextPrefix},
		{Path: literal + "/{id}", Type: route.Template}, {Path: expr + "/(.*)", Type: route.Regex},
	} {
		table, err := route.NewTable([]route.Route[int]{{Pattern: p}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		matchers[p.String()] = func(path string) bool {
			_, ok := table.Lookup("", path)
			return ok
		}
	}
	for _, action := range []rewrite.Action{
		rewrite.ReplacePathPrefix(literal, "/hit"), rewrite.ReplacePathText(literal+"/", "/hit/"),
		rewrite.RewritePathTemplate(literal+"/{id}", "/hit/{id}"), rewrite.RewritePathTemplate(literal+"/", "/hit/"),
		rewrite.RewritePath("^"+expr+"/(.*)", "/hit/$1"), rewrite.RewritePath("^"+expr+"/([a-z])$", "/hit/$1"),
		rewrite.ReplacePathRegex(expr+"/x", "/hit/x"),
	} {
		p := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil)
		matchers[action.String()] = func(path string) bool {
			heap, scratch := rewrite.URL{Path: path}, rewrite.URL{Path: path}
			steps, _, _ := p.Explain(rewrite.AfterLocation, heap)
			explained := steps[0].After
			_, err := p.Apply(rewrite.AfterLocation, &heap, nil)
			if _, again := p.Apply(rewrite.AfterLocation, &scratch, new(rewrite.Scratch)); err != nil || again != nil || scratch != heap || explained != heap {
				t.Fatalf("%v on %s: %v, %v; with a Scratch %v, %v; explained as %v", action, path, heap, err, scratch, again, explained)
			}
			return strings.HasPrefix(heap.Path, "/hit/")
		}
	}
	return matchers
}

// A class is the way to ask for one spelling.
func TestClassMatchesOneCaseOfAnEscape(t *testing.T) {
	p := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathRegex("%2[F]", "-")}}, nil)
	u := rewrite.URL{Path: "/a%2Fb%2fc"}
	if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil || u.Path != "/a-b%2fc" {
		t.Errorf("got %s, %v", u.Path, err)
	}
}

// These expressions would otherwise be compiled as a prefix or a template, which match both cases.
func TestClassMatchesOneCaseInALiteralExpression(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.RewritePath(`^/%2F/a%2[F]b/c$`, "/hit/c"),
		rewrite.RewritePath(`^/%2F/a%2[F]b/(.*)`, "/hit/$1"),
		rewrite.RewritePath(`^/%2F/a%2[F]b(/.*)`, "/hit$1"),
		rewrite.ReplacePathRegex(`^/%2F/a%2[F]b/`, "/hit/"),
	} {
		p := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil)
		for path, want := range map[string]string{"/%2F/a%2Fb/c": "/hit/c", "/%2f/a%2Fb/c": "/hit/c", "/%2F/a%2fb/c": "/%2F/a%2fb/c"} {
			u := rewrite.URL{Path: path}
			if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil || u.Path != want {
				t.Errorf("%v on %s: got %s, %v, want %s", action, path, u.Path, err, want)
			}
		}
	}
}
