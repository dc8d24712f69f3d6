package main

// Taking uploads, and giving each visitor's request to its tenant.

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const maxFileSize = 256 << 10

// tenantName keeps a name such as ".." out of the backend's path.
var tenantName = regexp.MustCompile(`^[a-z0-9-]{1,63}$`)

type service struct {
	backend *url.URL
	domain  string

	loading sync.Mutex // one file at a time, since a costly one takes seconds
	sites   sync.Map   // from the name of a tenant to its http.Handler
}

// upload answers with the errors in a file, or with the findings about it once it is in force.
func (s *service) upload(w http.ResponseWriter, r *http.Request) {
	tenant := r.PathValue("tenant")
	if !tenantName.MatchString(tenant) {
		http.Error(w, "the name of a tenant consists of small letters, digits and hyphens", http.StatusBadRequest)
		return
	}
	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxFileSize))
	if err != nil {
		http.Error(w, fmt.Sprintf("send a whole file of at most %d KiB: %v", maxFileSize>>10, err), http.StatusBadRequest)
		return
	}
	findings, err := s.replace(tenant, r.PathValue("file"), data)
	if err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintln(w, "The file is in force.")
	if findings != nil {
		fmt.Fprintln(w, findings)
	}
}

// replace puts a file in force, unless it has errors.
func (s *service) replace(tenant, name string, data []byte) (findings, err error) {
	s.loading.Lock()
	defer s.loading.Unlock()
	proxy := rewritehttp.NewProxy(s.backend.JoinPath("t", tenant))
	site, err := load(name, data, proxy)
	if err != nil {
		return nil, err
	}
	s.sites.Store(tenant, site.handler)
	return site.findings, nil
}

// ServeHTTP serves a visitor. A tenant's file thus sees only the requests for that tenant's host.
func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	host := (&url.URL{Host: r.Host}).Hostname()
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	tenant, isOurs := strings.CutSuffix(host, "."+s.domain)
	site, isKnown := s.sites.Load(tenant)
	if !isOurs || !isKnown {
		http.NotFound(w, r)
		return
	}
	site.(http.Handler).ServeHTTP(w, r)
}
