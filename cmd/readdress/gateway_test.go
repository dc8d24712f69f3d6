package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A proxied is what becomes of a request.
type proxied struct {
	status                        int
	location, upstream, forwarded string
}

// RoundTrip records a request instead of sending it.
func (p *proxied) RoundTrip(r *http.Request) (*http.Response, error) {
	p.upstream, p.forwarded = r.URL.Scheme+"://"+r.URL.Host, r.URL.Scheme+"://"+r.Host+r.URL.RequestURI()
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

// TestExplainAgreesWithHandler generates requests for every sample manifest.
func TestExplainAgreesWithHandler(t *testing.T) {
	requests := testsize.Of(t, 50, 200)
	samples, _ := filepath.Glob("testdata/manifests/*.yaml")
	examples, _ := filepath.Glob("internal/codes/examples/*.yaml")
	statuses := make(map[int]int)
	for _, file := range append(samples, examples...) {
		var set manifests.Set
		if set.ReadPath(file) != nil {
			continue // a mesh configuration, or an example of bad YAML
		}
		c, err := engine.Load(&set, nil)
		require.NoError(t, err)
		c.AsGateway()
		s, problems := dialects.Load(&set, nil, nil)
		require.Equal(t, len(c.Problems), len(problems), file)
		var got proxied
		h := sitehttp.New(s, &sitehttp.Options{Transport: &got})

		// An explanation lists every route of the host, and one example has thousands.
		n := min(requests, 1+4000/(1+len(c.Sites)))
		for r := range diff.NewGenerator(c, c, 1).Requests(n) {
			x, err := c.Explain(&r)
			if err != nil || x.NetHTTP != "" {
				continue // it would not reach a handler
			}
			w, req := httptest.NewRecorder(), httptest.NewRequest(x.Method, x.URL, nil)
			for _, f := range r.Headers {
				req.Header.Add(f.Name, f.Value)
			}
			got = proxied{}
			h.ServeHTTP(w, req)
			if got.upstream == "" {
				got.status, got.location = w.Code, w.Header().Get("Location")
			}
			require.Contains(t, possible(x), got, "%s: %v", file, &r)
			for _, op := range x.ResponseHeaders {
				require.Equal(t, op.Op != "remove", len(w.Header().Values(op.Name)) > 0, "%s: %v: %s", file, &r, op.Name)
			}
			statuses[got.status]++
		}
	}
	t.Log("requests by status:", statuses)
	for _, status := range []int{0, 204, 301, 400, 404, 500} {
		require.NotZero(t, statuses[status], "no request had status %d", status)
	}
}

// possible returns the outcomes that x allows: one for each backend of a split.
func possible(x *engine.Explanation) (list []proxied) {
	if x.Status != 0 {
		return []proxied{{status: x.Status, location: x.Location}}
	}
	for _, b := range x.Backends {
		if b.Weight > 0 {
			list = append(list, proxied{status: b.Status, upstream: b.Upstream, forwarded: b.Forwarded})
		}
	}
	return list
}
