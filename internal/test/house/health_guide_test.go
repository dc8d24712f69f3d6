package house_test

// The guide's recipes for health that is checked for each request, and for a standby backend.

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/split"
)

type pool struct {
	backends []split.Backend
	picker   *split.Picker // made from backends
	isUp     func(name string) bool
}

func (p *pool) pick() (name string, err error) {
	isDown := func(i int) bool { return p.backends[i].Invalid || !p.isUp(p.backends[i].Name) }
	i, err := p.picker.Pick()
	if err == nil && isDown(i) {
		i, err = p.picker.PickExcept(0, isDown)
	}
	if err != nil {
		return "", err
	}
	return p.backends[i].Name, nil
}

func pickWithStandby(primary, standby *pool) (name string, err error) {
	name, err = primary.pick()
	if errors.Is(err, split.ErrExhausted) || errors.Is(err, split.ErrNoBackend) {
		return standby.pick()
	}
	return name, err
}

// poolOf returns a pool in which the backends are up unless down names them.
func poolOf(t *testing.T, down *[]string, backends ...split.Backend) *pool {
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	return &pool{backends, picker, func(name string) bool { return !slices.Contains(*down, name) }}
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
	p := poolOf(t, &down, split.Backend{Name: "a", Weight: 60}, split.Backend{Name: "b", Weight: 20}, split.Backend{Name: "c", Weight: 20})
	allUp := map[any]int{"a": 600, "b": 200, "c": 200}
	assert.Equal(t, allUp, outcomes(p.pick))

	down = []string{"c"}
	assert.InDeltaMapValues(t, map[any]int{"a": 750, "b": 250}, outcomes(p.pick), 3)
	down = []string{"a", "b", "c"}
	assert.Equal(t, map[any]int{split.ErrExhausted: 1000}, outcomes(p.pick))
	down = nil
	assert.Equal(t, allUp, outcomes(p.pick))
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
		"one is invalid":    {[]split.Backend{a, invalid}, []string{"a"}, map[any]int{"standby": 500, split.ErrInvalidBackend: 500}},
	} {
		primary, standby := poolOf(t, &c.down, c.primary...), poolOf(t, &c.down, split.Backend{Name: "standby", Weight: 1})
		assert.Equal(t, c.want, outcomes(func() (string, error) { return pickWithStandby(primary, standby) }), name)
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
