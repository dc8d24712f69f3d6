package redirectcsv

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

func pick(random *rand.Rand, choices ...string) string { return choices[random.IntN(len(choices))] }

// randomRows returns a few rows with so few addresses, in several spellings, that they often lead to each other.
func randomRows(random *rand.Rand) (rows [][2]string) {
	for range 1 + random.IntN(6) {
		from := pick(random, "", "", "", "http://a.example", "https://B.example", "http://*.example") +
			pick(random, "/", "/a", "/b", "/b/", "/c(1)") + pick(random, "", "", "", "?p=1", "?p=2", "?q=1", "?p=1&q=1")
		to := pick(random, "", "", "", "", "https://A.example", "http://b.example.", "https://other.test") +
			pick(random, "/", "/a", "/%61", "/b", "/x/../b", "/b/.", "/b//", "/c(1)", "/c%281%29", "/end") +
			pick(random, "", "", "", "?", "?p=1", "?%70=2", "?q=1&p=1", "#top")
		rows = append(rows, [2]string{from, to})
	}
	return rows
}

// neverEnds follows the answers of the real handler as a browser would, for as long as they lead to the given hosts.
func neverEnds(t *testing.T, list *List, address string, hosts []string) bool {
	at, err := url.Parse(address)
	require.NoError(t, err)
	const moreThanAnyChain = 40
	for range moreThanAnyChain {
		at.Fragment = ""
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", at.String(), nil))
		location, err := url.Parse(w.Header().Get("Location"))
		require.NoError(t, err)
		if w.Code != 301 || location.Host != "" && !slices.Contains(hosts, hostOf(location)) {
			return false
		}
		at = at.ResolveReference(location)
	}
	return true
}

// hasLoop is the slow reference. It asks for each old address on each host, also with parameters that rows ask for.
func hasLoop(t *testing.T, list *List, rows [][2]string) bool {
	var named, targets []string
	for _, row := range rows {
		from, err := url.Parse(row[0])
		require.NoError(t, err)
		named = append(named, hostOf(from))
		for _, further := range []string{"", "&p=1&q=1&z=1", "&p=2"} {
			targets = append(targets, from.Path+"?"+from.RawQuery+further)
		}
	}
	for _, host := range []string{"a.example", "b.example", "c.example", "unnamed.test"} {
		if slices.ContainsFunc(targets, func(target string) bool { return neverEnds(t, list, "https://"+host+target, named) }) {
			return true
		}
	}
	return false
}

func TestTheWalkFindsALoopExactlyIfAClientMeetsOne(t *testing.T) {
	random := testseed.Rand(t, 1, 2)
	isOtherFault := func(err error) bool { return !strings.Contains(err.Error(), "never end") }
	sheets := make(map[bool]int) // by whether they have a loop
	for range 1000 {
		rows := randomRows(random)
		var file strings.Builder
		for _, row := range rows {
			fmt.Fprintf(&file, "%s,%s\n", row[0], row[1])
		}
		list, faults := build([]byte(file.String()))
		if slices.ContainsFunc(faults, isOtherFault) {
			continue
		}
		want := hasLoop(t, list, rows)
		require.Equal(t, want, len(faults) > 0, file.String())
		sheets[want]++
	}
	assert.Greater(t, sheets[true], 50)
	assert.Greater(t, sheets[false], 50)
}

func TestOnlyTheRowsOfALoopAreReported(t *testing.T) {
	_, err := Parse([]byte("/way-in,/b\n/a,/b\n/b,/a\n/other-way-in,/a"))
	const fault = ": the redirects from here never end, whatever their schemes: name the final address"
	assert.EqualError(t, err, "line 2"+fault+"\nline 3"+fault)
}
