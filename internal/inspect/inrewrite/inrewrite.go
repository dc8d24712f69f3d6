// Package inrewrite lets other packages of this module reach private state of package rewrite, without
// adding to its public API. Each function calls a method in rewrite/inspector.go; package inspect says why.
//
// The functions from WithExchange to Omits serve package rewritehttp, which maps a response at several places.
package inrewrite

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

var inspector = inspect.Find[interface {
	Steps(*rewrite.Program, rewrite.Hook) []inspect.Step
	Matched(*rewrite.Program, rewrite.Hook, rewrite.URL) []rewrite.Step
	SpellsDots(*rewrite.Program) bool
	Touches(rewrite.Op) rewrite.Changes
	Scope(*rewrite.Program) inspect.Scope
	WithFollower(rewrite.Inverse, inspect.Follower[rewrite.URL]) rewrite.Inverse
	WithExchange(rewrite.Inverse, inspect.Exchange) rewrite.Inverse
	Exchange(rewrite.Inverse) inspect.Exchange
	KeepingPaths(rewrite.Inverse, rewrite.URL) rewrite.Inverse
	EditURLs(header, value string, edit func(url, relations string) string) string
	WithFinalHost(rewrite.Inverse, string) rewrite.Inverse
	NewInverse(client, backend rewrite.URL, legs []Leg, aliases []string) rewrite.Inverse
	ForPrefix(rewrite.Inverse, string) rewrite.Inverse
	MapURL(rewrite.Inverse, string) (string, inspect.Outcome)
	MapCookie(rewrite.Inverse, string) (string, inspect.Outcome)
	CookieOf(string) inspect.Cookie
	ForManyValues(rewrite.Inverse) rewrite.Inverse
	ShowsUpstream(rewrite.Inverse, string) bool
	WasSent(rewrite.Inverse, string) bool
	Omits(rewrite.Inverse, rewrite.MappingKind) bool
	Limits(*rewrite.Options) (inspect.Limits, rewrite.RuleErrors)
	LintPatterns(inspect.Patterns) rewrite.RuleErrors
}]()

// Steps returns the rules of a hook as they were compiled, for proving that two programs are equivalent. p may
// be nil. A second reading of the source rules could differ from what the program really runs.
func Steps(p *rewrite.Program, h rewrite.Hook) []inspect.Step { return inspector.Steps(p, h) }

// Matched traces one request as Program.Explain does, but leaves out the rules that do not match or are not
// reached. (Its rewrite.Step is unrelated to inspect.Step.) Explain tries every rule, whereas Matched uses the index
// that a Program builds over a list of rules. So tracing one request for each rule takes linear time.
func Matched(p *rewrite.Program, h rewrite.Hook, u rewrite.URL) []rewrite.Step {
	return inspector.Matched(p, h, u)
}

// SpellsDots reports whether a rule of p has a hidden dot-segment, such as "..%2F", in the text that it writes.
// p may be nil.
func SpellsDots(p *rewrite.Program) bool { return inspector.SpellsDots(p) }

// LeavesPath reports whether an action neither changes the path nor ends the hook. It asks package rewrite,
// because a list of such actions elsewhere would go out of date.
func LeavesPath(a rewrite.Action) bool {
	touches := inspector.Touches(a.Op()) // none for Last and the zero Action
	return touches != 0 && touches&rewrite.PathChanged == 0
}

// Scope returns the rules that may match more or less than was meant. p may be nil. They are kept apart
// from the findings of Program.Lint, because callers show those as warnings, and these only as notes.
func Scope(p *rewrite.Program) inspect.Scope { return inspector.Scope(p) }

// WithFollower returns v with a Follower, which tells v where a mapped Location would lead the client. The public
// way to ask, Inverse.WithRouter, will not do for the gateway: a Router cannot say what the backend would be sent,
// and would cost an allocation for each response.
func WithFollower(v rewrite.Inverse, f inspect.Follower[rewrite.URL]) rewrite.Inverse {
	return inspector.WithFollower(v, f)
}

// WithExchange returns v with further facts about its request. They have to travel in v, because the public
// functions that map a header get nothing but an Inverse from their caller.
func WithExchange(v rewrite.Inverse, x inspect.Exchange) rewrite.Inverse {
	return inspector.WithExchange(v, x)
}

// Exchange returns what WithExchange has put into v.
func Exchange(v rewrite.Inverse) inspect.Exchange { return inspector.Exchange(v) }

// KeepingPaths returns a variant of v for header values that have the client's paths already, so that
// http://web/shop/login becomes http://shop.example/shop/login. Unlike Inverse.Without, it still maps schemes
// and hosts, even after a rule that cannot be undone. asked is the URL that the client has sent.
func KeepingPaths(v rewrite.Inverse, asked rewrite.URL) rewrite.Inverse {
	return inspector.KeepingPaths(v, asked)
}

// EditURLs passes each URL in the value of a header through edit, which returns "" to remove it. Only Refresh and
// Link are more than one URL, and only a link has relations, as in "prev first". The result is "" if nothing is left.
func EditURLs(header, value string, edit func(url, relations string) string) string {
	return inspector.EditURLs(header, value, edit)
}

// WithFinalHost returns a variant of v for URLs that had no host and have been given host. It maps their paths,
// keeps their host, and never turns https into http.
func WithFinalHost(v rewrite.Inverse, host string) rewrite.Inverse {
	return inspector.WithFinalHost(v, host)
}

// A Leg is one of the rewrites that a request has passed.
type Leg = inspect.Leg[rewrite.URL, rewrite.Result]

// NewInverse is rewrite.NewInverse for several rewrites whose inputs are known. Joining their Results would lose
// a base path that a proxy has added between two of them.
func NewInverse(client, backend rewrite.URL, legs []Leg, aliases ...string) rewrite.Inverse {
	return inspector.NewInverse(client, backend, legs, aliases)
}

// ForPrefix returns the variant of v that maps root, the path of an application's root, as it holds for all pages.
func ForPrefix(v rewrite.Inverse, root string) rewrite.Inverse { return inspector.ForPrefix(v, root) }

// MapURL is v.Location, and says how the result came about.
func MapURL(v rewrite.Inverse, url string) (string, inspect.Outcome) { return inspector.MapURL(v, url) }

// MapCookie is v.SetCookie, and says how the cookie's Path came about.
func MapCookie(v rewrite.Inverse, value string) (string, inspect.Outcome) {
	return inspector.MapCookie(v, value)
}

// CookieOf reads a value of Set-Cookie as Inverse.SetCookie does. Unlike http.ParseSetCookie, it accepts any value.
func CookieOf(value string) inspect.Cookie { return inspector.CookieOf(value) }

// ForManyValues returns a variant of v that saves work if it maps several values. It may allocate, and is
// not safe for concurrent use.
func ForManyValues(v rewrite.Inverse) rewrite.Inverse { return inspector.ForManyValues(v) }

// ShowsUpstream reports whether a URL has an address of the upstream of v that is not meant for clients.
func ShowsUpstream(v rewrite.Inverse, url string) bool { return inspector.ShowsUpstream(v, url) }

// WasSent reports whether an escaped path is the one that the upstream of v was asked for, in any spelling.
func WasSent(v rewrite.Inverse, path string) bool { return inspector.WasSent(v, path) }

// Omits reports whether Inverse.Without was called for a kind.
func Omits(v rewrite.Inverse, kind rewrite.MappingKind) bool { return inspector.Omits(v, kind) }

// Limits returns the limits that Compile would derive from opts, and the errors in opts. opts may be nil.
func Limits(opts *rewrite.Options) (inspect.Limits, rewrite.RuleErrors) {
	return inspector.Limits(opts)
}

// LintPatterns is Program.Lint for the patterns of a list of redirects, whose rules can have conditions. A
// Program for each set of conditions would have to repeat the unconditional rules, which takes quadratic time.
func LintPatterns(patterns inspect.Patterns) rewrite.RuleErrors {
	return inspector.LintPatterns(patterns)
}
