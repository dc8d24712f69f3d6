package conventions_test

import (
	"encoding/json"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/repo"
)

// TestGoMod keeps the module small: what stands here, every user of the
// library has in its module graph, and go install refuses a replace.
func TestGoMod(t *testing.T) {
	repo.Enter(t)
	out, err := exec.Command("go", "mod", "edit", "-json").Output()
	if err != nil {
		t.Fatal(repo.WithStderr(err))
	}
	var mod struct {
		Module  struct{ Path string }
		Require []struct {
			Path     string
			Indirect bool
		}
		Replace []struct{ Old struct{ Path string } }
	}
	if err := json.Unmarshal(out, &mod); err != nil {
		t.Fatal(err)
	}
	if mod.Module.Path != repo.Module {
		t.Errorf("module %s, want %s", mod.Module.Path, repo.Module)
	}
	var direct []string
	for _, r := range mod.Require {
		if !r.Indirect {
			direct = append(direct, r.Path)
		}
	}
	if len(direct) > 9 {
		t.Errorf("go.mod requires %q directly, want at most 9: use the others in a module of their own", direct)
	}
	for _, r := range mod.Replace {
		t.Errorf("go.mod replaces %s: go install refuses that, remove the replace", r.Old.Path)
	}
	if _, err := os.Stat("go.work"); err == nil {
		t.Error("a go.work at the top lets other modules choose this one's dependencies: move it beside their go.mod")
	}
}

// TestLinkedConsumer builds a program that imports the five core packages, in a module
// of its own and with an empty module cache, and checks what it links and
// downloads.
func TestLinkedConsumer(t *testing.T) {
	repo.Enter(t)
	optin.Linked.Require(t)
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	filled, err := exec.Command("go", "env", "GOMODCACHE", "GOPROXY").Output()
	if err != nil {
		t.Fatal(repo.WithStderr(err))
	}
	env := strings.Split(string(filled), "\n")
	local := url.URL{Scheme: "file", Path: path.Join("/", filepath.ToSlash(env[0]), "cache/download")}

	dir, cache := t.TempDir(), t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module example.com/consumer\n\ngo 1.27.0\n\nrequire "+repo.Module+" v0.0.0\n\nreplace "+repo.Module+" => "+strconv.Quote(root)+"\n")
	program := "package main\n"
	for _, name := range []string{"annotation", "rewrite", "route", "split", "visibility"} {
		program += "import _ " + strconv.Quote(repo.Module+"/"+name) + "\n"
	}
	write("main.go", program+"func main() {}\n")
	run := func(args ...string) string {
		t.Helper()
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		// What this machine has downloaded is the proxy, so that no network is
		// needed; the real one stands behind it.
		cmd.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod -modcacherw -trimpath -buildvcs=false", "GOSUMDB=off",
			"GOMODCACHE="+cache, "GOPROXY="+local.String()+","+env[1])
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("go %s: %v", strings.Join(args, " "), repo.WithStderr(err))
		}
		return string(out)
	}
	run("build", "-o", filepath.Join(dir, "consumer"), ".")

	allowed := []string{"golang.org/x/net", "golang.org/x/text"}
	modules := strings.Fields(run("list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "."))
	slices.Sort(modules)
	for _, m := range slices.Compact(modules) {
		if m != "example.com/consumer" && m != repo.Module && !slices.Contains(allowed, m) {
			t.Errorf("a program that imports the core packages links packages of %s: import it in tests only", m)
		}
	}
	if !slices.Contains(modules, repo.Module) {
		t.Errorf("the consumer's packages are of %q, want %s among them", modules, repo.Module)
	}
	for p := range strings.FieldsSeq(run("list", "-deps", ".")) {
		if p == "net/http" {
			t.Error("a program that imports the core packages links net/http: keep that in rewrite/rewritehttp")
		}
	}
	for _, m := range downloaded(t, cache) {
		if !slices.Contains(allowed, m) {
			t.Errorf("a program that imports the core packages downloads %s: move what needs it to another module", m)
		}
	}
}

// downloaded returns the paths of the modules whose contents, and not only
// go.mod, are in a module cache.
func downloaded(t *testing.T, cache string) []string {
	t.Helper()
	root := os.DirFS(filepath.Join(cache, "cache", "download"))
	var modules []string
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && path.Ext(name) == ".zip" {
			modules = append(modules, strings.TrimSuffix(path.Dir(name), "/@v"))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return modules
}
