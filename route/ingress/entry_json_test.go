package ingress_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// The loops end at the first value without a name, so they include future ones.
func TestJSONKeepsEveryPathTypeAndTest(t *testing.T) {
	var when route.Conditions
	for test := route.Equals; !strings.HasPrefix(test.String(), "Test("); test++ {
		when.Query = append(when.Query, route.Condition{Name: "a", Test: test})
	}
	for kind := route.Prefix; !strings.HasPrefix(kind.String(), "PathType("); kind++ {
		want := ingress.Entry{Pattern: route.Pattern{Path: "/users/{id}", Type: kind}, When: when}
		text, err := json.Marshal(want)
		require.NoError(t, err)
		var got ingress.Entry
		require.NoError(t, json.Unmarshal(text, &got))
		assert.Equal(t, want.Pattern, got.Pattern)
		assert.Equal(t, want.When, got.When)
	}
}

// MarshalJSON and UnmarshalJSON copy the fields one by one, so a new one can be forgotten in either.
func TestJSONKeepsEveryField(t *testing.T) {
	backend := ingress.Backend{Upstream: "a:80", Scheme: "http", Weight: 1}
	full := ingress.Entry{
		Source:            ingress.Source{Kind: "Ingress", Name: "a"},
		Pattern:           route.Pattern{Host: "shop.example", Path: "/cart"},
		When:              route.Conditions{Scheme: "https"},
		Backends:          []ingress.Backend{backend},
		Redirect:          &ingress.Redirect{Location: "/new"},
		Rules:             []rewrite.Rule{{Action: rewrite.DropQuery()}},
		RequestHeaders:    []ingress.HeaderOp{{Name: "A", Value: "1"}},
		ResponseHeaders:   []ingress.HeaderOp{{Name: "B", Value: "2"}},
		MaxBodySize:       1,
		Back:              []rewrite.Mapping{{From: "/a", To: "/b"}},
		ExtraDirectives:   []string{"encode gzip"},
		Timeouts:          ingress.Timeouts{Read: time.Second},
		Retry:             &ingress.Retry{Attempts: 2},
		Affinity:          &ingress.Affinity{Cookie: "c"},
		CORS:              &ingress.CORS{},
		Policies:          policy.List{{Spec: &policy.Opaque{Name: "waf"}, Handled: true}},
		Closed:            ingress.CodeBadEntry,
		Response:          &ingress.Response{Status: 403},
		RequestTemplates:  []ingress.HeaderTemplate{{Name: "C", Value: "3"}},
		ResponseTemplates: []ingress.HeaderTemplate{{Name: "D", Value: "4"}},
		Verbatim:          ingress.Verbatim{Location: true},
		SendPrefix:        true,
		BufferRequest:     true,
		HSTS:              "max-age=1",
		ErrorPages:        []ingress.ErrorPage{{Backend: backend}},
		Compression:       []ingress.Compression{{}},
		Mirrors:           []ingress.Mirror{{Backend: backend}},
		Defaults:          []string{ingress.SettingHSTS},
		Role:              ingress.RoleRejected,
	}
	for field, value := range reflect.ValueOf(full).Fields() {
		assert.False(t, value.IsZero(), "give %s a value in this test", field.Name)
	}
	text, err := json.Marshal(full)
	require.NoError(t, err)
	var got ingress.Entry
	require.NoError(t, json.Unmarshal(text, &got))
	assert.Equal(t, full, got)
}

// Programs drop the methods of an Entry to store it beside fields of their own.
func TestEntryWithoutItsMethodsKeepsItsRoute(t *testing.T) {
	type fields ingress.Entry
	var stored struct {
		ID string
		fields
	}
	const text = `{"ID":"cart","Pattern":{"Host":"shop.example"},"Backends":[{"Upstream":"a:80","Weight":1}],"SendPrefix":true}`
	require.NoError(t, json.Unmarshal([]byte(text), &stored))
	assert.Equal(t, "cart", stored.ID)
	want := fields{Pattern: route.Pattern{Host: "shop.example"}, Backends: []ingress.Backend{{Upstream: "a:80", Weight: 1}}, SendPrefix: true}
	assert.Equal(t, want, stored.fields)
}
