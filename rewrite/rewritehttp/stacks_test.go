package rewritehttp_test

// Random stacks of rules, nestings and routers. The oracle knows nothing of how responses are mapped: it follows
// a redirect through the same stack, and keeps cookies in the jar of net/http.

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A stack serves one application below a prefix. Its routers give all other paths to a sibling.
type stack struct {
	handler      http.Handler
	prefix, base string // of the application's pages, for the client and for the backend
	description  string

	isInProcess bool // so the application has no address
	hasModify   bool // its proxy has ModifyResponse
	renames     bool
}

// stackApplication sends the Location and the cookie that the query asks for, and says what it has got.
func stackApplication(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Got", name+" "+r.URL.Path)
		w.Header().Set("Got-Cookie", r.Header.Get("Cookie"))
		if cookie := r.Header.Get("Send-Cookie"); cookie != "" {
			w.Header().Set("Set-Cookie", cookie)
		}
		if location := r.Header.Get("Send-Location"); location != "" {
			w.Header().Set("Location", location)
			w.WriteHeader(http.StatusFound)
		}
	}
}

// pageRules each lead from /user/7 to another path, and leave /login and /cart alone.
var pageRules = []rewrite.Action{
	rewrite.RewritePathTemplate("/user/{id}", "/u/{id}"),
	rewrite.RewritePathTemplate("/user/{id}", "/u"),
	rewrite.RewritePathTemplate("/user/7", "/"),
	rewrite.RewriteURL("/user/{id}", "/u?id={id}"),
	rewrite.RewritePath(`^/user/(\d+)$`, "/u/$1"),
	rewrite.ReplacePathPrefix("/user", "/u"),
}

func randomStack(rng *rand.Rand) stack {
	s, app := stack{}, stackApplication("own")
	switch base := []string{"", "", "/store"}[rng.IntN(3)]; rng.IntN(4) {
	case 0:
		s.handler, s.isInProcess, s.description = app, true, "a handler"
	case 1:
		target := &url.URL{Scheme: "http", Host: "web:9001", Path: base}
		s.handler = &httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) }, Transport: inMemory{app}}
		s.base, s.description = base, "a proxy by hand to "+target.String()
	default:
		s.handler, s.base, s.hasModify, s.description = newProxy("http://web:9001"+base, app), base, true, "NewProxy to /"+base
	}
	for depth := range 1 + rng.IntN(3) {
		s.wrap(rng, depth)
	}
	return s
}

// wrap adds a layer. Only the innermost has a page rule, so that the outer ones need no longer patterns.
func (s *stack) wrap(rng *rand.Rand, depth int) {
	prefix := fmt.Sprint("/p", depth)
	cut := []rewrite.Action{
		rewrite.TrimPathPrefix(prefix), rewrite.TrimPathPrefix(prefix), rewrite.StripPathSegments(1),
		rewrite.RewritePath("^"+prefix+"(.*)", "$1"), rewrite.ReplacePathRegex("^"+prefix, ""), rewrite.RewritePath("^"+prefix+"/(.+)", "/$1"),
	}[rng.IntN(6)]
	list := []rewrite.Rule{{Action: cut, Hook: []rewrite.Hook{rewrite.BeforeLocation, rewrite.AfterLocation}[rng.IntN(2)]}}
	kind := []string{"Mount", "Handler", "Handler", "Middleware"}[rng.IntN(4)]
	if depth == 0 && kind != "Mount" && rng.IntN(4) > 0 {
		page := rng.IntN(len(pageRules))
		list, s.renames = append(list, rewrite.Rule{Action: pageRules[page]}), page == len(pageRules)-1
	}
	if depth == 0 && kind == "Handler" && rng.IntN(4) == 0 {
		list, s.base = append(list, rewrite.Rule{Action: rewrite.AddPathPrefix("/v2")}), s.base+"/v2"
	}
	if kind == "Middleware" && depth == 0 && !s.hasModify && !s.isInProcess {
		kind = "Handler" // nothing else would tell that proxy's address to a writer
	}
	program := rewrite.MustCompile(list, nil)
	switch kind {
	case "Mount":
		s.handler, list = rewritehttp.Mount(prefix, s.handler), nil
	case "Handler":
		s.handler = rewritehttp.Handler(program, nil, s.handler)
	case "Middleware":
		writers := rng.IntN(3)
		if depth > 0 || !s.hasModify { // nothing else would map this rewrite back
			writers = max(writers, 1)
		}
		for range writers {
			s.handler, kind = withWriter(s.handler), kind+" and a writer"
		}
		s.handler = rewritehttp.Middleware(program, rewrite.AfterLocation, nil, s.handler)
		s.handler = rewritehttp.Middleware(program, rewrite.BeforeLocation, nil, s.handler)
	}
	mux := http.NewServeMux()
	mux.Handle(prefix+"/", s.handler)
	mux.Handle("/", stackApplication("sibling"))
	s.handler, s.prefix = mux, prefix+s.prefix
	s.description = fmt.Sprintf("%s%v around %s", kind, actionsOf(list), s.description)
}

func actionsOf(list []rewrite.Rule) (actions []rewrite.Action) {
	for _, rule := range list {
		actions = append(actions, rule.Action)
	}
	return actions
}

func withWriter(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		writer := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
		defer writer.Finish()
		next.ServeHTTP(writer, r)
	})
}

func (s stack) visit(address *url.URL, jar http.CookieJar, header http.Header) *http.Response {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", address.RequestURI(), nil)
	r.Host, r.Header = address.Host, header
	for _, cookie := range jar.Cookies(address) {
		r.AddCookie(cookie)
	}
	s.handler.ServeHTTP(w, r)
	jar.SetCookies(address, w.Result().Cookies())
	return w.Result()
}

func shopURL(path string) *url.URL {
	return &url.URL{Scheme: "http", Host: "shop.example", Path: path}
}

func TestARedirectLeadsToItsPageOrFails(t *testing.T) {
	rng := testseed.Rand(t, 20, 3)
	jar, _ := cookiejar.New(nil)
	for range 3000 {
		s := randomStack(rng)
		origins := []string{"", "http://shop.example", "http://web:9001", "http://shop.example:9001"}
		if s.isInProcess {
			origins = origins[:2]
		}
		page, origin := shopURL(s.prefix+[]string{"/cart", "/user/7"}[rng.IntN(2)]), origins[rng.IntN(len(origins))]
		for _, goal := range []string{s.base + "/login", "/outside"} {
			res := s.visit(page, jar, http.Header{"Send-Location": {origin + goal}})
			about := fmt.Sprintf("%s: at %s, %s became %d %s", s.description, page.Path, origin+goal, res.StatusCode, res.Header.Get("Location"))
			if goal == "/outside" && s.base != "" { // no URL leads there
				isHidden := !strings.Contains(res.Header.Get("Location"), ":9001")
				require.True(t, !s.hasModify || isHidden, about)
				continue
			}
			next, err := page.Parse(res.Header.Get("Location"))
			require.NoError(t, err, about)
			require.Equal(t, "shop.example", next.Host, about)
			require.Equal(t, "own "+goal, s.visit(next, jar, http.Header{}).Header.Get("Got"), about)
		}
	}
}

func TestAnApplicationGetsItsOwnCookieAndNoOther(t *testing.T) {
	rng := testseed.Rand(t, 20, 4)
	for range 3000 {
		s := randomStack(rng)
		jar, _ := cookiejar.New(nil)
		cookieAt := func(path string) string { return s.visit(shopURL(path), jar, http.Header{}).Header.Get("Got-Cookie") }
		page, path := []string{"/cart", "/user/7"}[rng.IntN(2)], []string{"/", s.base + "/"}[rng.IntN(2)]
		res := s.visit(shopURL(s.prefix+page), jar, http.Header{"Send-Cookie": {"sid=1; Path=" + path}})
		about := fmt.Sprintf("%s: at %s, Path=%s became %s", s.description, page, path, res.Header.Get("Set-Cookie"))
		for end := range len(s.prefix) {
			if s.prefix[end] == '/' {
				require.Empty(t, cookieAt(s.prefix[:end]+"/other"), about)
			}
		}
		require.Equal(t, "sid=1", cookieAt(s.prefix+page), about)
		if s.renames && page != "/cart" { // the renamed prefix may be an application of its own
			continue
		}
		require.Equal(t, "sid=1", cookieAt(s.prefix+"/cart"), about)
		s.visit(shopURL(s.prefix+"/logout"), jar, http.Header{"Send-Cookie": {"sid=; Max-Age=0; Path=" + path}})
		require.Empty(t, cookieAt(s.prefix+page), about)
	}
}
