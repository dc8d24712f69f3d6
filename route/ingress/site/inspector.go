package site

import (
	"net/netip"
	"sync"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
)

// An inspector implements the functions of internal/ingress/insite, which documents them.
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

func (inspector) WithRefusal(s *Site, why *ingress.LostGuardError) *Site { return s.withRefusal(why) }

func (inspector) HasRefusal(s *Site) bool {
	for part := range s.walk {
		if part.refusal != nil {
			return true
		}
	}
	return false
}
