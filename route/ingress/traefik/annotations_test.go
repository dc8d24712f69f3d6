package traefik

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "traefik", ingressTable) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, ingressTable, []dialecttest.Deviation{
		{Reason: "The Service still answers, so a warning is enough.",
			Of: `class:error-pages`},
		{Reason: "Entry points are the proxy's listeners, which no manifest describes.",
			Of: `class:frontend-entry-points class:traefik.frontend.entryPoints`},
		{Reason: "Redirecting is unsupported, so it gets a warning on its own too.",
			Of: `needs:ssl-temporary-redirect`},
		{Reason: "On a Service it is applied like service.serversscheme.",
			Of: `scope:protocol`},
	}, "traefik", "traefik-v1")
}
