package analysis

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/readdress/readdress/route/ingress"
)

// This file describes the secondary backends of a route: its mirrors, its error pages, and the
// fallbacks of its backends. The header operations of the route apply to them, but those of the
// chosen backend do not. So it matters which of the two has an operation, although the chosen
// backend cannot tell. For example, a mirror gets the token of a request once the removal of
// Authorization has moved from the route to its backend.

// secondaryHeaders returns an aspect for each secondary backend among settings. It says what the
// route's own operations on requests and on responses do for that backend.
func secondaryHeaders(settings []ingress.Setting, request, response []ingress.HeaderOp) (list []aspect) {
	for _, s := range settings {
		switch s.Name {
		case ingress.SettingMirrors: // their responses are ignored
			list = append(list, aspect{s.Name, headersText("request", request)})
		case ingress.SettingErrorPages, ingress.SettingFallback:
			list = append(list, aspect{s.Name, headersText("request", request)}, aspect{s.Name, headersText("response", response)})
		}
	}
	return list
}

// secondaryDestinations returns an aspect for each secondary backend among settings, which are those
// of e and of its backend b.
func secondaryDestinations(settings []ingress.Setting, e *ingress.Entry, b *ingress.Backend) (list []aspect) {
	if hasSetting(settings, ingress.SettingMirrors) {
		for i := range e.Mirrors {
			list = append(list, destinationAspect(ingress.SettingMirrors, i, &e.Mirrors[i].Backend))
		}
	}
	if hasSetting(settings, ingress.SettingErrorPages) {
		for i := range e.ErrorPages {
			list = append(list, destinationAspect(ingress.SettingErrorPages, i, &e.ErrorPages[i].Backend))
		}
	}
	if hasSetting(settings, ingress.SettingFallback) {
		list = append(list, destinationAspect(ingress.SettingFallback, 0, b.Fallback))
	}
	return list
}

// destinationAspect says where and how the backend with an index in a setting is reached. The text of
// the setting has either the Service or the upstream address, and not every protocol.
func destinationAspect(setting string, index int, b *ingress.Backend) aspect {
	text := fmt.Sprintf("number %d at %s", index+1, b.Upstream)
	if b.Service.Name != "" {
		text += " for the Service " + path.Join(b.Service.Namespace, b.Service.Name)
	}
	if b.Protocol != "" {
		text += " in " + string(b.Protocol)
	}
	return aspect{setting, text}
}

func headersText(message string, ops []ingress.HeaderOp) string {
	return "with " + message + " headers (" + cmp.Or(headerEffect(ops), "unchanged") + ")"
}

// replacingPage returns the aspects of the error page that is sent in place of the fixed response
// of e, if there is one. That takes a response without a text, and a page for its status.
func replacingPage(e *ingress.Entry, request []ingress.HeaderOp) []aspect {
	if e.Response == nil || e.Response.Text != "" {
		return nil
	}
	for _, page := range e.ErrorPages {
		if slices.Contains(page.Status, e.Response.Status) {
			// The other fields of the page only concern requests that are forwarded.
			alone := ingress.Entry{ErrorPages: []ingress.ErrorPage{{Backend: page.Backend, KeepStatus: page.KeepStatus}}}
			s := alone.Settings()[0]
			return []aspect{{s.Name, s.Text}, {s.Name, headersText("request", request)}, destinationAspect(s.Name, 0, &page.Backend)}
		}
	}
	return nil
}
