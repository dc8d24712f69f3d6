package nginx

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/regex"
)

// TestURLPattern: a redirect by a pattern on the whole URL goes where nginx's
// rewrite goes, which sees the path, and leaves alone what that leaves alone.
func TestURLPattern(t *testing.T) {
	exprs := []string{"^/a", "/a$", "^/a$", "a(.*)", "^/(a|b)/(.*)$", "(b+)", "^/[^a]*$", "^/a(/|$)(.*)", "^([^.?]*[^/])$", ".", "(.)b", "^/a?", "[^/]$"}
	targets := []string{"/x", "/$1", "/$1/y", "https://e/$1", "/x?", "https://e$request_uri"}
	paths := []string{"/", "/a", "/b", "/ab", "/a/b", "/b/a", "/b/a/", "/a/a/b", "/c", "/bb"}
	for _, e := range exprs {
		tree, err := regex.Parse(e)
		require.Nil(t, err)
		re := regexp.MustCompile(e)
		for _, text := range targets {
			to, f := parseTarget(text)
			require.Nil(t, f)
			to = to.upTo(tree.Groups())
			expr, template, ok := urlPattern(tree, to)
			if !ok {
				assert.Contains(t, e, "(/|$)", "an anchor inside of it is the only reason here")
				continue
			}
			pattern := regexp.MustCompile(expr)
			for _, path := range paths {
				for _, query := range []string{"", "?a=/b", "?a?b$"} {
					url := "http://h" + path + query
					want := url
					if m := re.FindStringSubmatchIndex(path); m != nil {
						want = string(re.ExpandString(nil, to.path, path, m))
						switch {
						case to.whole:
							want += path + query
						case !to.dropArgs:
							want += query
						}
						if to.absolute {
							want = "https://e" + want
						} else {
							want = "http://h" + want
						}
					}
					if got := pattern.ReplaceAllString(url, template); got != want {
						t.Fatalf("rewrite %s %s: %s goes to %s; want %s (%s)", e, text, url, got, want, expr)
					}
				}
			}
		}
	}
}

func TestIsUniversal(t *testing.T) {
	for expr, want := range map[string]bool{
		"": true, "^": true, "^/": true, "/": true, "^/(.*)$": true, "(.*)": true, "^(.*)$": true, ".*": true, "^/.*": true,
		"$": false, "^$": false, "^/$": false, "^/a": false, "(.+)": false, "^/(.*)a": false, ".*?": true,
	} {
		tree, err := regex.Parse(expr)
		require.Nil(t, err)
		assert.Equal(t, want, tree.MatchesAll(), expr)
	}
}
