package sitehttp

import (
	"bytes"
	"cmp"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/variable"
)

// A copy that would exceed one of these limits is not sent, so that a slow mirror
// never holds up the requests themselves.
const (
	maxCopies     = 256      // in progress, for each mirror's Upstream
	maxCopiedBody = 1 << 20  // for each request
	maxCopyMemory = 64 << 20 // for each Handler
	copyOverhead  = 32 << 10 // what a copy is charged besides its headers and body
	copyTimeout   = time.Minute
)

type mirror struct {
	*ingress.Mirror
	route  *route
	target []variable.Piece
}

// mirror sends the copies that have no body. The function that it returns sends the
// others, once the request has been forwarded.
func (x *exchange) mirror() (finish func()) {
	var waiting []*mirror
	for i := range x.route.mirrors {
		switch m := &x.route.mirrors[i]; {
		case x.upgrade != "" || rand.Float64()*100 >= m.Percent:
		case x.r.ContentLength != 0 && !m.NoBody:
			waiting = append(waiting, m)
		case !x.sendCopy(m, nil):
			x.rec.MirrorsSkipped++
		}
	}
	if waiting == nil || x.r.ContentLength > maxCopiedBody {
		x.rec.MirrorsSkipped += len(waiting)
		return func() {}
	}
	original := x.r
	t := &tee{ReadCloser: original.Body, length: original.ContentLength, memory: &x.h.copyMemory}
	x.r = new(*original)
	x.r.Body = t
	return func() {
		x.r = original
		body, complete := t.end()
		if !complete {
			x.rec.MirrorsSkipped += len(waiting)
			return
		}
		for _, m := range waiting {
			if !x.sendCopy(m, body) {
				x.rec.MirrorsSkipped++
			}
		}
	}
}

// sendCopy starts a request to a mirror, and reports whether it could.
func (x *exchange) sendCopy(m *mirror, body []byte) bool {
	u := x.decision.Rewritten
	u.Host = cmp.Or(m.Host, u.Host)
	if m.target != nil {
		u = rewrite.URL{Scheme: u.Scheme, Host: u.Host}
		u.Path, u.RawQuery, _ = strings.Cut(x.expand(m.target), "?")
		if !strings.HasPrefix(u.Path, "/") {
			return false
		}
		if err := new(rewrite.Input).Clean(&u, nil); err != nil {
			return false
		}
	}
	size := copyOverhead + len(body)
	for name, values := range x.header {
		for _, value := range values {
			size += len(name) + len(value)
		}
	}
	copies, memory := &m.route.backends[0].balancer.copies, &x.h.copyMemory
	hasRoom := copies.Add(1) <= maxCopies
	if hasRoom {
		hasRoom = memory.take(int64(size))
	}
	if !hasRoom {
		copies.Add(-1)
		return false
	}
	y := x.aside(x.h.drained, discard{}, m.route, x.r.Method, u)
	y.r.Body, y.r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	go func() {
		defer copies.Add(-1)
		defer memory.give(int64(size))
		defer y.release()
		y.forward()
	}()
	return true
}

// A tee keeps what is read of a request body. A read may outlast the exchange.
type tee struct {
	io.ReadCloser
	length int64
	memory *quota

	mu              sync.Mutex
	kept            []byte
	complete, ended bool
}

func (t *tee) Read(p []byte) (int, error) {
	n, err := t.ReadCloser.Read(p)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = t.ended || len(t.kept)+n > maxCopiedBody
	if !t.ended {
		t.ended = !t.memory.take(int64(n))
	}
	if !t.ended {
		t.kept = append(t.kept, p[:n]...)
		t.complete = err == io.EOF || int64(len(t.kept)) == t.length
	}
	return n, err
}

func (t *tee) end() (body []byte, complete bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = true
	t.memory.give(int64(len(t.kept)))
	return t.kept, t.complete
}

// discard receives the response of a mirror.
type discard http.Header

func (d discard) Header() http.Header       { return http.Header(d) }
func (discard) WriteHeader(int)             {}
func (discard) Write(p []byte) (int, error) { return len(p), nil }
