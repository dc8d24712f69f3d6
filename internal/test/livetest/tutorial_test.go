//go:build unix

package livetest

// The tutorial, followed block by block in an empty folder.

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/optin"
)

var (
	// tutorialBlock matches a fenced block, with the paragraph before it, its language and its text.
	tutorialBlock = regexp.MustCompile("(?m)^(.+)\n\n```(\\w+)\n((?s).*?)^```")
	tutorialFile  = regexp.MustCompile("`(\\w+\\.(?:go|yaml))`")
)

// A learner does what the tutorial says.
type learner struct {
	*testing.T
	dir, addr, checkout string
}

func TestLinkedTutorial(t *testing.T) {
	optin.Linked.Require(t)
	checkout, err := filepath.Abs("../../..")
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(checkout, "docs/tutorial.md"))
	require.NoError(t, err)
	l := learner{t, t.TempDir(), live.ReserveAddr(t), checkout}
	page := strings.ReplaceAll(string(text), "localhost:8080", l.addr)

	blocks := tutorialBlock.FindAllStringSubmatch(page, -1)
	require.NotEmpty(t, blocks)
	require.Len(t, blocks, strings.Count(page, "\n```")/2, "each block needs a language, and a paragraph before it")
	for _, block := range blocks {
		switch paragraph, language, text := block[1], block[2], block[3]; language {
		case "sh":
			l.enter(text)
		case "console":
			l.compare(text, strings.HasSuffix(paragraph, "fails:"))
		default:
			l.save(paragraph, text)
		}
	}
	l.mustRun("go vet")
	require.Empty(t, l.mustRun("go fmt"))
}

// save writes the file that a paragraph names. A single line replaces the first one of that file.
func (l learner) save(paragraph, text string) {
	name := tutorialFile.FindStringSubmatch(paragraph)
	require.NotNil(l, name, "this names no file: %s", paragraph)
	file := filepath.Join(l.dir, name[1])
	if strings.Count(text, "\n") == 1 {
		old, err := os.ReadFile(file)
		require.NoError(l, err)
		_, rest, _ := strings.Cut(string(old), "\n")
		text += rest
	}
	require.NoError(l, os.WriteFile(file, []byte(text), 0o600))
}

// enter runs commands whose output the page does not show.
func (l learner) enter(commands string) {
	for command := range strings.Lines(commands) {
		switch {
		case strings.HasPrefix(command, "go mod edit -replace "):
			l.mustRun(strings.Replace(command, "=../readdress", `="$CHECKOUT"`, 1))
		case command == "go run .\n": // which would not pass on the signal that stops the proxy
			l.mustRun("go build -o proxy")
			live.Start(l, l.addr, l.dir, "", filepath.Join(l.dir, "proxy"))
		default:
			l.mustRun(command)
		}
	}
}

// compare runs the commands of a transcript. The lines below each have to be consecutive lines of its
// output, where "…" stands for any text.
func (l learner) compare(transcript string, fails bool) {
	for _, step := range regexp.MustCompile(`(?m)^\$ `).Split(transcript, -1)[1:] {
		command, shown, _ := strings.Cut(step, "\n")
		output, err := l.run(command)
		require.Equal(l, fails, err != nil, "%s: %v\n%s", command, err, output)
		pattern := strings.NewReplacer("…", ".*", " ", `[ \t]+`).Replace(regexp.QuoteMeta(shown))
		require.Regexp(l, "(?m)^"+pattern, output, command)
	}
}

func (l learner) mustRun(command string) string {
	output, err := l.run(command)
	require.NoError(l, err, "%s\n%s", command, output)
	return output
}

// run returns the standard output of a command, and its error output too if it fails.
func (l learner) run(command string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("sh", "-c", command)
	cmd.Dir, cmd.Stderr = l.dir, &stderr
	cmd.Env = append(cmd.Environ(), "CHECKOUT="+l.checkout, "GOWORK=off")
	output, err := cmd.Output()
	if err != nil {
		return string(output) + stderr.String(), err
	}
	return string(output), nil
}
