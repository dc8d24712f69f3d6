package analysis

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file compares what two Sites do with one request.

// A Difference is a request that two configurations treat differently. Its arrays have one
// element for each side.
type Difference struct {
	// What is the first thing that differs: "status", "location", "backends", "shares",
	// "scheme", "host", "path", "query", "upstream address", or the name of an
	// [ingress.Setting].
	What    string
	Values  [2]string // of What, for people to read
	Request Request
	Routes  [2]*site.Route // nil where there is none, and for programs
	Status  [2]int         // of the proxy's own answer, or 0 if it forwards the request
}

// String returns the request and what differs, in one line.
func (d Difference) String() string {
	return d.Request.String() + " differs in " + d.What + ": was " + cmp.Or(d.Values[0], "none") + ", now " + cmp.Or(d.Values[1], "none")
}

// Replayer returns a function that compares a and b for one request, such as a line of an
// access log. What is empty if they agree. The function is not safe for concurrent use.
func Replayer(a, b *site.Site, opts *Options) func(Request) Difference {
	return newReplayer(a, b, opts).replay
}

// A replayer runs single requests through both real Sites and compares the outcomes.
type replayer struct {
	sites    [2]*site.Site
	options  Options
	known    map[[2]*site.Route]*[2]profile
	policies policySettings
}

func newReplayer(a, b *site.Site, opts *Options) *replayer {
	return &replayer{[2]*site.Site{a, b}, *cmp.Or(opts, &Options{}), make(map[[2]*site.Route]*[2]profile), make(policySettings)}
}

// maxKnownProfiles is the number of pairs of routes whose profiles are cached. Clearing a full
// cache loses little, because most pairs win only a few cells, which are visited in a row.
const maxKnownProfiles = 10_000

func (p *replayer) profiles(routes [2]*site.Route) *[2]profile {
	if p.known[routes] == nil {
		if len(p.known) == maxKnownProfiles {
			clear(p.known)
		}
		p.known[routes] = new(p.options.profiles(routes, p.policies))
	}
	return p.known[routes]
}

func (p *replayer) replay(r Request) Difference {
	d, request := Difference{Request: r}, r.ForSite()
	var decisions [2]site.Decision
	for side, s := range p.sites {
		s.Decide(&decisions[side], request, nil)
		d.Routes[side] = decisions[side].Route
	}
	profiles := p.profiles(d.Routes)
	a, b := profiles[0].observe(&decisions[0], request), profiles[1].observe(&decisions[1], request)
	d.Status = [2]int{a.status, b.status}
	d.What, d.Values = p.options.difference(a, b)
	return d
}

// observe returns the outcome of a decision.
func (p *profile) observe(d *site.Decision, r site.Request) (o outcome) {
	refused := d.Err != nil && d.Response() == nil
	if refused && d.Rewritten.Path == "" {
		return outcome{status: d.Status}
	}
	preflight, permitted := crossOrigin(d.Route, r.CORS(), d.Location != "")
	switch {
	case preflight:
		o.status = 204
	case d.Location != "":
		o = p.answer(d.Status, r.URL.Scheme, aspect{"location", canonicalURL(d.Location)})
	default:
		o = p.serve(r.URL.Scheme, func(backend int) []aspect {
			f := d.Forward(backend, nil)
			if refused || f.Status != 0 && !f.Backend.Invalid {
				return nil
			}
			return describeSent(d.Client, f.URL, f.Inverse(), p.reverse)
		})
	}
	if preflight || !o.isError() {
		o.aspects = append(o.aspects, aspect{ingress.SettingCORS, permitted})
	}
	return o
}

func (o outcome) isError() bool { return o.aspects == nil && o.shares == nil }

// describeSent returns the aspects of a forwarded URL. If reverse is set and the URL was rewritten,
// it adds how some sample Location headers and a cookie path of the response would be mapped back.
func describeSent(client, sent rewrite.URL, inverse rewrite.Inverse, reverse bool) []aspect {
	list := append(make([]aspect, 0, 4), aspect{"host", sent.Host}, aspect{"path", sent.Path}, aspect{"query", sent.RawQuery})
	if !reverse || client.Path == sent.Path && client.Host == sent.Host && client.RawQuery == sent.RawQuery {
		return list
	}
	locations := []string{"/login", sent.Path, "//" + sent.Host + sent.Path, "//" + sent.Host + "/login"}
	if sent.RawQuery != "" {
		locations = append(locations, sent.Path+"?"+sent.RawQuery)
	}
	var mapped []string
	for _, location := range locations {
		if to, changed := inverse.Location(location); changed && to != "" { // which stands for one that cannot be mapped
			mapped = append(mapped, "Location "+location+" to "+to)
		}
	}
	if to, changed := inverse.SetCookie("a=b; Path=" + sent.Path); changed && mapped == nil {
		mapped = append(mapped, "cookie to "+to)
	}
	return append(list, aspect{ingress.SettingReverseMapping, strings.Join(mapped, ", ")})
}

// canonicalURL drops a default port and an empty query, which do not change where a URL leads.
func canonicalURL(location string) string {
	u, err := rewrite.Parse(location)
	if err != nil || u.Host == "" {
		return location
	}
	name, port := hostname.Split(u.Host)
	e := endpoint{u.Scheme, port}
	e.omitDefaultPort()
	if e.port == "" {
		u.Host = name
	}
	u.ForceQuery = false
	return u.String()
}
