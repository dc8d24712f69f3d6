package rewrite_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// runLowered applies steps with package regexp. It gives up at those that need more than the path.
func runLowered(steps []inspect.Step, path string) (string, bool) {
	for _, s := range steps {
		isConditional := s.URL.Host != nil || s.URL.Pairs != nil
		if op := rewrite.Op(s.Op); op == rewrite.OpHostFromPathPrefix || isConditional || op == rewrite.OpLowerPath || op == rewrite.OpReplaceHostSuffix && s.Last || string(escape.AppendNormal(nil, path, false)) != path {
			return "", false
		}
		matched := s.Paths == nil
		for _, sub := range s.Paths {
			re, template := regexp.MustCompile(sub.Expr), ""
			for _, p := range sub.Template {
				template += strings.ReplaceAll(p.Text, "$", "$$")
				if p.Group > 0 {
					template += "${" + strconv.Itoa(p.Group) + "}"
				}
			}
			matched = re.MatchString(path)
			if !matched {
				continue
			}
			if !slices.ContainsFunc(sub.Outlines, func(outline string) bool { return fitsOutline("", path, outline) }) {
				return "outside " + strings.Join(sub.Outlines, " and "), true
			}
			fitsCaseless := func(outline string) bool { return fitsOutline("(?i)", path, outline) }
			if sub.Caseless != nil && !slices.ContainsFunc(sub.Caseless, fitsCaseless) {
				return "outside " + strings.Join(sub.Caseless, " and "), true
			}
			if sub.All {
				path = supplied(re.ReplaceAllString(path, template))
			} else {
				path = supplied(string(re.ExpandString(nil, template, path, re.FindStringSubmatchIndex(path))))
			}
			break
		}
		if matched && s.Last {
			break
		}
	}
	return path, true
}

func fitsOutline(flags, path, outline string) bool {
	expr := strings.NewReplacer(inspect.AnySegment, "[^/]+", inspect.AnyRest, ".*").Replace(regexp.QuoteMeta(outline))
	return regexp.MustCompile(flags + "^" + expr + "$").Match(escape.AppendNormal(nil, path, true))
}

func TestLoweredStepsAgreeWithApply(t *testing.T) {
	r, changed := rand.New(rand.NewPCG(1, 2)), 0
	for range 3000 {
		rules := rewritetest.Rules(r, 1+r.IntN(4))
		for i := range rules {
			rules[i].Hook = rewrite.AfterLocation
		}
		p := rewrite.MustCompile(rules, &rewrite.Options{AllowAnyHost: true})
		for range 8 {
			u := rewritetest.CleanURLFor(r, rules)
			in := u.Path
			got, ok := runLowered(inrewrite.Steps(p, rewrite.AfterLocation), in)
			if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil || !ok || in == "*" {
				continue
			}
			got, _ = finished(in, got)
			if got != u.Path {
				t.Fatalf("%v makes %q of %q, but its steps make %q", rules, u.Path, in, got)
			}
			if got != in {
				changed++
			}
		}
	}
	if changed < 3000 {
		t.Errorf("only %d paths were rewritten", changed)
	}
}
