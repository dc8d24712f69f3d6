//go:build !race && !purego

package redirect_test

// The race detector empties pools at random, and purego does not reuse a Scratch.

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFindAllocatesOnlyTheLocation(t *testing.T) {
	list := compile(t, rules{
		{Path: `^/gone$`, Status: 410},
		{Path: `^/docs/?$`, To: "/docs/#top"},
		{Path: `^/fixed$`, To: "https://new.example/"},
		{Host: "www.{x}.example", Path: `^/a(.*)`, Unless: []string{`^/a/keep`}, To: "https://${x}.new.example/$1?b=$1#$1"},
		{Path: `^(.*)\.html$`, To: "$1"},
	}, nil)
	for target, want := range map[string]float64{
		"/other": 0, "/gone": 0, "/docs/": 0, "/fixed": 0, "https://[::1]/": 0, "https://WWW.de.example/a/%6Beep": 0, "https://www.de.example/a..": 0,
		"/docs": 1, "/fixed?a=1": 1, "https://WWW.de.example/%61/b%20c?d": 1, "//a.html": 1,
	} {
		u := request(t, target)
		assert.Equal(t, want, testing.AllocsPerRun(100, func() { list.Find(u) }), target)
	}
}
