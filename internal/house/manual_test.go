package house_test

// The manual's code is tested code, and the README stays short.

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func read(t *testing.T, name string) string {
	t.Helper()
	inRoot(t)
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// codeBlock matches a fenced block, with its language and its text.
var codeBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```")

// TestManualBlocks checks the go and text blocks. A whole program that is followed by a text
// block has to print it. internal/livetest runs the one that is a server.
// A fragment has to be part of tested code, and a text block the output of an Example.
func TestManualBlocks(t *testing.T) {
	inRoot(t)
	var sources strings.Builder
	for _, name := range []string{
		"internal/house/guide_test.go", "internal/house/regexp_guide_test.go",
		"internal/house/architecture_test.go", "route/ingress/sitehttp/example_test.go",
		"examples/proxy/main.go", "examples/redirects/main.go", "examples/compose/main_test.go",
	} {
		sources.WriteString(read(t, name))
	}
	indent := regexp.MustCompile(`(?m)^\t+`)
	tested := indent.ReplaceAllString(sources.String(), "")

	for _, name := range []string{"README.md", "docs/embedding.md", "docs/gateway.md", "docs/architecture.md"} {
		blocks := codeBlock.FindAllStringSubmatch(read(t, name), -1)
		require.NotEmpty(t, blocks, name)
		for i := 0; i < len(blocks); i++ {
			language, text := blocks[i][1], blocks[i][2]
			switch {
			case strings.HasPrefix(text, "package main\n") && strings.Contains(text, "sitehttp.NewServer"):
			case strings.HasPrefix(text, "package main\n"):
				i++
				assert.Equal(t, blocks[i][2], runProgram(t, text), name)
			case language == "go":
				assert.True(t, strings.Contains(tested, "\n"+indent.ReplaceAllString(text, "")), "%s has code that no test has:\n%s", name, text)
			case language == "text":
				output := "// Output:\n// " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n// ") + "\n}"
				assert.True(t, strings.Contains(tested, output), "%s has output that no Example has:\n%s", name, text)
			}
		}
	}
	for _, name := range []string{"examples/proxy/routes.yaml", "examples/gateway/entries.yaml", "examples/redirects/redirects.csv"} {
		assert.True(t, strings.Contains(read(t, "docs/embedding.md"), "\n"+read(t, name)+"```"), "the guide does not show %s as it is", name)
	}
}

func runProgram(t *testing.T, source string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(file, []byte(source), 0o600))
	out, err := exec.Command("go", "run", file).Output()
	require.NoError(t, withStderr(err))
	return string(out)
}

func TestReadmeIsShort(t *testing.T) {
	readme := read(t, "README.md")
	assert.LessOrEqual(t, len(strings.Fields(readme)), 900, "words in the README")
	firstScreen := strings.Join(strings.Split(readme, "\n")[:40], "\n")
	for _, command := range []string{"go run ./examples/compose", "go test ./..."} {
		assert.Contains(t, firstScreen, "```sh\n"+command+"\n```")
	}
}

func TestProgramOfSitehttpIsItsExample(t *testing.T) {
	program := regexp.MustCompile("(?m)(^//\t.*\n)+").FindString(read(t, "route/ingress/sitehttp/doc.go"))
	program = regexp.MustCompile("(?m)^//").ReplaceAllString(program, "")
	assert.Contains(t, read(t, "route/ingress/sitehttp/example_test.go"), "func Example() {\n"+program+"}\n")
}
