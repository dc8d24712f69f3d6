package manual_test

// The manual's recipe for a proxy that routes and forwards the decoded path.

import (
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

var escapeDelimiters = strings.NewReplacer("%", "%25", "?", "%3F", "#", "%23")

// rewriteDecoded takes and returns a URL whose Path is decoded. Its query stays escaped.
func rewriteDecoded(program *rewrite.Program, input *rewrite.Input, u rewrite.URL) (rewrite.URL, error) {
	u.Path = escapeDelimiters.Replace(u.Path)
	err := input.Clean(&u, nil)
	if err != nil {
		return rewrite.URL{}, err
	}
	_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	if err != nil {
		return rewrite.URL{}, err
	}
	if strings.Contains(strings.ToUpper(u.Path), "%2F") { // from a rule; decoding would add a segment
		return rewrite.URL{}, rewrite.ErrPath
	}
	u.Path, err = url.PathUnescape(u.Path)
	return u, err
}

// decodedURL returns what such a proxy makes of the target of a request line.
func decodedURL(t *testing.T, target string) rewrite.URL {
	parsed, err := url.ParseRequestURI(target)
	require.NoError(t, err)
	return rewrite.URL{Path: parsed.Path, RawQuery: parsed.RawQuery}
}

func TestTheRecipeForDecodedPaths(t *testing.T) {
	addPrefix := rewrite.AddPathPrefix("/public")
	for _, c := range []struct {
		action       rewrite.Action
		target, want string
		err          error
	}{
		{addPrefix, "/..%2Fadmin", "", rewrite.ErrDotSegment},
		{addPrefix, "/%2e%2e%2fadmin", "", rewrite.ErrDotSegment},
		{addPrefix, "/..;/admin", "", rewrite.ErrDotSegment},
		{addPrefix, "/..%5Cadmin", "", rewrite.ErrDotSegment},
		{addPrefix, "/a%0Ab", "", rewrite.ErrPath},
		{addPrefix, "/..%252Fadmin", "/public/..%2Fadmin", nil},
		{addPrefix, "/a%2Fb%20c%3Fd%23e%25", "/public/a/b c?d#e%", nil},
		{rewrite.TrimPathPrefix("/Products(1)"), "/Products(1)/name", "/name", nil},
		{rewrite.TrimPathPrefix("/Products(1)"), "/Products%281%29/name", "/name", nil},
		{rewrite.TrimPathPrefix("/a@b"), "/a%40b/x", "/x", nil},
		{rewrite.TrimPathPrefix("/a%40b"), "/a%40b/x", "/a@b/x", nil},
		{rewrite.TrimPathPrefix("/caf%C3%A9"), "/caf%c3%a9/menu", "/menu", nil},
		{rewrite.RewritePath(`^/(.*)-(.*)$`, "/public/$1%2f$2"), "/a-b", "", rewrite.ErrPath},
		{rewrite.ReplacePathRegex("25", ""), "/a%252Fb", "", rewrite.ErrPath},
	} {
		u, err := rewriteDecoded(programAt(rewrite.AfterLocation, c.action), nil, decodedURL(t, c.target))
		assert.ErrorIs(t, err, c.err, c.target)
		assert.Equal(t, c.want, u.Path, c.target)
	}
}

func TestResolvedDotSegmentsLeaveTheRouteThatWasChosen(t *testing.T) {
	ofRoute := programAt(rewrite.AfterLocation, rewrite.ReplacePathPrefix("/app", "/public"))
	u, err := rewriteDecoded(ofRoute, &rewrite.Input{DotSegments: rewrite.ResolveDotSegments}, decodedURL(t, "/app/..%2Fsecret"))
	assert.NoError(t, err)
	assert.Equal(t, "/secret", u.Path)
}

func TestADecodedPathStaysBelowAnAddedPrefix(t *testing.T) {
	program, rng := programAt(rewrite.AfterLocation, rewrite.AddPathPrefix("/public")), testseed.Rand(t, 1, 2)
	pieces := strings.Fields("/ / a . .. %2e %2F %2f %25 2F 2e %3F %23 %20 %5C ( ; %C3%A9 %FF")
	refused := 0
	for range 10_000 {
		target := "/"
		for range rng.IntN(7) {
			target += pieces[rng.IntN(len(pieces))]
		}
		before := decodedURL(t, target+"?a=%2F")
		after, err := rewriteDecoded(program, nil, before)
		if err != nil {
			require.ErrorIs(t, err, rewrite.ErrDotSegment, target)
			refused++
			continue
		}
		require.Equal(t, rewrite.URL{Path: "/public" + before.Path, RawQuery: "a=%2F"}, after, target)
		require.True(t, strings.HasPrefix(path.Clean(after.Path)+"/", "/public/"), target)
	}
	assert.Positive(t, refused)
}

func TestNeitherTheRawPathNorEscapedPathWillDo(t *testing.T) {
	forwarded := func(action rewrite.Action, escaped string) string {
		u := rewrite.URL{Path: escaped}
		require.NoError(t, new(rewrite.Input).Clean(&u, nil))
		_, err := programAt(rewrite.AfterLocation, action).Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		return decodedURL(t, u.Path).Path
	}
	hide := rewrite.ReplacePathPrefix("/admin", "/denied")
	assert.Equal(t, "/admin/keys", forwarded(hide, "/admin%2Fkeys"))

	ofRequest := url.URL{Path: "/admin/keys", RawPath: "/admin%2Fkeys"}
	assert.Equal(t, "/admin/keys", forwarded(hide, ofRequest.EscapedPath()))
	ofDecodedPath := url.URL{Path: "/Products(1)/name"}
	assert.Equal(t, "/Products(1)/name", forwarded(rewrite.TrimPathPrefix("/Products(1)"), ofDecodedPath.EscapedPath()))
}

// The rules and a check have seen /public/a, but a backend that keeps %2F would get a name outside /public.
func TestOnlyAClearedRawPathSendsThePathThatWasChecked(t *testing.T) {
	sent, err := url.ParseRequestURI("/public%2Fa")
	require.NoError(t, err)
	checked, err := rewriteDecoded(nil, nil, rewrite.URL{Path: sent.Path})
	require.NoError(t, err)
	assert.Equal(t, "/public/a", checked.Path)

	sent.Path = checked.Path
	assert.Equal(t, "/public%2Fa", sent.RequestURI())
	sent.RawPath = ""
	assert.Equal(t, "/public/a", sent.RequestURI())
}
