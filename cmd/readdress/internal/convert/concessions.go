package convert

// What no HTTPRoute does exactly as an Ingress does.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A concession changes an entry to the nearest that the output can express. It is made
// before the source is written and compared, so the comparison is exact about the rest.
type concession struct {
	// apply reports whether it has changed e. It replaces the fields that it changes,
	// because entries share what these point to.
	apply func(e *ingress.Entry) bool
	// remark is stated once, and warning for each object. Both are empty if clients
	// notice nothing.
	remark, warning string
}

var gatewayConcessions = []concession{
	{apply: useListenerPort, remark: "a redirect gets its port from its scheme or the listener, which matters only on ports other than 80 and 443"},
	{apply: forwardOptions, remark: "on routes with CORS, an OPTIONS request that is not a preflight now reaches the backend"},
}

// anyImplementation takes the place of a target's concessions.
var anyImplementation = []concession{
	{apply: redirectPreflights, remark: "the implementation decides whether a CORS preflight for a URL that redirects is answered or redirected"},
}

func (c *conversion) concede(e *ingress.Entry) {
	c.omitGuessedPort(e)
	if c.form != "httproute" {
		return
	}
	c.leaveProtocolsToPorts(e)
	own := anyImplementation
	if t, ok := targets[c.opts.Target]; ok {
		own = t.concessions
	}
	for _, x := range slices.Concat(own, gatewayConcessions) {
		switch {
		case !x.apply(e):
		case x.remark != "":
			c.result.remark(x.remark)
		case x.warning != "":
			c.warn(CodeTarget, e.Source.Object(), "%s", x.warning)
		}
	}
}

func forwardOptions(e *ingress.Entry) bool {
	if e.CORS == nil || !e.CORS.AnyOptions {
		return false
	}
	e.CORS = new(*e.CORS)
	e.CORS.AnyOptions = false
	return true
}

func redirectPreflights(e *ingress.Entry) bool {
	if e.CORS == nil || !e.CORS.BeforeRedirect {
		return false
	}
	e.CORS = new(*e.CORS)
	e.CORS.BeforeRedirect = false
	return e.Redirect != nil
}

// useListenerPort applies the Gateway API's rule to a redirect that names no port,
// unless a target has taken it for a Middleware.
func useListenerPort(e *ingress.Entry) bool {
	if e.Redirect == nil || len(e.Redirect.Rules) == 0 || e.Redirect.ListenerPort || e.Redirect.OnlyGET {
		return false
	}
	var rules []rewrite.Rule
	var setsScheme, dropsPort bool
	for _, r := range e.Redirect.Rules {
		switch op, args := r.Action.Op(), r.Action.Args(); {
		case op == rewrite.OpSetPort && args[0] != "", op == rewrite.OpSetHost && strings.Contains(args[0], ":"), op == rewrite.OpLast:
			return false
		case op == rewrite.OpSetPort:
			dropsPort = true
			continue
		case op == rewrite.OpSetHost:
			dropsPort, r.Action = true, rewrite.SetHostname(args[0])
		case op == rewrite.OpSetScheme:
			setsScheme = true
		}
		rules = append(rules, r)
	}
	if setsScheme && dropsPort {
		return false
	}
	if setsScheme {
		rules = append(rules, rewrite.Rule{Action: rewrite.SetPort("")})
	}
	e.Redirect = new(*e.Redirect)
	e.Redirect.Rules, e.Redirect.ListenerPort = rules, !setsScheme
	return true
}
