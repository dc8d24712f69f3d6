package overlap

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
)

// A Cluster may raise the size of expressions, and a guard must not lose sight of such a route.
func TestALargeExpressionCoversItsPaths(t *testing.T) {
	large := &Path{Of: &route.Pattern{Type: route.Regex, Path: "/(admin|" + strings.Repeat("x", 600) + ")(/|$)"}}
	if !large.Covers(&Path{Of: &route.Pattern{Path: "/admin"}}) {
		t.Error("the expression does not cover /admin")
	}
}

func TestAnExpressionBeyondTheDefaultLimitsIsJudged(t *testing.T) {
	large := &Path{Of: &route.Pattern{Path: "/(admin|" + strings.Repeat("z", 5000) + ")", Type: route.Regex}}
	if !large.Covers(&Path{Of: &route.Pattern{Path: "/admin/users"}}) {
		t.Error("the expression does not cover /admin/users")
	}
}
