package sitehttp_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func buffering(addr string) ingress.Entry {
	e := api(addr)
	e.BufferRequest = true
	return e
}

func inOneChunk(body string) string { return post(chunked) + chunk(body) + lastChunk }

func TestBuffering(t *testing.T) {
	bothPaths(t, func(t *rig) {
		for _, size := range []int{1, 32 << 10, 32<<10 + 1, 1 << 20, 1<<20 + 1, 2 << 20} {
			t.run(fmt.Sprint(size, " bytes are sent twice"), func(t *rig) {
				body, dir := t.readAll(noise(size)), t.TempDir()
				addr, seen := t.recorder(response(503, length(0)))
				e := buffering(addr)
				e.Retry = &ingress.Retry{Attempts: 2, OnStatus: []int{503}, NonIdempotent: true}
				p := t.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Dir: dir, Disk: 1 << 20}}, e)
				for _, request := range []string{inOneChunk(body), upload("POST", body, "Expect: 100-continue")} {
					t.expect(p.do(request), message{"status": "503", "Connection": ""})
					for range 2 {
						t.expect(receive(t, seen), message{"body": body, "Content-Length": strconv.Itoa(size), "Transfer-Encoding": "", "Expect": ""})
					}
					assert.EqualValues(t, size, receive(t, p.records).BytesIn)
				}
				assert.NoError(t, os.Remove(dir), "no file is left")
			})
		}
		t.run("an empty body", func(t *rig) {
			addr, seen := t.recorder(ok(""))
			t.proxy(sitehttp.Options{}, buffering(addr)).do(post(chunked) + lastChunk)
			t.expect(receive(t, seen), message{"Content-Length": "0", "Transfer-Encoding": ""})
		})
		t.run("a backend may answer without reading", func(t *rig) {
			b := t.backend(inTurn(func(w *wire, _ message) { w.send(ok("early")); <-t.Context().Done() }, echoes))
			w := t.proxy(sitehttp.Options{}, buffering(b.addr)).dial()
			t.expect(w.do(upload("POST", kilobytes(16<<10))), message{"body": "early"})
			t.expect(w.do(upload("POST", "next")), message{"body": "next"})
		})
	})
}

func TestStreamsWithoutRoomToBuffer(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	writable := t.TempDir()
	t.Setenv("TMPDIR", missing)
	byDefault := []string{"request buffering"}
	for _, tt := range []struct {
		name, reason string
		defaults     []string
		buffers      sitehttp.Buffers
	}{
		{"no temporary directory", "no writable temporary directory", byDefault, sitehttp.Buffers{}},
		{"no temporary directory, although asked to buffer", "no writable temporary directory", nil, sitehttp.Buffers{}},
		{"a directory that is missing", "Buffers.Dir", byDefault, sitehttp.Buffers{Dir: missing}},
		{"more than all the space", "Buffers.Disk", byDefault, sitehttp.Buffers{Dir: writable, Memory: -1, Disk: 100 << 10}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			bothPaths(t, func(t *rig) {
				addr, seen := t.recorder(ok(""))
				e := buffering(addr)
				e.Defaults = tt.defaults
				p := t.proxy(sitehttp.Options{Buffers: tt.buffers}, e)
				for _, size := range []int{1<<20 + 1, 3 << 20} {
					body := t.readAll(noise(size))
					for _, request := range []string{inOneChunk(body), upload("POST", body)} {
						t.expect(p.do(request), message{"status": "200"})
						t.expect(receive(t, seen), message{"body": body})
						record := receive(t, p.records)
						assert.ErrorContains(t, record.Unbuffered, tt.reason)
						assert.NoError(t, record.Err)
						assert.EqualValues(t, size, record.BytesIn)
					}
				}
				p.do(inOneChunk(kilobytes(32)))
				t.expect(receive(t, seen), message{"Content-Length": "32768"})
				assert.NoError(t, receive(t, p.records).Unbuffered, "what fits is still buffered")
			})
		})
	}
	newRig(t).simulate("the route's limit still holds", func(t *rig) {
		p := t.proxy(sitehttp.Options{MaxBodySize: 1100 << 10}, buffering(t.backend(echoes).addr))
		t.expect(p.do(inOneChunk(kilobytes(1101))), message{"status": "413"})
	})
	newRig(t).simulate("what was read goes to the next endpoint", func(t *rig) {
		addr, seen := t.recorder(ok(""))
		endpoints := []string{t.down(), addr}
		p := t.proxy(sitehttp.Options{Endpoints: func(*ingress.Backend) []string { return endpoints }}, buffering(addr))
		body, attempts := t.readAll(noise(2<<20)), 0
		for range endpoints {
			t.expect(p.do(upload("POST", body)), message{"status": "200"})
			t.expect(receive(t, seen), message{"body": body})
			attempts += receive(t, p.records).Attempts
		}
		assert.Equal(t, 3, attempts)
	})
	newRig(t).simulate("others have used up the space", func(t *rig) {
		e := buffering(t.backend(echoes).addr)
		e.Defaults = byDefault
		p := t.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Dir: writable, Memory: -1, Disk: 100 << 10}}, e)
		p.dial().send(post(chunked) + chunk(kilobytes(132)))
		synctest.Wait()
		t.expect(p.do(inOneChunk(kilobytes(33))), message{"status": "200", "body": kilobytes(33)})
		assert.ErrorContains(t, receive(t, p.records).Unbuffered, "used up")
	})
}

func TestBufferLimits(t *testing.T) {
	small := sitehttp.Buffers{Memory: -1, Disk: 100 << 10}
	for _, tt := range []struct {
		name, request, status, reason string
		opts                          sitehttp.Options
	}{
		{"the route's limit", inOneChunk(kilobytes(100)), "413", "too large", sitehttp.Options{MaxBodySize: 99 << 10}},
		{"more than all the space", inOneChunk(kilobytes(133)), "413", "Buffers.Disk", sitehttp.Options{Buffers: small}},
		{"no directory", inOneChunk(kilobytes(1025)), "507", "Buffers.Dir", sitehttp.Options{Buffers: sitehttp.Buffers{Dir: filepath.Join(t.TempDir(), "missing")}}},
		{"a broken body", post(chunked) + chunk(kilobytes(132)) + "zz\r\n", "400", "malformed", sitehttp.Options{Buffers: small}},
	} {
		newRig(t).simulate(tt.name, func(t *rig) {
			b := t.backend(echoes)
			p := t.proxy(tt.opts, buffering(b.addr))
			t.expect(p.do(tt.request), message{"status": tt.status})
			assert.ErrorContains(t, receive(t, p.records).Err, tt.reason)
			assert.Zero(t, b.conns.Load())
			t.expect(p.do(inOneChunk(kilobytes(99))), message{"status": "200"})
		})
	}
	newRig(t).simulate("requests share the space", func(t *rig) {
		p := t.proxy(sitehttp.Options{Buffers: small}, buffering(t.backend(echoes).addr))
		hog := p.dial()
		hog.send(post(chunked) + chunk(kilobytes(132)))
		synctest.Wait()
		t.expect(p.do(inOneChunk(kilobytes(33))), message{"status": "503"})
		t.expect(p.do(inOneChunk(kilobytes(32))), message{"status": "200"})
		t.expect(p.do(upload("POST", kilobytes(133))), message{"status": "200"}) // is streamed
		hog.Close()
		synctest.Wait()
		t.expect(p.do(inOneChunk(kilobytes(132))), message{"status": "200"})
	})
	newRig(t).simulate("memory", func(t *rig) {
		p := t.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Memory: 2 << 20}}, buffering(t.down()))
		before := liveHeap()
		for range 8 {
			p.dial().send(post(chunked) + chunk(kilobytes(2048)))
		}
		assert.Less(t, liveHeap()-before, 2<<20+8*128<<10)
	})
}
