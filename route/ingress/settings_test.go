package ingress_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A field that neither routes a request nor shows in the settings would escape diff and
// the writers.
func TestEveryFieldIsASetting(t *testing.T) {
	routing := strings.Fields("Source Pattern When Backends Redirect Rules Closed Service Upstream Weight Invalid AwaitsEnforcers InvalidStatus Defaults Role")
	special := map[string]any{"Scheme": "https", "Protocol": ingress.HTTP2, "Policies": policy.List{{Spec: &policy.Opaque{Name: "waf"}}}}
	other := ingress.Backend{Upstream: "other:80"}
	special["Fallback"], special["MirrorsBackend"], special["ErrorPagesBackend"] = &other, other, other
	for _, whole := range []interface{ Settings() []ingress.Setting }{new(ingress.Entry), new(ingress.Backend)} {
		assert.Empty(t, whole.Settings())
		var fill func(name string, v reflect.Value)
		fill = func(name string, v reflect.Value) {
			before := fmt.Sprint(whole.Settings())
			switch {
			case special[name] != nil:
				v.Set(reflect.ValueOf(special[name]))
			case v.Kind() == reflect.Struct:
				for field, value := range v.Fields() {
					if field.IsExported() && (name != "" || !slices.Contains(routing, field.Name)) {
						fill(name+field.Name, value)
					}
				}
			case v.Kind() == reflect.Pointer:
				v.Set(reflect.New(v.Type().Elem()))
				fill(name, v.Elem())
			case v.Kind() == reflect.Slice:
				v.Set(reflect.MakeSlice(v.Type(), 1, 1))
				fill(name, v.Index(0))
			case v.Kind() == reflect.Bool:
				v.SetBool(true)
				if name == "AffinitySecure" {
					defer v.SetBool(false) // it would hide SecureOverTLS
				}
			default: // a number or a string
				v.Set(reflect.ValueOf(2).Convert(v.Type()))
			}
			assert.NotEqual(t, before, fmt.Sprint(whole.Settings()), "add %s to Settings", name)
		}
		fill("", reflect.ValueOf(whole).Elem())
	}
}
