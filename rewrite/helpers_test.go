// The URLs, programs and loops that many tests and benchmarks share, and how they judge an Apply.

package rewrite_test

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// usual is an ordinary URL. withPath and withQuery return it with another path or query.
var usual = rewrite.URL{
	Scheme:   "http",
	Host:     "www.example.com",
	Path:     "/api/v1/users/12345/orders",
	RawQuery: "lang=en&user=bob&trace=0af7651916cd43dd",
}

func withPath(path string) rewrite.URL {
	u := usual
	u.Path = path
	return u
}

func withQuery(query string) rewrite.URL {
	u := usual
	u.RawQuery = query
	return u
}

var fiveActions = []rewrite.Action{
	rewrite.SetHost("backend.internal"),
	rewrite.TrimPathPrefix("/api"),
	rewrite.AddPathPrefix("/v2"),
	rewrite.RenameQuery("user", "uid"),
	rewrite.KeepQuery("uid"),
}

// The regular expression that is no prefix in disguise.
const unrecognised, unrecognisedTemplate = `^/api/v([0-9]+)/users/([0-9]+)/(.*)$`, "/u/$2/$3"

func actions(a ...rewrite.Action) []rewrite.Action { return a }

// numbered returns n actions.
func numbered(n int, action func(i string) rewrite.Action) []rewrite.Action {
	list := make([]rewrite.Action, n)
	for i := range list {
		list[i] = action(strconv.Itoa(i))
	}
	return list
}

func lastList(n int, action func(i string) rewrite.Action) []rewrite.Action {
	return numbered(n, func(i string) rewrite.Action { return rewrite.Last(action(i)) })
}

// rulesOf returns one rule for each action, at AfterLocation.
func rulesOf(actions ...rewrite.Action) []rewrite.Rule {
	list := make([]rewrite.Rule, len(actions))
	for i, a := range actions {
		list[i].Action = a
	}
	return list
}

// program compiles actions for AfterLocation. HostFromPathPrefix may set only backend.example.com.
func program(actions ...rewrite.Action) *rewrite.Program {
	return rewrite.MustCompile(rulesOf(actions...), &rewrite.Options{AllowedHosts: []string{"backend.example.com"}})
}

func applied(t testing.TB, p *rewrite.Program, u rewrite.URL) rewrite.URL {
	t.Helper()
	if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil {
		t.Fatal(err)
	}
	return u
}

// runReuse calls Apply in a loop, with a Scratch that it reuses.
func runReuse(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) {
		p, u, s := program(list...), new(rewrite.URL), new(rewrite.Scratch)
		return func(n int) {
			for range n {
				*u = in
				s.Reuse()
				p.Apply(rewrite.AfterLocation, u, s)
			}
		}
	}
}

// runDefault never calls Reuse.
func runDefault(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) { return applyWith(new(rewrite.Scratch), list, in) }
}

func runNil(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) { return applyWith(nil, list, in) }
}

func applyWith(s *rewrite.Scratch, list []rewrite.Action, in rewrite.URL) func(n int) {
	p, u := program(list...), new(rewrite.URL)
	return func(n int) {
		for range n {
			*u = in
			p.Apply(rewrite.AfterLocation, u, s)
		}
	}
}

// applying returns a function that applies the actions to u many times.
func applying(u rewrite.URL, list ...rewrite.Action) func() {
	loop := runReuse(list, u)()
	return func() { loop(1_000) }
}

// judge applies p to in with every kind of Scratch, and fails unless all
// agree, Explain's steps lead to the same end and the guarantees hold.
func judge(t testing.TB, p *rewrite.Program, h rewrite.Hook, in rewrite.URL) (rewrite.URL, rewrite.Result, error) {
	t.Helper()
	out := in
	result, err := p.Apply(h, &out, nil)
	if err := rewritetest.Check(p, h, in, out, result, err); err != nil {
		t.Errorf("%v\n%v", err, p)
	}
	if err := explained(p, h, in, out, result, err); err != nil {
		t.Errorf("%v\n%v", err, p)
	}
	if err := indexed(p, h, in, out, result, err); err != nil {
		t.Errorf("%v\n%v", err, p)
	}
	reused := new(rewrite.Scratch)
	for _, s := range []*rewrite.Scratch{new(rewrite.Scratch), reused, reused} {
		reused.Reuse()
		again := in
		result2, err2 := p.Apply(h, &again, s)
		if again != out || result2 != result || err2 != err {
			t.Errorf("without a Scratch %#v, %v, %v; with one %#v, %v, %v\n%v", out, result, err, again, result2, err2, p)
		}
		if err := rewritetest.Check(p, h, in, again, result2, err2); err != nil {
			t.Errorf("with a Scratch: %v\n%v", err, p)
		}
	}
	return out, result, err
}

// explained reports where Explain, which runs the rules one by one, leads to
// another end than Apply did. The last word is the steps': Explain returns the
// Result of an Apply of its own.
func explained(p *rewrite.Program, h rewrite.Hook, in, out rewrite.URL, result rewrite.Result, err error) error {
	steps, result2, err2 := p.Explain(h, in)
	if result2 != result || err2 != err {
		return fmt.Errorf("Apply returned %v, %v, Explain %v, %v for %#v", result, err, result2, err2, in)
	}
	at, refusal := in, error(nil)
	for i, step := range steps {
		if step.Before != at {
			return fmt.Errorf("step %d begins with %#v, the one before ended with %#v", i, step.Before, at)
		}
		at, refusal = step.After, step.Err
	}
	if refusal != nil {
		at = in
	}
	if at != out || refusal != err {
		return fmt.Errorf("of %#v\nApply made   %#v, %v\nthe steps to %#v, %v", in, out, err, at, refusal)
	}
	return nil
}

// indexed reports where ApplyIndex disagrees with Apply, or names another rule than Explain does.
func indexed(p *rewrite.Program, h rewrite.Hook, in, out rewrite.URL, result rewrite.Result, err error) error {
	want := -1
	steps, _, _ := p.Explain(h, in)
	for _, step := range steps {
		matched := step.Code == rewrite.StepChanged || step.Code == rewrite.StepUnchanged
		if matched && step.Action.Op() == rewrite.OpLast && err == nil {
			want = step.Rule
		}
	}
	for _, s := range []*rewrite.Scratch{nil, new(rewrite.Scratch)} {
		again := in
		result2, index, err2 := p.ApplyIndex(h, &again, s)
		if again != out || result2 != result || err2 != err || index != want {
			return fmt.Errorf("ApplyIndex makes %#v, %v, %d, %v of %#v, want %#v, %v, %d, %v", again, result2, index, err2, in, out, result, want, err)
		}
	}
	return nil
}

// errorNames are the names under which test data knows the run-time errors.
var errorNames = map[error]string{
	rewrite.ErrTarget:     "ErrTarget",
	rewrite.ErrDotSegment: "ErrDotSegment",
	rewrite.ErrPath:       "ErrPath",
	rewrite.ErrHost:       "ErrHost",
	rewrite.ErrQuery:      "ErrQuery",
	rewrite.ErrTooLong:    "ErrTooLong",
	rewrite.ErrBudget:     "ErrBudget",
}

// makeAction makes the action that has the op and the arguments. It does
// not know the op 0, nor a wrong number of arguments.
func makeAction(op rewrite.Op, args ...string) (rewrite.Action, error) {
	lists := map[rewrite.Op]func(...string) rewrite.Action{
		rewrite.OpTrimPathPrefix:    rewrite.TrimPathPrefix,
		rewrite.OpTrimPathText:      rewrite.TrimPathText,
		rewrite.OpDeleteQuery:       rewrite.DeleteQuery,
		rewrite.OpDeleteQueryPrefix: rewrite.DeleteQueryPrefix,
		rewrite.OpKeepQuery:         rewrite.KeepQuery,
	}
	pairs := map[rewrite.Op]func(_, _ string) rewrite.Action{
		rewrite.OpReplaceHostSuffix:   rewrite.ReplaceHostSuffix,
		rewrite.OpReplacePathPrefix:   rewrite.ReplacePathPrefix,
		rewrite.OpReplacePathText:     rewrite.ReplacePathText,
		rewrite.OpRewritePath:         rewrite.RewritePath,
		rewrite.OpReplacePathRegex:    rewrite.ReplacePathRegex,
		rewrite.OpRewritePathTemplate: rewrite.RewritePathTemplate,
		rewrite.OpRewriteURL:          rewrite.RewriteURL,
		rewrite.OpDefaultQuery:        rewrite.DefaultQuery,
		rewrite.OpAddQuery:            rewrite.AddQuery,
		rewrite.OpSetQuery:            rewrite.SetQuery,
		rewrite.OpRenameQuery:         rewrite.RenameQuery,
	}
	singles := map[rewrite.Op]func(string) rewrite.Action{
		rewrite.OpSetHost:       rewrite.SetHost,
		rewrite.OpSetHostname:   rewrite.SetHostname,
		rewrite.OpSetPort:       rewrite.SetPort,
		rewrite.OpSetPath:       rewrite.SetPath,
		rewrite.OpAddPathPrefix: rewrite.AddPathPrefix,
		rewrite.OpSetScheme:     rewrite.SetScheme,
		rewrite.OpStripPathSegments: func(s string) rewrite.Action {
			n, _ := strconv.Atoi(s) // no number: 0, which does not compile
			return rewrite.StripPathSegments(n)
		},
	}
	none := map[rewrite.Op]func() rewrite.Action{
		rewrite.OpHostFromPathPrefix: rewrite.HostFromPathPrefix,
		rewrite.OpLowerPath:          rewrite.LowerPath,
		rewrite.OpDropQuery:          rewrite.DropQuery,
	}
	switch {
	case lists[op] != nil:
		return lists[op](args...), nil
	case pairs[op] != nil && len(args) == 2:
		return pairs[op](args[0], args[1]), nil
	case singles[op] != nil && len(args) == 1:
		return singles[op](args[0]), nil
	case none[op] != nil && len(args) == 0:
		return none[op](), nil
	}
	return rewrite.Action{}, errors.New("no such action")
}

// simpleOps are all kinds of action except Last.
var simpleOps = everyop.Simple()
