//go:build !race && !purego

// The race detector empties pools at random, and purego does not reuse a Scratch.

package routers_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/valyala/fasthttp"

	"github.com/readdress/readdress/rewrite"
)

// The count covers the client, the proxy and the upstream, on real connections.
func TestFasthttpDoesNotAllocate(t *testing.T) {
	upstream := serveFast(t, func(ctx *fasthttp.RequestCtx) { ctx.Write(ctx.RequestURI()) })
	proxy := serveFast(t, newFastProxy(rewrite.MustCompile(everyComponent, nil), upstream))
	client := &fasthttp.HostClient{Addr: proxy, DisablePathNormalizing: true}
	var req fasthttp.Request
	var res fasthttp.Response
	req.SetRequestURI("http://shop.example/api/a%2Fb|?token=1&page=2")
	assert.Zero(t, testing.AllocsPerRun(500, func() {
		if err := client.Do(&req, &res); err != nil {
			t.Fatal(err)
		}
	}))
	assert.Contains(t, string(res.Body()), "/v2/a%2Fb%7C?page=2&via=a")
}
