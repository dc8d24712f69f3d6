package site_test

import (
	"fmt"
	"log"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// A requestHead is what an HTTP server of your own has read of a request. It is a route.Request.
type requestHead struct {
	method, host, target string
	headers              map[string]string // by canonical name, with repeated lines joined
}

func (h *requestHead) Method() string { return h.method }

func (h *requestHead) Header(name string) (string, bool) {
	value, ok := h.headers[name]
	return value, ok
}

// A connection keeps the memory that its requests reuse, so that deciding allocates nothing.
type connection struct {
	scheme   string // https if it has TLS
	port     int    // of its listener
	decision site.Decision
	scratch  rewrite.Scratch
}

// decide returns what to forward, or else a Status to answer with. The result is valid until the next call.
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
	return d.Forward(d.Pick(0), &c.scratch)
}

// This is how an HTTP server without net/http asks a Site about its requests. The package's
// documentation lists what else such a server has to do, such as changing the headers.
func ExampleSite_Decide() {
	s, problems := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		Backends: []ingress.Backend{{Upstream: "catalog:8080", Weight: 1}},
	}, {
		Pattern:  route.Pattern{Host: "shop.example", Path: "/help"},
		Redirect: &ingress.Redirect{Status: 301, Location: "https://help.example/"},
	}}, nil)
	if len(problems) > 0 {
		log.Fatal(problems)
	}

	c := connection{scheme: "http", port: 80}
	for _, target := range []string{"/api/a%2Fb?page=2", "/help", "/apix", "/api/../admin"} {
		f := c.decide(s, &requestHead{method: "GET", host: "shop.example", target: target})
		switch {
		case f.Status == 0:
			fmt.Println("send", f.URL, "to", f.Backend.Upstream)
		case c.decision.Location != "":
			fmt.Println("answer", f.Status, "with the Location", c.decision.Location)
		default:
			fmt.Println("answer", f.Status)
		}
	}
	// Output:
	// send http://shop.example/a%2Fb?page=2 to catalog:8080
	// answer 301 with the Location https://help.example/
	// answer 404
	// answer 400
}
