package rewritehttp_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// The transport here reads some bytes, and then again after the server has closed the body.
func TestNewProxyRemembersTheEndOfABody(t *testing.T) {
	closed := iotest.ErrReader(http.ErrBodyReadAfterClose)
	for name, c := range map[string]struct {
		first, then io.Reader
		length      int64
		want        error
	}{
		"EOF with the last byte":      {iotest.DataErrReader(strings.NewReader("12345")), closed, 5, io.EOF},
		"the same, in chunks":         {iotest.DataErrReader(strings.NewReader("12345")), closed, -1, io.EOF},
		"EOF has been held back":      {strings.NewReader("12345"), closed, 5, io.EOF},
		"rewound after its end":       {iotest.DataErrReader(strings.NewReader("12345")), strings.NewReader("12345"), -1, nil},
		"closed before its end":       {strings.NewReader("12345"), closed, 6, http.ErrBodyReadAfterClose},
		"closed between chunks":       {strings.NewReader("12345"), closed, -1, http.ErrBodyReadAfterClose},
		"longer than it has declared": {strings.NewReader("12345"), strings.NewReader("6"), 5, nil},
		"another error at its end":    {strings.NewReader("12345"), iotest.ErrReader(assert.AnError), 5, assert.AnError},
	} {
		body := &struct{ io.Reader }{c.first}
		proxy := newProxy("http://web", func(w http.ResponseWriter, r *http.Request) {
			io.CopyN(w, r.Body, 5)
			body.Reader = c.then
			_, err := r.Body.Read(make([]byte, 1))
			assert.ErrorIs(t, err, c.want, name)
		})
		r := httptest.NewRequest("POST", "/", body)
		r.ContentLength = c.length
		assert.Equal(t, "12345", outcome(proxy, r), name)
	}
}

func TestNewProxyLeavesABufferedBodySeekable(t *testing.T) {
	in := httptest.NewRequest("POST", "/", strings.NewReader("12345"))
	out := in.Clone(t.Context())
	out.Body = struct {
		io.ReadSeeker
		io.Closer
	}{strings.NewReader("12345"), in.Body}
	newProxy("http://web", nil).Rewrite(&httputil.ProxyRequest{In: in, Out: out})
	assert.Implements(t, (*io.Seeker)(nil), out.Body)
}

// Clone shares the body, as httputil does.
func TestATransportCannotCloseAnUnreadBodyOfTheCaller(t *testing.T) {
	type incomparable struct {
		io.ReadCloser
		_ []byte
	}
	type seekable struct {
		io.ReadCloser
		io.Seeker
	}
	upload := &closeCounter{Reader: strings.NewReader("one book")}
	for _, body := range []io.ReadCloser{upload, incomparable{ReadCloser: upload}, seekable{ReadCloser: upload}} {
		in := httptest.NewRequest("POST", "/", body)
		out := in.Clone(t.Context())
		newProxy("http://web", nil).Rewrite(&httputil.ProxyRequest{In: in, Out: out})
		out.Body.Close()
		assert.Zero(t, upload.closes, "%T", body)

		_, couldSeek := body.(io.Seeker)
		_, canSeek := out.Body.(io.Seeker)
		assert.Equal(t, couldSeek, canSeek, "%T", body)
	}
}

func TestAWrappedBodyIsOpenInTheErrorHandlerButNotAfterIt(t *testing.T) {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: live.ReserveAddr(t)})
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out.Body = http.MaxBytesReader(nil, pr.Out.Body, 100)
	}
	upload, wasOpen := &closeCounter{Reader: strings.NewReader("one book")}, false
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { wasOpen = upload.closes == 0 }
	proxy.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("POST", "/", upload))

	assert.True(t, wasOpen)
	assert.Positive(t, upload.closes)
}

// A reportingBody calls a function when it is closed.
type reportingBody struct {
	io.Reader
	report func()
}

func (b reportingBody) Close() error {
	b.report()
	return nil
}

func TestASubstitutedBodyIsClosedInTheEnd(t *testing.T) {
	for name, target := range map[string]*url.URL{"up": backendOf(t, showTarget), "down": {Scheme: "http", Host: live.ReserveAddr(t)}} {
		for _, http2 := range []bool{false, true} {
			var isClosed atomic.Bool
			proxy := rewritehttp.NewProxy(target)
			prepare := proxy.Rewrite
			proxy.Rewrite = func(pr *httputil.ProxyRequest) {
				pr.Out.Body = reportingBody{strings.NewReader("two pens"), func() { isClosed.Store(true) }}
				prepare(pr)
			}
			front := frontOf(t, proxy, http2)
			res, err := front.Client().Post(front.URL, "text/plain", strings.NewReader("one book"))
			require.NoError(t, err)
			res.Body.Close()
			require.Eventually(t, isClosed.Load, live.Patience, time.Millisecond, "%s over %s", name, res.Proto)
		}
	}
}

// A caller can detach the context of Out, so that a webhook is delivered even if its sender leaves.
func TestABodyStaysOpenForTheTransportWhenTheClientLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, leave := context.WithCancel(t.Context())
		in := httptest.NewRequestWithContext(ctx, "POST", "/", strings.NewReader("one book"))
		in.ProtoMajor = 2
		out, buffered := in.Clone(t.Context()), new(closeCounter)
		out.Body = buffered
		newProxy("http://web", nil).Rewrite(&httputil.ProxyRequest{In: in, Out: out})
		leave()
		synctest.Wait()
		assert.Zero(t, buffered.closes)
	})
}

// The client here stays silent, so a read ends only if its body is closed.
func TestClosingEndsAReadFromAnHTTP2Client(t *testing.T) {
	for _, closesFirst := range []bool{false, true} {
		silent, client := io.Pipe()
		in := httptest.NewRequest("POST", "/", silent)
		in.ProtoMajor = 2
		out := in.Clone(t.Context())
		newProxy("http://web", nil).Rewrite(&httputil.ProxyRequest{In: in, Out: out})
		if closesFirst {
			out.Body.Close()
		} else {
			go func() {
				io.WriteString(client, "a") // which returns once it has been read
				out.Body.Close()
			}()
		}
		_, err := io.ReadAll(out.Body)
		assert.ErrorIs(t, err, io.ErrClosedPipe)
	}
}

// closeCounter is a body that tells whether it has been closed.
type closeCounter struct {
	io.Reader
	closes int
}

func (c *closeCounter) Close() error {
	c.closes++
	return nil
}

// An unread upload holds the window of its HTTP/2 connection, so others would wait until the response has ended.
func TestAResponseLetsClosingTakeEffectWithoutARead(t *testing.T) {
	for name, c := range map[string]struct{ closes, want int }{"closed": {1, 1}, "still open": {0, 0}} {
		upload := &closeCounter{Reader: strings.NewReader("unread")}
		proxy := newProxy("http://web", func(_ http.ResponseWriter, r *http.Request) {
			for range c.closes {
				r.Body.Close()
			}
			assert.Zero(t, upload.closes, name)
		})
		r := httptest.NewRequest("POST", "/", upload)
		r.ProtoMajor = 2
		closes, modify := -1, proxy.ModifyResponse
		proxy.ModifyResponse = func(res *http.Response) error {
			err := modify(res)
			closes = upload.closes // httputil may close it again in the end
			return err
		}
		proxy.ServeHTTP(httptest.NewRecorder(), r)
		assert.Equal(t, c.want, closes, name)
	}
}

func TestAStoredUploadCanBeSentAgainInANopCloser(t *testing.T) {
	name := filepath.Join(t.TempDir(), "upload")
	require.NoError(t, os.WriteFile(name, []byte("one book"), 0o600))
	file, err := os.Open(name)
	require.NoError(t, err)
	defer file.Close()
	proxy := newProxy("http://web", func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, r.Body)
		r.Body.Close() // as a transport does
	})
	sendAndRewind := func(body io.Reader) error {
		r := httptest.NewRequest("POST", "/", body)
		r.ProtoMajor = 2
		assert.Equal(t, "one book", outcome(proxy, r))
		_, err := file.Seek(0, io.SeekStart)
		return err
	}
	assert.NoError(t, sendAndRewind(io.NopCloser(file)))
	assert.ErrorIs(t, sendAndRewind(file), os.ErrClosed)
}
