package sitehttp_test

import (
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/tempdir"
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
	bothPaths(t, func(rig *testRig) {
		for _, size := range []int{1, 32 << 10, 32<<10 + 1, 1 << 20, 1<<20 + 1, 2 << 20} {
			rig.run(fmt.Sprint(size, " bytes are sent twice"), func(rig *testRig) {
				body, dir := rig.readAll(noise(size)), rig.TempDir()
				addr, seen := rig.recorder(response(503, length(0)))
				e := buffering(addr)
				e.Retry = &ingress.Retry{Attempts: 2, OnStatus: []int{503}, NonIdempotent: true}
				p := rig.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Dir: dir, Disk: 1 << 20}}, e)
				for _, request := range []string{inOneChunk(body), upload("POST", body, "Expect: 100-continue")} {
					rig.expect(p.do(request), message{"status": "503", "Connection": ""})
					for range 2 {
						rig.expect(receive(rig, seen), message{"body": body, "Content-Length": strconv.Itoa(size), "Transfer-Encoding": "", "Expect": ""})
					}
					assert.EqualValues(rig, size, receive(rig, p.records).BytesIn)
				}
				assert.NoError(rig, os.Remove(dir), "no file is left")
			})
		}
		rig.run("an empty body", func(rig *testRig) {
			addr, seen := rig.recorder(ok(""))
			rig.proxy(sitehttp.Options{}, buffering(addr)).do(post(chunked) + lastChunk)
			rig.expect(receive(rig, seen), message{"Content-Length": "0", "Transfer-Encoding": ""})
		})
		rig.run("a backend may answer without reading", func(rig *testRig) {
			b := rig.backend(inTurn(func(w *wire, _ message) { w.send(ok("early")); <-rig.Context().Done() }, echoes))
			w := rig.proxy(sitehttp.Options{}, buffering(b.addr)).dial()
			rig.expect(w.do(upload("POST", kilobytes(16<<10))), message{"body": "early"})
			rig.expect(w.do(upload("POST", "next")), message{"body": "next"})
		})
	})
}

func TestStreamsWithoutRoomToBuffer(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	writable := t.TempDir()
	tempdir.Set(t, missing)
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
			bothPaths(t, func(rig *testRig) {
				addr, seen := rig.recorder(ok(""))
				e := buffering(addr)
				e.Defaults = tt.defaults
				p := rig.proxy(sitehttp.Options{Buffers: tt.buffers}, e)
				for _, size := range []int{1<<20 + 1, 3 << 20} {
					body := rig.readAll(noise(size))
					for _, request := range []string{inOneChunk(body), upload("POST", body)} {
						rig.expect(p.do(request), message{"status": "200"})
						rig.expect(receive(rig, seen), message{"body": body})
						record := receive(rig, p.records)
						assert.ErrorContains(rig, record.Unbuffered, tt.reason)
						assert.NoError(rig, record.Err)
						assert.EqualValues(rig, size, record.BytesIn)
					}
				}
				p.do(inOneChunk(kilobytes(32)))
				rig.expect(receive(rig, seen), message{"Content-Length": "32768"})
				assert.NoError(rig, receive(rig, p.records).Unbuffered, "what fits is still buffered")
			})
		})
	}
	newRig(t).simulate("the route's limit still holds", func(rig *testRig) {
		p := rig.proxy(sitehttp.Options{MaxBodySize: 1100 << 10}, buffering(rig.backend(echoes).addr))
		rig.expect(p.do(inOneChunk(kilobytes(1101))), message{"status": "413"})
	})
	newRig(t).simulate("what was read goes to the next endpoint", func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		endpoints := []string{rig.down(), addr}
		p := rig.proxy(sitehttp.Options{Endpoints: func(*ingress.Backend) []string { return endpoints }}, buffering(addr))
		body, attempts := rig.readAll(noise(2<<20)), 0
		for range endpoints {
			rig.expect(p.do(upload("POST", body)), message{"status": "200"})
			rig.expect(receive(rig, seen), message{"body": body})
			attempts += receive(rig, p.records).Attempts
		}
		assert.Equal(rig, 3, attempts)
	})
	newRig(t).simulate("others have used up the space", func(rig *testRig) {
		e := buffering(rig.backend(echoes).addr)
		e.Defaults = byDefault
		p := rig.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Dir: writable, Memory: -1, Disk: 100 << 10}}, e)
		p.dial().send(post(chunked) + chunk(kilobytes(132)))
		synctest.Wait()
		rig.expect(p.do(inOneChunk(kilobytes(33))), message{"status": "200", "body": kilobytes(33)})
		assert.ErrorContains(rig, receive(rig, p.records).Unbuffered, "used up")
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
		newRig(t).simulate(tt.name, func(rig *testRig) {
			b := rig.backend(echoes)
			p := rig.proxy(tt.opts, buffering(b.addr))
			rig.expect(p.do(tt.request), message{"status": tt.status})
			assert.ErrorContains(rig, receive(rig, p.records).Err, tt.reason)
			assert.Zero(rig, b.conns.Load())
			rig.expect(p.do(inOneChunk(kilobytes(99))), message{"status": "200"})
		})
	}
	newRig(t).simulate("requests share the space", func(rig *testRig) {
		p := rig.proxy(sitehttp.Options{Buffers: small}, buffering(rig.backend(echoes).addr))
		hog := p.dial()
		hog.send(post(chunked) + chunk(kilobytes(132)))
		synctest.Wait()
		rig.expect(p.do(inOneChunk(kilobytes(33))), message{"status": "503"})
		rig.expect(p.do(inOneChunk(kilobytes(32))), message{"status": "200"})
		rig.expect(p.do(upload("POST", kilobytes(133))), message{"status": "200"}) // is streamed
		hog.Close()
		synctest.Wait()
		rig.expect(p.do(inOneChunk(kilobytes(132))), message{"status": "200"})
	})
	newRig(t).simulate("memory", func(rig *testRig) {
		p := rig.proxy(sitehttp.Options{Buffers: sitehttp.Buffers{Memory: 2 << 20}}, buffering(rig.down()))
		before := liveHeap()
		for range 8 {
			p.dial().send(post(chunked) + chunk(kilobytes(2048)))
		}
		assert.Less(rig, liveHeap()-before, 2<<20+8*128<<10)
	})
}

// A lateBody calls meanwhile before its last byte, and takes a second for that.
type lateBody struct{ meanwhile func() }

func (b lateBody) Read(p []byte) (int, error) {
	b.meanwhile()
	time.Sleep(time.Second)
	return copy(p, "a"), io.EOF
}

func TestASlowUploadGoesToAnEndpointThatIsStillListed(t *testing.T) {
	newRig(t).simulate("", func(r *testRig) {
		first, second := r.named("first"), r.named("second")
		for _, size := range []int{10, 100_000} { // one is read at once, and the other is buffered
			for _, c := range []struct {
				after []string
				want  string
			}{
				{[]string{second}, "200 second"},
				{[]string{second, first}, "200 first"},
				{nil, "503 "},
			} {
				listed, e := []string{first}, api("files.test:80")
				e.BufferRequest = true
				h := sitehttp.New(r.site(e), &sitehttp.Options{DialContext: r.dialContext, Endpoints: func(*ingress.Backend) []string { return listed }})
				body := io.MultiReader(strings.NewReader(strings.Repeat("a", size-1)), lateBody{func() { listed = c.after }})
				w, upload := httptest.NewRecorder(), httptest.NewRequest("POST", "http://site.test/api", body)
				upload.ContentLength = int64(size)
				h.ServeHTTP(w, upload)
				assert.Contains(r, fmt.Sprint(w.Code, " ", w.Body), c.want, "%d bytes", size)
			}
		}
	})
}
