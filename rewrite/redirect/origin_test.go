package redirect_test

// Generated requests, whose Locations package url resolves.

import (
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// twoCaptures takes the parts of a path before and after a hyphen.
const twoCaptures = `^/?([^-]*)-?(.*)`

// capturing returns a rule that takes the whole query as q, besides those parts and x and d of the host.
func capturing(to string) rules {
	return rules{{Host: "{x}.{d...}", Path: twoCaptures, Query: []string{`(?P<q>.*)`}, To: to}}
}

// originFor returns the scheme and host to which a client is led, or "" if it gets no redirect.
func originFor(t *testing.T, list *redirect.List, target string) string {
	u, _ := rewrite.ParseTarget("https", "de.old.example", "/"+target)
	input := rewrite.Input{DotSegments: rewrite.KeepDotSegments}
	err := input.Clean(&u, nil)
	answer, _ := list.Find(u)
	if err != nil || answer.Location == "" {
		return ""
	}
	base := url.URL{Scheme: u.Scheme, Host: u.Host}
	to, err := base.Parse(strings.ReplaceAll(answer.Location, `\`, "/")) // as browsers read it
	require.NoError(t, err, target)
	require.Nil(t, to.User, target)
	require.False(t, strings.HasPrefix(answer.Location, "//"), target)
	return to.Scheme + "://" + to.Host
}

func TestNoRequestChangesTheOrigin(t *testing.T) {
	r, redirected := testseed.Rand(t, 3, 4), 0
	for _, c := range []struct{ written, want string }{
		{"", "https://de.old.example"}, {"/", "https://de.old.example"}, {"http://new.example", "http://new.example"},
		{"https://new.example:81", "https://new.example:81"}, {"https://${x}.new.example", "https://de.new.example"},
		{"https://${d}", "https://old.example"}, {"https://www.${x}.${d}:81", "https://www.de.old.example:81"},
	} {
		for _, rest := range []string{"$0", "$1", "$2", "$1$2", "$1/$2", "$1:$2", "$1@$2", "$1?$2", "$1#$2", "$q", "$1$q", "$q$1", "$1?$q#$q"} {
			list := compile(t, capturing(c.written+rest), nil)
			for range 300 {
				target := joined(r, 6, "/", "/", "-", `\`, ".", "..", "@", ":", "80", "other.example", "http:", "%2f", "%09", "?", "?", "。")
				if got := originFor(t, list, target); got != "" {
					require.Equal(t, c.want, got, "%s for /%s", c.written+rest, target)
					redirected++
				}
			}
		}
	}
	assert.Greater(t, redirected, 10_000)
}

func TestNoQueryLeavesItsFolder(t *testing.T) {
	r, redirected := testseed.Rand(t, 5, 6), 0
	for _, to := range []string{"/in/$q", "/in/$q/x", "/in/.$q", "/in/$q.", "/in/$q$q", "/in/$q;v=1", "/in/%2e$q"} {
		list := compile(t, capturing(to), nil)
		for range 2000 {
			query := joined(r, 5, ".", ".", "..", "%2e", "%2E", "/", "%2f", `\`, "%5C", ";", "%3b", "%", "a")
			got, err := list.Find(request(t, "/?"+query))
			require.NoError(t, err, "%s for ?%s", to, query)
			if got.Rule < 0 {
				continue
			}
			redirected++
			location, _, _ := strings.Cut(got.Location, "?")
			decoded, err := url.PathUnescape(location)
			require.NoError(t, err, "%s for ?%s", to, query)
			for segment := range strings.SplitSeq(strings.ReplaceAll(decoded, `\`, "/"), "/") {
				name, _, _ := strings.Cut(segment, ";")
				require.NotContains(t, []string{".", ".."}, name, "%s for ?%s", to, query)
			}
		}
	}
	assert.Greater(t, redirected, 2000)
}

func TestNoHostEscapesTheRedirectToHTTPS(t *testing.T) {
	r, redirected := testseed.Rand(t, 7, 8), 0
	list := compile(t, rules{{Scheme: "http", Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"}}, nil)
	for range 20_000 {
		name := pick(r, joined(r, 5, "a", "B", "_", "-", ".", ".", "1", "0x1", "xn--"), "127.0.0.1", "[::1]", "[0:0::FFFF:1.2.3.4]")
		u := rewrite.URL{Scheme: "http", Host: name + pick(r, "", "", ":80", ":8080", ":"), Path: "/a"}
		err := new(rewrite.Input).Clean(&u, nil)
		if err != nil {
			continue
		}
		got, err := list.Find(u)
		if u.Host == "" {
			require.Equal(t, rewrite.ErrHost, err)
			continue
		}
		require.NoError(t, err, u.Host)
		want := strings.Replace(strings.ToLower(strings.TrimSuffix(name, ".")), "0:0::", "::", 1)
		require.Equal(t, "https://"+want+"/a", got.Location, u.Host)
		redirected++
	}
	assert.Greater(t, redirected, 5000)
}

// FuzzTarget checks that any To either fails to compile, or leads all requests to one origin.
func FuzzTarget(f *testing.F) {
	f.Add("https://${x}.new.example$1?a=$2#$0", ".other.example-@b")
	f.Add("$2", "a-//other.example")
	f.Add("https://www.${d}$q", "?.other.example")
	f.Fuzz(func(t *testing.T, to, target string) {
		list, err := redirect.Compile(capturing(to), nil)
		if err != nil {
			return
		}
		list.Lint()
		want, got := originFor(t, list, "a-b"), originFor(t, list, target)
		if want != "" && got != "" {
			assert.Equal(t, want, got)
		}
	})
}
