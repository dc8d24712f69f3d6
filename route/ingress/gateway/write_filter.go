package gateway

// Writing rewrites, redirects and header operations as filters.

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// A target is what rules make of a URL. Parts that they leave alone are zero.
type target struct {
	scheme, host, port string
	portSet            bool
	path               PathModifier
}

// lenient accepts whatever the options of some cluster accept.
var lenient = &rewrite.Options{
	AllowAnyHost: true,
	Regexp:       rewrite.RegexpLimits{PatternBytes: math.MaxInt, Instructions: math.MaxInt, Budget: math.MaxInt},
}

// compiles fails unless the rules are valid.
func (d *draft) compiles(rules ...rewrite.Rule) bool {
	err := rewrite.Validate(rules, lenient)
	if fault, ok := errors.AsType[*rewrite.RuleError](err); ok {
		d.failAt(fault.Origin, "%v: %v", fault.Op, fault.Err)
	}
	return err == nil
}

// follow runs the rules of a hook on all requests of the entry at once.
func (d *draft) follow(rules []rewrite.Rule, hook rewrite.Hook) (t target) {
	if len(rules) == 0 || !d.compiles(rules...) {
		return t
	}
	p := d.matched
	defaultPort := false // SetPort drops a port that is the default of the current scheme
	for i, r := range export.InOrder(rules) {
		if i == len(rules)-1 {
			r.Action = r.Action.Inner() // Last has no rule to skip
		}
		before := p
		switch op, args := r.Action.Op(), r.Action.Args(); {
		case r.Hook != hook:
			d.failAt(r.Origin, "no filter runs at %v", r.Hook)
		case op == rewrite.OpLast:
			d.failAt(r.Origin, "%.200s: a filter cannot skip the rules after it: write a route for each alternative", r.Action)
		case op == rewrite.OpSetScheme:
			if t.scheme == "" && defaultPort {
				d.warn(CodeApproximate, "port %s is set before the scheme, so the original drops it where it is the default of the request's scheme", t.port)
			}
			t.scheme = args[0]
		case op == rewrite.OpSetHost:
			t.host, t.port = hostname.Split(args[0])
			t.portSet, defaultPort = true, false
		case op == rewrite.OpSetHostname:
			t.host = args[0]
		case op == rewrite.OpSetPort:
			t.port, t.portSet = args[0], true
			defaultPort = t.port == "80" || t.port == "443"
		case op == rewrite.OpReplaceHostSuffix:
			rest, found := strings.CutSuffix(cmp.Or(t.host, d.Pattern.Host), strings.TrimPrefix(args[0], "."))
			if !found || strings.HasPrefix(rest, "*") || rest != "" && !strings.HasSuffix(rest, ".") {
				d.failAt(r.Origin, "%.200s: a filter can only replace the whole host", r.Action)
			}
			t.host = rest + strings.TrimPrefix(args[1], ".")
		case !p.apply(r.Action) && !d.applyToOwnPaths(&p, before, r.Action):
			d.failAt(r.Origin, "%.200s: a filter can only replace the whole path or the matched prefix", r.Action)
		}
	}
	if !p.finish() {
		d.fail("the rules turn %.64q into a path that no filter can set", d.matched.Text)
	}
	d.check(checkLength(p.Text, maxPath))
	if notes := p.notes[len(d.matched.notes):]; len(notes) > 0 {
		d.warn(CodeApproximate, "%s", strings.Join(notes, "; "))
	}
	t.path = p.modifier(d.matched.Path)
	return t
}

// applyToOwnPaths sets p to what a trim makes of before, without the prefixes whose
// requests other entries take. One middleware often strips those of several paths.
func (d *draft) applyToOwnPaths(p *path, before path, a rewrite.Action) bool {
	var trim func(...string) rewrite.Action
	switch a.Op() {
	case rewrite.OpTrimPathPrefix:
		trim = rewrite.TrimPathPrefix
	case rewrite.OpTrimPathText:
		trim = rewrite.TrimPathText
	}
	if trim == nil || before.opaque || before.Exact || before.Path != d.matched.Path {
		return false
	}
	*p = before
	p.differs(a.Op() == rewrite.OpTrimPathText, "the prefixes of other paths are no longer stripped where they end inside a segment")
	own := slices.DeleteFunc(a.Args(), func(prefix string) bool { return !export.Prefix(prefix).Contains(p.Path) && d.taken(prefix) })
	return len(own) == 0 || p.apply(trim(own...))
}

// hostname returns the API's form of a host, which may be empty.
func (d *draft) hostname(host string) string {
	if host == "" {
		return ""
	}
	name, err := preciseHostname(host)
	d.check(err)
	return name
}

// rewriteFilter returns a URLRewrite, or nothing if the rules change nothing.
func (d *draft) rewriteFilter(rules []rewrite.Rule, hook rewrite.Hook) []Filter {
	t := d.follow(rules, hook)
	switch {
	case t.port != "", t.portSet && t.host == "":
		d.fail("URLRewrite cannot set a port")
	case t.host != "" && !t.portSet:
		d.warn(CodeApproximate, "the host loses its port, because URLRewrite replaces the whole Host header")
	}
	if t.scheme != "" {
		d.warn(CodeElsewhere, "URLRewrite cannot set the scheme: the backend determines it")
	}
	if u := (URLRewrite{Hostname: d.hostname(t.host), Path: t.path}); u != (URLRewrite{}) {
		return []Filter{{Type: filterRewrite, URLRewrite: &u}}
	}
	return nil
}

func (d *draft) redirectFilter(r *ingress.Redirect) []Filter {
	var t target
	rules := slices.DeleteFunc(slices.Clone(r.Rules), func(r rewrite.Rule) bool { return r.Action.Op() == rewrite.OpDropQuery })
	switch {
	case r.FromQuery != "":
		d.fail("a redirect cannot take its location from the query")
	case r.Pattern != "":
		d.fail("a redirect cannot use a regular expression")
	case r.Location != "":
		t = d.location(r.Location)
	default:
		t = d.follow(rules, rewrite.AfterLocation)
	}
	if r.Location != "" || len(rules) < len(r.Rules) {
		d.warn(CodeApproximate, "the original redirect drops the query, and most implementations keep it")
	}
	switch {
	case t.portSet && t.port == "" && t.scheme == "":
		d.warn(CodeApproximate, "the redirect includes the listener's port, unless that is the default of the scheme")
	case !t.portSet && t.scheme != "":
		d.warn(CodeApproximate, "the redirect uses the default port of %s instead of the request's port", t.scheme)
	case !t.portSet && !r.ListenerPort:
		d.warn(CodeApproximate, "the redirect uses the listener's port instead of the request's port")
	}
	to := &RequestRedirect{Scheme: t.scheme, Hostname: d.hostname(t.host), Path: t.path}
	to.Port, _ = strconv.Atoi(t.port) // 0 if there is none
	if status := cmp.Or(r.Status, 302); !slices.Contains(redirectStatuses, status) {
		d.warn(CodeApproximate, "the status becomes 302 instead of %d: only 301, 302, 303, 307 and 308 are allowed", status)
	} else if status != 302 {
		to.StatusCode = status
	}
	if r.StatusOther != 0 && r.StatusOther != r.Status {
		d.warn(CodeApproximate, "methods other than GET and HEAD get the same status as these, instead of %d", r.StatusOther)
	}
	return []Filter{{Type: filterRedirect, RequestRedirect: to}}
}

// location returns the target of a redirect to a constant URL or path.
func (d *draft) location(location string) (t target) {
	path := location
	if u, err := rewrite.Parse(location); err == nil {
		t.host, t.port = hostname.Split(u.Host)
		t.scheme, t.portSet, path = u.Scheme, true, string(u.AppendTarget(nil))
	}
	if !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") || strings.ContainsAny(path, "?#") {
		d.fail("the redirect to %.64q needs an absolute path, and can have no query or fragment", location)
	}
	d.compiles(rewrite.Rule{Action: rewrite.SetPath(path)})
	t.path = PathModifier{replaceFullPath, string(escape.AppendPath(nil, path))}
	d.check(checkLength(t.path.Value, maxPath))
	return t
}

func (d *draft) headerFilters(request, response []ingress.HeaderOp) (list []Filter) {
	if m := d.headerModifier(request, true); m != nil {
		list = append(list, Filter{Type: filterRequestHeaders, RequestHeaderModifier: m})
	}
	if m := d.headerModifier(response, false); m != nil {
		list = append(list, Filter{Type: filterResponseHeaders, ResponseHeaderModifier: m})
	}
	return list
}

var pastTense = map[ingress.HeaderAction]string{ingress.SetHeader: "set", ingress.AddHeader: "added", ingress.RemoveHeader: "removed"}

// headerModifier keeps one operation for each name, because those of a filter
// have no order. It returns nil if none is left.
func (d *draft) headerModifier(ops []ingress.HeaderOp, ofRequest bool) *HeaderModifier {
	lists := make(map[ingress.HeaderAction][]HeaderValue)
	done := make(map[string]ingress.HeaderAction)
	for _, op := range ops {
		name := strings.ToLower(op.Name)
		before, twice := done[name]
		switch _, err := checkHeader(op); {
		case ofRequest && name == "host":
			d.warn(CodeElsewhere, "the Host header is part of the URL: write a rule that sets the host")
		case err != nil:
			d.warn(CodeElsewhere, "header %.64q cannot be %s: %v", op.Name, pastTense[op.Op], err)
		case twice && op.Op == ingress.AddHeader:
			d.warn(CodeElsewhere, "header %.64s is added after it was %s: a filter allows one operation for each header", op.Name, pastTense[before])
		default:
			lists[before] = slices.DeleteFunc(lists[before], func(h HeaderValue) bool { return strings.EqualFold(h.Name, name) })
			if len(lists[op.Op]) == maxItems {
				d.warn(CodeElsewhere, "header %.64s is one too many to be %s: at most %d are allowed", op.Name, pastTense[op.Op], maxItems)
				continue
			}
			done[name], lists[op.Op] = op.Op, append(lists[op.Op], HeaderValue{op.Name, op.Value})
		}
	}
	if len(done) == 0 {
		return nil
	}
	m := &HeaderModifier{Set: lists[ingress.SetHeader], Add: lists[ingress.AddHeader]}
	for _, h := range lists[ingress.RemoveHeader] {
		m.Remove = append(m.Remove, h.Name)
	}
	return m
}
