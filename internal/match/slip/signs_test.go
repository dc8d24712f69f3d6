package slip

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
)

func TestInPath(t *testing.T) {
	for sign, paths := range map[Sign][]string{
		Expression: {
			"^/api", "/^api", "/old.html$", "/api/(.*)", "/api(.+)", "/api/.*", "/(en|de)/docs", "/en|/de", "/api/v1|v2", "/([abc])", "/users/[^/]+",
			"/api/v[12]", "/api/v[12]/users", `/users/\d+`, `/users/\w*`, `/y/\d{4}`, `/old\.html$`, `/a\.(css)`, "/users/[0-9]+",
			"/v[1-9]", "/[a-zA-Z0-9_-]+", `/[\w-]+`, "/img/*.png",
		},
		FinalWildcard: {"/assets/*", "/assets*"},
		Parameter:     {"/users/:id", "/users/*/files", "/files/*rest"},
		Placeholder:   {"/users/{id}", "/v{n}/a"},
		0: {
			"", "/", "/c++", "/a[1]", "/a[]", "/a[1-2]", "/wiki/Special:Export", "/wiki/Foo+[draft]+bar", "/x^2", "/a|b", "/price$",
			"/odata/$metadata", `/docs\draft`, `/a\..\b`, "/a{", "/a*b", "/café(2)", "/rev[12]", "/[2010-9]", "/:-)", "/:c++", "/:path+",
		},
	} {
		for _, path := range paths {
			if got, offset := InPath(path); got != sign || (offset >= 0) != (sign != 0) {
				t.Errorf("%s: sign %d at %d, want sign %d", path, got, offset, sign)
			}
		}
	}
}

func TestParameterInRegex(t *testing.T) {
	for expr, want := range map[string]int{
		"^/a/:id$": 4, "/a/:id": 3, "/:a/b": 1, `/a/:id(\d+)`: 3, "/:-/:id": 4,
		"/(?:a|b)": -1, "/a:list$": -1, "[/:a]": -1, `^/css/\:hover$`: -1, "/:1": -1, "^/css/:hover$": -1, "^/a/:userId/b$": 4,
		"/a/:path*": 3, "/a/:path+/b": 3, "/a/:path?$": 3, "/:zzz+$": -1, "/:all?": -1,
		"/:tags?": -1, "/:o+$": -1, "/::?before": -1, "/:hover?$": -1, "/:?id": -1, "[/:path*]": -1, `/:path\*`: -1, "/:colou?r": -1,
	} {
		if got := ParameterInRegex(expr); got != want {
			t.Errorf("%s: got %d, want %d", expr, got, want)
		}
	}
}

// The quick tests keep nothing from the expressions that those would find.
func TestQuickTests(t *testing.T) {
	random := testseed.Rand(t, 1, 9)
	pieces := append(strings.Fields(`/ / / {a} {a} {a} {$} ab .ab . ... : $ * + ^ | ( ) [ ] < > \ \d 0-9`), " ")
	for range 100_000 {
		text := ""
		for range 1 + random.IntN(6) {
			text += pieces[random.IntN(len(pieces))]
		}
		if regexIdioms().MatchString(text) != (regexIdiomOffset(text) >= 0) || besideIdioms().MatchString(text) != (besideParameterOffset(text) >= 0) {
			t.Fatalf("a quick test hides the sign of %q", text)
		}
	}
	for _, template := range []string{"/{id}:cancel", "/{base}...{head}", "/{id}/$count", "/a/{$}", "/{rest...}"} {
		if mayHaveBesideIdiom(template) {
			t.Errorf("%s is left to the expression", template)
		}
	}
}

func TestLikelyParameter(t *testing.T) {
	for expr, want := range map[string]int{"/a/:post*$": 3, "/:lang?/a": 1, "/:tags?": -1, "/:o+$": -1, "/:hover?$": -1, "[/:post*]": -1} {
		if got := LikelyParameter(expr); got != want {
			t.Errorf("%s: got %d, want %d", expr, got, want)
		}
	}
}
