package ingress_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

func TestProblemsNameEntriesWithoutSource(t *testing.T) {
	entry := func(path string, backends ...ingress.Backend) ingress.Entry {
		return ingress.Entry{Pattern: route.Pattern{Path: path}, Backends: backends}
	}
	good, drained := ingress.Backend{Upstream: "a:80", Weight: 1}, ingress.Backend{Upstream: "b:80"}
	_, problems := ingress.Build([]ingress.Entry{
		entry("/rejected", good),
		entry("/users", good, drained),
		entry("/orders", ingress.Backend{Upstream: "a", Weight: 1}),
		entry("/cart", drained),
		entry("/a/../b", good),
		entry("/users", good),
	}, nil, func(e *ingress.Entry, _ *ingress.Compiled) (int, error) {
		if e.Pattern.Path == "/rejected" {
			return 0, assert.AnError
		}
		return 0, nil
	})
	want := []string{
		`caller: entry 0 \("/rejected`,
		`bad-entry: entry 2 \("/orders`,
		`note: no-weight: entry 3 \("/cart`,
		`bad-entry: entry 4 `,
		`shadowed: entry 5 \("/users.*\(entry 1\)[^;]*$`,
	}
	require.Len(t, problems, len(want))
	for i, p := range problems {
		assert.Regexp(t, want[i], p.Error())
	}
}
