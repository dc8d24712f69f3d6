package site

import (
	"net/netip"

	"github.com/readdress/readdress/internal/inspect"
)

// An inspector implements the functions of internal/inspect/insite, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) LayoutOf(s *Site) layout { return s.layout() }

func (inspector) ExplainBriefly(s *Site, client netip.Addr, r Request) *Explanation {
	return s.explain(client, r, true)
}
