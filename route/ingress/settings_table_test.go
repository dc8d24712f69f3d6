package ingress

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A field that the tables lack would escape validation, explain, diff and the writers.
func TestTablesHaveEveryField(t *testing.T) {
	backends := backendSettings()
	checkTable(t, entrySettings, "Source Pattern When Backends Redirect Rules Policies Closed Defaults Role")
	checkTable(t, backends[:], "Service Upstream Weight Invalid AwaitsEnforcers InvalidStatus Rules Defaults")
}

// checkTable checks that each field of T is in one row, unless it is among those that route a request.
func checkTable[T any](t *testing.T, table []setting[T], routing string) {
	listed, fields := strings.Fields(routing), []string(nil)
	for _, s := range table {
		listed = append(listed, strings.Fields(s.fields)...)
	}
	for field := range reflect.TypeFor[T]().Fields() {
		fields = append(fields, field.Name)
	}
	assert.ElementsMatch(t, fields, listed, "give each field of %T a row in settings.go", new(T))
}

func TestSettingAffects(t *testing.T) {
	for name, want := range map[string][3]bool{
		SettingTimeouts: {true, false, false}, SettingResponseTemplates: {true, true, true}, SettingHSTS: {false, false, true},
	} {
		s := Setting{Name: name}
		assert.Equal(t, want, [3]bool{s.Affects("http", true), s.Affects("http", false), s.Affects("https", false)}, name)
	}
}
