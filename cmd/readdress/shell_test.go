//go:build unix

package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
)

// inShell returns a shell with the tool in its path, and a home of its own.
func inShell(t *testing.T, shell string, args ...string) *exec.Cmd {
	path, home := filepath.Dir(binary(t))+":"+os.Getenv("PATH"), t.TempDir()
	// Without the second folder, fish starts to index the manual pages in the background.
	for _, dir := range []string{".config/fish/completions", ".local/share/fish/generated_completions"} {
		require.NoError(t, os.MkdirAll(filepath.Join(home, dir), 0o755))
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, live.Find(t, shell, shell), args...)
	cmd.Dir, cmd.Env = "testdata/manifests", []string{"PATH=" + path, "HOME=" + home, "TERM=dumb"}
	return cmd
}

// exampleIn returns the command line that a help text gives as its example.
func exampleIn(help string) string {
	_, example, _ := strings.Cut(help, "Example:\n")
	example, _, _ = strings.Cut(example, "\n")
	return example
}

func TestHelpOfEachCommandHasAnExample(t *testing.T) {
	for _, c := range commands() {
		_, help, _ := inProcess("help", c.name)
		_, same, _ := inProcess(c.name, "-h")
		assert.Equal(t, help, same)
		assert.Contains(t, exampleIn(help), "readdress "+c.name)
	}
}

func TestLiveHelpExamples(t *testing.T) {
	for _, c := range commands() {
		_, help, _ := inProcess("help", c.name)
		example := exampleIn(help)
		if c.name == "play" {
			servesUntilInterrupted(t, inShell(t, "bash", "-c", "exec "+example))
			continue
		}
		cmd := inShell(t, "bash", "-c", example)
		out, _ := cmd.CombinedOutput()
		assert.Contains(t, []int{exitOK, exitFound}, cmd.ProcessState.ExitCode(), "%s\n%s", example, out)
	}
}

func servesUntilInterrupted(t *testing.T, cmd *exec.Cmd) {
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	assert.Contains(t, line, "http://127.0.0.1:")
	assert.NoError(t, cmd.Process.Signal(os.Interrupt))
	assert.NoError(t, cmd.Wait())
}

// TestLiveCompletion types into real shells, where a function in place of the tool
// prints the completed arguments.
func TestLiveCompletion(t *testing.T) {
	const echo = `printf '\n%s %s\n' got`
	for shell, c := range map[string]struct{ flag, setup string }{
		"bash": {"--norc", `eval "$(readdress completion bash)"; readdress() { ` + echo + ` "$*"; }`},
		"zsh":  {"-f", `autoload compinit; compinit -u -D; eval "$(readdress completion zsh)"; readdress() { ` + echo + ` "$*"; }`},
		"fish": {"--private", `readdress completion fish | source; function readdress; ` + echo + ` "$argv"; end`},
	} {
		t.Run(shell, func(t *testing.T) {
			cmd := inShell(t, shell, c.flag)
			terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 200})
			require.NoError(t, err)
			defer terminal.Close()
			screen := bufio.NewScanner(terminal)
			enter := func(keys string) string {
				fmt.Fprintln(terminal, keys)
				for screen.Scan() {
					if args, ok := strings.CutPrefix(screen.Text(), "got "); ok {
						return args
					}
				}
				return ""
			}
			require.Equal(t, "ready", enter(c.setup+"; readdress ready"))
			for typed, want := range map[string]string{
				"li":                    "lint",
				"lint ty":               "lint typo.yaml",
				"lint -f ty":            "lint -f typo.yaml",
				"lint -json ty":         "lint -json typo.yaml",
				"lint a.yaml -leni":     "lint a.yaml -lenient",
				"lint -format sa":       "lint -format sarif",
				"lint -fail-on=er":      "lint -fail-on=error",
				"lint -ignore unmatc":   "lint -ignore unmatched",
				"explain -data-plane s": "explain -data-plane sidecar",
				"help conv":             "help convert",
				"completion z":          "completion zsh",
			} {
				assert.Equal(t, want, enter("readdress "+typed+"\t"))
			}
			enter("exit")
			assert.NoError(t, cmd.Wait())
		})
	}
}
