package routehttp_test

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func TestSpellingOfPunctuation(t *testing.T) {
	routes := append(on("/", "/@me/", "/%40me/x", "/all:stop", "/@me/{a}:stop", "/p/%40{a}", "/{a}.json/$count"),
		ofType(route.RegexFirst, "/r/%40(?P<a>.*)"), ofType(route.Prefix, "/a%2Bb"), ofType(route.Exact, "/(e)"), ofType(route.TextPrefix, "/$t"))
	assertAnswers(t, newHandler(t, nil, routes...), map[string]string{
		"GET /@me/x":               "/%40me/x",
		"GET /%40me/y":             "/@me/",
		"GET /%2540me/y":           "/",
		"GET /%40me/a%40b:stop":    "/@me/{a}:stop a=a@b",
		"GET /%40me/all%3Astop":    "/@me/",
		"GET /p/%40me":             "/p/%40{a} a=me",
		"GET /p/@me":               "/",
		"GET /r/%40me":             "/r/%40(?P<a>.*) a=me",
		"GET /a%2Fb.json/%24count": "/{a}.json/$count a=a/b",
		"GET /a+b/c":               "/a%2Bb",
		"GET /%28e)":               "/(e)",
		"GET /%24top":              "/$t",
	})
}

// spelledAs gives the segments of path the spelling of the literal segments of p that they equal.
func spelledAs(p route.Pattern, path string) string {
	segments, own := strings.Split(path, "/"), strings.Split(p.Path, "/")
	for i := range min(len(segments), len(own)) {
		if plain, _ := url.PathUnescape(segments[i]); plain == own[i] {
			segments[i] = own[i]
		}
	}
	return strings.Join(segments, "/")
}

// The reference tries one route after the other, and reads the values with RouteWithPattern.
func TestSpellingAgreesWithAReference(t *testing.T) {
	random, matched := testseed.Rand(t, 2, 9), 0
	for range 400 {
		var routes []handlerRoute
		var tables []*route.Table[route.Pattern]
		isTaken := map[string]bool{}
		for range 20 {
			pattern := oneOf(random, "", "", "*.example", "a.example") +
				cmp.Or(randomPath(random, "a:b", "a:b", "é", "{N}", "{N}:b", "a%3A{N}", "{N}b", "{N}:{N2}", "{N}é"), "/")
			if isTaken[pattern] {
				continue
			}
			isTaken[pattern] = true
			r := routehttp.On(pattern, echo)
			r.Pattern.Priority = oneOf(random, 0, 0, 0, 1)
			routes, tables = append(routes, r), append(tables, patternTable(t, r.Pattern))
		}
		h, order := newHandler(t, nil, routes...), route.Order(routes, nil)
		for range 20 {
			const start = "GET http://a.example"
			path, want := randomPath(random, "a:b", "a%3Ab", "a%3a%62", "%40:b", "%2F:b", "é", "|%c3%a9"), "404"
			for _, i := range order {
				_, r, err := routehttp.RouteWithPattern(tables[i], nil, itself, nil, request(start+spelledAs(routes[i].Pattern, path)))
				if err == nil {
					want = answer(echo, r)
					matched++
					break
				}
			}
			require.Equal(t, want, answer(h, request(start+path)), "%s with %v", path, isTaken)
		}
	}
	assert.Greater(t, matched, 4000)
}

// The routes with punctuation and the directories each get a table of their own. It lacks the text of
// the other expressions, which has raised the budget for loading the whole.
func TestAPartOfTheRoutesMayHaveManyCostlyExpressions(t *testing.T) {
	var teams, others []handlerRoute
	for i := range 16 {
		team := routehttp.On(fmt.Sprintf("/@team%d/", i), echo)
		team.When.Headers = []route.Condition{{Name: "X-Key", Test: route.Matches, Value: fmt.Sprintf("%d[a-z%s]+", i, strings.Repeat(`\pZ`, 1300))}}
		teams = append(teams, team)
		others = append(others, ofType(route.Regex, fmt.Sprintf("/%d/%s/[0-9]+$", i, strings.Repeat("x", 2000))))
	}
	_, err := routehttp.NewHandler(nil, teams...)
	require.ErrorContains(t, err, "too costly to load")

	h := newHandler(t, nil, slices.Concat(others, teams)...)
	for i := range teams {
		team := fmt.Sprintf("team%d", i)
		for path, want := range map[string]string{"/@" + team + "/x": "/@", "/%40" + team + "/x": "/@", "/@" + team: "307 /@"} {
			r := request("GET " + path)
			r.Header.Set("X-Key", fmt.Sprint(i, "abc"))
			assert.Equal(t, want+team+"/", answer(h, r), path)
		}
	}
}
