// Package everyop lets tests range over all kinds of action, so that a new one cannot be half added.
package everyop

import (
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// All returns every Op but the zero one, in ascending order.
func All() (ops []rewrite.Op) {
	for op := rewrite.Op(1); !strings.HasPrefix(op.String(), "Op("); op++ {
		ops = append(ops, op)
	}
	return ops
}

// Simple is All without OpLast.
func Simple() []rewrite.Op {
	return slices.DeleteFunc(All(), func(op rewrite.Op) bool { return op == rewrite.OpLast })
}

// URL is changed by each of the samples. No generator comes upon its words by chance.
var URL = rewrite.URL{Scheme: "http", Host: "www.walrus.example", Path: "/walrus/Tusk.ivory", RawQuery: "walrus=1&tusk=2"}

// Options let each of the samples compile.
var Options = &rewrite.Options{AllowAnyHost: true}

var samples = []rewrite.Action{
	rewrite.SetScheme("https"),
	rewrite.SetHost("seal.example:81"),
	rewrite.SetHostname("seal.example"),
	rewrite.SetPort("81"),
	rewrite.ReplaceHostSuffix("walrus.example", "seal.example"),
	rewrite.HostFromPathPrefix(),
	rewrite.SetPath("/seal"),
	rewrite.AddPathPrefix("/seal"),
	rewrite.TrimPathPrefix("/walrus"),
	rewrite.StripPathSegments(1),
	rewrite.ReplacePathPrefix("/walrus", "/seal"),
	rewrite.TrimPathText("/walr"),
	rewrite.ReplacePathText("/walr", "/seal"),
	rewrite.LowerPath(),
	rewrite.RewritePath("^/walrus/(.+)ivory$", "/seal/$1/fur"),
	rewrite.ReplacePathRegex("/walrus/", "/seal/"),
	rewrite.RewritePathTemplate("/walrus/{X}", "/{X}/seal"),
	rewrite.RewriteURL("/walrus/{X}?tusk={Y}", "/seal/{X}/{Y}"),
	rewrite.AddQuery("seal", "1"),
	rewrite.SetQuery("walrus", "2"),
	rewrite.DefaultQuery("seal", "1"),
	rewrite.RenameQuery("walrus", "seal"),
	rewrite.DeleteQuery("walrus"),
	rewrite.DeleteQueryPrefix("walr"),
	rewrite.KeepQuery("walrus"),
	rewrite.DropQuery(),
}

// Run calls test in a subtest for each of [Simple], with a sample of that kind.
func Run(t *testing.T, test func(t *testing.T, sample rewrite.Action)) {
	for _, op := range Simple() {
		t.Run(op.String(), func(t *testing.T) {
			i := slices.IndexFunc(samples, func(a rewrite.Action) bool { return a.Op() == op })
			if i < 0 || Apply(URL, samples[i]) == URL {
				t.Fatalf("add a sample of %v that changes %v to internal/test/everyop", op, URL)
			}
			test(t, samples[i])
		})
	}
}

// Compile compiles actions for the hook AfterLocation.
func Compile(actions ...rewrite.Action) (*rewrite.Program, error) {
	rules := make([]rewrite.Rule, len(actions))
	for i, a := range actions {
		rules[i].Action = a
	}
	return rewrite.Compile(rules, Options)
}

// Apply returns what the actions make of u. That is u itself if they are invalid or refuse it.
func Apply(u rewrite.URL, actions ...rewrite.Action) rewrite.URL {
	p, _ := Compile(actions...)
	_, _ = p.Apply(rewrite.AfterLocation, &u, nil)
	return u
}
