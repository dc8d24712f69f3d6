// Package mounttest serves one small application with and without package rewritehttp around it,
// and compares what the client, the handler and an outer middleware observe. The tests of
// rewritehttp run it on a ServeMux, and those of examples/routers on frameworks.
package mounttest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/textproto"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/tempdir"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// timeout only ends a test that would hang.
const timeout = time.Minute

// Mount serves app behind an action, with a Middleware and a ResponseWriter.
func Mount(action rewrite.Action, app http.Handler) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil)
	return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mapped := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
		defer mapped.Finish()
		app.ServeHTTP(mapped, r)
	}))
}

// ownPath matches a transcript up to the first slash of each path that has to gain the prefix.
var ownPath = regexp.MustCompile(`(Location:\[(?:https://[^/]+)?|; Path=)/`)

// ownPattern matches a transcript up to the path in the Pattern of the outer request.
var ownPattern = regexp.MustCompile(`(outer: (?:GET )?)/`)

// A wrapped is an application below a prefix.
type wrapped struct {
	name, prefix string
	handler      http.Handler
	wholePattern bool // the outer request's Pattern has the prefix
	isPublic     bool // the paths in responses do not
}

func wrap(app http.Handler) []wrapped {
	byHand, mounted := Mount(rewrite.TrimPathPrefix("/v1"), app), rewritehttp.Mount("/v1", app)
	return []wrapped{
		{"Middleware", "/v1", byHand, false, false},
		{"two Middlewares", "/api/v1", Mount(rewrite.TrimPathPrefix("/api"), byHand), false, false},
		{"Mount", "/v1", mounted, true, false},
		{"two Mounts", "/api/v1", rewritehttp.Mount("/api", mounted), true, false},
		{"TrustHTTPS", "/v1", rewritehttp.TrustHTTPS(mounted, func(*http.Request) bool { return true }), true, false},
		{"Public", "/v1", rewritehttp.Mount("/v1", rewritehttp.Public(app, rewrite.MapLocation, rewrite.MapCookiePath)), true, true},
	}
}

// expected returns what the transcript of the application at the root has to become.
func (w wrapped) expected(bare string) string {
	if w.wholePattern {
		bare = ownPattern.ReplaceAllString(bare, "${1}"+w.prefix+"/")
	}
	if w.isPublic {
		return bare
	}
	return ownPath.ReplaceAllString(bare, "${1}"+w.prefix+"/")
}

// Compare checks that app, which has the routes that [Handlers] describes, behaves the same at the
// root, in one mount and in two, over HTTP/1.1 and HTTP/2. It tries both [Mount] and rewritehttp.Mount,
// and the latter with TrustHTTPS and with Public.
func Compare(t *testing.T, app http.Handler) {
	tempdir.Set(t, t.TempDir())
	mounts := wrap(app)
	for _, version := range []int{1, 2} {
		for _, q := range requests {
			if q.onlyHTTP1 && version == 2 {
				continue
			}
			t.Run(fmt.Sprint("HTTP", version, q.target), func(t *testing.T) {
				bare := observe(t, app, version, "", q)
				if !strings.Contains(bare, q.shows) {
					t.Fatalf("the application does not show %q:\n%s", q.shows, bare)
				}
				for _, m := range mounts {
					got, want := observe(t, m.handler, version, m.prefix, q), m.expected(bare)
					if got != want {
						t.Errorf("behind %s:\n%s\nwant:\n%s", m.name, got, want)
					}
				}
			})
		}
	}
}

// observe sends one request to a new server, and returns a transcript.
func observe(t *testing.T, h http.Handler, version int, prefix string, q request) string {
	outer := make(chan string, 1)
	filesBefore := temporaryFiles(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.ServeHTTP(w, r)
		outer <- fmt.Sprintln("outer:", r.Pattern, w.Header()["Content-Type"], r.Trailer)
	}))
	defer server.Close()
	if version == 2 {
		server.EnableHTTP2 = true
		server.StartTLS()
	} else {
		server.Start()
	}
	transcript := fetch(t, server, prefix, q)
	select {
	case seen := <-outer:
		transcript += seen
	case <-time.After(timeout):
		t.Fatal("the handler has not returned")
	}
	server.Close() // waits for the server to clean up

	// Without a mount, cleaning up is the job of net/http, whose HTTP/2 server omits it.
	serverLeaks := prefix == "" && version == 2
	left := temporaryFiles(t) - filesBefore
	if left > 0 && !serverLeaks {
		t.Errorf("%s%s has left %d temporary files", prefix, q.target, left)
	}
	return transcript
}

// fetch returns what the client sees.
func fetch(t *testing.T, server *httptest.Server, prefix string, q request) string {
	ctx, leave := context.WithTimeout(t.Context(), timeout)
	defer leave()
	var early []int
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{Got1xxResponse: func(status int, _ textproto.MIMEHeader) error {
		early = append(early, status)
		return nil
	}})
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+prefix+q.target, nil)
	must(t, err)
	r.Host = "shop.example"
	if q.prepare != nil {
		q.prepare(r)
	}
	res, err := server.Client().Transport.RoundTrip(r)
	must(t, err)
	defer res.Body.Close()
	if conn, upgraded := res.Body.(io.Writer); upgraded {
		fmt.Fprintln(conn, "ping")
	}
	var body []byte
	if q.endless {
		body, err = bufio.NewReader(res.Body).ReadBytes('\n')
	} else {
		body, err = io.ReadAll(res.Body)
	}
	must(t, err)
	res.Header.Del("Date")
	return fmt.Sprintln(early, res.Proto, res.Status, res.Header, res.TransferEncoding, "\nbody:", string(body), "\ntrailer:", res.Trailer)
}

func temporaryFiles(t *testing.T) int {
	files, err := os.ReadDir(os.TempDir())
	must(t, err)
	return len(files)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
