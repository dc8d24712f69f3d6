package livetest

// The complete programs of the manual read the whole of a file, or refuse it.

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/yamlfiles"
)

// A loader runs a program on a file with this text, and returns its output.
type loader func(text string) (string, error)

// buildLoader builds a program that reads the named file.
func buildLoader(t *testing.T, source, name string) loader {
	dir := t.TempDir()
	program := filepath.Join(dir, "loader")
	require.NoError(t, os.WriteFile(program+".go", []byte(source), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "staff.htpasswd"), nil, 0o600))
	out, err := exec.Command("go", "build", "-o", program, program+".go").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return func(text string) (string, error) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		cmd := exec.Command(program)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
}

// check expects the output whole from a program that has read both parts of a file.
func (load loader) check(t *testing.T, files []yamlfiles.File, whole string) {
	for _, file := range files {
		out, err := load(file.Text)
		if file.Complaint == "" {
			assert.Equal(t, whole, out, file.Name)
			continue
		}
		assert.Error(t, err, file.Name)
		assert.Contains(t, out, file.Complaint, file.Name)
	}
}

func TestLinkedLoaderOfTheTutorial(t *testing.T) {
	optin.Linked.Require(t)
	const main = `func main() {
		u := rewrite.URL{Path: "/api/cart", RawQuery: "token=1"}
		mustLoad("rules.yaml").Apply(rewrite.AfterLocation, &u, nil)
		print(u.String())
	}`
	load := buildLoader(t, firstBlock(t, manualSection(t, "tutorial.md", "Compile them"), "go")+main, "rules.yaml")
	load.check(t, yamlfiles.OfList("{action: {trimPathPrefix: /api}}", "{action: {deleteQuery: token}}"), "/cart")
	for _, text := range yamlfiles.Empty() {
		out, _ := load(text)
		assert.Equal(t, "/api/cart?token=1", out)
	}
}

func TestLinkedLoadersOfEntries(t *testing.T) {
	optin.Linked.Require(t)
	// Instead of listening, a program prints its status for /admin.
	const (
		serve = "handler := sitehttp.New("
		ask   = `w := httptest.NewRecorder()
			sitehttp.New(s, nil).ServeHTTP(w, httptest.NewRequest("GET", "/admin", nil))
			print(w.Code)
			os.Exit(0);`
	)
	withoutServer := strings.NewReplacer(serve, ask+serve, "import (", `import ("net/http/httptest"`)
	for heading, ofEmptyFile := range map[string]string{"A small proxy": "^404$", "A complete gateway": "entries.yaml is empty"} {
		t.Run(heading, func(t *testing.T) {
			source := firstBlock(t, manualSection(t, "entries.md", heading), "go")
			require.Contains(t, source, serve)
			load := buildLoader(t, withoutServer.Replace(source), "entries.yaml")
			load.check(t, yamlfiles.OfList("{path: /, response: {status: 200}}", "{path: /admin, response: {status: 403}}"), "403")
			for _, text := range yamlfiles.Empty() {
				out, _ := load(text)
				assert.Regexp(t, ofEmptyFile, out)
			}
		})
	}
}
