package engine

import (
	"cmp"
	"fmt"
	"net/http"
	"net/netip"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file explains the policies of a route.

// A Policy says who may use a route, or how often.
type Policy struct {
	Kind string `json:"kind"` // such as access or rate_limit
	Text string `json:"text"`
	// State is enforced, handled or unenforced.
	State string `json:"state"`
	// Required is set if the route answers 500 while the policy is unenforced.
	Required bool `json:"required,omitempty"`
	// Verdict is what the policy makes of the client's address, if one was given:
	// admitted, refused or "needs login".
	Verdict string `json:"verdict,omitempty"`
	// Skipped takes the place of the verdict if the request is answered before policies apply, as by a redirect.
	Skipped bool      `json:"skipped,omitempty"`
	At      *Position `json:"at,omitempty"`
	// Route is set for a limit of another route, which applies because a backend may read the
	// request as one for that route.
	Route *Place `json:"route,omitempty"`
}

// assumeEnforced accepts the policies that package guard supports. It assumes that their
// Secrets exist, because manifests seldom include them.
func (o *Options) assumeEnforced(spec policy.Spec, _ *ingress.Cluster) (any, error) {
	supported := !spec.Required()
	switch spec.(type) {
	case *policy.Access, *policy.HeaderBlock:
		supported = true
	case *policy.ClientCertificate: // it takes a server that asks for one
		supported = supported || o.DropIn
	}
	if !supported {
		return nil, nil
	}
	return true, nil
}

// explainPolicies lists the policies of the chosen route, and lets them refuse the client.
func (c *Config) explainPolicies(x *Explanation, a *Answer, client netip.Addr) {
	e := a.Site.Entry
	if a.decision.Status == 0 { // or else it is answered before a backend is needed
		x.Closed = string(e.Closed)
	}
	for _, p := range e.Policies {
		out := c.policyOf(e, &p)
		access, isAccess := p.Spec.(*policy.Access)
		switch {
		case !isAccess || !client.IsValid() || !access.Required():
		case a.decision.Status != 0:
			out.Skipped = true
		default:
			verdict := access.Decide(client)
			out.Verdict = string(verdict)
			if verdict == policy.Refused && x.Status == 0 {
				x.Status, x.Error = cmp.Or(access.Status, http.StatusForbidden), "a policy refuses the client "+client.String()
				x.Backends, x.Picked, x.Upstream, x.Forwarded = nil, "", "", ""
			}
		}
		x.Policies = append(x.Policies, out)
	}
}

// explainOtherLimits lists the limits of other routes that count the request.
func (c *Config) explainOtherLimits(x *Explanation, d *site.Decision) {
	for _, l := range d.OtherLimits() {
		e := l.Route.Entry
		out := c.policyOf(e, l.Policy)
		out.Route = new(c.place(e.Pattern, e.Source))
		x.Policies = append(x.Policies, out)
	}
}

func (c *Config) policyOf(e *ingress.Entry, p *policy.Policy) Policy {
	out := Policy{
		Kind:     p.Spec.Kind(),
		Text:     p.String(),
		State:    "unenforced",
		Required: p.Required(),
		At:       c.locate(e.Source, rewrite.Origin{Key: p.Origin}),
	}
	if p.Handled {
		out.State = "handled"
	} else if p.Applied() {
		out.State = "enforced"
	}
	return out
}

func (p *Policy) describe() string {
	text := p.Text + " (" + p.State + ")"
	if p.Route != nil {
		text += ", because a backend may read the request as one for " + p.Route.Pattern
	}
	if p.Skipped {
		text += ": skipped, because the request is answered before policies apply"
	}
	if p.Verdict != "" {
		text += ": " + p.Verdict
	}
	if p.Verdict == string(policy.NeedsLogin) {
		text += ", and is forwarded only with a valid one"
	}
	return text
}

// ParseClient parses a client's address. An empty text gives the zero Addr.
func ParseClient(text string) (netip.Addr, error) {
	addr, err := netip.ParseAddr(text)
	if err != nil && text != "" {
		return addr, fmt.Errorf("client %.64q is not an IP address: write one such as 192.0.2.1", text)
	}
	return addr, nil
}
