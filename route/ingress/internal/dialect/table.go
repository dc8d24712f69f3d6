package dialect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// A Table is the annotations of one controller. It is made by [New] and is
// immutable afterwards.
type Table[S any] struct {
	*Controller
	Rows  []Row[S] // their functions run in this order
	On    Scope    // of the rows that have none; zero is Ingress
	Codes Codes
	// Invalid is the severity of a value that is not of its type. That of a
	// harmless row is always a warning.
	Invalid ingress.Severity
	// KeepBlank is for a controller to which a blank annotation is not the same as
	// none.
	KeepBlank bool
	// Untrimmed is for a controller that rejects white space around a boolean or a
	// number. A Reader that accepts such a value warns about it.
	Untrimmed bool
	// Foreign are the prefixes of other controllers whose annotations get a
	// warning even if they are not guards.
	Foreign []string
	// Misnomers maps common wrong names to those that mean the same, where the difference is
	// more than a typing slip. A name that only looks like a slip maps to "".
	Misnomers map[string]string
	// OnlyOn says where the controller itself reads a guard whose row applies it on more kinds of
	// objects. Advice leads there.
	OnlyOn map[string]Scope
	// Labels are further prefixes of the controller, under which only aliases exist.
	Labels []string
	// Rejected are the prefixes, in lower case, under which an unknown name makes the
	// controller reject the object. It may be a misspelled guard, so it closes the path.
	Rejected []string
	// Canonical returns a key as the rows spell it, for a controller that accepts
	// other spellings. It may be nil.
	Canonical func(key string) string

	// Names lists the keys of the ConfigMap and the removed annotations, in the
	// format that names.go describes.
	Names string
	// BlankOverrides makes a blank annotation switch the ConfigMap's default off.
	BlankOverrides bool
	// Exempt reports whether annotations of other names exempt an Ingress from a key
	// of the ConfigMap. It may be nil.
	Exempt func(key string, annotations map[string]string) bool

	globals map[string]class.Class
	removed map[string]removal
	byKey   map[string]spelling
	byName  map[string]int
	keysOf  [][]string // the keys of each row, in order of precedence
	names   []string   // sorted, for suggestions
	open    []string   // the keys that end in "*"
}

// Codes are a dialect's own codes for the problems that a Reader finds.
type Codes struct {
	Unknown     ingress.Code // no row has this name
	Value       ingress.Code // the value is not of its type
	Ignored     ingress.Code // unsupported and harmless
	Unsupported ingress.Code // unsupported, and the path is served
	Omitted     ingress.Code // unsupported, and the path is left out
	Closed      ingress.Code // unsupported, and the path answers 500
	Duplicate   ingress.Code // set under two keys
	Misplaced   ingress.Code // set on the wrong kind of object
}

// A spelling is one key of a row. The lowest rank wins.
type spelling struct{ row, rank int }

// New adds the controller's guards to t and indexes its rows.
func New[S any](t Table[S]) *Table[S] {
	for _, g := range t.Guards {
		row := guardRow[S](g)
		if i := slices.IndexFunc(t.Rows, func(own Row[S]) bool { return own.Name == g.Name }); i >= 0 {
			row.Policy, row.Support = t.Rows[i].Policy, t.Rows[i].Support
			if row.Policy == nil && row.Support == "" {
				continue
			}
			row.Exact, row.HostWide = t.Rows[i].Exact, t.Rows[i].HostWide
			t.Rows = slices.Delete(t.Rows, i, i+1)
		}
		t.Rows = append(t.Rows, row)
	}
	t.byKey, t.byName = make(map[string]spelling), make(map[string]int)
	for i, row := range t.Rows {
		keys := t.keys(row.Name, row.Aliases)
		for rank, key := range keys {
			t.byKey[key] = spelling{i, rank}
			if strings.HasSuffix(key, "*") {
				t.open = append(t.open, key)
			}
		}
		t.byName[row.Name], t.keysOf = i, append(t.keysOf, slices.Clip(keys))
		if row.On != ConfigMap {
			t.names = append(append(t.names, row.Name), row.Aliases...)
		}
	}
	for i := range t.Rows {
		row := &t.Rows[i]
		row.Class, row.On = t.Main(row).Class, cmp.Or(row.On, t.Main(row).On, t.On, Ingress)
	}
	slices.Sort(t.names)
	t.names = slices.Compact(t.names)
	t.readNames()
	return &t
}

// Main returns the row of which row is an option, or else row itself.
func (t *Table[S]) Main(row *Row[S]) *Row[S] {
	if i, ok := t.byName[row.With]; ok {
		return &t.Rows[i]
	}
	return row
}

// lookup returns the row of a key, and the name that its Value has.
func (t *Table[S]) lookup(key string) (s spelling, name string, ok bool) {
	written := key
	if t.Canonical != nil {
		key = t.Canonical(key)
	}
	if s, ok = t.byKey[key]; ok {
		if key != written {
			s.rank++ // the canonical spelling wins
		}
		return s, t.Rows[s.row].Name, true
	}
	for _, open := range t.open {
		if ending, ok := strings.CutPrefix(key, open[:len(open)-1]); ok {
			s = t.byKey[open]
			return s, strings.TrimSuffix(t.Rows[s.row].Name, "*") + ending, true
		}
	}
	return s, "", false
}

// reads reports whether the controller reads a key on that kind of object. t may be nil.
func (t *Table[S]) reads(on Scope, key string) bool {
	if t == nil {
		return false
	}
	s, _, ok := t.lookup(key)
	return ok && t.Rows[s.row].On&on != 0
}

// has reports whether the named row is among the annotations.
func (t *Table[S]) has(name string, annotations map[string]string) bool {
	return slices.ContainsFunc(t.keysOf[t.byName[name]], func(key string) bool { return annotations[key] != "" })
}

func hasPrefix(key string, prefixes []string) bool {
	prefix, _ := cutPrefix(key, prefixes)
	return prefix != ""
}

// cutPrefix splits key after the first of the prefixes that it has.
func cutPrefix(key string, prefixes []string) (prefix, name string) {
	for _, prefix := range prefixes {
		if name, ok := strings.CutPrefix(key, prefix); ok {
			return prefix, name
		}
	}
	return "", key
}

// isDisabled reports whether one of the annotations switches a guard off. A row that
// is named by another controller's key has that controller's switches.
func (t *Table[S]) isDisabled(row *Row[S], annotations map[string]string) bool {
	return t.switchedOff(row.Name, annotations) ||
		slices.ContainsFunc(guards[row.Name], func(g guard) bool { return g.of.switchedOff(g.row.Name, annotations) })
}
