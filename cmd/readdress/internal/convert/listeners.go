package convert

// This file finds the listeners of an edited conversion that keep requests from its routes.

import (
	"fmt"
	"net/http"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress/analysis"
)

// checkListeners adds a gap for what the comparison would excuse. It takes a load balancer to forward
// each scheme to the ports of its listeners, and lets a target such as Traefik share the routes of a
// port among its listeners. usual is the output as the Gateway API says to serve it.
func (c *conversion) checkListeners(usual *engine.Config) {
	doubt := func(format string, args ...any) {
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Reason: fmt.Sprintf(format, args...)})
	}
	for _, g := range usual.Objects.Gateways {
		for _, l := range g.Listeners {
			if l.Protocol == "HTTP" && l.Port == 443 || l.Protocol == "HTTPS" && l.Port == 80 {
				doubt("the listener %.64s expects %s on port %d: check which port clients reach it on", l.Name, l.Protocol, l.Port)
			}
		}
	}
	if usual == c.diff.B {
		return
	}
	for _, found := range analysis.Compare(usual.Served(), c.diff.B.Served(), &analysis.Options{Port: -1}).Found {
		r := engine.RequestOf(found.Request)
		was, errWas := c.diff.A.Run(&r)
		now, errNow := usual.Run(&r)
		if errWas == nil && errNow == nil && now.Status == http.StatusNotFound && was.Status != http.StatusNotFound {
			doubt("the listener that gets %v has no route for it: attach the route to that listener", &r)
			return
		}
	}
}
