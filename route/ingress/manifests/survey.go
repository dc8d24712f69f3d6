package manifests

// With Set.Survey, a Set reads a source repository without rendering it, so some of its problems are not real.
// This file tells those from real mistakes. For example, an Ingress with host: ${DOMAIN} has an invalid host only
// until Flux fills in the placeholder.
//
// While the files are read, Set.examine records each unrendered source as a "gap": a problem that says how to
// render it, here with flux envsubst. Later Set.Attribute replaces the problem about the host with that gap.
// A mistake that rendering cannot mend has to stay.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// A surveyState is what a Set remembers if its field Survey is set.
type surveyState struct {
	keeper // holds the record that the readdress tool reads

	byFile         map[string][]*surveyed // including rejected objects, in order
	gaps           map[Position]*gap      // the gaps that are in Set.Problems
	names          map[[2]string]*gap     // by kind and name, the objects that exist in some namespace; see addName
	kustomized     map[[2]string]*gap     // by kind and name, the objects that a kustomization may rename
	installsCharts bool                   // the cluster gets objects that are in no file
}

// keeper has this name so that embedding it exports no field.
type keeper = survey.Keeper[Object]

func (s *surveyState) forTool() *survey.Record[Object] { return survey.Of(&s.keeper) }

// A gap is a chart, a kustomization or a file that the Set does not have in its final form.
type gap struct {
	Problem
	sketches []sketch // what a text search has found in the documents that were not read
	inValues bool     // the objects were read, but some of their values are placeholders
}

func newGap(at Position, detail string) *gap {
	return &gap{Problem: Problem{at, ingress.Problem{Severity: ingress.Note, Code: CodeUnrendered, Detail: detail}}}
}

// skip adds documents that are not read. The gap becomes a warning if one of them may affect routes.
func (g *gap) skip(list []sketch) {
	g.sketches = append(g.sketches, list...)
	if anyMatters(list) {
		g.Severity = ingress.Warning
	}
}

func (s *Set) addGap(g *gap) {
	put(&s.gaps, g.Position, g)
	s.Problems = append(s.Problems, g.Problem)
	for _, k := range g.sketches {
		s.addName(k.kind, k.name, g)
	}
}

// addName records that an object exists in some namespace, so that gapHiding can explain why a reference misses
// it. Ingresses are left out, because nothing refers to one by name. The first gap for a key of s.names stays:
//
//	{"Service", "api"}: nil  api is read as it is
//	{"Service", "api"}: g    api is in the unrendered source g, or g may move it
//	{"Service", ""}: g       g has a Service whose name is not known
func (s *surveyState) addName(kind, name string, g *gap) {
	for _, name := range controllers.Spellings(kind, name) {
		if key := [2]string{kind, name}; s.names[key] == nil && kind != "Ingress" {
			put(&s.names, key, g)
		}
	}
}

func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = make(map[K]V)
	}
	(*m)[key] = value
}

// A surveyed is an object with what may still change it.
type surveyed struct {
	*Object
	document         survey.Document[Object]
	start            Position
	changedBy        *gap         // of a kustomization that may rename, patch or leave out the object
	placeholderGap   *gap         // made for the file's first placeholder, if that is in or before this object
	placeholderLines map[int]bool // only those of this object
}

// matters reports whether o may be, or be a stray part of, an object that is read.
func (o *surveyed) matters() bool {
	return isKnown(o.Ref) || o.Ref.Kind == "" && (o.JSON == nil || sketchOne(string(o.JSON)).matters)
}

// isData reports whether o only happens to have a field named kind, or is no object at all.
func (o *surveyed) isData() bool {
	lacksAPI := o.apiVersion == "" || !kindName.MatchString(o.Ref.Kind)
	return lacksAPI && o.Ref.Name == "" && !o.matters() && o.root().Get("spec") == nil
}

// examine records an object and its placeholders. It reports false if the object is encrypted.
func (s *Set) examine(object *Object) bool {
	root := object.root()
	o := &surveyed{Object: object, start: object.Position()}
	o.document = survey.Document[Object]{Object: object, Moved: root.Get("metadata", "namespace") == nil}
	s.forTool().Add(&o.document, o.file, document.Position(o.start))
	if k, encrypted := o.sketchEncrypted(); encrypted {
		g := newGap(o.start, "the object is encrypted and is not read: check the output of sops --decrypt "+shellWord(o.start.File))
		k.findings = findings{} // any host may be behind the ciphertext
		g.skip([]sketch{k})
		s.addGap(g)
		return false
	}
	// A file gets only one gap for all its placeholders, so o takes over that of the object before it.
	earlier := s.byFile[o.start.File]
	if len(earlier) > 0 {
		o.placeholderGap = earlier[len(earlier)-1].placeholderGap
	}
	put(&s.byFile, o.start.File, append(earlier, o))
	s.installsCharts = s.installsCharts || slices.Contains(chartKinds, o.Ref.Kind)
	// Look for placeholders only in what routes depend on: known kinds, and of ConfigMaps those of controllers.
	if !isKnown(o.Ref) || o.Ref.Kind == "ConfigMap" && o.configures(nil) == "" {
		return true
	}
	if o.err != nil && o.file.IsTemplate(document.Position(o.err.Position)) { // a template action has made o invalid
		s.addPlaceholder(o, o.err.Position, "{{")
	}
	if o.mayHavePlaceholders() {
		s.findPlaceholders(o, "", root)
	}
	if o.placeholderLines != nil {
		s.addName(o.Ref.Kind, o.Ref.Name, o.placeholderGap)
	}
	s.addName(o.Ref.Kind, o.Ref.Name, nil) // no effect if the name has a gap already
	return true
}

func (o *Object) mayHavePlaceholders() bool {
	return bytes.Contains(o.JSON, []byte("${")) || bytes.Contains(o.JSON, []byte("{{"))
}

// placeholder matches an action of a Helm template, or a variable, even an escaped one such as $${DOMAIN}.
// In ${domain:=default}, the first group is the name domain, and the second is the rest, :=default.
var placeholder = regexp.MustCompile(`\{\{-?\s*(?:[.$]|include|tpl|template)|\$+\{([A-Za-z_]\w*)([^{}]{0,64})\}`)

// nameFields are the fields in which even a lower-case ${name} is taken for a variable of Flux. Elsewhere it
// may be a variable of nginx or the group of a regular expression.
var nameFields = strings.Fields("fqdn host hostname hostnames hosts ingressClassName name namespace number path port secretName sectionName sourceRange weight")

// findPlaceholders searches n, which is the value of key. It skips the annotations of other tools.
func (s *Set) findPlaceholders(o *surveyed, key string, n *document.Node) {
	if strings.Contains(key, "/") && !isControllerAnnotation(key) {
		return
	}
	for _, m := range placeholder.FindAllStringSubmatchIndex(n.Text(), -1) {
		text, name := n.Text()[m[0]:m[1]], n.Text()[max(m[2], 0):max(m[3], 0)]
		// m[2]:m[3] is the first group and m[4]:m[5] the second. These count, unless they are escaped: a Helm action
		// (name is empty), ${DOMAIN}, ${domain:=default}, and any variable in a field for names or address ranges.
		counts := name == strings.ToUpper(name) || m[5] > m[4] || slices.Contains(nameFields, key) || strings.HasSuffix(key, "-range")
		if counts && !strings.HasPrefix(text, "$$") {
			s.addPlaceholder(o, Position(o.file.PositionIn(n, m[0])), text)
		}
	}
	for item := range n.Items() {
		s.findPlaceholders(o, key, item)
	}
	for name, value := range n.Members() {
		s.findPlaceholders(o, name.Text(), value)
	}
}

func (s *Set) addPlaceholder(o *surveyed, at Position, text string) {
	put(&o.placeholderLines, at.Line, true)
	if o.placeholderGap != nil {
		return
	}
	o.placeholderGap = newGap(at, "the file is a Helm template, so its values are not final: check the output of helm template")
	o.placeholderGap.inValues = true
	if text[0] == '$' {
		o.placeholderGap.Detail = fmt.Sprintf("variables such as %.80s are not substituted: set them, and check the output of flux envsubst", text)
		if at.File != "-" {
			o.placeholderGap.Detail += " < " + shellWord(at.File)
		}
	}
	s.addGap(o.placeholderGap)
}

// objectAt returns the object around a position, or nil.
func (s *surveyState) objectAt(at Position) *surveyed {
	list := s.byFile[at.File]
	if i := sort.Search(len(list), func(i int) bool { return list[i].start.Compare(at) > 0 }); i > 0 {
		return list[i-1]
	}
	return nil
}

// Attribute returns what to tell a person in place of p, which is a problem of the Set or of its translation. If
// p may be gone once the sources are rendered, that is the problem that says how to render them, as a warning at
// least. A Service that a chart may provide is only worth a note, as is a Namespace whose name may not be final.
// Otherwise, and always without Survey, it returns p.
func (s *Set) Attribute(p Problem) Problem {
	o := s.objectAt(p.Position)
	if o == nil || p.Severity == ingress.Note || p.Code == CodeUnrendered {
		return p
	}
	switch g := cmp.Or(s.gapBehind(o, p), s.kustomizationBehind(o, p)); {
	case o.Ref.Kind == "Namespace" && (o.changedBy != nil || g != nil): // its name is not final
		p.Severity = ingress.Note
	case g != nil:
		p = g.Problem
		p.Severity = min(p.Severity, ingress.Warning) // a lower value is more severe
	case p.Code == ingress.CodeUnknownService && (s.installsCharts || s.names[[2]string{"Service"}] != nil):
		// The missing Service may come from a chart, or be an unrendered one whose name is not known.
		p.Severity, p.Status = ingress.Note, 0
		p.Detail = fmt.Sprintf("there is no Service %s in namespace %s among these files, but one of their charts may provide it", p.Missing.Name, p.Missing.Namespace)
	}
	return p
}

// gapBehind returns the gap from which a problem of o may follow, or nil. The first line of the first case is the
// usual one. Each of the others is a separate way in which rendering can mend a problem.
func (s *Set) gapBehind(o *surveyed, p Problem) *gap {
	refusal, _ := errors.AsType[*gateway.ParentError](p.Err)
	switch {
	case o.placeholderLines[p.Position.Line] && isAboutValue(p), // the faulty value has a placeholder, as host: ${DOMAIN}
		o.placeholderLines != nil && (o.JSON == nil || p.Code == ingress.CodeDropped || quotesPlaceholder(p)), // a placeholder has made o or a reference unusable
		p.Code == ingress.CodeUnmatched && o.placeholderLines[o.Locate("spec.ingressClassName").Line]:         // the class has a placeholder
		return o.placeholderGap
	case refusal != nil && refusal.Accepted.Reason == "NoMatchingListenerHostname":
		// The hostname of the route, or else that of the Gateway's listener, may be a placeholder.
		if o.placeholderLines != nil {
			return o.placeholderGap
		}
		if g := s.gapHiding("Gateway", p.Related[0].Name); g != nil && g.inValues {
			return g
		}
	case p.Missing.Name != "" && p.Missing.Kind != "ConfigMap" && p.Missing.Kind != "Secret":
		return s.gapHiding(p.Missing.Kind, p.Missing.Name) // the missing object may be in an unrendered source
	}
	return nil
}

// kustomizationBehind returns the gap of a kustomization that may change one of the objects which p involves,
// if p is about a duplicate, a host, a port or a missing object. Otherwise it returns nil.
func (s *Set) kustomizationBehind(o *surveyed, p Problem) *gap {
	var other *surveyed // what o is compared with, or refers to
	backend, isOfBackend := errors.AsType[*cause.Backend](p.Err)
	switch {
	case p.Code == CodeDuplicate:
		other = s.objectAt(s.byRef[identity(o.Ref)].Position())
	case isOfBackend && backend.Lacking != nil:
		other = s.used(ingress.Source{Kind: "Service", Namespace: backend.Lacking.Namespace, Name: backend.Lacking.Name})
	case len(p.Related) > 0:
		other = s.used(p.Related[0])
	}
	var ofOther *gap
	if other != nil {
		ofOther = other.changedBy
	}
	// Objects that the same kustomization changes stay together, so they really are in each other's way.
	isBetweenTwo := p.Code == CodeDuplicate || traits.Has(p.Code, traits.Rivalry) || errors.Is(p.Err, cause.ErrSameService)
	if isBetweenTwo && o.changedBy != ofOther || mayBeFilledIn(p) {
		return cmp.Or(o.changedBy, ofOther)
	}
	return nil
}

// used returns the object that the Set has under the name of a source, or nil.
func (s *Set) used(source ingress.Source) *surveyed {
	o := s.byRef[ingress.ObjectRef{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name}]
	if o == nil {
		return nil
	}
	return s.objectAt(o.Position())
}

// isAboutValue reports whether another value could mend p. If p has a Remedy, the setting needs an option of
// the program, and does so with any value, unless p is about a mistake or about one directive of a snippet.
func isAboutValue(p Problem) bool {
	return p.Remedy == nil || p.Nature == ingress.Mistake || traits.Has(p.Code, traits.Directive)
}

// quotesPlaceholder reports whether p is about a reference that has a placeholder.
func quotesPlaceholder(p Problem) bool {
	backend, ok := errors.AsType[*cause.Backend](p.Err)
	return ok && placeholder.MatchString(backend.Quoted) || placeholder.MatchString(p.Missing.Namespace+" "+p.Missing.Name)
}

// mayBeFilledIn reports whether p is about a host or a reference. A base often leaves those to its
// overlays, and a reference depends on the final names and namespaces.
func mayBeFilledIn(p Problem) bool {
	isOfHost := p.Code == ingress.CodeBadEntry && p.Origin.Key == "host" || errors.Is(p.Err, cause.ErrHost)
	isOfReference := p.Missing.Name != "" || p.Code == gateway.CodeGrant || p.Code == contour.CodeOrphan
	return isOfHost || isOfReference || traits.Has(p.Code, traits.Overlaid)
}

// gapHiding returns the gap that may explain why a reference to kind and name finds no object, or nil.
func (s *surveyState) gapHiding(kind, name string) *gap {
	for candidate := range controllers.NamesOfMissing(kind, name) {
		if g, exists := s.names[[2]string{kind, candidate}]; exists { // it exists, perhaps in another namespace or in an unread file
			return g
		}
	}
	name = name[:min(len(name), 253)] // no object has a longer one
	for start := range len(name) {
		for end := start + 1; end <= len(name) && s.kustomized != nil; end++ {
			if g := s.kustomized[[2]string{kind, name[start:end]}]; g != nil { // a prefix or a suffix may make up the rest
				return g
			}
		}
	}
	if kind == "Service" { // Attribute handles a Service of unknown name
		return nil
	}
	return s.names[[2]string{kind}] // an unread object of this kind whose name is not known
}
