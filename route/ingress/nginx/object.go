package nginx

// This file defines what the annotations of one Ingress are read into.

import (
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

const prefix = "nginx.ingress.kubernetes.io/"

type value = dialect.Value

// An env is what one translation depends on besides its Ingresses.
type env struct {
	cluster  *ingress.Cluster
	settings settings // without the keys that globals has read; nil if there is no ConfigMap
	globals  *globals
	profile

	hasCertificate func(Host) bool // may be nil
}

// quirk reports a behaviour of the controller that Strict does not have: with the given
// severity in Compat, where it applies, and as a note in Strict.
func (e env) quirk(r *dialect.Report, s ingress.Severity, code ingress.Code, at rewrite.Origin, compat, strict string) {
	if e.notesQuirks {
		r.Add(s, code, at, "%s; in Strict mode %s", compat, strict)
	} else {
		r.Note(code, at, "in Compat mode %s; here %s", compat, strict)
	}
}

// warnIf returns the severity of a finding that needs action only in some cases.
func warnIf(needsAction bool) ingress.Severity {
	if needsAction {
		return ingress.Warning
	}
	return ingress.Note
}

// An object is one Ingress, with what its annotations say about all its paths.
type object struct {
	dialect.Reader[*object]
	dialect.Forwarding
	env
	paths   []ingress.PathRule
	tls     []ingress.TLS
	hasTLS  func(host string) bool
	secrets map[string][]string // of tls, by host; see secretsFor

	rejected bool // the controller drops it, so only its guards count

	written        policy.List // the policies before they are joined
	publicPolicies policy.List // those of publicPaths
	satisfyAny     bool

	needsLogin bool // an authentication guard closes all paths but publicPaths
	guardsHost bool // in Compat, a guard closes the paths of other Ingresses too

	plainPaths, publicPaths string // lists of prefixes that need no https, and no login
	hostStatus              int    // of the redirects to https and www
	validatePaths           bool

	useRegex        bool
	target          *setting // rewrite-target
	forwardedPrefix *value
	vhost           *hostSetting

	redirect    *setting // temporal-redirect or permanent-redirect
	status      int
	relative    bool
	appRoot     *ingress.Redirect
	sslRedirect bool
	forceSSL    bool
	keepSlash   bool
	www         bool
	aliases     []string
	aliasesOf   string // the host that they stand for

	scheme, caSecret, sni string
	protocol              ingress.Protocol
	balance               *ingress.Balance
	verbatim              ingress.Verbatim
	buffer                bool
	defaults              []string // the names of the settings that nobody asked for
	maxBodySize           int64
	back                  []rewrite.Mapping
	cors                  []ingress.HeaderOp // the fallback of CORS

	verify, autoScheme bool // of the upstream
	connection         string
	ciphers            []uint16
	customHeaders      []ingress.HeaderOp
	fallback           *ingress.Backend // of default-backend
	errorPages         []ingress.ErrorPage
	mirrors            []ingress.Mirror

	canary                         *canary
	locationSnippet, serverSnippet *script
	assigned                       map[string]bool // the variables that they set
}

// A setting is an annotation whose value is a target.
type setting struct {
	value
	target
}

// A hostSetting is a Host for the upstream, with the variables of a path.
type hostSetting struct {
	text string
	at   rewrite.Origin
	code ingress.Code // for an invalid host
}

// A canary says which requests go to a second backend.
type canary struct {
	header, value, pattern string
	cookie                 string
	underscored            string // a second spelling of header, or ""
	legacy                 bool   // it has no affinity
	weight, total          int
}

// A script is a snippet after translation.
type script struct {
	origin    rewrite.Origin
	redirects []*redirectLine // in order; all precede the rules
	rules     []rewrite.Rule
	host      *hostSetting // of proxy_set_header Host

	text        string      // as written
	clauses     []clause    // in order; a snippet has either these or redirects
	blocks      []*block    // of a server-snippet
	policies    policy.List // of allow and deny
	contentType string      // of default_type

	request  []ingress.HeaderOp
	hidden   []ingress.HeaderOp // of proxy_hide_header
	response []ingress.HeaderOp

	closes bool // a directive cannot be applied, and closes the paths
	tests  bool // it has a rewrite directive, whose captures replace the path's
	moves  bool // some rules run before the route is chosen
	leaves bool // a rewrite sends some requests to another location
	breaks bool // a rewrite skips the rest of the location for some requests
	adds   bool // it has an add_header, so the server's are not inherited
}

// A matcher is the expression of a directive. The zero matcher matches all paths.
type matcher struct {
	expr    *regex.Expr
	matches func(path string) bool
	literal string // what every matching path begins with
	exact   bool   // literal is the only matching path
}

// A redirectLine is a directive that redirects. If it applies to several paths
// but not to all, a location takes the first of two forms that fits it.
type redirectLine struct {
	matcher
	at     rewrite.Origin
	to     *ingress.Redirect
	branch string            // the expression of a route that gets those paths
	onURL  *ingress.Redirect // a redirect that tests the URL itself
}

// redirectsAll reports whether s redirects every request.
func (s *script) redirectsAll() bool {
	return len(s.redirects) > 0 && s.redirects[len(s.redirects)-1].expr == nil
}

// redirectOf returns the first line of s that redirects path. s may be nil.
func (s *script) redirectOf(path string) *redirectLine {
	if s == nil {
		return nil
	}
	for _, line := range s.redirects {
		if line.expr == nil || line.matches(path) {
			return line
		}
	}
	return nil
}

// area returns the paths that m matches.
func (m matcher) area() area {
	if m.expr == nil {
		return everywhere
	}
	return searchArea(m.expr, false)
}

// ends reports whether the clauses of s answer every request.
func (s *script) ends() bool { return len(s.clauses) > 0 && s.clauses[len(s.clauses)-1].isFinal() }

// withholds reports whether a block or a fixed response keeps some requests from the
// Service. s may be nil.
func (s *script) withholds() bool {
	return s != nil && (s.blocks != nil || closeClauses(s.clauses) != nil)
}

// ignore keeps only what s closes or withholds. s may be nil.
func (s *script) ignore() {
	if s == nil {
		return
	}
	*s = script{origin: s.origin, text: s.text, closes: s.closes, policies: s.policies, clauses: closeClauses(s.clauses), blocks: s.blocks}
	for _, b := range s.blocks {
		b.clauses = closeClauses(b.clauses)
	}
}
