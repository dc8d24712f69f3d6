// Path templates, including first templates in which text and parameters share a segment.

package rewrite_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/templatetest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// outcome returns what p makes of a request target, or the name of the error.
func outcome(t *testing.T, p *rewrite.Program, target string) string {
	t.Helper()
	in, _ := rewrite.ParseTarget("", "", target)
	out, _, err := judge(t, p, rewrite.AfterLocation, in)
	if err != nil {
		return errorNames[err]
	}
	return out.String()
}

func TestPathTemplates(t *testing.T) {
	for _, c := range []struct{ from, to, in, want string }{
		{"/u/{id}", "/p/{id}", "/%75/%37%2f?q", "/p/%37%2f?q"},
		{"/u/{id}", "/p/{id}", "/u/", "/u/"},
		{"/u/{id}", "/p/{id}", "/u/7/", "/u/7/"},
		{"/u/{id}", "/p/{id}", "/u%2F7", "/u%2F7"},
		{"/u/{id}/x", "/p/{id}", "/u//x", "/u//x"},
		{"/café/{id}", "/thé/{id}-{id}", "/caf%c3%a9/7", "/th%C3%A9/7-7"},
		{"/u/{id}", "/p?id={id}", "/u/a+b&c=%23%2525?id=1", "/p?id=a%2Bb%26c%3D%23%2525&id=1"},
		{"/u/{id}", "/$metadata?$top={id}?", "/u/7?q", "/$metadata?$top=7"},
		{"/a/{r...}", "/b/{r...}", "/a", "/a"},
		{"/a/{r...}", "/b/{r...}", "/a/", "/b/"},
		{"/{x}/{r...}", "/{r}", "/a//other.example", "/other.example"},
		{"/a/{r...}", "/b/..{r}", "/a/", "ErrDotSegment"},
		{"/a/{r...}", "/b/%2e{r}", "/a//x", "ErrDotSegment"},
		{"/{x}/{y}", "/{x}{y}", "/./.", "ErrDotSegment"},
		{"/{x}/", "/b/{x}/", "/a/c/d", "/b/a/c/d"},
		{"/a/", "/b", "/a/c", "/b"},
		{"/a/", "/b/{$}", "/a/c", "/b/"},
		{"/a/{$}", "/b/", "/a/c", "/a/c"},
		{"/{$}", "/home", "/", "/home"},
	} {
		if got := outcome(t, program(rewrite.RewritePathTemplate(c.from, c.to)), c.in); got != c.want {
			t.Errorf("%s to %s on %s: got %s, want %s", c.from, c.to, c.in, got, c.want)
		}
	}
	doubling := numbered(64, func(string) rewrite.Action { return rewrite.RewritePathTemplate("/{x}", "/{x}{x}") })
	if got := outcome(t, program(doubling...), "/a"); got != "ErrTooLong" {
		t.Errorf("doubling the path 64 times gives %.20s", got)
	}
	if err := rewrite.Validate(rulesOf(append(doubling, doubling[0])...), nil); err == nil {
		t.Error("65 templates compile")
	}
}

func TestPathTemplateErrors(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"/v{n}{m}", "/{n}", "from@5"},
		{"/v{n...}", "/{n}", "from@2"},
		{"u/{id}", "/{id", "from@0 to@1"},
		{"/{id}", "/p/{ID}", "to@3"},
		{"/{id}", "/p?q={x}", "to@5"},
		{"/{id}", "/${id}", "to@1"},
		{"/{id}", "/$1", "to@1"},
		{"/{id}", "/id}", "to@3"},
		{"/{id}", "{id}", "to@0"},
		{"/{id}", "", "to@0"},
		{"/{id}", "/%2{id}", "to@1"},
		{"/{id}", "/{id}/../x", "to@6"},
		{"/{id}", "//{id}", "to@1"},
		{"/{id}", "/..{$}", "to@3"},
		{"/a/", "/{}", "to@1"},
	} {
		errs, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rulesOf(rewrite.RewritePathTemplate(c.from, c.to)), nil))
		var got []string
		for _, e := range errs {
			got = append(got, fmt.Sprint(e.Param, "@", e.Offset))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s to %s: got %v, want errors at %s", c.from, c.to, errs, c.want)
		}
	}
}

func randomTemplate(r *rand.Rand) rewrite.Action {
	for {
		if a := rewritetest.Action(r); a.Op() == rewrite.OpRewritePathTemplate {
			return a
		}
	}
}

var parameter, mixedSegment = regexp.MustCompile(`\{\w+\}`), regexp.MustCompile(`[^/]\{|\}[^/]`)

// viaServeMux is the slow reference for RewritePathTemplate. It returns the
// decoded path and the template's query.
func viaServeMux(from, to, target string) (path, query string, matched bool) {
	toPath, toQuery, _ := strings.Cut(to, "?")
	if strings.HasSuffix(from, "/") && strings.HasSuffix(toPath, "/") {
		from, toPath = from+"{unnamed...}", toPath+"{unnamed}"
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+from, func(_ http.ResponseWriter, r *http.Request) {
		value := func(p string) string {
			return strings.ReplaceAll(url.QueryEscape(r.PathValue(strings.Trim(p, "{}"))), "+", "%20")
		}
		path, _ = url.PathUnescape(parameter.ReplaceAllStringFunc(toPath, value))
		query, matched = parameter.ReplaceAllStringFunc(strings.TrimSuffix(toQuery, "?"), value), true
	})
	mux.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", target, nil))
	return path, query, matched
}

func TestPathTemplatesAgainstServeMux(t *testing.T) {
	r := testseed.Rand(t, 5, 5)
	matches := 0
	for range 3000 {
		a := randomTemplate(r)
		for mixedSegment.MatchString(a.Args()[0]) { // ServeMux has none
			a = randomTemplate(r)
		}
		in := rewrite.URL{Path: testurl.For(r, rulesOf(a)).Path}
		out, _, err := judge(t, program(a), rewrite.AfterLocation, in)
		// ServeMux redirects a double slash, and takes the segment %2F for a final slash.
		if decoded, _ := url.PathUnescape(in.Path); strings.Contains(decoded, "//") {
			continue
		}
		path, query, matched := viaServeMux(a.Args()[0], a.Args()[1], in.Path)
		got, _ := url.PathUnescape(out.Path)
		makesDots := countSegments(path, ".") > 0 || escape.CountDots(path).Hidden.Exceeds(escape.CountDots(in.Path).Hidden)
		switch {
		case !matched && err == nil && out == in:
		case matched && err == rewrite.ErrDotSegment && makesDots:
		case matched && err == nil && got == "/"+strings.TrimLeft(path, "/") && out.RawQuery == query:
			matches++
		default:
			t.Fatalf("%v on %s: got %s, %v; ServeMux gives %q, %q", a, in, out, err, path, query)
		}
	}
	if matches < 1000 {
		t.Errorf("only %d paths matched", matches)
	}
}

func TestMixedSegments(t *testing.T) {
	for _, c := range []struct{ from, to, in, want string }{
		{"/calls/{sid}.json", "/c/{sid}", "/calls/v1.2%2Ejson", "/c/v1.2"},
		{"/calls/{sid}.json", "/c/{sid}", "/calls/...json", "/calls/...json"},
		{"/jobs/{job-id}:cancel", "/cancel?job={job-id}", "/jobs/a&b:cancel", "/cancel?job=a%26b"},
		{"/jobs/{job-id}:cancel", "/cancel?job={job-id}", "/jobs/7%3Acancel", "/jobs/7%3Acancel"},
		{"/{a}.{b}/v{n}/", "/{n}/{b}/{a}/", "/x.y.z/v2/more", "/2/z/x.y/more"},
		{"/v{n}", "/a/{n}", "/v..;", "ErrDotSegment"},
		{"/{a}-{b}", "/{a}/{b}/c", "/x-%2e%2e;", "ErrDotSegment"},
	} {
		for _, a := range actions(rewrite.RewritePathTemplate(c.from, c.to), rewrite.RewriteURL(c.from, c.to)) {
			if got := outcome(t, program(a), c.in); got != c.want {
				t.Errorf("%v on %s: got %s, want %s", a, c.in, got, c.want)
			}
		}
	}
}

func TestOnlySegmentsOfThePathCanBeMixed(t *testing.T) {
	for from, isValid := range map[string]bool{"{a-b}.example/{c-d}.x?q={e-f}": true, "v{a}.example/": false, "/?q=v{a}": false, "/v{a...}": false} {
		if err := rewrite.Validate(rulesOf(rewrite.RewriteURL(from, "/")), nil); (err == nil) != isValid {
			t.Errorf("%s: %v", from, err)
		}
	}
}

// listing returns a second template with a segment for each parameter of a first one.
func listing(prefix string, ref *templatetest.Reference) string {
	return prefix + "/" + strings.Join(slices.Concat(ref.Names, []string{"end"}), "/")
}

// hasDotSegment reports whether the value of a whole segment or a remainder makes Apply refuse the result.
func hasDotSegment(path string) bool {
	return escape.CountDots(path).Plain.Any()
}

func addsHiddenDots(before, after string) bool {
	return escape.CountDots(after).Hidden.Exceeds(escape.CountDots(before).Hidden)
}

func TestListsOfMixedSegmentsAgainstReference(t *testing.T) {
	r, hits := testseed.Rand(t, 100, 2), 0
	for range 150 {
		var list []rewrite.Action
		var refs []*templatetest.Reference
		common := []string{"", "/{lang}", "/api"}[r.IntN(3)]
		for i := range 1 + r.IntN(60) {
			ref := templatetest.New(common + templatetest.Template(r))
			list, refs = append(list, rewrite.Last(rewrite.RewriteURL(ref.Template, listing(fmt.Sprint("/", i), ref)))), append(refs, ref)
		}
		p := program(list...)
		dead := slices.DeleteFunc(p.Lint(), func(e *rewrite.RuleError) bool { return strings.Contains(e.Error(), "as a pattern") })
		for range 40 {
			path := templatetest.Path(r, refs[r.IntN(len(refs))].Template)
			want, winner := path, -1
			for i, ref := range slices.Backward(refs) {
				if values, ok := ref.Match(path); ok {
					want, winner = templatetest.Fill(listing(fmt.Sprint("/", i), ref), values), i
				}
			}
			if addsHiddenDots(path, want) {
				want = "ErrDotSegment"
			}
			if got := outcome(t, p, path); got != want {
				t.Fatalf("%s becomes %s, want %s, by %v", path, got, want, list)
			}
			if slices.ContainsFunc(dead, func(e *rewrite.RuleError) bool { return e.Index == winner }) {
				t.Fatalf("rule %d gets %s, but Lint says %v of %v", winner, path, dead, list)
			}
			hits += min(winner+1, 1)
		}
	}
	if hits < 3000 {
		t.Errorf("only %d paths match", hits)
	}
}

// A Location is mapped back exactly if a request for the result would get the same values.
func TestInverseOfMixedSegmentsAgainstReference(t *testing.T) {
	r, mapped, left := testseed.Rand(t, 100, 3), 0, 0
	for range 3000 {
		ref := templatetest.New("/public" + strings.TrimSuffix(templatetest.Template(r), "/"))
		from, to := ref.Template, listing("/r", ref)
		a := actions(rewrite.RewritePathTemplate(from, to), rewrite.RewriteURL(from, to), rewrite.RewriteURL("shop.example"+from, to))[r.IntN(3)]
		path := templatetest.Path(r, from)
		if matched, ok := ref.Match(path); !ok || addsHiddenDots(path, templatetest.Fill(to, matched)) {
			continue
		}
		if err := program(a).Invertible(); err != nil {
			t.Fatal(err)
		}
		upstream, v := inverseAfter(path, "", actions(a))
		for range 4 {
			values := make([]string, len(ref.Names))
			for i := range values {
				values[i] = templatetest.Value(r)
			}
			location, want := templatetest.Fill(to, values), templatetest.Fill(from, values)
			if location == upstream {
				continue // the client's own path comes back as it was spelled
			}
			if escape.CountDots(want).Hidden != escape.CountDots(location).Hidden {
				continue // Clean or the rule would refuse the request for want
			}
			got, _ := v.Location(location)
			if again, ok := ref.Match(want); !ok || !slices.Equal(again, values) || hasDotSegment(location) {
				left++
				if got != location {
					t.Fatalf("%v: %s becomes %s, which has other values", a, location, got)
				}
				continue
			}
			mapped++
			if again, _ := ref.Match(got); !slices.Equal(again, values) {
				t.Fatalf("%v: %s becomes %s, want %s", a, location, got, want)
			}
		}
	}
	if mapped < 1000 || left < 1000 {
		t.Errorf("only %d Locations were mapped, and %d left", mapped, left)
	}
}

// If the second template has the segments of the first, in any order, all that the rule writes maps back.
func TestInverseOfMixedSecondTemplates(t *testing.T) {
	r, tried := testseed.Rand(t, 100, 4), 0
	for range 2000 {
		template := strings.TrimSuffix(strings.TrimSuffix(templatetest.Template(r), "{$}"), "/")
		segments := strings.Split(template[1:], "/")
		r.Shuffle(len(segments), func(i, j int) { segments[i], segments[j] = segments[j], segments[i] })
		from, to := "/public"+template, "/r/"+strings.Join(segments, "/")
		a := actions(rewrite.RewritePathTemplate(from, to), rewrite.RewriteURL(from, to), rewrite.RewriteURL("shop.example"+from, to))[r.IntN(3)]
		ref, own := templatetest.New(from), templatetest.Path(r, from)
		if _, ok := ref.Match(own); !ok {
			continue
		}
		_, v := inverseAfter(own, "", actions(a))
		for range 4 {
			path := templatetest.Path(r, from)
			want, ok := ref.Match(path)
			if !ok {
				continue
			}
			location, _ := inverseAfter(path, "", actions(a))
			got, _ := v.Location(location)
			if values, ok := ref.Match(got); !ok || !slices.Equal(values, want) {
				t.Fatalf("%v: %s becomes %s, want %s", a, location, got, path)
			}
			tried++
		}
	}
	if tried < 2000 {
		t.Errorf("only %d Locations were tried", tried)
	}
}

func TestNameWithADotMapsBack(t *testing.T) {
	for _, c := range []struct{ from, to, location, want string }{
		{"/{name}.{ext}", "/store/{name}.{ext}", "/store/app.min.js", "/app.min.js"},
		{"/{name}.{ext}", "store.internal/s/{name}.{ext}", "//store.internal/s/app.min.js?v=1", "//shop.example/app.min.js?v=1"},
		{"/{name}.{ext}", "/{ext}/{name}.{ext}", "/js/app.min.js", "/app.min.js"},
		{"/{name}.{ext}", "/{ext}/{name}.{ext}", "/css/app.min.js", "/css/app.min.js"},
		{"/{name}.{ext}", "/get?file={name}.{ext}", "/get?file=app.min.js", "/app.min.js"},
		{"/{name}.{ext}", "/store/{name}-{ext}", "/store/a-b-c", "/a.b-c"}, // both ways have a result
	} {
		client := rewrite.URL{Scheme: "http", Host: "shop.example", Path: "/own.css"}
		upstream := client
		result, _ := program(rewrite.RewriteURL(c.from, c.to)).Apply(rewrite.AfterLocation, &upstream, nil)
		if got, _ := rewrite.NewInverse(client, upstream, result).Location(c.location); got != c.want {
			t.Errorf("%s: %s becomes %s, want %s", c.to, c.location, got, c.want)
		}
	}
}

func TestOwnLocationOfAMixedSegmentMapsBackFromTheQuery(t *testing.T) {
	client := withPath("/x%3Ay:z")
	upstream := client
	result, _ := program(rewrite.RewriteURL("/{a}%3A{b}", "/s?a={a}&b={b}")).Apply(rewrite.AfterLocation, &upstream, nil)
	v := rewrite.NewInverse(client, upstream, result)
	for location, want := range map[string]string{"/s?a=x&b=y%3Az": client.Path, "/s?a=x&b=y": "/x%3Ay", "/s?a=w&b=y%3Az": "/s?a=w&b=y%3Az"} {
		if got, _ := v.Location(location); got != want {
			t.Errorf("%s becomes %s, want %s", location, got, want)
		}
	}
}

func TestLintOfMixedSegments(t *testing.T) {
	for _, c := range []struct {
		first, firstTo, second, secondTo string
		isDead                           bool
	}{
		{"/{n}", "/x", "/{n}.json", "/x", true},
		{"/{n}.json", "/x", "/a.json", "/x", true},
		{"/v{a}.{b}/", "/x", "/v1{n}.json/{id}", "/x", true},
		{"/{n}.json", "/x", "/{n}.tar.json", "/x", true},
		{"/{n}.json", "/x", "/{n}.xml", "/x", false},
		{"/{n}.json", "/x", "/{n}", "/x", false},
		{"/{n}%00", "/x", "/a{n}", "/x", false},
		{"/{p}ab{q}", "/x", "/xa{h}bx", "{h}.example/", false},
		{"/{h}-{b}", "{h}.example/", "/x-{c}", "/x", false},
	} {
		rules := rulesOf(rewrite.Last(rewrite.RewriteURL(c.first, c.firstTo)), rewrite.Last(rewrite.RewriteURL(c.second, c.secondTo)))
		if found := rewrite.MustCompile(rules, anyHost).Lint(); len(found) > 0 != c.isDead {
			t.Errorf("%s before %s: %v", c.first, c.second, found)
		}
	}
}

func TestMixedSegmentsDoNotAllocate(t *testing.T) {
	p, s := program(rewrite.RewriteURL("/v{n}/{a}.{b}.json", "/{b}/{a}/{n}")), new(rewrite.Scratch)
	for _, path := range []string{"/v1/x.y.json", "/%761/x%2ey.jso%6e"} {
		allocations := testing.AllocsPerRun(100, func() {
			u := rewrite.URL{Path: path}
			if _, err := p.Apply(rewrite.AfterLocation, &u, s); err != nil || u.Path != "/y/x/1" {
				t.Fatal(u, err)
			}
		})
		if allocations != 0 {
			t.Errorf("%s: %v allocations", path, allocations)
		}
	}
}

func TestWorkOfMixedSiblings(t *testing.T) {
	c := cost.NewCounter(t)
	for _, format := range []string{"/{x}.ext%s", "/v%s-{x}", "/{t}/f%s({x},{y})"} {
		siblings := func(n int) []rewrite.Action {
			return lastList(n, func(i string) rewrite.Action { return rewrite.RewriteURL(fmt.Sprintf(format, i), "/new/{x}") })
		}
		path := strings.NewReplacer("{", "", "}", "").Replace(fmt.Sprintf(format, "7"))
		c.Growth("Apply "+format, 10, 10_000, 1.5, func(n int) func() {
			p, s := program(siblings(n)...), new(rewrite.Scratch)
			return func() {
				// Compile sorts the keys of a map, so its work varies by some 20,000 statements from run to run.
				for range 10_000 {
					p.Apply(rewrite.AfterLocation, &rewrite.URL{Path: path}, s)
				}
			}
		})
		c.Linear("Compile and Lint "+format, 200, func(n int) func() {
			list := siblings(n)
			return func() { program(list...).Lint() }
		})
	}
}

func ExampleRewritePathTemplate() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePathTemplate("/users/{id}/files/{rest...}", "/files/{rest}?user={id}")},
	}, nil)
	u := rewrite.URL{Path: "/users/tom&jerry/files/2026/plan.pdf", RawQuery: "page=2"}
	_, err := program.Apply(rewrite.AfterLocation, &u, nil)
	fmt.Println(u, err)
	// Output: /files/2026/plan.pdf?user=tom%26jerry&page=2 <nil>
}

func ExampleRewritePathTemplate_redirect() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePathTemplate("/users/{id}", "/profiles/{id}.json")},
	}, nil)
	client := rewrite.URL{Path: "/users/me"}
	upstream := client
	result, err := program.Apply(rewrite.AfterLocation, &upstream, nil)
	fmt.Println(upstream, err)
	fmt.Println(rewrite.NewInverse(client, upstream, result).Location("/profiles/7.json"))
	// Output:
	// /profiles/me.json <nil>
	// /users/7 true
}
