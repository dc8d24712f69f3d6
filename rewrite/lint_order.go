package rewrite

// Finding the rules that never match because an earlier one always matches first.

import (
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/slip"
)

// checkOrder checks the steps of one hook.
func (l *linter) checkOrder(steps []step) {
	failed := failedTests{filter: sync.OnceValue(func() *automata.Filter { return filterOf(steps, nil) })}
	lowered := -1 // the LowerPath rule that was the last to change the path
	for i := range steps {
		s := &steps[i]
		for _, t := range s.pathTests(i) {
			earlier, covered := failed.covering(t, t.samples, l.budget)
			switch {
			case covered:
				l.reportCovered(t, earlier)
			case lowered >= 0 && t.needsUpperCase():
				l.add(s, t.arg, -1, cause.Textf("%s can never match, because %v has put the path in lower case: write it in lower case",
					quote(t.text()), cause.Rule(lowered)))
			case s.last || t.arg+1 < len(s.match): // only then does a later test depend on its failure
				failed.add(t)
			}
		}
		if s.last && s.alwaysMatches() {
			l.reportAfterEnd(s, steps[i+1:])
			return
		}
		if s.last {
			continue // the later steps run only if it has changed nothing
		}
		failed.forget(s, i)
		if s.op == OpLowerPath {
			lowered = s.rule
		} else if s.touches()&PathChanged != 0 {
			lowered = -1
		}
	}
}

// reportCovered reports that every URL that t matches is taken by earlier.
func (l *linter) reportCovered(t, earlier pathTest) {
	const remedy = "put the more specific one first"
	problem := cause.Textf("%s can never match, because %s of %v matches first", quote(t.text()), quote(earlier.text()), cause.Rule(earlier.step.rule))
	remedies := cause.Textf("%s%v", remedy, earlier.finalSlashAdvice())
	finding := cause.Textf("%v: %v", problem, remedies)
	finding.Err = &slip.Finding{Problem: problem.Error(), Remedy: remedies.Error(), InManifest: remedy}
	l.add(t.step, t.arg, -1, finding)
}

// reportAfterEnd reports the steps that follow end, a Last rule that matches every path.
func (l *linter) reportAfterEnd(end *step, later []step) {
	advice := pathTest{step: end}.finalSlashAdvice()
	err := cause.Textf("can never match, because %v ends the hook for every path: put this rule before it%v", cause.Rule(end.rule), advice)
	for i := range later {
		l.found = append(l.found, later[i].ruleError(err))
	}
}

// finalSlashAdvice returns a further remedy if the path of t ends in a slash, and otherwise an empty text.
// Lists of old addresses have many such paths that are meant as one page.
func (t pathTest) finalSlashAdvice() *cause.Text {
	rule := cause.Rule(t.step.rule)
	switch t.step.action.op {
	case OpRewritePathTemplate, OpRewriteURL:
		if path, _, _ := strings.Cut(t.text(), "?"); strings.HasSuffix(path, "/") {
			return cause.Textf(", or write {$} after the final slash of %v, so that it does not match the paths below", rule)
		}
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		if strings.HasSuffix(t.text(), "/") {
			return cause.Textf(", or make %v a path template that ends in /{$}, so that it does not match the paths below", rule)
		}
	}
	return cause.Textf("")
}
