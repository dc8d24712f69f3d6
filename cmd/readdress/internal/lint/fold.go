package lint

// Text output for long lists.

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// foldAfter is how many diagnostics of one code and level are shown.
const foldAfter = 10

// WriteFolded is like [WriteText], but shows only the first few diagnostics of
// each code. If it leaves any out, it ends with a count by code, and names
// the flag that shows them.
func WriteFolded(w io.Writer, list []Diagnostic, flag string) error {
	type group struct {
		level ingress.Severity // so that notes never hide an error
		code  string
	}
	counts := make(map[group]int)
	var shown []Diagnostic
	for _, d := range list {
		g := group{d.Level, d.Code}
		counts[g]++
		if counts[g] <= foldAfter {
			shown = append(shown, d)
		}
	}
	if err := WriteText(w, shown); err != nil || len(shown) == len(list) {
		return err
	}
	groups := slices.SortedFunc(maps.Keys(counts), func(a, b group) int {
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(counts[b], counts[a]), cmp.Compare(a.code, b.code))
	})
	var b strings.Builder
	fmt.Fprintf(&b, "\n%d of %d findings are shown; %s shows the rest.\n", len(shown), len(list), flag)
	for _, g := range groups {
		fmt.Fprintf(&b, "%7d  %-7s  %s\n", counts[g], g.level, g.code)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
