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
func (t *rig) play(steps [][]byte) (responses []message) {
	fill := func(text string, i int) string { return strings.ReplaceAll(text, "<id>", fmt.Sprintf("%04d", i)) }
	quirkOf := func(i int) quirk { return quirks[int(steps[i][1])%len(quirks)] }
	var busy sync.Mutex // held while the backend responds
	var last *wire
	b := t.backend(func(w *wire, r message) {
		i, err := strconv.Atoi(r["X-Id"])
		if !assert.NoError(t, err, "a body was taken for a request") {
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
	if t.transport {
		// The reference never reuses a connection, so it cannot mix responses up.
		opts.Transport = &http.Transport{DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: 1 << 20}
	}
	p := t.proxy(opts, api(b.addr))
	for i, step := range steps {
		got := p.dial().do(fill(requestForms[int(step[0])%len(requestForms)], i))
		receive(t, p.records)
		if got["status"] != "502" {
			require.Equal(t, fill("<id>", i), got["X-Id"], "step %d got %.100q", i, got)
		}
		require.NotContains(t, got["body"], "stray")
		busy.Lock()
		last.send(quirkOf(i).idle)
		if quirkOf(i).closes {
			last.Close()
		}
		busy.Unlock()
		// These depend on timing.
		delete(got, "Date")
		delete(got, "Connection")
		responses = append(responses, got)
	}
	return responses
}

// Under load a connection is wanted the moment it is free, before http.Transport
// would notice what is left on it.
func TestStrayResponsesUnderLoad(t *testing.T) {
	sloppy := func(w *wire, r message) { w.send(ok(r["X-Id"]+w.readBody(r)["body"]) + stray) }
	for _, scheme := range []string{"http", "https"} {
		newRig(t).run(scheme, func(t *rig) {
			l := t.listen()
			certificate, trust := t.certificate()
			if scheme == "https" {
				l = tls.NewListener(l, &tls.Config{Certificates: certificate, DynamicRecordSizingDisabled: true})
			}
			e := api(t.backendOn(l, sloppy).addr)
			e.Backends[0].Scheme, e.Timeouts.Connect = scheme, t.patience
			p := t.proxy(sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}, e)
			p.checkEchoes(16, scaled(40))()
		})
	}
}

func TestConnectionsExpireUnderLoad(t *testing.T) {
	for _, protocol := range []ingress.Protocol{ingress.HTTP1, ingress.HTTP2} {
		newRig(t).run(string(protocol), func(t *rig) {
			e := api(t.server(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("X-Id"), t.readAll(r.Body)) }))
			e.Backends[0].Protocol = protocol
			t.proxy(sitehttp.Options{MaxConnAge: 20 * time.Millisecond}, e).checkEchoes(16, scaled(100))()
		})
	}
}

func TestReusedConnections(t *testing.T) {
	bothPaths(t, func(t *rig) {
		t.run("a late response is dropped", func(t *rig) {
			// The second request is answered only if a third arrives on its connection.
			late := func(w *wire, r message) {
				if r["X-Id"] == "2" {
					w.readHead()
				}
				echoes(w, r)
			}
			e := api(t.backend(late).addr)
			hasty := e
			hasty.Pattern.Path, hasty.Source.Path, hasty.Timeouts.Read = "/hasty", 1, 20*time.Millisecond
			w := t.proxy(sitehttp.Options{}, e, hasty).dial()
			t.expect(w.do(get("X-Id: 1")), message{"body": "1"})
			t.expect(w.do(request("GET /hasty", "X-Id: 2")), message{"status": "504"})
			t.expect(w.do(get("X-Id: 3")), message{"body": "3"})
		})
	})

	// These cases depend on reuse, which http.Transport forgoes on a busy machine.
	newRig(t).run("every kind of response frees its connection", func(t *rig) {
		b := t.backend(inTurn(replies(sized), replies(inChunks), replies(response(204)), replies(response(103)+sized), replies(response(200, length(9)))))
		w := t.proxyTo(b.addr).dial()
		for _, request := range []string{get(), get(), post(), get(), request("HEAD /api"), request("HEAD /api")} {
			assert.Regexp(t, "20[04]", w.do(request)["status"])
		}
		assert.EqualValues(t, 1, b.conns.Load())
	})
	newRig(t).run("the client leaves", func(t *rig) {
		_, client, upstream := t.begin(get())
		upstream.send(ok(""))
		client.read()
		client.send(get())
		upstream.read()
		client.Close()
		assert.Empty(t, upstream.rest())
	})
	newRig(t).run("the backend exits as a GET arrives", func(t *rig) {
		l := t.listen()
		t.dial(l.Addr().String()) // keeps the port from other programs
		exits := func(w *wire, _ message) { l.Close(); w.Close() }
		e := api(t.backendOn(l, inTurn(echoes, exits)).addr, t.named("b"))
		e.Retry = &ingress.Retry{Attempts: 2}
		w := t.proxy(sitehttp.Options{}, e).dial()
		for range 4 {
			t.expect(w.do(get()), message{"status": "200"})
		}
	})
}
