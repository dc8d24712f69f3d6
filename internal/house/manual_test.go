package house_test

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

func Example() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.DeleteQuery("token")},
	}, nil)
	for _, path := range []string{"/api/a%2Fb", "/%61pi/users", "/apix/users", "/api/../admin"} {
		u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: path, RawQuery: "a=1;b=2&%74oken=x"}
		err := new(rewrite.Input).Clean(&u, nil) // once per request: what a listener accepts
		if err == nil {
			_, err = program.Apply(rewrite.AfterLocation, &u, nil)
		}
		fmt.Println(u, err)
	}
	// Output:
	// https://shop.example/a%2Fb?a=1;b=2 <nil>
	// https://shop.example/users?a=1;b=2 <nil>
	// https://shop.example/apix/users?a=1;b=2 <nil>
	// https://shop.example/api/../admin?a=1;b=2&%74oken=x rewrite: path has a dot-segment
}

// From manifests to a backend, and why it is this one.
func Example_manifests() {
	const path = "cmd/readdress/testdata/manifests/shop.yaml"

	var set manifests.Set
	if err := set.ReadPath(path); err != nil { // a file or a folder
		log.Fatal(err)
	}
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	if err != nil {
		log.Fatal(err)
	}
	type site struct {
		*ingress.Compiled
		picker *split.Picker
	}
	cluster := set.Cluster()
	result := dispatcher.Dispatch(set.Ingresses(), cluster)
	table, problems := ingress.Build(result.Entries, cluster, func(e *ingress.Entry, c *ingress.Compiled) (*site, error) {
		var backends []split.Backend
		for _, b := range e.Backends {
			backends = append(backends, split.Backend{Name: b.Upstream, Weight: b.Weight, Invalid: b.Invalid})
		}
		picker, err := split.New(backends, nil)
		return &site{c, picker}, err
	})
	for _, p := range set.Problems {
		log.Print(p)
	}
	for _, p := range append(result.Problems, problems...) {
		log.Printf("%v: %v", set.Locate(p.Source, p.Origin), p)
	}

	u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/a%2Fb"} // clean
	for candidate := range table.Explain(&u, nil) {
		fmt.Println(candidate)
	}
	s, _, err := table.Route(&u, nil, func(s *site) *rewrite.Program { return s.Program }, nil)
	if err != nil {
		log.Fatal(err) // for a client: 404 if it is route.ErrNoRoute, else 400
	}
	steps, _, _ := s.Program.Explain(rewrite.AfterLocation, u) // as Apply does; a refusal is the last step
	for _, step := range steps {
		fmt.Println(step.Action, step.Code, step.After)
	}
	i, err := s.picker.Pick() // an error is answered with 500
	fmt.Println("backend", i, err)
	// Output:
	// route 0 shop.example/api Prefix: chosen
	// route 1 shop.example/ Prefix: rank: route 0 comes before it
	// TrimPathPrefix("/api") changed https://shop.example/a%2Fb
	// backend 0 <nil>
}

// Which services a client finds, and why not the others.
func Example_visibility() {
	namespaces := map[string]map[string]string{
		"team-a":       {"kubernetes.io/metadata.name": "team-a"},
		"istio-system": {"kubernetes.io/metadata.name": "istio-system"},
	}
	entries := []visibility.Entry{
		{Ref: visibility.Ref{Namespace: "istio-system", Name: "github"}, Hosts: []string{"github.com"}},
		{Ref: visibility.Ref{Namespace: "team-a", Name: "ledger"}, Hosts: []string{"ledger.example"}},
	}

	resolver, err := visibility.Compile(visibility.RootNamespace("istio-system")) // or a Config from ParseConfig
	if err != nil {
		log.Fatal(err)
	}
	index, err := visibility.NewIndex(resolver, namespaces, entries, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, host := range []string{"github.com", "ledger.example"} {
		for _, client := range []string{"team-a", "team-b"} {
			ref, found := index.LookupHost(host, client)
			fmt.Println(host, "from", client, found, ref, index.Explain(host, client).Reason)
		}
	}
	// Output:
	// github.com from team-a true ServiceEntry istio-system/github canonical
	// github.com from team-b true ServiceEntry istio-system/github canonical
	// ledger.example from team-a true ServiceEntry team-a/ledger own-namespace
	// ledger.example from team-b false none hidden-namespace
}

// Rules from a configuration file.
func Example_rules() {
	rules, err := rewrite.ParseRules([]byte(`[
		{"action": {"replacePathPrefix": ["/api", "/v2"]}},
		{"action": {"setHost": "api.internal"}, "hook": "Forward"}
	]`), "rules.json")
	if err != nil {
		log.Fatal(err)
	}
	program := rewrite.MustCompile(rules, nil)
	fmt.Println(program.Touches(rewrite.AfterLocation), program.Touches(rewrite.Forward))
	// Output: path host
}

// TestManualPrograms checks the go and text blocks of the manual. A whole
// program is run, and the next text block must be its output. A fragment and its
// output must be part of an Example in this file or in package sitehttp.
func TestManualPrograms(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	examples := read("internal/house/manual_test.go") + read("route/ingress/sitehttp/example_test.go")
	for _, name := range []string{"README.md", "docs/embedding.md", "docs/gateway.md"} {
		page := read(name)
		t.Run(name, func(t *testing.T) { checkBlocks(t, page, examples) })
	}
}

func checkBlocks(t *testing.T, page, examples string) {
	blocks := strings.Split("\n"+page, "\n```")
	programs, outputs := 0, 0
	printed := "" // by the last whole program, until its text block comes
	for i := 1; i < len(blocks); i += 2 {
		language, text, _ := strings.Cut(blocks[i], "\n")
		indent := "\n\t"
		switch language {
		case "go":
			programs++
			if strings.HasPrefix(text, "package main\n") {
				printed = runProgram(t, text)
				continue
			}
		case "text":
			outputs++
			if printed != "" {
				if printed != text+"\n" {
					t.Errorf("the page shows\n%s\nbut its program prints\n%s", text, printed)
				}
				printed = ""
				continue
			}
			indent = "\n\t// "
		default:
			continue
		}
		if want := strings.ReplaceAll("\n"+text, "\n", indent) + "\n"; !strings.Contains(examples, want) {
			t.Errorf("the page has a block that no example has:\n%s", text)
		}
	}
	if programs == 0 || outputs == 0 && strings.Contains(page, "fmt.Print") {
		t.Errorf("the page has %d Go blocks and %d outputs", programs, outputs)
	}
}

func runProgram(t *testing.T, source string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "run", file).Output()
	if err != nil {
		t.Fatalf("the program fails: %v", withStderr(err))
	}
	return string(out)
}
