package rewritehttp_test

// Guard and GuardExcept against slow models of how servers read a path. Real servers are behind them in
// examples/routers.

import (
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/guardtest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func replacing(expr, with string) func(string) string {
	re := regexp.MustCompile(expr)
	return func(s string) string { return re.ReplaceAllString(s, with) }
}

// readingSteps are what servers do to a path in any order, before and after they decode it.
var readingSteps = []func(string) string{
	replacing(`;[^/]*`, ""),       // remove parameters
	replacing(`\\`, "/"),          // take a backslash for a slash
	replacing(`//+`, "/"),         // merge slashes
	replacing(`^//+[^/]*/?`, "/"), // take the first segment for a host
	replacing(`(?s)[?#\x00].*`, ""),
	replacing(`[. ]+(/|$)`, "$1"), // as Windows does with the names of files
	replacing(`/\.\. +(/|$)`, "/..$1"),
	resolveDotSegments,
}

var (
	dropLineBreaksAndTabs = replacing(`[\t\r\n]`, "")
	validEscape           = regexp.MustCompile(`%[[:xdigit:]]{2}`)
)

func resolveDotSegments(p string) string {
	var kept []string
	for _, segment := range strings.Split(p, "/")[1:] {
		switch segment {
		case "..":
			kept = kept[:max(0, len(kept)-1)]
		case ".":
		default:
			kept = append(kept, segment)
		}
	}
	return "/" + strings.Join(kept, "/")
}

func decodeValidEscapes(p string) string {
	return validEscape.ReplaceAllStringFunc(p, func(escape string) string {
		decoded, _ := url.PathUnescape(escape)
		return decoded
	})
}

// readings returns every path that the steps can make of target, with up to two decodings among them.
func readings(target string) []string {
	all, isKnown := []string{target}, map[string]bool{target: true}
	apply := func(step func(string) string, p string) {
		if result := step(p); !isKnown[result] {
			all, isKnown[result] = append(all, result), true
		}
	}
	for decodings, done := 0, 0; ; decodings++ {
		for ; done < len(all); done++ {
			for _, step := range readingSteps {
				apply(step, all[done])
			}
			if decodings < 2 { // a parser of URLs does it, whose result is yet to be decoded
				apply(dropLineBreaksAndTabs, all[done])
			}
		}
		if decodings == 2 {
			return all
		}
		for _, p := range all {
			apply(decodeValidEscapes, p)
		}
	}
}

var trimSegments = replacing(` */ *| +$`, "/")

// routesBelow reports whether some router takes a reading for prefix, or for a path below it.
func routesBelow(reading, prefix string) bool {
	for _, p := range []string{reading, trimSegments(reading), strings.TrimSuffix(reading, path.Ext(reading))} {
		for _, fold := range []func(string) string{strings.ToLower, strings.ToUpper} {
			if strings.HasPrefix(fold(p)+"/", fold(prefix)+"/") {
				return true
			}
		}
	}
	return false
}

// requestFor returns nil for a target that net/http refuses, or that is more than a path.
func requestFor(target string) *http.Request {
	u, err := url.ParseRequestURI(target)
	if err != nil || target[0] != '/' || strings.Contains(target, "?") {
		return nil
	}
	return &http.Request{Method: http.MethodGet, URL: u, RequestURI: target}
}

var modelPrefixes = []string{"/admin", "/app/keys", "/.git", "/v1.0/a/a"}

// assertNoWayPastGuards returns whether target has a reading below one of modelPrefixes.
func assertNoWayPastGuards(t *testing.T, r *http.Request, checks map[string]func(*http.Request) bool) (isGuarded bool) {
	t.Helper()
	all := readings(r.RequestURI)
	for _, prefix := range modelPrefixes {
		i := slices.IndexFunc(all, func(reading string) bool { return routesBelow(reading, prefix) })
		if i >= 0 {
			isGuarded = true
			assert.True(t, checks[prefix](r), "%q passes a Guard for %s, but can be read as %q", r.RequestURI, prefix, all[i])
		}
	}
	if checks["open"](r) {
		return isGuarded
	}
	for _, reading := range all {
		isOpen := reading == "/" || reading == "/login" || strings.HasPrefix(reading+"/", "/static/")
		assert.True(t, isOpen, "%q passes GuardExcept, but can be read as %q", r.RequestURI, reading)
	}
	return isGuarded
}

// modelGuards returns a Guard for each of modelPrefixes, and a GuardExcept under the key "open".
func modelGuards() map[string]func(*http.Request) bool {
	checks := map[string]func(*http.Request) bool{"open": checking(rewritehttp.GuardExcept, "/{$}", "/login", "/static/")}
	for _, prefix := range modelPrefixes {
		checks[prefix] = checking(rewritehttp.Guard, prefix)
	}
	return checks
}

func TestNoReadingGetsPastAGuard(t *testing.T) {
	random, checks := testseed.Rand(t, 1, 27), modelGuards()
	n, guarded := testsize.Of(t, 4_000, 400_000), 0
	for range n {
		page := modelPrefixes[random.IntN(len(modelPrefixes))] + []string{"", "/", "/k"}[random.IntN(3)]
		r := requestFor(guardtest.Spell(random, page, "static", "login"))
		if r != nil && assertNoWayPastGuards(t, r, checks) {
			guarded++
		}
	}
	assert.Greater(t, guarded, n/2, "too few spellings reach a guarded page")
}

func FuzzGuard(f *testing.F) {
	for _, target := range []string{
		"/", "/login", "/static/a%2Fb", "/static/..;/admin", "/static/.%09./admin", "/static/%252e%252e%255cadmin",
		"/app;x/%E2%84%AAeys", "//host/.git", "/v1.0./a/%20a.json", "/%2561dmin",
	} {
		f.Add(target)
	}
	checks := modelGuards()
	f.Fuzz(func(t *testing.T, target string) {
		const maxLength = 60 // the number of readings grows quickly
		if r := requestFor(target); r != nil && len(target) <= maxLength {
			assertNoWayPastGuards(t, r, checks)
		}
	})
}
