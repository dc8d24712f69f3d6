package gateway

// The filters of a listener, which Gateway API 1.7 runs before a route is chosen. None is applied.

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/readdress/readdress/internal/jsonread"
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

// read takes each member for a list of filters, although the API has only requests so far.
func (l listenerFilters) read(at field, filters jsonread.Value) {
	members := filters.Members()
	if filters.Kind() != jsonread.Object || len(members) > maxItems {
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
