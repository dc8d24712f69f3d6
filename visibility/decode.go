package visibility

// Which texts are a Config.

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/jsonread"
)

// ParseConfig reads a Config from JSON, which YAML is to be converted to. The
// top key tells which of three things it is:
//
//   - spec: an IstioOperator, with the configuration of the mesh in
//     spec.meshConfig;
//   - a field of serviceEntryVisibility, or what can only have been meant as one,
//     or none at all: serviceEntryVisibility itself;
//   - otherwise the configuration of a mesh, of which serviceEntryVisibility and
//     defaultServiceExportTo are read.
//
// A nil Config and no error means that visibility is not configured, because
// the text is null or the field is null or not there: use [Off], with what
// [ParseDefaultExportTo] reads of the same text.
//
// Names of fields are in camelCase or snake_case; matchLabels and
// matchExpressions have no snake_case, which Istio drops. Outside
// serviceEntryVisibility unknown fields are ignored, unless they are misspellings
// of those that are read, or stand in an object outside the one in which they
// would be, or in spec.values.meshConfig. Inside everything must be understood: a
// field that is misspelt, written twice or unknown, an unknown matcher, a level
// that is unknown or a number are errors, because Istio would drop some of them
// and then show what was to be hidden. A Kubernetes object other than an
// IstioOperator is an error. The error is [Errors], with every fault. Selectors
// are not judged here but by [Compile]. The cost is linear.
func ParseConfig(data []byte) (*Config, error) {
	d := decoder{}
	c := d.config(data)
	if err := d.errs.err(); err != nil {
		return nil, err
	}
	return c, nil
}

// ParseDefaultExportTo reads defaultServiceExportTo from the texts that
// [ParseConfig] reads, also where they do not configure visibility: it is what
// [Off] takes. nil and no error means that there is none, empty and not nil that
// it says nobody. The errors are those of ParseConfig.
func ParseDefaultExportTo(data []byte) ([]string, error) {
	d := decoder{}
	d.config(data)
	if err := d.errs.err(); err != nil {
		return nil, err
	}
	return d.exportTo, nil
}

// ParseConfigLenient reads a Config as istiod does, for showing what a running
// mesh does. Each of these is a warning:
//
//   - unknown fields and matchers are dropped;
//   - of a field or label that is written twice the last counts, and of a field
//     in both spellings the one in camelCase;
//   - a null in a list, or as the value of a label, is an empty item;
//   - a level may be a number, and one that is no level's is Public.
//
// Texts of other types, levels that are no words of Istio's and numbers that are
// not whole are still errors, and make istiod refuse the whole configuration.
// istiod also refuses it for fields that are not read here. What
// spec.values.meshConfig says about visibility is an error here, though Istio
// takes it.
func ParseConfigLenient(data []byte) (*Config, []Warning, error) {
	d := decoder{lenient: true}
	c := d.config(data)
	if err := d.errs.err(); err != nil {
		return nil, nil, err
	}
	return c, d.warnings, nil
}

// A decoder reads one Config and collects what is wrong with it.
type decoder struct {
	lenient  bool
	errs     Errors
	warnings []Warning
	exportTo []string // defaultServiceExportTo
}

// Names outside the message.
const (
	fieldMesh       = "meshConfig"
	fieldVisibility = "serviceEntryVisibility"
	fieldExportTo   = "defaultServiceExportTo"
)

// Names by which an object is told to be the message: its own fields, and those
// inside it, which one level too high are a mistake in it.
var messageNames = bothCases("defaultVisibility", "applyToSidecars", "policies",
	"policy", "visibility", "matchingRules", "namespaceSelector")

// meshNames are the names that are read in the configuration of a mesh.
var meshNames = bothCases(fieldVisibility, fieldExportTo)

func bothCases(names ...string) []string {
	var list []string
	for _, name := range names {
		list = append(list, name, protoName(name))
	}
	return list
}

func (d *decoder) config(data []byte) *Config {
	v, err := jsonread.Parse(string(data))
	if err != nil {
		d.errs.addf("", "the text is no JSON: byte %d: %w", min(err.Offset+1, len(data)), err)
		return nil
	}
	if isNull(v) {
		return nil
	}
	top := d.members("", v)
	if len(d.errs) > 0 {
		return nil
	}
	if kind, ok := d.find("", top, "kind"); ok && !isNull(kind) && kind.Raw != `"IstioOperator"` {
		d.errs.addf("kind", "the object has no configuration of a mesh: write that of an IstioOperator, or the text in data.mesh of the ConfigMap")
		return nil
	}
	if spec, ok := d.find("", top, "spec"); ok {
		return d.operator(top, d.members("spec", spec))
	}
	if isMessage(top) {
		return d.message("", v)
	}
	d.misplaced("", top, "spec", fieldMesh)
	return d.mesh("", top)
}

// operator reads an IstioOperator.
func (d *decoder) operator(top, spec []member) *Config {
	const path = "spec." + fieldMesh
	d.misplaced("", top, "spec", fieldMesh)
	d.misplaced("", top, path, fieldVisibility, fieldExportTo)
	d.misplaced("spec", spec, path, fieldVisibility, fieldExportTo)
	d.misspelt("spec", spec, bothCases(fieldMesh))
	d.helm(spec)
	mesh, _ := d.find("spec", spec, fieldMesh)
	return d.mesh(path, d.members(path, mesh))
}

// helm refuses what stands among the values of Helm, from where Istio takes the
// configuration of a mesh too.
func (d *decoder) helm(spec []member) {
	const path = "spec.values"
	mesh := d.inside(path, d.inside("spec", spec, "values"), fieldMesh)
	d.misspelt(join(path, fieldMesh), mesh, meshNames)
	for _, m := range mesh {
		if slices.Contains(meshNames, m.Name) && !isNull(m.Value) {
			d.errs.addf(join(path, fieldMesh+"."+m.Name), "the field is not read here: write it in spec.%s", fieldMesh)
		}
	}
}

// isMessage reports whether the fields are those of the message, rather than of
// the configuration of a mesh.
func isMessage(fields []member) bool {
	message := len(fields) == 0
	for _, m := range fields {
		if slices.Contains(meshNames, m.Name) {
			return false
		}
		_, near := nearest(m.Name, messageNames)
		message = message || near
	}
	return message
}

// mesh reads the configuration of a mesh.
func (d *decoder) mesh(path string, fields []member) *Config {
	d.misplaced(path, fields, join(path, fieldVisibility), "defaultVisibility", "applyToSidecars", "policies")
	d.misspelt(path, fields, meshNames)
	if list, ok := d.find(path, fields, fieldExportTo); ok && !isNull(list) {
		d.exportTo = d.namespaces(join(path, fieldExportTo), list)
	}
	v, ok := d.find(path, fields, fieldVisibility)
	if !ok || isNull(v) {
		return nil
	}
	c := d.message(join(path, fieldVisibility), v)
	c.DefaultExportTo = d.exportTo
	return c
}

// misspelt refuses fields that can only have been meant as one of names, of an
// object of which other fields are ignored.
func (d *decoder) misspelt(path string, fields []member, names []string) {
	for _, m := range fields {
		if name, near := nearest(m.Name, names); near && name != m.Name {
			d.unknown(path, m.Name, []string{name})
		}
	}
}

// misplaced refuses fields of such an object that are read in the object at the
// path to: they are likely not indented as they were meant to be.
func (d *decoder) misplaced(path string, fields []member, to string, names ...string) {
	for i := range fields {
		for _, name := range names {
			if fields[i].is(name) {
				d.unknown(path, fields[i].Name, []string{join(to, name)})
			}
		}
	}
}

// namespaces reads an exportTo.
func (d *decoder) namespaces(path string, v jsonread.Value) []string {
	errs := len(d.errs)
	list := d.strings(path, v)
	if d.lenient || len(d.errs) > errs {
		return list
	}
	for i, name := range list {
		checkExportTo(name, fmt.Sprintf("%s[%d]", path, i), &d.errs)
	}
	return list
}

// message reads serviceEntryVisibility itself.
func (d *decoder) message(path string, v jsonread.Value) *Config {
	c := new(Config)
	d.object(path, v, fields{
		{"defaultVisibility", func(at string, v jsonread.Value) { c.DefaultVisibility = d.level(at, v) }},
		{"applyToSidecars", func(at string, v jsonread.Value) { c.ApplyToSidecars = d.bool(at, v) }},
		{"policies", func(at string, v jsonread.Value) { c.Policies = readList(d, at, v, d.policy) }},
	})
	return c
}

func (d *decoder) policy(path string, v jsonread.Value) (p Policy) {
	d.object(path, v, fields{
		{"visibility", func(at string, v jsonread.Value) { p.Visibility = d.level(at, v) }},
		{"matchingRules", func(at string, v jsonread.Value) { p.MatchingRules = readList(d, at, v, d.rule) }},
	})
	return p
}

func (d *decoder) rule(path string, v jsonread.Value) (r MatchRule) {
	d.object(path, v, fields{
		{"namespaceSelector", func(at string, v jsonread.Value) { r.NamespaceSelector = d.selector(at, v) }},
	})
	return r
}

func (d *decoder) selector(path string, v jsonread.Value) *LabelSelector {
	s := new(LabelSelector)
	d.object(path, v, fields{
		{"matchLabels", func(at string, v jsonread.Value) { s.MatchLabels = d.labels(at, v) }},
		{"matchExpressions", func(at string, v jsonread.Value) { s.MatchExpressions = readList(d, at, v, d.requirement) }},
	})
	return s
}

func (d *decoder) requirement(path string, v jsonread.Value) (r Requirement) {
	d.object(path, v, fields{
		{"key", func(at string, v jsonread.Value) { r.Key = d.string(at, v) }},
		{"operator", func(at string, v jsonread.Value) { r.Operator = Operator(d.string(at, v)) }},
		{"values", func(at string, v jsonread.Value) { r.Values = d.strings(at, v) }},
	})
	return r
}

func (d *decoder) labels(path string, v jsonread.Value) map[string]string {
	list := d.members(path, v)
	last := make(map[string]int, len(list)) // member of each name
	for i, m := range list {
		last[m.Name] = i
	}
	labels := make(map[string]string, len(last))
	seen := make(map[string]bool, len(last))
	for i, m := range list {
		at := fmt.Sprintf("%s[%s]", path, quote(m.Name))
		if seen[m.Name] {
			d.twice(at, "label")
		}
		seen[m.Name] = true
		if i != last[m.Name] {
			continue
		}
		if isNull(m.Value) {
			if !d.lenient {
				d.mismatch(at, "text in quotes", m.Value)
				continue
			}
			d.warn(NullValue, at, "the value is null, which istiod takes for an empty one: write text in quotes")
		}
		labels[m.Name] = d.string(at, m.Value)
	}
	return labels
}

// level reads the text form of a Level. Istio takes numbers too, whole ones in
// any notation, and means Public by those that it does not know.
func (d *decoder) level(path string, v jsonread.Value) Level {
	if n, ok := wholeNumber(v); ok {
		known := 0 <= n && n < len(levelNames)
		switch {
		case d.lenient && known:
			d.warn(LevelIsNumber, path, fmt.Sprintf("the level is a number: write %s instead of %d", Level(n), n))
			return Level(n)
		case d.lenient:
			d.warn(UnknownLevel, path, fmt.Sprintf("there is no level %d, which istiod takes for PUBLIC: write %s", n, oneOf(levelNames[1:])))
			return Public
		case known:
			d.errs.addf(path, "a level is a word: write %s instead of %d", Level(n), n)
		default:
			d.errs.addf(path, "there is no level %d: write %s", n, oneOf(levelNames[1:]))
		}
		return Unspecified
	}
	if !d.is(path, v, jsonread.String, oneOf(levelNames[1:])) {
		return Unspecified
	}
	for i, name := range levelNames {
		if name == v.Text() {
			return Level(i)
		}
	}
	d.errs.add(path, unknownName(v.Text(), levelNames[1:]))
	return Unspecified
}

// wholeNumber reads a number that protobuf takes for one of an enum.
func wholeNumber(v jsonread.Value) (int, bool) {
	f, err := strconv.ParseFloat(v.Raw, 64)
	if err != nil || f != math.Trunc(f) || f < math.MinInt32 || f > math.MaxInt32 {
		return 0, false
	}
	return int(f), true
}

func (d *decoder) warn(code WarningCode, path, detail string) {
	d.warnings = append(d.warnings, Warning{code, path, detail})
}
