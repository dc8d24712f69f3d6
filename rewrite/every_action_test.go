package rewrite_test

// What has to hold for each kind of action, so that a new one cannot be half added.

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/rewrite"
)

func mustCompile(t *testing.T, list ...rewrite.Action) *rewrite.Program {
	t.Helper()
	p, err := everyop.Compile(list...)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// withArg returns a with another argument number i, or the zero Action if that has the wrong type.
func withArg(a rewrite.Action, i int, arg string) rewrite.Action {
	args := a.Args()
	args[i] = arg
	changed, _ := rewrite.NewAction(a.Op().String(), args...)
	return changed
}

func hasRegex(a rewrite.Action) bool {
	return a.Op() == rewrite.OpRewritePath || a.Op() == rewrite.OpReplacePathRegex
}

func TestEveryActionIsFuzzed(t *testing.T) {
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		if made, _ := makeAction(a.Op(), a.Args()...); !made.Equal(a) {
			t.Error("add its constructor to makeAction")
		}
		_, ofConstructor := makeAction(a.Op(), "a", "b", "c")
		_, ofName := rewrite.NewAction(a.Op().String(), "a", "b", "c")
		if (ofConstructor == nil) != (ofName == nil) {
			t.Error("its constructor and opInfo disagree on whether it takes a list")
		}
	})
}

func TestEveryInstructionHasAName(t *testing.T) {
	nameless := regexp.MustCompile(`(?m)^. +\d+  [^a-z]`)
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		if listing := mustCompile(t, a).String(); nameless.MatchString(listing) {
			t.Errorf("add its opcode to codeNames:\n%s", listing)
		}
	})
}

func TestEveryActionIsTranslated(t *testing.T) {
	knownToAnalysis := []rewrite.Op{
		0, rewrite.OpSetScheme, rewrite.OpSetHost, rewrite.OpSetHostname, rewrite.OpSetPort, rewrite.OpReplaceHostSuffix,
		rewrite.OpHostFromPathPrefix, rewrite.OpLowerPath, rewrite.OpDefaultQuery,
	}
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		steps := inrewrite.Steps(mustCompile(t, a), rewrite.AfterLocation)
		if len(steps) == 0 || !slices.Contains(knownToAnalysis, rewrite.Op(steps[0].Op)) {
			t.Error("the analysis can prove nothing about it: add a case to step.translate")
		}
	})
}

func TestEveryPathActionIsDeadBeforeSetPath(t *testing.T) {
	set := rewrite.SetPath("/set")
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		p := mustCompile(t, a, set)
		mayFail := hasRegex(a) || a.Op() == rewrite.OpRewritePathTemplate
		if p.Touches(rewrite.AfterLocation) == rewrite.PathChanged && !mayFail && p.String() != mustCompile(t, set).String() {
			t.Errorf("call it removable in opInfo, unless it can fail:\n%v", p)
		}
	})
}

// People write wildcards and captures into any argument that takes free text.
func TestEveryActionIsLinted(t *testing.T) {
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		compiles, isReported := false, false
		for i, arg := range a.Args() {
			for _, mistake := range []string{arg + "*", arg + "/*", arg + "/:id", arg + "/$1", "$1"} {
				p, err := everyop.Compile(withArg(a, i, mistake))
				compiles, isReported = compiles || err == nil, isReported || p.Lint() != nil
			}
		}
		if compiles && !isReported {
			t.Error("Lint finds no mistake in its arguments: add a case to checkPatterns or checkReplacement")
		}
	})
}

func TestEveryActionIsLintedAfterLowerPath(t *testing.T) {
	upper, lower := everyop.URL, everyop.URL
	upper.Path, lower.Path = strings.ToUpper(upper.Path), strings.ToLower(lower.Path)
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		if a.Args() == nil || hasRegex(a) { // Lint does not look for capitals in an expression
			return
		}
		a = withArg(a, 0, strings.ToUpper(a.Args()[0]))
		needsCapitals := everyop.Apply(upper, a) != upper && everyop.Apply(lower, a) == lower
		if needsCapitals && mustCompile(t, rewrite.LowerPath(), a).Lint() == nil {
			t.Errorf("%v can never match after LowerPath: report it in checkOrder", a)
		}
	})
}
