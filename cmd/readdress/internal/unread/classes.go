package unread

// This file finds the charts whose Ingresses get the default class, because their values name none.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/mention"
)

// defaultClass stands among the needed names for whichever IngressClass is the default.
var defaultClass = neededName{namespace: "(default class)"}

// isNeededAsDefault reports whether o is the default IngressClass, and a chart may depend on that.
func (c *census) isNeededAsDefault(o *object) bool {
	isDefault := o.is("IngressClass") && o.Annotations[controllers.DefaultClassAnnotation] == "true"
	return isDefault && c.needs.names[defaultClass] != ""
}

// classField captures the section for which a value names the class.
var classField = regexp.MustCompile(`(?i)^(.*?)(?:\.spec|\.metadata)?\.(?:annotations\.kubernetes\.io/ingress\.|ingress)?class(?:name)?$`)

// lacksClass reports whether some values about routes may make an Ingress without naming its class.
func lacksClass(routes []value) bool {
	routes = withSettingsApplied(routes)
	var named, emptied map[string]bool
	for _, v := range routes {
		mayBeEmpty := v.text == "" || v.isNull() || mention.HasPlaceholder(v.text)
		switch m := classField.FindStringSubmatch(v.path); {
		case m == nil:
		case v.key == targetKey:
			put(&emptied, m[1])
		case !mayBeEmpty:
			put(&named, m[1])
		}
	}
	maps.DeleteFunc(named, func(section string, _ bool) bool { return emptied[section] })
	further := furtherIngresses(routes, named)
	hasClass := func(v value) bool { return isBelowAny(named, v.path) && !isBelowAny(further, v.path) }
	return mayMakeRoutes(slices.DeleteFunc(routes, func(v value) bool { return !isAboutIngress(v) || hasClass(v) }))
}

// targetKey marks a value whose text is in another object, and so may be empty.
const targetKey = "targetPath"

// targetsIn returns the single values that a HelmRelease takes from other objects.
func targetsIn(values []value) (targets []value) {
	for _, v := range values {
		if _, field := cutLastField(v.path); field == targetKey {
			targets = append(targets, value{path: "spec.values." + unescape.Replace(v.text), key: targetKey})
		}
	}
	return targets
}

// hostField captures the section that has a host.
var hostField = regexp.MustCompile(`^(.*?)\.host(?:name)?s?(?:\[|$)`)

// furtherIngresses returns the sections that have a switch and a host of their own but no class, as
// ingress.grpc may. A chart need not give them the class of the section above.
func furtherIngresses(routes []value, named map[string]bool) (sections map[string]bool) {
	var switched map[string]bool
	for _, v := range routes {
		if section, field := cutLastField(v.path); field == "enabled" && !strings.HasSuffix(section, ".tls") {
			put(&switched, section)
		}
	}
	for _, v := range routes {
		if m := hostField.FindStringSubmatch(v.path); m != nil && switched[m[1]] && !named[m[1]] {
			put(&sections, m[1])
		}
	}
	return sections
}

// otherIngress matches the parts of a path in which "ingress" does not mean an object of that kind.
var otherIngress = regexp.MustCompile(`(?i)ingress(?:Route|Shim)|kubernetesIngress|(?:networkPolic|annotations\.|labels\.).*`)

// isAboutIngress reports whether a value about routes may belong to an Ingress, and not to another kind of route.
func isAboutIngress(v value) bool {
	words := otherIngress.ReplaceAllString(v.path, "")
	if !isAboutRoutes(v.path) { // it is the kind of an object, or a text that counts as a whole
		words = strings.ReplaceAll(v.text, "IngressRoute", "")
	}
	return strings.Contains(strings.ToLower(words), "ingress")
}

// withSettingsApplied returns a copy of values in which a parameter of Helm, such as
// {name: ingress.className, value: nginx}, has become the value that it sets.
func withSettingsApplied(values []value) (list []value) {
	settings, paths := routeSettings(values), make(map[string]string)
	for _, v := range values {
		if item, field := cutLastField(v.path); settings[item] && field == "name" {
			paths[item] = unescape.Replace(v.text)
		}
	}
	for _, v := range values {
		item, field := cutLastField(v.path)
		switch {
		case paths[item] == "":
			list = append(list, v)
		case field == "value":
			list = append(list, value{paths[item], v.text, v.key})
		}
	}
	return list
}
