package convert

// Ingresses without a class. If nothing names their controller they are read as HAProxy's, whose
// redirect to port 8443 would lead the visitors of any other to a dead port.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
)

const settleGuess = "set spec.ingressClassName or, if the files name no other controller, pass yours as in -class nginx=nginx"

// guessedPorts returns the Ingresses whose redirect to https has the default port of a guessed controller.
func guessedPorts(source *engine.Config) map[ingress.Source]bool {
	guessed, found := make(map[ingress.Source]bool), make(map[ingress.Source]bool)
	for _, g := range source.Guesses() {
		if g.Dialect != "haproxy" || g.Settled || engine.NamesOnly(source.Set.Cluster().Classes, g.Dialect) {
			continue
		}
		for _, object := range g.Ingresses {
			guessed[object] = true
		}
		for _, p := range source.InCompat().Problems {
			if p.Code == haproxy.CodePort && guessed[p.Source.Object()] {
				found[p.Source.Object()] = true
			}
		}
	}
	return found
}

// omitGuessedPort lets such a redirect lead to the usual port of https.
func (c *conversion) omitGuessedPort(e *ingress.Entry) {
	if e.Redirect == nil || e.When.Scheme != "http" || !c.guessedPorts[e.Source.Object()] {
		return
	}
	e.Redirect = new(*e.Redirect)
	e.Redirect.Rules = slices.Clone(e.Redirect.Rules)
	for i, r := range e.Redirect.Rules {
		if r.Action.Op() == rewrite.OpSetPort {
			e.Redirect.Rules[i].Action = rewrite.SetPort("")
		}
	}
}

// doubtGuessedPorts keeps those Ingresses from being proved.
func (c *conversion) doubtGuessedPorts(d *diff.Diff) {
	isCertain := func(s *engine.Site) bool { return !c.guessedPorts[s.Entry.Source.Object()] }
	if sites := slices.DeleteFunc(slices.Clone(d.A.Sites), isCertain); len(sites) > 0 {
		const reason = "it has no class, so its redirect to https is a guess: that of haproxy, without its unusual port; "
		d.Gaps = append(d.Gaps, diff.Gap{Sites: sites, Reason: reason + settleGuess})
	}
}

func (r *Result) remarkGuesses() {
	for _, g := range r.source.Guesses() {
		if !g.Settled {
			r.remark(fmt.Sprintf("there is no class on %v, so the dialect %s is a guess: %s", g, g.Dialect, settleGuess))
		}
	}
}
