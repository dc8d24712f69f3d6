// Package readdresscaddy is a Caddy handler that rewrites URLs with package
// rewrite, and reverse-maps Location and Set-Cookie in proxied responses.
//
// Build Caddy with it:
//
//	xcaddy build --with github.com/readdress/readdress/examples/caddy
//
// See [Handler] for the JSON form and [Handler.UnmarshalCaddyfile] for the
// Caddyfile form.
package readdresscaddy

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"

	"github.com/caddyserver/caddy/v2"
	"github.com/caddyserver/caddy/v2/modules/caddyhttp"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func init() { caddy.RegisterModule(Handler{}) }

// Handler validates and rewrites the URL of each request. A rejected URL is a
// 400 error, which handle_errors can answer. The JSON form is:
//
//	{"handler": "readdress", "rules": [{"action": {"trimPathPrefix": "/api"}}]}
type Handler struct {
	// Rules is an array in the form that rewrite.ParseRules reads. Rules cannot
	// choose a hook: they run at the handler's position in the route.
	Rules json.RawMessage `json:"rules,omitempty"`

	// AllowedHosts lists the hosts that hostFromPathPrefix, or a parameter of rewriteURL, may set.
	AllowedHosts []string `json:"allowed_hosts,omitempty"`

	// KeepResponse turns reverse mapping off, for upstreams that already answer
	// with public URLs. FastCGI applications do, because they get the original URI.
	KeepResponse bool `json:"keep_response,omitempty"`

	program *rewrite.Program
}

// CaddyModule implements caddy.Module.
func (Handler) CaddyModule() caddy.ModuleInfo {
	return caddy.ModuleInfo{ID: "http.handlers.readdress", New: func() caddy.Module { return new(Handler) }}
}

// Provision compiles the rules, and logs those that look like mistakes. Without any rules, the
// handler only validates URLs.
func (h *Handler) Provision(ctx caddy.Context) (err error) {
	var rules []rewrite.Rule
	if h.Rules != nil {
		if rules, err = rewrite.ParseRules(h.Rules, "rules"); err != nil {
			return err
		}
	}
	if errs := h.check(rules); len(errs) > 0 {
		return errs
	}
	h.program, err = rewrite.Compile(rules, &rewrite.Options{AllowedHosts: h.AllowedHosts})
	for _, warning := range h.program.Lint() {
		ctx.Logger().Warn(warning.Error())
	}
	return err
}

// bracedName matches a name in braces. Its first group is what can give the
// braces another meaning, as in \p{L}, \x{e9} and ${name}.
var bracedName = regexp.MustCompile(`(\\[pPx]|\$\$?)?(\{[A-Za-z_][\w-]*(?:\.[^}]*)?\})`)

// findPlaceholder returns the first Caddy placeholder in an action, or "". Any
// name counts, because the map directive and plugins define their own. Parameters
// and captures do not count, because Compile checks that the rule defines them.
func findPlaceholder(action rewrite.Action) string {
	op := action.Inner().Op()
	if hasParameters(op) {
		return ""
	}
	for _, match := range bracedName.FindAllStringSubmatch(action.String(), -1) {
		if before := match[1]; before == "" || before == "$$" || before == "$" && !hasRegex(op) {
			return match[2]
		}
	}
	return ""
}

func hasParameters(op rewrite.Op) bool {
	return op == rewrite.OpRewritePathTemplate || op == rewrite.OpRewriteURL
}

func hasRegex(op rewrite.Op) bool {
	return op == rewrite.OpRewritePath || op == rewrite.OpReplacePathRegex
}

// check returns the errors of rules that are invalid or cannot work in Caddy.
func (h *Handler) check(rules []rewrite.Rule) rewrite.RuleErrors {
	errs, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rules, &rewrite.Options{AllowAnyHost: len(h.AllowedHosts) > 0}))
	for _, e := range errs {
		if errors.Is(e.Err, rewrite.ErrNoAllowedHosts) {
			e.Err = errors.New("add allowed_hosts with the hosts that it may set")
		}
	}
	for i, rule := range rules {
		var err error
		switch found := findPlaceholder(rule.Action); {
		case found != "":
			err = fmt.Errorf("placeholder %s is unsupported: write a constant", found)
		case rule.Hook != rewrite.AfterLocation:
			err = fmt.Errorf("hook %v is unsupported: remove it, and place the handler where the rule should run", rule.Hook)
		default:
			continue
		}
		errs = append(errs, &rewrite.RuleError{Index: i, Origin: rule.Origin, Op: rule.Action.Inner().Op(), Offset: -1, Err: err})
	}
	return errs
}

// ServeHTTP rewrites r in place, because Caddy's placeholders refer to it. It restores r.Host when it
// returns, because Caddy then chooses the site's access log and its handle_errors by that field.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request, next caddyhttp.Handler) error {
	publicHost := r.Host
	defer func() { r.Host = publicHost }()

	change, err := rewritehttp.Rewrite(h.program, rewrite.AfterLocation, nil, r)
	if err != nil {
		return caddyhttp.Error(http.StatusBadRequest, err)
	}
	r.RequestURI = string(change.After.AppendTarget(make([]byte, 0, 256))) // as Caddy's rewrite does
	if h.KeepResponse {
		return next.ServeHTTP(w, r)
	}
	mapped := rewritehttp.NewResponseWriter(w, exchange{r, change}.inverse)
	defer mapped.Finish()
	return next.ServeHTTP(mapped, r)
}

// An exchange is a rewritten request that awaits its response.
type exchange struct {
	r *http.Request
	rewritehttp.Change
}

// inverse maps nothing unless the request was proxied. Caddy's own handlers, such
// as file_server, build their redirects from the original URL.
func (e exchange) inverse() rewrite.Inverse {
	placeholders := e.r.Context().Value(caddy.ReplacerCtxKey).(*caddy.Replacer)
	address, proxied := placeholders.GetString("http.reverse_proxy.upstream.hostport")
	if !proxied {
		return rewrite.Inverse{}
	}
	// Caddy does not expose the upstream's scheme. Assuming http never turns a
	// redirect to https into one to http.
	e.After.Scheme = "http"
	return rewrite.NewInverse(e.Before, e.After, e.Result, address).WithRouter(unknownRoutes{})
}

// unknownRoutes stands for Caddy's matchers, which a handler cannot ask. A Location is therefore
// always mapped, since the upstream's own path might not reach this handler.
type unknownRoutes struct{}

func (unknownRoutes) SameRoute(rewrite.URL) bool { return false }

var (
	_ caddy.Provisioner           = (*Handler)(nil)
	_ caddyhttp.MiddlewareHandler = (*Handler)(nil)
)
