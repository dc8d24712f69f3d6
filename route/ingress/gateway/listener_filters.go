package gateway

// The filters of a listener, which Gateway API 1.7 runs before a route is chosen. None is applied.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// filtersOfListener matches their name in Gateway.Unread.
var filtersOfListener = regexp.MustCompile(`(?i)^listeners\[\d+\]\.filters$`)

// listenerFiltersIn returns the filters in a valid manifest as JSON, by the name of their listener.
func listenerFiltersIn(data []byte) (byName map[string]string) {
	var m struct {
		Spec struct {
			Listeners []struct {
				Name    string
				Filters jsonread.Value
			}
		}
	}
	_ = jsonread.Unmarshal(data, &m) // the names have been decoded before
	for _, l := range m.Spec.Listeners {
		if !l.Filters.Exists() {
			continue
		}
		if byName == nil {
			byName = make(map[string]string)
		}
		byName[l.Name] = dialect.CanonicalJSON(l.Filters)
	}
	return byName
}

// A listenerFilters reads the filters of one listener. Their guards and their outcome go to the
// Report of the field that it is given.
type listenerFilters struct {
	handled []string
	c       *ingress.Cluster
}

// maxFilterLists leaves room for one beside requests. Each entry of a listener repeats its guards.
const maxFilterLists = 2

// read takes each member for a list of filters, although the API has only requests so far.
func (l listenerFilters) read(at field, filters jsonread.Value) {
	members := filters.Members()
	if filters.Kind() != jsonread.Object || len(members) > maxFilterLists {
		l.readList(at, filters)
		return
	}
	for _, m := range members {
		l.readList(at.in("."+m.Name), m.Value)
	}
}

func (l listenerFilters) readList(at field, list jsonread.Value) {
	switch items := list.Items(); {
	case !list.Exists(), list.Kind() == jsonread.Null:
	case list.Kind() != jsonread.List, len(items) > maxItems:
		l.refuse(at, list)
	default:
		for i, item := range items {
			l.readFilter(at.item(i), item)
		}
	}
}

func (l listenerFilters) readFilter(at field, v jsonread.Value) {
	ref := objectRef(v.Get("extensionRef"), at.Source.Namespace)
	f := Filter{Type: v.Get("type").Text(), ExtensionRef: &ExtensionRef{Kind: ref.Kind}}
	config := cmp.Or(v.Get("extensionRef"), v.Get("externalAuth"))
	isOrdinary := slices.ContainsFunc(filterTypes, func(t filterType) bool { return t.name == f.Type })
	switch {
	case f.mayGuard():
		isHandled := f.isAmong(l.handled)
		at.Record(at.origin(), f.Type, config.Raw+dialect.Digest(l.c, ref), isHandled)
		if !isHandled {
			at.in(".type").badFilter("%.64q is not supported on a listener and can restrict access to all of its routes: %v", f.kind(), dialect.Handle(f.kind()))
		}
	case isOrdinary && !config.Exists():
		at.Warn(CodeUnknownField, at.origin(), "a listener cannot have the filter %s, so its routes are served without it: move it to their rules", f.Type)
	default:
		l.refuse(at, v)
	}
}

// refuse closes the listener for what is not known to be harmless.
func (listenerFilters) refuse(at field, v jsonread.Value) {
	at.Record(at.origin(), "filters", v.Raw, false)
	at.badFilter("this is not understood and may restrict access to all routes of the listener: "+
		"write up to %d filters of type ExternalAuth or ExtensionRef under filters.requests", maxItems)
}

// filtersOfParent adds to r what the filters of a ListenerSet demand of a route that names it. Its
// listeners are only inferred, but their guards must not get lost with them.
func (a *attacher) filtersOfParent(r *dialect.Report, p ParentRef, namespace string) {
	if p.Kind != "ListenerSet" {
		return
	}
	ref := ingress.ObjectRef{Group: cmp.Or(p.Group, apiGroup), Kind: p.Kind, Namespace: cmp.Or(p.Namespace, namespace), Name: p.Name}
	if _, known := a.listenerSets[ref]; !known {
		a.listenerSets[ref] = a.readListenerSet(ref)
	}
	for _, l := range a.listenerSets[ref] {
		if cmp.Or(p.SectionName, l.name) == l.name && !r.Closed() {
			r.Include(l.outcome)
		}
	}
}

// A filteredListener is one of a ListenerSet, with the outcome of its filters.
type filteredListener struct {
	name    string
	outcome *dialect.Report
}

func (a *attacher) readListenerSet(ref ingress.ObjectRef) (list []filteredListener) {
	at := a.spec(ingress.Source{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}.Object()).in(".listeners")
	listeners := lookup[struct{ Spec jsonread.Value }](a.c, ref).Spec.Get("listeners").Items()
	for i, l := range at.bounded(listeners, maxListeners) {
		own := at.item(i).part()
		own.unread(keysBeside(l, "name hostname port protocol tls allowedRoutes filters"))
		own.in(".tls").unread(keysBeside(l.Get("tls"), "mode certificateRefs options"))
		listenerFilters{a.opts.Handled, a.c}.read(own.in(".filters"), jsonread.Value{Raw: dialect.CanonicalJSON(l.Get("filters"))})
		gatewayMayCheck := slices.Contains(a.opts.Handled, "spec."+clientTLS) // the certificates, for all of its sets
		if l.Get("protocol").Text() == "HTTPS" && !gatewayMayCheck {
			readIstioMode(own, l.Get("tls", "options", istioTerminateMode).Text(), a.opts.Handled)
		}
		list = append(list, filteredListener{l.Get("name").Text(), own.Report})
	}
	return list
}

// keysBeside returns the keys of an object that are not among the known ones.
func keysBeside(object jsonread.Value, known string) (unknown []string) {
	for _, m := range object.Members() {
		if !slices.Contains(strings.Fields(known), m.Name) {
			unknown = append(unknown, m.Name)
		}
	}
	return unknown
}
