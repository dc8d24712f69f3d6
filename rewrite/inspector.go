package rewrite

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/automata"
)

// An inspector lets other packages of this module reach private state of this one. They call its methods
// through internal/inspect/inrewrite, which says what each is for.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

// Steps returns the compiled rules of a hook, in the form in which other packages analyse them.
func (inspector) Steps(p *Program, h Hook) []inspect.Step {
	if p == nil {
		return nil
	}
	return p.hooks[h.index()].translate()
}

// Matched is Explain without the rules that did not match or were not reached.
func (inspector) Matched(p *Program, h Hook, u URL) []Step {
	steps, _, _ := p.explain(h, u, true)
	return slices.DeleteFunc(steps, func(s Step) bool { return s.Code == StepNoMatch || s.Code == StepSkipped })
}

// SpellsDots reports whether any hook may write a hidden dot-segment from the text of a rule.
func (inspector) SpellsDots(p *Program) bool {
	return p != nil && slices.ContainsFunc(p.hooks[:], func(hook hookProgram) bool { return hook.spellsDots })
}

// Touches returns the components of a URL that an action can change.
func (inspector) Touches(op Op) Changes { return opInfo[op].touches }

// Scope returns the rules that may match more or less than their author meant.
func (inspector) Scope(p *Program) inspect.Scope { return p.scope() }

// WithFollower gives v a way to ask the gateway where a mapped Location would lead.
func (inspector) WithFollower(v Inverse, f follower) Inverse {
	v.follower = f
	return v
}

// WithExchange stores in v what package rewritehttp knows about the request, and Exchange reads it back.
func (inspector) WithExchange(v Inverse, x inspect.Exchange) Inverse {
	v.exchange = x
	return v
}

func (inspector) Exchange(v Inverse) inspect.Exchange { return v.exchange }

// KeepingPaths is for a handler that writes the client's full paths itself (rewritehttp.Public). It makes v map
// only schemes and hosts, by claiming that the path rewrite is known (v.derived) and has changed nothing.
// asked is the client's URL, with which v avoids turning a redirect to https into a loop.
func (inspector) KeepingPaths(v Inverse, asked URL) Inverse {
	v.client.prefix, v.upstream.prefix, v.history, v.derived, v.cookiePaths = "", "", nil, true, nil
	v.path, v.query = asked.Path, asked.RawQuery
	return v
}

func (inspector) EditURLs(header, value string, edit func(url, relations string) string) string {
	switch header {
	case "Refresh":
		return editRefresh(value, edit)
	case "Link":
		return editLinks(value, edit)
	}
	return edit(value, "")
}

// MapURL is Location with the Outcome.
func (inspector) MapURL(v Inverse, url string) (string, inspect.Outcome) {
	if hasControl(url) {
		return "", inspect.Derived
	}
	to, ok := v.mapReference(url)
	mapped := url
	if ok && !to.equal(url) {
		mapped = to.join("", "")
	}
	isExplicit := false
	if ok && v.mappings != nil {
		v.mappings = nil
		derived, isDerived := v.mapReference(url)
		isExplicit = !isDerived || !derived.equal(mapped)
	}
	return mapped, v.outcome(ok, isExplicit)
}

// MapCookie is SetCookie with the Outcome for the Path.
func (inspector) MapCookie(v Inverse, value string) (string, inspect.Outcome) {
	at, domain := cookieAttributes(value)
	to, ok := v.cookiePath(at.of(value))
	mapped, _ := v.editCookie(value, at, domain, to, ok)
	isExplicit := false
	if ok && v.mappings != nil {
		v.mappings = nil
		derived, isDerived := v.cookiePath(at.of(value))
		isExplicit = !isDerived || !derived.equal(to[0]+to[1])
	}
	return mapped, v.outcome(ok, isExplicit)
}

func (inspector) CookieOf(value string) inspect.Cookie {
	path, domain := cookieAttributes(value)
	pair, _, _ := strings.Cut(value, ";")
	name, _, _ := strings.Cut(pair, "=")
	return inspect.Cookie{Name: name, Path: path.of(value), Domain: strings.ToLower(strings.TrimPrefix(domain.of(value), "."))}
}

// ForManyValues makes v replay the rules at most once, and undo them once for each Path of a cookie.
func (inspector) ForManyValues(v Inverse) Inverse {
	if v.needsReplay() {
		original := v
		v.replayed = sync.OnceValue(original.historyForOtherPaths)
	}
	if v.needsReplay() || v.history != nil {
		v.cookiePaths = map[string]cookiePathResult{}
	}
	return v
}

func (v *Inverse) outcome(isMapped, isExplicit bool) inspect.Outcome {
	switch {
	case isExplicit:
		return inspect.Explicit
	case isMapped:
		return inspect.Derived
	case !v.derived || v.history.isOpaque():
		return inspect.Blocked
	}
	return inspect.Unmapped
}

func (inspector) ShowsUpstream(v Inverse, url string) bool { return v.showsUpstream(url) }

func (inspector) WasSent(v Inverse, path string) bool {
	return splitText{path}.equalInAnySpelling(v.sentPath)
}

// WithFinalHost makes v map the paths of URLs that have been given host, and keep that host. For
// that, host becomes both an alias of the upstream and the client's host. The schemes are set so that a URL
// becomes https for an https client, and otherwise keeps its own; see mapScheme.
func (inspector) WithFinalHost(v Inverse, host string) Inverse {
	v.aliases = append(slices.Clip(v.aliases), host)
	v.client.host, v.upstream.scheme = host, ""
	if v.client.scheme != "https" {
		v.client.scheme = ""
	}
	return v
}

func (inspector) NewInverse(client, backend URL, legs []leg, aliases []string) Inverse {
	return newInverseOfLegs(client, backend, legs, aliases)
}

// ForPrefix drops the page rules of v, unless they are for the whole tree below root. It also keeps root from passing
// a renamed prefix, and drops the check for arrival, since a rule for the front page says nothing about other pages.
func (inspector) ForPrefix(v Inverse, root string) Inverse {
	if !v.history.hasPageRules() || !v.history.mapsTree(root) {
		v.history = nil
	}
	v.result, v.program = Result{}, nil
	return v
}

func (inspector) Omits(v Inverse, kind MappingKind) bool { return v.omits(kind) }

// Limits returns the limits that Compile would derive from opts, and the errors in opts.
func (inspector) Limits(opts *Options) (inspect.Limits, RuleErrors) {
	p := newPreparer(opts)
	return inspect.Limits{
		Pricer:       p.pricer,
		Budget:       automata.NewBudget(p.pricer.Limits, p.opts.maxRegexps()),
		MaxLength:    p.opts.maxLength(),
		AllowedHosts: p.allowedHosts,
	}, p.errs
}

// LintPatterns is Program.Lint for the patterns of a list of redirects.
func (inspector) LintPatterns(patterns inspect.Patterns) RuleErrors {
	return lintPatterns(patterns)
}
