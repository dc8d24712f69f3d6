package dialecttest

// This file compares a table with a survey of the controllers' annotations. The
// survey is a data set of its own, which is read if it lies beside the project. Its
// classes are model-labelled, so a table may deviate from it for a stated reason.

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

type survey struct {
	Prefixes    []string
	Annotations []surveyed
}

type surveyed struct {
	Name, Until             string
	Class                   class.Class
	Aliases, On, Needs, Off []string
}

func load(t *testing.T, controller string) (s survey) {
	t.Helper()
	text, err := os.ReadFile("../../../../shared/data/annotations/" + controller + ".json")
	if err != nil {
		t.Skip("the survey of annotations is not beside the project: ", err)
	}
	if err := json.Unmarshal(text, &s); err != nil || len(s.Annotations) == 0 {
		t.Fatalf("%s has no annotations: %v", controller, err)
	}
	return s
}

var placeholders = strings.NewReplacer(".N.", ".0.", "NAME", "x", "*", "x")

func (s *survey) key(name string) string {
	if !strings.Contains(name, "/") && !strings.HasPrefix(name, "traefik.") {
		name = s.Prefixes[0] + name
	}
	return placeholders.Replace(name)
}

// A Deviation gives the reason for a list of differences, each written as
// KIND:NAME. The kinds are unknown, removed, scope, configmap, class, needs and off.
type Deviation struct{ Reason, Of string }

// Compare checks that a table treats the annotations of the named controllers as
// the survey says, and is silent about those of other tools. A deviation that no
// longer occurs is an error too.
func Compare[S any](t *testing.T, table *dialect.Table[S], deviations []Deviation, controllers ...string) {
	t.Helper()
	differences := make(map[string]bool)
	for _, controller := range controllers {
		s := load(t, controller)
		for _, a := range s.Annotations {
			// Package ingress reads the class, and tls-acme is cert-manager's.
			if a.Name == "kubernetes.io/ingress.class" || a.Name == "kubernetes.io/tls-acme" {
				continue
			}
			for _, name := range append(a.Aliases, a.Name) {
				for kind, differs := range compare(table, &s, a, name) {
					if differs {
						differences[kind+":"+name] = true
					}
				}
			}
		}
	}
	for _, deviation := range deviations {
		for d := range strings.FieldsSeq(deviation.Of) {
			if !differences[d] {
				t.Errorf("%s no longer differs: remove the deviation", d)
			}
			delete(differences, d)
		}
	}
	if len(differences) > 0 {
		t.Errorf("correct the table, or give a reason for %s", slices.Sorted(maps.Keys(differences)))
	}
	for _, tool := range []string{"cert-manager", "external-dns", "gce"} {
		s := load(t, tool)
		for _, a := range s.Annotations {
			got := find(table, dialect.Ingress, s.key(a.Name), "false")
			if (a.Class == class.Scheme) != (got.details != "" || got.supported) {
				t.Errorf("%s of %s, class %s, is reported as %q", a.Name, tool, a.Class, got.details)
			}
		}
	}
}

// compare returns, for each kind, whether the table differs on one name of a.
func compare[S any](table *dialect.Table[S], s *survey, a surveyed, name string) map[string]bool {
	key, differs := s.key(name), make(map[string]bool)
	on := dialect.Ingress
	if !slices.Contains(a.On, "Ingress") && slices.Contains(a.On, "Service") {
		on = dialect.Service
	}
	alone := find(table, on, key, "1")
	if a.Until != "" && !slices.Equal(a.On, []string{"ConfigMap"}) {
		return map[string]bool{"removed": !strings.Contains(alone.details, a.Until)}
	}
	if slices.Contains(a.On, "ConfigMap") {
		var out ingress.Translation
		table.ReadConfig(&ingress.ConfigMap{Data: map[string]string{key[strings.Index(key, "/")+1:]: "1"}}, nil, &out)
		differs["configmap"] = slices.ContainsFunc(out.Problems, func(p ingress.Problem) bool { return p.Code == table.Codes.Unknown })
		if len(a.On) == 1 {
			differs["scope"] = !strings.Contains(alone.details, "only from its ConfigMap")
			return differs
		}
	}
	differs["unknown"] = alone.unknown || alone.details == "" && !alone.supported
	if differs["unknown"] {
		return differs
	}
	for _, on := range []dialect.Scope{dialect.Ingress, dialect.Service} {
		misplaced := strings.Contains(find(table, on, key, "1").details, "move it to")
		differs["scope"] = differs["scope"] || misplaced == slices.Contains(a.On, on.String())
	}
	switch {
	case alone.supported: // the dialect's own tests say what its function does
	case a.Needs != nil:
		differs["needs"] = alone.outcome != class.Served
	default:
		differs["class"] = alone.outcome != a.Class.Outcome()
	}
	for _, off := range a.Off {
		differs["off"] = differs["off"] || find(table, on, key, off).outcome != class.Served
	}
	return differs
}

// A finding is what a Reader makes of an annotation, before any function runs.
type finding struct {
	supported, unknown bool
	outcome            class.Outcome
	details            string
}

func find[S any](table *dialect.Table[S], on dialect.Scope, key, value string) finding {
	r := dialect.Reader[S]{Out: new(ingress.Translation), Table: table}
	r.Find(on, map[string]string{key: value})
	f := finding{supported: slices.Collect(r.All()) != nil, outcome: r.Outcome}
	for _, p := range r.Out.Problems {
		f.unknown = f.unknown || p.Code == table.Codes.Unknown
		f.details += p.Detail
	}
	return f
}
