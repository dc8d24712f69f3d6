package main

// This file asks the Site what to do with a request.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/site"
)

// load compiles Ingresses. Those with problems do not keep the others from being
// served. dropped are the guarded paths of those that could not be decoded.
func load(ingresses []*ingress.Ingress, dropped []ingress.Entry) (*site.Site, []ingress.Problem, error) {
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: bfe.New(nil)})
	if err != nil {
		return nil, nil, err
	}
	result := d.Dispatch(ingresses, nil)
	t := ingress.Translation{Entries: result.Entries, Problems: result.Problems, Outside: dropped}
	t.Protect(nil, nil) // or a broader route would serve those paths
	s, problems := site.New(t.Entries, nil)
	return s, append(t.Problems, problems...), nil
}

// decide fills in d, and returns what to forward or a Status to answer with. Only
// redirects allocate. The results are valid until scratch is reused.
func decide(s *site.Site, d *site.Decision, h *head, scratch *rewrite.Scratch) site.Forward {
	u, err := rewrite.ParseTarget("http", h.host, h.line[1])
	if err != nil {
		*d = site.Decision{}
		return site.Forward{Status: 400}
	}
	u.Scheme = "http" // of the connection, whatever an absolute target says
	s.Decide(d, site.Request{URL: u, Header: h}, scratch)
	if d.Status != 0 {
		return site.Forward{Status: d.Status}
	}
	f := d.Forward(d.Pick(0), scratch)
	if f.Status == 0 && !supported(d.Route.Entry, f.Backend) {
		f.Status = 501
	}
	return f
}

// supported reports whether this proxy can do all that a route asks for. BFE's
// annotations ask for nothing more, but those of other dialects can.
func supported(e *ingress.Entry, b *ingress.Backend) bool {
	for _, s := range append(e.Settings(), b.Settings()...) {
		switch s.Name {
		case ingress.SettingRequestHeaders, ingress.SettingResponseHeaders, ingress.SettingCORS, ingress.SettingReverseMapping:
			continue
		}
		if s.Text != "unlimited" {
			return false
		}
	}
	return true
}

var reasons = map[int]string{400: "Bad Request", 404: "Not Found", 500: "Internal Server Error", 501: "Not Implemented", 502: "Bad Gateway"}

// answer returns a response of the proxy's own, which ends the connection.
func answer(status int, d *site.Decision, method string) []byte {
	var body string
	if r := d.Response(); r != nil {
		body = r.Text
	}
	h := head{line: [3]string{"HTTP/1.1", fmt.Sprint(status), reasons[status]}}
	if status != 204 && status != 304 {
		h.fields = append(h.fields, field{"Content-Length", fmt.Sprint(len(body))})
	}
	if d.Location != "" {
		h.fields = append(h.fields, field{"Location", d.Location})
	}
	h.edit(slices.Values(d.ResponseHeaders))
	if _, ok := h.Header("Content-Type"); !ok && body != "" {
		h.fields = append(h.fields, field{"Content-Type", "text/plain; charset=utf-8"})
	}
	if method == "HEAD" {
		body = ""
	}
	return append(appendResponse(nil, &h, true), body...)
}
