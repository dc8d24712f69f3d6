package site

// This file tells a rewrite.Inverse where a client gets to who follows a redirect.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

type follower = inspect.Follower[rewrite.URL]

// A followedSite is a Site with the method that a follower needs, which Site itself must not export.
type followedSite Site

// Follow returns the URLs with which a GET for u, without headers, can reach the upstream of f.Backend.
//
// It looks only at what that request gets, and not at which route takes it or which headers were asked about. So two Sites
// that treat all requests alike also map all responses alike, on which the proofs of package analysis rely.
func (site *followedSite) Follow(f follower, u rewrite.URL) (sent []rewrite.URL) {
	request := Request{URL: u, Header: new(inspect.UnknownHeader), Port: f.Port}
	var d Decision
	if (*Site)(site).locate(&d, &request, nil) != nil {
		return nil
	}
	if d.apply(&request, nil) != nil {
		return nil
	}
	upstream := upstreamOf(f.Backend.(*ingress.Backend))
	for i := range d.backends() { // none after a redirect; several may share the upstream, and differ in their rules
		forward := d.Forward(i, nil)
		if forward.Status == 0 && forward.Backend.Weight > 0 && upstreamOf(forward.Backend) == upstream {
			sent = append(sent, forward.URL)
		}
	}
	return sent
}

// upstreamOf returns the Upstream of b, or else the name of its Service.
func upstreamOf(b *ingress.Backend) string {
	if b.Upstream != "" {
		return b.Upstream
	}
	return backendName(b)
}
