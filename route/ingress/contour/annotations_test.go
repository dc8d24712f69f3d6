package contour

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "contour", table) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, table, []dialecttest.Deviation{
		{Reason: "Upgrades are left to the proxy.",
			Of: `class:projectcontour.io/websocket-routes`},
		{Reason: "It is an annotation of Secrets.",
			Of: `unknown:projectcontour.io/generated-by-version`},
	}, "contour")
}
