package manifests

// This file tells which of Istio's extensions of Envoy decide who may pass.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
)

// extensionKinds add code or filters to Istio's proxies.
var extensionKinds = strings.Fields("EnvoyFilter TrafficExtension WasmPlugin")

// guardPhases are the places in the chain of filters for authentication and authorization.
var guardPhases = strings.Fields("AUTHN AUTHZ")

// guardFilter matches the name or the type of one of Envoy's filters that authenticate or
// authorize clients.
var guardFilter = regexp.MustCompile(`(?:^|/)envoy\.(?:\w+\.)*(?:api_key_auth|basic_auth|client_ssl_auth|ext_authz|jwt_authn|oauth2|rbac)(?:\.|$)`)

// authenticates reports whether the spec of an extension adds a guard. What a patch only
// matches does not count, since other filters are often placed beside Istio's own guards.
func authenticates(spec *document.Node) bool {
	for item := range spec.Get("configPatches").Items() {
		patch := item.Get("patch")
		if slices.Contains(guardPhases, patch.Get("filterClass").Text()) || addsGuardFilter(patch.Get("value")) {
			return true
		}
	}
	return slices.Contains(guardPhases, spec.Get("phase").Text())
}

// addsGuardFilter reports whether a part of Envoy's configuration has a guard that is turned on.
func addsGuardFilter(n *document.Node) bool {
	if n.Get("disabled").Text() == "true" {
		return false
	}
	for item := range n.Items() {
		if addsGuardFilter(item) {
			return true
		}
	}
	for key, value := range n.Members() {
		if isGuardSetting(key.Text(), value) || addsGuardFilter(value) {
			return true
		}
	}
	return false
}

func isGuardSetting(key string, value *document.Node) bool {
	switch key {
	case "name", "@type", "type_url", "typeUrl":
		return guardFilter.MatchString(value.Text())
	case "require_client_certificate", "requireClientCertificate":
		return value.Text() == "true"
	}
	return false
}

// seemsToAuthenticate is like authenticates for a key and a value in a file that cannot be
// parsed. There the name of a filter may be part of a match, but its type is not.
func seemsToAuthenticate(key, value string) bool {
	isPhase := key == "phase" || key == "filterClass"
	return isPhase && slices.Contains(guardPhases, value) || key == "type" && guardFilter.MatchString(value)
}
