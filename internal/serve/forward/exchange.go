package forward

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"time"
)

// A Sender sends the requests of a proxy.
type Sender struct {
	Transport                        *http.Transport
	MaxSenderPause, MaxReceiverPause time.Duration                         // as in rewritehttp.ProxyTransport
	Interim                          func(int, textproto.MIMEHeader) error // the only hook that gets interim responses; it may be nil
	Report                           func(*http.Request, error)            // is told why a response breaks off, which httputil tells nobody
}

// Send is the RoundTrip of a proxy's request.
func (s Sender) Send(r *http.Request) (*http.Response, error) {
	if login := LoginOf(r.Header); login != NoLogin {
		return s.sendLogin(r, login)
	}
	return s.send(r)
}

// send repeats a request that has avoided a stale connection, and a GET or HEAD that has got a surplus. idle.go and
// reuse.go explain those words. Each repetition has closed one such connection.
func (s Sender) send(r *http.Request) (*http.Response, error) {
	if needsHTTP1(s.Transport, r) {
		s.Transport = cloneForHTTP1(s.Transport)
		defer s.Transport.CloseIdleConnections() // which also closes one that becomes idle later
	}
	const maxTries = 5 // after a surplus, since the backend may make a new one each time
	for try := 1; ; try++ {
		res, err := newExchange(s, r).run()
		wasNotSent := err == errStale // which needs no limit, since the idle connections run out
		isWorthRepeating := err == errSurplus && isSafeToRepeat(r) && try < maxTries
		if !wasNotSent && !isWorthRepeating {
			return res, err
		}
	}
}

// An exchange is one attempt to get a response. Its lock guards the fields below it.
type exchange struct {
	Sender
	given        *http.Request // as the proxy has made it
	sent         http.Request  // the copy that the transport gets
	trace        httptrace.ClientTrace
	outerGotConn func(httptrace.GotConnInfo) // the hook of the given request, or nil
	cancel       context.CancelCauseFunc     // of the request that is sent; nil if that is safe to repeat
	began        time.Time                   // from which the other times are counted
	request      *requestBody                // nil if there is none
	response     responseBody                // set once, before state.response leaves waiting

	monitor
	state          state
	use            socketUse
	movedAt, dueAt time.Duration // the last change of state, and the next tick
	timer          *time.Timer
	verdict        error // why the clock has given the exchange up
}

func newExchange(s Sender, r *http.Request) *exchange {
	s.MaxSenderPause = cmp.Or(s.MaxSenderPause, defaultSenderPause)
	s.MaxReceiverPause = cmp.Or(s.MaxReceiverPause, defaultReceiverPause)
	ctx := r.Context()
	x := &exchange{Sender: s, given: r, sent: *r, began: time.Now()}
	x.state = state{request: done, hasServer: ctx.Value(http.ServerContextKey) != nil, isHTTP1: r.ProtoMajor < 2}
	x.sent.Close = r.Close || takeSuspect(s.Transport, r)
	if !isSafeToRepeat(r) {
		ctx, x.cancel = context.WithCancelCause(ctx)
	}
	if hasBody(r) {
		x.addRequestBody() // which sets hooks of the trace too
	}
	x.installTrace(ctx)
	x.update(func() {
		x.dueAt = defaultSenderPause
		x.timer = time.AfterFunc(x.dueAt, x.tick)
	})
	return x
}

// installTrace gives the request that is sent its context. WithClientTrace joins the hooks that are set by then with those
// of the given request. One that is set afterwards replaces that of the given request.
func (x *exchange) installTrace(ctx context.Context) {
	x.trace.GotFirstResponseByte = x.gotFirstByte
	x.sent = *x.sent.WithContext(httptrace.WithClientTrace(ctx, &x.trace))
	x.trace.Got1xxResponse = x.Interim
	x.outerGotConn = x.trace.GotConn // a pool has one too, and joining them would allocate
	x.trace.GotConn = x.gotConn
}

func (x *exchange) run() (*http.Response, error) {
	res, err := x.Transport.RoundTrip(&x.sent)
	if fault := x.faultOfConnection(); fault != nil { // which is why the transport has failed, or makes its response void
		if err == nil {
			res.Body.Close()
		}
		err = fault
	}
	if err != nil {
		x.update(x.suspectIfSilent)
		x.end() // first, since it waits for a read that may show the cause
		return nil, x.cause(err)
	}
	x.accept(res)
	return res, nil
}

// accept puts the response under the clock, and tells the request's body of it.
func (x *exchange) accept(res *http.Response) {
	x.move(func() {
		x.response = responseBody{x: x, body: res.Body, isEarly: x.state.request != done}
		if res.ProtoMajor == 1 {
			x.response.conn = x.use.conn
		}
		x.state.response = writing
		x.state.responseHasLength = res.ContentLength >= 0
		x.state.isRefusal = res.StatusCode > 299
	})
	if res.StatusCode == http.StatusSwitchingProtocols { // a tunnel has no clock, and any upload goes on
		x.advanceResponse(done)
	} else {
		res.Body = &x.response
	}
	if x.request != nil {
		x.request.noteAnswer(res.StatusCode)
	}
	res.Request = x.given
}

func (x *exchange) advanceResponse(next flow) {
	x.move(func() {
		if x.state.response != done {
			x.state.response = next
		}
	})
}

// end stops the clock, and takes the request's body from the transport. It may be called more than once.
func (x *exchange) end() {
	x.advanceResponse(done)
	x.timer.Stop()
	if x.request != nil {
		x.request.end()
	}
	if x.cancel != nil {
		x.cancel(nil)
	}
}

// cause returns the error that is behind one of the transport.
func (x *exchange) cause(err error) error {
	if x.request != nil && x.request.upload != nil {
		err = Cause(x.given, err)
	}
	x.update(func() { err = cmp.Or(x.verdict, err) })
	return err
}

// A responseBody tells the clock who is waited for. Between two reads, httputil is writing to the client.
//
// The exchange ends with the body, so that it does not linger if a caller forgets Close. An early answer, however,
// may be read into memory first, so its exchange lasts until Close.
type responseBody struct {
	x       *exchange
	body    io.ReadCloser
	conn    net.Conn // of an HTTP/1 response, whose body cannot be closed during a read; otherwise nil
	isEarly bool     // it has begun before the end of the request's body
	isWhole bool     // its last piece has been read
}

func (b *responseBody) Read(p []byte) (n int, err error) {
	if b.isWhole {
		b.x.end()
		return 0, io.EOF
	}
	b.x.advanceResponse(reading)
	n, err = b.body.Read(p)
	b.x.advanceResponse(writing)
	if err == io.EOF && !b.isEarly {
		b.isWhole = true
		return n, nil // so that the clock runs until this piece has been written
	}
	if err != nil && err != io.EOF {
		err = b.x.cause(err)
		if errors.Is(err, ErrSlowUpload) || !HasClientLeft(b.x.given.Context()) {
			b.x.Report(b.x.given, err)
		}
	}
	return n, err
}

func (b *responseBody) Close() error {
	defer b.x.end()
	return b.body.Close()
}
