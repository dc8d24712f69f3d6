package splithttp

// One request, from its arrival to the choice of a server for each attempt.

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/split"
)

// A request is the state of one request across its attempts.
type request struct {
	*generation
	original   *http.Request
	body       *keptBody // nil if it has none
	session    uint64    // the hash of its session's ID, or 0
	login      uint64    // the hash of the client's address if it logs in on its connection, or 0
	user       uint64    // the hash of its user's ID, or else session, or else login
	ownVersion int       // the index of the version that the picker has given it, or -1

	tried         map[*health]bool // the servers at which it has failed
	receiversLeft int              // how many more may receive it
}

// maxReceivers keeps a request which crashes its server from reaching all of them.
const maxReceivers = 3

var errNoServer = errors.New("splithttp: no version that may get the request has a server, or SetOut has taken all of them out")

func (g *generation) ServeHTTP(w http.ResponseWriter, original *http.Request) {
	r := request{generation: g, original: original, receiversLeft: maxReceivers}
	r.session = hashOf(g.sessionOf, original)
	if forward.LoginOf(original.Header) != forward.NoLogin {
		r.login = split.Hash(original.RemoteAddr)
	}
	r.user = cmp.Or(hashOf(g.userOf, original), r.session, r.login)
	var err error
	r.ownVersion, err = g.picker.PickHash(r.user)
	if err != nil {
		r.turnDown(w, http.StatusInternalServerError, err)
		return
	}
	var first visit
	g.pool.locked(func() { first = r.nextVisit() })
	if first.server == nil {
		r.turnDown(w, http.StatusBadGateway, errNoServer)
		return
	}
	if original.ContentLength != 0 && original.Body != nil {
		r.body = &keptBody{body: original.Body}
	}
	if len(original.Header["Upgrade"]) > 0 {
		w = tunnelWriter{w}
	}
	r.send(w, first)
}

// hashOf returns the hash of an ID of r, or 0 if idOf is nil or finds none.
func hashOf(idOf func(*http.Request) string, r *http.Request) uint64 {
	if idOf == nil {
		return 0
	}
	return split.Hash(idOf(r))
}

// turnDown answers a request that goes to no server.
func (r *request) turnDown(w http.ResponseWriter, status int, cause error) {
	if r.ownVersion >= 0 {
		notes.Edit(r.original, func(f *notes.Facts) { f.Version = r.versions[r.ownVersion].name })
	}
	notes.Fail(r.original, cause)
	http.Error(w, http.StatusText(status), status)
}

// nextVisit chooses a server, under the lock. The visit has no server if none is left.
func (r *request) nextVisit() visit {
	o := occasion{now: time.Now(), path: r.original.URL.Path, tried: r.tried}
	v := r.chooseVersion(o)
	if v == nil {
		return visit{}
	}
	return r.chooseServer(v.candidates(o)).beginVisit(o.now)
}

func (r *request) chooseServer(c candidates) *server {
	switch {
	case r.session != 0:
		return c.forSession(r.session)
	case r.login != 0:
		return c.forLogin(r.login)
	case len(r.tried) > 0:
		return c.forRetry()
	}
	return c.inTurn()
}

// visitAfter is nextVisit for a request that a server has failed.
func (r *request) visitAfter(failed *health) visit {
	if r.tried == nil {
		r.tried = map[*health]bool{}
	}
	r.tried[failed] = true
	return r.nextVisit()
}

// A keptBody stays open as long as another server can get it, although a transport closes it after a failed dial.
type keptBody struct {
	body                io.ReadCloser
	isClaimed, isClosed atomic.Bool // a read or a response claims it
	isBroken            atomic.Bool // a read has failed before Close, as when the client is too slow
}

var _ forward.Wrapper = (*keptBody)(nil)

func (b *keptBody) CallersBody() io.ReadCloser { return b.body }

func (b *keptBody) Read(p []byte) (int, error) {
	b.isClaimed.Store(true)
	n, err := b.body.Read(p)
	b.isBroken.Store(err != nil && err != io.EOF && !b.isClosed.Load())
	return n, err
}

func (b *keptBody) Close() error {
	if !b.isClaimed.Load() {
		return nil
	}
	b.isClosed.Store(true)
	return b.body.Close()
}

// A tunnelWriter keeps the bytes that a client has sent before the 101, which httputil would leave in a buffer.
type tunnelWriter struct{ http.ResponseWriter }

func (w tunnelWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w tunnelWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return httpedit.Hijack(w.ResponseWriter)
}
