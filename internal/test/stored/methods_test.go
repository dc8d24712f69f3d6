package stored_test

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

// methods has the methods for encoding of each stored type that has any.
var methods = map[string]string{
	"ingress.Affinity":     "MarshalJSON UnmarshalJSON",
	"ingress.Entry":        "MarshalJSON UnmarshalJSON UnmarshalYAML",
	"ingress.HeaderAction": "MarshalText UnmarshalText",
	"ingress.Retry":        "MarshalJSON UnmarshalJSON",
	"ingress.Timeouts":     "MarshalJSON UnmarshalJSON",
	"policy.Policy":        "MarshalJSON UnmarshalJSON",
	"redirect.Rule":        "UnmarshalJSON UnmarshalYAML",
	"rewrite.Action":       "MarshalJSON MarshalText UnmarshalJSON UnmarshalText UnmarshalYAML",
	"rewrite.DotSegments":  "UnmarshalJSON UnmarshalText",
	"rewrite.Hook":         "MarshalText UnmarshalText",
	"rewrite.Mapping":      "MarshalJSON UnmarshalJSON UnmarshalYAML",
	"rewrite.MappingKind":  "MarshalText UnmarshalText",
	"rewrite.Op":           "UnmarshalJSON UnmarshalText",
	"rewrite.Rule":         "MarshalJSON UnmarshalJSON UnmarshalYAML",
	"route.PathType":       "UnmarshalJSON UnmarshalText",
	"route.Test":           "UnmarshalJSON UnmarshalText",
	"split.Names":          "UnmarshalJSON UnmarshalText",
	"split.Rows":           "UnmarshalJSON UnmarshalText",
	"split.Schedule":       "UnmarshalJSON UnmarshalText",
	"visibility.Config":    "MarshalJSON UnmarshalJSON UnmarshalYAML",
	"visibility.DataPlane": "UnmarshalJSON UnmarshalText",
	"visibility.Kind":      "UnmarshalJSON UnmarshalText",
	"visibility.Level":     "MarshalText UnmarshalJSON UnmarshalText",
	"visibility.Unknown":   "UnmarshalJSON UnmarshalText",
}

// A method can change users' files even if all samples still open. A struct of theirs that embeds the type
// inherits the method and loses its own keys, and a new MarshalText changes the keys of their maps.
func TestStoredTypesKeepTheirMethodsForEncoding(t *testing.T) {
	found := map[string]string{}
	for of := range storedTypes() {
		found[of.String()] = methodsForEncoding(of)
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		assert.Equal(t, methods[name], found[name], "%s: only a type that no release has had may get a new row in methods", name)
	}
}

// encodingMethod matches the methods that encoders and decoders look for.
var encodingMethod = regexp.MustCompile(`^(Marshal\w+|Unmarshal\w+|Append(Text|Binary)|Gob(Encode|Decode)|(Encode|Decode)Msg\w*|IsZero|Scan)$`)

func methodsForEncoding(of reflect.Type) string {
	var names []string
	for method := range reflect.PointerTo(of).Methods() {
		if encodingMethod.MatchString(method.Name) {
			names = append(names, method.Name)
		}
	}
	return strings.Join(names, " ")
}

// encoding/json/v2 compares names by case, and would drop "when" as an unknown key beside the field When. A type with
// its own methods needs the tag too, because a type that is defined from it has its fields but not its methods.
func TestStoredFieldsWithoutANameIgnoreCase(t *testing.T) {
	for of := range storedTypes() {
		if of.Kind() != reflect.Struct {
			continue
		}
		for field := range of.Fields() {
			name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			if field.IsExported() && !field.Anonymous && name == "" {
				assert.Contains(t, options, "case:ignore", `tag %v.%s with json:",case:ignore"`, of, field.Name)
			}
		}
	}
}

// storedTypes returns the types of the library that users store, and all that are in those.
func storedTypes() map[reflect.Type]bool {
	found := map[reflect.Type]bool{}
	for _, value := range []any{
		rewrite.Op(0), rewrite.Rule{}, rewrite.Mapping{}, redirect.Rule{}, route.Route[string]{}, split.Backend{},
		visibility.Config{}, visibility.Entry{}, visibility.Change{}, ingress.Entry{}, options{},
		policy.Access{}, policy.ClientCertificate{}, policy.HeaderBlock{}, policy.RateLimit{}, policy.ConnectionLimit{}, policy.Opaque{},
	} {
		addTypes(found, reflect.TypeOf(value))
	}
	return found
}

func addTypes(found map[reflect.Type]bool, of reflect.Type) {
	if found[of] {
		return
	}
	isOurs := strings.HasPrefix(of.PkgPath(), "github.com/readdress/")
	if isOurs {
		found[of] = true
	}
	switch kind := of.Kind(); {
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
		addTypes(found, of.Elem())
	case kind == reflect.Struct && isOurs:
		for field := range of.Fields() {
			if field.IsExported() {
				addTypes(found, field.Type)
			}
		}
	}
}
