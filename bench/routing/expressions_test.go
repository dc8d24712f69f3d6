package routing

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/route"
)

// An expressionShape is a host whose regular expressions differ only in a name.
type expressionShape struct {
	name, expr, path string
	priorityStep     int
}

var expressionShapes = []expressionShape{
	{"late", `/api/v[0-9]+/%s/(.*)`, "/api/v2/%s/items/42", 0},
	{"anywhere", `/.*/%s/.*`, "/eu/shop/%s/items/42", 0},
	{"nginx", `/(?i)%s(/|$)(.*)`, "/%s/items/42", 1},
}

var expressionPeers = []Peer{Readdress, {Name: "regexp", New: newRegexpScan}}

func newRegexpScan(_ testing.TB, patterns []route.Pattern, asked []Lookup) Find {
	var list []*regexp.Regexp
	for _, p := range patterns {
		list = append(list, regexp.MustCompile("^"+p.Path))
	}
	return func(i int) int {
		return slices.IndexFunc(list, func(re *regexp.Regexp) bool { return re.MatchString(asked[i].Path) })
	}
}

// loop returns a loop of random lookups among n expressions, which checks what it finds.
func (s expressionShape) loop(tb testing.TB, p Peer, n int) measure.Loop {
	const host = "api.example.com"
	patterns, asked := make([]route.Pattern, n), make([]Lookup, 1<<12)
	for i := range patterns {
		patterns[i] = route.Pattern{Host: host, Path: fmt.Sprintf(s.expr, serviceName(i)), Type: route.Regex, Priority: i * s.priorityStep}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range asked {
		want := random.IntN(n)
		asked[i] = Lookup{host, fmt.Sprintf(s.path, serviceName(want)), want}
	}
	find := p.New(tb, patterns, asked)
	return func(n int) {
		for i := range n {
			if at := i % len(asked); find(at) != asked[at].Want {
				tb.Fatalf("%s: found route %d for %+v", p.Name, find(at), asked[at])
			}
		}
	}
}

func TestExpressions(t *testing.T) {
	for _, s := range expressionShapes {
		for _, p := range expressionPeers {
			s.loop(t, p, 200)(200)
		}
	}
}

func BenchmarkExpressions(b *testing.B) {
	for _, s := range expressionShapes {
		for _, n := range []int{10, 100, 1_000} {
			for _, p := range expressionPeers {
				measure.Run(b, measure.Name("shape", s.name, "routes", strconv.Itoa(n), "by", p.Name),
					func(tb testing.TB) measure.Loop { return s.loop(tb, p, n) })
			}
		}
	}
}
