package contour

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

type objectName struct{ namespace, name string }

// An object is an HTTPProxy and what a translation has learned about it.
type object struct {
	*HTTPProxy
	source   ingress.Source
	size     int  // the result of HTTPProxy.parts, which measures it for the budget
	included bool // some root includes it, directly or not
	foreign  bool // Contour does not read its class
	visiting bool // the walk is inside it, so including it again would be a cycle
	exposed  bool // it has an include without conditions that the budget did not cover
}

// A walk follows the includes of one root after another.
type walk struct {
	objects map[objectName]*object
	sources map[ingress.Source]int // how many entries each has given
	ledger  *budget.Ledger
	free    map[freeInclude]bool // the objects that the roots of each namespace have already included
	dropped []ingress.Entry      // the guarded routes that are not served
	unpaid  []ingress.Entry      // one for each dropped include that the budget did not allow to search for guards
	site
}

// A site is the state of a walk for its current root.
type site struct {
	root    ingress.Source
	host    string
	fields  []hostField
	toHTTPS bool
	cors    *ingress.CORS
	scheme  string // the only one that routes serve, or ""

	payer      budget.Payer
	credit     budget.Cost                  // what the root's own size earns; pay moves it to the first allowance
	allowances map[string]*budget.Allowance // by the namespace of the included object
	refused    map[[2]string]bool           // the paths and conditions of the includes that cost too much

	prefixes spellings               // of all its routes
	slashed  map[ingress.Source]bool // the entries that emitSlashed added
}

// visit writes the entries of o and of the objects that it includes. The entries of o come first in
// the result, but are made last, because the way a prefix is replaced depends on whether an
// included route has the same prefix.
func (w *walk) visit(spec field, o *object, inherited match, depth int) {
	spec.Source = o.source
	spec.unread(o.Unread, nil)
	first := len(spec.Out.Entries)
	o.visiting, o.exposed = true, false
	for i := range o.Includes {
		below := spec.apart()
		if child, m := w.include(below.item("includes", i), &o.Includes[i], inherited, depth); child != nil {
			w.visit(below, child, m, depth+1)
		}
	}
	o.visiting = false
	if o.exposed {
		// The include that was left out may have guarded routes, whose requests would now reach the
		// routes of o.
		spec = spec.apart()
		spec.Close(CodeLimit)
	}
	included := slices.Clone(spec.Out.Entries[first:])
	spec.Out.Entries = spec.Out.Entries[:first]
	w.routes(spec, o.Routes, inherited, included)
	spec.Out.Entries = append(spec.Out.Entries, included...)
}

func (w *walk) routes(spec field, routes []Route, inherited match, included []ingress.Entry) {
	matches, faults, spelled := make([]match, len(routes)), make([]*fault, len(routes)), make(spellings)
	for i := range routes {
		matches[i], faults[i] = inherited.join(spec.item("routes", i), routes[i].Conditions)
		if !matches[i].widened {
			spelled.add(matches[i].pattern())
			w.prefixes.add(matches[i].pattern())
		}
	}
	for i := range included {
		spelled.add(included[i].Pattern)
	}
	for i, m := range matches {
		f, r := spec.item("routes", i).apart(), &routes[i]
		f.Source.Rule, f.Source.Path = i, 0
		f.inherit(w.fields, r.values)
		f.unread(r.Unread, r.values)
		f.checkConditions(r.Conditions, r.values)
		if f.Protected() {
			faults[i] = cmp.Or(faults[i], m.widen(f))
		}
		switch fault := faults[i]; {
		case fault == nil:
			e, doubled := f.route(r, m, spelled)
			w.emit(f, e, r.PermitInsecure)
			if doubled && spec.Source != w.root {
				w.emitSlashed(f, e, r.PermitInsecure)
			}
		case f.Protected(): // no broader route may get its requests
			f.Fail(class.Guard, CodeCondition, fault.at, "%v", fault.err)
			w.emit(f, m.entry(), r.PermitInsecure)
		default:
			w.leaveOut(f, m, fault)
		}
	}
}

// emitSlashed appends a copy of e whose prefix ends with a slash. Contour makes two routes of a
// prefix that is replaced, such as /foo and /foo/.
func (w *walk) emitSlashed(f field, e ingress.Entry, permitInsecure bool) {
	first := len(f.Out.Entries)
	e.Pattern.Path += "/"
	w.emit(f, e, permitInsecure)
	for _, e := range f.Out.Entries[first:] {
		w.slashed[e.Source] = true
	}
}

// isRedundant reports whether emitSlashed has added e and no other route of the root has its prefix.
// The route without the slash then gets the same requests.
func (w *walk) isRedundant(e ingress.Entry) bool {
	return w.slashed[e.Source] && w.prefixes[strings.TrimRight(e.Pattern.Path, "/")].routes == 1
}

func (w *walk) leaveOut(f field, m match, fault *fault) {
	f.Fail(class.Route, CodeCondition, fault.at, "%v", fault.err)
	pattern := m.pattern()
	pattern.Host = w.host
	f.Out.Problems[len(f.Out.Problems)-1].Err = &ingress.LeftOutError{Pattern: pattern}
}

// include returns the object to visit and its conditions, or reports why there is none.
func (w *walk) include(f field, in *Include, inherited match, depth int) (*object, match) {
	name := objectName{cmp.Or(in.Namespace, f.Source.Namespace), in.Name}
	child := w.objects[name]
	m, fault := inherited.join(f, in.Conditions)
	if fault != nil {
		w.leaveOut(f, m, fault)
	}
	// A broader route is not meant for the requests of a broken include, unless
	// the include has no conditions of its own.
	hasOwnConditions := m.path != inherited.path || m.tests() > inherited.tests()
	closes := fault == nil && m.kind == kindPrefix && hasOwnConditions
	var cause string
	switch {
	case !f.mayInclude(name):
		cause = "no ReferenceGrant in its namespace allows that"
	case child == nil:
		cause = "it does not exist: add it, or correct or remove the include"
	case child.foreign:
		cause, child.included = fmt.Sprintf("it has the class %.64q", child.Class()), true
	case child.VirtualHost != nil:
		cause = "it is a root"
	case child.visiting:
		cause, closes = "the includes form a cycle", false
	case depth == maxDepth:
		cause = fmt.Sprintf("includes can only be nested %d deep", maxDepth)
	case fault == nil && m.kind != kindPrefix:
		cause, child.included = "an include cannot have the condition "+m.kind.String(), true
	default:
		child.included = true
		f.unread(in.Unread, nil)
		f.checkConditions(in.Conditions, nil)
		if fault != nil {
			w.dropInclude(f, child, m)
			return nil, m
		}
		withinBudget := w.pay(child, m)
		if !withinBudget {
			w.refuse(f, child, m, closes)
			return nil, m
		}
		return child, m
	}
	const format = "HTTPProxy %.64s/%.64s is not included, because %s"
	missing := ingress.ObjectRef{Group: "projectcontour.io", Kind: "HTTPProxy", Namespace: name.namespace, Name: name.name}
	if child != nil {
		missing = ingress.ObjectRef{}
	}
	if closes {
		// Contour answers 502 if the included object is missing, has another class or is a root. The
		// other causes are restrictions of this package. If the host has an address list, Envoy checks
		// that first, so not every client would get the 502.
		asInContour := f.mayInclude(name) && (child == nil || child.foreign || child.VirtualHost != nil)
		if f.Mode == Compat && asInContour && !slices.ContainsFunc(w.fields, hostField.isAddressList) {
			f.ClosedStatus = badGateway
		}
		f.Fail(class.Answer, CodeInclude, f.at, format, name.namespace, name.name, cause).Missing = missing
		w.emitClosed(f, m.entry())
		return nil, m
	}
	f.Error(CodeInclude, f.at, format, name.namespace, name.name, cause).Missing = missing
	if child != nil && !child.visiting && f.mayInclude(name) {
		w.dropInclude(f, child, m)
	}
	return nil, m
}

func (f field) mayInclude(name objectName) bool {
	from := ingress.ObjectRef{Group: "projectcontour.io", Kind: proxyKind, Namespace: f.Source.Namespace}
	to := ingress.ObjectRef{Group: from.Group, Kind: proxyKind, Namespace: name.namespace, Name: name.name}
	if !f.RequireGrants || from.Namespace == to.Namespace {
		return true
	}
	return f.cluster != nil && f.cluster.Grant != nil && f.cluster.Grant(from, to)
}

// refuse closes the requests of an include that exceeds the budget. Its routes have not been read and
// may have guards, so no broader route may get these requests.
func (w *walk) refuse(f field, child *object, m match, hasConditions bool) {
	if !hasConditions {
		w.objects[objectName{f.Source.Namespace, f.Source.Name}].exposed = true
	}
	e := m.entry()
	if key := [2]string{e.Pattern.Path, e.When.Key()}; !w.refused[key] {
		f.Close(CodeLimit)
		w.emitClosed(f, e)
		w.refused[key] = true
		// An Ingress of a wider host must not get the requests either.
		e.Source, e.Backends = f.Source, []ingress.Backend{{Service: ingress.Service{Namespace: child.source.Namespace}}}
		f.Out.Outside = append(f.Out.Outside, dialect.Refused(e, w.host))
		f.Source, f.at.Key = w.root, "spec.includes"
		f.error(CodeLimit, "the includes of this root exceed %s, and the rest answer 500: include each object once and with few conditions, or %v",
			w.payerFor(child).Budget(), dialect.RaiseBudget())
	}
}

// emitClosed appends an entry that stands for no route, and that f has closed for both schemes.
func (w *walk) emitClosed(f field, e ingress.Entry) {
	f = f.apart()
	f.inherit(w.fields, nil)
	w.emit(f, e, true)
}

// emit appends e, closed if f is, after its redirect to https.
func (w *walk) emit(f field, e ingress.Entry, permitInsecure bool) {
	if f.Closed() {
		e.Backends = nil // it protects all of them
	} else if e.Redirect == nil {
		e.CORS = w.cors
	}
	f.Finish(&e)
	if f.Closed() {
		e.Backends[0].InvalidStatus = f.ClosedStatus
	}
	e.Source, e.Pattern.Host = f.Source, w.host
	e.When.Scheme = cmp.Or(e.When.Scheme, w.scheme)
	e.Source.Part = strings.TrimSuffix(w.host+e.Pattern.Path, "/")
	w.sources[e.Source]++
	if n := w.sources[e.Source]; n > 1 {
		e.Source.Part += "#" + strconv.Itoa(n)
	}
	if w.toHTTPS && !permitInsecure {
		f.Out.Entries = append(f.Out.Entries, w.redirectToHTTPS(f, &e))
		if e.When.Scheme == "http" {
			return
		}
	}
	f.Out.Entries = append(f.Out.Entries, e)
}

// redirectToHTTPS returns the entry for the http requests of e. Envoy checks the address list of
// the host before it redirects, so with RefuseLikeController the redirect is closed if that list is
// not enforced.
func (w *walk) redirectToHTTPS(f field, e *ingress.Entry) ingress.Entry {
	to := dialect.HTTPS{Status: 301, Origin: rewrite.Origin{Key: "spec.virtualhost.tls"}}.Entry(e, "https")
	for _, h := range w.fields {
		if f.refuses() && h.isAddressList() && h.report.Closed() {
			h.report.Finish(&to)
		}
	}
	return to
}
