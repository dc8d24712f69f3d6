// RewriteURL, whose templates have a host, a path and a query: what it does, and how it is mapped back.

package rewrite_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/templatetest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func ExampleRewriteURL() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.Last(rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}"))},
		{Action: rewrite.Last(rewrite.RewriteURL("{tenant}.shop.example/{rest...}", "/t/{tenant}/{rest}"))},
	}, nil)
	for _, text := range []string{
		"https://blog.example/index.php?p=42&lang=en",
		"https://blog.example/index.php?p=..%2Fadmin",
		"https://acme.shop.example/cart",
	} {
		client, _ := rewrite.Parse(text)
		u := client
		result, _ := program.Apply(rewrite.AfterLocation, &u, nil)
		location, _ := rewrite.NewInverse(client, u, result).Location("/posts/43")
		fmt.Println(u, location)
	}
	// Output:
	// https://blog.example/posts/42?lang=en /index.php?p=43
	// https://blog.example/index.php?p=..%2Fadmin /posts/43
	// https://acme.shop.example/t/acme/cart /posts/43
}

func ExampleDeleteQueryPrefix() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.LowerPath()},
		{Action: rewrite.DeleteQueryPrefix("utm_")},
		{Action: rewrite.DefaultQuery("lang", "en")},
	}, nil)
	for _, query := range []string{"utm_source=mail&q=Go", "lang=de"} {
		u := rewrite.URL{Path: "/Docs/Caf%C3%A9", RawQuery: query}
		_, err := program.Apply(rewrite.AfterLocation, &u, nil)
		fmt.Println(u, err)
	}
	// Output:
	// /docs/caf%C3%A9?q=Go&lang=en <nil>
	// /docs/caf%C3%A9?lang=de <nil>
}

var internalHosts = &rewrite.Options{AllowedHosts: []string{"*.internal"}}

// hostAndTarget parses host/path?query.
func hostAndTarget(t *testing.T, text string) rewrite.URL {
	t.Helper()
	host, target, _ := strings.Cut(text, "/")
	u, err := rewrite.ParseTarget("http", host, "/"+target)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// rewritten returns host/path?query after the actions, or the name of the error.
func rewritten(t *testing.T, in string, list ...rewrite.Action) string {
	t.Helper()
	out, _, err := judge(t, rewrite.MustCompile(rulesOf(list...), internalHosts), rewrite.AfterLocation, hostAndTarget(t, in))
	if err != nil {
		return errorNames[err]
	}
	return string(out.AppendTarget([]byte(out.Host)))
}

func TestRewriteURL(t *testing.T) {
	for templates, cases := range map[[2]string]map[string]string{ // an empty result means unchanged
		{"/index.php?p={id}", "/posts/{id}"}: {
			"/index.php?a&%70=42&&p=43&b=%zz": "/posts/42?a&&b=%zz",
			"/index.php?p=a+b%2B%26=c;d?{":    "/posts/a%20b%2B%26=c%3Bd%3F%7B",
			"/index.php?p=..;":                "ErrDotSegment",
			"/index.php?p=...":                "/posts/...",
			"/index.php?p=&p=1":               "", "/index.php?p": "", "/index.php?P=1": "", "/index.php/?p=1": "",
			"/index.php?p=..": "", "/index.php?p=%2e": "", "/index.php?p=a/b": "", "/index.php?p=a%2fb": "",
			`/index.php?p=a\b`: "", "/index.php?p=%5C": "", "/index.php?p=%0a": "", "/index.php?p=%7F": "", "/index.php?p=%2": "",
		},
		{"/?a={a}&b={b}", "/.{a}{b}/x"}: {"/?b=2&a=1": "/.12/x", "/?a=.&b=.": ""},
		{"/{a}/{b}", "x.com/.{a}/{b}"}:  {"/./b": "ErrDotSegment"},
		{"/?view=a+b&id={id}&flag=", "/v?n={id}"}: {
			"/?flag&id=a+b%2F/%&view=a%20b": "/v?n=a+b%2F/%25",
			"/?flag=1&id=1&view=a+b":        "", "/?id=1&view=a+b": "", "/?flag&id=1&view=x&view=a+b": "",
		},
		{"/users/{id}", "/u?user={id}&via=gw"}: {"/users/a&b+%2F?x&user=9&%76ia": "/u?user=a%26b%2B%2F&via=gw&x"},
		{"/users/{id}", "/u?user={id}?"}:       {"/users/7?x=1": "/u?user=7"},
		{"{t}.shop.example/", "/t/{t}/?t={t}"}: {
			"ACME.Shop.example.:81/a%2Fb": "ACME.Shop.example.:81/t/acme/a%2Fb?t=acme",
			"A_b.shop.example/x":          "A_b.shop.example/t/a_b/x?t=a_b",
			"a.b.shop.example/":           "", "shop.example/": "", "a.shop.example.com/": "", "/": "",
		},
		{"bücher.example/", "up.example/"}: {"xn--bcher-kva.example:81/a?q": "up.example/a?q"},
		{"[2001:db8::1]/", "up:81/"}:       {"[2001:DB8:0::1]:82/a": "up:81/a", "[::1]/a": ""},
		{"/{t}/", "{t}.internal:81/"}: {
			"x.com/%41cme-1/a":                        "acme-1.internal:81/a",
			"x.com/" + strings.Repeat("a", 63) + "/a": strings.Repeat("a", 63) + ".internal:81/a",
			"x.com/" + strings.Repeat("a", 64) + "/a": "",
			"x.com/a.b/": "", "x.com/a@b/": "", "x.com/-a/": "", "x.com/a%2eb/": "", "x.com/%E2%84%AA/": "",
		},
		{"/?h={h}&d={d}", "{h}.{d}/"}: {"/?h=a&d=internal": "a.internal/", "/?h=a&d=com": "ErrHost", "/?h=a+b&d=internal": ""},
	} {
		for in, want := range cases {
			if want == "" {
				want = in
			}
			if got := rewritten(t, in, rewrite.RewriteURL(templates[0], templates[1])); got != want {
				t.Errorf("%q makes %s of %s, want %s", templates, got, in, want)
			}
		}
	}
	if err := rewrite.Validate(rulesOf(rewrite.RewriteURL("/{t}", "{t}.x.com/")), nil); err == nil || !strings.Contains(err.Error(), "AllowedHosts") {
		t.Errorf("a host with a parameter and no allowed hosts: %v", err)
	}
	p := rewrite.MustCompile(rulesOf(rewrite.RewriteURL("/{a}/{b}/{c}/{d}", "{a}.{b}.{c}.{d}/")), anyHost)
	if _, _, err := judge(t, p, rewrite.AfterLocation, withPath("/127/0/0/1")); err != rewrite.ErrHost {
		t.Errorf("an address as the host: %v", err)
	}
}

// Each action finds the URL as the rules before it left it.
func TestNewActionsInChains(t *testing.T) {
	post, def, drop := rewrite.RewriteURL("up.example/?p={id}", "/{id}?k=1"), rewrite.DefaultQuery, rewrite.DeleteQueryPrefix
	for _, c := range []struct {
		list     []rewrite.Action
		in, want string
	}{
		{actions(rewrite.SetHost("up.example"), rewrite.RenameQuery("id", "p"), post, rewrite.RenameQuery("k", "j"), rewrite.SetHost("x.com")), "/?id=7", "x.com/7?j=1"},
		{actions(rewrite.SetHostname("up.example"), post, rewrite.SetPort("81")), "x.com/?p=7", "up.example:81/7?k=1"},
		{actions(def("p", "1"), post), "up.example/", "up.example/1?k=1"},
		{actions(rewrite.Last(post), rewrite.DropQuery()), "up.example/?p=1&a", "up.example/1?k=1&a"},
		{actions(def("a", "1"), def("b", "x y"), def("a", "2"), def("c", "")), "/?%63", "/?%63&a=1&b=x%20y"},
		{actions(rewrite.DeleteQuery("a"), def("a", "1"), rewrite.RenameQuery("a", "b")), "/?a=2", "/?b=1"},
		{actions(drop("utm_", "u", "a b")), "/?%75tm&x&utm_%zz=1&a+bc&&a", "/?x&&a"},
		{actions(rewrite.RenameQuery("utm_id", "id"), drop("utm_"), rewrite.RenameQuery("x", "utm_x"), rewrite.AddQuery("utm_y", "")), "/?utm_id=1&utm_x=2&x=3", "/?id=1&utm_x=3&utm_y="},
		{actions(rewrite.LowerPath()), "/A%41%5a%4F%2F%c3%A9%5B?Q", "/a%61%7a%6F%2F%c3%A9%5B?Q"},
		{actions(rewrite.AddPathPrefix("/A"), rewrite.LowerPath(), rewrite.TrimPathPrefix("/a/b"), rewrite.AddPathPrefix("/C")), "/B/D", "/C/d"},
		{actions(rewrite.Last(rewrite.LowerPath()), rewrite.SetPath("/x")), "/a", "/a"},
	} {
		if got := rewritten(t, c.in, c.list...); got != c.want {
			t.Errorf("%v makes %s of %s, want %s", c.list, got, c.in, c.want)
		}
	}
}

// A meaning is a URL as an upstream reads it.
type meaning struct {
	host     string
	segments []string
	pairs    []string // name, "=" and value
}

// unescape decodes s, in which a stray "%" is data.
func unescape(s string, plusIsSpace bool) string {
	if plusIsSpace {
		s = strings.ReplaceAll(s, "+", " ")
	}
	return anEscape.ReplaceAllStringFunc(s, func(e string) string { text, _ := url.PathUnescape(e); return text })
}

var (
	anEscape   = regexp.MustCompile(`%[0-9a-fA-F]{2}`)
	aParameter = regexp.MustCompile(`\{\w+\}`)
	aLabel     = regexp.MustCompile(`^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$`)
	notSegment = regexp.MustCompile(`^\.\.?$|[/\\\x00-\x1f\x7f]`)
)

func meaningOf(u rewrite.URL) meaning {
	m := meaning{host: u.Host}
	for _, segment := range strings.Split(u.Path, "/")[1:] {
		m.segments = append(m.segments, unescape(segment, false))
	}
	for pair := range strings.SplitSeq(u.RawQuery, "&") {
		if name, value, _ := strings.Cut(pair, "="); pair != "" {
			m.pairs = append(m.pairs, unescape(name, true)+"="+unescape(value, true))
		}
	}
	return m
}

// referenceURL is RewriteURL on decoded text, for templates without {name...} and {$}.
func referenceURL(fromText, toText string, u rewrite.URL) (out meaning, matched bool) {
	parse := func(text string) meaning {
		text, query, _ := strings.Cut(text, "?")
		host, path, _ := strings.Cut(text, "/")
		return meaningOf(rewrite.URL{Host: host, Path: "/" + path, RawQuery: query})
	}
	from, to, in := parse(fromText), parse(toText), meaningOf(u)
	values, misfits := map[string]string{}, map[string]bool{}
	bind := func(pattern, text []string, valid func(string) bool) bool {
		return slices.EqualFunc(pattern, text, func(want, got string) bool {
			values[want] = got
			return want == got || aParameter.MatchString(want) && valid(got)
		})
	}
	notEmpty := func(s string) bool { return s != "" }

	isLabelOfAName := func(s string) bool { return s != "" && !strings.HasPrefix(u.Host, "[") }

	name, _, err := net.SplitHostPort(u.Host)
	if err != nil {
		name = u.Host
	}
	matched = from.host == "" || bind(strings.Split(from.host, "."), strings.Split(strings.ToLower(strings.TrimSuffix(name, ".")), "."), isLabelOfAName)
	var rest []string
	if n := len(from.segments) - 1; from.segments[n] == "" && len(in.segments) > n {
		from.segments, in.segments, rest = from.segments[:n], in.segments[:n], in.segments[n:]
	}
	fromPath, _, _ := strings.Cut(fromText, "?")
	written, spelled := strings.Split(fromPath, "/")[1:], strings.Split(u.Path, "/")[1:]
	for i := range min(len(from.segments), len(in.segments)) {
		if mixedSegment.MatchString(written[i]) {
			ref := templatetest.New("/" + written[i])
			found, ok := ref.Match("/" + spelled[i])
			for j, value := range found {
				values[ref.Names[j]] = unescape(value, false)
			}
			matched, from.segments[i] = matched && ok, in.segments[i]
		}
	}
	matched = matched && bind(from.segments, in.segments, notEmpty)
	nameOf := func(pair string) string { return pair[:strings.Index(pair, "=")+1] }
	for _, want := range from.pairs {
		i := slices.IndexFunc(in.pairs, func(pair string) bool { return nameOf(pair) == nameOf(want) })
		if i < 0 {
			return out, false
		}
		pattern, value := want[len(nameOf(want)):], in.pairs[i][len(nameOf(want)):]
		raw := slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(pair string) bool { return pair == "" })[i]
		misfits[pattern] = notSegment.MatchString(value) || hasBrokenEscape(raw)
		matched = matched && bind([]string{pattern}, []string{value}, notEmpty)
	}

	fill := func(text string, fits func(param string) bool) string {
		return aParameter.ReplaceAllStringFunc(text, func(param string) string {
			matched = matched && fits(param)
			return values[param]
		})
	}
	out.host = strings.ToLower(fill(to.host, func(p string) bool { return aLabel.MatchString(values[p]) }))
	if to.host == "" {
		out.host = u.Host
	}
	for _, segment := range to.segments {
		out.segments = append(out.segments, fill(segment, func(p string) bool { return !misfits[p] }))
	}
	if n := len(to.segments) - 1; to.segments[n] == "" && rest != nil {
		out.segments = append(out.segments[:n], rest...)
	}
	for _, pair := range to.pairs {
		out.pairs = append(out.pairs, fill(pair, func(string) bool { return true }))
	}
	for _, pair := range in.pairs {
		if !slices.ContainsFunc(slices.Concat(from.pairs, to.pairs), func(named string) bool { return nameOf(named) == nameOf(pair) }) {
			out.pairs = append(out.pairs, pair)
		}
	}
	return out, matched
}

// Clean refuses such hosts, but a route's wildcard accepts them from a caller who forgot it.
func TestALabelCannotAddStructure(t *testing.T) {
	p := program(rewrite.RewriteURL("{t}.shop.example/", "/t/{t}/?t={t}"))
	for label, want := range map[string]string{"-A-": "-a-", "a/b": "a%2Fb", "%2e%2e": "%252e%252e", "a&b=c?d": "a%26b%3Dc%3Fd"} {
		u := applied(t, p, rewrite.URL{Host: label + ".shop.example", Path: "/x"})
		if u.Path != "/t/"+want+"/x" || u.RawQuery != "t="+want {
			t.Errorf("%s: got %v", label, u)
		}
	}
	toHost := rewrite.MustCompile(rulesOf(rewrite.RewriteURL("{t}.shop.example/", "{t}.internal/")), anyHost)
	if u := applied(t, toHost, rewrite.URL{Host: "a_b.shop.example", Path: "/"}); u.Host != "a_b.shop.example" {
		t.Errorf("a_b went into the host: %v", u)
	}
}

func randomRewriteURL(r *rand.Rand) rewrite.Action {
	for {
		if a := rewritetest.Action(r).Inner(); a.Op() == rewrite.OpRewriteURL {
			return a
		}
	}
}

// hasMoreHiddenDots reports whether a has more hidden segments "." or more hidden segments ".." than b.
func hasMoreHiddenDots(a, b meaning) bool {
	count := func(m meaning, dots string) (n int) {
		for _, segment := range m.segments {
			for piece := range strings.FieldsFuncSeq(segment, func(c rune) bool { return c == '/' || c == '\\' }) {
				name, _, _ := strings.Cut(piece, ";")
				if name == dots && segment != dots {
					n++
				}
			}
		}
		return n
	}
	return count(a, ".") > count(b, ".") || count(a, "..") > count(b, "..")
}

func TestRewriteURLAgainstReference(t *testing.T) {
	r, matches := testseed.Rand(t, 5, 5), 0
	for range randomRuns() {
		a := randomRewriteURL(r)
		p := rewrite.MustCompile(rulesOf(a), anyHost)
		for range 4 {
			in := testurl.For(r, rulesOf(a))
			out, _, err := judge(t, p, rewrite.AfterLocation, in)
			if in.Path == "*" || strings.Contains(in.Path, "//") {
				continue // Apply reduces new leading slashes
			}
			want, matched := referenceURL(a.Args()[0], a.Args()[1], in)
			if err == rewrite.ErrDotSegment && matched && hasMoreHiddenDots(want, meaningOf(in)) {
				continue // as /v{x} makes of /v..;
			}
			if matched {
				matches++
			} else {
				want = meaningOf(in)
			}
			if got := meaningOf(out); err != nil || fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
				t.Fatalf("%v makes %q of %v, error %v, want %q", a, got, in, err, want)
			}
		}
	}
	if matches < randomRuns()/2 {
		t.Errorf("only %d URLs matched", matches)
	}
}

func TestInverseOfRewriteURL(t *testing.T) {
	for _, c := range []struct {
		list    []rewrite.Action
		request string
		values  map[string]string // by header and value; an empty result means unchanged
	}{
		{actions(rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")), "x.com/index.php?p=1", map[string]string{
			"Location /posts/a+b%20c?k#top":       "/index.php?p=a%2Bb%20c&k#top",
			"Location http://up.internal/posts/2": "http://x.com/index.php?p=2",
			"Refresh 0; url=/posts/2":             "0; url=/index.php?p=2",
			"Destination /index.php?p=2":          "/posts/2",
			"Location http://up.internal/login":   "http://x.com/login",
			"Location /posts/a%2Fb":               "", "Location /login": "", "Set-Cookie a=1; Path=/posts/1": "",
		}},
		{actions(rewrite.RewriteURL("/u/{id}/{rest...}", "/show?view=user&id=n{id}&file={rest}")), "x.com/u/1/a", map[string]string{
			"Location /show?k&file=a%2Fb+c&id=n2&view=user": "/u/2/a/b%20c?k",
			"Location /show?file=&id=n2&view=user":          "/u/2/",
			"Location /show?file=a&id=n2":                   "", "Location /show?file=a&id=2&view=user": "",
			"Location /show?file=../../a&id=n2&view=user": "", "Location /show?file=a&id=n..&view=user": "",
		}},
		{actions(rewrite.RewriteURL("{t}.shop.example/", "/t/{t}/")), "Acme.shop.example/cart", map[string]string{
			"Location /t/acme/pay":         "/pay",
			"Set-Cookie a=1; Path=/t/acme": "a=1; Path=/",
			"Location /t/acme//evil.com":   "http://Acme.shop.example//evil.com",
			"Location /t/other/pay":        "", "Location http://up.internal/t/other/pay": "removed",
		}},
		{actions(rewrite.RewriteURL("/{t}/", "{t}.internal/")), "x.com/Acme/cart", map[string]string{
			"Location /pay":                      "/Acme/pay",
			"Location http://acme.internal/pay":  "http://x.com/Acme/pay",
			"Destination /acme/b":                "/b",
			"Location http://other.internal/pay": "",
		}},
		{actions(rewrite.TrimPathPrefix("/blog"), rewrite.RenameQuery("id", "p"), rewrite.SetHost("y.org"), rewrite.RewriteURL("y.org/?p={id}", "/posts/{id}"), rewrite.AddPathPrefix("/v2")),
			"x.com/blog/?id=1", map[string]string{"Location /v2/posts/2": "/blog/?p=2"}},
		{actions(rewrite.TrimPathPrefix("/app"), rewrite.RewriteURL("/p/{id}", "/posts/{id}.html")), "x.com/app/p/1", map[string]string{
			"Location /login": "/app/login", "Location /posts/2.html": "/app/p/2", "Location /p/2": "",
		}},
		{actions(rewrite.KeepQuery("id"), rewrite.RenameQuery("id", "p"), rewrite.RewriteURL("/i?p={id}", "/posts/{id}")), "x.com/i?id=7", map[string]string{"Location /posts/8": ""}},
		{actions(rewrite.SetQuery("p", "1"), rewrite.RewriteURL("/i?p={id}", "/posts/{id}")), "x.com/i", map[string]string{"Location /posts/8": ""}},
		{actions(rewrite.DefaultQuery("p", "1"), rewrite.RewriteURL("/i?p={id}", "/posts/{id}")), "x.com/i", map[string]string{"Location /posts/8": "/i?p=8"}},
		{actions(rewrite.LowerPath(), rewrite.TrimPathPrefix("/app")), "x.com/App/Cart", map[string]string{
			"Location /Pay": "/App/Pay", "Set-Cookie a=1; Path=/": "a=1; Path=/App",
		}},
		{actions(rewrite.LowerPath(), rewrite.RewritePathTemplate("/u/{id}", "/users/{id}")), "x.com/U/A", map[string]string{"Location /users/b": "/u/b"}},
	} {
		k, err := applyHooks(rewrite.MustCompile(rulesOf(c.list...), internalHosts), hostAndTarget(t, c.request))
		if err != nil {
			t.Fatal(err)
		}
		k.aliases = []string{"up.internal"}
		methods := maps.Clone(inverseMethods)
		methods["Destination"] = rewrite.Inverse.Destination
		for line, want := range c.values {
			header, value, _ := strings.Cut(line, " ")
			switch want {
			case "":
				want = value
			case "removed":
				want = ""
			}
			v := k.inverse()
			v.Destination(k.client.Path) // it goes the other way, and must leave v as it is
			if got, _ := methods[header](v, value); got != want {
				t.Errorf("%v: %s became %q, want %q", c.list, line, got, want)
			}
		}
	}
	if _, v := inverseAfter("/App/Cart", "", actions(rewrite.LowerPath(), rewrite.TrimPathPrefix("/app"))); v.Prefix() != "/App" {
		t.Errorf("the prefix after LowerPath is %q", v.Prefix())
	}
}

// A client that follows a mapped Location stays on its host, and the upstream then gets what it
// asked for. The upstream's own URL is always mapped.
func TestInverseLeadsToTheLocation(t *testing.T) {
	r, others := testseed.Rand(t, 6, 6), 0
	for range randomRuns() {
		rules := rulesOf(randomRewriteURL(r))
		p := rewrite.MustCompile(rules, anyHost)
		var matched []knownRewrite
		for range 12 {
			client := rewritetest.CleanURLFor(r, rules)
			client.Scheme, client.ForceQuery = "http", false
			if k, err := applyHooks(p, client); err == nil && k.upstream != client && !strings.Contains(client.Path, "//") {
				matched = append(matched, k)
			}
		}
		if p.Invertible() != nil || matched == nil {
			continue
		}
		for i, other := range matched {
			k, location := matched[0], other.upstream
			k.aliases, location.Host = []string{"up.internal"}, "up.internal"
			text, changed := k.inverse().Location(location.String())
			if (!changed || text == "") && i > 0 {
				continue
			}
			others += min(i, 1)
			next, _ := rewrite.Parse(text)
			again, err := applyHooks(p, next)
			location.Host = k.upstream.Host
			if got, want := meaningOf(again.upstream), meaningOf(location); err != nil || next.Host != k.client.Host || !strings.EqualFold(fmt.Sprintf("%q", got), fmt.Sprintf("%q", want)) {
				t.Fatalf("%v, request %v: Location %v became %s, which leads to %v, %v", rules, k.client, other.upstream, text, again.upstream, err)
			}
		}
	}
	if others < randomRuns()/2 {
		t.Errorf("only %d other URLs were mapped", others)
	}
}
