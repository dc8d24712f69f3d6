package rewrite_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// runTranslated applies steps with package regexp. It gives up at those that need more than the path,
// and at those that say that they have no translation.
func runTranslated(steps []inspect.Step, path string) (string, bool) {
	for _, s := range steps {
		isConditional := s.URL.Host != nil || s.URL.Pairs != nil
		op := rewrite.Op(s.Op)
		needsMoreThanPaths := op == rewrite.OpHostFromPathPrefix || op == rewrite.OpLowerPath || op == rewrite.OpReplaceHostSuffix && s.Last
		isNormal := string(escape.AppendNormal(nil, path, false)) == path
		if isConditional || needsMoreThanPaths || !isNormal || s.Op == inspect.OpUnknown {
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

func TestTranslatedStepsAgreeWithApply(t *testing.T) {
	r, changed := testseed.Rand(t, 1, 2), 0
	for range 3000 {
		rules := rewritetest.Rules(r, 1+r.IntN(4))
		for i := range rules {
			rules[i].Hook = rewrite.AfterLocation
		}
		p := rewrite.MustCompile(rules, &rewrite.Options{AllowAnyHost: true})
		for range 8 {
			u := testurl.For(r, rules)
			in := u.Path
			got, ok := runTranslated(inrewrite.Steps(p, rewrite.AfterLocation), in)
			if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil || !ok || in == "*" {
				continue
			}
			got = withoutNewSlashes(in, got)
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

// A proof that trusted too small an effect would overlook that only one side refuses a request.
func TestDotEffectsAreUpperBounds(t *testing.T) {
	list := slices.Clone(smallWorldActions)
	list = append(list, rewrite.ReplacePathText("/a/", "/b/"), rewrite.ReplacePathText("/.", "/a"), rewrite.TrimPathText("/a/"))
	list = append(list, rewrite.AddPathPrefix("/..;"), rewrite.ReplacePathText("/a", "/.;"), rewrite.ReplacePathText("/a", "/.;/"))
	list = append(list, rewrite.ReplacePathText("/a", "/a%2F"), rewrite.TrimPathPrefix("/a%2F."), rewrite.RewritePathTemplate("/{x}a", "/{x}"))
	for _, to := range []string{"/$1/$2", "/$2/$1", "$1$2", "/a$1", "/.$2", "/$1;", "/$1.$2", "/$1/$1", "/$2/a/$1.a", "/$0", "/a/$2$0", "", "a", ".", ".a", "/", "a/", "/..;", "/..;/$2", "/.;$1/$2", "$1.;", "/$1%2F", "/a%2F$2", "/$1", "/$1F"} {
		for _, expr := range []string{`^/(.)(.*)`, `^/([^/]*)/(.*)`, `^(/[^/]*)(/.*)?$`, `^/(a*)(.*)`, `^/(.*/(.*))`, `/(\.*)a*/?(.*)`, `(?:/(.))+(a)`, `(\.+);()`, `(a)(.*)$`, `^/(.*)(a)`, `^/(.*)2(.*)`, `^/(.+?)(.*?)`} {
			list = append(list, rewrite.ReplacePathRegex(expr, to))
			if to != "." {
				list = append(list, rewrite.RewritePath(expr, to))
			}
		}
		to = strings.NewReplacer("$1", "{x}", "$2", "{y}", "$0", "").Replace(to)
		if to != "." {
			list = append(list, rewrite.RewritePathTemplate("/{x}/{y...}", supplied(to)))
		}
	}
	for _, expr := range []string{`^/a($|/)(.*)`, `^/a(/+|$)(.*)`, `^/(a/)?(.*)`, `^/(a)?(.*)`, `^(/)(..)+`, `^($|/)(..){2}`} {
		list = append(list, rewrite.RewritePath(expr, "/$2"))
	}
	paths := texts.UpTo("/", []string{"/", ".", "a", ";", "%2F"}, 5)
	seen := map[inspect.DotEffect]int{}
	for _, action := range list {
		p := rewrite.MustCompile(rulesOf(action), &rewrite.Options{AllowAnyHost: true})
		translated := inrewrite.Steps(p, rewrite.AfterLocation)[0]
		effect := translated.Dots
		seen[effect]++
		if effect >= inspect.AddsDots {
			continue
		}
		for _, path := range paths {
			steps, _, err := p.Explain(rewrite.AfterLocation, rewrite.URL{Path: path})
			before, result := escape.CountDots(path).Hidden, escape.CountDots(steps[0].After.Path)
			after := result.Hidden
			hasAdded := after.Exceeds(before) && !translated.WritesDots || err == rewrite.ErrDotSegment && !result.Plain.Any()
			if hasAdded || effect == inspect.KeepsDots && after != before {
				t.Fatalf("%v has the effect %d, but makes %s of %s", action, effect, steps[0].After.Path, path)
			}
		}
	}
	if seen[inspect.KeepsDots] < 10 || seen[inspect.MovesDots] < 20 {
		t.Errorf("too few actions have a small effect: %v", seen)
	}
}
