// What the query actions do with unusual pairs and names, and in long chains.

package rewrite_test

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
)

// The query actions of a hook work on one list of pairs, which a template with
// a query part does not split anew: a list of one empty pair stays one.
func TestOneListOfPairs(t *testing.T) {
	const noMatch, match = `^/nomatch[0-9]`, `^/p$`
	for _, c := range []struct {
		query   string
		actions []rewrite.Action
		want    string
	}{
		{"a=1&", actions(rewrite.DeleteQuery("a"), rewrite.AddQuery("c", "2")), "&c=2"},
		{"a=1&", actions(rewrite.DeleteQuery("a"), rewrite.RewritePath(noMatch, "/y?x=1"), rewrite.AddQuery("c", "2")), "&c=2"},
		{"a=1", actions(rewrite.DeleteQuery("a"), rewrite.RewritePath(noMatch, "/y?x=1"), rewrite.AddQuery("c", "2")), "c=2"},
		{"a=1&", actions(rewrite.DeleteQuery("a"), rewrite.RewritePath(match, "/y?x=1")), "x=1&"},
		{"a=1", actions(rewrite.DeleteQuery("a"), rewrite.RewritePath(match, "/y?x=1")), "x=1"},
		{"a=1&", actions(rewrite.DeleteQuery("a"), rewrite.RewritePath(match, "/y?x=1?")), "x=1"},
		{"a=1&", actions(rewrite.RewritePath(match, "/y?"), rewrite.AddQuery("c", "2")), "c=2"},
	} {
		p := program(c.actions...)
		out, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Host: "x.com", Path: "/p", RawQuery: c.query})
		if out.RawQuery != c.want || err != nil {
			t.Errorf("%q through %v is %q, %v; want %q", c.query, c.actions, out.RawQuery, err, c.want)
		}
	}
}

// Only what a hook changed is judged by its length, and only as it is left.
func TestMaxLengthOfTheResult(t *testing.T) {
	opts := &rewrite.Options{MaxLength: 5}
	for _, c := range []struct {
		in, want string // want "": ErrTooLong
		actions  []rewrite.Action
	}{
		{"/p?x=1&a=b", "/p?x=1&a=b", actions(rewrite.SetQuery("a", "b"))},
		{"/p?a=b&a=1", "/p?a=b", actions(rewrite.SetQuery("a", "b"))},
		{"/p?a=1&a=b", "", actions(rewrite.DeleteQuery("x"), rewrite.RenameQuery("a", "x"), rewrite.AddQuery("a", "b"))},
		{"/p?c=1&a=b", "", actions(rewrite.DeleteQuery("c"), rewrite.AddQuery("a", "b"))},
		{"/p?x=1&y=2&a=b", "/p?x=1&y=2&a=b", actions(rewrite.DeleteQuery("c"), rewrite.SetPort("81"), rewrite.SetQuery("a", "b"))},
		{"/p?x=1&y=2", "/p?x=1&y=2", actions(rewrite.DeleteQuery("c"), rewrite.RenameQuery("x", "x"), rewrite.KeepQuery("x", "y"))},
		{"/abcdefgh", "/abcdefgh", actions(rewrite.RewritePath("^/([a-z]*)$", "/$1"))},
		{"/abcdefgh", "/abcdefgh", actions(rewrite.ReplacePathRegex("b", "b"))},
		{"/a?long=query", "/b?long=query", actions(rewrite.RewritePath("^/a(.*)$", "/b?$1"))},
		{"/", "/a", actions(rewrite.RewritePath("^/$", "/a"), rewrite.AddPathPrefix("/abc"), rewrite.StripPathSegments(1))},
		{"/x?b", "/?a", actions(rewrite.AddQuery("long", "query"), rewrite.RewritePath("^/n[x]", "/?z?"), rewrite.RewritePath("^", "/?a?"))},
		{"/p?a", "", actions(rewrite.AddQuery("long", "query"))},
		{"/p", "", actions(rewrite.AddQuery("long", "query"))},
		{"/p", "", actions(rewrite.SetPath("/abcdef"))},
		{"/p", "", actions(rewrite.RewritePath("(p)", "/abcd$1"))},
	} {
		p := rewrite.MustCompile(rulesOf(c.actions...), opts)
		in, err := rewrite.ParseTarget("http", "x.com", c.in)
		if err != nil {
			t.Fatal(err)
		}
		out, _, err := judge(t, p, rewrite.AfterLocation, in)
		got := string(out.AppendTarget(nil))
		if c.want == "" {
			if err != rewrite.ErrTooLong {
				t.Errorf("%s through %v: %v, want ErrTooLong", c.in, c.actions, err)
			}
		} else if got != c.want || err != nil {
			t.Errorf("%s through %v is %s, %v; want %s", c.in, c.actions, got, err, c.want)
		}
	}
}

func TestLongChainOfRenames(t *testing.T) {
	list := actions(rewrite.AddQuery("a0", strings.Repeat("v", 60_000)))
	for i := range 20_000 {
		list = append(list, rewrite.RenameQuery(fmt.Sprint("a", i), fmt.Sprint("a", i+1)))
	}
	out := applied(t, program(list...), rewrite.URL{Path: "/", RawQuery: "a7=1&b=2"})
	if want := "a20000=1&b=2&a20000=v"; !strings.HasPrefix(out.RawQuery, want) {
		t.Errorf("got %.40s, want %s", out.RawQuery, want)
	}
}

func TestManyNamesThatDoNotDecode(t *testing.T) {
	names := make([]string, 20_000)
	for i := range names {
		names[i] = fmt.Sprintf("%%z%04d", i)
	}
	p := program(rewrite.DeleteQuery(names...))
	query := strings.Repeat("%zabcd&", 200_000)
	out := rewrite.URL{Path: "/", RawQuery: query + names[7] + "=1"}
	if _, err := p.Apply(rewrite.AfterLocation, &out, nil); err != nil || out.RawQuery != query[:len(query)-1] {
		t.Errorf("%.40s, %v", out.RawQuery, err)
	}
}

// collidingNames returns n names that share one slot of a hash table of up to
// 4,096 slots, and n that do not.
func collidingNames(n int) (collide, others []string) {
	const tableSize = 4_096
	for i := 0; len(collide) < n; i++ {
		name := "k" + strconv.Itoa(i)
		h := uint32(2166136261) // FNV-1a
		for j := range len(name) {
			h = (h ^ uint32(name[j])) * 16777619
		}
		if h%tableSize == 0 {
			collide = append(collide, name)
		} else if len(others) < n {
			others = append(others, name)
		}
	}
	return collide, others
}

func TestHeavyNamesThatCollide(t *testing.T) {
	optin.Heavy.Require(t)
	const n = 2_000
	collide, others := collidingNames(n)
	p := program(rewrite.DeleteQuery(collide[:n-1]...))
	gone := make(map[string]bool)
	for _, name := range collide[:n-1] {
		gone[name] = true
	}
	var query, want []string
	for i := range n - 1 {
		query = append(query, collide[i]+"=1", others[i]+"=2", "%6B"+collide[i][1:], collide[i]+"0", collide[i][:1]+"+"+collide[i][1:])
		want = append(want, others[i]+"=2")
		for _, key := range []string{collide[i] + "0", collide[i][:1] + "+" + collide[i][1:]} {
			if !gone[key] {
				want = append(want, key)
			}
		}
	}
	out := rewrite.URL{Path: "/", RawQuery: strings.Join(query, "&")}
	if _, err := p.Apply(rewrite.AfterLocation, &out, nil); err != nil || out.RawQuery != strings.Join(want, "&") {
		t.Errorf("got %.80s, error %v; want %.80s", out.RawQuery, err, strings.Join(want, "&"))
	}
}

// The filter on the first two bytes of a key must admit each of its spellings.
func TestKeysThatBeginWithAnEscape(t *testing.T) {
	var names []string
	for c := ' '; c <= '~'; c++ {
		names = append(names, string(c), string(c)+"x")
	}
	for _, name := range append(names, "é", "я", "東", "😀") {
		rest := url.QueryEscape(name[1:])
		query := fmt.Sprintf("%%%02X%s=1&%%01=2&%%%02x%s", name[0], rest, name[0], rest)
		for _, action := range actions(rewrite.DeleteQuery(name), rewrite.DeleteQueryPrefix(name)) {
			out, _, err := judge(t, program(action), rewrite.AfterLocation, rewrite.URL{Path: "/", RawQuery: query})
			if out.RawQuery != "%01=2" || err != nil {
				t.Errorf("%q through %v is %q, %v", query, action, out.RawQuery, err)
			}
		}
	}
}

// The bytes of a key do not decide if the prefix needs escaping, or if another rule names the key.
func TestPrefixesAgainstTheBytesOfKeys(t *testing.T) {
	queries := texts.UpTo("", []string{"u", "%75", "b", "%62", "+", "%", "=", "&"}, 3)
	for _, prefix := range []string{"u", "ub", "u+", "u ", "u=", "u&", "&", "%", "%75"} {
		drop, rename := rewrite.DeleteQueryPrefix(prefix), rewrite.RenameQuery("ub", "kept")
		for _, p := range []*rewrite.Program{program(drop), program(rename, drop), program(drop, rename)} {
			for _, query := range queries {
				judge(t, p, rewrite.AfterLocation, rewrite.URL{Path: "/", RawQuery: query})
			}
		}
	}
}

func TestOnlyATemplateSendsABareName(t *testing.T) {
	for want, action := range map[string]rewrite.Action{
		"wsdl=": rewrite.SetQuery("wsdl", ""),
		"wsdl":  rewrite.RewriteURL("/service", "/service?wsdl"),
	} {
		if got := requestTo(t, program(action), "/service").upstream.RawQuery; got != want {
			t.Errorf("%v sends %q, want %q", action, got, want)
		}
	}
}
