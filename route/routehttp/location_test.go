package routehttp_test

import (
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func TestTheUpstreamsOwnPathNeedsTheSameRoute(t *testing.T) {
	const own, mapped = "/posts/8?p=3", "/index.php?p=8"
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")}}, nil)
	rules := func(route.Pattern) *rewrite.Program { return program }
	for name, c := range map[string]struct {
		patterns []route.Pattern
		want     string
	}{
		"the same route": {[]route.Pattern{{Path: "/"}}, own},
		"no route":       {[]route.Pattern{{Path: "/index.php"}}, mapped},
		"another route":  {[]route.Pattern{{Path: "/index.php"}, {Path: "/"}}, mapped},
	} {
		_, r, err := routehttp.Route(patternTable(t, c.patterns...), rules, nil, httptest.NewRequest("GET", "/index.php?p=7", nil))
		require.NoError(t, err)
		got, _ := rewritehttp.Inverse(r).Location(own)
		assert.Equal(t, c.want, got, name)
	}
}
