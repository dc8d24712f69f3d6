package manual_test

// What the README says that the dependency costs.

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/repo"
)

func TestManualNamesEveryRequirement(t *testing.T) {
	repo.Enter(t)
	page := repo.Read(t, "docs/reliability.md")
	requirements := regexp.MustCompile(`(?m)^\t(\S+) v`).FindAllStringSubmatch(repo.Read(t, "go.mod"), -1)
	require.NotEmpty(t, requirements)
	for _, requirement := range requirements {
		name := strings.TrimSuffix(strings.TrimPrefix(requirement[1], "golang.org/"), "/v3")
		if !strings.HasPrefix(name, "x/") {
			name = filepath.Base(name)
		}
		assert.Contains(t, page, name)
	}
}

func TestLinkedProgramGrowsAsTheReadmeStates(t *testing.T) {
	repo.Enter(t)
	optin.Linked.Require(t)
	claim := regexp.MustCompile(`binary\D+([0-9.]+) MB`).FindStringSubmatch(repo.Read(t, "README.md"))
	require.NotNil(t, claim)
	megabytes, err := strconv.ParseFloat(claim[1], 64)
	require.NoError(t, err)

	plain := stripped(t, `package main
import "net/http"
func main() { http.ListenAndServe("127.0.0.1:8080", http.StripPrefix("/api", http.NotFoundHandler())) }`)
	rewriting := stripped(t, `package main
import ("net/http"; "`+repo.Module+`/rewrite/rewritehttp")
func main() { http.ListenAndServe("127.0.0.1:8080", rewritehttp.Mount("/api", http.NotFoundHandler())) }`)
	added := len(rewriting) - len(plain)
	t.Logf("a mount adds %d bytes", added)
	assert.InEpsilon(t, megabytes*1e6, added, 0.2) // platforms and releases of Go differ a little
}

func TestLinkedMountHasNoTransport(t *testing.T) {
	repo.Enter(t)
	optin.Linked.Require(t)
	const proof = "net/http.(*Transport).dialConn" // the names of functions stay in a stripped binary
	for handler, want := range map[string]bool{`http.NotFoundHandler()`: false, `rewritehttp.NewProxy(nil)`: true} {
		binary := stripped(t, `package main
import ("net/http"; "`+repo.Module+`/rewrite/rewritehttp")
func main() { http.ListenAndServe("127.0.0.1:8080", rewritehttp.Mount("/api", `+handler+`)) }`)
		assert.Equal(t, want, strings.Contains(binary, proof), handler)
	}
}

// stripped builds a program without symbols, and returns its bytes.
func stripped(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	file, binary := filepath.Join(dir, "main.go"), filepath.Join(dir, "main")
	require.NoError(t, os.WriteFile(file, []byte(source), 0o600))
	out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, file).CombinedOutput()
	require.NoError(t, err, string(out))
	return repo.Read(t, binary)
}
