package rewriteyaml_test

import (
	"fmt"
	"log"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
)

func ExampleUnmarshal() {
	config := struct {
		Listen  string
		Options rewrite.Options
		Rules   []rewrite.Rule
	}{Listen: "localhost:8080"}
	err := rewriteyaml.Unmarshal([]byte(`
options: {allowedHosts: [shop.example]}
rules:
- action: {trimPathPrefix: /api}
`), &config)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(config.Listen, config.Options.AllowedHosts, config.Rules[0].Action)
	// Output: localhost:8080 [shop.example] TrimPathPrefix("/api")
}

// yaml.Unmarshal would accept this file, and give a route for every host and method whose canary gets no requests.
func ExampleUnmarshal_mistakes() {
	var routes []route.Route[[]split.Backend]
	err := rewriteyaml.Unmarshal([]byte(`- pattern:
    host:
    path: /internal
  when: {metods: [GET]}
  value:
  - {name: stable, weight: 99}
  - {name: canary, weight: 0.5}
`), &routes)
	fmt.Println(err)
	// Output:
	// line 2: "host" has no value: write one, or indent the lines that belong to it
	// line 4: the key "metods" is unknown: did you mean methods?
	// line 7: "weight" is 0.5, but takes a whole number, so the fraction would be cut off: multiply all weights of the list by the same factor, as in 995 and 5 for half a percent
}

func ExampleLocate() {
	file := []byte(`redirects:
  - path: ^/docs/
    to: /manual/
  - path: ^/docs/old$
    to: /new
`)
	var site struct{ Redirects []redirect.Rule }
	err := rewriteyaml.Unmarshal(file, &site)
	if err != nil {
		log.Fatal(err)
	}
	list, err := redirect.Compile(site.Redirects, nil)
	if err != nil {
		log.Fatal(rewriteyaml.Locate(err, "site.yaml", file, "redirects"))
	}
	fmt.Println(rewriteyaml.Locate(list.Lint(), "site.yaml", file, "redirects"))
	// Output:
	// site.yaml:4:5: path: "^/docs/old$" can never match, because "^/docs/" of the rule on line 2 matches first: put the more specific one first
}
