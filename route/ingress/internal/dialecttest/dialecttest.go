// Package dialecttest checks a controller's table of annotations and generates
// its reference page.
package dialecttest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/golden"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// Check validates the rows of a table and compares docs/gateway/annotations/NAME.md with
// the page generated from them. With -update it writes the page. It is called
// from the folder of a dialect.
func Check[S any](t *testing.T, name string, table *dialect.Table[S], appendix ...string) {
	t.Helper()
	seen := make(map[string]bool)
	for i := range table.Rows {
		row := &table.Rows[i]
		if seen[row.Name] {
			t.Errorf("%s has two rows: remove one", row.Name)
		}
		seen[row.Name] = true
		if fault := validate(table, row); fault != "" {
			t.Errorf("%s: %s", row.Name, fault)
		}
	}
	for wrong, meant := range table.Misnomers {
		isMeant := func(row dialect.Row[S]) bool { return row.Name == meant || slices.Contains(row.Aliases, meant) }
		if meant != "" && !slices.ContainsFunc(table.Rows, isMeant) {
			t.Errorf("the misnomer %s leads to %s, which has no row", wrong, meant)
		}
	}
	golden.File(t, "../../../docs/gateway/annotations/"+name+".md", page(t.Name(), table)+strings.Join(appendix, ""))
}

func validate[S any](table *dialect.Table[S], row *dialect.Row[S]) string {
	main := table.Main(row)
	isShared := slices.ContainsFunc(table.Guards, func(g dialect.Row[any]) bool { return g.Name == row.Name })
	canBeSuggested := func(alias string) bool {
		_, isMisnomer := table.Misnomers[alias]
		return !isMisnomer
	}
	switch {
	case main.With != "":
		return "With must name a row that is not itself an option"
	case row.Class == "" || row.Doc == "":
		return "a row needs a class and one line of documentation"
	case row.Class == class.Guard && row.With == "" && row.On != dialect.ConfigMap && !isShared && !strings.Contains(row.Name, "/"):
		return "move this guard to the controller's Guards, so that other dialects warn about it"
	case row.Borrowed && slices.ContainsFunc(row.Aliases, canBeSuggested):
		return "list the aliases of a borrowed guard in Misnomers"
	case row.Type != nil && row.Default != "":
		if _, ok := row.Type.Parse(row.Default); !ok {
			return "the default is not of the row's type"
		}
	}
	return ""
}

var outcomes = [...]string{class.Served: "ignored", class.Warned: "warning", class.Omitted: "path left out", class.Closed: "path answers 500"}

func page[S any](test string, table *dialect.Table[S]) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Annotations of %s\n\n<!-- generated: go test -run %s -update, in the package of the dialect -->\n\n", table.Name, test)
	fmt.Fprintf(&b, "Names follow `%s`. [Dialects](../dialects.md) explains the classes.\n\n", strings.Join(table.Prefixes, "` or `"))
	b.WriteString("Support says what the controller of this project does. Other programs apply an *enforced* annotation only if they turn [policies](../policies.md) on.\n\n")
	return b.String() + Rows(table)
}

// Rows returns the rows of a table as Markdown.
func Rows[S any](table *dialect.Table[S]) string {
	var b strings.Builder
	b.WriteString("| Annotation | On | Class | Type | Support | Meaning |\n|---|---|---|---|---|---|\n")
	for _, row := range slices.SortedFunc(slices.Values(table.Rows), func(a, b dialect.Row[S]) int { return cmp.Compare(a.Name, b.Name) }) {
		kind, support := "text", outcomes[row.Class.Outcome()]
		if row.Type != nil {
			kind = row.Type.Name
		}
		if row.Default != "" {
			kind += ", default `" + row.Default + "`"
		}
		if row.Support != "" {
			support = row.Support
		} else if table.Main(&row).Read != nil {
			support = "supported"
		} else if row.Policy != nil {
			support = "enforced"
		} else if row.With != "" {
			support = "see `" + row.With + "`"
		}
		names := strings.Join(append([]string{row.Name}, row.Aliases...), "`, `")
		fmt.Fprintf(&b, "| `%s` | %v | %s | %s | %s | %s |\n", names, row.On, row.Class, kind, support, escape.Replace(row.Doc))
	}
	return b.String()
}

var escape = strings.NewReplacer("|", `\|`, "*", `\*`, "$", `\$`, "<", `\<`)
