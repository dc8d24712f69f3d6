package site_test

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/split"
)

// reference takes the steps one by one. It compiles the entries for each request,
// reuses no memory and always uses a picker.
func reference(tables [][]ingress.Entry, client rewrite.URL, h header, port int, hash uint64) outcome {
	if err := new(rewrite.Input).Clean(&client, nil); err != nil {
		return outcome{status: 400, err: err}
	}
	for _, entries := range tables {
		table, _ := ingress.Build(entries, cluster, func(e *ingress.Entry, c *ingress.Compiled) (site.Route, error) {
			return site.Route{Entry: e, Compiled: c}, nil
		})
		u := client
		r, before, err := table.Route(&u, h, func(r site.Route) *rewrite.Program { return r.Compiled.Program }, nil)
		if errors.Is(err, route.ErrNoRoute) {
			continue
		} else if err != nil {
			return outcome{status: 400, err: err}
		}
		ops, preflight := r.Compiled.CORS.Respond(nil, ingress.CORSRequest{
			Method: h.Method(), Origin: h["Origin"], RequestMethod: h["Access-Control-Request-Method"],
		})
		if r.Entry.CORS == nil {
			ops = r.Entry.ResponseHeaders
		}
		status, location, err := r.Compiled.Redirect.Answer(ingress.RedirectRequest{URL: client, Method: h.Method(), ListenerPort: port})
		if err != nil {
			return outcome{status: 400, err: err, response: ops}
		}
		if status != 0 || preflight != 0 {
			return outcome{status: cmp.Or(status, preflight), location: location, response: ops}
		}
		o := referenceForward(r, client, u, before, hash)
		o.response = slices.Concat(ops, o.response)
		return o
	}
	return outcome{status: 404, err: route.ErrNoRoute}
}

func referenceForward(r site.Route, client, u rewrite.URL, before rewrite.Result, hash uint64) outcome {
	after, err := r.Compiled.Program.Apply(rewrite.AfterLocation, &u, nil)
	if err != nil {
		return outcome{status: 400, err: err}
	}
	var backends []split.Backend
	for _, b := range r.Entry.Backends {
		backends = append(backends, split.Backend{Name: b.Upstream, Weight: b.Weight, Invalid: b.Invalid})
	}
	picker, _ := split.New(backends, nil)
	i, err := picker.PickHash(hash)
	if err != nil {
		return outcome{status: 500, err: err}
	}
	b := r.Entry.Backends[i]
	last, err := r.Compiled.Forward[i].Apply(rewrite.Forward, &u, nil)
	if err != nil {
		return outcome{status: 400, err: err, response: b.ResponseHeaders}
	}
	u.Scheme = cmp.Or(b.Scheme, "http")
	back, _ := rewrite.NewInverse(client, u, before.Then(after).Then(last), b.Upstream).With(r.Compiled.Back).Location(backLocation)
	return outcome{
		upstream: b.Upstream, url: u.String(), back: back,
		request: slices.Concat(r.Entry.RequestHeaders, b.RequestHeaders), response: b.ResponseHeaders,
	}
}

// FuzzDecide compares two joined Sites with the reference. The bits of mask say
// which of them gets each entry.
func FuzzDecide(f *testing.F) {
	for i, tt := range cases {
		u := request(f, tt.url, nil).URL
		for _, mask := range []uint16{0, 0x5555, 0xffff} {
			f.Add(u.Host, u.Path, u.RawQuery, tt.header[""], tt.header["Origin"], uint16(i), mask, uint64(i))
		}
	}
	f.Fuzz(func(t *testing.T, host, path, query, method, origin string, port, mask uint16, hash uint64) {
		tables := make([][]ingress.Entry, 2)
		for i, e := range shop() {
			tables[mask>>i&1] = append(tables[mask>>i&1], e)
		}
		s := site.Join(build(t, tables[0]...), build(t, tables[1]...))
		var d site.Decision
		var scratch rewrite.Scratch
		s.Decide(&d, request(t, "http://h/old/moved", preflight), &scratch)
		scratch.Reuse()

		u := rewrite.URL{Scheme: "http", Host: host, Path: path, RawQuery: query}
		h := header{"": method, "Origin": origin, "Access-Control-Request-Method": "PUT"}
		got := serve(s, &d, site.Request{URL: u, Header: h, Port: int(port)}, hash, &scratch)
		require.Equal(t, reference(tables, u, h, int(port), hash), got)
	})
}
