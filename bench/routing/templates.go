package routing

// Path templates: finding a route and reading its parameters.

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/route"
)

// A TemplatePeer is a router for templates, which New gets in the syntax of ServeMux.
type TemplatePeer struct {
	Name string
	New  func(tb testing.TB, templates []string) FindParams
}

// A FindParams returns the index of the template that matches path, and the total
// length of the values of its parameters.
type FindParams func(path string) (index, size int)

// serviceName returns a different name for each i. As in real tables, many begin alike.
func serviceName(i int) string {
	words := strings.Fields("users orders invoices products teams projects reports alerts images jobs")
	return fmt.Sprintf("%s-%d", words[i%len(words)], i/len(words))
}

var parameter = regexp.MustCompile(`\{(\w+)\.*\}`)

type templateLookup struct {
	path        string
	index, size int
}

// restAPI returns n templates and random requests for them.
func restAPI(n int) (templates []string, asked []templateLookup) {
	endings := []string{"", "/{id}", "/{id}/comments", "/{id}/comments/{comment}", "/{id}/files/{version}/{path...}"}
	for i := range n {
		templates = append(templates, "/v1/"+serviceName(i/len(endings))+endings[i%len(endings)])
	}
	random := rand.New(rand.NewPCG(1, 2))
	asked = make([]templateLookup, 1<<12)
	for i := range asked {
		l := &asked[i]
		l.index = random.IntN(n)
		l.path = parameter.ReplaceAllStringFunc(templates[l.index], func(string) string {
			value := strconv.Itoa(random.IntN(1 << (1 + random.IntN(30))))
			l.size += len(value)
			return value
		})
	}
	return templates, asked
}

// CheckTemplates tests that a router finds the right routes and parameters.
func CheckTemplates(t *testing.T, p TemplatePeer) {
	templates, asked := restAPI(200)
	find := p.New(t, templates)
	for _, l := range asked {
		if index, size := find(l.path); index != l.index || size != l.size {
			t.Fatalf("%s: route %d with %d bytes of parameters, want %+v", p.Name, index, size, l)
		}
	}
}

// BenchTemplates measures lookups of random routes with their parameters.
func BenchTemplates(b *testing.B, p TemplatePeer) {
	for _, n := range []int{10, 200, 1_000, 10_000} {
		measure.Run(b, measure.Name("routes", strconv.Itoa(n), "by", p.Name), func(tb testing.TB) measure.Loop {
			templates, asked := restAPI(n)
			find := p.New(tb, templates)
			return func(n int) {
				for i := range n {
					index, size := find(asked[i%len(asked)].path)
					measure.Sink += index + size
				}
			}
		})
	}
}

// ReaddressTemplates is package route.
var ReaddressTemplates = TemplatePeer{"readdress", func(tb testing.TB, templates []string) FindParams {
	patterns := make([]route.Pattern, len(templates))
	for i, template := range templates {
		patterns[i] = route.Pattern{Path: template, Type: route.Template}
	}
	table := tableOf(tb, patterns)
	return func(path string) (index, size int) {
		found, _ := table.Lookup("api.example.com", path)
		for _, value := range patterns[found].Params(path) {
			size += len(value)
		}
		return int(found), size
	}
}}
