package site

// This file notes what an entry says without the effect that its author expects.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/policy"
)

// effects adds those notes to a review.
type effects struct {
	*review
	firstWithLimit map[string]int // the index of an entry, by the description of a limit without a scope
}

func newEffects(v *review) *effects { return &effects{v, make(map[string]int)} }

// check adds the notes about r, whose entry has the given index.
func (f *effects) check(r *Route, index int) {
	e := r.Entry
	switch closedHere := e.Closed != "" && e.Closed != f.given[index].Closed; {
	case closedHere: // an error says why
	case e.Closed == ingress.CodeUnenforced && slices.ContainsFunc(e.Policies, isUnappliedGuard):
		f.noteGuards(e, index)
	case advice.FromManifest(e):
	case answersItself(e):
		f.checkAnswer(e, index)
	case e.Closed == "" && mayChangeRoute(e):
		f.checkExit(r, index)
	case r.always500():
		f.noteNoBackend(e, index)
	default:
		f.checkForwarding(e, index)
	}
}

// always500 reports whether each request that r would forward gets 500.
func (r *Route) always500() bool {
	return r.SharedStatus(func(int) bool { return false }) == statusInternalError
}

func mayChangeRoute(e *ingress.Entry) bool {
	return slices.ContainsFunc(e.Rules, func(r rewrite.Rule) bool { return r.Hook == rewrite.BeforeLocation })
}

const answersBeforePolicies = "the entry answers every client itself, before any policy applies: " +
	"let a backend answer if the policy should apply, and otherwise remove it"

// checkAnswer notes the settings of an entry that forwards nothing, if they concern only forwarding.
func (f *effects) checkAnswer(e *ingress.Entry, index int) {
	for _, s := range e.Settings() {
		switch {
		case s.Affects("https", false), s.Name == ingress.SettingErrorPages: // those replace a fixed response too
		case s.Name == ingress.SettingPolicy:
			f.noteNoEffect(index, "", answersBeforePolicies)
		default:
			f.noteNoEffect(index, "", fmt.Sprintf("the entry answers every request itself, so it has no use for its %s: remove that", s.Name))
		}
	}
}

// checkExit checks an open entry whose rules can give a request to another route. It needs no backend.
func (f *effects) checkExit(r *Route, index int) {
	if len(r.Entry.Policies) > 0 {
		f.noteNoEffect(index, "policies", "they do not apply to a request that a BeforeLocation rule leads to another route: give them to that route")
	}
	if !r.always500() {
		f.checkForwarding(r.Entry, index)
	}
}

func (f *effects) checkForwarding(e *ingress.Entry, index int) {
	f.checkLimits(e, index)
	f.checkAddresses(e, index)
	f.checkSecondaries(e, index)
}

// answersItself reports whether e has a redirect or a response for each of its requests.
func answersItself(e *ingress.Entry) bool {
	return e.Response != nil || e.Redirect != nil && e.Redirect.Pattern == ""
}

func isUnappliedGuard(p policy.Policy) bool { return p.Required() && !p.Applied() }

// noteGuards notes the guards of e that lack an enforcer.
func (f *effects) noteGuards(e *ingress.Entry, index int) {
	for i, p := range e.Policies {
		switch {
		case !isUnappliedGuard(p):
		case answersItself(e):
			f.note(index, ingress.Problem{Code: ingress.CodeUnenforced, Origin: policyOrigin(i), Detail: answersBeforePolicies})
		default:
			f.noteUnenforced(p, policyAt{index, i}, ingress.Problem{Code: ingress.CodeUnenforced, Status: statusInternalError}, "answers 500")
		}
	}
}

// noteUnenforced completes the note for a policy without an enforcer. outcome is what the path does.
func (f *effects) noteUnenforced(p policy.Policy, at policyAt, note ingress.Problem, outcome string) {
	if f.refused[at] {
		return
	}
	remedy := "apply it in the proxy, and then give it handled: true"
	switch p.Spec.(type) {
	case *policy.Access, *policy.HeaderBlock, *policy.RateLimit, *policy.ConnectionLimit:
		note.Remedy = ingress.Suggest(ingress.OptionGuard)
		remedy = note.Remedy.String()
	}
	note.Origin = policyOrigin(at.policy)
	note.Detail = fmt.Sprintf("nothing enforces the policy (%.128s), so the path %s: %s", p, outcome, remedy)
	f.note(at.entry, note)
}

// noteNoBackend notes why all requests that e would forward get 500.
func (f *effects) noteNoBackend(e *ingress.Entry, index int) {
	note := ingress.Problem{Code: ingress.CodeClosed, Status: statusInternalError}
	isGuardedStill := e.Closed == ingress.CodeUnenforced && e.Policies.Guarded() // although its guards have enforcers
	switch {
	case e.Redirect != nil && e.Closed == "": // checkRedirects looks for a request that its pattern misses
		return
	case isGuardedStill && mayChangeRoute(&f.given[index]):
		note.Code, note.Origin.Key = ingress.CodeUnenforced, "rules"
		note.Detail = "a BeforeLocation rule could lead requests past the guard, so the path answers 500: " +
			"use the hook AfterLocation, or guard the route that the rule leads to"
	case len(e.Backends) == 0 && (e.Closed == "" || isGuardedStill):
		note.Code, note.Detail = ingress.CodeNoBackend, "the path answers 500: give the entry an upstream, backends, a redirect or a response"
	case e.Closed != "":
		if e.Closed == ingress.CodeUnenforced {
			note.Code = e.Closed
		}
		note.Origin.Key = "closed"
		note.Detail = "the entry is marked as closed, so the path answers 500: to open it, remove closed, and invalid from its backends"
	case slices.ContainsFunc(e.Backends, namesService):
		return
	case !slices.ContainsFunc(e.Backends, func(b ingress.Backend) bool { return b.Invalid }): // Build has noted the weights
		return
	default:
		note.Origin.Key, note.Detail = "backends", "each backend is invalid or has weight 0, so the path answers 500: remove invalid from one that has a weight"
	}
	f.note(index, note)
}

func namesService(b ingress.Backend) bool { return b.Service.Name != "" }

// checkLimits notes the policies of an open entry that have no effect, or count for other entries too.
func (f *effects) checkLimits(e *ingress.Entry, index int) {
	for i, p := range e.Policies {
		if !p.Applied() {
			f.noteUnenforced(p, policyAt{index, i}, ingress.Problem{Code: ingress.CodeLimitUnenforced, Nature: ingress.NoEffect}, "is served without it")
		}
		if l := enforcers.LimitOf(p.Spec); l == nil || l.Scope != "" || l.PerRoute || p.Handled {
			continue
		}
		text := p.String()
		switch first, seen := f.firstWithLimit[text]; {
		case !seen:
			f.firstWithLimit[text] = index
		case first != index:
			f.note(index, ingress.Problem{
				Code: ingress.CodeSharedLimit, Origin: policyOrigin(i), Related: []ingress.Source{f.given[first].Source},
				Detail: f.name(first) + " has an equal limit, so the two share their counters: " +
					"give each per_route: true, or give both the same scope if that is intended",
			})
		}
	}
}

// checkAddresses notes the settings that have nothing to choose among. A Service has endpoints
// that the entry does not list.
func (f *effects) checkAddresses(e *ingress.Entry, index int) {
	const remedy = "list interchangeable servers in the addresses of one backend"
	retries := e.Retry != nil && e.Retry.Attempts != 1
	for _, b := range e.Backends {
		f.checkBalance(b.Balance, index)
		if len(b.Addresses) > 1 || namesService(b) || b.Invalid || b.Weight == 0 {
			continue
		}
		note := ingress.Problem{Code: ingress.CodeOneAddress, Nature: ingress.NoEffect}
		if retries {
			note.Origin.Key = "retry"
			note.Detail = fmt.Sprintf("the backend %.64q has only one address, so a retry asks that again unless it is down: %s", b.Upstream, remedy)
			f.note(index, note)
		}
		if b.Balance != nil && *b.Balance != (ingress.Balance{}) {
			note.Origin.Key = "balance"
			note.Detail = fmt.Sprintf("the backend %.64q has only one address, so there is nothing to balance: %s", b.Upstream, remedy)
			f.note(index, note)
		}
	}
}

// checkBalance notes a key that cannot tell requests apart. b may be nil.
func (f *effects) checkBalance(b *ingress.Balance, index int) {
	switch {
	case b == nil:
	case b.Key != "" && !strings.Contains(b.Key, "$"):
		f.noteNoEffect(index, "balance", fmt.Sprintf("the key %.64q is the same for all requests: write a variable such as $cookie_user", b.Key))
	case b.Key == "" && b.Subset > 1:
		f.noteNoEffect(index, "balance", "subset applies only to a key: write one such as $cookie_user")
	}
}

// checkSecondaries notes the mirrors and error pages that lack the key which says when to use them.
func (f *effects) checkSecondaries(e *ingress.Entry, index int) {
	for i, m := range e.Mirrors {
		if m.Percent == 0 {
			f.noteNoEffect(index, fmt.Sprintf("mirrors[%d]", i), "percent is missing or 0, so no request is copied: write up to 100")
		}
	}
	for i, page := range e.ErrorPages {
		if len(page.Status) == 0 && !page.NoEndpoints {
			f.noteNoEffect(index, fmt.Sprintf("error_pages[%d]", i), "status is missing, so no error is replaced: write a list such as [502, 504]")
		}
	}
}
