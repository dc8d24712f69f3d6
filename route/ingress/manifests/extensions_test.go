package manifests_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func TestExtensionsThatAuthenticate(t *testing.T) {
	const filters = "type.googleapis.com/envoy.extensions.filters.http."
	object := func(kind, spec string) string {
		return "kind: " + kind + "\nmetadata: {name: a}\nspec: {" + spec + "}\n"
	}
	patch := func(text string) string {
		return object("EnvoyFilter", "configPatches: [{match: {filter: {name: envoy.filters.http.jwt_authn}}, patch: {"+text+"}}]")
	}
	typed := func(name string) string { return patch("value: {typed_config: {'@type': " + filters + name + "}}") }
	perRoute := func(setting string) string {
		return patch("value: {typed_per_filter_config: {envoy.filters.http.ext_authz: {'@type': " + filters + "ext_authz.v3.ExtAuthzPerRoute, " + setting + "}}}")
	}
	for text, guards := range map[string]bool{
		object("WasmPlugin", "phase: AUTHN"):                             true,
		object("WasmPlugin", "phase: AUTHZ"):                             true,
		object("TrafficExtension", "phase: AUTHN"):                       true,
		patch("filterClass: AUTHZ"):                                      true,
		patch("value: {name: envoy.ext_authz}"):                          true,
		patch("value: {filters: [{name: envoy.filters.network.rbac}]}"):  true,
		patch("value: {tls: {require_client_certificate: true}}"):        true,
		typed("ext_authz.v3.ExtAuthz"):                                   true,
		typed("jwt_authn.v3.JwtAuthentication"):                          true,
		typed("oauth2.v3.OAuth2"):                                        true,
		typed("basic_auth.v3.BasicAuth"):                                 true,
		typed("api_key_auth.v3.ApiKeyAuth"):                              true,
		perRoute("check_settings: {}"):                                   true,
		perRoute("disabled: true"):                                       false,
		object("WasmPlugin", "phase: STATS"):                             false,
		object("WasmPlugin", "targetRefs: []"):                           false,
		patch("operation: REMOVE"):                                       false,
		patch("value: {name: ext_authz, connect_timeout: 1s}"):           false,
		patch("value: {name: envoy.http.injected_credentials.generic }"): false,
		typed("compressor.v3.Compressor"):                                false,
	} {
		var set manifests.Set
		require.NoError(t, set.Read("a.yaml", strings.NewReader(text)))
		require.Len(t, set.Problems, 1, text)
		assert.Equal(t, guards, set.Problems[0].Code == manifests.CodeGuard, text)
		assert.Equal(t, guards, set.Problems[0].Severity == ingress.Warning, text)
	}

	for text, want := range map[string]ingress.Severity{
		object("WasmPlugin", "phase: AUTHN"): ingress.Warning,
		typed("ext_authz.v3.ExtAuthz"):       ingress.Warning,
		typed("compressor.v3.Compressor"):    ingress.Note,
	} {
		set := manifests.Set{Survey: true}
		require.NoError(t, set.ReadFS(fstest.MapFS{"a.yaml": {Data: []byte("{{ if .on }}\n" + text)}, "b.yaml": {Data: []byte(yamlB)}}, "."))
		assert.Equal(t, want, set.Problems[0].Severity, "as a template: "+text)
	}
}
