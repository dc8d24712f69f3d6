package convert

// Traefik as a target: CORS, rewrites and what it lacks.

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

var traefikTarget = target{
	version: "Traefik 3.7.1", apiVersion: "traefik.io/v1alpha1", kind: "Middleware",
	lacks: []string{
		"HTTPRouteCORS", "HTTPRouteRequestMirror", "HTTPRouteRequestTimeout", "HTTPRouteBackendTimeout", statusFeature(303), statusFeature(307), statusFeature(308),
	},
	resolves:  controllers.TraefikFinds,
	refuses:   traefikRefuses,
	ifGuarded: "set http.encodedCharacters.allowEncodedSlash: false on Traefik's entry points, or a request such as /admin%2Fx passes a guarded /admin",
	ifSecure:  "while the Secret of a certificate is missing, Traefik drops its listener, and https requests get 404 instead of a default certificate",
	concessions: []concession{
		{apply: redirectLikeTraefik, remark: "a redirect by a Middleware answers GET with 301 or 302, and other methods with 308 or 307"},
		{apply: corsLikeTraefik, remark: "Traefik answers every CORS preflight with 200, and grants nothing to other origins"},
		{apply: liftBodyLimit},
		{apply: bufferLimited, remark: "the Middleware that limits a request's body also buffers responses: remove it if the backend streams them"},
		{apply: splitAccess},
		{apply: eachPolicy(allowTheRest)},
		{apply: eachPolicy(readsForwardedFor), remark: "allow lists take the last address of X-Forwarded-For: list the load balancer in the entry point's forwardedHeaders.trustedIPs"},
		{apply: eachPolicy(basicLikeTraefik), remark: "a Secret for basic authentication must have a single key, with bcrypt, MD5 or SHA-1 hashes"},
		{apply: forwardLikeTraefik, remark: "an authentication service gets X-Forwarded-Uri instead of X-Original-URL, clients see its refusals as they are, and its cookies are dropped when it admits a request"},
		{apply: eachPolicy(fixSignIn), warning: "Traefik's sign-in URL is fixed, so users return to / after they log in: if the service has an endpoint that redirects by itself, make that the address"},
		{apply: eachPolicy(limitLikeTraefik), remark: "a limit counts the requests of each rule and listener separately, by the address of the connection, and refuses with 429"},
	},
	writers: []func(*extender, *ingress.Entry){
		closeUnguardable, writeCORS, writeRedirect, writePolicies, writeBodyLimit, moveBackendFilters, writeHost, writeRewrites,
		dropUnsupported, closeUnresolved,
	},
	priority: func(r *gateway.HTTPRoute, e *ingress.Entry) int {
		rule := e.Source.Rule
		if r.HasTwin(rule) { // it has to win while the Middlewares are missing too
			rule++
		}
		return 10*rankOf(r, e.Source, "traefik") + len(e.Pattern.Host) + len(r.Rules) - rule
	},
	loose: []string{"spec.headers.addVaryHeader", unread.Twin, "request headers X-Original-Method X-Original-URI X-Original-URL"},
}

// middleware adds a Middleware of a kind, without the fields that are zero.
func (x *extender) middleware(kind string, config fields) {
	maps.DeleteFunc(config, func(_ string, value any) bool {
		v := reflect.ValueOf(value)
		return v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0
	})
	x.add(kind, fields{kind: config})
}

// corsLikeTraefik writes wildcard origins as expressions, and sets the status of preflights.
func corsLikeTraefik(e *ingress.Entry) bool {
	if e.CORS == nil {
		return false
	}
	c := *e.CORS
	c.AllowOrigins, c.AllowOriginPatterns, c.SingleLabel = nil, slices.Clip(c.AllowOriginPatterns), false
	for _, origin := range e.CORS.AllowOrigins {
		labels := `[a-z0-9.-]+`
		if e.CORS.SingleLabel {
			labels = `[a-z0-9-]+`
		}
		// Browsers send lower case, and Traefik compares exactly.
		origin = strings.ToLower(origin)
		if origin == "*" || !strings.Contains(origin, "*") {
			c.AllowOrigins = append(c.AllowOrigins, origin)
		} else {
			c.AllowOriginPatterns = append(c.AllowOriginPatterns, "^"+strings.Replace(regexp.QuoteMeta(origin), `\*`, labels, 1)+"$")
		}
	}
	changed := c.PreflightStatus == 204 || c.PreflightStatus != 0 && c.ForwardDenied
	if changed {
		c.PreflightStatus, c.ForwardDenied = 200, false
	}
	e.CORS, e.ResponseHeaders = &c, slices.Concat(e.CORS.Cut(e.ResponseHeaders))
	return changed
}

func writeCORS(x *extender, e *ingress.Entry) {
	c := e.CORS
	e.CORS = nil
	if c == nil || e.Redirect != nil && e.Redirect.Pattern == "" && c.SkipRedirect {
		return
	}
	list := func(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }
	x.middleware("headers", fields{
		"accessControlAllowOriginList": c.AllowOrigins, "accessControlAllowOriginListRegex": c.AllowOriginPatterns,
		"accessControlAllowMethods": list(c.AllowMethods), "accessControlAllowHeaders": list(c.AllowHeaders), "accessControlExposeHeaders": list(c.ExposeHeaders),
		"accessControlMaxAge": c.MaxAge, "addVaryHeader": true,
		// Browsers refuse credentials with "*". Traefik may echo the origin, and so grant them to every site.
		"accessControlAllowCredentials": c.AllowCredentials && (c.Reflect || !slices.Contains(c.AllowOrigins, "*")),
	})
}

// liftBodyLimit removes an explicit lack of a limit, which is Traefik's default.
func liftBodyLimit(e *ingress.Entry) bool {
	unlimited := e.MaxBodySize < 0
	e.MaxBodySize = max(e.MaxBodySize, 0)
	return unlimited
}

func limitsBody(e *ingress.Entry) bool {
	return e.MaxBodySize > 0 && !slices.Contains(e.Defaults, ingress.SettingBodyLimit) && e.Redirect == nil
}

func bufferLimited(e *ingress.Entry) bool {
	e.BufferRequest = e.BufferRequest || limitsBody(e)
	return limitsBody(e)
}

func writeBodyLimit(x *extender, e *ingress.Entry) {
	if limitsBody(e) {
		x.middleware("buffering", fields{"maxRequestBodyBytes": e.MaxBodySize})
		e.MaxBodySize, e.BufferRequest = 0, false
	}
}

// moveBackendFilters gives the filters of a single backend to its rule. Traefik shares
// those of a backendRef among all routes to the same Service.
func moveBackendFilters(x *extender, e *ingress.Entry) {
	hasFilters := func(b ingress.Backend) bool { return len(b.Rules)+len(b.RequestHeaders)+len(b.ResponseHeaders) > 0 }
	if !slices.ContainsFunc(e.Backends, hasFilters) {
		return
	}
	if len(e.Backends) > 1 {
		x.report(ingress.Warning, "Traefik shares the filters of a backendRef among all routes to its Service: give this route Services of its own")
		return
	}
	b := e.Backends[0]
	for _, r := range b.Rules {
		r.Hook = rewrite.AfterLocation
		e.Rules = append(slices.Clip(e.Rules), r)
	}
	e.RequestHeaders = slices.Concat(e.RequestHeaders, b.RequestHeaders)
	e.ResponseHeaders = slices.Concat(e.ResponseHeaders, b.ResponseHeaders)
	b.Rules, b.RequestHeaders, b.ResponseHeaders = nil, nil, nil
	e.Backends = []ingress.Backend{b}
}

// writeHost uses a Middleware for a Host with a port, which a URLRewrite cannot have.
func writeHost(x *extender, e *ingress.Entry) {
	setsHost := func(r rewrite.Rule) bool {
		return r.Action.Op() == rewrite.OpSetHost && r.Hook == rewrite.AfterLocation
	}
	i := slices.IndexFunc(e.Rules, setsHost)
	if i < 0 || e.Redirect != nil || slices.ContainsFunc(e.Rules[i+1:], setsHost) {
		return
	}
	if host := e.Rules[i].Action.Args()[0]; strings.Contains(host, ":") {
		x.middleware("headers", fields{"customRequestHeaders": fields{"Host": host}})
		e.Rules = slices.Delete(slices.Clone(e.Rules), i, i+1)
	}
}

// writeRewrites uses Middlewares where a URLRewrite would not do the same.
func writeRewrites(x *extender, e *ingress.Entry) {
	if e.Pattern.Type == route.Prefix { // Traefik does not replace the prefix /p/ in the path /p
		e.Pattern.Path = cmp.Or(strings.TrimRight(e.Pattern.Path, "/"), "/")
	}
	if len(e.Rules) == 0 || e.Redirect != nil {
		return
	}
	if a := e.Rules[0].Action; e.SendPrefix && len(e.Rules) == 1 && a.Op() == rewrite.OpTrimPathText {
		x.middleware("stripPrefix", fields{"prefixes": a.Args()})
		e.Rules, e.SendPrefix = nil, false
		return
	}
	alone := ingress.Entry{Source: e.Source, Pattern: route.Pattern{Path: e.Pattern.Path, Type: e.Pattern.Type}, Rules: e.Rules}
	if _, problems := gateway.Write([]ingress.Entry{alone}, nil); problems == nil && !x.extra.AsExpression {
		return
	}
	var replacements []fields
	var rest []rewrite.Rule
	for _, r := range slices.SortedStableFunc(slices.Values(e.Rules), func(a, b rewrite.Rule) int { return cmp.Compare(a.Order, b.Order) }) {
		switch expression, template := asReplacement(r.Action); {
		case r.Action.Op() == rewrite.OpSetHost:
			rest = append(rest, r)
		case expression == "" || r.Hook != rewrite.AfterLocation:
			return
		default:
			replacements = append(replacements, fields{"regex": expression, "replacement": template})
		}
	}
	for _, config := range replacements {
		x.middleware("replacePathRegex", config)
	}
	e.Rules = rest
}

var capture = regexp.MustCompile(`\$[$0-9]`)

// asReplacement returns the arguments of Regexp.ReplaceAllString that do to a path what an
// action does, or "".
func asReplacement(a rewrite.Action) (expression, template string) {
	switch args := a.Args(); a.Op() {
	case rewrite.OpAddPathPrefix:
		return "^/(.*)", strings.ReplaceAll(strings.TrimRight(args[0], "/"), "$", "$$") + "/${1}"
	case rewrite.OpTrimPathText:
		for i := range args {
			args[i] = regexp.QuoteMeta(args[i])
		}
		return "^(?:" + strings.Join(args, "|") + ")/?(.*)", "/${1}"
	case rewrite.OpTrimPathPrefix:
		for i := range args {
			args[i] = regexp.QuoteMeta(strings.TrimRight(args[i], "/"))
		}
		return "^(?:" + strings.Join(args, "|") + ")(/|$)(.*)", "/${2}"
	case rewrite.OpReplacePathRegex:
		if strings.Contains(args[1], "?") { // Traefik would escape it
			return "", ""
		}
		expression, template = args[0], args[1]
	case rewrite.OpRewritePath:
		x, err := regex.Parse(args[0])
		if err != nil || !x.Anchored() || regex.HasAlternatives(args[0]) || strings.Contains(args[1], "?") {
			return "", ""
		}
		expression, template = args[0], args[1]
		if !x.EndAnchored() && !strings.HasSuffix(expression, "(.*)") {
			expression += ".*"
		}
	}
	return expression, capture.ReplaceAllStringFunc(template, func(ref string) string {
		if ref == "$$" {
			return ref
		}
		return "${" + ref[1:] + "}"
	})
}

func dropUnsupported(x *extender, e *ingress.Entry) {
	if e.Timeouts != (ingress.Timeouts{}) && !slices.Contains(e.Defaults, ingress.SettingTimeouts) && e.Redirect == nil {
		x.report(ingress.Warning, "Traefik has no timeouts for a route, and by default waits for a response without limit: set serversTransport.forwardingTimeouts if you need one")
	}
	if len(e.Mirrors) > 0 {
		x.report(ingress.Warning, "Traefik has no RequestMirror filter: use a TraefikService with mirroring as the backend")
	}
	e.Timeouts, e.Mirrors = ingress.Timeouts{}, nil
}

// closeUnresolved closes an entry whose Middlewares Traefik would not find. It would drop the
// rule, and give its requests to a broader one.
func closeUnresolved(x *extender, e *ingress.Entry) {
	if slices.ContainsFunc(x.extra.Filters, func(f gateway.Filter) bool { return !x.resolves(e.Source.Namespace, f.ExtensionRef.Name) }) {
		x.report(ingress.Error, "the path needs a Middleware, which Traefik cannot find in a namespace with two hyphens in a row, so the rule has no backends: use another namespace")
		x.extra.Filters, *e = nil, ingress.Entry{Source: e.Source, Pattern: e.Pattern, When: e.When}
		e.Close(CodeTarget)
	}
}
