package sitehttp_test

// This file tests that a connection to a backend carries nothing from one request
// to the next.

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// stray is a response that no client may ever get.
var stray = ok("stray", "X-Id: stray")

// A quirk is one way for a backend to respond.
type quirk struct {
	text   string // <id> stands for the four digits that identify the request
	idle   string // is sent once the client has its response
	early  bool   // the request's body is read after responding
	closes bool
	cut    bool // only a prefix of text is sent
}

const tag = "X-Id: <id>"

var (
	sized    = ok("<id>", tag)
	inChunks = response(200, tag, chunked, "Trailer: A") + chunk("<id>") + head("0", "A: <id>")
	quirks   = []quirk{
		{text: sized},
		{text: inChunks},
		{text: sized, early: true},
		{text: sized, closes: true},
		{text: sized, idle: stray},
		{text: sized, idle: response(408, length(0)), closes: true},
		{text: sized + stray},
		{text: sized + "\r\n"},
		{text: inChunks + stray},
		{text: ok(kilobytes(16), tag) + stray},
		{text: ok("<id>", tag, "Connection: close") + stray},
		{text: response(204, tag, length(len(stray))) + stray},
		{text: response(304, tag, length(len(stray))) + stray},
		{text: response(304, tag, chunked) + lastChunk},
		{text: response(100) + response(102) + response(103, length(4)) + sized},
		{text: strings.Repeat(response(103), 200) + sized},
		{text: response(101, webSocket) + stray},
		{text: response(200, tag) + "<id>", closes: true},
		{text: sized, cut: true, closes: true},
		{text: response(103) + inChunks, cut: true, closes: true},
		{text: response(200, tag, length(0), length(len(stray))) + stray},
		{text: response(200, tag, length(-1)) + stray},
		{text: response(200, tag, length(100), chunked) + lastChunk + stray},
		{text: response(200, tag, chunked) + "zz\r\n" + stray},
		{text: response(200, tag, "no colon") + stray},
		{text: "HTTP/1.1 200 OK\r\nA: " + kilobytes(1100)},
	}
	requestForms = []string{get(tag), request("HEAD /api/x", tag), upload("POST", get(), tag), post(tag, chunked) + chunk(get()) + lastChunk}
)

// FuzzPaths holds the two paths against each other. Every three bytes of a script
// choose a form of request, a quirk and where to cut the response.
func FuzzPaths(f *testing.F) {
	for q := range byte(len(quirks)) {
		for form := range byte(len(requestForms)) {
			f.Add([]byte{form, q, 50 + form, form, 0, 0, form, q, 40 * form, form, 1, 0})
		}
	}
	f.Fuzz(func(t *testing.T, script []byte) {
		steps := slices.Collect(slices.Chunk(script[:min(len(script)/3, 8)*3], 3))
		own, reference := newRig(t), newRig(t)
		reference.transport = true
		assert.Equal(t, reference.play(steps), own.play(steps))
	})
}

// play sends each step's request from a new client, and returns the responses.
func (rig *testRig) play(steps [][]byte) (responses []message) {
	fill := func(text string, i int) string { return strings.ReplaceAll(text, "<id>", fmt.Sprintf("%04d", i)) }
	quirkOf := func(i int) quirk { return quirks[int(steps[i][1])%len(quirks)] }
	var busy sync.Mutex // held while the backend responds
	var last *wire
	b := rig.backend(func(w *wire, r message) {
		i, err := strconv.Atoi(r["X-Id"])
		if !assert.NoError(rig, err, "a body was taken for a request") {
			return
		}
		busy.Lock()
		defer busy.Unlock()
		last = w
		q := quirkOf(i)
		if q.early {
			defer w.readBody(r)
		} else {
			w.readBody(r)
		}
		text := fill(q.text, i)
		if q.cut {
			text = text[:int(steps[i][2])%len(text)]
		}
		w.send(text)
		if q.closes && q.idle == "" {
			w.Close()
		}
	})
	var opts sitehttp.Options
	if rig.transport {
		// The reference never reuses a connection, so it cannot mix responses up.
		opts.Transport = &http.Transport{DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: 1 << 20}
	}
	p := rig.proxy(opts, api(b.addr))
	for i, step := range steps {
		got := p.dial().do(fill(requestForms[int(step[0])%len(requestForms)], i))
		receive(rig, p.records)
		if got["status"] != "502" {
			require.Equal(rig, fill("<id>", i), got["X-Id"], "step %d got %.100q", i, got)
		}
		require.NotContains(rig, got["body"], "stray")
		busy.Lock()
		last.send(quirkOf(i).idle)
		if quirkOf(i).closes {
			last.Close()
		}
		busy.Unlock()
		// These depend on timing.
		delete(got, "Date")
		delete(got, "Connection")
		if sinceGo128 && strings.Contains(quirkOf(i).text, chunked) {
			delete(got, "Content-Length") // the reference drops it even from an answer to HEAD
		}
		responses = append(responses, got)
	}
	return responses
}

// Under load a connection is wanted the moment it is free, before http.Transport
// would notice what is left on it.
func TestHeavyStrayResponsesUnderLoad(t *testing.T) {
	sloppy := func(w *wire, r message) { w.send(ok(r["X-Id"]+w.readBody(r)["body"]) + stray) }
	for _, scheme := range []string{"http", "https"} {
		newRig(t).run(scheme, func(rig *testRig) {
			l := rig.listen()
			certificate, trust := rig.certificate()
			if scheme == "https" {
				l = tls.NewListener(l, &tls.Config{Certificates: certificate, DynamicRecordSizingDisabled: true})
			}
			e := api(rig.backendOn(l, sloppy).addr)
			e.Backends[0].Scheme, e.Timeouts.Connect = scheme, rig.patience
			p := rig.proxy(sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}, e)
			p.checkEchoes(16, scaled(t, 40))()
		})
	}
}

func TestHeavyConnectionsExpireUnderLoad(t *testing.T) {
	for _, protocol := range []ingress.Protocol{ingress.HTTP1, ingress.HTTP2} {
		newRig(t).run(string(protocol), func(rig *testRig) {
			e := api(rig.server(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("X-Id"), rig.readAll(r.Body)) }))
			e.Backends[0].Protocol = protocol
			rig.proxy(sitehttp.Options{MaxConnAge: 20 * time.Millisecond}, e).checkEchoes(16, scaled(t, 100))()
		})
	}
}

func TestReusedConnections(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		rig.run("a late response is dropped", func(rig *testRig) {
			// The second request is answered only if a third arrives on its connection.
			late := func(w *wire, r message) {
				if r["X-Id"] == "2" {
					w.readHead()
				}
				echoes(w, r)
			}
			e := api(rig.backend(late).addr)
			hasty := e
			hasty.Pattern.Path, hasty.Source.Path, hasty.Timeouts.Read = "/hasty", 1, 20*time.Millisecond
			w := rig.proxy(sitehttp.Options{}, e, hasty).dial()
			rig.expect(w.do(get("X-Id: 1")), message{"body": "1"})
			rig.expect(w.do(request("GET /hasty", "X-Id: 2")), message{"status": "504"})
			rig.expect(w.do(get("X-Id: 3")), message{"body": "3"})
		})
	})

	// These cases depend on reuse, which http.Transport forgoes on a busy machine.
	newRig(t).run("every kind of response frees its connection", func(rig *testRig) {
		b := rig.backend(inTurn(replies(sized), replies(inChunks), replies(response(204)), replies(response(103)+sized), replies(response(200, length(9)))))
		w := rig.proxyTo(b.addr).dial()
		for _, request := range []string{get(), get(), post(), get(), request("HEAD /api"), request("HEAD /api")} {
			assert.Regexp(rig, "20[04]", w.do(request)["status"])
		}
		assert.EqualValues(rig, 1, b.conns.Load())
	})
	newRig(t).run("the client leaves", func(rig *testRig) {
		_, client, upstream := rig.begin(get())
		upstream.send(ok(""))
		client.read()
		client.send(get())
		upstream.read()
		client.Close()
		assert.Empty(rig, upstream.rest())
	})
	newRig(t).run("the backend exits as a GET arrives", func(rig *testRig) {
		l := rig.listen()
		rig.dial(l.Addr().String()) // keeps the port from other programs
		exits := func(w *wire, _ message) { l.Close(); w.Close() }
		e := api(rig.backendOn(l, inTurn(echoes, exits)).addr, rig.named("b"))
		e.Retry = &ingress.Retry{Attempts: 2}
		w := rig.proxy(sitehttp.Options{}, e).dial()
		for range 4 {
			rig.expect(w.do(get()), message{"status": "200"})
		}
	})
}
