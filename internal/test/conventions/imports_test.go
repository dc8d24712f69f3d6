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
	pkg      string   // the packages that the row is about
	module   []string // what they may import of this repository
	external []string // and of other modules
	deny     []string // and what they must not, of this repository or of std
	fix      string
}

// effects are the packages by which code logs, waits, reads a clock or does I/O.
var effects = []string{"log/...", "net", "net/http/...", "os/...", "syscall/...", "time/..."}

// effectsButTime is for packages that handle timestamps as data.
var effectsButTime = []string{"log/...", "net", "net/http/...", "os/...", "syscall/..."}

// The first row that is about a package decides.
var importRules = []importRule{
	{
		pkg: ".",
		fix: "the root package is documentation: move the code to the package that answers its question",
	},
	{
		pkg:      "internal/cmd/...",
		module:   []string{"..."},
		external: []string{"..."},
	},
	{
		pkg:    "internal/test/cost",
		module: []string{"internal/test/optin"},
		fix:    "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg:    "internal/test/live",
		module: []string{"internal/test/optin"},
		fix:    "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg:    "internal/test/optin",
		module: []string{"internal/test/testsize"},
		fix:    "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg: "internal/test/testsize",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg: "internal/test/testseed",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg: "internal/test/golden",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg:    "internal/test/mounttest",
		module: []string{"internal/test/tempdir", "rewrite", "rewrite/rewritehttp"},
		fix:    "this test helper compares any handler: keep frameworks in examples/routers",
	},
	{
		pkg:    "internal/test/traffictest",
		module: []string{"internal/test/live"},
		fix:    "this test helper only sends traffic: build the proxy in the test that calls it",
	},
	{
		pkg: "internal/test/repo",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg: "internal/test/tempdir",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg:    "internal/test/testurl",
		module: []string{"rewrite", "rewrite/rewritetest"},
		fix:    "this test helper only generates URLs: put the test into the package that it is about",
	},
	{
		pkg: "internal/test/guardtest",
		fix: "a test helper uses the standard library only: pass in what it needs",
	},
	{
		pkg:    "internal/test/everyop",
		module: []string{"rewrite"},
		fix:    "this test helper only lists actions: put the test into the package that it is about",
	},
	{
		pkg:    "internal/test/stored",
		module: []string{"rewrite"},
		fix:    "this test helper only compares samples with their meanings: pass in the reader of the format",
	},
	{
		pkg: "internal/quoted",
		fix: "quoting uses the standard library only: pass in what it needs",
	},
	{
		pkg:      "internal/document",
		module:   []string{"internal/..."},
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     effects,
		fix:      "this package only parses bytes: open files and interpret objects in route/ingress/manifests",
	},
	{
		pkg:    "internal/httpcopy",
		module: []string{"rewrite", "internal/escape"},
		deny:   []string{"log/...", "os/..."},
		fix:    "this package only copies requests: leave the rest to rewritehttp and routehttp",
	},
	{
		pkg:    "internal/notes",
		module: []string{"rewrite", "internal/httpcopy"},
		deny:   []string{"log/...", "os/..."},
		fix:    "this package only keeps notes: report them in observehttp",
	},
	{
		pkg:    "observehttp",
		module: []string{"internal/httpcopy", "internal/httpedit", "internal/inspect/inrewrite", "internal/nilcheck", "internal/notes", "rewrite"},
		fix:    "observehttp knows no handler: let that leave a note through internal/notes",
	},
	{
		pkg:    "internal/httpedit",
		module: []string{"internal/vary"},
		deny:   []string{"log/...", "os/..."},
		fix:    "this package only calls an Editor in time: decide on the header in the package that serves it",
	},
	{
		pkg:    "internal/inspect",
		module: []string{"internal/automata", "internal/hostname", "internal/regex"},
		deny:   effects,
		fix:    "rewrite imports this package: name public types in the packages below it",
	},
	{
		pkg:    "internal/inspect/...",
		module: []string{"internal/inspect", "internal/token", "rewrite", "rewrite/redirect", "route", "route/ingress", "route/ingress/dialects", "route/ingress/manifests", "route/ingress/site"},
		deny:   effects,
		fix:    "these packages only give types to an inspector: put the code into its owner",
	},
	{
		pkg:      "internal/...",
		module:   []string{"internal/..."},
		external: []string{"golang.org/x/net/idna", "golang.org/x/text/..."},
		deny:     effects,
		fix:      "an internal package is a leaf: pass in what it needs, or move the code to the one package that uses it",
	},
	{
		pkg:    "rewrite",
		module: []string{"internal/..."},
		deny:   effects,
		fix:    "the engine is pure: let the caller do it, or put it in rewrite/rewritehttp if it is about net/http",
	},
	{
		pkg:    "rewrite/redirect",
		module: []string{"internal/...", "rewrite"},
		deny:   effects,
		fix:    "a list of redirects only decides: let the caller write the response",
	},
	{
		pkg:    "rewrite/redirect/redirecthttp",
		module: []string{"internal/httpcopy", "internal/httpedit", "internal/inspect/inredirect", "internal/notes", "rewrite", "rewrite/redirect", "rewrite/rewritehttp"},
		fix:    "this adapter only writes the answer of a list: decide in rewrite/redirect",
	},
	{
		pkg: "rewrite/rewritehttp",
		module: []string{"internal/token",
			"internal/escape", "internal/hostname", "internal/httpcopy", "internal/httpedit", "internal/inspect", "internal/inspect/inrewrite",
			"internal/nilcheck", "internal/notes", "internal/placeholder", "internal/slip", "internal/vary", "rewrite",
		},
		fix: "the net/http adapter knows rewrite and the standard library only",
	},
	{
		pkg:      "rewrite/rewriteyaml",
		module:   []string{"internal/..."},
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     effectsButTime,
		fix:      "rewriteyaml knows no public package: let a type's UnmarshalYAML tell it more through a yamlread.Outline",
	},
	{
		pkg:    "rewrite/rewritetest",
		module: []string{"internal/hostname", "internal/inspect/inrewrite", "rewrite", "rewrite/rewritehttp"},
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
		module: []string{"internal/...", "rewrite"},
		deny:   effects,
		fix:    "annotation makes rules of text and knows nothing of routes: a dialect brings the two together",
	},
	{
		pkg:    "route",
		module: []string{"internal/...", "rewrite"},
		deny:   append([]string{"encoding/json"}, effects...),
		fix:    "the table is pure and knows rewrite only: let the caller do it, or put it in route/ingress",
	},
	{
		pkg:    "route/routehttp",
		module: []string{"internal/escape", "internal/httpcopy", "internal/httpedit", "internal/inspect", "internal/inspect/inroute", "internal/nilcheck", "internal/notes", "internal/token", "rewrite", "rewrite/rewritehttp", "route"},
		deny:   []string{"log/...", "os/..."},
		fix:    "routehttp only routes and rewrites a request: leave picking, proxying and logging to the caller",
	},
	{
		pkg: "route/ingress/analysis",
		module: []string{
			"internal/...", "rewrite", "route", "route/ingress", "route/ingress/policy", "route/ingress/site",
			"route/ingress/internal/advice", "route/ingress/internal/overlap",
		},
		deny: effects,
		fix:  "the analysis is pure and knows no dialect: let the caller pass it in through Options",
	},
	{
		pkg:    "route/ingress",
		module: []string{"internal/...", "rewrite", "route", "route/ingress/policy", "route/ingress/internal/..."},
		deny:   effectsButTime,
		fix:    "route/ingress is shared by all dialects: move what only one needs into its package",
	},
	{
		pkg:    "route/ingress/policy",
		module: []string{"internal/..."},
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
		module: []string{"rewrite", "route", "route/ingress", "internal/...", "route/ingress/internal/..."},
		fix:    "the runner of test cases is shared by all dialects: pass the dialect in",
	},
	{
		pkg:    "route/ingress/internal/dialecttest",
		module: []string{"route/ingress", "internal/...", "route/ingress/internal/..."},
		fix:    "the checks of tables are shared by all dialects: pass the table in",
	},
	{
		pkg: "route/ingress/manifests/...",
		module: []string{
			"internal/...", "rewrite", "route/ingress", "route/ingress/internal/...",
			"route", "route/ingress/policy", "route/ingress/manifests/...", "route/ingress/contour", "route/ingress/endpoints", "route/ingress/gateway",
		},
		external: []string{"go.yaml.in/yaml/v3"},
		deny:     []string{"log/...", "net", "net/http/..."},
		fix:      "manifests reads files into objects: leave translating and serving them to the caller",
	},
	{
		pkg: "route/ingress/site",
		module: []string{
			"internal/automata", "internal/cause", "internal/hostname", "internal/inspect", "internal/inspect/iningress", "internal/inspect/inrewrite",
			"internal/ingress/networks", "internal/regex", "internal/slip", "internal/token", "internal/ingress/variable",
			"rewrite", "route", "route/ingress", "route/ingress/policy", "split",
			"route/ingress/internal/advice", "route/ingress/internal/browser", "route/ingress/internal/enforcers", "route/ingress/internal/judge",
			"route/ingress/internal/overlap", "route/ingress/internal/spelling",
		},
		deny: effects,
		fix:  "site only decides: put I/O in route/ingress/sitehttp, and let the caller choose the dialects",
	},
	{
		pkg: "route/ingress/sitehttp",
		module: []string{
			"internal/...", "rewrite", "rewrite/rewritehttp", "route", "route/ingress", "route/ingress/policy", "route/ingress/site", "split",
			"route/ingress/internal/enforcers", "route/ingress/internal/overlap",
		},
		external: []string{"golang.org/x/net/http/httpguts", "golang.org/x/net/http2"},
		deny:     []string{"log/..."},
		fix:      "sitehttp serves any Site and logs nothing: let the caller choose the dialects, and report through Options.Done",
	},
	{
		pkg:    "route/ingress/dialects",
		module: []string{"internal/ingress/controllers", "internal/inspect", "internal/inspect/iningress", "internal/inspect/inmanifests", "internal/inspect/insite", "internal/hostname", "rewrite", "route", "route/ingress/..."},
		deny:   append([]string{"route/ingress/sitehttp"}, effectsButTime...),
		fix:    "dialects only translates objects: leave reading and serving them to the caller",
	},
	{
		pkg:      "route/ingress/guard",
		module:   []string{"internal/...", "rewrite", "route", "route/ingress/..."},
		external: []string{"golang.org/x/crypto/bcrypt"},
		deny:     []string{"log/...", "os/...", "route/ingress/manifests/...", "route/ingress/internal/dialect"},
		fix:      "guard gets policies from the dialects, and Secrets and connections from its caller: add a policy or an option",
	},
	{
		pkg:    "route/ingress/bfe",
		module: []string{"annotation", "internal/...", "rewrite", "route", "route/ingress", "route/ingress/internal/..."},
		deny:   effectsButTime,
		fix:    "dialects do no I/O and do not import each other: move shared code to route/ingress/internal",
	},
	{
		pkg:    "route/ingress/...",
		module: []string{"internal/...", "rewrite", "route", "route/ingress", "route/ingress/policy", "route/ingress/internal/..."},
		deny:   effectsButTime,
		fix:    "dialects do no I/O and do not import each other: move shared code to route/ingress/internal",
	},
	{
		pkg:    "split/splithttp",
		module: []string{"internal/...", "rewrite", "split"},
		fix:    "a pool serves any httputil.ReverseProxy: let the caller make the proxies",
	},
	{
		pkg:    "split",
		module: []string{"internal/..."},
		deny:   effects,
		fix:    "the picker is pure: pass in what it needs",
	},
	{
		pkg:    "visibility",
		module: []string{"internal/..."},
		deny:   effectsButTime,
		fix:    "visibility is pure and knows no sibling: pass in what it needs",
	},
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
		row := slices.IndexFunc(importRules, func(r importRule) bool { return matches(r.pkg, p.rel) })
		if row < 0 {
			t.Errorf("package %s has no row in importRules: add one that says what it may import", p.rel)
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

// The core packages are all that a user of the library has to read.
func TestCoreImportsNothingOfIngressOrTests(t *testing.T) {
	repo.Enter(t)
	core := []string{"./rewrite/...", "./annotation", "./route", "./route/routehttp", "./split/...", "./visibility"}
	out, err := exec.Command("go", append([]string{"list", "-deps"}, core...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		if matchesAny([]string{"route/ingress/...", "cmd/...", "internal/ingress/...", "internal/test/..."}, relative(path)) {
			t.Errorf("a core package depends on %s: move what it needs to a folder directly below internal", path)
		}
	}
}

func TestTheFivePackagesDoNotLinkYAML(t *testing.T) {
	repo.Enter(t)
	out, err := exec.Command("go", "list", "-deps", "./rewrite", "./rewrite/rewritehttp", "./rewrite/redirect/...",
		"./annotation", "./route", "./route/routehttp", "./split/...", "./visibility").Output()
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(out), "go.yaml.in") {
		t.Error("a core package depends on yaml: keep that in rewrite/rewriteyaml and internal/document")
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
		"strings":                           true,
		"net/netip":                         true,
		"net":                               false,
		"net/http":                          false,
		"net/http/httptest":                 false,
		"golang.org/x/net/idna":             true,
		"golang.org/x/net/http2":            false,
		repo.Module + "/rewrite":            true,
		repo.Module + "/rewrite/rewritehtt": false,
		repo.Module + "/internal/escape":    true,
		repo.Module + "/internal/secret":    false,
		repo.Module:                         false,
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
