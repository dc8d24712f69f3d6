package ingress_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
)

// The limits leave room for other versions of Go and for the race detector.
func TestAllocationsPerIngress(t *testing.T) {
	limits := map[string]float64{
		"nginx/plain": 55, "nginx/idiom": 150, "nginx/regex": 620,
		"haproxy/plain": 130, "haproxy/regex": 290,
		"traefik/plain": 55, "traefik/regex": 270,
		"contour/plain": 40, "contour/regex": 220,
		"kong/plain": 42, "kong/regex": 580,
		"bfe/plain": 48,
	}
	const n = 200
	for _, w := range workloads {
		assert.LessOrEqual(t, testing.AllocsPerRun(1, loader(t, ownHost, n, w))/n, limits[w.name], w.name)
	}
}

func TestLoadWorkIsLinear(t *testing.T) {
	c, small := cost.NewCounter(t), testsize.Of(t, 24, 120)
	c.Linear("many hosts", small, func(n int) func() { return loader(t, ownHost, n, workloads...) })
	c.Linear("one host", small, func(n int) func() { return loader(t, "example.com", n, workloads...) })
}
