package web

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/play"
)

// contentTypes does not depend on the system's table, which may be wrong about scripts.
var contentTypes = map[string]string{
	".css":  "text/css; charset=utf-8",
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".json": "application/json",
	".svg":  "image/svg+xml",
}

// A Handler serves the page from memory and answers its queries. It refuses
// requests that name another host or come from another origin.
type Handler struct {
	mux     http.ServeMux
	session play.Session
	// key guards the user's files, since every account of a machine can reach its
	// loopback address. It is empty if there are no files.
	key   string
	files []byte
}

// NewHandler returns a Handler whose page starts with source.
func NewHandler(source play.Source) (*Handler, error) {
	page, err := pageFiles(setup{Options: source.Options})
	if err != nil {
		return nil, err
	}
	h := new(Handler)
	if h.files, err = json.Marshal(source.Files); err != nil {
		return nil, err
	}
	if len(h.files) > play.MaxQuery {
		return nil, fmt.Errorf("the files are larger than %d MiB together: name fewer, or use readdress explain", play.MaxQuery>>20)
	}
	if len(source.Files) > 0 {
		h.key = rand.Text()
	}
	for name, data := range page {
		pattern := "GET /" + name
		if name == "index.html" {
			pattern = "GET /{$}"
		}
		h.mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) { send(w, path.Ext(name), data) })
	}
	h.mux.HandleFunc("GET /files.json", h.serveFiles)
	h.mux.HandleFunc("POST /answer", h.serveAnswer)
	return h, nil
}

// URL returns the address of the page, with the key to the user's files.
func (h *Handler) URL(listener net.Addr) string {
	u := url.URL{Scheme: "http", Host: listener.String(), Path: "/"}
	if h.key != "" {
		u.RawQuery = "key=" + h.key
	}
	return u.String()
}

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Content-Security-Policy", policy+"; frame-ancestors 'none'")
	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", "no-store")
	switch origin := r.Header.Get("Origin"); {
	case !isLoopback(r.Host):
		http.Error(w, "foreign Host: open the URL that readdress play printed", http.StatusForbidden)
	case origin != "" && origin != "http://"+r.Host:
		http.Error(w, "foreign Origin: only the playground's own page may send requests", http.StatusForbidden)
	default:
		h.mux.ServeHTTP(w, r)
	}
}

// isLoopback keeps out sites whose own name resolves to loopback (DNS rebinding).
// It accepts any port, so that the page works through an SSH tunnel.
func isLoopback(host string) bool {
	name := (&url.URL{Host: host}).Hostname()
	return slices.Contains([]string{"127.0.0.1", "::1", "localhost"}, strings.ToLower(name))
}

func (h *Handler) serveFiles(w http.ResponseWriter, r *http.Request) {
	if h.key == "" || subtle.ConstantTimeCompare([]byte(r.URL.Query().Get("key")), []byte(h.key)) != 1 {
		http.Error(w, "wrong key: open the URL that readdress play printed", http.StatusForbidden)
		return
	}
	send(w, ".json", h.files)
}

func (h *Handler) serveAnswer(w http.ResponseWriter, r *http.Request) {
	query, err := io.ReadAll(io.LimitReader(r.Body, play.MaxQuery+1)) // Answer reports the excess
	if err != nil {
		http.Error(w, "reading the query: "+err.Error(), http.StatusBadRequest)
		return
	}
	send(w, ".json", h.session.Answer(query))
}

func send(w http.ResponseWriter, extension string, data []byte) {
	w.Header().Set("Content-Type", contentTypes[extension])
	_, _ = w.Write(data) // fails only if the browser has left
}
