package manual_test

// The remedies for requests that the proxy refuses, from docs/troubleshooting.md and the comment of NewProxy.

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func discardBody(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }

func codeOf(h http.Handler, header http.Header, body io.Reader) int {
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", body)
	r.Header = header
	h.ServeHTTP(w, r)
	return w.Code
}

func TestDeletingOneOfTwoSpellingsInRewrite(t *testing.T) {
	proxy := rewritehttp.NewProxy(serving(t, discardBody))
	header := http.Header{"User-Agent": {"library"}, "User_agent": {"app"}}
	assert.Equal(t, http.StatusBadRequest, codeOf(proxy, header, nil))

	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out.Header.Del("user_agent")
	}
	assert.Equal(t, http.StatusOK, codeOf(proxy, header, nil))
}

func TestDeletingAHeaderThatConnectionNames(t *testing.T) {
	target := serving(t, discardBody)
	proxy := &httputil.ReverseProxy{
		Rewrite:      func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadRequest) },
	}
	middleware := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Connection")
		r.Header.Del("X-Hop")
		proxy.ServeHTTP(w, r)
	})
	header := http.Header{"Connection": {"X-Hop"}, "X-Hop": {"1"}}
	assert.Equal(t, http.StatusBadRequest, codeOf(proxy, header, nil))
	assert.Equal(t, http.StatusOK, codeOf(middleware, header, nil))
}

func TestADestinationHasToLieBelowThePrefix(t *testing.T) {
	var rec observehttp.Record
	mount := rewritehttp.Mount("/app", rewritehttp.NewProxy(serving(t, discardBody).JoinPath("files")))
	h := observehttp.Handler(mount, func(_ *http.Request, latest observehttp.Record) { rec = latest })
	move := func(destination string) {
		r := httptest.NewRequest("MOVE", "/app/a", nil)
		r.Header.Set("Destination", destination)
		h.ServeHTTP(httptest.NewRecorder(), r)
	}
	const cause = "Destination leads outside"
	assert.Contains(t, repo.Read(t, troubleshootingPage), "`"+cause+"`")
	for _, destination := range []string{"http://example.com/other/b", "http://other.example/app/b", "b"} {
		move(destination)
		assert.Equal(t, http.StatusBadRequest, rec.Status, destination)
		assert.ErrorContains(t, rec.Err, cause, destination)
	}
	move("http://example.com/app/b")
	assert.Equal(t, http.StatusOK, rec.Status)
}

func TestFindingTheErrorOfAReplacedBody(t *testing.T) {
	errDisk := errors.New("the stored upload cannot be read")
	proxy := rewritehttp.NewProxy(serving(t, discardBody))
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, err error) {
		assert.ErrorIs(t, err, errDisk)
		w.WriteHeader(http.StatusInternalServerError)
	}
	assert.Equal(t, http.StatusInternalServerError, codeOf(proxy, http.Header{}, iotest.ErrReader(errDisk)))
}
