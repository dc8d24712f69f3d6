package traefik

import (
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/policy"
)

// The path matchers of Traefik's rules.
const (
	matchPath   = "Path"
	matchPrefix = "PathPrefix"
	matchRegexp = "PathRegexp"
)

// A router holds what the annotations of one Ingress or Service ask for.
type router struct {
	dialect.Reader[*router]
	cluster *ingress.Cluster
	reading dialect.Reading
	compat  bool
	refuses bool // Compat mode with Options.RefuseLikeController

	matcher  dialect.Value // of ImplementationSpecific paths
	priority dialect.Value
	braces   dialect.Value // set if {...} in a path is an expression
	upstream connection
	// In Compat mode, the router does not serve these schemes.
	noHTTP, noHTTPS bool

	// What the middlewares do.
	dialect.Forwarding
	rules             []rewrite.Rule
	request, response []ingress.HeaderOp
	maxBody           int64
	buffers           bool
	redirects         redirects
	emptying          emptying
	prefixes          []string // of a stripPrefix that sees the client's path
	strips            int      // how many middlewares strip a prefix
	// narrow, if not nil, returns a cheaper equivalent of the first rule that
	// changes the path, for the requests that a pattern matches.
	narrow func(route.Pattern) (rewrite.Action, bool)

	// What Traefik 1's annotations do. They do not apply to default backends.
	target      dialect.Value // replaces the matched path
	v1Redirects redirects
	appRoot     *ingress.Redirect
}

type redirects struct {
	byScheme *ingress.Redirect // answers all requests whose scheme is from
	from     string
	byURL    *ingress.Redirect // answers those whose URL matches

	// These belong to byScheme, and are set only in Compat mode.
	port    string             // unless it is empty, requests for other ports are redirected too
	cors    *ingress.CORS      // of an earlier middleware
	headers []ingress.HeaderOp // likewise
}

// A connection says how a Service is reached.
type connection struct {
	scheme   string // "" leaves it to the port
	passHost *bool  // nil is true
	passAt   rewrite.Origin
	affinity *ingress.Affinity
	closed   ingress.Code
	guards   policy.List
}

// A step is one middleware, or one annotation of Traefik 1, being applied.
type step struct {
	*router
	at      rewrite.Origin
	config  jsonread.Value
	failure class.Class // decides the outcome if the step is invalid
}

func (s step) warn(code ingress.Code, format string, args ...any) {
	s.Warn(code, s.at, format, args...)
}

func (s step) fail(code ingress.Code, format string, args ...any) *ingress.Problem {
	return s.Fail(s.failure, code, s.at, format, args...)
}

// unsupported gives what is not translated the outcome of its class.
func (s step) unsupported(c class.Class, what, handledAs string) {
	code := CodeNotTranslated
	switch c {
	case class.Harmless:
		s.Note(CodeIgnored, s.at, "%s is ignored: it does not affect routing or rewriting", what)
		return
	case class.Guard:
		code = CodeAccess
	case class.Snippet:
		code = CodeRefused
	}
	s.Fail(c, code, s.at, "%.64s is unsupported (%s): %v", what, c.Effect(), s.EnforceOrHandle(c, s.at, handledAs))
}

// valid reports whether an action compiles, and fails the step if it does not.
func (s step) valid(a rewrite.Action) bool {
	fault := judge.Action(a, s.cluster)
	if fault != nil && fault.Param == "regex" {
		s.fail(CodeRegexp, "%v", fault.Err)
	} else if fault != nil {
		s.fail(CodeValue, "%v", fault.Err)
	}
	return fault == nil
}

// add appends a rule. See the router's field for narrow.
func (s step) add(a rewrite.Action, narrow func(route.Pattern) (rewrite.Action, bool)) {
	if !s.valid(a) {
		return
	}
	if !slices.ContainsFunc(s.rules, changesPath) {
		s.narrow = narrow
	}
	s.rules = append(s.rules, rewrite.Rule{Action: a, Origin: s.at})
}

func changesPath(r rewrite.Rule) bool {
	op := r.Action.Op()
	return op != rewrite.OpSetHost && op != rewrite.OpSetScheme && op != rewrite.OpSetPort
}

// decode decodes the step's configuration. unread is the Unread field of config.
func (s step) decode[T any](config *T, unread *[]string) bool {
	if err := jsonread.Decode(s.config, config); err != nil {
		s.fail(CodeMiddleware, "%v", err)
		return false
	}
	for _, field := range *unread {
		s.warn(CodeUnknown, "there is no field %.64q, so it is ignored: correct its name or indentation", field)
	}
	return true
}
