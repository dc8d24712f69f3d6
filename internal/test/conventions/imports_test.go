package conventions_test

import (
	"go/ast"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/repo"
)

// An importRule is one row of the import table. Paths of this module are
// relative to it. A path that ends in "/..." stands for everything below it
// too, and "..." alone for everything.
type importRule struct {
	pkg      string   // the packages that the row is about, with spaces between them
	module   []string // what they may import of this repository
	external []string // and of other modules
	deny     []string // and what they must not, of this repository or of std
	fix      string
}

// effects are the packages by which code logs, waits, reads a clock or does I/O.
var effects = []string{"log/...", "net", "net/http/...", "os/...", "syscall/...", "time/..."}

// effectsButTime is for packages that handle timestamps as data.
var effectsButTime = []string{"log/...", "net", "net/http/...", "os/...", "syscall/..."}

// The folders of internal, which the map in internal/README.md describes.
const (
	textFolder    = "internal/text/..."
	faultsFolder  = "internal/faults/..."
	matchFolder   = "internal/match/..."
	decodeFolder  = "internal/decode/..."
	serveFolder   = "internal/serve/..."
	inspectFolder = "internal/inspect/..."
	ingressFolder = "internal/ingress/..."
	testFolder    = "internal/test/..."
	cmdFolder     = "internal/cmd/..."
)

// coreFoldersAnd returns the folders of internal that a core package may use, and the given packages.
func coreFoldersAnd(others ...string) []string {
	return append(others, textFolder, faultsFolder, matchFolder, decodeFolder, inspectFolder)
}

// adapterFoldersAnd is coreFoldersAnd for the library's adapters for net/http.
func adapterFoldersAnd(others ...string) []string {
	return append(coreFoldersAnd(others...), serveFolder)
}

// gatewayFoldersAnd is coreFoldersAnd for the packages below route/ingress.
func gatewayFoldersAnd(others ...string) []string {
	return append(coreFoldersAnd(others...), ingressFolder)
}

// The first row that is about a package decides.
var importRules = []importRule{
	{
		pkg: ".",
		fix: "the root package is documentation: move the code to the package that answers its question",
	},

	// The folders of internal.
	{
		pkg:      textFolder,
		module:   []string{textFolder},
		external: []string{"golang.org/x/net/idna", "golang.org/x/text/..."},
		deny:     effects,
		fix:      "these packages only work on strings: pass in what they need",
	},
	{
		pkg:  faultsFolder,
		deny: effects,
		fix:  "any package may report a fault, so these import no other: pass in what they need",
	},
	{
		pkg:    matchFolder,
		module: []string{matchFolder, textFolder, faultsFolder},
		deny:   effects,
		fix:    "these packages only analyse and run patterns: pass in what they need",
	},
	{
		pkg:      decodeFolder,
		module:   []string{decodeFolder, matchFolder, textFolder, faultsFolder},
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     effects,
		fix:      "these packages only parse bytes: let the caller open files and interpret values",
	},
	{
		pkg:    "internal/serve/forward",
		module: []string{"internal/serve/httpedit", "rewrite"},
		deny:   []string{"log/..."},
		fix:    "forward has connections, bodies and time, and reports through its Sender: leave URLs, headers and logs to rewritehttp",
	},
	{
		pkg:    serveFolder,
		module: []string{serveFolder, textFolder, "rewrite"},
		deny:   []string{"log/...", "os/..."},
		fix:    "these packages know no adapter and report nothing: leave that to the adapter that calls them",
	},
	{
		pkg:    inspectFolder,
		module: []string{inspectFolder, matchFolder, textFolder, "rewrite", "rewrite/redirect", "route"},
		deny:   effects,
		fix:    "these packages only give types to the library's inspectors: put the code into the owner of the state",
	},
	{
		pkg:    "internal/ingress/indialects internal/ingress/insite",
		module: []string{inspectFolder, "rewrite", "route/ingress", "route/ingress/dialects", "route/ingress/site"},
		deny:   effects,
		fix:    "these packages only give types to the gateway's inspectors: put the code into the owner of the state",
	},
	{
		pkg:    ingressFolder,
		module: gatewayFoldersAnd(),
		deny:   effects,
		fix:    "these packages are pure, and know no public package: pass in what they need",
	},
	{
		pkg:    testFolder,
		module: []string{testFolder, "rewrite/..."},
		fix:    "tests of any package and module may use these helpers: pass in what they need, or keep the code beside its test",
	},
	{
		pkg:      cmdFolder,
		module:   []string{"..."},
		external: []string{"..."},
	},

	// The library.
	{
		pkg:    "rewrite",
		module: coreFoldersAnd(),
		deny:   effects,
		fix:    "the engine is pure: let the caller do it, or put it in rewrite/rewritehttp if it is about net/http",
	},
	{
		pkg:    "rewrite/redirect",
		module: coreFoldersAnd("rewrite"),
		deny:   effects,
		fix:    "a list of redirects only decides: let the caller write the response",
	},
	{
		pkg:    "rewrite/redirect/redirecthttp",
		module: adapterFoldersAnd("rewrite", "rewrite/redirect", "rewrite/rewritehttp"),
		fix:    "this adapter only writes the answer of a list: decide in rewrite/redirect",
	},
	{
		pkg:    "rewrite/redirect/redirectcsv/...",
		module: adapterFoldersAnd("rewrite", "rewrite/redirect/redirectcsv/...", "route", "route/routehttp"),
		deny:   []string{"log/...", "os/..."},
		fix:    "a sheet needs only a table, and nothing of the gateway: let the caller open the file and log what Lint returns",
	},
	{
		pkg:    "rewrite/rewritehttp",
		module: adapterFoldersAnd("rewrite"),
		fix:    "the net/http adapter knows rewrite and the standard library only",
	},
	{
		pkg:      "rewrite/rewriteyaml",
		module:   coreFoldersAnd("rewrite"),
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     effectsButTime,
		fix:      "rewriteyaml knows only the errors of rewrite, and no type that it decodes: let a type's UnmarshalYAML tell it more through a yamlread.Outline",
	},
	{
		pkg:    "rewrite/rewritetest",
		module: coreFoldersAnd("rewrite", "rewrite/rewritehttp"),
		fix:    "users import rewritetest into their tests, so it brings no dependency: generators for gopter go in rewritegen",
	},
	{
		pkg:      "rewrite/rewritetest/rewritegen",
		module:   []string{"rewrite", "rewrite/rewritetest"},
		external: []string{"github.com/leanovate/gopter/..."},
		deny:     []string{"net/http/..."},
		fix:      "rewritegen wraps the generators of rewritetest for gopter and does nothing else",
	},
	{
		pkg:    "annotation",
		module: coreFoldersAnd("rewrite"),
		deny:   effects,
		fix:    "annotation makes rules of text and knows nothing of routes: a dialect brings the two together",
	},
	{
		pkg:    "route",
		module: coreFoldersAnd("rewrite"),
		deny:   append([]string{"encoding/json"}, effects...),
		fix:    "the table is pure and knows rewrite only: let the caller do it, or put it in route/ingress",
	},
	{
		pkg:    "route/routehttp",
		module: adapterFoldersAnd("rewrite", "rewrite/rewritehttp", "route"),
		deny:   []string{"log/...", "os/..."},
		fix:    "routehttp only routes and rewrites a request: leave picking, proxying and logging to the caller",
	},
	{
		pkg:    "split",
		module: coreFoldersAnd(),
		deny:   effects,
		fix:    "the picker is pure: pass in what it needs",
	},
	{
		pkg:    "split/splithttp",
		module: adapterFoldersAnd("rewrite", "split"),
		fix:    "a pool serves any httputil.ReverseProxy: let the caller make the proxies",
	},
	{
		pkg:    "visibility",
		module: coreFoldersAnd(),
		deny:   effectsButTime,
		fix:    "visibility is pure and knows no sibling: pass in what it needs",
	},
	{
		pkg:    "observehttp",
		module: adapterFoldersAnd("rewrite"),
		fix:    "observehttp knows no handler: let that leave a note through internal/serve/notes",
	},

	// The gateway.
	{
		pkg: "route/ingress/analysis",
		module: gatewayFoldersAnd(
			"rewrite", "route", "route/ingress", "route/ingress/policy", "route/ingress/site",
			"route/ingress/internal/advice", "route/ingress/internal/overlap", "route/ingress/internal/regular",
		),
		deny: effects,
		fix:  "the analysis is pure and knows no dialect: let the caller pass it in through Options",
	},
	{
		pkg:    "route/ingress",
		module: gatewayFoldersAnd("rewrite", "route", "route/ingress/policy", "route/ingress/internal/..."),
		deny:   effectsButTime,
		fix:    "route/ingress is shared by all dialects: move what only one needs into its package",
	},
	{
		pkg:    "route/ingress/policy",
		module: gatewayFoldersAnd("route/ingress/internal/authurl"),
		deny:   effects,
		fix:    "a policy is data: read it in a dialect, and enforce it in route/ingress/guard",
	},
	{
		pkg:    "route/ingress/ingresstest",
		module: []string{"rewrite", "route", "route/ingress"},
		fix:    "the conformance suite is for any rewriter: pass the dialect in",
	},
	{
		pkg:    "route/ingress/internal/vector",
		module: gatewayFoldersAnd("rewrite", "route", "route/ingress", "route/ingress/internal/..."),
		fix:    "the runner of test cases is shared by all dialects: pass the dialect in",
	},
	{
		pkg:    "route/ingress/internal/dialecttest",
		module: gatewayFoldersAnd(testFolder, "route/ingress", "route/ingress/internal/..."),
		fix:    "the checks of tables are shared by all dialects: pass the table in",
	},
	{
		pkg:    "route/ingress/internal/iningress route/ingress/internal/inmanifests",
		module: []string{inspectFolder, "route/ingress", "route/ingress/manifests"},
		deny:   effects,
		fix:    "these packages only give types to an inspector: put the code into the owner of the state",
	},
	{
		pkg:    "route/ingress/internal/authurl route/ingress/internal/regular route/ingress/internal/variable",
		module: gatewayFoldersAnd("route/ingress/internal/variable"),
		deny:   effects,
		fix:    "these packages are pure, and know no public package: pass in what they need",
	},
	{
		pkg: "route/ingress/manifests/...",
		module: gatewayFoldersAnd(
			"rewrite", "route", "route/ingress", "route/ingress/internal/...", "route/ingress/policy",
			"route/ingress/manifests/...", "route/ingress/contour", "route/ingress/endpoints", "route/ingress/gateway",
		),
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     []string{"log/...", "net", "net/http/..."},
		fix:      "manifests reads files into objects: leave translating and serving them to the caller",
	},
	{
		pkg: "route/ingress/site",
		module: gatewayFoldersAnd(
			"rewrite", "route", "route/ingress", "route/ingress/policy", "split",
			"route/ingress/internal/advice", "route/ingress/internal/browser", "route/ingress/internal/enforcers", "route/ingress/internal/judge",
			"route/ingress/internal/overlap", "route/ingress/internal/spelling", "route/ingress/internal/variable",
		),
		deny: effects,
		fix:  "site only decides: put I/O in route/ingress/sitehttp, and let the caller choose the dialects",
	},
	{
		pkg: "route/ingress/sitehttp",
		module: gatewayFoldersAnd(
			serveFolder, "rewrite", "rewrite/rewritehttp", "route", "route/ingress", "route/ingress/policy", "route/ingress/site", "split",
			"route/ingress/internal/enforcers", "route/ingress/internal/overlap", "route/ingress/internal/variable",
		),
		external: []string{"golang.org/x/net/http/httpguts", "golang.org/x/net/http2"},
		deny:     []string{"log/..."},
		fix:      "sitehttp serves any Site and logs nothing: let the caller choose the dialects, and report through Options.Done",
	},
	{
		pkg:    "route/ingress/dialects",
		module: gatewayFoldersAnd("rewrite", "route", "route/ingress/..."),
		deny:   append([]string{"route/ingress/sitehttp"}, effectsButTime...),
		fix:    "dialects only translates objects: leave reading and serving them to the caller",
	},
	{
		pkg:      "route/ingress/guard",
		module:   gatewayFoldersAnd("rewrite", "route", "route/ingress/..."),
		external: []string{"golang.org/x/crypto/bcrypt"},
		deny:     []string{"log/...", "os/...", "route/ingress/manifests/...", "route/ingress/internal/dialect"},
		fix:      "guard gets policies from the dialects, and Secrets and connections from its caller: add a policy or an option",
	},
	{
		pkg:    "route/ingress/bfe",
		module: gatewayFoldersAnd("annotation", "rewrite", "route", "route/ingress", "route/ingress/internal/..."),
		deny:   effectsButTime,
		fix:    "dialects do no I/O and do not import each other: move shared code to route/ingress/internal",
	},
	{
		pkg:    "route/ingress/...",
		module: gatewayFoldersAnd("rewrite", "route", "route/ingress", "route/ingress/policy", "route/ingress/internal/..."),
		deny:   effectsButTime,
		fix:    "dialects do no I/O and do not import each other: move shared code to route/ingress/internal",
	},

	// The programs.
	{
		pkg:      "cmd/...",
		module:   []string{"..."},
		external: []string{"..."},
	},
	{
		pkg:      "examples/...",
		module:   []string{"..."},
		external: []string{"..."},
		deny:     []string{"internal/..."},
		fix:      "an example uses what its readers can: export what is missing, or do without",
	},
}

func TestImportDirection(t *testing.T) {
	for _, p := range packages(t) {
		row := slices.IndexFunc(importRules, func(r importRule) bool { return matchesAny(strings.Fields(r.pkg), p.rel) })
		if row < 0 {
			t.Errorf("package %s has no row in importRules: move it into a folder of the map in internal/README.md, or if it is public, add a row that says what it may import", p.rel)
			continue
		}
		rule := importRules[row]
		for _, f := range p.files {
			for _, spec := range f.ast.Imports {
				path, err := strconv.Unquote(spec.Path.Value)
				if err != nil {
					t.Fatal(err)
				}
				if !rule.allows(path) {
					t.Errorf("%s imports %s, which %s must not: %s", f.name, path, p.rel, rule.fix)
				}
			}
		}
	}
}

// libraryWithoutYAML is the core packages and their adapters, apart from rewriteyaml.
var libraryWithoutYAML = []string{
	"./rewrite", "./rewrite/redirect/...", "./rewrite/rewritehttp", "./rewrite/rewritetest/...",
	"./annotation", "./route", "./route/routehttp", "./split/...", "./visibility", "./observehttp",
}

// linkedBy returns the packages that match the patterns, and all that those import, directly or not.
func linkedBy(t *testing.T, patterns ...string) (paths []string) {
	t.Helper()
	repo.Enter(t)
	out, err := exec.Command("go", append([]string{"list", "-deps"}, patterns...)...).Output()
	if err != nil {
		t.Fatal(repo.WithStderr(err))
	}
	for path := range strings.FieldsSeq(string(out)) {
		paths = append(paths, relative(path))
	}
	return paths
}

// A user of the library has to read six folders of internal, and they have nothing else.
func TestTheLibraryLinksExactlyItsFoldersOfInternal(t *testing.T) {
	linked := linkedBy(t, append([]string{"./rewrite/rewriteyaml"}, libraryWithoutYAML...)...)
	for _, p := range packages(t) {
		isLinked := slices.Contains(linked, p.rel)
		if !isLinked && matchesAny(adapterFoldersAnd(), p.rel) {
			t.Errorf("the library does not use %s: move it to route/ingress/internal, to the tool, or to internal/ingress if both use it", p.rel)
		}
		if isLinked && matchesAny([]string{"route/ingress/...", "cmd/...", ingressFolder, testFolder, cmdFolder}, p.rel) {
			t.Errorf("the library depends on %s: do without it, or move what the library needs to one of %q", p.rel, adapterFoldersAnd())
		}
	}
}

func TestOnlyRewriteYAMLLinksYAML(t *testing.T) {
	if slices.Contains(linkedBy(t, libraryWithoutYAML...), "go.yaml.in/yaml/v3") {
		t.Error("a core package or an adapter depends on yaml: keep that in rewrite/rewriteyaml and internal/decode/document")
	}
}

func (r *importRule) allows(path string) bool {
	rel := relative(path)
	if matchesAny(r.deny, rel) {
		return false
	}
	first, _, _ := strings.Cut(path, "/")
	switch {
	case rel != path:
		return matchesAny(r.module, rel)
	case strings.Contains(first, "."):
		return matchesAny(r.external, path)
	default:
		return true
	}
}

func matches(pattern, path string) bool {
	base, below := strings.CutSuffix(pattern, "/...")
	return pattern == "..." || path == base || below && strings.HasPrefix(path, base+"/")
}

func matchesAny(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return matches(p, path) })
}

func TestImportRuleAllows(t *testing.T) {
	rule := importRule{
		module:   []string{"internal/...", "rewrite"},
		external: []string{"golang.org/x/net/idna"},
		deny:     []string{"net", "net/http/...", "internal/secret"},
	}
	for path, want := range map[string]bool{
		"strings":                             true,
		"net/netip":                           true,
		"net":                                 false,
		"net/http":                            false,
		"net/http/httptest":                   false,
		"golang.org/x/net/idna":               true,
		"golang.org/x/net/http2":              false,
		repo.Module + "/rewrite":              true,
		repo.Module + "/rewrite/rewritehtt":   false,
		repo.Module + "/internal/text/escape": true,
		repo.Module + "/internal/secret":      false,
		repo.Module:                           false,
	} {
		if got := rule.allows(path); got != want {
			t.Errorf("allows(%q) = %v, want %v", path, got, want)
		}
	}
}

// TestUnsafe holds the module to one unsafe file, in rewrite, that the build
// tag purego leaves out.
func TestUnsafe(t *testing.T) {
	var found []string
	for _, p := range packages(t) {
		for _, f := range p.files {
			for _, spec := range f.ast.Imports {
				if spec.Path.Value != `"unsafe"` {
					continue
				}
				found = append(found, f.name)
				if p.rel != "rewrite" {
					t.Errorf("%s imports unsafe: only the Scratch of package rewrite may; use safe code here", f.name)
				}
				if !excludedByPurego(f.ast) {
					t.Errorf("%s imports unsafe in builds with the tag purego: add //go:build !purego and a safe twin", f.name)
				}
			}
		}
	}
	if len(found) != 1 {
		t.Errorf("files that import unsafe: %q, want exactly one: keep all of it in rewrite's Scratch", found)
	}
}

// excludedByPurego reports whether the file's build constraint is !purego.
func excludedByPurego(f *ast.File) bool {
	for _, group := range f.Comments {
		for _, c := range group.List {
			if c.Pos() < f.Package && c.Text == "//go:build !purego" {
				return true
			}
		}
	}
	return false
}
