package gateway_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

func TestRequestMirror(t *testing.T) {
	const ref = `"backendRef": {"name": "copy", "port": 80}`
	for fields, want := range map[string]any{
		ref:                                     100.0,
		ref + `, "percent": 0`:                  0.0,
		ref + `, "fraction": {"numerator": 20}`: 20.0,
		ref + `, "fraction": {"numerator": 1, "denominator": 8}`:           12.5,
		ref + `, "fraction": {"numerator": 0, "denominator": 0}`:           gateway.CodeValue,
		ref + `, "fraction": {"numerator": 1}, "percent": 1`:               gateway.CodeValue,
		ref + `, "percent": 101`:                                           gateway.CodeValue,
		ref + `, "percentage": 1`:                                          gateway.CodeValue,
		`"backendRef": {"name": "copy", "port": 80, "namespace": "other"}`: gateway.CodeGrant,
		``: gateway.CodeBackend,
	} {
		filter := `{"type": "RequestMirror", "requestMirror": {` + fields + `}}`
		got := gateway.Translate(annotatedRoute(t, "", `{"filters": [`+filter+","+filter+"],"+toWeb+"}"), nil)
		e := got.Entries[0]
		assert.False(t, e.IsClosed(), fields)
		if code, ok := want.(ingress.Code); ok {
			assert.Equal(t, []ingress.Code{code, code}, codes(got.Problems), fields)
			assert.Empty(t, e.Mirrors, fields)
		} else if assert.Empty(t, got.Problems) && assert.Len(t, e.Mirrors, 2, fields) {
			assert.Equal(t, want, e.Mirrors[1].Percent, fields)
			assert.Equal(t, "copy", e.Mirrors[1].Backend.Service.Name)
		}
	}
}
