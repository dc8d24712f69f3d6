package overlap_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// A request has the header X, unless that is "-".
type request struct{ method, x string }

func (r request) Method() string { return r.method }

func (r request) Header(name string) (string, bool) { return r.x, name == "X" && r.x != "-" }

// meeting reports for each of a set of requests whether a table finds that it meets c.
func meeting(t *testing.T, c route.Conditions) (meets []bool) {
	table, err := route.NewTable([]route.Route[int]{{Pattern: route.Pattern{Path: "/"}, When: c}}, nil)
	require.NoError(t, err)
	for _, scheme := range []string{"http", "https"} {
		for _, method := range []string{"GET", "POST", "PUT"} {
			for _, x := range []string{"-", "a", "ab", "b", "c"} {
				for _, query := range []string{"", "x=a", "x=ab", "x=b", "x=c"} {
					_, ok := table.Match(&rewrite.URL{Scheme: scheme, Path: "/", RawQuery: query}, request{method, x})
					meets = append(meets, ok)
				}
			}
		}
	}
	return meets
}

func someConditions(rnd *rand.Rand) route.Conditions {
	c := route.Conditions{
		Scheme:  []string{"", "", "http", "https"}[rnd.IntN(4)],
		Methods: [][]string{nil, nil, {"GET"}, {"POST"}, {"GET", "POST"}}[rnd.IntN(5)],
	}
	for range rnd.IntN(3) {
		test := route.Condition{Name: "x", Test: route.Test(rnd.IntN(int(route.NotMatches) + 1))}
		if test.Test != route.Present && test.Test != route.Absent {
			test.Value = []string{"a", "b"}[rnd.IntN(2)]
		}
		list := []*[]route.Condition{&c.Headers, &c.Query}[rnd.IntN(2)]
		*list = append(*list, test)
	}
	return c
}

func TestConditionsAgreeWithTheTable(t *testing.T) {
	rnd, ruledOut := testseed.Rand(t, 1, 2), 0
	for range 1000 {
		a, b, first, second := someConditions(rnd), someConditions(rnd), someConditions(rnd), someConditions(rnd)
		want, meetsB := meeting(t, a), meeting(t, b)
		for i := range want {
			want[i] = want[i] && meetsB[i]
		}
		if !overlap.CanMeet(&a, &b) {
			require.NotContains(t, want, true, "%+v and %+v", a, b)
			continue
		}
		both := overlap.Both(&a, &b)
		require.Equal(t, want, meeting(t, both), "%+v and %+v", a, b)
		if overlap.GetsPast(&both, []*route.Conditions{&first, &second}) {
			continue
		}
		meetsFirst, meetsSecond := meeting(t, first), meeting(t, second)
		for i := range want {
			require.False(t, want[i] && !meetsFirst[i] && !meetsSecond[i], "%+v gets past %+v and %+v", both, first, second)
		}
		if slices.Contains(want, true) {
			ruledOut++
		}
	}
	assert.Greater(t, ruledOut, 50)
}
