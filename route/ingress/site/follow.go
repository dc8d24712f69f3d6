package site

// This file tells a rewrite.Inverse where a client gets to who follows a redirect.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

type router = inspect.Router[rewrite.URL]

var withRouter = inspect.WithRouter.(func(rewrite.Inverse, router) rewrite.Inverse)

// follow is the Follow function of a router.
func follow(r router, u rewrite.URL) (sent rewrite.URL, ok bool) {
	s, _ := r.Site.(*Site)
	header := new(unknownHeader)
	request := Request{URL: u, Header: header, Port: r.Port}
	var d Decision
	if err := s.locate(&d, &request, nil); err != nil || header.asked || d.Route != r.Route {
		return sent, false
	}
	if err := d.apply(&request, nil); err != nil || d.Status != 0 {
		return sent, false
	}
	f := d.Forward(r.Backend, nil)
	return f.URL, f.Status == 0
}

// An unknownHeader stands for the method and headers of a request that has not been made yet. Those
// of the last request cannot serve, because a proxy may have reused their memory by now.
type unknownHeader struct {
	asked bool
}

func (h *unknownHeader) Method() string {
	h.asked = true
	return "GET"
}

func (h *unknownHeader) Header(string) (string, bool) {
	h.asked = true
	return "", false
}
