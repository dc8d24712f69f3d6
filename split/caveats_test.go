package split_test

// The surprises that the doc comments warn of, and their remedies.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/split"
)

func TestAFixedOrderFallsIntoStep(t *testing.T) {
	equal := []split.Backend{{Name: "a", Weight: 1}, {Name: "b", Weight: 1}}
	first, err := split.New(equal, nil)
	require.NoError(t, err)
	second, err := split.New(equal, nil)
	require.NoError(t, err)

	const requests = 4000
	rng := testseed.Rand(t, 1, 2)
	var fixed, random [2][2]int // by the first pick, which is also the page of a client that alternates
	for range requests {
		page, _ := first.Pick()
		i, _ := second.Pick()
		fixed[page][i]++
		i, _ = second.PickHash(rng.Uint64())
		random[page][i]++
	}
	assert.Equal(t, [2][2]int{{requests / 2, 0}, {0, requests / 2}}, fixed)
	assert.InDelta(t, requests/4, random[0][1], 150)
	assert.InDelta(t, requests/4, random[1][0], 150)
}

func TestCursorsThatAreOftenRenewedNeedRandomPhases(t *testing.T) {
	const canary, renewals, picks = 1, 10_000, 10
	backends := []split.Backend{{Name: "stable", Weight: 99}, {Name: "canary", Weight: 1}}
	turnsOfCanary := func(phase func() uint64) (turns int) {
		picker, err := split.New(backends, nil)
		require.NoError(t, err)
		for range renewals {
			picker, _ = picker.With(backends)
			cursor := picker.Cursor(phase())
			for range picks {
				i, _ := cursor.Pick()
				if i == canary {
					turns++
				}
			}
		}
		return turns
	}
	assert.Zero(t, turnsOfCanary(func() uint64 { return 0 }))
	assert.InDelta(t, renewals*picks/100, turnsOfCanary(testseed.Rand(t, 1, 2).Uint64), 200)
}

func TestRenormalizeLetsHealthyDecideForAnInvalidBackend(t *testing.T) {
	const invalid = 1
	backends := []split.Backend{{Name: "a", Weight: 1}, {Name: "gone", Weight: 1, Invalid: true}}
	assert.Equal(t, backends, split.Renormalize(backends, func(int) bool { return true }))
	assert.Zero(t, split.Renormalize(backends, func(i int) bool { return i != invalid })[invalid].Weight)
}

func TestBlocksWithTheSameKeyShareTheUsersOfTheirCanaries(t *testing.T) {
	const users = 20_000
	// usersOfCanary reads a block as nginx would, with each user's name in the cookie.
	usersOfCanary := func(route, key string) map[int]bool {
		backends := []split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}
		config, _, err := split.AppendNginx(nil, []split.NginxRule{{Route: route, Backends: backends}}, &split.NginxOptions{Key: key})
		require.NoError(t, err)
		words := strings.Fields(string(config))
		writtenKey, rows := words[1], []split.Row{{Percent: words[4], Value: words[5]}, {Percent: words[6], Value: words[7]}}
		buckets, err := split.NewBuckets(rows, nil)
		require.NoError(t, err)
		found := make(map[int]bool)
		for user := range users {
			row := buckets.Row(strings.Replace(writtenKey, "$cookie_id", fmt.Sprint("user-", user), 1))
			if rows[row].Value == "canary;" {
				found[user] = true
			}
		}
		require.InDelta(t, users/10, len(found), 200)
		return found
	}
	assert.Equal(t, usersOfCanary("checkout", "$cookie_id"), usersOfCanary("search", "$cookie_id"))

	ofSearch, shared := usersOfCanary("search", "search$cookie_id"), 0
	for user := range usersOfCanary("checkout", "checkout$cookie_id") {
		if ofSearch[user] {
			shared++
		}
	}
	assert.InDelta(t, users/100, shared, 60)
}
