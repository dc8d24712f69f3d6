// A cookie reaches on the client's side what it reaches on the upstream's.

package rewrite_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

// pathMatch is RFC 6265, section 5.1.4.
func pathMatch(cookie, request string) bool {
	rest, ok := strings.CutPrefix(request, cookie)
	return ok && (rest == "" || strings.HasSuffix(cookie, "/") || rest[0] == '/')
}

// Every Path that has to do with the prefix that was put, below it or above it,
// is sent for the same pages on both sides.
func TestCookiePathReachesTheSame(t *testing.T) {
	prefixes := []string{"/", "/a", "/a/b", "/c"}
	rests := []string{"/", "/a", "/a/", "/a/b", "/a/b/c", "/ab", "//a", "/b"}
	var paths []string
	for _, p := range append([]string{"/", "/a/b/c", "/c/a", "/c/a/b", "/a/b/a"}, prefixes[1:]...) {
		paths = append(paths, p, strings.TrimSuffix(p, "/")+"/")
	}
	kept, moved := 0, 0
	for _, cut := range prefixes {
		for _, put := range prefixes {
			p := program(rewrite.ReplacePathPrefix(cut, put))
			client := rewrite.URL{Scheme: "http", Host: "x.com", Path: strings.TrimSuffix(cut, "/") + "/x"}
			k, err := applyHooks(p, client)
			if err != nil {
				t.Fatal(err)
			}
			was, is, _ := k.prefixes()
			for _, path := range paths {
				if !pathMatch(path, is+"/") && !pathMatch(is+"/", path) {
					continue // elsewhere
				}
				got, _ := k.inverse().SetCookie("a=1; Path=" + path)
				got = strings.TrimPrefix(got, "a=1; Path=")
				for _, rest := range rests {
					if pathMatch(path, is+rest) != pathMatch(got, was+rest) {
						t.Errorf("%s became %s: Path=%s became %s, of which one is sent for %s and the other not for %s", cut, put, path, got, is+rest, was+rest)
					}
				}
				if got == path {
					kept++
				} else {
					moved++
				}
			}
		}
	}
	if kept < 20 || moved < 40 {
		t.Errorf("%d Paths stayed and %d moved", kept, moved)
	}
}

// Clients keep one cookie for each Path, so a login through a template needs the same one as a logout beside it.
func TestATemplateDoesNotChangeHowAPrefixComesBack(t *testing.T) {
	login := rewrite.RewriteURL("/login/{with}", "/auth?with={with}")
	for _, prefix := range actions(rewrite.TrimPathPrefix("/app"), rewrite.StripPathSegments(1), rewrite.ReplacePathPrefix("/app", "/")) {
		for _, base := range []string{"", "/store"} {
			for _, request := range []string{"/app/login/mail", "/app//login/mail"} {
				_, beside := inverseAfter(request, base, actions(prefix))
				_, through := inverseAfter(request, base, actions(prefix, login))
				for _, path := range []string{cmp.Or(base, "/"), base + "/", base + "/cart", base + "/cart/"} {
					want, _ := beside.SetCookie("a=1; Path=" + path)
					got, _ := through.SetCookie("a=1; Path=" + path)
					assert.Equal(t, want, got, "%v, %s in front of %s, Path=%s", prefix, base, request, path)
				}
			}
		}
	}
}

func TestTheRootOfACookieAfterATemplate(t *testing.T) {
	trim := rewrite.TrimPathPrefix("/app")
	for _, c := range []struct {
		actions []rewrite.Action
		want    string
	}{
		{actions(trim, rewrite.RewriteURL("/login/{with}", "/auth?with={with}")), "/app"},
		{actions(rewrite.RewriteURL("/app/login/{with}", "/app/auth?with={with}"), trim), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/{rest...}", "/{rest}?seen=1")), "/app"},
		{actions(rewrite.RewriteURL("shop.example/app/{rest...}", "/{rest}")), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/login/{with}", "/auth/{with}")), "/app"},
		{actions(trim, rewrite.RewritePathTemplate("/login/mail", "/")), "/app"},
		{actions(trim, rewrite.RewritePath(`^/login/(\w+)$`, "/auth/$1")), "/app"},
		{actions(trim, rewrite.SetPath("/auth")), "/app"},
		{actions(rewrite.RewritePath(`^/app/(.+)`, "/v2/$1")), "/app"},
		{actions(rewrite.RewritePath(`^/app/(.+)`, "/v2/app/$1")), "/app"},
		{actions(rewrite.RewritePath(`^/app/login/(.+)`, "/login/$1")), "/app/login"},
		{actions(rewrite.RewritePath(`^/(app/.+)`, "/v2/$1")), "/"},
		{actions(rewrite.RewritePathTemplate("/app/login/mail", "/")), "/"},
		{actions(rewrite.RewritePathTemplate("/app/login/{with}", "/inner/{with}"), rewrite.TrimPathPrefix("/inner")), "/"},
		{actions(trim, rewrite.RewriteURL("/login/{with}", "auth.internal/auth/{with}")), "/app"},
	} {
		_, v := inverseAfter("/app/login/mail", "", c.actions)
		got, _ := v.SetCookie("a=1; Path=/")
		assert.Equal(t, "a=1; Path="+c.want, got, "%v", c.actions)
	}
}

func TestACookieKeepsTheFinalSlashOfATemplate(t *testing.T) {
	_, v := inverseAfter("/docs/7/", "", actions(rewrite.RewritePathTemplate("/docs/{id}/{$}", "/d/{id}")))
	got, _ := v.SetCookie("a=1; Path=/d/7")
	assert.Equal(t, "a=1; Path=/docs/7/", got)
}
