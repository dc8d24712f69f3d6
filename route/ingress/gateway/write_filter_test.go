package gateway_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

func TestWriteTemplatesAndLast(t *testing.T) {
	trim, swap := rewrite.TrimPathPrefix("/a"), rewrite.RewritePathTemplate("/{x}/{y}", "/{y}/{x}")
	named := rewrite.RewritePath("^/a/(?P<id>[^/]+)", "/${id}")
	write := func(kind route.PathType, actions ...rewrite.Action) ([]*gateway.HTTPRoute, []ingress.Problem) {
		return gateway.Write([]ingress.Entry{entry(route.Pattern{Host: "h", Path: "/a/b", Type: kind}, actions...)}, nil)
	}
	writtenAs := func(kind route.PathType, action, plain rewrite.Action) {
		got, problems := write(kind, action)
		want, _ := write(kind, plain)
		assert.Empty(t, problems, "%v", action)
		assert.Equal(t, want, got, "%v", action)
	}
	writtenAs(route.Prefix, rewrite.Last(trim), trim)
	writtenAs(route.Exact, swap, rewrite.SetPath("/b/a"))
	writtenAs(route.Exact, named, rewrite.SetPath("/b"))

	reported := func(kind route.PathType, actions ...rewrite.Action) {
		_, problems := write(kind, actions...)
		assert.Contains(t, codes(problems), gateway.CodeUnsayable, "%v", actions)
	}
	for _, kind := range []route.PathType{route.Prefix, route.Exact} {
		reported(kind, rewrite.RewriteURL("h/a/{x}", "/{x}"))
		reported(kind, rewrite.DefaultQuery("a", "1"))
		reported(kind, rewrite.DeleteQueryPrefix("a"))
	}
	reported(route.Prefix, rewrite.LowerPath())
	reported(route.Prefix, swap)
	reported(route.Prefix, named)
	reported(route.Exact, rewrite.RewritePathTemplate("/a/{x}", "/?x={x}"))
	reported(route.Exact, rewrite.Last(trim), rewrite.SetHost("x.example"))
}
