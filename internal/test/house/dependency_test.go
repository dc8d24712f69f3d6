package house_test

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
)

func TestReadmeNamesEveryRequirement(t *testing.T) {
	inRoot(t)
	readme := read(t, "README.md")
	requirements := regexp.MustCompile(`(?m)^\t(\S+) v`).FindAllStringSubmatch(read(t, "go.mod"), -1)
	require.NotEmpty(t, requirements)
	for _, requirement := range requirements {
		name := strings.TrimSuffix(strings.TrimPrefix(requirement[1], "golang.org/"), "/v3")
		if !strings.HasPrefix(name, "x/") {
			name = filepath.Base(name)
		}
		assert.Contains(t, readme, name)
	}
}

func TestLinkedProgramGrowsAsTheReadmeStates(t *testing.T) {
	inRoot(t)
	optin.Linked.Require(t)
	claim := regexp.MustCompile(`binary\D+([0-9.]+) MB`).FindStringSubmatch(read(t, "README.md"))
	require.NotNil(t, claim)
	megabytes, err := strconv.ParseFloat(claim[1], 64)
	require.NoError(t, err)

	plain := strippedSize(t, `package main
import "net/http"
func main() { http.ListenAndServe("127.0.0.1:8080", http.StripPrefix("/api", http.NotFoundHandler())) }`)
	rewriting := strippedSize(t, `package main
import ("net/http"; "`+modulePath+`/rewrite/rewritehttp")
func main() { http.ListenAndServe("127.0.0.1:8080", rewritehttp.Mount("/api", http.NotFoundHandler())) }`)
	t.Logf("a mount adds %.0f bytes", rewriting-plain)
	assert.InEpsilon(t, megabytes*1e6, rewriting-plain, 0.2) // platforms and releases of Go differ a little
}

// strippedSize builds a program without symbols, and returns its size in bytes.
func strippedSize(t *testing.T, source string) float64 {
	t.Helper()
	dir := t.TempDir()
	file, binary := filepath.Join(dir, "main.go"), filepath.Join(dir, "main")
	require.NoError(t, os.WriteFile(file, []byte(source), 0o600))
	out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, file).CombinedOutput()
	require.NoError(t, err, string(out))
	info, err := os.Stat(binary)
	require.NoError(t, err)
	return float64(info.Size())
}
