package dialect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// ConfigPrefix begins the Key of a value that comes from the ConfigMap.
const ConfigPrefix = "data."

// A Config is a controller's ConfigMap during one translation. A dialect gets it
// from [Table.ReadConfig], calls [Reader.Inherit] for each Ingress, and then
// [Config.Claim]. A nil Config is an absent ConfigMap.
type Config struct {
	out      *ingress.Translation
	source   ingress.Source
	values   map[int]Value     // the supported keys, by row
	guards   []Value           // the keys that close paths
	switches map[string]string // the options that can switch those off, as annotations
	claimed  map[claim]int     // indexes into out.Problems
}

type claim struct {
	ingress.Code
	rewrite.Origin
}

// CloneConfig returns a deep copy of m, which may be nil.
func CloneConfig(m *ingress.ConfigMap) *ingress.ConfigMap {
	if m == nil {
		return nil
	}
	return &ingress.ConfigMap{Namespace: m.Namespace, Name: m.Name, Data: maps.Clone(m.Data)}
}

// ReadConfig reads m, which may be nil. It reports the problems that do not
// depend on an Ingress.
func (t *Table[S]) ReadConfig(m *ingress.ConfigMap, handled []string, out *ingress.Translation) *Config {
	if m == nil {
		return nil
	}
	c := &Config{
		out:      out,
		source:   ingress.Source{Kind: "ConfigMap", Namespace: m.Namespace, Name: m.Name, Rule: -1, Path: -1},
		values:   make(map[int]Value),
		switches: make(map[string]string),
		claimed:  make(map[claim]int),
	}
	r := Reader[S]{Report: Report{Out: out, Source: c.source}, Table: t, Handled: handled, Verbatim: t.Untrimmed}
	for _, key := range slices.Sorted(maps.Keys(m.Data)) {
		r.readKey(c, key, m.Data[key])
	}
	return c
}

var snippetClasses = map[class.Class]func(string) class.Class{"nginx": snippet.NginxGlobalClass, "haproxy": snippet.HAProxyGlobalClass}

func (r *Reader[S]) readKey(c *Config, key, text string) {
	t, row := r.Table, &Row[S]{Type: Bool} // a key without a row is off if it is false
	s, name, hasRow := t.lookup(t.Prefixes[0] + key)
	if hasRow {
		row = &t.Rows[s.row]
	}
	v := Value{Key: ConfigPrefix + key, Name: cmp.Or(name, key), Set: true, Raw: text, Text: strings.TrimSpace(text)}
	global := t.globals[v.Name]
	v.Class = cmp.Or(global, row.Class)
	switch {
	case r.isHandled(key, name), r.Handles(v.Key):
	case global == "" && row.On&ConfigMap == 0:
		r.Warn(t.Codes.Unknown, v.Origin(), "%s does not read this key from its ConfigMap: %s", t.Name, r.adviseKey(key, hasRow))
	case v.Text == "" && row.On != ConfigMap:
	case snippetClasses[global] != nil:
		v.Class = snippetClasses[global](text)
		r.unsupportedKey(c, v)
	case global == "" && t.Main(row).Read != nil:
		if v = r.convert(&found{Value: v, spelling: s}); v.Set {
			c.values[s.row] = v
		}
	case global == "" && row.With != "":
		if row.Off != nil {
			c.switches[t.Prefixes[len(t.Prefixes)-1]+name] = v.Text // the prefix that loses
		}
	case !row.isOff(v.Text):
		r.unsupportedKey(c, v)
	}
}

// adviseKey returns the remedy for a key that the controller does not read.
func (r *Reader[S]) adviseKey(key string, isAnnotation bool) string {
	if isAnnotation {
		return "make it an annotation of each Ingress"
	}
	if r.unknown++; r.unknown <= maxSuggestions {
		known := slices.Sorted(maps.Keys(r.Table.globals))
		for _, row := range r.Table.Rows {
			if row.On&ConfigMap != 0 {
				known = append(known, row.Name)
			}
		}
		if near := names.Nearest(key, known); near != "" {
			return "did you mean " + near + "?"
		}
	}
	return "remove it"
}

const unsupportedSetting = "this setting is unsupported (%s): implement it in the proxy and list it in Options.Handled"

func (r *Reader[S]) unsupportedKey(c *Config, v Value) {
	switch v.Class.Outcome() {
	case class.Served:
		r.Note(r.Table.Codes.Ignored, v.Origin(), "this setting is left to the proxy")
	case class.Warned:
		r.Warn(r.Table.Codes.Unsupported, v.Origin(), unsupportedSetting+"; paths are served without it", v.Class.Effect())
	default:
		c.guards = append(c.guards, v)
	}
}

// Inherit applies c to the Ingress that r has opened. Get and Apply then use c's
// values where the Ingress has no valid one, and c's guards close its paths.
func (r *Reader[S]) Inherit(c *Config) {
	if r.config = c; c == nil || c.guards == nil {
		return
	}
	merged := maps.Clone(c.switches)
	maps.Copy(merged, r.ofIngress)
	for _, v := range c.guards {
		if !r.overrides(v.Name) && !r.Table.switchedOff(v.Name, merged) {
			r.Fail(v.Class, r.Table.Codes.Closed, v.Origin(), unsupportedSetting, v.Class.Effect())
		}
	}
}

// overrides reports whether an annotation of the Ingress replaces a key of the
// ConfigMap.
func (r *Reader[S]) overrides(name string) bool {
	t := r.Table
	if t.Exempt != nil && t.Exempt(name, r.ofIngress) {
		return true
	}
	i, ok := t.byName[name]
	if !ok || t.globals[name] != "" || t.Rows[i].On&Ingress == 0 {
		return false
	}
	row := &t.Rows[i]
	return slices.ContainsFunc(t.keys(name, row.Aliases), func(key string) bool {
		text, set := r.ofIngress[key]
		if strings.TrimSpace(text) == "" {
			return set && t.BlankOverrides
		}
		if row.Type != nil {
			_, set = row.Type.Parse(text)
		}
		return set
	})
}

// fallback returns the value of a row for an object that has no valid one.
func (r *Reader[S]) fallback(i int) Value {
	if r.config != nil {
		if v, ok := r.config.values[i]; ok && !r.overrides(v.Name) {
			return v
		}
	}
	return r.Table.absent(i)
}

// Claim moves the problems with c's keys, from index first on, from the Ingresses
// to the ConfigMap, and keeps one of each. Successive calls must not overlap.
func (c *Config) Claim(first int) {
	if c == nil {
		return
	}
	kept := c.out.Problems[:first]
	for _, p := range c.out.Problems[first:] {
		if p.Source == c.source || !strings.HasPrefix(p.Origin.Key, ConfigPrefix) {
			kept = append(kept, p)
			continue
		}
		i, ok := c.claimed[claim{p.Code, p.Origin}]
		if !ok {
			i, kept = len(kept), append(kept, p)
			c.claimed[claim{p.Code, p.Origin}], kept[i].Source, kept[i].Related = i, c.source, nil
		}
		if p.Severity == ingress.Error {
			kept[i].Related = append(kept[i].Related, p.Source)
		}
	}
	c.out.Problems = kept
}
