// Package diff looks for requests of which two configurations make different
// things.
package diff

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// An outcome is what has to be the same for two answers to be equal.
type outcome struct {
	status   int
	location string
	targets  []target // by name
	cors     string   // the permissions that a preflight gets
	guards   string   // of a route that answers 500
	response string   // the text and the headers of a fixed response
}

type target struct {
	backend string
	share   fraction
	status  int // with which the share is answered, 0 if it is forwarded
	scheme  string
	host    string
	path    string
	query   string

	requestHeaders, responseHeaders string // see headerEffect

	cors     string
	settings string // see settingsOf
}

func (d *Diff) outcomeOf(a *engine.Answer) outcome {
	if settlesPreflight(a) {
		return outcome{status: http.StatusNoContent, cors: permissions(a)}
	}
	if a.Response != nil {
		return outcome{status: a.Status, response: a.Response.String() + headerEffect(a.ResponseHeaders)}
	}
	if len(a.Targets) == 0 {
		return outcome{status: a.Status, location: a.Location}
	}
	e := a.Site.Entry
	before, after := e.CORS.Cut(e.ResponseHeaders)
	weights, total := make(map[target]uint64), uint64(0)
	for i := range a.Targets {
		from, b := &a.Targets[i], &a.Site.Entry.Backends[i]
		if from.Weight == 0 {
			continue
		}
		t := target{backend: from.Service, status: from.Status()}
		t.responseHeaders = headerEffect(slices.Concat(before, after, b.ResponseHeaders))
		if t.status == 0 {
			t.scheme, t.host, t.path, t.query = from.Scheme, from.Host, from.Path, from.Query
			t.requestHeaders = headerEffect(slices.Concat(e.RequestHeaders, b.RequestHeaders))
			t.cors, t.settings = permissions(a), d.settingsOf(e, b)
		}
		weights[t] += uint64(from.Weight)
		total += uint64(from.Weight)
	}
	var o outcome
	for t, weight := range weights {
		t.share = reduced(weight, total)
		o.targets = append(o.targets, t)
	}
	slices.SortFunc(o.targets, func(a, b target) int {
		return cmp.Or(cmp.Compare(a.backend, b.backend), cmp.Compare(a.status, b.status), cmp.Compare(a.scheme, b.scheme),
			cmp.Compare(a.host, b.host), cmp.Compare(a.path, b.path), cmp.Compare(a.query, b.query),
			cmp.Compare(a.responseHeaders, b.responseHeaders), cmp.Compare(a.settings, b.settings), cmp.Compare(a.requestHeaders, b.requestHeaders))
	})
	if len(o.targets) > 0 && !slices.ContainsFunc(o.targets, func(t target) bool { return t.status != o.targets[0].status }) {
		if o.status = o.targets[0].status; o.status != 0 {
			o.targets = nil // the client gets the same, whoever would have had the request
		}
		// A proxy that enforces the guards of a closed route serves it by them.
		if o.status == http.StatusInternalServerError && e.Policies.Guarded() && !d.SkipPolicies {
			o.guards = d.settingsOf(e, &e.Backends[0])
		}
	}
	return o
}

// A fraction is a share, exactly: percentages are rounded, and the remainder goes
// by the order of the backends.
type fraction struct{ of, total uint64 }

func reduced(of, total uint64) fraction {
	a, b := of, total
	for b != 0 {
		a, b = b, a%b
	}
	return fraction{of / a, total / a}
}

// headerEffect returns the same text for lists of operations that leave every
// message with the same headers.
func headerEffect(ops []ingress.HeaderOp) string {
	if len(ops) == 0 {
		return ""
	}
	type effect struct {
		cleared bool // the message's own values are dropped
		added   []string
	}
	effects := make(map[string]effect)
	for _, op := range ops {
		name := strings.ToLower(op.Name)
		e := effects[name]
		if op.Op != ingress.AddHeader {
			e = effect{cleared: true}
		}
		if op.Op != ingress.RemoveHeader {
			e.added = append(e.added, op.Value)
		}
		effects[name] = e
	}
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(effects)) {
		fmt.Fprintf(&b, "%q %t %q\n", name, effects[name].cleared, effects[name].added)
	}
	return b.String()
}

// difference names the first thing that is not the same; "" if all is.
func (o *outcome) difference(p *outcome) string {
	switch {
	case o.status != p.status:
		return "status"
	case o.location != p.location:
		return "location"
	case o.response != p.response:
		return "fixed response"
	case o.cors != p.cors:
		return "CORS"
	case o.guards != p.guards && o.guards != "" && p.guards != "":
		return firstDifferent(o.guards, p.guards)
	case len(o.targets) != len(p.targets):
		return "backends"
	}
	for _, part := range []struct {
		name string
		of   func(t *target) string
	}{
		{"backends", func(t *target) string { return t.backend }},
		{"shares", func(t *target) string { return fmt.Sprint(t.share, t.status) }},
		{"scheme", func(t *target) string { return t.scheme }},
		{"host", func(t *target) string { return t.host }},
		{"path", func(t *target) string { return t.path }},
		{"query", func(t *target) string { return t.query }},
		{"response headers", func(t *target) string { return t.responseHeaders }},
		{"CORS", func(t *target) string { return t.cors }},
		{"request headers", func(t *target) string { return t.requestHeaders }},
	} {
		for i := range o.targets {
			if part.of(&o.targets[i]) != part.of(&p.targets[i]) {
				return part.name
			}
		}
	}
	for i := range o.targets {
		if a, b := o.targets[i].settings, p.targets[i].settings; a != b {
			return firstDifferent(a, b)
		}
	}
	return ""
}

// A backendOf identifies a backend, which several entries can share.
type backendOf struct {
	entry   *ingress.Entry
	backend *ingress.Backend
}

// settingsOf returns a sorted line for each setting of an entry and one of its backends,
// except those that are compared by their effect on a request.
func (d *Diff) settingsOf(e *ingress.Entry, b *ingress.Backend) string {
	text, ok := d.settings[backendOf{e, b}]
	if !ok {
		var lines []string
		for _, s := range slices.Concat(e.Settings(), b.Settings()) {
			if !s.Default && s.Name != "request headers" && s.Name != "response headers" && s.Name != "CORS" && !(d.SkipPolicies && s.Name == "policy") {
				lines = append(lines, fmt.Sprintf("%s: %q\n", s.Name, s.Text))
			}
		}
		slices.Sort(lines)
		text = strings.Join(slices.Compact(lines), "")
		d.settings[backendOf{e, b}] = text
	}
	return text
}

// firstDifferent names a setting in which two results of settingsOf differ.
func firstDifferent(a, b string) (name string) {
	for line := range strings.Lines(a + b) {
		if !strings.Contains(a, line) || !strings.Contains(b, line) {
			name, _, _ = strings.Cut(line, ":")
			break
		}
	}
	return cmp.Or(name, "settings")
}
