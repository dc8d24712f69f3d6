package routing

// Whole APIs: finding an operation by its method and path, and reading its parameters.

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// An Operation is a method with a path, as an OpenAPI document or a request has them.
type Operation struct{ Method, Path string }

// An APIPeer is a router for operations.
type APIPeer struct {
	Name string
	New  func(tb testing.TB, operations []Operation) FindOperation
}

// A FindOperation returns the template that matches a request, and the total length of the values
// of its parameters.
type FindOperation func(method, path string) (template string, size int)

// apiShapes has the operations of one resource, which is called NAME, for several styles of API.
var apiShapes = []struct {
	name       string
	resources  int
	base       string
	operations []string
}{
	{"ranges", 150, "/repos/{owner}/{repo}/NAME", []string{
		"GET ", "POST ", "GET /{number}", "PATCH /{number}", "GET /{number}/comments", "DELETE /{number}/comments/{comment_id}",
		"GET /latest", "GET /compare/{base}...{head}",
	}},
	{"flat", 80, "/v1/NAME", []string{"GET ", "POST ", "GET /search", "GET /{id}", "POST /{id}", "POST /{id}/cancel"}},
	{"groups", 110, "/apis/NAME.example.io/v1", []string{
		"GET /items", "GET /watch/items", "GET /namespaces/{namespace}/items", "POST /namespaces/{namespace}/items",
		"GET /namespaces/{namespace}/items/{name}", "PUT /namespaces/{namespace}/items/{name}", "PATCH /namespaces/{namespace}/items/{name}",
		"DELETE /namespaces/{namespace}/items/{name}", "GET /namespaces/{namespace}/items/{name}/status", "PUT /namespaces/{namespace}/items/{name}/status",
	}},
	{"extensions", 30, "/2020-01-01/Accounts/{AccountSid}/NAME", []string{
		"GET .json", "POST .json", "GET /{Sid}.json", "POST /{Sid}.json", "DELETE /{Sid}.json", "GET /{ItemSid}/Media.json", "GET /{ItemSid}/Media/{Sid}.json",
	}},
	{"verbs", 10, "/v1/projects/{projectsId}/locations/{locationsId}/NAME", []string{
		"GET ", "GET /{itemsId}", "GET /{itemsId}:getIamPolicy", "POST /{itemsId}:setIamPolicy", "POST /{itemsId}:testIamPermissions",
		"POST /{itemsId}:encrypt", "POST /{itemsId}:decrypt", "GET /{itemsId}/versions/{versionsId}", "POST /{itemsId}/versions/{versionsId}:restore",
	}},
}

type apiLookup struct {
	Operation
	template string
	size     int
}

// generatedAPI returns the operations of one of apiShapes, and random requests for them.
func generatedAPI(shape int) (operations []Operation, asked []apiLookup) {
	s := apiShapes[shape]
	for i := range s.resources {
		for _, text := range s.operations {
			method, path, _ := strings.Cut(text, " ")
			operations = append(operations, Operation{method, strings.Replace(s.base, "NAME", serviceName(i), 1) + path})
		}
	}
	random := rand.New(rand.NewPCG(3, 4))
	asked = make([]apiLookup, 1<<12)
	for i := range asked {
		l, o := &asked[i], operations[random.IntN(len(operations))]
		l.Method, l.template = o.Method, o.Path
		l.Path = parameter.ReplaceAllStringFunc(o.Path, func(string) string {
			value := fmt.Sprintf("id-%x", random.Uint64()>>random.IntN(64))
			l.size += len(value)
			return value
		})
	}
	return operations, asked
}

// CheckAPIs tests that a router finds the right operations and parameters.
func CheckAPIs(t *testing.T, p APIPeer) {
	for shape := range apiShapes {
		operations, asked := generatedAPI(shape)
		find := p.New(t, operations)
		for _, l := range asked {
			template, size := find(l.Method, l.Path)
			if template != l.template || size != l.size {
				t.Fatalf("%s: %s with %d bytes of parameters, want %+v", p.Name, template, size, l)
			}
		}
	}
}

// BenchAPIs measures lookups of random operations with their parameters.
func BenchAPIs(b *testing.B, p APIPeer) {
	for shape := range apiShapes {
		measure.Run(b, measure.Name("shape", apiShapes[shape].name, "by", p.Name), func(tb testing.TB) measure.Loop {
			operations, asked := generatedAPI(shape)
			find := p.New(tb, operations)
			return func(n int) {
				for i := range n {
					l := &asked[i%len(asked)]
					template, size := find(l.Method, l.Path)
					measure.Sink += len(template) + size
				}
			}
		})
	}
}

// A methodRequest is a route.Request without headers.
type methodRequest struct{ method string }

func (r *methodRequest) Method() string               { return r.method }
func (r *methodRequest) Header(string) (string, bool) { return "", false }

// ReaddressAPIs is package route.
var ReaddressAPIs = APIPeer{"readdress", func(tb testing.TB, operations []Operation) FindOperation {
	routes := make([]route.Route[*route.Pattern], len(operations))
	for i, o := range operations {
		p := &route.Pattern{Path: o.Path, Type: route.Template}
		routes[i] = route.Route[*route.Pattern]{Pattern: *p, When: route.Conditions{Methods: []string{o.Method}}, Value: p}
	}
	table, err := route.NewTable(routes, nil)
	if err != nil {
		tb.Fatal(err)
	}
	r, u := new(methodRequest), &rewrite.URL{Host: "api.example.com"}
	return func(method, path string) (template string, size int) {
		r.method, u.Path = method, path
		p, ok := table.Match(u, r)
		if !ok {
			return "", 0
		}
		for _, value := range p.Params(path) {
			size += len(value)
		}
		return p.Path, size
	}
}}
