package routers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"

	"github.com/valyala/fasthttp"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

type buffers struct {
	scratch rewrite.Scratch
	target  []byte
}

var pool = sync.Pool{New: func() any { return new(buffers) }}

// rewriteRequest rewrites a request in place, without allocating.
//
// Afterwards, route on ctx.URI().PathOriginal(). ctx.Path() is decoded and then
// normalized, so it turns /public/..%2Fadmin into /admin.
func rewriteRequest(program *rewrite.Program, ctx *fasthttp.RequestCtx) error {
	b := pool.Get().(*buffers)
	defer pool.Put(b)
	s, header, scheme := &b.scratch, &ctx.Request.Header, "http"
	defer s.Reuse()
	if ctx.IsTLS() {
		scheme = "https"
	}
	// The header has the client's bytes, which Request.RequestURI would normalize.
	u, err := rewrite.ParseTarget(scheme, s.String(header.Host()), s.String(header.RequestURI()))
	if err != nil {
		return err
	}
	u.Scheme = scheme // whatever an absolute target claims
	if err := new(rewrite.Input).Clean(&u, s); err != nil {
		return err
	}
	if _, err := program.Apply(rewrite.AfterLocation, &u, s); err != nil {
		return err
	}
	b.target = u.AppendTarget(b.target[:0])
	header.SetHost(u.Host)
	ctx.Request.SetRequestURIBytes(b.target)
	ctx.Request.UseHostHeader = true
	ctx.URI().DisablePathNormalizing = true
	return nil
}

// newFastProxy forwards rewritten requests to an upstream. A complete proxy would
// also remove hop-by-hop headers and set timeouts.
func newFastProxy(program *rewrite.Program, upstream string) fasthttp.RequestHandler {
	client := &fasthttp.HostClient{Addr: upstream, DisablePathNormalizing: true} // or %2F is sent as a slash
	return func(ctx *fasthttp.RequestCtx) {
		if err := rewriteRequest(program, ctx); err != nil {
			ctx.Error(err.Error(), fasthttp.StatusBadRequest)
			return
		}
		ctx.URI().SetScheme("http")
		if err := client.Do(&ctx.Request, &ctx.Response); err != nil {
			ctx.Error("Bad Gateway", fasthttp.StatusBadGateway)
		}
	}
}

func Example_fasthttp() {
	upstream := httptest.NewServer(http.HandlerFunc(rewritetest.Echo))
	defer upstream.Close()
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	handler := newFastProxy(program, upstream.Listener.Addr().String())

	// A real proxy would pass handler to fasthttp.ListenAndServe.
	var ctx fasthttp.RequestCtx
	ctx.Request.SetRequestURI("http://shop.example/api/files/a%2Fb")
	handler(&ctx)
	fmt.Printf("%d %s", ctx.Response.StatusCode(), ctx.Response.Body())
	// Output: 200 shop.example /files/a%2Fb
}
