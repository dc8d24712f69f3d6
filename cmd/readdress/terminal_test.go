//go:build unix

// What the tool does on a terminal, which is a real pseudo-terminal here:
// colours, widths and progress.

package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/creack/pty"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testsize"
)

// onTerminal runs the binary on a terminal of so many columns and returns all
// that it wrote.
func onTerminal(t *testing.T, columns uint16, env []string, args ...string) string {
	t.Helper()
	cmd := exec.Command(binary(t), args...)
	cmd.Dir = "testdata/manifests"
	cmd.Env = append(append(os.Environ(), "TERM=xterm", "NO_COLOR="), env...)
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: columns})
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	var out bytes.Buffer
	_, _ = io.Copy(&out, terminal) // ends with an error when the command closes its side
	_ = cmd.Wait()                 // the exit status is another test's
	return strings.ReplaceAll(out.String(), "\r\n", "\n")
}

var escapeSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

func TestTerminalColours(t *testing.T) {
	args := []string{"explain", "-f", "shop.yaml", "-key", "a", "https://shop.example/api/users"}
	coloured := onTerminal(t, 400, nil, args...)
	if !strings.Contains(coloured, "\x1b[") {
		t.Errorf("no colours on a terminal:\n%q", coloured)
	}
	for _, env := range []string{"NO_COLOR=1", "TERM=dumb"} {
		plain := onTerminal(t, 400, []string{env}, args...)
		if strings.Contains(plain, "\x1b") {
			t.Errorf("colours with %s:\n%q", env, plain)
		}
		if want := escapeSequence.ReplaceAllString(coloured, ""); plain != want {
			t.Errorf("with %s\n%s\nwithout\n%s", env, plain, want)
		}
	}
	cmd := exec.Command(binary(t), args...)
	cmd.Dir = "testdata/manifests"
	piped, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if want := escapeSequence.ReplaceAllString(coloured, ""); string(piped) != want {
		t.Errorf("in a pipe\n%s\non a terminal\n%s", piped, want)
	}
}

// TestTerminalWidth wants no line to be wider than the terminal, except where a
// word alone is.
func TestTerminalWidth(t *testing.T) {
	for _, columns := range []uint16{40, 60, 80, 100, 120} {
		for _, args := range [][]string{
			{"explain", "-f", "shop.yaml", "https://shop.example/api/users"},
			{"lint", "faults.yaml"},
			{"diff", "-n", "50", "shop.yaml", "shop-gateway.yaml"},
		} {
			out := escapeSequence.ReplaceAllString(onTerminal(t, columns, nil, args...), "")
			for line := range strings.Lines(out) {
				line = strings.TrimSuffix(line, "\n")
				if utf8.RuneCountInString(line) > int(columns) && strings.Contains(strings.TrimLeft(line, " +-"), " ") {
					t.Errorf("%v in %d columns: %d in the line\n%s", args, columns, utf8.RuneCountInString(line), line)
				}
			}
		}
	}
}

// TestTerminalHostile wants nothing of a manifest or a URL to reach the
// terminal as a command.
func TestTerminalHostile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "hostile.yaml")
	manifest := `{kind: Ingress, metadata: {name: "a\e]0;title\a\e[2J"}, spec: {ingressClassName: "\e[31mx\u202e"}}`
	if err := os.WriteFile(file, []byte(manifest), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"lint", file}, {"explain", "-f", file, "http://h/\x1b[2J"}} {
		out := escapeSequence.ReplaceAllString(onTerminal(t, 100, nil, args...), "")
		if strings.ContainsAny(out, "\x1b\a\u202e") {
			t.Errorf("%v wrote %q", args, out)
		}
	}
}

// TestHeavyTerminalProgress wants the progress of long work, and nothing left of it.
func TestHeavyTerminalProgress(t *testing.T) {
	optin.Heavy.Require(t)
	log := filepath.Join(t.TempDir(), "access.log")
	args := []string{"diff", "-n", "0", "-log", log, "-host", "shop.example", "shop-gateway.yaml", "shop-gateway.yaml"}
	// Progress appears after a delay, so a faster machine needs a longer log.
	progress := regexp.MustCompile(`\r\d+ lines, \d+ %`)
	out, lines := "", 10_000
	for !progress.MatchString(out) {
		lines *= 4
		if lines > 3_000_000 {
			t.Fatalf("no progress in %q", out)
		}
		writeLog(t, log, lines)
		out = onTerminal(t, 80, nil, args...)
	}
	last := out[strings.LastIndexByte(out, '\r')+1:]
	if want := fmt.Sprintf("equal for %d requests\n", lines); !strings.HasSuffix(escapeSequence.ReplaceAllString(last, ""), want) || strings.Contains(last, "%") {
		t.Errorf("at the end stands %q, want %q", last, want)
	}
}

// TestTerminalLoading holds a manifest back until the tool has shown progress.
func TestTerminalLoading(t *testing.T) {
	terminal, tty, err := pty.Open()
	require.NoError(t, err)
	defer terminal.Close()
	cmd := exec.CommandContext(t.Context(), binary(t), "lint", "-")
	cmd.Stderr = tty
	stdin, err := cmd.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, errors.Join(cmd.Start(), tty.Close()))
	fmt.Fprint(stdin, apiIngress)

	screen := bufio.NewReader(terminal)
	shown, err := screen.ReadString(',')
	require.NoError(t, errors.Join(err, stdin.Close()))
	require.Equal(t, "\rloading manifests,", shown)
	rest, _ := io.ReadAll(screen) // ends with an error when the command closes its side
	require.Regexp(t, `\d s\r +\r$`, string(rest), "the line is erased")
	require.NoError(t, cmd.Wait())
}

// writeLog writes an access log with so many different requests.
func writeLog(t *testing.T, name string, lines int) {
	t.Helper()
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	w := bufio.NewWriter(f)
	for i := range lines {
		fmt.Fprintf(w, "192.0.2.1 - - [01/Mar/2026:10:00:00 +0000] \"GET /api/users/%d?page=%d HTTP/1.1\" 200 12 \"-\" \"agent\"\n", i, i%7)
	}
	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestHeavyMemory wants the memory of diff not to grow with a log whose lines all differ.
// Keeping 100 bytes of each would fail it.
func TestHeavyMemory(t *testing.T) {
	optin.Heavy.Require(t)
	peak := func(lines int) int64 {
		log := filepath.Join(t.TempDir(), "access.log")
		writeLog(t, log, lines)
		cmd := exec.Command(binary(t), "diff", "-n", "0", "-log", log, "-host", "shop.example", "shop.yaml", "shop-gateway.yaml")
		cmd.Dir = "testdata/manifests"
		// On a busy machine the concurrent collector falls behind now and then, and a longer run
		// meets a worse moment. With the world stopped, the peak follows what the tool keeps.
		cmd.Env = append(os.Environ(), "GOGC=100", "GODEBUG=gcstoptheworld=2")
		var out strings.Builder
		cmd.Stdout = &out
		used, _ := runForMemory(cmd) // the exit status says that they differ
		require.Contains(t, out.String(), fmt.Sprintf("different for %d of %[1]d requests, in 1 way\n", lines))
		require.False(t, used == 0 && runtime.GOOS == "linux", "the memory was not measured")
		t.Logf("%d lines: %d KiB", lines, used>>10)
		return used
	}
	const few = 10_000
	many := testsize.Of(t, 70_000, 1_000_000)
	large := peak(many)
	require.Less(t, large-peak(few), int64(100*(many-few)))
	require.Less(t, large, int64(200<<20))
}
