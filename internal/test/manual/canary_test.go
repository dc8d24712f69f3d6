package manual_test

// What the manual says about the users of a canary.

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
)

const canaryTestUsers = 50_000

func pickerOf(t *testing.T, weights map[string]uint32, opts *split.Options) (*split.Picker, []split.Backend) {
	var backends []split.Backend
	for name, weight := range weights {
		backends = append(backends, split.Backend{Name: name, Weight: weight})
	}
	picker, err := split.New(backends, opts)
	require.NoError(t, err)
	return picker, backends
}

// assignments returns the name of each user's backend.
func assignments(picker *split.Picker, backends []split.Backend) []string {
	names := make([]string, canaryTestUsers)
	for user := range names {
		i, _ := picker.PickHash(split.Hash(fmt.Sprint("user-", user)))
		names[user] = backends[i].Name
	}
	return names
}

// staying returns the fraction of the users of one backend that have another afterwards.
func staying(before []string, from string, after []string, to string) float64 {
	all, stay := 0.0, 0.0
	for user := range before {
		if before[user] == from {
			all++
		}
		if before[user] == from && after[user] == to {
			stay++
		}
	}
	return stay / all
}

func TestWhenTheUsersOfACanaryStay(t *testing.T) {
	before := assignments(pickerOf(t, map[string]uint32{"a": 30, "b": 30, "c": 30, "canary": 10}, nil))
	stayingWith := func(weights map[string]uint32, canary string) float64 {
		return staying(before, "canary", assignments(pickerOf(t, weights, nil)), canary)
	}
	assert.Equal(t, 1.0, stayingWith(map[string]uint32{"a": 30, "b": 30, "c": 30, "canary": 50}, "canary"), "raised")
	assert.Equal(t, 1.0, stayingWith(map[string]uint32{"a": 60, "b": 30, "canary": 20}, "canary"), "one is removed, and none gains")
	assert.InDelta(t, 0.77, stayingWith(map[string]uint32{"a": 30, "b": 30, "d": 30, "canary": 10}, "canary"), 0.015, "one is replaced")
	assert.Less(t, stayingWith(map[string]uint32{"a": 30, "b": 30, "c": 30, "d": 1, "canary": 50}, "canary"), 1.0, "one is added")
	assert.Less(t, stayingWith(map[string]uint32{"a": 70, "b": 5, "c": 5, "canary": 20}, "canary"), 1.0, "one gains")
	assert.Less(t, stayingWith(map[string]uint32{"a": 30, "b": 30, "c": 30, "next": 10}, "next"), 0.6, "the canary is renamed")
}

func TestTheServersOfAVersionNeedAnotherSalt(t *testing.T) {
	for _, names := range [][4]string{{"stable", "canary", "a", "b"}, {"stable", "canary", "canary", "b"}, {}} {
		versions, err := split.New([]split.Backend{{Name: names[0], Weight: 90}, {Name: names[1], Weight: 10}}, nil)
		require.NoError(t, err)
		shareOfFirstServer := func(salt uint64) float64 {
			servers, err := split.New([]split.Backend{{Name: names[2], Weight: 1}, {Name: names[3], Weight: 1}}, &split.Options{Salt: salt})
			require.NoError(t, err)
			var users [2][2]float64
			for user := range canaryTestUsers {
				hash := split.Hash(fmt.Sprint("user-", user))
				version, _ := versions.PickHash(hash)
				server, _ := servers.PickHash(hash)
				users[version][server]++
			}
			return users[1][0] / (users[1][0] + users[1][1])
		}
		assert.InDelta(t, 0.5, shareOfFirstServer(split.Hash("servers")), 0.03, "%q", names)
		if names[2] != "a" { // a server has the name of a version, or none has a name
			assert.Greater(t, math.Abs(shareOfFirstServer(0)-0.5), 0.3, "%q", names)
		}
	}
}

func TestSkippingAVersionMovesOnlyItsUsers(t *testing.T) {
	picker, backends := pickerOf(t, map[string]uint32{"stable": 80, "canary": 10, "beta": 10}, nil)
	isDown := func(i int) bool { return backends[i].Name == "beta" }
	for user, version := range assignments(picker, backends) {
		i, err := picker.PickExcept(split.Hash(fmt.Sprint("user-", user)), isDown)
		require.NoError(t, err)
		require.False(t, isDown(i))
		require.True(t, version == "beta" || version == backends[i].Name, user)
	}
}

func TestANewSaltNeedsNew(t *testing.T) {
	weights := map[string]uint32{"stable": 90, "canary": 10}
	picker, backends := pickerOf(t, weights, &split.Options{Salt: split.Hash("checkout")})
	before := assignments(picker, backends)
	derived, err := picker.With(backends)
	require.NoError(t, err)
	assert.Equal(t, before, assignments(derived, backends))

	salted := assignments(pickerOf(t, weights, &split.Options{Salt: split.Hash("search")}))
	assert.InDelta(t, 0.1, staying(before, "canary", salted, "canary"), 0.02)
}

func TestTheWeightZeroMovesStickyUsersAtOnce(t *testing.T) {
	before := assignments(pickerOf(t, map[string]uint32{"leaving": 1, "staying": 1}, nil))
	after := assignments(pickerOf(t, map[string]uint32{"leaving": 0, "staying": 1}, nil))
	assert.Equal(t, 1.0, staying(before, "leaving", after, "staying"))
}

func TestManualHasACanary(t *testing.T) {
	named := func(name string) *url.URL {
		return started(answering(t, func(r *http.Request) string { return name + " " + r.RequestURI }))
	}
	stable, canary := named("stable"), named("canary")
	loggedIn, anonymous := http.NewServeMux(), http.NewServeMux()
	addCanary(loggedIn, stable, stable, canary, passingOn)
	addCanary(anonymous, stable, stable, canary, requireLogin)

	answers := make(map[string]int)
	for range 20 {
		assert.Equal(t, "/login?next=/app/cart", follow(anonymous, "/app/cart"))
		answers[get(anonymous, "/app/static/a.css").Body.String()]++
	}
	assert.Equal(t, map[string]int{"stable /static/a.css": 18, "canary /static/a.css": 2}, answers, "an empty ID is not sticky")

	clear(answers)
	for i := range 200 {
		session := http.Header{"Cookie": {fmt.Sprint("sid=user-", i)}}
		version := func(path string) string {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
			r.Header = session
			loggedIn.ServeHTTP(w, r)
			return strings.Fields(w.Body.String())[0]
		}
		assert.Equal(t, version("/app/cart"), version("/app/static/a.css"))
		answers[version("/app/cart")]++
	}
	assert.InDelta(t, 20, answers["canary"], 10)
}

func TestARouteForTestersGoesInsideTheMount(t *testing.T) {
	named := func(name string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) })
	}
	withTesters := func(pattern string, others, canary http.Handler) http.Handler {
		testers := routehttp.On(pattern, canary)
		testers.When.Headers = []route.Condition{{Name: "X-Canary", Value: "always"}}
		router, err := routehttp.NewHandler(nil, routehttp.On(pattern, others), testers)
		require.NoError(t, err)
		return router
	}
	guarded := func(h http.Handler, check func(http.Handler) http.Handler) http.Handler {
		return rewritehttp.GuardExcept(rewritehttp.Mount("/app", h), check, "/app/static/")
	}
	asTester := func(h http.Handler) string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/app/admin", nil)
		r.Header.Set("X-Canary", "always")
		h.ServeHTTP(w, r)
		return cmp.Or(w.Header().Get("Location"), w.Body.String())
	}
	pick, canary := named("pick"), named("canary")
	inside := withTesters("/", pick, canary)
	assert.Equal(t, "canary", asTester(guarded(inside, passingOn)))
	assert.Equal(t, "/login?next=/app/admin", asTester(guarded(inside, requireLogin)))
	assert.Equal(t, "canary", asTester(withTesters("/app/", guarded(pick, requireLogin), rewritehttp.Mount("/app", canary))))
}
