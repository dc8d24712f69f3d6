package manifests

// The ConfigMaps of controllers.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// ConfigMaps returns the ConfigMap of each controller that has one in the Set, by
// the name of its dialect: "nginx", "nginxorg", "haproxy" or "haproxy-ingress".
//
// names, which may be nil, selects a dialect's ConfigMap as "name" or
// "namespace/name", or none as "". The others are found by their usual names, such
// as ingress-nginx-controller, or by the labels of this project's chart, if they are empty
// or hold settings rather than files.
// Of several that match, the first is returned and the rest get an error; package dialects
// applies each to its own classes, or else closes the paths that it would guard. A value that is not a string gets a warning.
// A ConfigMap that the Set has rejected is read too, or its guards would be lost.
func (s *Set) ConfigMaps(names map[string]string) (map[string]*ingress.ConfigMap, []ingress.Problem) {
	found := make(map[string]*ingress.ConfigMap)
	var problems []ingress.Problem
	for _, o := range s.configMaps {
		name := o.configures(names)
		if name == "" {
			continue
		}
		data, warnings := o.settings()
		switch first := found[name]; {
		case first == nil:
			found[name] = &ingress.ConfigMap{Namespace: o.Ref.Namespace, Name: o.Ref.Name, Data: data}
			problems = append(problems, warnings...)
		case first.Namespace != o.Ref.Namespace || first.Name != o.Ref.Name || !maps.Equal(first.Data, data):
			remedy := ingress.Suggest(ingress.OptionConfigMap)
			problems = append(problems, ingress.Problem{
				Severity: ingress.Error, Code: CodeKind, Source: o.Source(), Origin: rewrite.Origin{Key: "metadata.name"},
				Detail: fmt.Sprintf("%.128q already configures %s, so this ConfigMap is not read: check each controller's Ingresses separately, or %v", first.Namespace+"/"+first.Name, name, remedy),
				Remedy: remedy, Err: &dialect.Rival{Dialect: name, Data: data},
			})
		}
	}
	return found, problems
}

// settings returns the data of a ConfigMap, and a warning for each value that is not a string.
func (o *Object) settings() (data map[string]string, warnings []ingress.Problem) {
	data = make(map[string]string)
	for key, value := range o.root().Get("data").Members() {
		data[key.Text()] = value.Text()
		if value.Kind() != document.String && !value.IsNull() {
			warnings = append(warnings, ingress.Problem{
				Severity: ingress.Warning, Code: CodeField, Source: o.Source(), Origin: rewrite.Origin{Key: "data." + key.Text()},
				Detail: "Kubernetes rejects a value that is not a string: put it in quotes",
			})
			text, _ := o.file.JSON(value) // an error has been reported for the whole object
			data[key.Text()] = string(text)
		}
	}
	if o.root().Get("data").Item(0) != nil {
		warnings = append(warnings, ingress.Problem{
			Severity: ingress.Warning, Code: CodeField, Source: o.Source(), Origin: rewrite.Origin{Key: "data"},
			Detail: "Kubernetes rejects a list here, and only its guards are read: remove the dashes",
		})
	}
	delete(data, "") // a repeated key, which has been reported
	o.addMisplacedGuards(data)
	return data, warnings
}

// configures returns the dialect that a ConfigMap configures, or "".
func (o *Object) configures(names map[string]string) string {
	for _, dialect := range slices.Sorted(maps.Keys(names)) {
		if name := names[dialect]; name != "" && (name == o.Ref.Name || name == o.Ref.Namespace+"/"+o.Ref.Name) {
			return dialect
		}
	}
	dialect := dialectOfName(o.Ref.Name)
	if o.Labels["app.kubernetes.io/name"] == controllers.Chart && o.Labels["app.kubernetes.io/instance"] == o.Ref.Name {
		dialect = controllers.ChartDialect // the chart names it after the release
	}
	if dialect == "" || !o.holdsSettings() {
		return ""
	}
	// A release can be named after another controller, so the chart's name wins.
	dialect = cmp.Or(dialectOfName(o.Labels["app.kubernetes.io/name"]), dialect)
	if _, selected := names[dialect]; selected {
		return ""
	}
	return dialect
}

// fileOrVariable matches the keys that no controller has, even if they are misspelled.
var fileOrVariable = regexp.MustCompile(`\.\w+$|^[A-Z0-9_]+$`)

// holdsSettings reports whether the contents of a ConfigMap may be a controller's. Dashboards,
// the values of charts and applications that run nginx use the same names.
func (o *Object) holdsSettings() bool {
	data, _ := o.settings()
	some := len(data) == 0 && o.root().Get("binaryData").IsNull()
	for key, value := range data {
		if strings.Contains(key, ".conf") {
			return false
		}
		// A log format can be a JSON object too.
		isDocument := strings.HasPrefix(strings.TrimSpace(value), "{") && json.Valid([]byte(value)) && !strings.Contains(key, "log-format")
		some = some || !fileOrVariable.MatchString(key) && !isDocument
	}
	return some
}

func dialectOfName(name string) string {
	for _, c := range controllers.All {
		for _, pattern := range c.ConfigMaps {
			if ok, _ := path.Match(pattern, name); ok {
				return c.Dialect
			}
		}
	}
	return ""
}
