package bfe

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// ReadOptions configure Read. Nil is the zero value.
type ReadOptions struct {
	// Sections names the list of rules of each hook, as in WriteOptions. Forward
	// cannot be read, because its rules belong to backends and the file has none.
	Sections map[rewrite.Hook]string
	// Rewrite and Table are the options that the entries will be compiled with.
	Rewrite *rewrite.Options
	Table   *route.Options
}

// Read converts rewrite.data, the file that BFE's mod_rewrite loads, to valid
// entries without backends: one for each alternative of each rule's condition, in
// the order of the file. Build their table with TryNextHost to fall through to
// wider hosts as BFE does. Cmd may be in any letter case, and the query commands
// may have their former names, RAW_QUERY_….
//
// An invalid rule is left out, and a file that BFE would not load has no entries.
// Warnings mark where a table would choose other rules than BFE.
//
// A Source names the section, the rule and the alternative. The Origins of
// problems and rules have the Key "rewrite.data" and a byte offset in data. Read
// takes n log n time.
func Read(data []byte, opts *ReadOptions) ([]ingress.Entry, []ingress.Problem) {
	opts = cmp.Or(opts, new(ReadOptions))
	var out ingress.Translation
	r := &reader{Out: &out, c: &ingress.Cluster{Rewrite: opts.Rewrite, Table: cmp.Or(opts.Table, new(route.Options))}}
	if root, err := parseJSON(string(data)); err != nil {
		r.fail(CodeSyntax, err.Offset, "%v", err)
	} else if m, ok := r.object(root, "Version", "Config"); ok {
		sections := sectionsOf(opts.Sections, &r.Report)
		for _, s := range m[1].Members() {
			r.section(s, sections)
		}
	}
	o := ordering{reader: r, entries: out.Entries}
	o.order, o.rank = export.Order(out.Entries, opts.Table)
	o.checkWithinSections()
	if n := len(r.rules); n > 0 && r.rules[0].hook != r.rules[n-1].hook {
		o.checkAcrossSections(r.rules[0].hook)
		o.checkAcrossSections(r.rules[n-1].hook)
		out.Entries = mergeSections(out.Entries)
	}
	return out.Entries, out.Problems
}

func (r *reader) section(m jsonread.Member, sections []section) {
	r.Source = ingress.Source{Kind: "mod_rewrite", Name: m.Name}.Object()
	var names []string
	for _, s := range sections {
		names = append(names, s.name)
	}
	switch s := slices.Index(names, m.Name); {
	case m.Value.Kind() != jsonread.List:
		r.fail(CodeSyntax, m.Value.Offset, "section %s is %s: write a list of rules", quote(m.Name), m.Value.Kind())
	case s < 0:
		r.Warn(CodeHook, r.at(m.Key.Offset), "section %s has no hook and is left out: name it in ReadOptions.Sections, which has %s", quote(m.Name), strings.Join(names, ", "))
	case sections[s].hook == rewrite.Forward:
		r.Warn(CodeHook, r.at(m.Key.Offset), "section %s is left out, because rules at Forward belong to backends: move them to the section of AfterLocation", quote(m.Name))
	default:
		rules := m.Value.Items()
		for i, rule := range rules {
			r.Source.Rule, r.Source.Path, r.Outcome = i, 0, class.Served
			r.rule(rule, sections[s].hook, i == len(rules)-1)
		}
	}
}
