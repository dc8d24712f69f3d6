package mounttest

// The application.

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

// MaxMemory is the most of a form that an application should keep in memory. Uploads are larger.
const MaxMemory = 1 << 10

// Folder returns a temporary folder with the file docs/a.txt.
func Folder(t *testing.T) string {
	folder := t.TempDir()
	must(t, os.Mkdir(filepath.Join(folder, "docs"), 0o700))
	must(t, os.WriteFile(filepath.Join(folder, "docs", "a.txt"), []byte(strings.Repeat("0123456789", 1000)), 0o600))
	return folder
}

// Handlers returns a part of the application by path. A framework can replace any of them with one
// in its own style. It has to add /users/{id}, /docs/, and a [Folder] below /files/.
func Handlers() map[string]http.HandlerFunc {
	return map[string]http.HandlerFunc{
		"/request": describeRequest, "/upload": upload, "/stream": stream, "/upgrade": upgrade, "/trailers": trailers,
		"/deadline": deadline, "/redirect": redirect, "/secure": secure, "/cookie": cookie, "/unreadable": unreadable,
	}
}

func describeRequest(w http.ResponseWriter, r *http.Request) {
	_, hasServer := r.Context().Value(http.ServerContextKey).(*http.Server)
	fmt.Fprintln(w, r.Method, r.Proto, r.Host, r.URL, r.Header, r.ContentLength, r.TLS != nil, hasServer, r.FormValue("a"))
}

func upload(w http.ResponseWriter, r *http.Request) {
	err := r.ParseMultipartForm(MaxMemory)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	fmt.Fprintln(w, r.MultipartForm.File["file"][0].Size)
}

// stream sends one event, and ends when the client has left.
func stream(w http.ResponseWriter, _ *http.Request) {
	fmt.Fprintln(w, "data: 1")
	w.(http.Flusher).Flush()
	<-w.(interface{ CloseNotify() <-chan bool }).CloseNotify()
}

func upgrade(w http.ResponseWriter, _ *http.Request) {
	conn, buffered, err := w.(http.Hijacker).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	defer conn.Close()
	fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
	line, err := buffered.ReadString('\n')
	fmt.Fprint(conn, line, err)
}

func trailers(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	w.Header().Set("Trailer", "Announced")
	fmt.Fprintln(w, string(body), err)
	w.Header().Set("Announced", r.Trailer.Get("Checksum"))
	w.Header().Set(http.TrailerPrefix+"Late", "1")
}

// deadline gives up on a body that never comes.
func deadline(w http.ResponseWriter, r *http.Request) {
	c := http.NewResponseController(w)
	err := errors.Join(c.SetWriteDeadline(time.Now().Add(timeout)), c.SetReadDeadline(time.Now().Add(time.Millisecond)))
	if err == nil {
		_, err = io.ReadAll(r.Body)
	}
	fmt.Fprintln(w, "timed out:", errors.Is(err, os.ErrDeadlineExceeded))
}

func redirect(w http.ResponseWriter, r *http.Request) {
	w.WriteHeader(http.StatusEarlyHints)
	http.Redirect(w, r, "/login?next=1#form", http.StatusFound)
}

func secure(w http.ResponseWriter, r *http.Request) {
	http.Redirect(w, r, "https://"+r.Host+"/login", http.StatusFound)
}

// cookie writes nothing, so the server sends the header.
func cookie(w http.ResponseWriter, _ *http.Request) {
	http.SetCookie(w, &http.Cookie{Name: "id", Value: "1", Path: "/cart"})
}

// unreadable redirects after it has failed to send a file.
func unreadable(w http.ResponseWriter, r *http.Request) {
	cookie(w, r)
	_, err := io.Copy(w, iotest.ErrReader(os.ErrPermission))
	if err != nil {
		http.Redirect(w, r, "/sorry", http.StatusFound)
	}
}
