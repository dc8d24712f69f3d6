package gateway

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// filters is the effect of the filters of a rule or of a backendRef.
type filters struct {
	t                 *translator
	hook              rewrite.Hook
	matches           []Match // of the rule
	rules             []rewrite.Rule
	redirect          *ingress.Redirect
	cors              *ingress.CORS
	request, response []ingress.HeaderOp

	// Only Middlewares set these.
	upgrade    *ingress.Entry    // redirects the requests of one scheme
	byURL      *ingress.Redirect // redirects those whose URL matches
	retry      *ingress.Retry
	maxBody    int64
	buffers    bool
	sendPrefix bool
	corsFirst  bool // cors comes before any redirect
}

// A filterType is a supported type of filter.
type filterType struct {
	name, field string
	isSet       func(*Filter) bool
	read        func(*filters, field, *Filter)
}

var filterTypes = []filterType{
	{filterRewrite, ".urlRewrite", func(f *Filter) bool { return f.URLRewrite != nil }, (*filters).urlRewrite},
	{filterRedirect, ".requestRedirect", func(f *Filter) bool { return f.RequestRedirect != nil }, (*filters).requestRedirect},
	{filterRequestHeaders, ".requestHeaderModifier", func(f *Filter) bool { return f.RequestHeaderModifier != nil }, (*filters).requestHeaders},
	{filterResponseHeaders, ".responseHeaderModifier", func(f *Filter) bool { return f.ResponseHeaderModifier != nil }, (*filters).responseHeaders},
	{filterCORS, ".cors", func(f *Filter) bool { return f.CORS != nil }, (*filters).readCORS},
	{filterMirror, ".requestMirror", func(f *Filter) bool { return f.RequestMirror != nil }, (*filters).requestMirror},
}

func hasFilter(list []Filter, name string) bool {
	return slices.ContainsFunc(list, func(f Filter) bool { return f.Type == name })
}

// read adds a list of filters. If one cannot be applied, the outcome of at says so.
func (f *filters) read(at field, list []Filter, c *ingress.Cluster) {
	if len(list) > maxItems {
		at.Close(CodeLimit)
	}
	for i := range at.bounded(list, maxItems) {
		f.add(at.item(i), &list[i], list[:i])
	}
	if at.Closed() {
		return
	}
	err := judge.Rules(f.rules, c)
	if f.redirect != nil && err == nil {
		err = judge.Redirect(f.redirect, c)
	}
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	for _, fault := range faults {
		field{at.Report, fault.Origin.Key}.badFilter("%v", fault.Err)
		at.cause(fault)
	}
	if err != nil && faults == nil {
		at.badFilter("%v", err)
		at.cause(err)
	}
}

const strayField = "the field belongs to type %s: put it in a filter of its own with that type"

func (f *filters) add(at field, from *Filter, earlier []Filter) {
	own := slices.IndexFunc(filterTypes, func(t filterType) bool { return t.name == from.Type })
	other := slices.IndexFunc(filterTypes, func(t filterType) bool { return t.name != from.Type && t.isSet(from) })
	changesMoreThanHost := func(r rewrite.Rule) bool { return r.Action.Op() != rewrite.OpSetHost }
	switch {
	case own >= 0 && from.Type != filterMirror && hasFilter(earlier, from.Type):
		at.badFilter("%s appears twice: merge the two into one filter", from.Type)
	case from.Type == filterRedirect && hasFilter(earlier, filterRewrite), from.Type == filterRewrite && hasFilter(earlier, filterRedirect):
		at.badFilter("URLRewrite and RequestRedirect exclude each other: keep URLRewrite to forward requests, or RequestRedirect to redirect them")
	case other >= 0:
		at.in(filterTypes[other].field).badFilter(strayField, filterTypes[other].name)
	case from.Type == "":
		at.in(".type").badFilter("the type is absent: write one such as URLRewrite")
	case from.Type == filterMirror && slices.Contains(from.Unread, "requestMirror"): // it changes neither the request nor the response
		at.unsupported("the mirror was not read, so nothing is mirrored: set the filter's RequestMirror")
	case from.ExtensionRef != nil && from.Type != filterExtension:
		at.in(".extensionRef").badFilter(strayField, filterExtension)
	case f.t.handles(from):
	case f.t.readsMiddleware(from) && f.hook != rewrite.Forward:
		f.middleware(at.in(".extensionRef"), from.ExtensionRef.Name)
	case from.mayGuard():
		at.in(".type").badFilter("%.64q is not supported and can restrict access: %v", from.kind(), dialect.Handle(from.kind()))
	case from.Type == filterRedirect && (f.byURL != nil || slices.ContainsFunc(f.rules, changesMoreThanHost)):
		at.badFilter("a RequestRedirect cannot follow a Middleware that rewrites or redirects: let only one of them change the URL, and keep any guard that the Middleware has")
	case own < 0:
		at.in(".type").badFilter("type %.64q is not supported: write URLRewrite, RequestRedirect, RequestMirror, RequestHeaderModifier, ResponseHeaderModifier or CORS", from.Type)
	case len(from.Unread) > 0:
		at.in("." + from.Unread[0]).badFilter(unknownField)
	case !filterTypes[own].isSet(from):
		at.badFilter("the field %s is absent: add it", filterTypes[own].field[1:])
	case from.Type == filterRedirect && f.hook == rewrite.Forward:
		at.Decline(class.Rewrite, CodeFilter, at.origin(), "a RequestRedirect for one backend is not supported: move it to a rule of its own")
	default:
		filterTypes[own].read(f, at.in(filterTypes[own].field), from)
	}
}

func (f *filters) rule(at field, a rewrite.Action) {
	f.rules = append(f.rules, rewrite.Rule{Hook: f.hook, Action: a, Origin: at.origin()})
}

func (f *filters) setHost(at field, host string) {
	if slices.ContainsFunc(f.rules, func(r rewrite.Rule) bool { return r.Action.Op() == rewrite.OpSetHost }) {
		at.badFilter("the host is set twice: remove one")
	}
	f.rule(at, rewrite.SetHost(host))
}

func readHostname(at field, name string) string {
	host, err := preciseHostname(name)
	if err != nil {
		at.badFilter("%v", err)
		at.cause(err)
	}
	return host
}

func (f *filters) urlRewrite(at field, from *Filter) {
	if at, name := at.in(".hostname"), from.URLRewrite.Hostname; name != "" {
		f.setHost(at, readHostname(at, name))
	}
	f.path(at.in(".path"), from.URLRewrite.Path)
}

// requestRedirect uses the given port, or else the default port of the given
// scheme, or else the port of the listener.
func (f *filters) requestRedirect(at field, from *Filter) {
	r, to := from.RequestRedirect, filters{hook: f.hook, matches: f.matches}
	status := cmp.Or(r.StatusCode, 302)
	if !slices.Contains(redirectStatuses, status) {
		at.in(".statusCode").badFilter("status %d is not allowed: write 301, 302, 303, 307 or 308", status)
	}
	if r.Scheme != "" {
		to.rule(at.in(".scheme"), rewrite.SetScheme(r.Scheme))
	}
	if at := at.in(".hostname"); r.Hostname != "" {
		to.rule(at, rewrite.SetHostname(readHostname(at, r.Hostname)))
	}
	if r.Port != 0 {
		to.rule(at.in(".port"), rewrite.SetPort(strconv.Itoa(r.Port)))
	} else if r.Scheme != "" {
		to.rule(at.in(".port"), rewrite.SetPort(""))
	}
	if at := at.in(".path"); strings.ContainsAny(r.Path.Value, "?#") {
		at.Decline(class.Rewrite, CodeFilter, at.origin(), "a query or a fragment in the path of a redirect works in Envoy, but is unsupported here: write only the path")
	} else {
		to.path(at, r.Path)
	}
	f.redirect = &ingress.Redirect{Status: status, Rules: to.rules, ListenerPort: r.Port == 0 && r.Scheme == ""}
}

// captureSyntax finds what other proxies would expand. A path such as /$metadata is real.
var captureSyntax = regexp.MustCompile(`[$\\][0-9]|\$\{\w+\}|\$(request_uri|uri|args|host)\b`)

func (f *filters) path(at field, p PathModifier) {
	match := f.matches[0].Path
	prefix, with := cmp.Or(match.Value, "/"), strings.TrimRight(p.Value, "/")
	if ref := captureSyntax.FindString(p.Value); ref != "" {
		at.Warn(CodeCapture, at.origin(), "%.64s is sent as it is written, because the Gateway API has no captures or variables: match a PathPrefix and use ReplacePrefixMatch", ref)
	}
	switch err := checkLength(p.Value, maxPath); {
	case p == PathModifier{}:
	case err != nil:
		at.badFilter("%v", err)
	case p.Type == replaceFullPath && strings.Contains(p.Value, "?"):
		at.in(".replaceFullPath").badFilter("%.64q has a query, which the Gateway API cannot set: write only the path, with %%3F for a question mark in it", p.Value)
	case p.Type == replaceFullPath:
		f.rule(at.in(".replaceFullPath"), rewrite.SetPath(cmp.Or(p.Value, "/")))
	case p.Type != replacePrefixMatch:
		at.in(".type").badFilter("type %.64q is unknown: write ReplaceFullPath or ReplacePrefixMatch", p.Type)
	case len(f.matches) > 1 || cmp.Or(match.Type, matchPrefix) != matchPrefix:
		at.in(".type").badFilter("ReplacePrefixMatch needs a rule with exactly one match, of type PathPrefix: write a rule for each match")
	case with != "":
		f.rule(at.in(".replacePrefixMatch"), rewrite.ReplacePathPrefix(prefix, with))
	case prefix != "/":
		f.rule(at.in(".replacePrefixMatch"), rewrite.TrimPathPrefix(prefix))
	}
}

// requestHeaders turns setting Host into a rule, because it is part of the URL.
func (f *filters) requestHeaders(at field, from *Filter) {
	for _, op := range readModifier(at, from.RequestHeaderModifier) {
		switch {
		case !strings.EqualFold(op.Name, "Host"):
			f.request = append(f.request, op)
		case op.Op == ingress.SetHeader:
			f.setHost(at.in(".set"), op.Value)
		default:
			at.badFilter("a request has exactly one Host, so it can only be set")
		}
	}
}

func (f *filters) responseHeaders(at field, from *Filter) {
	f.response = append(readModifier(at, from.ResponseHeaderModifier), f.response...)
}

// readModifier returns the operations of m in the API's order.
func readModifier(at field, m *HeaderModifier) []ingress.HeaderOp {
	removed := make([]HeaderValue, len(m.Remove))
	for i, name := range m.Remove {
		removed[i].Name = name
	}
	ops := slices.Concat(
		readHeaders(at, ingress.SetHeader, m.Set),
		readHeaders(at, ingress.AddHeader, m.Add),
		readHeaders(at, ingress.RemoveHeader, removed),
	)
	for i, op := range ops {
		if first := slices.IndexFunc(ops, func(o ingress.HeaderOp) bool { return strings.EqualFold(o.Name, op.Name) }); first < i {
			at.in("."+op.Op.String()).badFilter("header %.64s is also in %v, and only one action is allowed for a header: use set to replace its value, add to keep the old value too, or remove to delete it", op.Name, ops[first].Op)
		}
	}
	return ops
}

// readHeaders keeps the first item of each name in one list of a modifier.
func readHeaders(at field, action ingress.HeaderAction, list []HeaderValue) (ops []ingress.HeaderOp) {
	at = at.in("." + action.String())
	if err := checkCount(len(list), "headers"); err != nil {
		at.badFilter("%v", err)
		return nil
	}
	for i, h := range list {
		op := ingress.HeaderOp{Op: action, Name: h.Name, Value: h.Value}
		switch name, err := checkHeader(op); {
		case err != nil:
			at.item(i).in(name).badFilter("%v", err)
		case !slices.ContainsFunc(ops, func(o ingress.HeaderOp) bool { return strings.EqualFold(o.Name, h.Name) }):
			ops = append(ops, op)
		case action != ingress.RemoveHeader: // removing twice does what was meant
			at.item(i).sameName()
		}
	}
	return ops
}
