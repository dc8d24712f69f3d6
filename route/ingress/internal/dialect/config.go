package dialect

// This file reads an Ingress controller's ConfigMap. There are three kinds of key, here for ingress-nginx:
//
//	ssl-redirect             supported: the default for the annotation of that name
//	whitelist-source-range   a guard, which is a key that keeps clients out
//	http-snippet             a global: a setting of the whole controller
//
// The first two share the Row of their annotation in the controller's Table. A global has only a class, which
// says what ignoring it would do. A key is "handled" if the caller enforces it itself.
//
// ReadConfig only collects the guards, since an annotation may override them. Inherit then applies them to each
// Ingress: the proxy enforces a guard as a policy, or else the paths are closed (answer 500).

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

// ConfigPrefix begins the Key of a value that comes from the ConfigMap.
const ConfigPrefix = "data."

// A Config is a controller's ConfigMap during one translation. A dialect gets it
// from [Table.ReadConfig], calls [Reader.Use] and [Reader.Inherit] for each Ingress, and
// then [Config.Claim]. A nil Config is an absent ConfigMap.
type Config struct {
	out      *ingress.Translation
	source   ingress.Source
	values   map[int]Value            // the supported keys, by row
	guards   []Value                  // the keys that close paths, or are policies
	handled  []Value                  // the keys that would be in guards or snippets if the caller did not handle them
	snippets []Value                  // the supported keys that may keep clients out
	data     map[string]string        // the ConfigMap's data, without the keys that the caller handles
	switches map[string]string        // the options that can switch guards off, keyed like annotations
	enforced map[string]policy.Policy // by key, the policies that no annotation can change, for reuse
	claimed  map[claim]int            // the problems that Claim has kept, as indexes into out.Problems
}

type claim struct {
	ingress.Code
	rewrite.Origin
}

// A Rival is the cause of a ConfigMap that is not read because its dialect has another.
type Rival struct {
	Dialect string
	Data    map[string]string
}

func (e *Rival) Error() string { return "another ConfigMap configures " + e.Dialect }

// CloneConfig returns a deep copy of m, which may be nil.
func CloneConfig(m *ingress.ConfigMap) *ingress.ConfigMap {
	if m == nil {
		return nil
	}
	return &ingress.ConfigMap{Namespace: m.Namespace, Name: m.Name, Data: maps.Clone(m.Data)}
}

// ReadConfig reads m, which may be nil. It reports the problems that do not depend on an Ingress.
func (t *Table[S]) ReadConfig(m *ingress.ConfigMap, handled []string, out *ingress.Translation) *Config {
	if m == nil {
		return nil
	}
	c := &Config{
		out:      out,
		source:   ingress.Source{Kind: "ConfigMap", Namespace: m.Namespace, Name: m.Name, Rule: -1, Path: -1},
		values:   make(map[int]Value),
		switches: make(map[string]string),
		data:     maps.Clone(m.Data),
		enforced: make(map[string]policy.Policy),
		claimed:  make(map[claim]int),
	}
	r := Reader[S]{Out: out, Source: c.source, Table: t, Handled: handled, Verbatim: t.Untrimmed}
	for _, key := range slices.Sorted(maps.Keys(m.Data)) {
		r.readKey(c, key, m.Data[key])
	}
	return c
}

var snippetClasses = map[class.Class]func(string) class.Class{"nginx": snippet.NginxGlobalClass, "haproxy": snippet.HAProxyGlobalClass}

// readKey files one key in c, or reports it. The first case that fits decides. row.On is the set of objects on
// which the controller reads the key, and an "option" is a row that only configures another (row.With).
func (r *Reader[S]) readKey(c *Config, key, text string) {
	t, row := r.Table, &Row[S]{Type: Bool} // a key without a row is off if it is false
	s, name, hasRow := t.lookup(t.Prefixes[0] + key)
	if hasRow {
		row = &t.Rows[s.row]
	}
	v := Value{Key: ConfigPrefix + key, Name: cmp.Or(name, key), Set: true, Raw: text, Text: strings.TrimSpace(text)}
	global := t.globals[v.Name] // the class of a global, which takes precedence over a row; else ""
	v.Class = cmp.Or(global, row.Class)
	switch {
	case r.isHandled(key, name), r.Handles(v.Key): // keep a handled key only if it may keep clients out or limit them
		delete(c.data, key)
		// To find out, read the key alone. Nothing is handled in that call, so it does not come here again.
		c.handled = append(c.handled, t.restrictions(&ingress.ConfigMap{Data: map[string]string{key: text}}, nil)...)
	case global == "" && row.On&ConfigMap == 0: // unknown, or only an annotation
		advice, nature := r.adviseKey(key, hasRow && !row.Borrowed) // a Borrowed row is another controller's annotation
		p := r.Warn(t.Codes.Unknown, v.Origin(), "%s does not read this key from its ConfigMap: %s", t.Name, advice)
		p.Nature = nature
		if nature == ingress.Mistake && r.isMisspelledGuard(c, key, text) {
			p.Err = cause.ErrUnknownKey // which gets its files refused
		}
	case v.Text == "" && row.On != ConfigMap:
		// A blank value counts as absent. But for a key that only the ConfigMap has, such as
		// no-tls-redirect-locations, it replaces the default.
	case snippetClasses[global] != nil: // as http-snippet, whose directives decide its class
		v.Class = snippetClasses[global](text)
		r.unsupportedKey(c, v)
	case global == "" && t.Main(row).Read != nil: // supported, as ssl-redirect is
		v = r.convert(&found{Value: v, spelling: s})
		if v.Set {
			c.values[s.row] = v
		}
		if v.Class == class.Snippet && t.restricts(row, v.Text) {
			c.snippets = append(c.snippets, v)
		}
	case global == "" && row.With != "": // an option of a guard or of an unsupported key
		if row.Off != nil { // some of its values switch that key off
			// The last prefix has the lowest precedence, so an annotation of the Ingress wins over this.
			c.switches[t.Prefixes[len(t.Prefixes)-1]+name] = v.Text
		}
	case row.isOff(v.Text): // it asks for nothing, as "false" does
	case row.Policy != nil: // a guard such as whitelist-source-range, which is left to Inherit
		c.guards = append(c.guards, v)
	default:
		r.unsupportedKey(c, v)
	}
}

// isMisspelledGuard reports whether an unknown key was meant to be a guard that c lacks.
func (r *Reader[S]) isMisspelledGuard(c *Config, key, text string) bool {
	meant := r.Table.meantName(key, r.Table.configKeys())
	return c.data[meant] == "" && refusesClients(r.Table.Prefixes[0]+strings.TrimPrefix(meant, "global-"), text)
}

// adviseKey returns the remedy and the nature of a key that the controller does not read.
func (r *Reader[S]) adviseKey(key string, isAnnotation bool) (string, ingress.Nature) {
	if isAnnotation {
		return "make it an annotation of each Ingress, including those that you add later", ingress.NoEffect
	}
	advice, nature := replaceUnknown, ingress.NoEffect
	r.unknown++
	if r.unknown > maxSuggestions {
		return advice, nature
	}
	known := r.Table.configKeys()
	if r.Table.Misnomers[key] != "" || names.Nearest(key, known) != "" {
		nature = ingress.Mistake
	}
	if meant := r.Table.meantName(key, known); slices.Contains(known, meant) {
		advice = "did you mean " + meant + "?"
	}
	return advice, nature
}

func (t *Table[S]) configKeys() []string {
	keys := slices.Sorted(maps.Keys(t.globals))
	for _, row := range t.Rows {
		if row.On&ConfigMap != 0 && t.globals[row.Name] == "" {
			keys = append(keys, row.Name)
		}
	}
	return keys
}

const unsupportedSetting = "this setting is unsupported (%s): %v"

func (r *Reader[S]) unsupportedKey(c *Config, v Value) {
	switch v.Class.Outcome() {
	case class.Served:
		r.Note(r.Table.Codes.Ignored, v.Origin(), "this setting is left to the proxy")
	case class.Warned:
		r.Warn(r.Table.Codes.Unsupported, v.Origin(), unsupportedSetting+"; paths are served without it", v.Class.Effect(), Handle(""))
	default:
		c.guards = append(c.guards, v)
	}
}

// get returns a key that the caller does not handle. c may be nil.
func (c *Config) get(key string) Value {
	if c == nil {
		return Value{}
	}
	return valueOf(ConfigPrefix+key, key, c.data[key])
}

// restrictions returns the keys of m that keep clients out or limit them. It reads m without reporting problems.
func (t *Table[S]) restrictions(m *ingress.ConfigMap, handled []string) []Value {
	c := t.ReadConfig(m, handled, new(ingress.Translation))
	return append(slices.DeleteFunc(c.guards, func(v Value) bool { return t.switchedOff(v.Name, c.switches) }), c.snippets...)
}

// A ConfigChecker is a rewriter whose controller has a ConfigMap.
type ConfigChecker interface {
	// GuardKeys returns the keys of m that would keep clients out if m configured the
	// named dialect. It returns nil if the dialect is another rewriter's.
	GuardKeys(dialect string, m *ingress.ConfigMap) []string
}

// GuardKeys returns the keys of m that keep clients out and are not handled.
func (t *Table[S]) GuardKeys(m *ingress.ConfigMap, handled []string) (keys []string) {
	for _, v := range t.restrictions(m, handled) {
		if v.Class.Outcome() == class.Closed {
			keys = append(keys, v.Key)
		}
	}
	return keys
}

// Use makes Get, Apply and the policies use c's values where an Ingress has no valid
// one. The policies of annotations see them only if it is called before Open.
func (r *Reader[S]) Use(c *Config) { r.config = c }

// Inherit gives the Ingress that r has opened the guards and limits of the ConfigMap.
func (r *Reader[S]) Inherit() {
	c, t := r.config, r.Table
	if c == nil || len(c.guards)+len(c.handled)+len(c.snippets) == 0 {
		return
	}
	merged := maps.Clone(c.switches) // the options that can switch a guard off; annotations win
	maps.Copy(merged, r.ofIngress)
	for i, v := range slices.Concat(c.guards, c.handled) {
		if r.overrides(v.Name) || t.switchedOff(v.Name, merged) {
			continue
		}
		if p, ok := c.enforced[v.Key]; ok {
			r.Policies = append(slices.Clip(r.Policies), p)
			continue
		}
		row, n := new(Row[S]), len(r.Policies)
		if j, ok := t.byName[strings.TrimPrefix(v.Name, globalPrefix)]; ok { // global-auth-url has the row of auth-url
			row = &t.Rows[j]
		}
		// offer asks the proxy to enforce the key; its third argument says that v is from c.handled. The key is
		// settled if it is enforced, handled, or reported already. If offer has added a policy, that is r.Policies[n].
		if _, settled := r.offer(row, v, i >= len(c.guards), r.ofIngress); !settled {
			r.Fail(v.Class, t.codeOf(v.Class), v.Origin(), unsupportedSetting, v.Class.Effect(), r.EnforceOrHandle(v.Class, v.Origin(), ""))
		} else if row.On == ConfigMap && row.Class == class.Guard && len(r.Policies) > n && r.Policies[n].Enforcer != nil {
			c.enforced[v.Key] = r.Policies[n] // no annotation can change it, so later Ingresses reuse it
		}
	}
	for _, v := range c.snippets {
		if !r.overrides(v.Name) {
			r.suspect(v)
		}
	}
}

func (t *Table[S]) codeOf(c class.Class) ingress.Code {
	if c == class.Limit {
		return t.Codes.Unsupported
	}
	return t.Codes.Closed
}

// overrides reports whether a valid annotation of the Ingress replaces a key of the ConfigMap.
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

// Claim merges the problems with the ConfigMap's keys. If ten Ingresses have reported one bad key, one problem
// remains. Its source is the ConfigMap, and if it is an error, it lists the ten as Related. Claim looks at the
// problems from index first on. Successive calls must not overlap.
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
