package contour

import (
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A Mode selects whose rules apply where Contour and its documentation disagree.
// The zero Mode is Strict.
type Mode = ingress.Mode

const (
	// Strict matches a rewritten prefix with a trailing slash by segment, and tries
	// regular expressions after prefixes.
	Strict = ingress.Strict
	// Compat does what Contour does, and reports where Strict differs.
	Compat = ingress.Compat
)

// Options configure the translation. A nil *Options is the same as the zero value.
type Options struct {
	Mode Mode
	// Handled lists the fields of an HTTPProxy, such as "authPolicy", that the caller
	// implements itself. They are not reported, and they close no route.
	Handled []string
	// RequireGrants lets an HTTPProxy include one in another namespace only if
	// Cluster.Grant allows it. Otherwise, as in Contour, any root can publish the
	// routes of another namespace under its own host.
	RequireGrants bool
	// RefuseLikeController makes Compat follow Contour also where that stops serving a
	// request. The package documentation lists those rules. It is for tools that predict
	// what Contour does, and not for servers.
	RefuseLikeController bool
}

// refuses reports whether the rules of RefuseLikeController apply.
func (o *Options) refuses() bool { return o.Mode == Compat && o.RefuseLikeController }

// unsupported lists the fields of an HTTPProxy that are not translated, by class. It
// includes the forwarding policies, for when their values are unknown or misplaced.
var unsupported = map[class.Class][]string{
	class.Guard:  {"authPolicy", "authorization", "clientValidation", "ipAllowPolicy", "ipDenyPolicy", "jwtVerificationPolicy", "jwtProviders"},
	class.Answer: {"directResponsePolicy", "passthrough"},
	class.Extra:  {"internalRedirectPolicy", "corsPolicy", "allowPrivateNetwork"},
	class.Limit:  {"rateLimitPolicy"},
	class.Harmless: {
		"enableWebsockets", "timeoutPolicy", "retryPolicy", "healthCheckPolicy", "loadBalancerPolicy", "healthPort", "slowStartPolicy",
		"ingressClassName", "status", "minimumProtocolVersion", "maximumProtocolVersion", "enableFallbackCertificate",
		"idleConnection", "requestHashPolicies",
	},
}

// classOf returns the class of an unsupported field, or "" for an unknown one.
func classOf(name string) class.Class {
	for c, names := range unsupported {
		if hasField(names, name) {
			return c
		}
	}
	return ""
}

// hasField ignores letter case, as the decoding of fields does.
func hasField(names []string, name string) bool {
	return slices.ContainsFunc(names, func(s string) bool { return strings.EqualFold(s, name) })
}

// A field is the place in an HTTPProxy that is being translated.
type field struct {
	*dialect.Report
	*Options
	cluster *ingress.Cluster
	at      rewrite.Origin
}

func (f field) child(name string) field {
	f.at.Key += "." + name
	return f
}

func (f field) item(list string, i int) field {
	f.at.Key += "." + list + "[" + strconv.Itoa(i) + "]"
	return f
}

// apart returns f with a report of its own, whose outcome does not affect f's.
func (f field) apart() field {
	f.Report = new(*f.Report)
	return f
}

func (f field) warn(code ingress.Code, format string, args ...any) {
	f.Warn(code, f.at, format, args...)
}

func (f field) error(code ingress.Code, format string, args ...any) {
	f.Error(code, f.at, format, args...)
}

func (f field) fail(c class.Class, code ingress.Code, format string, args ...any) *ingress.Problem {
	return f.Fail(c, code, f.at, format, args...)
}

// unread gives each child of f that was not decoded the outcome of its class.
func (f field) unread(names []string, values *unreadValues) {
	const advice = "this field is unsupported (%s): %v"
	for _, name := range names {
		switch f, c := f.child(name), classOf(name); {
		case values.admitsEveryone(name), values.policy(name).Raw != "":
		case (c == class.Guard || c == class.Limit) && f.offer(name, c, values):
		case slices.Contains(f.Handled, name):
		case f.at.Key == "spec.tcpproxy": // reported with the root whose https it takes
		case c == "":
			f.Warn(CodeUnknown, f.at, "this field is unknown and is ignored: check the spelling").Err = cause.ErrUnknownKey
		case c == class.Harmless:
			f.fail(c, CodeIgnored, "this field is ignored: it does not affect routing or rewriting")
		case c == class.Guard:
			f.fail(c, CodeGuard, advice, c.Effect(), f.EnforceOrHandle(c, f.at, ""))
		default:
			f.fail(c, CodeUnsupported, advice, c.Effect(), f.EnforceOrHandle(c, f.at, ""))
		}
	}
}

// complete closes the route if a policy of class c has unknown fields, without
// which it would do something else.
func (f field) complete(c class.Class, unread []string) bool {
	for _, name := range unread {
		f.child(name).fail(c, CodeUnknown, "this field is unknown: check the spelling").Err = cause.ErrUnknownKey
	}
	return len(unread) == 0
}
