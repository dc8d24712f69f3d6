package nginx

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) {
	dialecttest.Check(t, "nginx", annotations,
		"\n## Keys that need `-drop-in`\n\nThese keys of the ConfigMap apply only [in place of ingress-nginx](../dialects.md#in-place-of-ingress-nginx).\n\n", dialecttest.Rows(globalKeys))
}

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, annotations, []dialecttest.Deviation{
		{Reason: "The Service still answers, so a warning is enough.",
			Of: `class:stream-snippet`},
		{Reason: "It only configures another annotation, which is reported.",
			Of: `class:satisfy`},
		{Reason: "The controller's parsers take no default from these keys.",
			Of: `configmap:allowlist-source-range configmap:app-root`},
		{Reason: "It was meant to restrict access, so it is reported on its own too.",
			Of: `needs:auth-snippet needs:auth-tls-match-cn needs:modsecurity-snippet`},
	}, "ingress-nginx", "traefik-ingress-nginx")
}
