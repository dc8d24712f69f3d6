package main

// test: tables of requests and what is to become of them.

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/golden"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/report"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func runTest(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	least := fs.Float64("min-coverage", 0, "fail if the cases exercise less than `PERCENT` of the routes and actions")
	verbose := fs.Bool("v", false, "trace the first 100 failures, and list routes and actions that no case exercises")
	var flags inputs
	flags.registerBudget(fs)
	tables, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(tables) == 0 {
		return 0, errors.New("no input: name one or more test tables")
	}
	if !(*least >= 0 && *least <= 100) { // also if it is no number
		return 0, fmt.Errorf("-min-coverage %v: write a percentage from 0 to 100", *least)
	}
	exit := exitOK
	for _, name := range tables {
		ok, err := testTable(env, name, flags.budget, *least, *verbose)
		if err != nil {
			return 0, err
		}
		if !ok {
			exit = exitFound
		}
	}
	return exit, nil
}

// percentage rounds down to tenths: what is shown is not more than there is.
func percentage(of, total int) string {
	tenths := 1000
	if total > 0 {
		tenths = 1000 * of / total
	}
	return fmt.Sprintf("%d.%d %%", tenths/10, tenths%10)
}

// testTable runs one table and reports whether all is well.
func testTable(env *environment, name string, budget int, least float64, verbose bool) (bool, error) {
	data, err := readFile(env, name)
	if err != nil {
		return false, err
	}
	t, err := golden.Parse(name, data)
	if err != nil {
		return false, err
	}
	in := inputs{mode: t.Mode, hosts: t.Hosts, handled: t.Handled, enforce: t.Enforces(), dropIn: t.IsDropIn(), budget: budget}
	in.wording = engine.Wording{
		ingress.OptionAllowedHosts: "in the table's allowHosts",
		ingress.OptionClasses:      "in the table's classes",
		ingress.OptionRouteBudget:  engine.Flags[ingress.OptionRouteBudget],
	}
	var missing []error
	for i, file := range t.Files() {
		if !filepath.IsAbs(file) && name != "-" {
			file = filepath.Join(filepath.Dir(name), file)
		}
		if _, err := os.Stat(file); err != nil {
			missing = append(missing, fmt.Errorf("%v: %w: paths are relative to the table", t.LocateFile(i), err))
		}
		in.files = append(in.files, file)
	}
	if len(missing) > 0 {
		return false, errors.Join(missing...)
	}
	for class, dialect := range t.Classes {
		in.classes = append(in.classes, class+"="+dialect)
	}
	for dialect, name := range t.ConfigMaps {
		in.configs = append(in.configs, dialect+"="+name)
	}
	config, err := in.loadPartly(env)
	if err != nil {
		return false, err
	}
	config.AsGateway()
	stop := term.Busy(env.stderr, "running the cases")
	coverage, dropped := engine.NewCoverage(config), lint.Dropped(config)
	coverage.AddMissing(lint.Missing(config, dropped))
	r := testResult{name: name, cases: len(t.Cases), failures: t.Run(coverage), coverage: coverage, least: least}
	r.broken = slices.ContainsFunc(dropped, func(d lint.Diagnostic) bool { return d.Code == string(manifests.CodeUnreadable) })
	found := sync.OnceValue(func() []lint.Diagnostic { return lint.Run(config) })
	for _, f := range first(r.failures, maxExplained) {
		if f.Explanation != nil {
			r.causes = append(r.causes, lint.Explain(config, f.Explanation, found())...)
		}
	}
	r.causes = lint.Sorted(slices.Concat(r.causes, lint.Review(config, dropped), lint.Assumptions(config)))
	stop()
	return r.ok(), r.write(env, verbose)
}

// maxExplained is how many failures get their causes and their trace, each of which takes a look at all routes.
const maxExplained = 100

// A testResult is the outcome of one table.
type testResult struct {
	name     string
	cases    int
	failures []golden.Failure
	causes   []lint.Diagnostic // of the failures, of all that was dropped, and the assumed dialects
	broken   bool              // a file that may affect routes cannot be read
	coverage *engine.Coverage
	least    float64
}

func (r *testResult) ok() bool {
	return len(r.failures) == 0 && !r.broken && r.coverage.Percent() >= r.least
}

func (r *testResult) write(env *environment, verbose bool) error {
	p := term.NewPrinter(env.stdout)
	var faults []error
	line := func(indent, hang int, spans ...term.Span) { faults = append(faults, p.Line(indent, hang, spans...)) }
	for i, f := range r.failures {
		title := f.Request
		if f.Name != "" {
			title = f.Name + ": " + f.Request
		}
		line(0, 4, term.Span{Text: "FAIL", Style: term.Red}, term.Span{Text: " " + f.At.String() + ": "}, term.Span{Text: title, Style: term.Bold})
		for _, d := range f.Differences {
			line(4, 8, term.Span{Text: fmt.Sprintf("%-9s", d.What)}, term.Span{Text: "want " + d.Want})
			line(13, 17, term.Span{Text: "got  "}, term.Span{Text: d.Got, Style: term.Red})
		}
		if verbose && f.Explanation != nil && i < maxExplained {
			faults = append(faults, report.Text(env.stdout, f.Trace(r.coverage.Config())))
		} else if f.Explanation != nil {
			for _, d := range f.Explanation.Dropped {
				line(4, 13, term.Span{Text: "dropped  " + d.What + " could have taken this request"})
			}
		}
	}
	faults = append(faults, lint.WriteText(env.stdout, r.causes))
	missed, total := r.coverage.Missed(), r.coverage.Len()
	enough := r.coverage.Percent() >= r.least
	if verbose || !enough {
		for _, u := range missed {
			line(0, 4, term.Span{Text: "not exercised: ", Style: term.Yellow}, term.Span{Text: u.What + "  " + u.Of + "  " + u.At.String()})
		}
	}
	word, style := "ok", term.Green
	if !r.ok() {
		word, style = "FAIL", term.Red
	}
	text := fmt.Sprintf("  %s: %d of %d cases pass, %s of %d routes and actions are exercised",
		r.name, r.cases-len(r.failures), r.cases, percentage(total-len(missed), total), total)
	if !enough {
		text += fmt.Sprintf(", want %g %%", r.least)
	}
	if r.broken {
		text += ", but not every file can be read"
	}
	line(0, 4, term.Span{Text: word, Style: style}, term.Span{Text: text})
	return errors.Join(faults...)
}
