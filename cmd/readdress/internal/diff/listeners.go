package diff

// This file compares the ports of two configurations, which no Site knows.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

// CompareListeners adds gaps for the hosts whose certificate changes and, unless port is that of
// one listener, for the Gateways' ports if they differ. The comparison of requests maps each port
// to one that a side has, so it would not notice.
func (d *Diff) CompareListeners(port int) {
	if d.A.Objects == nil || d.B.Objects == nil {
		return
	}
	if a, b := portsOf(d.A), portsOf(d.B); port == 0 && a != nil && b != nil && !slices.Equal(a, b) {
		d.Gaps = append(d.Gaps, Gap{Reason: fmt.Sprintf("the Gateways listen on the ports %v and %v, which are taken to be mapped to each other: compare each with -listen-port", a, b)})
	}
	d.compareCertificates()
}

func portsOf(c *engine.Config) (ports []int) {
	for _, g := range c.Objects.Gateways {
		for _, l := range g.Listeners {
			if l.Protocol == "HTTP" || l.Protocol == "HTTPS" {
				ports = append(ports, l.Port)
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}
