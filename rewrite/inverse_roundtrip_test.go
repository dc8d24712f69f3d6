// There and back: what Apply produced is taken back to what the client asked for, and what it
// cannot have produced stays. Invertible names the rules that cannot be undone.

package rewrite_test

import (
	"errors"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// applyHooks runs the rules of all hooks, as a proxy does.
func applyHooks(p *rewrite.Program, client rewrite.URL) (k knownRewrite, err error) {
	k.client, k.upstream, k.program = client, client, p
	for _, h := range rewrite.Hooks() {
		r, err := p.Apply(h, &k.upstream, nil)
		if err != nil {
			return k, err
		}
		k.result = k.result.Then(r)
	}
	return k, nil
}

func (k knownRewrite) inverse() rewrite.Inverse {
	return rewrite.NewInverse(k.client, k.upstream, k.result, k.aliases...)
}

// roundTrip fails unless a Location that names what p made of the client's
// URL becomes the client's URL in normal form: with the query that the upstream
// wrote, and with the slash of an upstream's path where the rules left nothing
// of the client's. p makes the same of that as of the client's URL, unless the
// slash makes HostFromPathPrefix, a template or an expression match.
func roundTrip(t *testing.T, p *rewrite.Program, rules []rewrite.Rule, k knownRewrite) {
	t.Helper()
	v := k.inverse()
	path := k.client.Path
	if cut, _, ok := k.result.Splice(); ok && cut == len(path) && strings.HasSuffix(k.upstream.Path, "/") && !strings.HasSuffix(path, "/") {
		path += "/"
	} else if !ok && !leadsAway(k.upstream.Path) {
		// The literal text of a template comes back as the rule spells it.
		back, _ := v.Location(k.upstream.Path)
		got, _ := url.PathUnescape(back)
		if want, _ := url.PathUnescape(path); got == want {
			path = back
		}
	}
	again := k.client
	again.Path = path
	k2, err := applyHooks(p, again)
	arrives := err == nil && k2.upstream.Path == k.upstream.Path && k2.upstream.Host == k.upstream.Host
	slashMatters := slices.ContainsFunc(rules, func(r rewrite.Rule) bool {
		op := r.Action.Inner().Op()
		isExpression := op == rewrite.OpRewritePath || op == rewrite.OpReplacePathRegex
		return op == rewrite.OpHostFromPathPrefix || op == rewrite.OpRewritePathTemplate || isExpression && !arrives
	})
	if slashMatters && path != k.client.Path {
		return // see TestALocationArrivesIfItCan
	}
	query := string(rewrite.URL{RawQuery: k.upstream.RawQuery, ForceQuery: k.upstream.ForceQuery}.AppendTarget(nil))
	if k.client.Host != "" {
		want := path + query
		if k.upstream.Scheme != "" {
			scheme := k.client.Scheme
			loops := k.upstream.Scheme == "https" && k.isClientsURL(path, k.upstream.RawQuery)
			if scheme == "" || loops {
				scheme = k.upstream.Scheme
			}
			want = scheme + "://" + k.clientHostFor(scheme) + want
		} else {
			want = "//" + k.client.Host + want
		}
		if got, _ := v.Location(k.upstream.String()); got != want {
			t.Errorf("%v became %v: Location of that is %s, want %s\n%v", k.client, k.upstream, got, want, p)
		}
	}
	if target := string(k.upstream.AppendTarget(nil)); !leadsAway(target) {
		want := path + query
		if leadsAway(want) {
			if k.client.Scheme == "" || k.client.Host == "" {
				want = target
			} else {
				want = k.client.Scheme + "://" + k.client.Host + want
			}
		}
		if got, _ := v.Location(target); got != want {
			t.Errorf("%v became %v: Location of its path is %s, want %s\n%v", k.client, k.upstream, got, want, p)
		}
	}
	if !arrives {
		t.Errorf("%v became %v, but the way back leads to %v, which becomes %v, %v\n%v", k.client, k.upstream, again, k2.upstream, err, p)
	}
}

// hasOwnInverseTest reports whether the way back changes the query or need not restore the
// path's case, unlike what the tests of this file expect; see TestInverseLeadsToTheLocation.
func hasOwnInverseTest(r rewrite.Rule) bool {
	op := r.Action.Inner().Op()
	return op == rewrite.OpRewriteURL || op == rewrite.OpLowerPath
}

func TestInverseRoundTripOfAQueryThatIsOnlySpelledAnew(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.SetScheme("https")}, {Action: rewrite.RenameQuery("name", "name")}}
	p := rewrite.MustCompile(rules, nil)
	k, err := applyHooks(p, rewrite.URL{Scheme: "http", Host: "shop.example", Path: "/", RawQuery: "%6Eame=a"})
	if err != nil || k.upstream.RawQuery != "name=a" {
		t.Fatal(k.upstream, err)
	}
	roundTrip(t, p, rules, k)
}

func TestInverseRoundTrip(t *testing.T) {
	r := testseed.Rand(t, 7, 7)
	spliced := 0
	for range 2 * randomRuns() { // only one run in four splices a path
		rules := rewritetest.Rules(r, r.IntN(5))
		p := rewrite.MustCompile(rules, anyHost)
		if p.Invertible() != nil || slices.ContainsFunc(rules, hasOwnInverseTest) {
			continue
		}
		for range 4 {
			client := rewritetest.CleanURL(r)
			k, err := applyHooks(p, client)
			if err != nil || client.Path == "*" {
				continue
			}
			roundTrip(t, p, rules, k)
			if cut, put, _ := k.result.Splice(); cut+put > 0 {
				spliced++
			}
		}
		if t.Failed() {
			t.Fatalf("%v", rules)
		}
	}
	if spliced < 500 {
		t.Errorf("only %d paths were spliced", spliced)
	}
}

// locations returns values that have to do with a rewrite, most of them nearly
// what the upstream would write.
func locations(r *rand.Rand, k knownRewrite) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	_, is, _ := k.prefixes()
	start := pick("", "", "", "//", "http://", "https://", "HTTP://", "http:", "ftp://", "http:/", `http:\\`, `\\`, "/", `/\`, "///", "?", "#", " ")
	if strings.HasSuffix(start, "//") {
		start += pick(k.upstream.Host, k.upstream.Host, strings.ToUpper(k.upstream.Host), k.client.Host, "alias.example:81", "x.com", "[::1]", "[0::1]:443", "evil.example", "") +
			pick("", "", ":", ":80", ":443", "@evil.example", ".", ".evil.example", "é", `\`)
	}
	path := pick(is, is, is+"/", "", "/", "/a", strings.Replace(is, "a", "%61", 1), strings.NewReplacer("%20", " ", "%C3%A9", "é").Replace(is), k.upstream.Path, k.client.Path, is+"x") +
		pick("", "/", "/y", "/a/b", "//y", `/\y`, `\y`, "/..", "/../z", "/y/../../z", "/y/%2e%2E/z", `/y\..\..\z`, "/%2F", "/.", "/./..", "/é", "/a b", "%2fy", ";a", "\x00", "\r\n")
	return start + path + pick("", "", "?", "?a=/b", "#", "#/c?", "?//x#y")
}

func TestLocationAgainstReference(t *testing.T) {
	r := testseed.Rand(t, 8, 8)
	changed := 0
	for range randomRuns() {
		// The reference knows prefixes only.
		isTemplate := func(r rewrite.Rule) bool {
			steps := inrewrite.Steps(rewrite.MustCompile([]rewrite.Rule{r}, anyHost), r.Hook)
			isLikeOne := len(steps) > 0 && steps[0].Reverse == inspect.ByTemplate // as ^/a/(.+)$ is
			return r.Action.Inner().Op() == rewrite.OpRewritePathTemplate || isLikeOne || hasOwnInverseTest(r)
		}
		p := rewrite.MustCompile(slices.DeleteFunc(rewritetest.Rules(r, r.IntN(5)), isTemplate), anyHost)
		k, err := applyHooks(p, rewritetest.CleanURL(r))
		if err != nil {
			continue
		}
		if r.IntN(2) == 0 {
			k.aliases = []string{"alias.example:81", "[::1]"}
		}
		for range 8 {
			if likeReference(t, k, locations(r, k)) {
				changed++
			}
		}
		if t.Failed() {
			t.Fatal(p)
		}
	}
	if changed < 500 {
		t.Errorf("only %d values changed", changed)
	}
}

// likeReference holds Location to the reference, every header to what none may
// become, and reports whether Location changed the value.
func likeReference(t *testing.T, k knownRewrite, value string) bool {
	t.Helper()
	v := k.inverse()
	got, changed := v.Location(value)
	if strings.ContainsFunc(value, func(c rune) bool { return c < ' ' || c == 0x7F }) {
		if got != "" || !changed {
			t.Errorf("%v became %v: Location of %q is %q", k.client, k.upstream, value, got)
		}
	} else {
		want := k.location(value)
		isUnmapped := want == value
		if isUnmapped && k.isPrivate(value) {
			want = ""
		}
		if got != want && !(isUnmapped && got != "" && k.mayBecome(value, got)) {
			t.Errorf("%v became %v: Location of %q is %q, want %q", k.client, k.upstream, value, got, want)
		}
	}
	for header, method := range inverseMethods {
		for _, in := range []string{value, "0;url=" + value, "a=1; Path=" + value + "; Domain=" + k.upstream.Host, "<" + value + ">"} {
			got, changed := method(v, in)
			if err := checkInverse(header, in, got, changed); err != nil {
				t.Errorf("%v became %v: %v", k.client, k.upstream, err)
			}
		}
	}
	return changed
}

// FuzzInverse: any program, any clean URL, any value that an upstream may
// write, and mappings of any text.
func FuzzInverse(f *testing.F) {
	for _, seed := range []struct {
		why        string
		choices    []byte
		op         rewrite.Op
		arg1, arg2 string
		host, path string
		value      string
	}{
		{"what was trimmed comes back", nil, rewrite.OpTrimPathPrefix, "/app", "", "x.com", "/app/x", "/x?a=1#b"},
		{"nothing was left", nil, rewrite.OpTrimPathPrefix, "/app", "", "x.com", "/app", "/"},
		{"two slashes, one of which the guard drops", nil, rewrite.OpTrimPathPrefix, "/app", "", "x.com", "/app//evil.example", "/evil.example"},
		{"what is left leads away", nil, rewrite.OpAddPathPrefix, "/v2", "", "x.com", "/x", "/v2//evil.example"},
		{"what is left leads away by a backslash", nil, rewrite.OpAddPathPrefix, "/v2", "", "x.com", "/x", `/v2/\evil.example`},
		{"what was cut leads away", nil, rewrite.OpStripPathSegments, "2", "", "x.com", "//evil.example/x", "/y"},
		{"an attribute of the client's choice", nil, rewrite.OpStripPathSegments, "1", "", "x.com", "/a;Domain=evil/x", "/"},
		{"the authority as the upstream spells it", nil, rewrite.OpSetHost, "up.internal:80", "", "x.com", "/x", "HTTP://UP.internal./y"},
		{"an authority that goes on", nil, rewrite.OpSetHost, "up.internal", "", "x.com", "/x", "http://up.internal:80@evil.example/"},
		{"the authority in Unicode", nil, rewrite.OpSetHost, "xn--bcher-kva.example", "", "x.com", "/x", "//Bücher.example/y"},
		{"a prefix with raw bytes", nil, rewrite.OpAddPathPrefix, "/caf%C3%A9", "", "x.com", "/x", "/café/y"},
		{"an address", nil, rewrite.OpSetHost, "[::1]", "", "x.com", "/x", "http://[0:0::1]/"},
		{"dot-segments that lead out", nil, rewrite.OpTrimPathPrefix, "/app", "", "x.com", "/app/x", `/a\..\%2e./b`},
		{"the host of the path", nil, rewrite.OpHostFromPathPrefix, "", "", "x.com", "/y.org:81/x", "//y.org:81/z"},
		{"header injection", nil, rewrite.OpTrimPathPrefix, "/app", "", "x.com", "/app", "/a\r\nSet-Cookie: b"},
		{"quotes of a Refresh", nil, rewrite.OpTrimPathPrefix, "/o'neil", "", "x.com", "/o'neil/", "'/x'"},
	} {
		f.Add(seed.choices, byte(seed.op-1), seed.arg1, seed.arg2, seed.host, seed.path, seed.value)
	}
	f.Fuzz(func(t *testing.T, choices []byte, op byte, arg1, arg2, host, path, value string) {
		r := rand.New(&byteSource{choices})
		rules := fuzzRules(r, op, arg1, arg2)
		p, err := rewrite.Compile(rules, anyHost)
		if err != nil { // only the last rule can be wrong
			rules = rules[:len(rules)-1]
			p = rewrite.MustCompile(rules, anyHost)
		}
		client := rewrite.URL{Scheme: []string{"http", "https", ""}[r.IntN(3)], Host: host, Path: path}
		if new(rewrite.Input).Clean(&client, nil) != nil || client.Path == "*" {
			return
		}
		k, err := applyHooks(p, client)
		if err != nil {
			return
		}
		k.aliases = []string{arg1}
		if !slices.ContainsFunc(rules, hasOwnInverseTest) {
			likeReference(t, k, value)
			k.aliases = nil
			if p.Invertible() == nil {
				roundTrip(t, p, rules, k)
			}
		}

		m, err := rewrite.CompileMappings([]rewrite.Mapping{
			{Kind: rewrite.MapLocation, From: arg1, To: arg2},
			{Kind: rewrite.MapCookiePath, From: arg1, To: arg2},
		}, nil)
		if err != nil {
			return
		}
		v := k.inverse().With(m)
		for header, method := range inverseMethods {
			for _, in := range []string{value, "a=1; Path=" + value} {
				got, changed := method(v, in)
				if err := checkInverse(header, in, got, changed); err != nil {
					t.Errorf("%q to %q: %v", arg1, arg2, err)
				}
			}
		}
	})
}

func TestInvertible(t *testing.T) {
	invertible := map[rewrite.Op]bool{}
	for _, c := range []struct {
		action rewrite.Action
		want   bool
	}{
		{rewrite.SetHost("x.com"), true},
		{rewrite.SetHostname("x.com"), true},
		{rewrite.SetPort("8080"), true},
		{rewrite.HostFromPathPrefix(), true},
		{rewrite.ReplaceHostSuffix("example.com", "internal"), true},
		{rewrite.SetPath("/a"), false},
		{rewrite.AddPathPrefix("/a"), true},
		{rewrite.TrimPathPrefix("/a", "/b"), true},
		{rewrite.StripPathSegments(2), true},
		{rewrite.ReplacePathPrefix("/a", "/b"), true},
		{rewrite.TrimPathText("/a"), false},
		{rewrite.ReplacePathText("/a", "/b"), false},
		{rewrite.RewritePath("^/a(/|$)(.*)", "/$2"), true},
		{rewrite.RewritePath("(?i)^/a(/.*)?$", "$1"), true},
		{rewrite.RewritePath("^/a/(.*)$", "/$1"), true},
		{rewrite.RewritePath("^/a(.*)$", "/$1"), false},
		{rewrite.RewritePath("^/a/?(.*)", "/$1"), false},
		{rewrite.RewritePath("^/(.*)$", "/a/$1"), true},
		{rewrite.RewritePath("^/(.*)$", "/$1/a"), false},
		{rewrite.RewritePath("^/b/(.+?)", "/a/$1"), false},
		{rewrite.RewritePath("^/b/([0-9]+)$", "/a/$1"), false},
		{rewrite.RewritePath("^/b(.+)", "/a$1"), false},
		{rewrite.ReplacePathRegex("^/a(/|$)(.*)", "/$2"), true},
		{rewrite.ReplacePathRegex("a", "b"), false},
		{rewrite.AddQuery("a", "1"), true},
		{rewrite.SetQuery("a", "1"), true},
		{rewrite.DeleteQuery("a"), true},
		{rewrite.RenameQuery("a", "b"), true},
		{rewrite.KeepQuery("a"), true},
		{rewrite.DropQuery(), true},
		{rewrite.RewritePathTemplate("/u/{id}", "/p/{id}"), true},
		{rewrite.RewritePathTemplate("/u/{id}", "/p?id={id}"), false},
		{rewrite.RewriteURL("/u/{id}", "/p?id={id}"), true},
		{rewrite.RewriteURL("{t}.x.com/u/{id}", "y.org/p/{id}"), true},
		{rewrite.RewriteURL("/u?id={id}", "/p"), false},
		{rewrite.LowerPath(), true},
		{rewrite.DefaultQuery("a", "1"), true},
		{rewrite.DeleteQueryPrefix("a"), true},
		{rewrite.SetScheme("https"), true},
	} {
		invertible[c.action.Op()] = c.want
		t.Run(c.action.String(), func(t *testing.T) {
			p := rewrite.MustCompile(rulesOf(c.action), anyHost)
			if err := p.Invertible(); (err == nil) != c.want {
				t.Errorf("got %v, want invertible %t", err, c.want)
			}
		})
	}
	for _, op := range simpleOps {
		if _, ok := invertible[op]; !ok {
			t.Errorf("no case for %v", op)
		}
	}
}

// Every such rule of every hook is named, in the order of the rules.
func TestInvertibleNamesEveryRule(t *testing.T) {
	p := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.SetPath("/a"), Origin: rewrite.Origin{Key: "first"}},
		{Order: 1, Action: rewrite.TrimPathText("/a")},
		{Action: rewrite.TrimPathPrefix("/a")},
		{Action: rewrite.RewritePath("^/a(.*)$", "/$1"), Origin: rewrite.Origin{Key: "fourth", Index: 2, Offset: 7}},
		{Hook: rewrite.BeforeLocation, Action: rewrite.ReplacePathRegex("a", "b")},
	}, nil)
	err := p.Invertible()
	var errs rewrite.RuleErrors
	if !errors.As(err, &errs) {
		t.Fatalf("got %v, want RuleErrors", err)
	}
	want := []rewrite.RuleError{
		{Index: 0, Origin: rewrite.Origin{Key: "first"}, Op: rewrite.OpSetPath},
		{Index: 1, Op: rewrite.OpTrimPathText},
		{Index: 3, Origin: rewrite.Origin{Key: "fourth", Index: 2, Offset: 7}, Op: rewrite.OpRewritePath},
		{Index: 4, Op: rewrite.OpReplacePathRegex},
	}
	if len(errs) != len(want) {
		t.Fatalf("got %d rules, want %d:\n%v", len(errs), len(want), err)
	}
	for i, e := range errs {
		if e.Err == nil {
			t.Errorf("rule %d: no reason", e.Index)
		}
		if got := (rewrite.RuleError{Index: e.Index, Origin: e.Origin, Op: e.Op, Param: e.Param}); got != want[i] {
			t.Errorf("fault %d is of %+v, want %+v", i, got, want[i])
		}
	}
}

func TestInvertibleWithoutRules(t *testing.T) {
	var none *rewrite.Program
	for name, p := range map[string]*rewrite.Program{"nil": none, "zero": {}, "no rules": rewrite.MustCompile(nil, nil)} {
		if err := p.Invertible(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestInvertibleOfChains(t *testing.T) {
	for _, list := range [][]rewrite.Action{
		{rewrite.SetQuery("p", "1"), rewrite.RewriteURL("/i?p={id}", "/posts/{id}")},
		{rewrite.RewritePathTemplate("/u/{id}", "/Users/{id}/p"), rewrite.LowerPath()},
		{rewrite.AddPathPrefix("/A"), rewrite.LowerPath()},
	} {
		if err := rewrite.MustCompile(rulesOf(list...), nil).Invertible(); err == nil || !strings.Contains(err.Error(), "rule 1") {
			t.Errorf("%v: got %v, want a fault of rule 1", list, err)
		}
	}
}

// Invertible names rules and not bytes.
func TestInvertibleHasNoOffset(t *testing.T) {
	var faults rewrite.RuleErrors
	if err := program(rewrite.SetPath("/a"), rewrite.RewritePath("b+", "/a")).Invertible(); !errors.As(err, &faults) {
		t.Fatal(err)
	}
	for _, fault := range faults {
		if fault.Offset != -1 {
			t.Errorf("%v: offset %d", fault, fault.Offset)
		}
	}
}
