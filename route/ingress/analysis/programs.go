package analysis

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// This file compares two programs without routes.

// ComparePrograms decides whether a and b, with their hooks run in order, make the same of
// every URL that the default [rewrite.Input] accepts. It compares the final URL, its reverse
// mapping, and "the URL for routing", which BeforeLocation leaves. Either program may be nil.
//
// It finds one Difference for each What.
func ComparePrograms(a, b *rewrite.Program, opts *Options) Report[Difference] {
	p, hooks, reason := newProver(opts), rewrite.Hooks(), ""
	var found []Difference
	compare := func(scheme string, hooks []rewrite.Hook, reverse bool) {
		start := effects{scheme: scheme, name: asSent, port: asSent}
		x, y := chain(nil).then(a, hooks...), chain(nil).then(b, hooks...)
		for _, paths := range p.divide(cleanPaths, nil) {
			doubt := p.compareRewritings(paths, rewriting{chain: x, start: start}, rewriting{chain: y, start: start}, reverse)
			reason = cmp.Or(reason, doubt.reason)
			for _, r := range doubt.requests(Request{URL: rewrite.URL{Scheme: scheme, Host: "other.example", Path: "/"}}, slices.Concat(x, y)) {
				d := replayPrograms(a, b, r, !p.opts.URLsOnly)
				if d.What != "" && !slices.ContainsFunc(found, func(known Difference) bool { return known.What == d.What }) {
					found = append(found, d)
				}
			}
		}
	}
	for _, scheme := range []string{"http", "https"} {
		if !p.within(len(slices.Concat(chain(nil).then(a, hooks[:]...)...)), func() {
			compare(scheme, hooks[:], !p.opts.URLsOnly)
			compare(scheme, hooks[:1], false)
		}) {
			reason = tooComplex
			break
		}
	}
	if reason == tooComplex || reason != "" && found == nil {
		p.gaps = []Gap{{Reason: reason}}
	}
	return newReport(p, found)
}

func replayPrograms(a, b *rewrite.Program, r Request, reverse bool) Difference {
	x, y := observeProgram(a, r.URL, reverse), observeProgram(b, r.URL, reverse)
	d := Difference{Request: r, Status: [2]int{x.status, y.status}}
	d.What, d.Values = new(Options).difference(x, y)
	return d
}

func observeProgram(p *rewrite.Program, client rewrite.URL, reverse bool) outcome {
	if new(rewrite.Input).Clean(&client, nil) != nil {
		return outcome{status: 400}
	}
	var all rewrite.Result
	u, located := client, client
	for _, hook := range rewrite.Hooks() {
		result, err := p.Apply(hook, &u, nil)
		if err != nil {
			return outcome{status: 400}
		}
		if all = all.Then(result); hook == rewrite.BeforeLocation {
			located = u
		}
	}
	sent := describeSent(client, u, rewrite.NewInverse(client, u, all), reverse)
	return outcome{aspects: slices.Concat([]aspect{{"scheme", u.Scheme}}, sent, []aspect{{"the URL for routing", located.String()}})}
}
