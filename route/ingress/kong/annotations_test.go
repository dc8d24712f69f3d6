package kong

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "kong", annotations) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, annotations, []dialecttest.Deviation{
		{Reason: "The object that it names configures load balancing, which can include affinity.",
			Of: `class:override class:upstream-policy`},
		{Reason: "It tunes a connection, which is the proxy's business.",
			Of: `class:tls-verify-depth`},
		{Reason: "What it needs is supported, so nothing else would warn.",
			Of: `needs:ca-certificates-configmaps`},
		{Reason: "In the wrong place it is applied, and its function warns.",
			Of: `scope:ca-certificates-secrets scope:host-header scope:path scope:protocol scope:strip-path`},
	}, "kong")
}
