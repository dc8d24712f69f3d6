package visibility

// This file finds a Config in a JSON document and decodes it. As in Istio's
// protobuf schema, "the message" is the serviceEntryVisibility object itself.

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// ParseConfig parses a Config from JSON; for YAML, see [Config.UnmarshalYAML]. The data is
// UTF-8, or UTF-16 with a byte-order mark. The top-level keys determine the format:
//
//   - With spec, it is an IstioOperator, and spec.meshConfig is read.
//   - With meshConfig or pilot.meshConfig and no kind, it is the values of
//     Istio's Helm chart. As there, pilot.meshConfig is merged over meshConfig.
//     An umbrella chart has the same fields below istiod. Settings both there
//     and at the top are an error if they differ.
//   - With a field of serviceEntryVisibility, a near miss of one, or no keys,
//     it is serviceEntryVisibility itself.
//   - Otherwise it is a mesh configuration, and serviceEntryVisibility and
//     defaultServiceExportTo are read.
//
// It returns nil, nil if there is no serviceEntryVisibility. Such a mesh can still hide
// services with defaultServiceExportTo, so get that from [ParseDefaultExportTo] and pass it to [Off].
//
// Field names may be camelCase or snake_case, except for matchLabels and
// matchExpressions. Within serviceEntryVisibility, unknown or duplicate fields
// and unknown or numeric levels are errors, because dropping them could expose
// hidden services. Elsewhere unknown fields are ignored, but these mistakes are errors too:
//
//   - serviceEntryVisibility or defaultServiceExportTo is in its place, but a letter is wrong.
//   - One of the two stands beside the meshConfig that is read, or in spec.values.meshConfig.
//   - A field of serviceEntryVisibility stands directly in the mesh configuration.
//   - A setting that hides services is missing in its place, but stands below a neighbor such as
//     defaultConfig, has a dotted key such as "serviceEntryVisibility.defaultVisibility", or is called
//     defaultExportTo, which is only the name of the Go field.
//
// A null is an error if it leaves a policy without rules, or a selector empty, because that would match every
// namespace. It is also one for a policy's visibility, and for a namespaceSelector in a policy that hides services.
// A defaultServiceExportTo that is null restricts nothing. YAML libraries read an unquoted ~ as null,
// so read YAML with package rewriteyaml, which refuses that.
//
// Other Kubernetes objects are errors. So are Istio's ConfigMap without its kind, as
// a typed client returns it, and the data of one, if the text under mesh names a
// setting that is read here. Convert that text to JSON, and pass the result.
//
// The error is an [Errors]. Selectors are validated by [Compile]. Parsing takes
// linear time.
func ParseConfig(data []byte) (*Config, error) {
	d := decoder{}
	c := d.document(data)
	if err := d.errs.err(); err != nil {
		return nil, err
	}
	return c.config(), nil
}

// ParseDefaultExportTo returns defaultServiceExportTo, for [Off]. It accepts
// the same input and returns the same errors as [ParseConfig], whether or not
// visibility is configured. The result is nil if the field is absent, and
// non-nil but empty for an empty list; see [EmptyExportDefault].
func ParseDefaultExportTo(data []byte) ([]string, error) {
	d := decoder{}
	d.document(data)
	if err := d.errs.err(); err != nil {
		return nil, err
	}
	return d.exportTo, nil
}

// ParseConfigLenient parses a Config as istiod does, to show how a running mesh
// behaves. It returns a warning for each of these:
//
//   - Unknown fields and matchers are dropped.
//   - The last of duplicate fields or labels wins, and camelCase wins over
//     snake_case.
//   - A null list item, label value or condition is read as empty.
//   - A level may be a number, and an unknown number means Public.
//   - A setting is ignored if it is indented below a neighbor, has a dotted key, or is
//     called defaultExportTo. This warning, [LostRestriction], is also given if the setting
//     hides nothing, or stands in its right place too, although [ParseConfig] accepts that.
//
// Wrong types, unknown level names and fractional numbers are still errors, as
// in istiod, which also validates fields that are not read here. Visibility
// settings in spec.values are an error, although Istio accepts them. An empty
// defaultServiceExportTo is not read as istiod does either; see [EmptyExportDefault].
func ParseConfigLenient(data []byte) (*Config, []Warning, error) {
	d := decoder{lenient: true}
	c := d.document(data)
	if err := d.errs.err(); err != nil {
		return nil, nil, err
	}
	return c.config(), d.warnings, nil
}

// A decoder reads one Config and collects its errors and warnings. The path
// argument of its methods locates the value being read, as in Error.Path.
type decoder struct {
	lenient  bool // accept what istiod accepts, with a warning
	errs     Errors
	warnings []Warning
	exportTo []string // defaultServiceExportTo

	visited map[int]bool // by offset, the settings that have been read or reported
}

// A message is a serviceEntryVisibility as it was read. A field that is null counts as not named.
type message struct {
	Config
	namesDefault, namesSidecars, namesPolicies bool
}

// config returns nil for a nil m.
func (m *message) config() *Config {
	if m == nil {
		return nil
	}
	return &m.Config
}

// Fields of the objects that enclose the message.
const (
	fieldMesh       = "meshConfig"
	fieldVisibility = "serviceEntryVisibility"
	fieldExportTo   = "defaultServiceExportTo"
)

// messageNames are the fields that identify a top-level object as the message.
// They include fields of its nested objects, so that a wrongly nested message
// is reported instead of being ignored as an unrelated mesh configuration.
var messageNames = withProtoNames("defaultVisibility", "applyToSidecars", "policies",
	"policy", "visibility", "matchingRules", "namespaceSelector")

// meshNames are the fields of a mesh configuration that this package reads.
var meshNames = withProtoNames(fieldVisibility, fieldExportTo)

// ownNames are the fields of all objects that this package reads.
var ownNames = slices.Concat(messageNames, meshNames,
	withProtoNames(fieldMesh, "defaultExportTo", "matchLabels", "matchExpressions", "key", "operator", "values"))

// withProtoNames returns each name in camelCase and in its protobuf spelling.
func withProtoNames(names ...string) []string {
	var list []string
	for _, name := range names {
		list = append(list, name, protoName(name))
	}
	return list
}

// document reads any of the formats that ParseConfig accepts. It returns nil if
// visibility is not configured.
func (d *decoder) document(data []byte) *message {
	text := jsonread.FileText(data)
	v, err := jsonread.Parse(text)
	if err != nil {
		advice := ""
		if looksLikeYAML(text) {
			advice = ": if this is YAML, convert it to JSON first, or read it into a Config with rewriteyaml.Unmarshal"
		}
		d.errs.addf("", "invalid JSON: byte %d: %w%s", min(err.Offset+1, len(text)), err, advice)
		return nil
	}
	if isNull(v) {
		return nil
	}
	d.visited = map[int]bool{}
	m := d.topLevel(v)
	if len(d.errs) == 0 {
		d.reportUnread("", v, m, maxUnreadDepth)
	}
	return m
}

// topLevel finds out which format a document has, and reads it.
func (d *decoder) topLevel(v jsonread.Value) *message {
	top := d.members("", v)
	if len(d.errs) > 0 {
		return nil
	}
	kind, hasKind := d.find("", top, "kind")
	if hasKind && !isNull(kind) && kind.Raw != `"IstioOperator"` {
		d.errs.addf("kind", "the object has no mesh configuration: write an IstioOperator, or the content of the ConfigMap's data.mesh")
		return nil
	}
	if spec, ok := d.find("", top, "spec"); ok {
		return d.istioOperator(top, d.members("spec", spec))
	}
	var c *message
	switch {
	case !hasKind && isValues(top):
		c = d.values(top)
	case isMessage(top):
		return d.message("", v)
	default:
		d.checkMisspelled("", top, withProtoNames(fieldMesh))
		d.checkMisplaced("", top, "spec", fieldMesh)
		c = d.mesh("", top)
	}
	if c == nil && d.exportTo == nil {
		d.rejectConfigMaps(top)
		d.rejectOtherSections("", top, maxSectionDepth)
	}
	return c
}

// looksLikeYAML reports whether text, which is not valid JSON, has a key but does
// not begin like a JSON object, with a brace and a double quote.
func looksLikeYAML(text string) bool {
	rest, brace := strings.CutPrefix(strings.TrimSpace(text), "{")
	return strings.Contains(rest, ":") && !(brace && strings.HasPrefix(strings.TrimSpace(rest), `"`))
}

// istioOperator reads an IstioOperator.
func (d *decoder) istioOperator(top, spec []member) *message {
	const path = "spec." + fieldMesh
	d.checkMisplaced("", top, "spec", fieldMesh)
	d.checkMisplaced("", top, path, fieldVisibility, fieldExportTo)
	d.checkMisplaced("spec", spec, path, fieldVisibility, fieldExportTo)
	d.checkMisspelled("spec", spec, withProtoNames(fieldMesh))
	d.rejectHelmValues(spec)
	mesh, _ := d.find("spec", spec, fieldMesh)
	return d.mesh(path, d.members(path, mesh))
}

// isMessage reports whether an object with these fields is the message rather
// than a mesh configuration.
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

// mesh reads a mesh configuration.
func (d *decoder) mesh(path string, fields []member) *message {
	d.checkMisplaced(path, fields, joinPath(path, fieldVisibility), "defaultVisibility", "applyToSidecars", "policies")
	d.checkMisspelled(path, fields, meshNames)
	for _, m := range fields {
		if slices.Contains(meshNames, m.Name) {
			d.visit(m.Value)
		}
	}
	if list, ok := d.find(path, fields, fieldExportTo); ok && !isNull(list) {
		d.exportTo = d.exportToList(joinPath(path, fieldExportTo), list)
	}
	v, ok := d.find(path, fields, fieldVisibility)
	if !ok || isNull(v) {
		return nil
	}
	c := d.message(joinPath(path, fieldVisibility), v)
	c.DefaultExportTo = d.exportTo
	return c
}

// checkMisspelled reports fields that are near misses of names. It is for
// objects whose unknown fields are otherwise ignored.
func (d *decoder) checkMisspelled(path string, fields []member, names []string) {
	for _, m := range fields {
		if name, near := nearest(m.Name, names); near && name != m.Name {
			d.reportUnknown(path, m, "write "+name)
		}
	}
}

// checkMisplaced reports fields with one of the given names, which belong in
// the object at wantPath. The usual cause is wrong indentation in YAML.
func (d *decoder) checkMisplaced(path string, fields []member, wantPath string, names ...string) {
	for i := range fields {
		for _, name := range names {
			if fields[i].hasName(name) {
				d.reportUnknown(path, fields[i], adviseMoving(wantPath))
			}
		}
	}
}

// What to write in place of a null item of each list. Leaving the item out could reveal services.
const (
	wantExportTo    = `"~" in quotes for nobody, or the name of a namespace`
	wantPolicy      = "a policy with its visibility and matchingRules"
	wantRule        = "a rule with a namespaceSelector, since a policy without rules matches every namespace"
	wantRequirement = "a key and an operator, since an empty selector matches every namespace"
	wantValue       = "the label's value in quotes"
)

// exportToList reads a list in the syntax of exportTo.
func (d *decoder) exportToList(path string, v jsonread.Value) []string {
	errs := len(d.errs)
	list := d.strings(path, v, wantExportTo)
	if d.lenient || len(d.errs) > errs {
		return list
	}
	for i, name := range list {
		checkExportTo(name, fmt.Sprintf("%s[%d]", path, i), &d.errs)
	}
	return list
}

// message reads serviceEntryVisibility itself.
func (d *decoder) message(path string, v jsonread.Value) *message {
	c := new(message)
	d.visit(v)
	d.object(path, v, fields{
		{"defaultVisibility", func(at string, v jsonread.Value) { c.DefaultVisibility, c.namesDefault = d.level(at, v), true }},
		{"applyToSidecars", func(at string, v jsonread.Value) { c.ApplyToSidecars, c.namesSidecars = d.bool(at, v), true }},
		{"policies", func(at string, v jsonread.Value) {
			c.Policies, c.namesPolicies = readList(d, at, v, wantPolicy, d.policy), true
		}},
	})
	return c
}

// What to write in place of a null that would reveal services.
const (
	wantLevel     = "NONE, NAMESPACE or PUBLIC, since a policy without a visibility is PUBLIC"
	wantRules     = "a condition, as in [{namespaceSelector: {matchLabels: {team: a}}}], since a policy without one matches every namespace"
	wantCondition = "a condition on a label, since a selector without one matches every namespace"
)

func (d *decoder) policy(path string, v jsonread.Value) (p Policy) {
	var rules jsonread.Value
	var rulesAt string
	d.object(path, v, fields{
		{"visibility", func(at string, v jsonread.Value) { p.Visibility = d.level(at, v) }},
		{"matchingRules", func(at string, v jsonread.Value) {
			p.MatchingRules, rules, rulesAt = readList(d, at, v, wantRule, d.rule), v, at
		}},
	})
	d.checkNotNull(path, v, wantLevel, "visibility")
	if len(p.MatchingRules) == 0 {
		d.checkNotNull(path, v, wantRules, "matchingRules")
	} else if p.Visibility == None || p.Visibility == Namespace {
		for i, rule := range rules.Items() {
			d.checkNotNull(fmt.Sprintf("%s[%d]", rulesAt, i), rule, "a selector, as in {matchLabels: {team: a}}, since the policy hides nothing otherwise", "namespaceSelector")
		}
	}
	return p
}

// checkNotNull reports the named fields of the object v that are null, as after a key in YAML has lost its value.
func (d *decoder) checkNotNull(path string, v jsonread.Value, want string, names ...string) {
	for _, m := range v.Members() {
		if isNull(m.Value) && slices.ContainsFunc(names, (*member)(&m).hasName) {
			d.reportNull(joinPath(path, m.Name), "value", want)
		}
	}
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
		{"matchExpressions", func(at string, v jsonread.Value) {
			s.MatchExpressions = readList(d, at, v, wantRequirement, d.requirement)
		}},
	})
	if len(s.MatchLabels)+len(s.MatchExpressions) == 0 {
		d.checkNotNull(path, v, wantCondition, "matchLabels", "matchExpressions")
	}
	return s
}

func (d *decoder) requirement(path string, v jsonread.Value) (r Requirement) {
	d.object(path, v, fields{
		{"key", func(at string, v jsonread.Value) { r.Key = d.string(at, v) }},
		{"operator", func(at string, v jsonread.Value) { r.Operator = Operator(d.string(at, v)) }},
		{"values", func(at string, v jsonread.Value) { r.Values = d.strings(at, v, wantValue) }},
	})
	return r
}

func (d *decoder) labels(path string, v jsonread.Value) map[string]string {
	if v.Kind() == jsonread.List {
		d.reportWrongType(path, `an object with each label's name as a key, such as {"team": "a"}`, v)
		return nil
	}
	list := d.members(path, v)
	last := make(map[string]int, len(list)) // index of the last member with each name
	for i, m := range list {
		last[m.Name] = i
	}
	labels := make(map[string]string, len(last))
	seen := make(map[string]bool, len(last))
	for i, m := range list {
		at := fmt.Sprintf("%s[%s]", path, quote(m.Name))
		if seen[m.Name] {
			d.reportDuplicate(at, "label")
		}
		seen[m.Name] = true
		if i != last[m.Name] {
			continue
		}
		if isNull(m.Value) {
			if !d.lenient {
				d.reportWrongType(at, "text in quotes", m.Value)
				continue
			}
			d.warn(NullValue, at, "the value is null, which istiod reads as empty: write text in quotes")
		}
		labels[m.Name] = d.string(at, m.Value)
	}
	return labels
}

// level reads a Level by name. In lenient mode it also accepts an enum number,
// and reads an unknown number as Public, as istiod does.
func (d *decoder) level(path string, v jsonread.Value) Level {
	if n, ok := enumNumber(v); ok {
		known := 0 <= n && n < len(levelNames)
		remedy := fmt.Sprintf("write %s instead of %d", Level(n), n)
		if n == int(Unspecified) {
			remedy = "0 means PUBLIC, so write " + oneOf(levelNames[1:])
		}
		switch {
		case d.lenient && known:
			d.warn(LevelIsNumber, path, "the level is a number: "+remedy)
			return Level(n)
		case d.lenient:
			d.warn(UnknownLevel, path, fmt.Sprintf("unknown level %d, which istiod reads as PUBLIC: write %s", n, oneOf(levelNames[1:])))
			return Public
		case known:
			d.errs.addf(path, "a level must be a name: %s", remedy)
		default:
			d.errs.addf(path, "unknown level %d: write %s", n, oneOf(levelNames[1:]))
		}
		return Unspecified
	}
	if !d.expect(path, v, jsonread.String, oneOf(levelNames[1:])) {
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

// enumNumber returns v as a protobuf enum number, which is a 32-bit integer in
// any notation, such as 2, 2.0 or 2e0.
func enumNumber(v jsonread.Value) (int, bool) {
	f, err := strconv.ParseFloat(v.Raw, 64)
	if err != nil || f != math.Trunc(f) || f < math.MinInt32 || f > math.MaxInt32 {
		return 0, false
	}
	return int(f), true
}

func (d *decoder) warn(code WarningCode, path, detail string) {
	d.warnings = append(d.warnings, Warning{code, path, detail})
}
