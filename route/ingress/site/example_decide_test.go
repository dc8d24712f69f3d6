package site_test

import (
	"fmt"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// A requestHead is what an HTTP server of your own has read of a request. It is a route.Request.
type requestHead struct {
	method, host, target string
	headers              map[string]string // by canonical name, with repeated lines joined as route.Request describes
}

func (h *requestHead) Method() string { return h.method }

func (h *requestHead) Header(name string) (string, bool) {
	value, ok := h.headers[name]
	return value, ok
}

// A connection keeps the memory that its requests reuse, so that an ordinary one allocates nothing.
type connection struct {
	scheme   string // https if it has TLS
	port     int    // of its listener
	decision site.Decision
	scratch  rewrite.Scratch
}

// decide returns what to forward, or else a Status to answer with. Such an answer takes its Location, its
// ResponseHeaders and the body in Response from c.decision. Both are valid until the next call.
func (c *connection) decide(s *site.Site, h *requestHead) site.Forward {
	c.scratch.Reuse()
	d := &c.decision
	u, err := rewrite.ParseTarget(c.scheme, h.host, h.target)
	if err != nil {
		*d = site.Decision{} // or the answer would have the previous request's Location
		return site.Forward{Status: 400}
	}
	u.Scheme = c.scheme // a target such as https://shop.example/ does not make a connection secure
	s.Decide(d, site.Request{URL: u, Header: h, Port: c.port}, &c.scratch)
	if d.Status != 0 {
		return site.Forward{Status: d.Status}
	}
	if len(d.Route.Entry.Policies) > 0 {
		// Decide applies no policy, even if the Site has a Guard. Until you enforce them here, nobody may pass.
		return site.Forward{Status: 501}
	}
	return d.Forward(d.Pick(0), &c.scratch)
}

// This is how an HTTP server without net/http asks a Site about its requests. It is no whole
// proxy, so also follow "What the caller does" in the package's documentation.
func ExampleSite_Decide() {
	s, problems := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		Backends: []ingress.Backend{{Upstream: "catalog:8080", Weight: 1}},
	}, {
		Pattern:  route.Pattern{Host: "shop.example", Path: "/help"},
		Redirect: &ingress.Redirect{Status: 301, Location: "https://help.example/"},
	}, {
		Pattern:         route.Pattern{Host: "shop.example", Path: "/health"},
		Response:        &ingress.Response{Status: 200, Text: "ok"},
		ResponseHeaders: []ingress.HeaderOp{{Name: "Cache-Control", Value: "no-store"}},
	}}, nil)
	for _, p := range problems {
		fmt.Println(p)
	}

	c := connection{scheme: "http", port: 80}
	for _, target := range []string{"/api/a%2Fb?page=2", "/help", "/health", "/api/../admin"} {
		f := c.decide(s, &requestHead{method: "GET", host: "shop.example", target: target})
		if f.Status == 0 {
			fmt.Println("send", f.URL, "to", f.Backend.Upstream)
			continue
		}
		fmt.Println("answer", f.Status)
		if c.decision.Location != "" {
			fmt.Println("  with the Location", c.decision.Location)
		}
		for _, change := range c.decision.ResponseHeaders {
			fmt.Println("  with a change to the header", change.Name)
		}
		if fixed := c.decision.Response(); fixed != nil {
			fmt.Println("  with the body", fixed.Text)
		}
	}
	// Output:
	// send http://shop.example/a%2Fb?page=2 to catalog:8080
	// answer 301
	//   with the Location https://help.example/
	// answer 200
	//   with a change to the header Cache-Control
	//   with the body ok
	// answer 400
}
