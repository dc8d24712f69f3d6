package house_test

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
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
	type service struct {
		*ingress.Compiled
		picker *split.Picker
	}
	cluster := set.Cluster()
	result := dispatcher.Dispatch(set.Ingresses(), cluster)
	table, problems := ingress.Build(result.Entries, cluster, func(e *ingress.Entry, c *ingress.Compiled) (*service, error) {
		var backends []split.Backend
		for _, b := range e.Backends {
			backends = append(backends, split.Backend{Name: b.Upstream, Weight: b.Weight, Invalid: b.Invalid})
		}
		picker, err := split.New(backends, nil)
		return &service{c, picker}, err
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
	s, _, err := table.Route(&u, nil, func(s *service) *rewrite.Program { return s.Program }, nil)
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
	var rules []rewrite.Rule
	err := yaml.Unmarshal([]byte(`- action: {setQuery: [version, 1.10]}`), &rules)
	fmt.Println(rules[0].Action, err)
	// Output:
	// SetQuery("version", "1.10") <nil>
}

func Example_route() {
	table, _ := route.NewTable([]route.Route[string]{
		{Pattern: route.Pattern{Host: "shop.example", Path: "/api"}, Value: "api"},
		{Pattern: route.Pattern{Host: "shop.example", Path: "/"}, Value: "web"},
	}, nil)
	fmt.Println(table.Lookup("shop.example", "/api/users")) // api true
	// Output:
	// api true
}

func Example_split() {
	backends := []split.Backend{{Name: "stable", Weight: 80}, {Name: "canary", Weight: 20}}
	picker, _ := split.New(backends, nil)
	i, _ := picker.Pick()
	fmt.Println(backends[i].Name) // stable
	// Output:
	// stable
}

func Example_annotation() {
	plan, _ := annotation.Parse(map[string]string{
		"bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim": `[{"params": "/api"}]`,
	}, nil)
	fmt.Println(plan.Rules[0].Action) // TrimPathPrefix("/api")
	// Output:
	// TrimPathPrefix("/api")
}

func Example_namespaceOnly() {
	resolver, _ := visibility.Compile(visibility.NamespaceOnly())
	index, _ := visibility.NewIndex(resolver, nil, []visibility.Entry{
		{Ref: visibility.Ref{Namespace: "team-a", Name: "db"}, Hosts: []string{"db.example"}},
	}, nil)
	fmt.Println(index.LookupHost("db.example", "team-a")) // ServiceEntry team-a/db true
	fmt.Println(index.LookupHost("db.example", "team-b")) // none false
	// Output:
	// ServiceEntry team-a/db true
	// none false
}

func Example_conditions() {
	beta := route.Conditions{Query: []route.Condition{{Name: "beta", Value: "1"}}}
	table, err := route.NewTable([]route.Route[string]{
		{Pattern: route.Pattern{Host: "*.shop.example", Path: "/api"}, Value: "api"},
		{Pattern: route.Pattern{Host: "*.shop.example", Path: "/api"}, When: beta, Value: "api-beta"},
	}, nil)
	if err != nil {
		log.Print(err) // the table still has the valid routes
	}
	u := rewrite.URL{Host: "eu.shop.example", Path: "/api/cart", RawQuery: "beta=1"}
	fmt.Println(table.Match(&u, nil))
	// Output:
	// api-beta true
}

func Example_weights() {
	backends := []split.Backend{{Name: "v1", Weight: 80}, {Name: "v2", Weight: 20}}
	picker, err := split.New(backends, nil)
	if err != nil {
		log.Fatal(err)
	}
	var picks []string
	for range 10 {
		i, err := picker.Pick()
		if err != nil {
			log.Fatal(err) // a proxy would answer 500
		}
		picks = append(picks, backends[i].Name)
	}
	fmt.Println(picks)
	// Output:
	// [v1 v1 v2 v1 v1 v1 v1 v2 v1 v1]
}

func Example_annotationOrder() {
	plan, err := annotation.Parse(map[string]string{
		"example.com/query-rename":            `[{"params": {"name": "user"}, "order": 1}]`,
		"example.com/query-delete-all-except": `[{"params": "user", "order": 2}]`,
	}, &annotation.Options{Prefix: "example.com/"})
	if err != nil {
		log.Fatal(err)
	}
	program, err := plan.Compile()
	if err != nil {
		log.Fatal(err)
	}
	u := rewrite.URL{Path: "/", RawQuery: "name=alice&age=18"}
	_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	fmt.Println(u.RawQuery, err)
	// Output:
	// user=alice <nil>
}

func Example_annotationErrors() {
	annotations := map[string]string{annotation.DefaultPrefix + "path": `[{"params": "/a" "order": 1}]`}
	_, err := annotation.Parse(annotations, nil)
	list, _ := errors.AsType[annotation.ErrorList](err)
	for _, e := range list {
		fmt.Println(e.Caret(annotations[e.Key]) + e.Detail)
	}
	// Output:
	// [{"params": "/a" "order": 1}]
	//                  ^
	// no comma before this: write one
}

func Example_entry() {
	s, problems := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		Backends: []ingress.Backend{{Upstream: "127.0.0.1:9001", Weight: 1}},
	}}, nil)
	for _, p := range problems {
		log.Print(p)
	}
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Host: "shop.example", Path: "/api/cart"}}, nil)
	if d.Status != 0 {
		log.Fatal(d.Status) // a proxy would answer with this status
	}
	f := d.Forward(d.Pick(0), nil)
	if f.Status != 0 {
		log.Fatal(f.Status)
	}
	fmt.Println(f.Backend.Upstream, f.URL)
	// Output:
	// 127.0.0.1:9001 http://shop.example/cart
}

func Example_rewriter() {
	ingresses := []*ingress.Ingress{{
		Namespace: "shop", Name: "api",
		Annotations: map[string]string{"acme.example/strip-prefix": "/api"},
		Rules: []ingress.Rule{{Host: "shop.example", Paths: []ingress.Path{
			{Path: "/api", Backend: &ingress.BackendRef{Service: "api", Port: 80}},
		}}},
	}}

	claims := func(in *ingress.Ingress, c *ingress.Cluster) bool {
		return c.Claims(in, []string{"acme"}, []string{"acme.example/"}) // by class or annotation prefix
	}
	acme := ingress.Each("acme", claims, func(in *ingress.Ingress, c *ingress.Cluster) ingress.Translation {
		paths, problems := c.Paths(in) // with their backends resolved
		t := ingress.Translation{Problems: problems}
		for _, p := range paths {
			e := ingress.Entry{
				Source:   p.Source,
				Pattern:  route.Pattern{Host: p.Host, Path: p.Path},
				Backends: []ingress.Backend{p.Backend},
			}
			if p.Type == "Exact" {
				e.Pattern.Type = route.Exact
			}
			if prefix, ok := in.Annotations["acme.example/strip-prefix"]; ok {
				e.Rules = []rewrite.Rule{{Action: rewrite.TrimPathPrefix(prefix)}}
			}
			t.Entries = append(t.Entries, e)
		}
		return t
	})
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: acme, External: true})
	if err != nil {
		log.Fatal(err)
	}
	result := dispatcher.Dispatch(ingresses, nil)
	for _, p := range result.Problems {
		log.Print(p)
	}
	for _, e := range result.Entries {
		fmt.Println(e.Pattern, e.Rules[0].Action, e.Backends[0].Upstream)
	}
	// Output:
	// shop.example/api Prefix TrimPathPrefix("/api") api.shop.svc.cluster.local:80
}

func Example_firstMatch() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.Last(rewrite.RewritePathTemplate("/users/{id}/files/{rest...}", "/files/{rest}?user={id}"))},
		{Action: rewrite.Last(rewrite.RewritePath(`^/(?P<year>[0-9]{4})\.html$`, "/archive/${year}"))},
		{Action: rewrite.AddPathPrefix("/web")},
	}, nil)
	for _, path := range []string{"/users/7/files/a/b", "/2024.html", "/about"} {
		u := rewrite.URL{Path: path}
		_, err := program.Apply(rewrite.AfterLocation, &u, nil)
		fmt.Println(u, err)
	}
	// Output:
	// /files/a/b?user=7 <nil>
	// /archive/2024 <nil>
	// /web/about <nil>
}

func Example_template() {
	files := route.Pattern{Path: "/users/{id}/files/{rest...}", Type: route.Template}
	notBeta := route.Conditions{Query: []route.Condition{{Name: "beta", Test: route.Equals.Not(), Value: "1"}}}
	table, err := route.NewTable([]route.Route[route.Pattern]{{Pattern: files, When: notBeta, Value: files}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	u := rewrite.URL{Path: "/users/7/files/a/b"}
	if pattern, ok := table.Match(&u, nil); ok {
		for name, value := range pattern.Params(u.Path) {
			fmt.Println(name, value)
		}
	}
	// Output:
	// id 7
	// rest a/b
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

// printComment matches a print statement whose comment shows its output.
var printComment = regexp.MustCompile(`fmt\.Println\(.*\) +// (.*)`)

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
		_, rest, _ := strings.Cut(examples, strings.ReplaceAll(text, "\n", indent))
		output, _, _ := strings.Cut(rest, "\n}")
		for _, m := range printComment.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(output+"\n", "\t// "+m[1]+"\n") {
				t.Errorf("the example does not print what this comment says:\n%s", m[0])
			}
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
