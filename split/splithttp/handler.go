// Package splithttp shares requests among the versions of a service, and passes over servers that are down.
//
// A version, such as "stable" or "canary", is one backend of a [split.Picker], and has one or more servers.
// The weights belong to the versions, so losing a server changes no share and moves no user.
package splithttp

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/inspect/insplit"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/split"
)

// Handler returns a handler that sends each request to one server of one version. versions has a list of servers
// for each backend of picker, in the same order. A server is a proxy, usually from rewritehttp.NewProxy:
//
//	handler := splithttp.Handler(picker, userOf, []*httputil.ReverseProxy{stable1, stable2}, []*httputil.ReverseProxy{canary})
//
// userOf returns the ID of a request's user, who then stays on one version, as with [split.Picker.PickHash].
// If it is nil or returns "", the version is picked by weight. It must not read the request's body. The
// servers of a version take turns, beginning with a random one.
//
// # Failover
//
// A request goes to another server in two cases:
//
//   - No connection was made, and nothing has read its body.
//   - It is a GET or HEAD without a body, and has got no readable response, not even a 500. At most three servers
//     receive it, so that a request which crashes its server cannot reach all of them. After a timeout it goes
//     on once at most, and only if its server has answered no other request meanwhile.
//
// The handler sends nothing else twice. An [http.Transport], however, repeats an idempotent request to the same
// server if a connection fails that it has used before. A request changes its version only if that has no server
// left, and never to one that is Invalid or has the weight 0.
//
// # Servers that are passed over
//
// A server that could not be reached is paused for a second, after which one request tries it. So is one whose client
// has left after waiting a second for a connection. Paused servers get other requests only if nothing else is left.
//
// A server is silent if it has answered nothing since a request that it got a second ago, or since one that has ended
// without a response, unless that was refused, was an upgrade, or has lost its client. That describes a server that is
// frozen or hangs up. Any response ends the silence. A silent server keeps its next turn, and then gets single requests,
// at waits that double from one second to ten. Its other turns go to the servers of its own version that are not silent,
// and whose last three answers were not all a 5xx. If there is none, it keeps those turns too.
//
// The requests that a frozen server does get wait for the transport's ResponseHeaderTimeout, or until their clients
// leave. A server that has only slow requests, such as long polls, counts as silent too, so it can get fewer of them than its share.
//
// The handler learns of connections through package httptrace. A transport of your own has to pass the request's
// context on to an http.Transport, and needs another context for a request of its own.
//
// # Errors
//
// The share of an Invalid version gets 500, and so does every request if all weights are 0. A request gets 502
// if no version has a server. Otherwise the ErrorHandler of the last server that was tried answers.
//
// A server's ErrorLog gets one line with the version and the cause when the server is paused or found silent, and
// one when it is back. It also gets the other failures after which a request goes on, unless no connection was made.
//
// To change the weights or the servers, make a new Handler with a picker from [split.Picker.With].
// Handler copies the lists. It panics if picker or a proxy is nil, or if the number of lists is wrong.
func Handler(picker *split.Picker, userOf func(*http.Request) string, versions ...[]*httputil.ReverseProxy) http.Handler {
	if picker == nil {
		panic("splithttp: Handler: the picker is nil: pass the result of split.New")
	}
	names, validity := insplit.Backends(picker)
	if len(validity) != len(versions) {
		panic(fmt.Sprintf("splithttp: Handler: the picker has %d backends, but there are %d lists of servers: "+
			"pass one list for each backend, in the same order", len(validity), len(versions)))
	}
	p := &pool{picker: picker, userOf: userOf, versions: make([]version, len(versions))}
	for i, proxies := range versions {
		if at := slices.Index(proxies, nil); at >= 0 {
			panic(fmt.Sprintf("splithttp: Handler: server %d of version %d is nil: leave it out of the list", at, i))
		}
		p.versions[i].name = cmp.Or(names[i], strconv.Itoa(i))
		if validity[i] {
			p.versions[i].setServers(proxies)
		}
	}
	return p
}

// A pool is the result of Handler. Its invalid versions have no servers.
type pool struct {
	picker   *split.Picker
	userOf   func(*http.Request) string
	versions []version
}

func (p *pool) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	req := request{pool: p, original: r}
	if p.userOf != nil {
		req.user = split.Hash(p.userOf(r))
	}
	var err error
	req.version, err = p.picker.PickHash(req.user)
	if err != nil {
		req.turnDown(w, http.StatusInternalServerError, err)
		return
	}
	first := req.nextTurn()
	if first.server == nil {
		req.turnDown(w, http.StatusBadGateway, errNoServer)
		return
	}
	if r.ContentLength != 0 && r.Body != nil {
		req.body = &keptBody{body: r.Body}
	}
	if len(r.Header["Upgrade"]) > 0 {
		w = tunnelWriter{w}
	}
	req.send(w, first)
}

// A tunnelWriter keeps the bytes that a client has sent before the 101, which httputil would leave in a buffer.
type tunnelWriter struct{ http.ResponseWriter }

func (w tunnelWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return httpedit.Hijack(w.ResponseWriter)
}

func (w tunnelWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// A request is the state of one request across its attempts.
type request struct {
	pool     *pool
	original *http.Request
	body     *keptBody // nil if it has none
	user     uint64    // the hash of the user's ID, or 0
	version  int       // the one that was picked first, or -1

	tried     map[*server]bool // the servers that have failed
	receivers int              // how many of those may have received the request
}

var errNoServer = errors.New("splithttp: no version that may get the request has a server")

// turnDown answers a request that goes to no server.
func (r *request) turnDown(w http.ResponseWriter, status int, cause error) {
	if r.version >= 0 {
		notes.Edit(r.original, func(f *notes.Facts) { f.Version = r.pool.versions[r.version].name })
	}
	notes.Fail(r.original, cause)
	http.Error(w, http.StatusText(status), status)
}

// nextTurn chooses a server that has not been tried. The turn has none if none is left.
func (r *request) nextTurn() turn {
	if t := r.turnAmong(ready); t.server != nil {
		return t
	}
	return r.turnAmong(readyOrPaused)
}

// turnAmong tries the request's version, and then the others by their weights.
func (r *request) turnAmong(c candidates) turn {
	versions := r.pool.versions
	t := versions[r.version].take(c, r.tried)
	var isSpent []bool
	for spent := r.version; t.server == nil; {
		if isSpent == nil {
			isSpent = make([]bool, len(versions))
		}
		isSpent[spent] = true
		i, err := r.pool.picker.PickExcept(r.user, func(i int) bool { return isSpent[i] || !versions[i].has(c, r.tried) })
		if err != nil {
			break
		}
		t, spent = versions[i].take(c, r.tried), i // it can fail, since another request may have paused the server
	}
	return t
}
