package unread

// This file takes an object apart into "leaves", its single values, so that two versions can be compared value
// by value. The entry point is Index.leavesOf. It drops defaults and harmless values, which change no request,
// and most "exact" values, whose whole effect the compiled routes show. A leaf has three forms of its path:
//
//	path       spec.ports[1].targetPort       for messages
//	unindexed  spec.ports.targetPort          for the tables of fields.go
//	key        spec.ports 80 true.targetPort  to find the same leaf in the other version; true stands for TCP
//
// A key should survive a harmless edit, such as reordering the ports, but two leaves that mean different
// things and are compared in one list must never share a key.

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"

	"github.com/readdress/readdress/route/ingress/gateway"
)

// A leaf is an annotation, or a field that has no parts.
type leaf struct {
	path      string
	unindexed string
	key       string
	value     string
	why       string    // see Field.WhyRenamed
	exact     bool      // the compiled routes show its whole effect
	port      int       // the number of the Service's port that the leaf describes, or 0
	names     []*object // the objects to which the value may refer
}

// leavesOf returns the leaves of o. If a rule such as "spec.rules[2]" is given, it leaves out the other rules.
func (x *Index) leavesOf(o *object, rule string) []leaf {
	byRule := x.leavesByRule(o)
	if rule != "" {
		return slices.Concat(byRule[""], byRule[rule])
	}
	var all []leaf
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		all = append(all, byRule[rule]...)
	}
	return all
}

func (x *Index) leavesByRule(o *object) map[string][]leaf {
	if o.leaves == nil {
		s := splitter{Index: x, object: o}
		s.split()
	}
	return o.leaves
}

// A splitter fills in the leaves of an object. s.leaves and s.configures are the object's, s.classless is the Index's.
type splitter struct {
	*Index
	*object
}

// split fills in s.leaves. Some leaves have no value: such a leaf records only that a fact holds.
func (s *splitter) split() {
	s.leaves = make(map[string][]leaf)
	// First the annotations, each with the objects that it may name, and the labels of proxies. addClass handles
	// the class annotation of an Ingress.
	for _, key := range slices.Sorted(maps.Keys(s.Annotations)) {
		if value := s.Annotations[key]; !s.isHarmless(s.object, key) && (key != classAnnotation || s.Ref.Kind != "Ingress") {
			names := append(s.objectsInText(s.Ref.Namespace, value, ""), s.servicesIn(s.Ref.Namespace, value)...)
			s.keep(leaf{path: key, key: key, value: normal(value), exact: s.isExactAnnotation(s.object, key), names: names})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.Labels)) {
		if domain, _, ok := strings.Cut(key, "/"); ok && matches(proxyGroups, domain) {
			s.keep(leaf{path: "label " + key, key: "label " + key, value: s.Labels[key]})
		}
	}
	// Then the special cases, which also edit the decoded tree so that equivalent spellings give equal leaves.
	root, _ := treeOf(s.JSON).(map[string]any)
	spec, _ := root["spec"].(map[string]any)
	switch s.Ref.Kind {
	case "Ingress":
		s.addClass(spec)
	case "HTTPRoute":
		s.addRoute()
	case "Service":
		s.prepareService(spec)
	case "Secret":
		prepareSecret(root)
	}
	if s.configures != "" { // it is the ConfigMap of a controller, whose flag names it, so a renaming matters
		s.keep(leaf{path: "metadata.name", key: "name"})
	}
	// If a controller is installed several times, Helm's labels decide which ConfigMap belongs to which class.
	if s.isInstalledTwice && (s.Ref.Kind == "IngressClass" || s.configures != "" || s.isFurtherConfigMap) {
		release := []string{
			s.Labels[controllers.NameLabel], s.Labels[controllers.InstanceLabel], s.Annotations[controllers.ReleaseNamespaceAnnotation],
		}
		s.keep(leaf{path: "the labels of its release", key: "release", value: strings.Join(release, " ")})
	}
	if s.Ref.Group == "traefik.containo.us" { // only Traefik 2 reads this API group
		s.keep(leaf{path: "apiVersion", key: "group"})
	}
	s.value(leaf{}, root) // last, all ordinary fields
}

// normal drops the white space around each line, and empty lines.
func normal(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}

// keep stores a leaf under its item of spec.rules, or under "" if it is in none. It drops an exact leaf, unless
// the leaf names other objects, gives the order of filters, or is in a Middleware or TraefikService
// (reportedAtRoutes), of which the routes may show only a part.
func (s *splitter) keep(l leaf) {
	if l.exact && len(l.names) == 0 && !s.reportedAtRoutes() && l.unindexed != filterType {
		return
	}
	rule := ""
	if strings.HasPrefix(l.path, ruleList) {
		rule = l.path[:strings.IndexByte(l.path, ']')+1]
	}
	s.leaves[rule] = append(s.leaves[rule], l)
}

const classAnnotation = "kubernetes.io/ingress.class"

// addClass records the lack of a class, which some controllers take as their own and others do
// not, or two classes that disagree. The class itself is left out, because package diff compares it.
func (s *splitter) addClass(spec map[string]any) {
	name, _ := spec["ingressClassName"].(string)
	if annotated := s.Annotations[classAnnotation]; annotated != "" && name != "" && annotated != name {
		s.keep(leaf{path: classAnnotation, key: classAnnotation, value: annotated + " " + name})
	} else if s.classless[s.source()] {
		s.keep(leaf{path: "spec.ingressClassName", key: "no class"})
	}
	delete(spec, "ingressClassName")
}

// Twin is the name of the field that says that a rule of an HTTPRoute has a twin: a next rule with the same
// matches and nothing else. Traefik drops a rule while its Middleware is missing, and the twin then answers
// with an error, so that no broader rule gets the requests.
const Twin = "the twin of a rule"

// addRoute records the twins of an HTTPRoute, and the listeners that it names if their Gateway is not known.
func (s *splitter) addRoute() {
	var r gateway.HTTPRoute
	_ = s.Decode(&r) // the Set has decoded it before
	for i := range r.Rules {
		if rule := ruleList + strconv.Itoa(i) + "]"; r.HasTwin(i) {
			s.leaves[rule] = append(s.leaves[rule], leaf{path: Twin, key: Twin})
		}
	}
	for i, p := range r.Parents {
		parent := sourceOf(cmp.Or(p.Kind, "Gateway"), cmp.Or(p.Namespace, s.Ref.Namespace), p.Name)
		if !s.Has(parent) && (p.SectionName != "" || p.Port != 0) {
			s.keep(leaf{path: fmt.Sprintf("%s[%d]", Parents, i), key: Parents, value: fmt.Sprint(parent, p.SectionName, p.Port)})
		}
	}
}

// Parents begins the names of the fields that attach an HTTPRoute to a listener.
const Parents = "spec.parentRefs"

// prepareService fills in the default targetPort. It keeps the name of a port if a policy or hand-written
// endpoints can refer to it. Otherwise only the protocol in the name matters: grpc-orders becomes grpc-*.
func (s *splitter) prepareService(spec map[string]any) {
	if spec["clusterIP"] == "None" {
		s.keep(leaf{path: "spec.clusterIP", key: "headless"})
	}
	ports, _ := spec["ports"].([]any)
	for _, item := range ports {
		port, ok := item.(map[string]any)
		if !ok {
			continue
		}
		port["targetPort"] = cmp.Or(port["targetPort"], port["port"])
		name, _ := port["name"].(string)
		if spec["selector"] == nil || s.isNamedSection(s.object, name) {
			continue
		}
		delete(port, "name")
		if protocol := protocolOf(name); protocol != "" {
			port["name"] = protocol + "-*"
		}
	}
}

// prepareSecret moves stringData to data, as the API server does.
func prepareSecret(root map[string]any) {
	texts, _ := root["stringData"].(map[string]any)
	data, _ := root["data"].(map[string]any)
	data = maps.Collect(maps.All(data))
	for key, text := range texts {
		data[key] = base64.StdEncoding.EncodeToString(fmt.Append(nil, text))
	}
	root["data"], root["stringData"] = data, nil
}

// value adds the leaves of v, which is a part of the decoded object. at has the paths of v.
func (s *splitter) value(at leaf, v any) {
	if name, ok := v.(string); ok && at.unindexed == sectionFields[s.Ref.Kind] && s.isNamedSection(s.object, name) {
		at.value, at.why = name, whySection // the name of a listener or rule, to which another object may refer
		s.keep(at)
		return
	}
	if within(harmlessFields[""], at.unindexed) || within(harmlessFields[s.Ref.Kind], at.unindexed) {
		return
	}
	switch v := v.(type) {
	case nil:
	case []any:
		earlier := make(map[string]int)
		for i, item := range v {
			s.value(at.item(i, item, earlier), item)
		}
	case map[string]any:
		if len(v) == 0 && s.Ref.Kind != "ConfigMap" {
			s.value(at, "{}") // an empty object can turn something on, as compress: {} does
		}
		// Routes show only the kind and name of a resource backend, so an unusual API group needs a leaf.
		if s.Ref.Kind == "Ingress" && v["kind"] == "TraefikService" && v["apiGroup"] != "traefik.io" {
			group := at.member("apiGroup")
			group.value = fmt.Sprint(v["apiGroup"])
			s.keep(group)
		}
		for _, name := range slices.Sorted(maps.Keys(v)) {
			next := at.member(name)
			if name == "name" { // as in {kind: Middleware, name: login}, where the neighbors say what is named
				next.names = s.objectsOfReference(s.object, at.unindexed, v)
			}
			s.value(next, v[name])
		}
	default: // a string, number or boolean
		at.value = fmt.Sprint(v)
		if usual, ok := usualValues[s.Ref.Kind+" "+at.unindexed]; ok && usual == at.value {
			return
		}
		if s.Ref.Kind == "Service" && at.unindexed == "spec.ports.name" {
			at.why = whyPort
		}
		at.exact = s.isExactField(s.object, at.path, at.unindexed)
		at.names = append(at.names, s.objectsOfField(s.object, at.unindexed, at.value)...)
		s.keep(at)
	}
}

func (l leaf) member(name string) leaf {
	join := func(path string) string { return strings.TrimPrefix(path+"."+name, ".") }
	return leaf{path: join(l.path), unindexed: join(l.unindexed), key: join(l.key), port: l.port}
}

// unordered matches the lists whose keys need no index, because the routes show any effect of their order.
var unordered = regexp.MustCompile(`^spec\.(tls|includes|rules\.(http\.paths|backendRefs)|weighted\.services|routes(\.services)?(\.cookieRewritePolicies)?)$`)

// item returns the paths of v, which is item i of the list at l. The key identifies the item, so that a
// setting which moves to another item is a change. earlier counts the items before v by their [subjectOf],
// so that two items for the same path or Service still get different keys.
func (l leaf) item(i int, v any, earlier map[string]int) leaf {
	index := "[" + strconv.Itoa(i) + "]"
	l.path, l.names = l.path+index, nil
	switch fields, _ := v.(map[string]any); {
	case l.unindexed == "spec.ports":
		l.port, _ = strconv.Atoi(fmt.Sprint(fields["port"])) // 0 counts for all ports
		l.key += fmt.Sprint(" ", l.port, " ", cmp.Or(fields["protocol"], any("TCP")) == "TCP")
	case l.unindexed == "spec.listeners":
		l.key += fmt.Sprint(" ", fields["port"], " ", fields["hostname"])
	case l.unindexed == "spec.rules": // splitter.keep stores each rule separately, so the key need not tell them apart
	case unordered.MatchString(l.unindexed):
		subject := subjectOf(fields)
		l.key += subject + "#" + strconv.Itoa(earlier[subject])
		earlier[subject]++
	default:
		l.key += index + subjectOf(fields)
	}
	return l
}

// subjectOf returns a digest of what an item of a list is for: the requests of a route, or the
// Service or cookie that it names. Those fields may be exact, and then have no leaves of their own.
func subjectOf(item map[string]any) string {
	conditions, _ := item["conditions"].([]any)
	var texts []string
	for _, c := range conditions {
		if text := fmt.Sprint(c); text != "map[prefix:/]" { // every request meets that one
			texts = append(texts, text)
		}
	}
	slices.Sort(texts)
	return keyPart(fmt.Sprint(texts, item["path"], " ", item["name"], " ", item["port"]))
}

// keyPart returns a digest of a text, which may be long and is repeated in the keys of many fields.
func keyPart(text string) string { return fmt.Sprintf(" %.16x", sha256.Sum256([]byte(text))) }
