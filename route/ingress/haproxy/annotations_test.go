package haproxy

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) {
	dialecttest.Check(t, "haproxytech", techAnnotations)
	dialecttest.Check(t, "haproxy-ingress", communityAnnotations)
}

func TestTechSurvey(t *testing.T) {
	dialecttest.Compare(t, techAnnotations, []dialecttest.Deviation{
		{Reason: "Forwarded headers are left to the proxy.",
			Of: `class:forwarded-for`},
		{Reason: "A guard in the wrong place was still meant to keep clients out.",
			Of: `scope:allow-list scope:whitelist scope:deny-list scope:blacklist scope:auth-type scope:auth-realm
			scope:auth-secret scope:client-ca scope:route-acl`},
	}, "haproxytech")
}

func TestCommunitySurvey(t *testing.T) {
	dialecttest.Compare(t, communityAnnotations, []dialecttest.Deviation{
		{Reason: "The Service still answers, so a warning is enough.",
			Of: `class:http-frontend class:server-alias-regex class:http-response-200 class:http-response-400
			class:http-response-401 class:http-response-403 class:http-response-405 class:http-response-407
			class:http-response-408 class:http-response-410 class:http-response-413 class:http-response-421
			class:http-response-425 class:http-response-429 class:http-response-495 class:http-response-496
			class:http-response-500 class:http-response-501 class:http-response-502 class:http-response-503
			class:http-response-504`},
		{Reason: "One row covers all statuses, and warns in any place.",
			Of: `scope:http-response-404 scope:http-response-421 scope:http-response-495 scope:http-response-496
			scope:http-response-prometheus-root`},
		{Reason: "It only configures another annotation, which is reported.",
			Of: `class:config-tcp-service removed:auth-type`},
		{Reason: "It tunes a connection, which is the proxy's business.",
			Of: `class:initial-weight class:ssl-cipher-suites-backend class:ssl-ciphers-backend class:ssl-options-backend`},
		{Reason: "The controller's converter skips values that do not come from an annotation.",
			Of: `configmap:affinity configmap:auth-tls-secret configmap:blue-green-balance configmap:blue-green-deploy
			configmap:http-header-match configmap:http-header-match-regex configmap:oauth configmap:path-type
			configmap:proxy-protocol configmap:redirect-to configmap:tcp-service-port`},
		{Reason: "What it needs is supported or on by default, so nothing else would warn.",
			Of: `needs:fcgi-app needs:hsts-include-subdomains needs:hsts-max-age needs:hsts-preload
			needs:secure-crt-secret needs:secure-verify-hostname`},
		{Reason: "A guard in the wrong place was still meant to keep clients out.",
			Of: `scope:auth-tls-secret scope:auth-tls-verify-client scope:ssl-passthrough`},
	}, "haproxy-ingress")
}
