package unread

// This file finds the charts that are not rendered, and the values from which they probably make routes.
// It goes by kinds, file names and keys alone.

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

var (
	routeWord = regexp.MustCompile(`(?i)ingress|route|gateway`)
	imageKey  = regexp.MustCompile(`(^|[./])image($|[./\[])`)
	// keyInText matches a key of YAML or JSON, and not the colon of a URL or an image.
	keyInText = regexp.MustCompile(`:(\s|$)|":`)
)

const (
	whyRoutes = "such values may make routes and cannot be exempt, so render the chart on both sides and compare that"
	whyNeeded = "a route of a chart may need it, so compare the output of helm template in place of %.256s"
)

// ReleaseOf names an object or a file of set that has Flux, k3s or Helmfile install a chart, or returns "".
func ReleaseOf(set *manifests.Set) string {
	for _, file := range survey.Of(set).Folder.Files() {
		if strings.HasPrefix(path.Base(file), "helmfile.") {
			return file
		}
	}
	for _, doc := range survey.Of(set).Documents {
		if kind := doc.Object.Ref.Kind; kind == "HelmRelease" || kind == "HelmChart" {
			return doc.Object.Source().String()
		}
	}
	return ""
}

// dataFile matches the name of a file of YAML or JSON, and that of a template for one, such as values.yaml.gotmpl.
var dataFile = regexp.MustCompile(`(?i)\.(ya?ml|json)[^/]*$`)

// IsCalledValues reports whether the path of a file in folder says that it has the values of a chart.
func IsCalledValues(folder *survey.Folder, file string) bool {
	return strings.Contains(strings.ToLower(path.Join(folder.Name, file)), "values") && dataFile.MatchString(file) && !folder.HasObjects(file)
}

// chartOf names a release or a file of values in set, or returns "".
func chartOf(set *manifests.Set) string {
	folder := survey.Of(set).Folder
	for _, file := range folder.Files() {
		if IsCalledValues(folder, file) {
			return file
		}
	}
	return ReleaseOf(set)
}

// isNeededByChart reports whether a route of a chart may depend on o. The chart's own templates can name anything.
func (c *census) isNeededByChart(o *object) bool {
	return c.chart != "" && (o.isPassive() || o.is("ReferenceGrant") || o.is("GatewayClass") || c.isExemptOfProxy(o))
}

// routes returns the values about routes in an object of an unknown kind, such as a release or an operator's resource.
func (o *object) routes() []value {
	if !o.exemptible || isNetworkPolicyKind(o.Ref.Kind) {
		return nil
	}
	return valuesOfRoutes(o.values())
}

// mayMakeRoutes is false for an issuer, because the route of its solver leads to a pod in its own namespace.
func (o *object) mayMakeRoutes() bool {
	return o.Ref.Group != "cert-manager.io" && o.Ref.Kind != "CustomResourceDefinition" && o.routes() != nil
}

// routesAndGuardsOf returns the values of o that no exemption covers.
func (c *census) routesAndGuardsOf(o *object) []value {
	texts := c.textsOf(o)
	ofGuards := valuesOfGuards(texts)
	return append(slices.DeleteFunc(texts, func(v value) bool { return !ofGuards[v.key] }), o.routes()...)
}

// destinationField matches the fields that say into which namespace some or all objects of a release go.
var destinationField = regexp.MustCompile(`\.(targetNamespace|namespaceOverride|(destination|metadata|helm|kustomize)\.namespace)$`)

// withDestinations adds those among values to the values of routes, if there are any.
func withDestinations(routes, values []value) []value {
	for i := 0; i < len(values) && routes != nil; i++ {
		if destinationField.MatchString(values[i].path) {
			routes = append(routes, values[i])
		}
	}
	return routes
}

// isAboutRoutes reports whether a path has a key that speaks of routes, and is not that of an image.
func isAboutRoutes(path string) bool {
	return routeWord.MatchString(path) && !imageKey.MatchString(path)
}

// valuesOfRoutes returns those among values, including the ones in texts such as Argo CD's helm.values.
func valuesOfRoutes(values []value) []value {
	found, texts := sortOutRoutes(values)
	for _, text := range texts {
		inner, deeper := sortOutRoutes(valuesInText(text))
		found = append(append(found, inner...), deeper...) // what cannot be taken apart counts as a whole
	}
	return found
}

// sortOutRoutes returns the values about routes, and the texts that may hold further ones.
func sortOutRoutes(values []value) (found, texts []value) {
	settings := routeSettings(values)
	for _, v := range values {
		switch {
		case isAboutRoutes(v.path), isBelowAny(settings, v.path):
			found = append(found, v)
		case routeWord.MatchString(v.text) && keyInText.MatchString(v.text):
			texts = append(texts, v)
		}
	}
	return found, texts
}

// routeSettings returns the paths of the items that spell out such a key, as a parameter of Helm
// does in {name: ingress.enabled, value: "true"}, and as a JSON patch does.
func routeSettings(values []value) (items map[string]bool) {
	isSetting := make(map[string]bool)
	for _, v := range values {
		if item, field := cutLastField(v.path); field == "value" || field == "op" {
			isSetting[item] = true
		}
	}
	for _, v := range values {
		item, field := cutLastField(v.path)
		if (field == "name" || field == "path") && isSetting[item] && isAboutRoutes(v.text) {
			put(&items, item)
		}
	}
	return items
}

// valuesInText returns the values of the YAML in v, or v itself if it is none.
func valuesInText(v value) (list []value) {
	file, invalid := document.Parse("", []byte(v.text))
	if invalid != nil || len(file.Documents) != 1 {
		return []value{v}
	}
	data, invalid := file.JSON(file.Documents[0])
	if invalid != nil {
		return []value{v}
	}
	return appendValues(nil, v.path, v.key, treeOf(data))
}
