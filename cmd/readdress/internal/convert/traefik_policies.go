package convert

// Traefik as a target: guards and limits.

import (
	"cmp"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// eachPolicy makes a concession of a function that returns what replaces a policy, or nil.
func eachPolicy[S policy.Spec](replace func(S, *ingress.Entry) policy.Spec) func(*ingress.Entry) bool {
	return func(e *ingress.Entry) (changed bool) {
		for i, p := range e.Policies {
			if spec, ok := p.Spec.(S); ok && p.Enforcer != nil && !e.IsClosed() {
				p.Spec = replace(spec, e)
				if p.Spec != nil {
					e.Policies, changed = slices.Replace(slices.Clone(e.Policies), i, i+1, p), true
				}
			}
		}
		return changed
	}
}

// splitAccess makes one policy of each check, as Traefik has a Middleware for each. The
// headers that a policy withholds are removed after all of them.
func splitAccess(e *ingress.Entry) (changed bool) {
	var list policy.List
	for _, p := range e.Policies {
		a, ok := p.Spec.(*policy.Access)
		if !ok || p.Enforcer == nil {
			list = append(list, p)
			continue
		}
		checks := slices.DeleteFunc([]*policy.Access{
			{Allow: a.Allow, Deny: a.Deny, AddressHeader: a.AddressHeader, Status: a.Status}, {Basic: a.Basic}, {External: a.External},
		}, func(a *policy.Access) bool { return !a.Required() })
		areAlternatives := a.Any && len(checks) > 1
		onlyBasicAuth := len(checks) == 1 && !a.Any && a.Basic != nil
		withholdsOnlyPassword := slices.Equal(a.Withhold, []string{"Authorization"})
		if areAlternatives || onlyBasicAuth && withholdsOnlyPassword {
			list = append(list, p)
			continue
		}
		for _, p.Spec = range checks {
			list = append(list, p)
		}
		for _, name := range a.Withhold {
			if a.External == nil || !slices.ContainsFunc(a.External.ResponseHeaders, func(h string) bool { return strings.EqualFold(h, name) }) {
				e.RequestHeaders = slices.Concat([]ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: name}}, e.RequestHeaders)
			}
		}
		changed = true
	}
	e.Policies = list
	return changed
}

// allowTheRest turns a deny list, which Traefik lacks, into an allow list.
func allowTheRest(a *policy.Access, _ *ingress.Entry) policy.Spec {
	if len(a.Deny) == 0 || a.Any {
		return nil
	}
	allowed, out := a.Allow, *a
	if len(allowed) == 0 {
		allowed = policy.Networks{netip.PrefixFrom(netip.IPv4Unspecified(), 0), netip.PrefixFrom(netip.IPv6Unspecified(), 0)}
	}
	out.Allow, out.Deny = nil, nil
	for _, network := range allowed {
		out.Allow = append(out.Allow, subtract(network, a.Deny)...)
	}
	if len(out.Allow) == 0 { // an empty list would admit everybody
		return nil
	}
	return &out
}

// subtract returns the fewest networks that have the addresses of p which are not denied.
func subtract(p netip.Prefix, denied policy.Networks) policy.Networks {
	denied = slices.DeleteFunc(slices.Clone(denied), func(d netip.Prefix) bool { return !d.Overlaps(p) })
	if len(denied) == 0 {
		return policy.Networks{p}
	}
	if slices.ContainsFunc(denied, func(d netip.Prefix) bool { return d.Bits() <= p.Bits() }) {
		return nil
	}
	bytes := p.Addr().AsSlice()
	bytes[p.Bits()/8] |= 0x80 >> (p.Bits() % 8)
	upper, _ := netip.AddrFromSlice(bytes)
	return append(subtract(netip.PrefixFrom(p.Addr(), p.Bits()+1), denied), subtract(netip.PrefixFrom(upper, p.Bits()+1), denied)...)
}

const forwardedFor = "X-Forwarded-For"

func readsForwardedFor(a *policy.Access, _ *ingress.Entry) policy.Spec {
	if !strings.EqualFold(a.AddressHeader, forwardedFor) {
		return nil
	}
	a = new(*a)
	a.AddressHeader = forwardedFor
	return a
}

func basicLikeTraefik(a *policy.Access, _ *ingress.Entry) policy.Spec {
	if a.Basic == nil || a.Basic.Key == "" || a.Basic.Key == "*" && a.Basic.Realm != "" {
		return nil
	}
	a = new(*a)
	a.Basic = new(*a.Basic)
	a.Basic.Key, a.Basic.Realm = "*", cmp.Or(a.Basic.Realm, "traefik")
	return a
}

// forged removes the headers in which nginx describes a request to the service. Traefik
// would pass on a client's, and the service might then decide about another URL.
var forged = []ingress.HeaderOp{
	{Op: ingress.RemoveHeader, Name: "X-Original-Method"}, {Op: ingress.RemoveHeader, Name: "X-Original-URI"}, {Op: ingress.RemoveHeader, Name: "X-Original-URL"},
}

func forwardLikeTraefik(e *ingress.Entry) bool {
	changed := eachPolicy(func(a *policy.Access, e *ingress.Entry) policy.Spec {
		if a.External == nil || a.External.Forward {
			return nil
		}
		a = new(*a)
		a.External = new(*a.External)
		a.External.Forward, a.External.ReturnTo = true, ""
		a.External.URL, a.External.SignIn = withHost(a.External.URL, e), withHost(a.External.SignIn, e)
		return a
	})(e)
	if changed {
		e.RequestHeaders = slices.Concat(forged, e.RequestHeaders)
	}
	return changed
}

// expand replaces the variables that have a value, and keeps the others.
func expand(url string, values map[string]string) string {
	return os.Expand(url, func(name string) string { return cmp.Or(values[name], "${"+name+"}") })
}

func withHost(url string, e *ingress.Entry) string {
	host := e.Pattern.Canonical().Host
	if isWildcard(host) {
		return url
	}
	return expand(url, map[string]string{"host": host, "http_host": host, "best_http_host": host})
}

// fixSignIn replaces the variables of a sign-in URL with their values for the root.
func fixSignIn(a *policy.Access, _ *ingress.Entry) policy.Spec {
	if a.External == nil || !strings.Contains(a.External.SignIn, "$") {
		return nil
	}
	a = new(*a)
	a.External = new(*a.External)
	a.External.SignIn = expand(a.External.SignIn, map[string]string{
		"scheme": "https", "pass_access_scheme": "https", "request_uri": "/", "escaped_request_uri": "%2F", "request_method": "GET",
	})
	return a
}

func limitLikeTraefik(spec policy.Spec, _ *ingress.Entry) policy.Spec {
	var limit *policy.Limit
	switch l := spec.(type) {
	case *policy.RateLimit:
		l = new(*l)
		spec, limit = l, &l.Limit
	case *policy.ConnectionLimit:
		l = new(*l)
		spec, limit = l, &l.Limit
	}
	if limit == nil || len(limit.Exempt) > 0 || limit.PerRoute && limit.Status == 0 {
		return nil
	}
	limit.PerRoute, limit.Status = true, 0
	return spec
}

// obstacle returns why no Middleware in a namespace can enforce a policy, or "".
func obstacle(spec policy.Spec, namespace string) string {
	var exempt policy.Networks
	switch p := spec.(type) {
	case *policy.RateLimit:
		exempt = p.Exempt
	case *policy.ConnectionLimit:
		exempt = p.Exempt
	case *policy.Access:
		return accessObstacle(p, namespace)
	default:
		return "it has no Middleware for that"
	}
	if len(exempt) > 0 {
		return "its limits exempt nobody"
	}
	return ""
}

func accessObstacle(a *policy.Access, namespace string) string {
	switch {
	case a.Any:
		return "a request has to pass all of its Middlewares"
	case len(a.Deny) > 0:
		return "no address is left to allow"
	case a.AddressHeader != "" && a.AddressHeader != forwardedFor:
		return "it reads addresses only from " + forwardedFor
	case a.Basic != nil && a.Basic.Key == "":
		return "it needs the users in one htpasswd file"
	case a.Basic != nil && a.Basic.Secret.Namespace != namespace:
		return "the Secret has to be in the route's namespace"
	case a.External != nil && strings.Contains(a.External.URL+a.External.SignIn, "$"):
		return "its URLs have no variables"
	case a.External != nil && cmp.Or(a.External.Method, "GET") != "GET":
		return "it asks the service with GET"
	}
	return ""
}

// closeUnguardable closes an entry with a guard that Traefik lacks, and drops such a limit.
func closeUnguardable(x *extender, e *ingress.Entry) {
	var kept policy.List
	for _, p := range e.Policies {
		switch why := obstacle(p.Spec, e.Source.Namespace); {
		case why == "":
			kept = append(kept, p)
		case p.Required():
			x.report(ingress.Error, "Traefik cannot enforce %.200q, because %s, so the rule has no backends: change the guard, or add a plugin and then the backends", p, why)
			e.Policies = nil
			e.Close(CodeTarget)
			return
		default:
			x.report(ingress.Warning, "Traefik cannot %.200s, because %s, so the path is served without that: change the limit", p, why)
		}
	}
	e.Policies = kept
}

func writePolicies(x *extender, e *ingress.Entry) {
	if n := len(forged); len(e.RequestHeaders) >= n && slices.Equal(e.RequestHeaders[:n], forged) {
		removed := make(fields)
		for _, op := range forged {
			removed[op.Name] = ""
		}
		x.middleware("headers", fields{"customRequestHeaders": removed})
		e.RequestHeaders = e.RequestHeaders[n:]
	}
	for _, p := range e.Policies {
		switch p := p.Spec.(type) {
		case *policy.Access:
			writeAccess(x, p)
		case *policy.RateLimit:
			period := time.Duration(p.Seconds * float64(time.Second))
			x.middleware("rateLimit", fields{"average": p.Requests, "period": period.String(), "burst": p.Burst, "sourceCriterion": criterion(&p.Limit)})
		case *policy.ConnectionLimit:
			x.middleware("inFlightReq", fields{"amount": p.Max, "sourceCriterion": criterion(&p.Limit)})
		}
	}
	e.Policies = nil
}

func criterion(l *policy.Limit) fields {
	if l.Shared {
		return fields{"requestHost": true}
	}
	return fields{"ipStrategy": fields{}}
}

func writeAccess(x *extender, a *policy.Access) {
	if len(a.Allow) > 0 {
		config := fields{"sourceRange": a.Allow, "rejectStatusCode": a.Status}
		if a.AddressHeader != "" {
			config["ipStrategy"] = fields{"depth": 1}
		}
		x.middleware("ipAllowList", config)
	}
	if b := a.Basic; b != nil {
		x.middleware("basicAuth", fields{"secret": b.Secret.Name, "realm": b.Realm, "headerField": b.UserHeader, "removeHeader": len(a.Withhold) > 0})
	}
	if to := a.External; to != nil {
		x.middleware("forwardAuth", fields{
			"address": to.URL, "authSigninURL": to.SignIn, "authRequestHeaders": to.RequestHeaders, "authResponseHeaders": to.ResponseHeaders,
		})
	}
}
