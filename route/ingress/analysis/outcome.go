package analysis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file defines what has to be the same for two routes to be equal.

// An aspect is one thing that can differ between two routes, such as {"path", "/users"} or a
// setting with its text. Its name becomes Difference.What.
type aspect struct{ name, text string }

// An outcome is what a route does with a request, or with all requests of a cell. A redirect or a
// fixed response is described by aspects, and forwarding by shares.
type outcome struct {
	status  int // of the proxy's own answer, or 0
	aspects []aspect
	shares  []share
}

// A share is the part of a route's traffic that one backend gets, with the aspects of what it is
// sent. If the proxy answers that part with an error, backend is a text such as "status 500".
type share struct {
	backend string
	weight  uint64
	aspects []aspect
}

// A profile has the settings of a route, such as timeouts, policies and header operations, as
// aspects that are ready to compare. Profiles are made for a pair of routes, because what counts
// depends on the other route: Options.Ignore can excuse a setting that only one of them has. Route
// is nil for a side that has no route.
type profile struct {
	*site.Route
	answers  []aspect   // the settings that apply to redirects and fixed responses
	page     []aspect   // the error page that replaces the fixed response, if there is one
	backends [][]aspect // for each backend, the settings that apply to its requests
	names    []string   // of the backends
	// reopened is set if both routes are closed and have guards. A proxy that enforces the guards
	// would serve the routes, so their backends and settings are compared as if they were open.
	reopened bool
	reverse  bool // how Location headers and cookie paths are mapped back is compared too
}

// profiles returns the profiles of two routes, either of which may be nil.
func (o *Options) profiles(routes [2]*site.Route, known policySettings) (both [2]profile) {
	var all [2][]ingress.Setting
	var own [2][][]ingress.Setting // of the entry, and then of each backend
	for side, r := range routes {
		if r != nil {
			own[side] = known.settingsOf(r.Entry)
			all[side] = slices.Concat(own[side]...)
		}
	}
	reopened, reverse := !o.URLsOnly, !o.URLsOnly
	for side, r := range routes {
		other, guarded := routes[1-side], false
		for i := range own[side] {
			own[side][i] = slices.DeleteFunc(own[side][i], func(s ingress.Setting) bool {
				shared := slices.ContainsFunc(all[1-side], func(t ingress.Setting) bool { return s.Name == t.Name && s.Text == t.Text })
				ignored := !shared && other != nil && o.Ignore != nil && o.Ignore(s, r, other)
				guarded = guarded || s.Name == ingress.SettingPolicy && !ignored
				if s.Name == ingress.SettingVerbatim {
					mapsNothingBack := r.Entry.Verbatim.Location && r.Entry.Verbatim.CookiePath
					if ignored || mapsNothingBack {
						reverse = false
					}
				}
				return ignored
			})
		}
		reopened = reopened && guarded && r.Entry.IsClosed() && r.Entry.Policies.Guarded()
	}
	for side, r := range routes {
		if r != nil {
			both[side] = newProfile(r, routes[1-side], own[side], known)
		}
		both[side].reopened, both[side].reverse = reopened, reverse
	}
	return both
}

// policySettings caches the Setting that describes each policy. The routes made from one object
// share their policies, and describing a long list of networks is slow.
type policySettings map[policyKey]ingress.Setting

type policyKey struct {
	policy.Spec
	handled, isDefault bool
	// handledByFile is set if an entry that comes from no manifest marks the policy as handled by
	// middleware. That is part of the configuration, and so is compared. For manifests the mark
	// comes from an option, which applies to both sides.
	handledByFile bool
}

func (known policySettings) of(p policy.Policy, e *ingress.Entry) ingress.Setting {
	key := policyKey{p.Spec, p.Handled, slices.Contains(e.Defaults, ingress.SettingPolicy), p.Handled && !advice.FromManifest(e)}
	s, ok := known[key]
	if !ok {
		s = (&ingress.Entry{Policies: policy.List{p}, Defaults: e.Defaults}).Settings()[0]
		if key.handledByFile {
			s.Text += " (left to middleware)"
		}
		known[key] = s
	}
	return s
}

// settingsOf returns the settings of e itself, followed by a list for each of its backends.
func (known policySettings) settingsOf(e *ingress.Entry) [][]ingress.Setting {
	var own []ingress.Setting
	for i, p := range e.Policies {
		own = append(own, known.of(p, e))
		if !p.Applied() && !p.Required() {
			own[i].Text += " (not enforced)"
		}
	}
	rest := *e
	rest.Policies = nil
	if e.Affinity != nil && e.Affinity.Path == "" && !advice.FromManifest(e) { // a controller has its own default
		rest.Affinity = new(*e.Affinity)
		rest.Affinity.Path = defaultCookiePath(&e.Pattern)
	}
	lists := [][]ingress.Setting{append(own, rest.Settings()...)}
	for i := range e.Backends {
		lists = append(lists, backendSettings(&e.Backends[i]))
	}
	return lists
}

// backendSettings returns the settings of b, with the protocols that those do not tell apart. A gRPC
// call goes in HTTP/2 to a backend without a protocol, but not to one with HTTP1. The body of any
// request to a backend with GRPC is streamed, which it need not be with HTTP2.
func backendSettings(b *ingress.Backend) []ingress.Setting {
	list := b.Settings()
	if b.Protocol == ingress.HTTP1 || b.Protocol == ingress.GRPC {
		list = append(list, ingress.Setting{Name: ingress.SettingProtocol, Text: string(b.Protocol)})
	}
	return list
}

// defaultCookiePath describes the path that package sitehttp gives to an affinity cookie without one.
func defaultCookiePath(p *route.Pattern) string {
	n := overlap.LiteralSegments(p)
	if n > 0 && (p.Type == route.Regex || p.Type == route.RegexFirst) { // it may match several spellings
		return fmt.Sprintf("(the first %d segments)", n)
	}
	return "/" + strings.Join(strings.Split(p.Canonical().Path, "/")[1:][:n], "/")
}

// byEffect reports whether a setting is compared by its effect, and not by its text.
func byEffect(s ingress.Setting) bool {
	return s.Name == ingress.SettingRequestHeaders || s.Name == ingress.SettingResponseHeaders || s.Name == ingress.SettingCORS ||
		s.Name == ingress.SettingFixedResponse
}

func hasSetting(list []ingress.Setting, name string) bool {
	return slices.ContainsFunc(list, func(s ingress.Setting) bool { return s.Name == name })
}

func newProfile(r, other *site.Route, settings [][]ingress.Setting, known policySettings) profile {
	p, e := profile{Route: r, names: r.BackendNames()}, r.Entry
	kept := func(from []ingress.Setting, name string, ops ...[]ingress.HeaderOp) []ingress.HeaderOp {
		if !hasSetting(from, name) {
			return nil
		}
		return slices.Concat(ops...)
	}
	before, after := e.CORS.Cut(e.ResponseHeaders)
	request := kept(settings[0], ingress.SettingRequestHeaders, e.RequestHeaders)
	response := kept(settings[0], ingress.SettingResponseHeaders, before, after)
	p.answers = []aspect{{ingress.SettingResponseHeaders, headerEffect(response)}}
	for _, s := range settings[0] {
		if !byEffect(s) && s.Affects("https", false) {
			p.answers = append(p.answers, aspect{s.Name, s.Text})
		}
	}
	if hasSetting(settings[0], ingress.SettingErrorPages) {
		p.page = replacingPage(e, request)
	}
	order := known.order(e, settings[0])
	for i := range e.Backends {
		b := &e.Backends[i]
		all := slices.Concat(settings[0], settings[i+1])
		var list []aspect
		for _, s := range all {
			if !byEffect(s) {
				list = append(list, aspect{s.Name, s.Text})
			}
		}
		slices.SortFunc(list, compareAspects)
		list = append(list, aspect{ingress.SettingPolicy, order})
		list = append(list, secondaryHeaders(all, request, response)...)
		list = append(list, secondaryDestinations(all, e, b)...)
		backendResponse := kept(settings[i+1], ingress.SettingResponseHeaders, b.ResponseHeaders)
		backendRequest := kept(settings[i+1], ingress.SettingRequestHeaders, b.RequestHeaders)
		p.backends = append(p.backends, append([]aspect{
			{ingress.SettingResponseHeaders, headerEffect(slices.Concat(response, backendResponse))},
			{ingress.SettingRequestHeaders, headerEffect(slices.Concat(request, backendRequest))},
			{ingress.SettingResponseHeaders, effectOnTemplates(backendResponse, e.ResponseTemplates)},
			{ingress.SettingRequestHeaders, effectOnTemplates(backendRequest, e.RequestTemplates)},
			{"upstream address", b.Upstream},
		}, slices.Compact(list)...))
		p.names[i], _, _ = strings.Cut(p.names[i], "#")
		if other != nil && renamesPort(b.Service, other.Entry) {
			p.names[i] += " (" + b.Service.PortName + ")"
		}
	}
	return p
}

// order describes the order of those policies of e that are among settings. The order decides which
// refusal a client gets, and which requests a limit counts. Adjacent access policies without a
// password or an external login, which refuse with the same status, can change places without any
// effect, so they are sorted.
func (known policySettings) order(e *ingress.Entry, settings []ingress.Setting) string {
	var steps [][]string
	last := 0
	for _, p := range e.Policies {
		text, status := known.of(p, e).Text, 0
		if !slices.ContainsFunc(settings, func(s ingress.Setting) bool { return s.Name == ingress.SettingPolicy && s.Text == text }) {
			continue
		}
		if a, ok := p.Spec.(*policy.Access); ok && a.Basic == nil && a.External == nil {
			status = cmp.Or(a.Status, 403)
		}
		if status == 0 || status != last {
			steps = append(steps, nil)
		}
		steps[len(steps)-1], last = append(steps[len(steps)-1], text), status
	}
	if len(steps) < 2 {
		return ""
	}
	texts := make([]string, len(steps))
	for i, step := range steps {
		texts[i] = strings.Join(slices.Compact(slices.Sorted(slices.Values(step))), " and ")
	}
	return strings.Join(texts, ", then ")
}

// renamesPort reports whether a backend of e has the Service and the port number of s, but another
// port name. The number must then be a guess for a Service that is not known, so the names have to
// be compared.
func renamesPort(s ingress.Service, e *ingress.Entry) bool {
	return s.PortName != "" && slices.ContainsFunc(e.Backends, func(b ingress.Backend) bool {
		return b.Service.Name == s.Name && b.Service.Port == s.Port && b.Service.PortName != "" && b.Service.PortName != s.PortName
	})
}

func compareAspects(a, b aspect) int {
	return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.text, b.text))
}

// headerEffect describes the net effect of header operations, header by header. Two lists with the
// same description leave every message with the same headers. For example, removing X and then
// adding "X: 1" is described like setting "X: 1".
func headerEffect(ops []ingress.HeaderOp) string {
	if len(ops) == 0 {
		return ""
	}
	effects := make(map[string]string)
	for _, op := range ops {
		name := strings.ToLower(op.Name)
		if op.Op != ingress.AddHeader {
			effects[name] = "replace " + name + ":"
		}
		if op.Op != ingress.RemoveHeader {
			effects[name] = cmp.Or(effects[name], "add "+name+":") + " " + strconv.Quote(op.Value)
		}
	}
	return strings.Join(slices.Sorted(maps.Values(effects)), ", ")
}

// effectOnTemplates describes what the operations of a backend do to the headers that have templates.
// Those come between the entry's operations and the backend's, so only the backend can remove their values.
func effectOnTemplates(ops []ingress.HeaderOp, templates []ingress.HeaderTemplate) string {
	var later []ingress.HeaderOp
	for _, op := range ops {
		hasTemplate := slices.ContainsFunc(templates, func(t ingress.HeaderTemplate) bool { return strings.EqualFold(t.Name, op.Name) })
		if hasTemplate {
			later = append(later, op)
		}
	}
	if later == nil {
		return ""
	}
	return "after the templates, " + headerEffect(later)
}

// answer returns the outcome of a redirect or a fixed response.
func (p *profile) answer(status int, scheme string, with aspect) outcome {
	return outcome{status: status, aspects: over(scheme, append([]aspect{with}, p.answers...))}
}

// over removes the aspects that have no effect on requests with the given scheme. It modifies list.
func over(scheme string, list []aspect) []aspect {
	return slices.DeleteFunc(list, func(a aspect) bool { return !ingress.Setting{Name: a.name}.Affects(scheme, true) })
}

// serve returns the outcome of requests that are not redirected. sent describes the URL that
// a backend gets, and returns nil if the rules refuse it.
func (p *profile) serve(scheme string, sent func(backend int) []aspect) outcome {
	if p.Route == nil {
		return outcome{status: 404}
	}
	if r := p.Entry.Response; r != nil {
		o := p.answer(r.Status, scheme, aspect{ingress.SettingFixedResponse, r.String()})
		o.aspects = append(o.aspects, p.page...)
		return o
	}
	var o outcome
	refused := make([]bool, len(p.Entry.Backends))
	for i, b := range p.Entry.Backends {
		if b.Weight == 0 {
			continue
		}
		s := share{weight: uint64(b.Weight)}
		if !b.Invalid || p.reopened {
			url := sent(i)
			refused[i] = url == nil
			if url != nil {
				s.backend, s.aspects = p.names[i], over(scheme, slices.Concat([]aspect{{"scheme", cmp.Or(b.Scheme, "http")}}, url, p.backends[i]))
			}
		}
		s.backend = cmp.Or(s.backend, "status "+strconv.Itoa(p.BackendStatus(i, refused[i])))
		o.shares = append(o.shares, s)
	}
	o.status = p.SharedStatus(func(i int) bool { return refused[i] })
	if o.status != 0 && !p.reopened {
		o.shares = nil
	}
	o.mergeShares()
	return o
}

// mergeShares makes the shares independent of how the backends are listed and weights scaled.
func (o *outcome) mergeShares() {
	order := func(a, b share) int {
		return cmp.Or(cmp.Compare(a.backend, b.backend), slices.CompareFunc(a.aspects, b.aspects, compareAspects))
	}
	slices.SortFunc(o.shares, order)
	merged, divisor := o.shares[:0], uint64(0)
	for _, s := range o.shares {
		if n := len(merged); n > 0 && order(merged[n-1], s) == 0 {
			merged[n-1].weight += s.weight
		} else {
			merged = append(merged, s)
		}
	}
	for _, s := range merged {
		for rest := s.weight; rest != 0; {
			divisor, rest = rest, divisor%rest
		}
	}
	for i := range merged {
		merged[i].weight /= divisor
	}
	o.shares = merged
}

// difference returns the name of the first thing in which two outcomes differ, and its value in
// each. The name is empty if they agree.
func (o *Options) difference(a, b outcome) (what string, values [2]string) {
	both := func(describe func(outcome) string) [2]string { return [2]string{describe(a), describe(b)} }
	list := func(of func(share) any) [2]string {
		return both(func(o outcome) (text string) {
			for _, s := range o.shares {
				text += fmt.Sprint(", ", of(s))
			}
			return strings.TrimPrefix(text, ", ")
		})
	}
	switch {
	case o.URLsOnly && a.status+b.status != 400:
		return urlDifference(a, b)
	case a.status != b.status:
		return "status", both(func(o outcome) string { return cmp.Or(strings.TrimPrefix(strconv.Itoa(o.status), "0"), "forwarded") })
	case !slices.EqualFunc(a.shares, b.shares, func(x, y share) bool { return x.backend == y.backend }):
		return "backends", list(func(s share) any { return s.backend })
	case !slices.EqualFunc(a.shares, b.shares, func(x, y share) bool { return x.weight == y.weight }):
		return "shares", list(func(s share) any { return s.weight })
	}
	for i := range a.shares {
		what, values = firstDifferent(a.shares[i].aspects, b.shares[i].aspects)
		if what != "" {
			return what, values
		}
	}
	return firstDifferent(a.aspects, b.aspects)
}

// urlDifference is difference for Options.URLsOnly. It compares the URL of each forwarded share of
// a with that of each forwarded share of b.
func urlDifference(a, b outcome) (what string, values [2]string) {
	url := func(s share) []aspect {
		return slices.DeleteFunc(slices.Clone(s.aspects), func(a aspect) bool { return a.name != "host" && a.name != "path" && a.name != "query" })
	}
	for _, x := range a.shares {
		for _, y := range b.shares {
			if what == "" && x.aspects != nil && y.aspects != nil {
				what, values = firstDifferent(url(x), url(y))
			}
		}
	}
	return what, values
}

func firstDifferent(a, b []aspect) (what string, values [2]string) {
	if slices.Equal(a, b) {
		return "", values
	}
	for side, lists := range [2][2][]aspect{{a, b}, {b, a}} {
		for _, x := range lists[0] {
			if x.text != "" && (what == "" || what == x.name) && !slices.Contains(lists[1], x) {
				what, values[side] = x.name, x.text
				break
			}
		}
	}
	return what, values
}
