package site

// This file tells a rewrite.Inverse where a client gets to who follows a redirect.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

type follower = inspect.Follower[rewrite.URL]

// A followedSite is a Site with the method that a follower needs, which Site itself must not export.
type followedSite Site

func (site *followedSite) Follow(r follower, u rewrite.URL) (sent rewrite.URL, ok bool) {
	s := (*Site)(site)
	header := new(inspect.UnknownHeader)
	request := Request{URL: u, Header: header, Port: r.Port}
	var d Decision
	if err := s.locate(&d, &request, nil); err != nil || header.Asked || d.Route != r.Route {
		return sent, false
	}
	if err := d.apply(&request, nil); err != nil || d.Status != 0 {
		return sent, false
	}
	f := d.Forward(r.Backend, nil)
	return f.URL, f.Status == 0
}
