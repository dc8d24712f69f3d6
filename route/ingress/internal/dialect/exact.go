package dialect

// This file says for which values the entries show all that an annotation means. Only then
// do equal entries prove that a change of the annotation is harmless.

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// An Exactness reports whether a value is exact: wherever the controller treats it differently
// from another exact value, or from none, the entries differ too, or a problem says that it is
// not applied. other returns the text of another annotation of the Ingress, or its default.
type Exactness func(v Value, other func(name string) string) bool

// Always is for a row whose values are all exact.
func Always(Value, func(string) string) bool { return true }

// WhenOff is for a switch of which entries show nothing, and that is off by default.
func WhenOff(v Value, _ func(string) string) bool { return !v.Bool() }

// NonZero is for a number whose zero an entry cannot tell from an absent one.
func NonZero(v Value, _ func(string) string) bool { return v.Int != 0 }

// Only is for a row that is exact if each word of its value is one of the given ones.
func Only(words ...string) Exactness {
	return func(v Value, _ func(string) string) bool {
		written := strings.Fields(strings.ReplaceAll(v.Text, ",", " "))
		return len(written) > 0 && !slices.ContainsFunc(written, func(word string) bool { return !slices.Contains(words, word) })
	}
}

// Except is for a row that is exact unless its value has one of the given words.
func Except(words ...string) Exactness {
	return func(v Value, _ func(string) string) bool {
		return !slices.ContainsFunc(strings.Fields(v.Text), func(word string) bool { return slices.Contains(words, word) })
	}
}

// Facts are what the rows of a [Table] say to those who do not read annotations themselves.
type Facts interface {
	// IsExact reports whether the annotation under key is exact. hasSay is false if the table has
	// no row for it, or one that only reports it as unsupported.
	IsExact(key string, in Surroundings) (exact, hasSay bool)
	// ExactKeys returns the first key of each row that has exact values.
	ExactKeys() []string
	// HostWide returns the names of the rows that are marked so.
	HostWide() []string
}

// An Annotated is a rewriter that has tables.
type Annotated interface {
	// Facts returns those of each of its tables, by the name of the dialect.
	Facts() map[string]Facts
}

// Surroundings are what decides whether an annotation of an Ingress is exact.
type Surroundings struct {
	Annotations map[string]string
	Config      map[string]string // the data of the controller's ConfigMap
	// Skipped reports whether the caller handles the annotation, or a problem says that it is not applied.
	Skipped func(key string) bool
}

// IsExact implements [Facts].
func (t *Table[S]) IsExact(key string, in Surroundings) (exact, hasSay bool) {
	s, _, ok := t.lookup(key)
	if !ok {
		return false, false
	}
	row := &t.Rows[s.row]
	main := t.Main(row)
	if row.Exact == nil {
		return false, main.Read != nil || main.Policy != nil
	}
	// An option shows in no entry if the annotation that it configures does not.
	if in.Skipped(key) || slices.ContainsFunc(t.keysOf[t.byName[main.Name]], in.Skipped) || t.isDisabled(main, in.Annotations) {
		return false, true
	}
	other := func(name string) string { return t.textIn(in, t.byName[name]) }
	// Without the annotation the ConfigMap's value would apply, so entries have to show that too.
	if replaced := row.configured(in); replaced != "" && !row.isExact(replaced, other) {
		return false, true
	}
	return row.isExact(in.Annotations[key], other), true
}

func (row *Row[S]) isExact(raw string, other func(name string) string) bool {
	v, valid := valueOf("", row.Name, raw), true
	if row.Type != nil {
		v.Int, valid = row.Type.Parse(v.Text)
	}
	// The types of times cap their values at math.MaxInt32.
	return valid && v.Int != math.MaxInt32 && row.Exact(v, other)
}

// configured returns the default that the ConfigMap gives to the row, or "".
func (row *Row[S]) configured(in Surroundings) string {
	if row.On&ConfigMap == 0 {
		return ""
	}
	return strings.TrimSpace(in.Config[row.Name])
}

// textIn returns the text of a row's annotation, or else its default.
func (t *Table[S]) textIn(in Surroundings, row int) string {
	for _, key := range t.keysOf[row] {
		if text := strings.TrimSpace(in.Annotations[key]); text != "" {
			return text
		}
	}
	return cmp.Or(t.Rows[row].configured(in), t.Rows[row].Default)
}

// ExactKeys implements [Facts].
func (t *Table[S]) ExactKeys() (keys []string) {
	for i := range t.Rows {
		if t.Rows[i].Exact != nil {
			keys = append(keys, t.keysOf[i][0])
		}
	}
	return keys
}

// HostWide implements [Facts].
func (t *Table[S]) HostWide() (names []string) {
	for i := range t.Rows {
		if t.Rows[i].HostWide {
			names = append(names, t.Rows[i].Name)
		}
	}
	return names
}
