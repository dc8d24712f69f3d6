package main

import (
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// TestRun shows that every proxy serves the changes. It does not judge the figures.
func TestRun(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the benchmark reads /proc")
	}
	testcluster.Require(t, "traefik")
	var out strings.Builder
	require.NoError(t, run(t.Context(), []string{"-sizes=20", "-changes=2"}, &out))
	for _, p := range proxies {
		assert.Regexp(t, p.name+` \| 2 \| \d+ ms .* [1-9]\d* MB`, out.String())
	}
	assert.Contains(t, out.String(), "2 changes of endpoints")
}

func TestErrors(t *testing.T) {
	for arg, want := range map[string]string{
		"-sizes=10,many": `"many" is not a number`,
		"-changes=0":     "not a positive number",
		"-only=nobody":   `no proxy is called "nobody"`,
		"1000":           "unexpected argument",
	} {
		assert.ErrorContains(t, run(t.Context(), []string{arg}, io.Discard), want)
	}
}
