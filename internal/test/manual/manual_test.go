package manual_test

// The manual's code is tested code.

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/repo"
)

// codeBlock matches a fenced block, with its language and its text.
var codeBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```")

// A block is a fenced block of a page.
type block struct {
	page, language, text string
	output               string // what it prints, if it is a whole program
}

// manualPages returns the names of the library's pages.
func manualPages(t *testing.T) []string {
	repo.Enter(t)
	pages, err := fs.Glob(os.DirFS("."), "docs/*.md")
	require.NoError(t, err)
	require.NotEmpty(t, pages)
	return pages
}

// manualBlocks returns the blocks of the pages that show code. The block after a whole program
// is that program's output. Programs that listen on a port, the tutorial and the page on nginx are
// left to internal/test/livetest.
func manualBlocks(t *testing.T) (programs, others []block) {
	pages := slices.DeleteFunc(manualPages(t), func(page string) bool { return page == "docs/tutorial.md" || page == "docs/nginx.md" })
	for _, page := range append(pages, "README.md", entriesPage, "docs/gateway/gateway.md", "examples/routers/README.md") {
		found := codeBlock.FindAllStringSubmatch(repo.Read(t, page), -1)
		for i := 0; i < len(found); i++ {
			b := block{page: page, language: found[i][1], text: found[i][2]}
			isProgram, listens := strings.HasPrefix(b.text, "package main\n"), strings.Contains(b.text, "localhost:8")
			if isProgram && listens {
				continue
			}
			if isProgram {
				i++
				b.output = found[i][2]
				programs = append(programs, b)
			} else {
				others = append(others, b)
			}
		}
	}
	return programs, others
}

func TestLinkedProgramsOfTheManualPrintTheirOutput(t *testing.T) {
	optin.Linked.Require(t)
	programs, _ := manualBlocks(t)
	require.NotEmpty(t, programs)
	for _, b := range programs {
		assert.Equal(t, b.output, runProgram(t, b.text), b.page)
	}
}

// TestManualBlocks checks that a fragment of Go is part of tested code, and that a text block is
// the output of an Example.
func TestManualBlocks(t *testing.T) {
	repo.Enter(t)
	own, err := filepath.Glob("internal/test/manual/*_test.go")
	require.NoError(t, err)
	var sources strings.Builder
	for _, name := range append(own,
		"internal/test/mounttest/webdav.go", "route/ingress/sitehttp/example_test.go", "route/routehttp/example_test.go",
		"route/ingress/nginx/example_test.go",
		"examples/routers/login/main.go", "examples/routers/bodies_test.go", "examples/config/example_test.go", "bench/k8sdiff/resource_test.go",
		"examples/metrics/metrics_test.go", "observehttp/example_test.go",
	) {
		sources.WriteString(repo.Read(t, name))
	}
	indent := regexp.MustCompile(`(?m)^\t+`)
	tested := indent.ReplaceAllString(sources.String(), "")

	_, blocks := manualBlocks(t)
	for _, b := range blocks {
		switch b.language {
		case "go":
			assert.True(t, strings.Contains(tested, "\n"+indent.ReplaceAllString(b.text, "")), "%s has code that no test has:\n%s", b.page, b.text)
		case "text":
			output := "// Output:\n// " + strings.ReplaceAll(strings.TrimSuffix(b.text, "\n"), "\n", "\n// ") + "\n}"
			assert.True(t, strings.Contains(tested, output), "%s has output that no Example has:\n%s", b.page, b.text)
		}
	}
	for name, page := range map[string]string{
		"examples/redirects/redirects.csv": redirectsPage,
		"examples/gateway/entries.yaml":    entriesPage,
	} {
		assert.True(t, strings.Contains(repo.Read(t, page), "\n"+repo.Read(t, name)+"```"), "%s does not show %s as it is", page, name)
	}
}

func TestTheEmbeddedGatewayHasTheEntriesOfTheCommand(t *testing.T) {
	assert.Equal(t, repo.Read(t, "examples/gateway/entries.yaml"), repo.Read(t, "examples/gateway/embedded/entries.yaml"))
}

func TestTheManualsRuleIsInATestedFile(t *testing.T) {
	rules, _, _ := strings.Cut(repo.Read(t, "examples/config/testdata/config.yaml"), "mesh:")
	assert.Contains(t, repo.Read(t, "docs/configuration.md"), "```yaml\n"+rules+"```")
}

func runProgram(t *testing.T, source string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(file, []byte(source), 0o600))
	out, err := exec.Command("go", "run", file).Output()
	require.NoError(t, repo.WithStderr(err))
	return string(out)
}

func TestReadmeHasItsCommandsOnTheFirstScreen(t *testing.T) {
	readme := repo.Read(t, "README.md")
	firstScreen := strings.Join(strings.Split(readme, "\n")[:40], "\n")
	for _, command := range []string{"$ go run ./examples/quickstart", "go test ./...", "go mod init example.com/proxy"} {
		assert.Contains(t, firstScreen, "\n"+command+"\n")
	}
	assert.Contains(t, firstScreen, "go get "+repo.Module)
}

func TestTheManualStaysShort(t *testing.T) {
	words := func(pages ...string) (n int) {
		for _, page := range pages {
			n += len(strings.Fields(repo.Read(t, page)))
		}
		return n
	}
	assert.Less(t, words(manualPages(t)...), 24_000)
	assert.Less(t, words("docs/tutorial.md"), 1150)
	assert.Less(t, words("docs/upgrading.md", "docs/gateway/upgrading.md"), 3000)
	for page, lines := range map[string]int{"docs/nginx.md": 115, "docs/logins.md": 30} {
		_, program, _ := strings.Cut(repo.Read(t, page), "```go\n")
		program, _, _ = strings.Cut(program, "```")
		assert.LessOrEqual(t, strings.Count(program, "\n"), lines, page)
	}
}

func TestTheIndexLeadsToEveryPage(t *testing.T) {
	for _, page := range manualPages(t) {
		if page != "docs/README.md" {
			assert.Contains(t, repo.Read(t, "docs/README.md"), "]("+strings.TrimPrefix(page, "docs/")+")")
		}
	}
}

func TestThePageOfEachPackageBeginsWithAProgram(t *testing.T) {
	programs, _ := manualBlocks(t)
	for _, name := range []string{"rewriting", "annotations", "routes", "splitting", "visibility", "mounts"} {
		page := "docs/" + name + ".md"
		opening, _, _ := strings.Cut(repo.Read(t, page), "\n## ")
		first := codeBlock.FindStringSubmatch(opening)
		require.NotNil(t, first, page)
		assert.True(t, slices.ContainsFunc(programs, func(b block) bool { return b.text == first[2] }), page)
	}
}

func TestIndexOfExamplesHasEachOfThem(t *testing.T) {
	index := repo.Read(t, "examples/README.md")
	examples, err := os.ReadDir("examples")
	require.NoError(t, err)
	for _, example := range examples {
		if example.IsDir() {
			assert.Contains(t, index, "| ["+example.Name()+"](")
		}
	}
}

func TestProgramOfSitehttpIsItsExample(t *testing.T) {
	program := regexp.MustCompile("(?m)(^//\t.*\n)+").FindString(repo.Read(t, "route/ingress/sitehttp/doc.go"))
	program = regexp.MustCompile("(?m)^//").ReplaceAllString(program, "")
	assert.Contains(t, repo.Read(t, "route/ingress/sitehttp/example_test.go"), "func Example() {\n"+program+"}\n")
}

func TestGuideToRewriteCoversItsFiles(t *testing.T) {
	covered := []string{"doc.go"}
	repo.Enter(t)
	files := os.DirFS("rewrite")
	for _, pattern := range regexp.MustCompile("`([\\w*]+\\.go)`").FindAllStringSubmatch(repo.Read(t, "rewrite/FILES.md"), -1) {
		names, _ := fs.Glob(files, pattern[1])
		assert.NotEmpty(t, names, "no file is called %s", pattern[1])
		covered = append(covered, names...)
	}
	all, _ := fs.Glob(files, "*.go")
	for _, name := range all {
		assert.True(t, slices.Contains(covered, name) || strings.HasSuffix(name, "_test.go"), "rewrite/FILES.md lacks %s", name)
	}
}
