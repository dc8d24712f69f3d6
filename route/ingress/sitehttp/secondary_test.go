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
	bothPaths(t, func(t *rig) {
		main := t.named("main")
		for _, tt := range []struct {
			canary ingress.Backend
			want   map[string]int
		}{
			{ingress.Backend{Upstream: noPods}, map[string]int{"main": 4}},
			{ingress.Backend{Upstream: t.named("canary")}, map[string]int{"main": 2, "canary": 2}},
			{ingress.Backend{Invalid: true, InvalidStatus: 503}, map[string]int{"main": 2, "503": 2}},
		} {
			e := api(main)
			tt.canary.Weight, tt.canary.Fallback = 1, &ingress.Backend{Upstream: main}
			e.Backends = append(e.Backends, tt.canary)
			assert.Equal(t, tt.want, t.proxy(sitehttp.Options{Endpoints: unlessNoPods}, e).tally(4, get()))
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
	bothPaths(t, func(t *rig) {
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
			"page is down":    {edit: func(e *entry) { e.ErrorPages[0].Backend.Upstream = t.down() }},
			"page is invalid": {edit: func(e *entry) { e.ErrorPages[0].Backend.Invalid = true }},
			"backend is down": {edit: func(e *entry) { e.Backends[0].Upstream = t.down() }, asked: message{"X-Code": "502"}},
			"guard":           {request: upload("DELETE", "abc"), asked: message{"X-Code": "403", "method": "GET"}},
			"too large":       {request: upload("POST", "too long"), asked: message{"X-Code": "413", "X-Forwarded-Proto": "http"}},
			"fixed response":  {edit: func(e *entry) { e.Respond(403, "") }, asked: message{"X-Code": "403"}},
			"no endpoints": {
				edit: func(e *entry) { e.Backends[0].Upstream = noPods }, request: upload("POST", "abc"),
				asked: message{"X-Code": "503", "method": "POST", "target": "/v2/x", "body": "abc"},
			},
		} {
			t.run(name, func(t *rig) {
				pages, seen := t.recorder(response(502, length(4)) + "page")
				app := t.backend(replies(response(401, "WWW-Authenticate: Basic", length(3)) + "app"))
				e := api(app.addr)
				e.MaxBodySize, e.ResponseHeaders = 3, []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "1"}}
				e.ErrorPages = []ingress.ErrorPage{{Backend: ingress.Backend{Upstream: pages}, Status: []int{401, 403, 413, 502}, Intercept: true, NoEndpoints: true}}
				if tt.edit != nil {
					tt.edit(&e)
				}
				got := t.proxy(sitehttp.Options{Endpoints: unlessNoPods, Middleware: forbid}, e).do(cmp.Or(tt.request, get()))
				if app.requests.Load() > 0 {
					t.expect(got, message{"Www-Authenticate": "Basic"})
				}
				if tt.asked == nil {
					t.expect(got, message{"status": "401", "body": "app", "A": "1"})
				} else if t.expect(got, message{"status": "502", "body": "page", "A": "1"}) {
					t.expect(receive(t, seen), tt.asked)
				}
				assert.Empty(t, seen)
			})
		}
	})
}

func TestMirrors(t *testing.T) {
	mirrored := func(t *rig, opts sitehttp.Options, addr string, m ingress.Mirror) *proxy {
		e := api(t.backend(echoes).addr)
		m.Backend.Upstream = addr
		e.Mirrors, e.RequestHeaders = []ingress.Mirror{m}, []ingress.HeaderOp{{Name: "A", Value: "1"}}
		return t.proxy(opts, e)
	}
	all, large := ingress.Mirror{Percent: 100}, strings.Repeat("x", 1<<20)
	bothPaths(t, func(t *rig) {
		addr, seen := t.recorder(response(500, length(0)))
		p := mirrored(t, sitehttp.Options{}, addr, all)
		for request, body := range map[string]string{post(): "", upload("POST", "abc"): "abc", upload("POST", large): large, post(chunked) + chunk("abc") + lastChunk: "abc"} {
			t.expect(p.do(request), message{"status": "200", "body": body})
			t.expect(receive(t, seen), message{"method": "POST", "target": "/v2/x", "Host": "site.test", "A": "1", "body": body})
			assert.Zero(t, receive(t, p.records).MirrorsSkipped)
		}
		for _, request := range []string{upload("POST", large+"x"), post(chunked) + chunk(large) + chunk("x") + lastChunk, post(chunked) + chunk("abc") + "?\r\n"} {
			p.do(request)
			assert.Equal(t, 1, receive(t, p.records).MirrorsSkipped)
		}
		p = mirrored(t, sitehttp.Options{}, addr, ingress.Mirror{Percent: 100, Host: "copy.test", Target: "/copy$request_uri?by=$http_by", NoBody: true})
		t.expect(p.do(upload("PUT", "abc", "By: me")), message{"body": "abc"})
		t.expect(receive(t, seen), message{"method": "PUT", "target": "/copy/api/x?by=me", "Host": "copy.test", "body": ""})
		t.expect(mirrored(t, sitehttp.Options{}, t.down(), all).do(get()), message{"status": "200"})
	})
	newRig(t).simulate("percent", func(t *rig) {
		for percent, tolerance := range map[float64]float64{0: 0, 25: 55} { // six standard deviations
			copies := t.backend(replies(ok("")))
			mirrored(t, sitehttp.Options{}, copies.addr, ingress.Mirror{Percent: percent}).tally(400, get())
			synctest.Wait()
			assert.InDelta(t, 4*percent, copies.requests.Load(), tolerance)
		}
	})
	newRig(t).simulate("a mirror that hangs", func(t *rig) {
		var skipped atomic.Int64
		copies := t.backend(staysSilent)
		p := mirrored(t, sitehttp.Options{Done: func(_ *http.Request, r sitehttp.Record) { skipped.Add(int64(r.MirrorsSkipped)) }}, copies.addr, all)
		for range 2 {
			start := time.Now()
			assert.Equal(t, map[string]int{"abc": 260}, p.tally(260, upload("POST", "abc")))
			synctest.Wait()
			assert.Zero(t, time.Since(start))
			assert.EqualValues(t, 4, skipped.Swap(0))
			time.Sleep(61 * time.Second)
			assert.Zero(t, copies.open.Load())
		}
	})
}

func TestErrorPageForAStalledBody(t *testing.T) {
	newRig(t).simulate("408", func(t *rig) {
		e := api(t.backend(echoes).addr)
		pages := t.backend(replies(response(408, length(4)) + "page"))
		e.ErrorPages = []ingress.ErrorPage{{Status: []int{408}, Backend: ingress.Backend{Upstream: pages.addr}}}
		t.expect(t.proxy(sitehttp.Options{}, e).do(post(length(9))+"a"), message{"status": "408", "body": "page", "Connection": "close"})
	})
}
