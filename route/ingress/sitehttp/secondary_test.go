package sitehttp_test

import (
	"cmp"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// noPods is an Upstream to which unlessNoPods gives no endpoints.
const noPods = "none:80"

func unlessNoPods(b *ingress.Backend) []string {
	if b.Upstream == noPods {
		return nil
	}
	return []string{b.Upstream}
}

func TestFallback(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		main := rig.named("main")
		for _, tt := range []struct {
			canary ingress.Backend
			want   map[string]int
		}{
			{ingress.Backend{Upstream: noPods}, map[string]int{"main": 4}},
			{ingress.Backend{Upstream: rig.named("canary")}, map[string]int{"main": 2, "canary": 2}},
			{ingress.Backend{Invalid: true, InvalidStatus: 503}, map[string]int{"main": 2, "503": 2}},
		} {
			e := api(main)
			tt.canary.Weight, tt.canary.Fallback = 1, &ingress.Backend{Upstream: main}
			e.Backends = append(e.Backends, tt.canary)
			assert.Equal(rig, tt.want, rig.proxy(sitehttp.Options{Endpoints: unlessNoPods}, e).tally(4, get()))
		}
	})
}

func TestErrorPages(t *testing.T) {
	type entry = ingress.Entry
	forbid := func(_ *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "DELETE" {
				sitehttp.Error(w, r, 403, nil)
			} else {
				next.ServeHTTP(w, r)
			}
		})
	}
	bothPaths(t, func(rig *testRig) {
		for name, tt := range map[string]struct {
			edit    func(*entry)
			request string
			asked   message // of the page's backend; nil if the backend's own 401 is passed on
		}{
			"intercepted": {request: upload("POST", "abc", "Accept: text/html", "X-Code: 1", "Range: bytes=0-0"), asked: message{
				"method": "GET", "target": "/", "body": "", "Host": "site.test", "Range": "", "X-Code": "401", "X-Format": "text/html",
				"X-Original-Uri": "/api/x", "X-Namespace": "shop", "X-Ingress-Name": "api", "X-Service-Name": "api-0", "X-Service-Port": "80",
			}},
			"not intercepted": {edit: func(e *entry) { e.ErrorPages[0].Intercept = false }},
			"other status":    {edit: func(e *entry) { e.ErrorPages[0].Status = []int{404} }},
			"page is down":    {edit: func(e *entry) { e.ErrorPages[0].Backend.Upstream = rig.down() }},
			"page is invalid": {edit: func(e *entry) { e.ErrorPages[0].Backend.Invalid = true }},
			"backend is down": {edit: func(e *entry) { e.Backends[0].Upstream = rig.down() }, asked: message{"X-Code": "502"}},
			"guard":           {request: upload("DELETE", "abc"), asked: message{"X-Code": "403", "method": "GET"}},
			"too large":       {request: upload("POST", "too long"), asked: message{"X-Code": "413", "X-Forwarded-Proto": "http"}},
			"fixed response":  {edit: func(e *entry) { e.Respond(403, "") }, asked: message{"X-Code": "403"}},
			"no endpoints": {
				edit: func(e *entry) { e.Backends[0].Upstream = noPods }, request: upload("POST", "abc"),
				asked: message{"X-Code": "503", "method": "POST", "target": "/v2/x", "body": "abc"},
			},
		} {
			rig.run(name, func(rig *testRig) {
				pages, seen := rig.recorder(response(502, length(4)) + "page")
				app := rig.backend(replies(response(401, "WWW-Authenticate: Basic", length(3)) + "app"))
				e := api(app.addr)
				e.MaxBodySize, e.ResponseHeaders = 3, []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "1"}}
				e.ErrorPages = []ingress.ErrorPage{{Backend: ingress.Backend{Upstream: pages}, Status: []int{401, 403, 413, 502}, Intercept: true, NoEndpoints: true}}
				if tt.edit != nil {
					tt.edit(&e)
				}
				got := rig.proxy(sitehttp.Options{Endpoints: unlessNoPods, Middleware: forbid}, e).do(cmp.Or(tt.request, get()))
				if app.requests.Load() > 0 {
					rig.expect(got, message{"Www-Authenticate": "Basic"})
				}
				if tt.asked == nil {
					rig.expect(got, message{"status": "401", "body": "app", "A": "1"})
				} else if rig.expect(got, message{"status": "502", "body": "page", "A": "1"}) {
					rig.expect(receive(rig, seen), tt.asked)
				}
				assert.Empty(rig, seen)
			})
		}
	})
}

func TestMirrors(t *testing.T) {
	mirrored := func(rig *testRig, opts sitehttp.Options, addr string, m ingress.Mirror) *proxy {
		e := api(rig.backend(echoes).addr)
		m.Backend.Upstream = addr
		e.Mirrors, e.RequestHeaders = []ingress.Mirror{m}, []ingress.HeaderOp{{Name: "A", Value: "1"}}
		return rig.proxy(opts, e)
	}
	all, large := ingress.Mirror{Percent: 100}, strings.Repeat("x", 1<<20)
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(response(500, length(0)))
		p := mirrored(rig, sitehttp.Options{}, addr, all)
		for request, body := range map[string]string{post(): "", upload("POST", "abc"): "abc", upload("POST", large): large, post(chunked) + chunk("abc") + lastChunk: "abc"} {
			rig.expect(p.do(request), message{"status": "200", "body": body})
			rig.expect(receive(rig, seen), message{"method": "POST", "target": "/v2/x", "Host": "site.test", "A": "1", "body": body})
			assert.Zero(rig, receive(rig, p.records).MirrorsSkipped)
		}
		for _, request := range []string{upload("POST", large+"x"), post(chunked) + chunk(large) + chunk("x") + lastChunk, post(chunked) + chunk("abc") + "?\r\n"} {
			p.do(request)
			assert.Equal(rig, 1, receive(rig, p.records).MirrorsSkipped)
		}
		p = mirrored(rig, sitehttp.Options{}, addr, ingress.Mirror{Percent: 100, Host: "copy.test", Target: "/copy$request_uri?by=$http_by", NoBody: true})
		rig.expect(p.do(upload("PUT", "abc", "By: me")), message{"body": "abc"})
		rig.expect(receive(rig, seen), message{"method": "PUT", "target": "/copy/api/x?by=me", "Host": "copy.test", "body": ""})
		rig.expect(mirrored(rig, sitehttp.Options{}, rig.down(), all).do(get()), message{"status": "200"})
	})
	newRig(t).simulate("percent", func(rig *testRig) {
		for percent, tolerance := range map[float64]float64{0: 0, 25: 55} { // six standard deviations
			copies := rig.backend(replies(ok("")))
			mirrored(rig, sitehttp.Options{}, copies.addr, ingress.Mirror{Percent: percent}).tally(400, get())
			synctest.Wait()
			assert.InDelta(rig, 4*percent, copies.requests.Load(), tolerance)
		}
	})
	newRig(t).simulate("a mirror that hangs", func(rig *testRig) {
		var skipped atomic.Int64
		copies := rig.backend(staysSilent)
		p := mirrored(rig, sitehttp.Options{Done: func(_ *http.Request, r sitehttp.Record) { skipped.Add(int64(r.MirrorsSkipped)) }}, copies.addr, all)
		for range 2 {
			start := time.Now()
			assert.Equal(rig, map[string]int{"abc": 260}, p.tally(260, upload("POST", "abc")))
			synctest.Wait()
			assert.Zero(rig, time.Since(start))
			assert.EqualValues(rig, 4, skipped.Swap(0))
			time.Sleep(61 * time.Second)
			assert.Zero(rig, copies.open.Load())
		}
	})
}

func TestErrorPageForAStalledBody(t *testing.T) {
	newRig(t).simulate("408", func(rig *testRig) {
		e := api(rig.backend(echoes).addr)
		pages := rig.backend(replies(response(408, length(4)) + "page"))
		e.ErrorPages = []ingress.ErrorPage{{Status: []int{408}, Backend: ingress.Backend{Upstream: pages.addr}}}
		rig.expect(rig.proxy(sitehttp.Options{}, e).do(post(length(9))+"a"), message{"status": "408", "body": "page", "Connection": "close"})
	})
}

func TestErrorPageKeepsTheStatus(t *testing.T) {
	file := response(200, `ETag: "1"`, "Cache-Control: max-age=3600", "Content-Type: text/html", length(4)) + "page"
	bothPaths(t, func(rig *testRig) {
		for name, tt := range map[string]struct {
			upstream, page string
			keep           bool
			want           message
		}{
			"outage":       {rig.down(), file, true, message{"status": "502", "body": "page", "Content-Type": "text/html", "Etag": "", "Cache-Control": "no-store"}},
			"by default":   {rig.down(), file, false, message{"status": "200", "body": "page", "Etag": `"1"`}},
			"empty page":   {rig.down(), response(204), true, message{"status": "502", "body": ""}},
			"no endpoints": {noPods, file, true, message{"status": "503", "body": "page"}},
			"intercepted":  {rig.backend(replies(response(404, length(0)))).addr, file, true, message{"status": "404", "body": "page"}},
			"no error":     {rig.backend(replies(response(201, length(0)))).addr, file, true, message{"status": "201", "body": ""}},
		} {
			rig.run(name, func(rig *testRig) {
				e := api(tt.upstream)
				e.ErrorPages = []ingress.ErrorPage{{
					Backend: ingress.Backend{Upstream: rig.backend(replies(tt.page)).addr},
					Status:  []int{404, 502}, Intercept: true, NoEndpoints: true, KeepStatus: tt.keep,
				}}
				rig.expect(rig.proxy(sitehttp.Options{Endpoints: unlessNoPods}, e).do(upload("POST", "abc")), tt.want)
			})
		}
	})
}
