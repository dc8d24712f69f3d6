package manual_test

// What the manual and the comment of package split say about health and standbys with a picker of one's own.

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/split"
)

type group struct {
	backends []split.Backend
	picker   *split.Picker // made from backends
	isUp     func(name string) bool
}

func (g *group) pick() (name string, err error) {
	isDown := func(i int) bool { return g.backends[i].Invalid || !g.isUp(g.backends[i].Name) }
	i, err := g.picker.PickExcept(0, isDown)
	if err != nil {
		return "", err
	}
	return g.backends[i].Name, nil
}

func pickWithStandby(primary, standby *group) (name string, err error) {
	name, err = primary.pick()
	if err != nil {
		return standby.pick()
	}
	return name, nil
}

// groupOf returns a group in which the backends are up unless down names them.
func groupOf(t *testing.T, down *[]string, backends ...split.Backend) *group {
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	return &group{backends, picker, func(name string) bool { return !slices.Contains(*down, name) }}
}

// outcomes counts the names and errors of a thousand picks.
func outcomes(pick func() (string, error)) map[any]int {
	counts := make(map[any]int)
	for range 1000 {
		name, err := pick()
		if err != nil {
			counts[err]++
		} else {
			counts[name]++
		}
	}
	return counts
}

func TestHealthyBackendsShareTheTurnsOfOneThatIsDown(t *testing.T) {
	var down []string
	p := groupOf(t, &down, split.Backend{Name: "a", Weight: 60}, split.Backend{Name: "b", Weight: 20}, split.Backend{Name: "c", Weight: 20})
	allUp := map[any]int{"a": 600, "b": 200, "c": 200}
	assert.InDeltaMapValues(t, allUp, outcomes(p.pick), 3)

	down = []string{"c"}
	assert.InDeltaMapValues(t, map[any]int{"a": 750, "b": 250}, outcomes(p.pick), 3)
	down = []string{"a", "b", "c"}
	assert.Equal(t, map[any]int{split.ErrExhausted: 1000}, outcomes(p.pick))
	down = nil
	assert.InDeltaMapValues(t, allUp, outcomes(p.pick), 3)
}

// Kinds of requests take turns, which could fall into step with a picker's cycle, and reloads come in between.
func TestSharesHoldIfTheCandidatesDependOnTheRequest(t *testing.T) {
	const rounds = 2000
	rng := testseed.Rand(t, 1, 2)
	for range 40 {
		backends := make([]split.Backend, 3+rng.IntN(4))
		for i := range backends {
			backends[i] = split.Backend{Name: fmt.Sprint(i), Weight: 1 + rng.Uint32N(3)}
		}
		kinds := make([][]string, 2+rng.IntN(3)) // the backends that each kind of request cannot use
		counts := make([]map[string]int, len(kinds))
		for k := range kinds {
			for _, i := range rng.Perm(len(backends))[:rng.IntN(len(backends)-1)] {
				kinds[k] = append(kinds[k], backends[i].Name)
			}
			counts[k] = make(map[string]int)
		}

		var down []string
		p := groupOf(t, &down, backends...)
		for range rounds {
			for k := range kinds {
				down = kinds[k]
				name, err := p.pick()
				require.NoError(t, err)
				counts[k][name]++
			}
			p.picker, _ = p.picker.With(backends)
		}
		for k := range kinds {
			assert.InDeltaMapValues(t, shares(backends, kinds[k], rounds), counts[k], rounds/100, "%v without %v", backends, kinds[k])
		}
	}
}

// shares divides a number of picks by weight among the backends that are not down.
func shares(backends []split.Backend, down []string, picks int) map[string]int {
	total, weights := 0, make(map[string]int)
	for _, b := range backends {
		if !slices.Contains(down, b.Name) {
			weights[b.Name] = int(b.Weight)
			total += int(b.Weight)
		}
	}
	for name, weight := range weights {
		weights[name] = picks * weight / total
	}
	return weights
}

func TestPickInFrontKeepsTheShareOfAnInvalidBackend(t *testing.T) {
	const down = 1
	backends := []split.Backend{{Name: "a", Weight: 3}, {Name: "down", Weight: 4}, {Name: "c", Weight: 1}, {Name: "invalid", Weight: 2, Invalid: true}}
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	isDown := func(i int) bool { return i == down || backends[i].Invalid }
	assert.InDeltaMapValues(t, map[any]int{"a": 600, "c": 200, split.ErrInvalidBackend: 200}, outcomes(func() (string, error) {
		i, err := picker.Pick()
		if err == nil && isDown(i) {
			i, err = picker.PickExcept(0, isDown)
		}
		return backends[i].Name, err
	}), 3)
}

func TestEachPickAsksAboutEveryBackend(t *testing.T) {
	p := groupOf(t, nil, split.Backend{Name: "a", Weight: 60}, split.Backend{Name: "b", Weight: 20}, split.Backend{Name: "c", Weight: 20})
	questions := make(map[string]int)
	p.isUp = func(name string) bool {
		questions[name]++
		return true
	}
	for range 10 {
		clear(questions)
		_, err := p.pick()
		require.NoError(t, err)
		assert.Len(t, questions, 3)
		assert.Equal(t, 2, slices.Max(slices.Collect(maps.Values(questions))))
	}
}

func TestAStandbyGetsRequestsOnlyWhileAllOthersAreDown(t *testing.T) {
	a, b := split.Backend{Name: "a", Weight: 1}, split.Backend{Name: "b", Weight: 1}
	invalid := split.Backend{Name: "invalid", Weight: 1, Invalid: true}
	for name, c := range map[string]struct {
		primary []split.Backend
		down    []string
		want    map[any]int
	}{
		"all are up":        {[]split.Backend{a, b}, nil, map[any]int{"a": 500, "b": 500}},
		"one is up":         {[]split.Backend{a, b}, []string{"a"}, map[any]int{"b": 1000}},
		"none is up":        {[]split.Backend{a, b}, []string{"a", "b"}, map[any]int{"standby": 1000}},
		"nor the standby":   {[]split.Backend{a, b}, []string{"a", "b", "standby"}, map[any]int{split.ErrExhausted: 1000}},
		"there is none":     {nil, nil, map[any]int{"standby": 1000}},
		"all weights are 0": {[]split.Backend{{Name: "a"}}, nil, map[any]int{"standby": 1000}},
		"one is invalid":    {[]split.Backend{a, invalid}, nil, map[any]int{"a": 1000}},
		"no other is up":    {[]split.Backend{a, invalid}, []string{"a"}, map[any]int{"standby": 1000}},
	} {
		primary, standby := groupOf(t, &c.down, c.primary...), groupOf(t, &c.down, split.Backend{Name: "standby", Weight: 1})
		assert.InDeltaMapValues(t, c.want, outcomes(func() (string, error) { return pickWithStandby(primary, standby) }), 3, name)
	}
}

func TestTheWeightZeroMakesNoStandby(t *testing.T) {
	const dead, standby = 0, 1
	backends := []split.Backend{{Name: "dead", Weight: 1}, {Name: "standby", Weight: 0}}
	picker, err := split.New(split.Renormalize(backends, func(i int) bool { return i == standby }), nil)
	require.NoError(t, err)
	for range 10 {
		i, err := picker.Pick()
		require.NoError(t, err)
		assert.Equal(t, dead, i)
	}
}
