package rewriting

// A table of moved folders, whose rules have no Last, beside a loop that is written by hand.

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
)

func folderMove(i int) (from, to string) {
	return fmt.Sprint("/shop/category-", i), fmt.Sprint("/catalog/department-", i)
}

func folderRules(n int) (rules []rewrite.Rule) {
	for i := range n {
		rules = append(rules, rewrite.Rule{Action: rewrite.ReplacePathPrefix(folderMove(i))})
	}
	return rules
}

func foldersByProgram(n int) func(path string) string {
	program, scratch := rewrite.MustCompile(folderRules(n), nil), new(rewrite.Scratch)
	return func(path string) string {
		scratch.Reuse()
		u := rewrite.URL{Path: path}
		_, _ = program.Apply(rewrite.AfterLocation, &u, scratch) // folderLoop checks the result
		return u.Path
	}
}

func foldersByLoop(n int) func(path string) string {
	moves := make([][2]string, n)
	for i := range moves {
		moves[i][0], moves[i][1] = folderMove(i)
	}
	return func(path string) string {
		for i := range moves {
			if rest, ok := strings.CutPrefix(path, moves[i][0]); ok && (rest == "" || rest[0] == '/') {
				path = moves[i][1] + rest
			}
		}
		return path
	}
}

var folderTables = []struct {
	by    string
	build func(n int) func(path string) string
}{{"readdress", foldersByProgram}, {"loop", foldersByLoop}}

// folderLoop asks for ten folders that are spread evenly over the table, or for ten that are not in it.
func folderLoop(tb testing.TB, build func(int) func(string) string, n int, request string) measure.Loop {
	do := build(n)
	var asked [10]string
	for i := range asked {
		path, want := folderMove(i * n / len(asked))
		if request == "miss" {
			path, _ = folderMove(n + i*n/len(asked))
			want = path
		}
		asked[i] = path + "/cart"
		if got := do(asked[i]); got != want+"/cart" {
			tb.Fatalf("%s becomes %s, want %s/cart", asked[i], got, want)
		}
	}
	return func(n int) {
		for i := range n {
			measure.Sink += len(do(asked[i%len(asked)]))
		}
	}
}

func TestFolders(t *testing.T) {
	for _, table := range folderTables {
		folderLoop(t, table.build, 400, "hit")
		folderLoop(t, table.build, 400, "miss")
	}
}

func BenchmarkFolders(b *testing.B) {
	for _, request := range []string{"hit", "miss"} {
		for _, n := range []int{10, 400, 10_000} {
			for _, table := range folderTables {
				measure.Run(b, measure.Name("request", request, "rules", strconv.Itoa(n), "by", table.by),
					func(tb testing.TB) measure.Loop { return folderLoop(tb, table.build, n, request) })
			}
		}
	}
}

func BenchmarkCompileFolders(b *testing.B) {
	for _, n := range []int{10, 400, 10_000} {
		rules := folderRules(n)
		measure.Run(b, measure.Name("rules", strconv.Itoa(n), "by", "readdress"), func(testing.TB) measure.Loop {
			return func(n int) {
				for range n {
					rewrite.MustCompile(rules, nil)
				}
			}
		})
	}
}
