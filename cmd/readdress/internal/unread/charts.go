package unread

// This file finds the values from which a chart probably makes routes. It goes by their keys alone.

import (
	"regexp"

	"github.com/readdress/readdress/internal/document"
)

var (
	routeWord = regexp.MustCompile(`(?i)ingress|route|gateway`)
	imageKey  = regexp.MustCompile(`(^|[./])image($|[./\[])`)
	// keyInText matches a key of YAML or JSON, and not the colon of a URL or an image.
	keyInText = regexp.MustCompile(`:(\s|$)|":`)
)

const whyRoutes = "such values may make routes and cannot be exempt, so render the chart on both sides and compare that"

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
