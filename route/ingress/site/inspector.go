package site

import (
	"net/netip"
	"sync"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
)

// An inspector implements the functions of internal/inspect/insite, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) LayoutOf(s *Site) layout { return s.layout() }

func (inspector) ExplainBriefly(s *Site, client netip.Addr, r Request) *Explanation {
	return s.explain(client, r, true)
}

func (inspector) AddGuards(s *Site, all map[ingress.Target][]*ingress.Entry) {
	if len(all) == 0 {
		return
	}
	s.protected.neighbours = new(sync.Map)
	for _, r := range s.routes {
		r.allGuards = all
	}
}
