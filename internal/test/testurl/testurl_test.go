package testurl

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
)

func TestSomeURLsAreUnusual(t *testing.T) {
	r := testseed.Rand(t, 1, 2)
	var schemes, hosts, paths []string
	for range 2000 {
		u := For(r, nil)
		paths = append(paths, u.Path)
		if u.Path != "*" {
			schemes, hosts = append(schemes, u.Scheme), append(hosts, u.Host)
		}
	}
	assert.Contains(t, schemes, "")
	assert.Contains(t, hosts, "")
	assert.Contains(t, paths, "*")
}
