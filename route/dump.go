package route

// Printing a table for debugging.

import (
	"fmt"
	"strings"
)

// String lists the hosts, patterns and conditions in order of precedence, for
// debugging. It omits the values.
func (t *Table[T]) String() string {
	if t == nil {
		return ""
	}
	return t.index.String()
}

func (x *index) String() string {
	var b strings.Builder
	for h := range x.hostCount() {
		records := x.recordsOf(h)
		if len(records) == 0 {
			continue
		}
		name := hostPattern(x.nameOf(h))
		if name == "" {
			name = "any host"
		}
		how := "scan"
		if x.hosts[h].pathTable != 0 {
			how = "hash"
		}
		fmt.Fprintf(&b, "%s: %s\n", name, how)
		for i := range records {
			var last Pattern
			for _, m := range x.routesOf(&records[i]) {
				if p := x.pattern(h, i, m.route); p != last { // templates can differ in their names
					fmt.Fprintf(&b, "\t%-10s %s%s\n", p.Type, p.Path, p.priorityText())
					last = p
				}
				fmt.Fprintf(&b, "\t\troute %d%s\n", m.route, &x.when[m.when])
			}
		}
	}
	return b.String()
}

// String returns the conditions, each preceded by a comma.
func (c *conditions) String() string {
	var b strings.Builder
	if c.scheme != "" {
		b.WriteString(", scheme " + c.scheme)
	}
	if len(c.methods) > 0 {
		b.WriteString(", method " + strings.Join(c.methods, " or "))
	}
	for _, list := range []struct {
		name string
		of   []condition
	}{{"header", c.headers}, {"cookie", c.cookies}, {"query", c.query}} {
		for _, c := range list.of {
			b.WriteString(", " + list.name + " " + c.Condition.String())
		}
	}
	return b.String()
}
