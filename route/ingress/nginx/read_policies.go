package nginx

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads guards and limits.

// ownerOf returns the Ingress that p reads, or an empty one if the table is used alone.
func ownerOf(p *policyReader) *object {
	if o, ok := p.Owner.(*object); ok {
		return o
	}
	o := new(object)
	o.Out = new(ingress.Translation)
	return o
}

func readAllowList(p *policyReader) policy.Spec {
	return &policy.Access{Allow: p.Networks(p.Value), AddressHeader: addressHeader(p)}
}

func readDenyList(p *policyReader) policy.Spec {
	return &policy.Access{Deny: p.Networks(p.Value), AddressHeader: addressHeader(p)}
}

func addressHeader(p *policyReader) string {
	p.RefuseProxyProtocol("use-proxy-protocol")
	return forwardedForHeader(func(key string) string { return p.Global(key).Text })
}

// forwardedForHeader returns the header from which the ConfigMap takes the client's address.
func forwardedForHeader(setting func(key string) string) string {
	for _, key := range []string{"use-forwarded-headers", "enable-real-ip"} {
		if on, _ := strconv.ParseBool(setting(key)); on {
			return cmp.Or(setting("forwarded-for-header"), "X-Forwarded-For")
		}
	}
	return ""
}

func readBasicAuth(p *policyReader) policy.Spec {
	p.Option("satisfy") // arrangePolicies applies it
	p.RequireBasic(p.Value, "basic")
	basic := &policy.BasicAuth{Secret: p.Secret(p.Option("auth-secret")), Realm: p.Option("auth-realm").Text, Lenient: ownerOf(p).lenientPasswords}
	switch format := p.Option("auth-secret-type"); format.Text {
	case "", "auth-file":
		basic.Key = "auth"
	case "auth-map":
	default:
		p.Refuse(format.Origin(), "%.64q is not a valid format: write auth-file or auth-map", format.Text)
	}
	return &policy.Access{Basic: basic, Withhold: []string{"Authorization"}}
}

func readAuthURL(p *policyReader) policy.Spec {
	p.Option("satisfy") // arrangePolicies applies it
	x := new(policy.ExternalAuth)
	access := &policy.Access{External: x}
	set := func(field *string, v value) {
		*field = v.Text
		p.Check(v, access)
	}
	set(&x.URL, p.Value)
	set(&x.Method, p.Option("auth-method"))
	set(&x.ReturnTo, p.Option("auth-request-redirect"))
	set(&x.SignIn, p.Option("auth-signin"))
	x.SignIn = withReturnURL(x.SignIn, cmp.Or(p.Option("auth-signin-redirect-param").Text, "rd"))
	headers := p.Option("auth-response-headers")
	for _, name := range headers.Items(",") {
		x.ResponseHeaders = append(x.ResponseHeaders, name)
	}
	p.Check(headers, access)
	o := ownerOf(p)
	o.readAuthHeaders(p, access)
	if always, _ := strconv.ParseBool(p.Option("auth-always-set-cookie").Text); o.cachesAuth {
		x.CookiesOnSuccess = !always
		o.readAuthCache(p, x)
	}
	return access
}

// withReturnURL adds the client's URL as a parameter, unless signIn already has that.
func withReturnURL(signIn, parameter string) string {
	_, query, hasQuery := strings.Cut(signIn, "?")
	if values, _ := url.ParseQuery(query); signIn == "" || values.Get(parameter) != "" {
		return signIn
	}
	separator := "?"
	if hasQuery {
		separator = "&"
	}
	return signIn + separator + url.QueryEscape(parameter) + "=$scheme://$http_host$escaped_request_uri"
}

func readGlobalAuth(p *policyReader) policy.Spec {
	if p.HasConfigMap() {
		return p.Skip() // the guard is global-auth-url, if that is set
	}
	return nil
}

// readBlock returns the function for a list of the keys of an nginx map.
func readBlock(header string) dialect.PolicyFunc {
	return func(p *policyReader) policy.Spec {
		b := &policy.HeaderBlock{Header: header}
		for at, item := range p.Items(",") {
			list, bad := snippet.Nginx("key " + item + ";") // it may have quotes
			if bad >= 0 || len(list) != 1 || len(list[0].Args) != 1 {
				p.Refuse(at, "%.64q is not one word: put it in double quotes", item)
			} else if expr, ok := strings.CutPrefix(list[0].Args[0], "~*"); ok {
				b.Patterns = append(b.Patterns, "(?i)"+expr)
			} else if expr, ok = strings.CutPrefix(expr, "~"); ok {
				b.Patterns = append(b.Patterns, expr)
			} else {
				b.Values = append(b.Values, strings.TrimPrefix(expr, `\`))
			}
		}
		return b
	}
}

var (
	readPerSecond = readRate(1, dialect.WantPerSecond+", or use limit-rpm for a rate per minute")
	readPerMinute = readRate(60, dialect.WantPerMinute+", or use limit-rps for a rate per second")
)

// readRate returns the function for a limit on the requests in so many seconds.
func readRate(seconds float64, want string) dialect.PolicyFunc {
	return func(p *policyReader) policy.Spec {
		rate := p.Amount(want)
		excess := rate * p.Number(p.Option("limit-burst-multiplier"), 5) // nginx does not count the first request
		return &policy.RateLimit{Requests: rate, Seconds: seconds, Burst: 1 + excess, Limit: limit(p, "limit-req-status-code")}
	}
}

func readConnections(p *policyReader) policy.Spec {
	return &policy.ConnectionLimit{Max: p.Amount(dialect.WantConnections), Limit: limit(p, "limit-conn-status-code")}
}

func limit(p *policyReader, statusKey string) policy.Limit {
	if by := p.Global("limit-conn-zone-variable"); by.Set && !strings.HasSuffix(by.Text, "remote_addr") {
		p.Decline(by.Origin(), "limits can be counted only by the client's address: remove this key if each address may have the whole limit")
	}
	return policy.Limit{Scope: p.Scope(), Exempt: p.Networks(p.Option("limit-allowlist")), Status: p.Number(p.Global(statusKey), 503)}
}

// isLogin reports whether a key is part of authentication, which no-auth-locations
// exempts some paths from.
func isLogin(key string) bool {
	name := strings.TrimPrefix(strings.TrimPrefix(key, prefix), dialect.ConfigPrefix+"global-")
	return name == "enable-global-auth" || strings.HasPrefix(name, "auth-") && !strings.HasPrefix(name, "auth-tls-")
}

// arrangePolicies works out the policies of o's paths with and without a login.
func (o *object) arrangePolicies(annotations map[string]string) {
	if key := prefix + "auth-secret"; annotations[key] != "" && annotations[prefix+"auth-type"] == "" {
		o.Warn(CodeNoEffect, rewrite.Origin{Key: key}, "nobody is asked for a password without auth-type: add auth-type: basic, and remove this annotation only if the paths need no password")
	}
	if o.Policies == nil {
		return
	}
	// The ConfigMap's ranges were read last, but nginx checks them before any login.
	open := slices.DeleteFunc(slices.Clone(o.Policies), func(p policy.Policy) bool { return isLogin(p.Origin) })
	logins := slices.DeleteFunc(slices.Clone(o.Policies), func(p policy.Policy) bool { return !isLogin(p.Origin) })
	o.written, o.Policies, o.publicPolicies = o.Policies, slices.Concat(open, logins), open
	if len(logins) == 0 {
		return
	}
	o.satisfyAny = strings.TrimSpace(annotations[prefix+"satisfy"]) == "any"
	like := logins[0]
	joined, rest := joinAccess(o.Policies, like)
	if joined.Basic == nil && joined.External == nil {
		return
	}
	// A client must not be able to forge its identity where it need not log in.
	if identity := joined.HeaderNames(); len(identity) > 0 && like.Enforcer != nil {
		o.publicPolicies = o.withPolicy(open, &policy.Access{Withhold: identity}, like)
	}
	allowed := cmp.Or(strings.TrimSpace(annotations[prefix+"allowlist-source-range"]), annotations[prefix+"whitelist-source-range"])
	if o.satisfyAny && dialect.AdmitsEveryone(strings.Split(allowed, ",")) {
		// Such a list is no guard on its own, but here it stands in for the login.
		joined.Allow = policy.Networks{netip.PrefixFrom(netip.IPv4Unspecified(), 0), netip.PrefixFrom(netip.IPv6Unspecified(), 0)}
	}
	joined.Any = o.satisfyAny
	// With two logins, the service has to see the password before it is withheld.
	if joined.Any || joined.Basic != nil && joined.External != nil {
		o.Policies = o.withPolicy(rest, joined, like)
	}
}

// joinAccess merges the access policies that are applied in the same way as like.
func joinAccess(list policy.List, like policy.Policy) (all *policy.Access, rest policy.List) {
	all = new(policy.Access)
	for _, p := range list {
		a, ok := p.Spec.(*policy.Access)
		if !ok || p.Handled != like.Handled || p.Applied() != like.Applied() {
			rest = append(rest, p)
			continue
		}
		all.Allow = append(all.Allow, a.Allow...)
		all.Deny = append(all.Deny, a.Deny...)
		all.Withhold = append(all.Withhold, a.Withhold...)
		all.Basic = cmp.Or(all.Basic, a.Basic)
		all.External = cmp.Or(all.External, a.External)
		all.AddressHeader = cmp.Or(all.AddressHeader, a.AddressHeader)
	}
	return all, rest
}

// withPolicy returns list and a policy for spec, which is applied in the same way as like.
func (o *object) withPolicy(list policy.List, spec policy.Spec, like policy.Policy) policy.List {
	like.Spec = spec
	if like.Enforcer != nil {
		var err error
		if like.Enforcer, err = o.cluster.Enforce(spec, o.cluster); err != nil && !cause.IsPartial(err) || like.Enforcer == nil {
			o.Fail(class.Guard, CodeAccess, rewrite.Origin{Key: like.Origin}, "the proxy cannot enforce these guards together: move one of them elsewhere, such as into the backend")
		}
	}
	return append(slices.Clip(list), like)
}

// isGuardedBy reports whether main has every guard that the canary o asks for, and
// does not weaken them. The canary's requests pass only the guards of main.
func (o *object) isGuardedBy(main *object) bool {
	if !o.written.Guarded() {
		return true
	}
	// With satisfy: any, each further guard of main is one more way in.
	weakens := main.satisfyAny && !(o.satisfyAny && o.written.Covers(main.written))
	return main.written.Covers(o.written) && !weakens
}
