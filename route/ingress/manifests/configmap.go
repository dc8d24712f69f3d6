package manifests

// The ConfigMaps of controllers.

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/controllers"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// ConfigMaps returns the ConfigMap of each controller that has one in the Set, by
// the name of its dialect: "nginx", "nginxorg", "haproxy" or "haproxy-ingress".
//
// names, which may be nil, selects a dialect's ConfigMap as "name" or
// "namespace/name", or none as "". The others are found by their usual names, such
// as ingress-nginx-controller. Of several that match, the first is used and the
// rest get a warning, as does a value that is not a string. A ConfigMap that the Set has
// rejected is read too, or its guards would be lost.
func (s *Set) ConfigMaps(names map[string]string) (map[string]*ingress.ConfigMap, []ingress.Problem) {
	found := make(map[string]*ingress.ConfigMap)
	var problems []ingress.Problem
	for _, o := range s.configMaps {
		warn := func(code ingress.Code, field, format string, args ...any) {
			problems = append(problems, ingress.Problem{
				Severity: ingress.Warning, Code: code, Source: o.Source(), Origin: rewrite.Origin{Key: field}, Detail: fmt.Sprintf(format, args...),
			})
		}
		switch dialect := o.configures(names); {
		case dialect == "":
		case found[dialect] != nil:
			first := found[dialect].Namespace + "/" + found[dialect].Name
			remedy := ingress.Suggest(ingress.OptionConfigMap)
			warn(CodeKind, "metadata.name", "%.128q already configures %s, so this ConfigMap is not read: check each controller's Ingresses separately, or %v", first, dialect, remedy)
			problems[len(problems)-1].Remedy = remedy
		default:
			data := make(map[string]string)
			for key, value := range o.root().Get("data").Members() {
				if data[key.Text()] = value.Text(); value.Kind() != document.String && !value.IsNull() {
					warn(CodeField, "data."+key.Text(), "Kubernetes rejects a value that is not a string: put it in quotes")
					text, _ := o.file.JSON(value) // an error has been reported for the whole object
					data[key.Text()] = string(text)
				}
			}
			delete(data, "") // a repeated key, which has been reported
			o.addMisplacedGuards(data)
			found[dialect] = &ingress.ConfigMap{Namespace: o.Ref.Namespace, Name: o.Ref.Name, Data: data}
		}
	}
	return found, problems
}

// configures returns the dialect that a ConfigMap configures, or "".
func (o *Object) configures(names map[string]string) string {
	for _, dialect := range slices.Sorted(maps.Keys(names)) {
		if name := names[dialect]; name != "" && (name == o.Ref.Name || name == o.Ref.Namespace+"/"+o.Ref.Name) {
			return dialect
		}
	}
	for key := range o.root().Get("data").Members() {
		if strings.Contains(key.Text(), ".conf") {
			return "" // applications that run nginx use the same names for their files
		}
	}
	dialect := dialectOfName(o.Ref.Name)
	if dialect != "" {
		// A release can be named after another controller, so the chart's name wins.
		dialect = cmp.Or(dialectOfName(o.Labels["app.kubernetes.io/name"]), dialect)
	}
	if _, selected := names[dialect]; selected {
		return ""
	}
	return dialect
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
