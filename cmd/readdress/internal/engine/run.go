package engine

// Run: what becomes of a request, without the reasons.

import (
	"errors"
	"net/http"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/split"
)

// An Answer is what becomes of a request: a redirect, an answer of the proxy's
// own, or, if Status is 0, targets among which it is shared.
type Answer struct {
	Site     *Site // nil: there is no route, or the request was refused before
	Status   int
	Location string // of a redirect
	Err      error  // why Status is 400 or 500
	Targets  []Target
	Picked   int // the index of the target for the request's key, or of the only one with a share; -1: none

	ResponseHeaders []ingress.HeaderOp // the route's, with its CORS headers for this request
	CORS            ingress.CORSRequest
	Preflight       bool              // Status answers a CORS preflight
	Response        *ingress.Response // the fixed response that Status belongs to, or nil

	decision  *site.Decision
	rewritten *Rewritten // in place of decision, for a rule file
}

// A Target is one backend and what it is sent.
type Target struct {
	Backend string // namespace/service:port, with #2 and so on behind it where it is there again
	Service string // the same without the number
	Weight  uint32
	Percent int    // in hundredths of a percent
	Invalid bool   // its share is answered with 500
	Address string // host:port that is connected to
	Scheme  string // by which
	Host    string // the Host field
	Path    string // escaped
	Query   string // with the question mark, if there is one
	Err     error  // its rules refuse the URL: its share is answered with 400
}

// URL returns the URL that a target is sent: its scheme, the Host field and the
// request target.
func (t *Target) URL() string { return t.Scheme + "://" + t.Host + t.Path + t.Query }

// Status of what the target's share is answered with by the proxy, 0 if it is
// forwarded.
func (t *Target) Status() int {
	switch {
	case t.Invalid:
		return http.StatusInternalServerError
	case t.Err != nil:
		return http.StatusBadRequest
	}
	return 0
}

// Run returns the answer to a request. The error says that its URL is none.
func (c *Config) Run(r *Request) (Answer, error) {
	u, err := r.Parse()
	if err != nil {
		return Answer{}, err
	}
	return c.run(r, u), nil
}

func (c *Config) run(r *Request, u rewrite.URL) Answer {
	if c.Rules != nil {
		return c.runRules(u)
	}
	d := new(site.Decision)
	c.site.DecideFor(r.Client, d, site.Request{URL: u, Header: r.header(), Port: r.ListenerPort}, nil)
	a := Answer{
		Site: c.siteOf[d.Route], Status: d.Status, Location: d.Location, Picked: -1,
		ResponseHeaders: d.ResponseHeaders, CORS: r.cors(), decision: d,
		Preflight: d.Status != 0 && d.Location == "" && d.Err == nil, Response: d.Response(),
	}
	if !errors.Is(d.Err, route.ErrNoRoute) && a.Response == nil {
		a.Err = d.Err
	}
	if d.Status == 0 {
		a.addTargets(r.Key)
	}
	return a
}

// addTargets adds what each backend would be sent. It takes no turn of the split,
// so the answer does not depend on earlier requests.
func (a *Answer) addTargets(key string) {
	backends := a.Site.Entry.Backends
	weights := make([]uint32, len(backends))
	for i := range backends {
		weights[i] = backends[i].Weight
	}
	shares, positive := split.Percentages(weights), 0
	for i := range backends {
		if weights[i] > 0 {
			positive++
			a.Picked = i
		}
	}
	if positive == 0 {
		a.Status, a.Err = http.StatusInternalServerError, split.ErrNoBackend
		return
	}
	if positive > 1 {
		a.Picked = -1
		if key != "" {
			a.Picked = a.decision.Pick(split.Hash(key))
		}
	}
	for i, name := range a.Site.Names {
		f := a.decision.Forward(i, nil)
		target := string(f.URL.AppendTarget(nil))
		path, _, _ := strings.Cut(target, "?")
		service, _, _ := strings.Cut(name, "#")
		t := Target{
			Backend: name, Service: service, Weight: weights[i], Percent: shares[i], Invalid: f.Backend.Invalid,
			Address: f.Backend.Upstream, Scheme: f.URL.Scheme, Host: f.URL.Host, Path: path, Query: target[len(path):],
		}
		if !t.Invalid {
			t.Err = f.Err
		}
		a.Targets = append(a.Targets, t)
	}
	a.Status, a.Err = a.shared()
}

// shared returns what the proxy answers itself, whichever target it would be that
// gets the request; 0 if that matters, or if one is sent it.
func (a *Answer) shared() (status int, err error) {
	for i := range a.Targets {
		t := &a.Targets[i]
		if t.Weight == 0 || a.Picked >= 0 && a.Picked != i {
			continue
		}
		if t.Status() == 0 || status != 0 && t.Status() != status {
			return 0, nil
		}
		if status = t.Status(); err == nil {
			err = t.Err
			if t.Invalid {
				err = split.ErrInvalidBackend
			}
		}
	}
	return status, err
}
