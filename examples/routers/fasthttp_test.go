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

// A change is what the rules have made of a request.
type change struct {
	before, after rewrite.URL
	result        rewrite.Result
}

var pool = sync.Pool{New: func() any { return new(buffers) }}

// rewriteRequest rewrites a request in place, without allocating. The result is valid until b is reused.
//
// Afterwards, route on ctx.URI().PathOriginal(). ctx.Path() is decoded and then
// normalized, so it turns /public/..%2Fadmin into /admin.
//
// Do not use it in a proxy that routes and forwards the decoded path, where /admin%2Fkeys would miss
// a rule for /admin. The manual has [a recipe for such a proxy].
//
// It runs only the hook AfterLocation, so check the program with LintFor.
//
// [a recipe for such a proxy]: https://github.com/readdress/readdress/blob/main/docs/embedding.md#if-your-proxy-decodes-the-path
func rewriteRequest(program *rewrite.Program, ctx *fasthttp.RequestCtx, b *buffers) (c change, err error) {
	s, header, scheme := &b.scratch, &ctx.Request.Header, "http"
	if ctx.IsTLS() {
		scheme = "https"
	}
	// The header has the client's bytes, which Request.RequestURI would normalize.
	u, err := rewrite.ParseTarget(scheme, s.String(header.Host()), s.String(header.RequestURI()))
	if err != nil {
		return c, err
	}
	u.Scheme = scheme // whatever an absolute target claims
	if u.Host == "" { // fasthttp would then take the first segment of //x/admin for the host
		return c, rewrite.ErrHost
	}
	err = new(rewrite.Input).Clean(&u, s)
	if err != nil {
		return c, err
	}
	c.before = u
	c.result, err = program.Apply(rewrite.AfterLocation, &u, s)
	if err != nil {
		return c, err
	}
	c.after = u
	b.target = u.AppendTarget(b.target[:0])
	header.SetHost(u.Host)
	ctx.Request.SetRequestURIBytes(b.target)
	ctx.Request.UseHostHeader = true
	ctx.URI().DisablePathNormalizing = true
	if string(ctx.URI().PathOriginal()) != u.Path { // older versions also do so if the target has "://" further on
		return c, rewrite.ErrTarget
	}
	return c, nil
}

// mapResponse puts the client's URLs back into redirects and cookies.
func mapResponse(header *fasthttp.ResponseHeader, inverse rewrite.Inverse) {
	mapValue := func(name string, method func(rewrite.Inverse, string) (string, bool)) {
		value, changed := method(inverse, string(header.Peek(name)))
		if changed {
			header.Del(name)
			addUnlessRefused(header, name, value)
		}
	}
	mapValue("Location", rewrite.Inverse.Location)
	mapValue("Content-Location", rewrite.Inverse.Location)
	mapValue("Refresh", rewrite.Inverse.Refresh)
	if len(header.Peek(fasthttp.HeaderSetCookie)) > 0 { // other responses need not allocate
		mapCookies(header, inverse)
	}
}

func mapCookies(header *fasthttp.ResponseHeader, inverse rewrite.Inverse) {
	var cookies []string
	for _, cookie := range header.Cookies() {
		mapped, _ := inverse.SetCookie(string(cookie))
		cookies = append(cookies, mapped)
	}
	header.DelAllCookies()
	for _, cookie := range cookies {
		addUnlessRefused(header, fasthttp.HeaderSetCookie, cookie)
	}
}

// addUnlessRefused leaves out a value that an Inverse has made empty, because it had a control byte,
// or the upstream's address and no public URL.
func addUnlessRefused(header *fasthttp.ResponseHeader, name, value string) {
	if value != "" {
		header.Add(name, value)
	}
}

// newFastProxy forwards rewritten requests to an upstream, and maps its responses back. It shows
// where the two functions go, and is no complete proxy. It does not stream: it holds each body in memory,
// so events and WebSockets do not work. Nor does it remove hop-by-hop headers, replace X-Forwarded-For, or
// set timeouts. For a proxy to copy, use rewritehttp.NewProxy with net/http.
func newFastProxy(program *rewrite.Program, upstream string) fasthttp.RequestHandler {
	client := &fasthttp.HostClient{Addr: upstream, DisablePathNormalizing: true} // or %2F is sent as a slash
	client.RetryIfErr = func(r *fasthttp.Request, attempts int, _ error) (resetTimeout, retry bool) {
		return false, attempts == 1 && (r.Header.IsGet() || r.Header.IsHead()) // or a PUT is sent five times
	}
	aliases := []string{upstream}
	return func(ctx *fasthttp.RequestCtx) {
		b := pool.Get().(*buffers)
		defer pool.Put(b)
		defer b.scratch.Reuse()
		c, err := rewriteRequest(program, ctx, b)
		if err != nil {
			ctx.Error(err.Error(), fasthttp.StatusBadRequest)
			return
		}
		c.after.Scheme = "http"
		ctx.URI().SetScheme(c.after.Scheme)
		err = client.Do(&ctx.Request, &ctx.Response)
		if err != nil {
			ctx.Error("Bad Gateway", fasthttp.StatusBadGateway)
			return
		}
		header := &ctx.Response.Header
		wasRedirect := fasthttp.StatusCodeIsRedirect(header.StatusCode()) && len(header.Peek("Location")) > 0
		mapResponse(header, rewrite.NewInverse(c.before, c.after, c.result, aliases...))
		if wasRedirect && len(header.Peek("Location")) == 0 { // its body has the upstream's address too
			ctx.Error("Bad Gateway", fasthttp.StatusBadGateway)
		}
	}
}

func Example_fasthttp() {
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "/login")
		w.Header()["Set-Cookie"] = []string{"id=1; Path=/", "id=2; Path=/files"}
		rewritetest.Echo(w, r)
	}))
	defer upstream.Close()
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	handler := newFastProxy(program, upstream.Listener.Addr().String())

	// A real proxy would pass handler to fasthttp.ListenAndServe.
	var ctx fasthttp.RequestCtx
	ctx.Request.SetRequestURI("http://shop.example/api/files/a%2Fb")
	handler(&ctx)
	fmt.Printf("%d %s", ctx.Response.StatusCode(), ctx.Response.Body())
	fmt.Printf("%s\n", ctx.Response.Header.Peek("Location"))
	for _, cookie := range ctx.Response.Header.Cookies() {
		fmt.Printf("%s\n", cookie)
	}
	// Output:
	// 200 shop.example /files/a%2Fb
	// /api/login
	// id=1; Path=/api
	// id=2; Path=/api/files
}
