package vary_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/text/vary"
)

func TestJoin(t *testing.T) {
	for _, c := range []struct{ lines, more, want []string }{
		{nil, nil, nil},
		{[]string{"", " ,"}, nil, nil},
		{nil, []string{"Accept", "Origin"}, []string{"Accept, Origin"}},
		{[]string{"Cookie", ""}, nil, []string{"Cookie"}},
		{[]string{"Cookie,,\taccept ", "Dnt"}, []string{"Accept", "Origin"}, []string{"Cookie, accept, Dnt, Origin"}},
		{[]string{"*"}, []string{"Origin"}, []string{"*"}},
		{[]string{"Cookie, *", "Dnt"}, nil, []string{"*"}},
		{[]string{"Cookie"}, []string{"*"}, []string{"*"}},
	} {
		shared := append(slices.Clone(c.lines), "spare")
		assert.Equal(t, c.want, vary.Join(shared[:len(c.lines)], c.more...), "%q and %q", c.lines, c.more)
		assert.Equal(t, append(c.lines, "spare"), shared)
	}
}

func TestJoinKeepsEveryNameOfALongHeader(t *testing.T) {
	var names []string
	for i := range 100_000 {
		names = append(names, fmt.Sprint("X-", i))
	}
	assert.Equal(t, []string{strings.Join(names, ", ") + ", Origin"}, vary.Join(names, "Origin"))
}

func TestJoinAllocatesOnlyItsResult(t *testing.T) {
	lines := []string{"Cookie, Accept", "Dnt"}
	assert.Equal(t, 2.0, testing.AllocsPerRun(10, func() { vary.Join(lines, "Origin") }))
}
