package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// TestInstructions pastes the printed commands into a shell.
func TestInstructions(t *testing.T) {
	testcluster.Require(t, "kubectl", "curl")
	home, temp := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temp)

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r, w := io.Pipe()
	go func() { w.CloseWithError(run(ctx, nil, w)) }()

	script := ""
	lines := bufio.NewScanner(r)
	for lines.Scan() && !strings.Contains(lines.Text(), "Ctrl-C") {
		if command, ok := strings.CutPrefix(lines.Text(), "  "); ok {
			script += command + "\n"
		}
	}
	require.NoError(t, lines.Err())

	shell := exec.CommandContext(ctx, "sh", "-ec", script)
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home}
	out, err := shell.CombinedOutput()
	t.Logf("%s%s", script, out)
	assert.NoError(t, err)
	assert.Regexp(t, `"Backend":"blue".*"Target":"/users"`, string(out))
	assert.Regexp(t, `"Backend":"green".*"Target":"/v2/users"`, string(out))

	interrupt()
	_, err = io.ReadAll(r)
	require.NoError(t, err)
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	assert.Empty(t, left)
}

func TestErrors(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for args, want := range map[string]string{
		"":                 "conda-forge etcd kubernetes-server kubernetes-client",
		"-kubeconfig mine": "-kubeconfig is unsupported",
		"-http 8080":       "missing port",
		"shop.yaml":        `unexpected argument "shop.yaml"`,
	} {
		assert.ErrorContains(t, run(t.Context(), strings.Fields(args), io.Discard), want)
	}
}
