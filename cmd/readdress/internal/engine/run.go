package engine

// Run: what becomes of a request, without the reasons.

import (
	"errors"
	"strings"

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
	Err      error  // why Status is that of an error
	Targets  []Target
	Picked   int // the index of the target for the request's key, or of the only one with a share; -1: none

	ResponseHeaders []ingress.HeaderOp // the route's, with its CORS headers for this request
	CORS            ingress.CORSRequest
	Preflight       bool              // Status answers a CORS preflight
	Response        *ingress.Response // the fixed response that Status belongs to, or nil

	decision *site.Decision
}

// A Target is one backend and what it is sent.
type Target struct {
	Backend string // namespace/service:port, with #2 and so on behind it where it is there again
	Service string // the same without the number
	Weight  uint32
	Percent int    // in hundredths of a percent
	Status  int    // with which the proxy answers its share; 0 if that is forwarded
	Address string // host:port that is connected to
	Scheme  string // by which
	Host    string // the Host field
	Path    string // escaped
	Query   string // with the question mark, if there is one
	Err     error  // why its rules refuse the URL

	forward *site.Forward
}

// URL returns the URL that a target is sent: its scheme, the Host field and the
// request target.
func (t *Target) URL() string { return t.Scheme + "://" + t.Host + t.Path + t.Query }

// Run returns the answer to a request. The error says that its URL is none.
func (c *Config) Run(r *Request) (Answer, error) {
	u, err := r.Parse()
	if err != nil {
		return Answer{}, err
	}
	d, request := new(site.Decision), r.forSite(u)
	c.site.DecideFor(r.Client, d, request, nil)
	return c.answer(d, request, r.Key), nil
}

// answer describes the outcome of a decision. key picks a backend, unless it is empty.
func (c *Config) answer(d *site.Decision, r site.Request, key string) Answer {
	var hash uint64
	if key != "" {
		hash = split.Hash(key)
	}
	o := d.Outcome(hash)
	a := Answer{
		Site: c.siteOf[d.Route], Status: o.Status, Location: d.Location, Picked: o.Picked,
		ResponseHeaders: d.ResponseHeaders, CORS: r.CORS(), decision: d,
		Preflight: d.Status != 0 && d.Location == "" && d.Err == nil, Response: d.Response(),
	}
	if !errors.Is(o.Err, route.ErrNoRoute) && a.Response == nil {
		a.Err = o.Err
	}
	weights := make([]uint32, len(o.Forwards))
	for i, f := range o.Forwards {
		weights[i] = f.Backend.Weight
	}
	for i, percent := range split.Percentages(weights) {
		f, name := &o.Forwards[i], a.Site.Names[i]
		target := string(f.URL.AppendTarget(nil))
		path, _, _ := strings.Cut(target, "?")
		service, _, _ := strings.Cut(name, "#")
		t := Target{
			Backend: name, Service: service, Weight: weights[i], Percent: percent, Status: f.Status, forward: f,
			Address: f.Backend.Upstream, Scheme: f.URL.Scheme, Host: f.URL.Host, Path: path, Query: target[len(path):],
		}
		if !f.Backend.Invalid {
			t.Err = f.Err
		}
		a.Targets = append(a.Targets, t)
	}
	return a
}

// RoutedApart reports whether two answers come from lookups of different URLs.
func RoutedApart(a, b *Answer) bool {
	return a.Status == 0 && b.Status == 0 && a.decision.Located() != b.decision.Located()
}
