package rewriteyaml

// The keys of a struct, by the rules that yaml.Marshal documents, and which types are this module's.

import (
	"cmp"
	"path"
	"reflect"
	"slices"
	"strings"
)

// A layout has the fields of a struct, including those of its inline structs.
type layout struct {
	fields          []field
	inlineMap       reflect.Type    // takes all other keys; may be nil
	hasInlineMethod bool            // an inline struct reads the whole mapping with UnmarshalYAML(*yaml.Node)
	foreignInline   []foreignMethod // would do so under another YAML library
}

type field struct {
	key    string
	t      reflect.Type
	name   string // with its package and struct, such as split.Backend.Weight
	isOurs bool
}

func (c *checker) layoutOf(t reflect.Type) *layout {
	l := c.layouts[t]
	if l != nil {
		return l
	}
	l = new(layout)
	c.layouts[t] = l
	for f := range t.Fields() {
		tag := f.Tag.Get("yaml")
		if !strings.Contains(string(f.Tag), ":") { // package yaml also takes a tag without its name
			tag = string(f.Tag)
		}
		key, flags, _ := strings.Cut(tag, ",")
		isInline, inner := slices.Contains(strings.Split(flags, ","), "inline"), withoutPointers(f.Type)
		switch {
		case tag == "-", !f.IsExported() && !(f.Anonymous && isInline):
		case !isInline:
			isCallers := f.Name == "Value" && strings.HasPrefix(t.Name(), "Route[") // its type is a parameter
			name := strings.TrimPrefix(t.PkgPath(), modulePath+"/") + "." + t.Name() + "." + f.Name
			l.fields = append(l.fields, field{cmp.Or(key, strings.ToLower(f.Name)), f.Type, name, isOurs(t) && !isCallers})
		case inner.Kind() == reflect.Map:
			l.inlineMap = inner
		case has(inner, nodeMethodType):
			l.hasInlineMethod = true
		case isNodeType(inner): // its fields are no keys
		case inner.Kind() == reflect.Struct: // package yaml ignores an inline map at that depth
			l.fields = append(l.fields, c.layoutOf(inner).fields...)
			l.hasInlineMethod = l.hasInlineMethod || c.layoutOf(inner).hasInlineMethod
			l.foreignInline = append(l.foreignInline, c.foreignMethods(inner)...)
		}
	}
	return l
}

// find returns the field that a key names, or nil. Another letter case has to fit a single field. If an inline map
// would take such a key, it does so unless the field is ours, whose loss could widen a route.
func (l *layout) find(key string, keepsCase bool) *field {
	var found *field
	similar := 0
	for i := range l.fields {
		switch f := &l.fields[i]; {
		case f.key == key:
			return f
		case strings.EqualFold(f.key, key) && (l.inlineMap == nil || f.isOurs):
			found = f
			similar++
		}
	}
	if keepsCase || similar > 1 {
		return nil
	}
	return found
}

func (l *layout) keys() []string {
	keys := make([]string, len(l.fields))
	for i, f := range l.fields {
		keys[i] = f.key
	}
	return keys
}

// modulePath is found at run time, so that it is right in a fork too.
var modulePath = path.Dir(path.Dir(reflect.TypeFor[field]().PkgPath()))

// isOurs reports whether one of the library's packages declares t.
func isOurs(t reflect.Type) bool {
	inModule, ok := strings.CutPrefix(t.PkgPath(), modulePath+"/")
	if !ok || strings.HasSuffix(inModule, "_test") {
		return false
	}
	top, _, _ := strings.Cut(inModule, "/")
	return top == "rewrite" || top == "route" || top == "annotation" || top == "split" || top == "visibility"
}

func isOurStruct(t reflect.Type) bool {
	t = withoutPointers(t)
	return t.Kind() == reflect.Struct && isOurs(t)
}

// isNodeType reports whether t has all the fields of a yaml.Node, as the Nodes of that package's relatives do.
func isNodeType(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || t.NumField() < nodeType.NumField() {
		return false
	}
	for wanted := range nodeType.Fields() {
		f, _ := t.FieldByName(wanted.Name)
		if len(f.Index) != 1 { // it is missing, or belongs to an embedded Node
			return false
		}
	}
	return true
}
