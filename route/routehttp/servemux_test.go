package routehttp_test

// A handler answers as a ServeMux does, apart from the documented differences.

import (
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

func oneOf[T any](random *rand.Rand, list ...T) T { return list[random.IntN(len(list))] }

// randomPath returns up to three of the given segments. Each N in them becomes the name of its position.
func randomPath(random *rand.Rand, segments ...string) (path string) {
	for i := range random.IntN(4) {
		path += "/" + strings.ReplaceAll(oneOf(random, segments...), "N", "abc"[i:i+1])
	}
	return path
}

// tryHandle reports whether mux has accepted a pattern.
func tryHandle(mux *http.ServeMux, pattern string) (ok bool) {
	defer func() { ok = recover() == nil }()
	mux.Handle(pattern, echo)
	return true
}

// withoutEscapes decodes a redirect twice, because a ServeMux drops some of its escapes and doubles others.
func withoutEscapes(answer string) string {
	if strings.HasPrefix(answer, "307") {
		answer, _ = url.PathUnescape(answer)
		answer, _ = url.PathUnescape(answer)
	}
	return answer
}

func TestHandlerAgreesWithServeMux(t *testing.T) {
	random, seen := testseed.Rand(t, 1, 9), map[string]int{}
	for range 600 {
		mux := http.NewServeMux()
		var patterns []string
		for range 1 + random.IntN(25) {
			p := oneOf(random, "", "", "GET ", "GET ", "HEAD ", "POST ", "PURGE ") + oneOf(random, "", "", "", "shop.example") +
				randomPath(random, "x", "x", "xy", "@me", "%40me", "(a:b%29", "é", "a%2Fb", "{N}", "{N}", "{N}") +
				oneOf(random, "", "", "/", "/{$}", "/{d...}")
			isAccepted := tryHandle(mux, p)
			if isAccepted {
				patterns = append(patterns, p)
			}
		}
		h := newHandler(t, nil, on(patterns...)...)
		for range 100 {
			line := oneOf(random, "GET", "HEAD", "POST", "PUT", "PURGE") + " http://" + oneOf(random, "shop.example", "shop.example:81", "a.example") +
				randomPath(random, "x", "x", "%78", "xy", "@me", "%40m%65", "%28a%3ab)", "%c3%A9", "a%2fb", "") +
				oneOf(random, "/", "/x", "/%40me", "/xy?q=1")
			theirs, ours := request(line), request(line)
			want := answer(mux, theirs)
			require.Equal(t, withoutEscapes(want), withoutEscapes(answer(h, ours)), "%s with %q", line, patterns)
			require.Equal(t, theirs.Pattern, ours.Pattern, "%s with %q", line, patterns)
			seen[strings.Fields(want)[0]]++
		}
	}
	for _, kind := range []string{"GET", "HEAD", "307", "404", "405"} {
		assert.Greater(t, seen[kind], 500, kind)
	}
}

func TestDifferencesFromServeMux(t *testing.T) {
	mux, patterns := http.NewServeMux(), []string{"/", "shop.example/", "port.example:81/", "/u/{a}/", "/dir/{$}"}
	for _, p := range patterns {
		mux.Handle(p, echo)
	}
	h := newHandler(t, nil, on(patterns...)...)
	for line, want := range map[string]string{
		"GET /a/../b": "400", "GET /%2e": "400", "CONNECT /a": "400", "GET http://a..example/": "400",
		"GET http://SHOP.example/": "shop.example/", "GET http://shop.example./": "shop.example/", "GET http://port.example/": "port.example:81/",
	} {
		assert.Equal(t, want, answer(h, request(line)), line)
		assert.NotEqual(t, want, answer(mux, request(line)), line)
	}
	redirects := map[string]string{"GET /u/a%2Fb": "307 /u/a%2Fb/", "GET //a%20b": "307 /a%20b"}
	assertAnswers(t, h, redirects)
	assertAnswers(t, mux, redirects) // on these the two agree
	// A later ServeMux may well agree on these.
	assertAnswers(t, h, map[string]string{"GET /dir/%2F": "/", "GET /u%2F|/": "/"})

	mux.Handle("/o/{a}/{b}", newHandler(t, nil, on("/o/{b}/y", "/{c}/x/y")...))
	assertAnswers(t, mux, map[string]string{"GET /o/x/y": "/o/{b}/y a=x b=x"})
}
