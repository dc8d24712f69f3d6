package main

// lint: what is wrong with manifests, and where.

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/mesh"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

var (
	lintFormats = []string{"text", "json", "github", "sarif"}
	lintLevels  = []string{"error", "warning", "note"} // from the most severe
)

// lintFlags are the flags of lint.
type lintFlags struct {
	inputs
	format, failOn, mesh      string
	ignore                    list
	asJSON, unfolded, lenient bool
	keepController            bool
}

func runLint(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var f lintFlags
	f.register(fs)
	f.registerBudget(fs)
	f.registerEnforce(fs)
	fs.BoolVar(&f.asJSON, "json", false, "write JSON")
	fs.StringVar(&f.format, "format", "text", "output `FORMAT`: text, json, github (GitHub Actions annotations) or sarif")
	fs.BoolVar(&f.unfolded, "all", false, "show every finding in text output, however many have the same code")
	fs.StringVar(&f.failOn, "fail-on", "warning", "exit with status 1 for findings of `LEVEL` or worse: error, warning or note")
	fs.Var(&f.ignore, "ignore", "do not report `CODE` (repeatable); the annotation "+lint.IgnoreAnnotation+" does this for one object")
	fs.BoolVar(&f.keepController, "keep-controller", false, "lint for the manifests' own controller, and leave out what is merely unsupported here; implies -mode compat")
	fs.StringVar(&f.mesh, "visibility", "", "also check the Istio serviceEntryVisibility in `FILE`")
	fs.BoolVar(&f.lenient, "lenient", false, "parse -visibility as istiod does, dropping unknown fields")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	f.files = append(f.files, rest...)
	if f.keepController {
		f.mode, f.enforce = cmp.Or(f.mode, "compat"), true // enforcing checks the values of guards
	}
	if err := f.check(); err != nil {
		return 0, err
	}
	all, err := codes.All()
	if err != nil {
		return 0, err
	}
	defer saveMemory(75)()
	found, err := f.find(env, all)
	if err != nil {
		return 0, err
	}
	exit, failing := exitOK, lintLevels[:slices.Index(lintLevels, f.failOn)+1]
	if slices.ContainsFunc(found, func(d lint.Diagnostic) bool { return slices.Contains(failing, d.Level.String()) }) {
		exit = exitFound
	}
	return exit, f.write(env, found, all)
}

func (f *lintFlags) check() error {
	switch {
	case f.asJSON && f.format != "text" && f.format != "json":
		return fmt.Errorf("-json and -format %s are mutually exclusive", f.format)
	case len(f.files) == 0 && f.mesh == "":
		return errors.New("no input: name files with -f FILE or -visibility FILE")
	}
	return errors.Join(checkChoice("-format", f.format, lintFormats), checkChoice("-fail-on", f.failOn, lintLevels))
}

// find returns the findings that are not ignored, in order.
func (f *lintFlags) find(env *environment, all []codes.Code) ([]lint.Diagnostic, error) {
	ignored, err := lint.ParseCodes(all, f.ignore.String())
	if err != nil {
		return nil, fmt.Errorf("-ignore: %w", err)
	}
	config, lists, err := f.loadAll(env)
	if err != nil {
		return nil, err
	}
	var aboutMesh []lint.Diagnostic
	if f.mesh != "" {
		warnings, document, err := loadWarnings(env, f.mesh, config.Set, f.lenient)
		if err != nil {
			return nil, err
		}
		aboutMesh = lint.Visibility(document, warnings, mesh.Fields)
	}
	stop := term.Busy(env.stderr, "locating the findings")
	engine.CheckExportTo(config.Set)
	if !f.keepController {
		config.Problems = slices.Concat(config.Problems, config.Refusals)
	}
	found := append(lint.Run(config), aboutMesh...) // Run knows what the mesh has found in the objects
	if f.keepController {
		found = lint.ForController(config, found)
	}
	for _, file := range lists {
		found = append(found, lint.File(file)...)
	}
	// Review changes codes, and the user may ignore the old one or the new one.
	found = lint.Review(config, lint.Ignore(slices.Concat(found, lint.Assumptions(config), lint.Analyze(config)), config.Set, all, ignored))
	found = slices.DeleteFunc(found, func(d lint.Diagnostic) bool { return slices.Contains(ignored, d.Code) })
	stop()
	routes := len(config.Set.Ingresses()) + len(config.Set.HTTPRoutes()) + len(config.Set.HTTPProxies())
	if routes == 0 && lists == nil && f.mesh == "" && lint.Faults(found) == 0 {
		say(env.stderr, "no route was checked, because %s", whyNoRoute(config.Set))
	}
	return found, nil
}

// whyNoRoute says why a Set has none, and what to do.
func whyNoRoute(set *manifests.Set) string {
	var kinds []string
	for _, p := range set.Problems {
		if p.Code == manifests.CodeKind && p.Nature == ingress.Unsupported && p.Severity != ingress.Note {
			kinds = append(kinds, p.Source.Kind)
		}
	}
	if kinds == nil {
		return "no Ingress, HTTPRoute or HTTPProxy was read: if a chart makes them, check the output of helm template"
	}
	slices.Sort(kinds)
	const text = "objects of kind %s are not read: check their requests by hand, or write them as an Ingress, HTTPRoute or HTTPProxy"
	return fmt.Sprintf(text, strings.Join(slices.Compact(kinds), " and "))
}

func (f *lintFlags) write(env *environment, found []lint.Diagnostic, all []codes.Code) error {
	switch {
	case f.asJSON || f.format == "json":
		if found == nil {
			found = []lint.Diagnostic{}
		}
		return writeJSON(env, found)
	case f.format == "sarif":
		return writeJSON(env, lint.SARIF(found, all, version()))
	case f.format == "github":
		return lint.WriteGitHub(env.stdout, found)
	case f.unfolded:
		return lint.WriteText(env.stdout, found)
	}
	return lint.WriteFolded(env.stdout, found, "-all")
}
