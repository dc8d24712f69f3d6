package convert

// Traefik as a target: redirects. Its RequestRedirect has only 301 and 302, and keeps the query.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/urlparts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// coreStatus has the nearest status of the API's core for each of the others.
var coreStatus = map[int]int{303: 302, 307: 302, 308: 301}

// redirectTemplate returns what a redirect makes of [urlparts.Pattern], or "" if it does more
// than replace its parts.
func redirectTemplate(r *ingress.Redirect) string {
	literal := strings.NewReplacer("$", "$$").Replace
	if len(r.Rules) == 0 {
		return literal(r.Location)
	}
	to := urlparts.Own
	for _, rule := range r.Rules {
		switch args := rule.Action.Args(); rule.Action.Op() {
		case rewrite.OpSetScheme:
			to.Scheme = args[0]
		case rewrite.OpSetHost:
			to.Host, to.Port = args[0], ""
		case rewrite.OpSetHostname:
			to.Host = args[0]
		case rewrite.OpSetPort:
			to.Port = strings.TrimSuffix(":"+args[0], ":")
		case rewrite.OpSetPath:
			to.Path = literal(args[0])
		case rewrite.OpDropQuery:
			to.Query = ""
		default:
			return ""
		}
	}
	return to.String()
}

// redirectLikeTraefik gives a redirect that needs a Middleware the statuses that these have.
func redirectLikeTraefik(e *ingress.Entry) bool {
	if e.Redirect == nil || e.Redirect.OnlyGET {
		return false
	}
	r, template := *e.Redirect, redirectTemplate(e.Redirect)
	status := cmp.Or(r.StatusOther, r.Status, 302)
	switch {
	case template == "" && r.Pattern == "", status <= 302 && strings.HasSuffix(template, urlparts.Own.Query):
		return false
	case status == 301, status == 308:
		r.Status, r.StatusOther = 301, 308
	case status == 302, status == 307:
		r.Status, r.StatusOther = 302, 307
	default:
		return false
	}
	e.Redirect, r.OnlyGET = &r, true
	return true
}

func writeRedirect(x *extender, e *ingress.Entry) {
	r := e.Redirect
	if r == nil {
		return
	}
	// Filters run in order, so those after a redirect would not see it.
	if ops := e.ResponseHeaders; len(ops) > 0 && !slices.Contains(e.Defaults, ingress.SettingResponseHeaders) {
		headers := make(fields)
		for _, op := range ops {
			headers[op.Name] = op.Value
		}
		x.middleware("headers", fields{"customResponseHeaders": headers})
		e.ResponseHeaders = nil
	}
	match, permanent := ingress.Entry{Source: e.Source, Pattern: e.Pattern, When: e.When}, r.Status == 301
	switch template := redirectTemplate(r); {
	case r.OnlyGET && r.Pattern != "":
		x.middleware("redirectRegex", fields{"regex": r.Pattern, "replacement": r.Template, "permanent": permanent})
		e.Redirect = nil
	case r.OnlyGET && template == "https://${2}${4}${5}" && e.When.Scheme == "http":
		x.middleware("redirectScheme", fields{"scheme": "https", "permanent": permanent})
		*e = match
	case r.OnlyGET && template != "":
		x.middleware("redirectRegex", fields{"regex": urlparts.Pattern, "replacement": template, "permanent": permanent})
		*e = match
	case coreStatus[r.Status] != 0:
		e.Redirect = new(*r)
		e.Redirect.Status = coreStatus[r.Status]
		x.report(ingress.Warning, "Traefik does not support status %d here, so the redirect has %d: check that no client posts to this path", r.Status, e.Redirect.Status)
	}
}
