package nginx

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "nginx", annotations) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, annotations, []dialecttest.Deviation{
		{Reason: "The Service still answers, so a warning is enough.",
			Of: `class:custom-http-errors class:default-backend class:mirror-target class:stream-snippet`},
		{Reason: "It only configures another annotation, which is reported.",
			Of: `class:disable-proxy-intercept-errors class:satisfy`},
		{Reason: "It tunes a connection, which is the proxy's business.",
			Of: `class:proxy-http-version`},
		{Reason: "The controller's parsers take no default from these keys.",
			Of: `configmap:allowlist-source-range configmap:app-root`},
		{Reason: "It was meant to restrict access, or was once a vulnerability, so it is reported on its own too.",
			Of: `needs:auth-snippet needs:auth-tls-match-cn needs:modsecurity-snippet needs:mirror-host`},
	}, "ingress-nginx", "traefik-ingress-nginx")
}
