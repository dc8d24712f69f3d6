package convert

// Converting a whole configuration, and listing all that the output lacks.

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Result is a converted configuration that was compared with its source.
type Result struct {
	Output []byte
	// Findings list what the output lacks or does differently, in file order.
	Findings []lint.Diagnostic
	// Incomplete is set unless the output does all that was read from the source,
	// and all of the source's routes could be read.
	Incomplete bool
	// Diff has compared the source with the output.
	Diff *diff.Diff
	// Differences has one request for each path and each thing that differs.
	Differences []Difference

	source   *engine.Config
	origins  origins
	problems []ingress.Problem // of writing and comparing
}

// Run converts source, which was loaded with read, to a form. The writers report
// the differences that they foresee. To find the rest, Run reads the output back
// and compares it with the source, using the default requests of the diff command.
func Run(form string, source *engine.Config, read *engine.Options, opts *Options) (*Result, error) {
	r := &Result{source: source, origins: newOrigins(source)}
	closed := make(map[*engine.Site]*engine.Site)
	for again := true; again; again = r.closeBypasses(closed) {
		entries, notices := entriesOf(source, closed)
		out, problems, err := Write(form, entries, source.Set, opts)
		if err != nil {
			return nil, err
		}
		r.Output, r.problems = out, append(problems, notices...)
		if err := r.compare(form, *read, opts.requests); err != nil {
			return nil, fmt.Errorf("checking the output: %w", err)
		}
	}
	r.nameDifferences()
	for _, d := range lint.Run(source) {
		if isLoss(&d) {
			r.Findings = append(r.Findings, d)
			r.Incomplete = r.Incomplete || d.Level == ingress.Error || d.Unread()
		}
	}
	r.Incomplete = r.Incomplete || slices.ContainsFunc(r.problems, func(p ingress.Problem) bool { return p.Severity != ingress.Note })
	handled, err := handledProblems(source, *read)
	for _, p := range slices.Concat(r.problems, handled) {
		r.Findings = append(r.Findings, lint.FromProblem(source, p))
	}
	r.Findings = lint.Sorted(r.Findings)
	return r, err
}

// isLoss reports whether a diagnostic of the source can mean that something which
// its author asked for is missing from the output.
func isLoss(d *lint.Diagnostic) bool {
	switch ingress.Code(d.Code) {
	case ingress.CodeNoHost, ingress.CodeNoPath, ingress.CodeDefaultBackend:
		return d.Level == ingress.Error
	}
	return d.Level != ingress.Note || strings.HasSuffix(d.Code, "-ignored")
}

// handledProblems names what the user has promised to implement, which are the
// problems that appear without that promise.
func handledProblems(source *engine.Config, read engine.Options) (problems []ingress.Problem, err error) {
	if len(read.Handled) == 0 {
		return nil, nil
	}
	read.Handled = nil
	unhandled, err := engine.Load(source.Set, &read)
	if err != nil {
		return nil, err
	}
	known := make(map[string]bool)
	for _, p := range source.Problems {
		known[p.Error()] = true
	}
	for _, p := range unhandled.Problems {
		if !known[p.Error()] && p.Severity != ingress.Note && p.Origin != (rewrite.Origin{}) {
			problems = append(problems, ingress.Problem{
				Severity: ingress.Warning, Code: CodeHandled, Source: p.Source, Origin: p.Origin, Related: p.Related,
				Detail: "this is listed with -handled, so the output serves requests without it: configure it in the new proxy first",
			})
		}
	}
	return problems, nil
}

// entriesOf returns the entries of c. It closes the keys of closed, each of which
// would otherwise get requests of its value, and reports that.
func entriesOf(c *engine.Config, closed map[*engine.Site]*engine.Site) (entries []ingress.Entry, problems []ingress.Problem) {
	entries = make([]ingress.Entry, len(c.Sites))
	for i, s := range c.Sites {
		entries[i] = *s.Entry
		// A policy without an enforcer has a finding already: it is unsupported or handled.
		entries[i].Policies = slices.DeleteFunc(slices.Clone(s.Entry.Policies), func(p policy.Policy) bool { return p.Enforcer == nil })
		if guarded := closed[s]; guarded != nil {
			entries[i].Backends = slices.Clone(s.Entry.Backends)
			for j := range entries[i].Backends {
				entries[i].Backends[j].Invalid = true
			}
			problems = append(problems, ingress.Problem{
				Code: CodeBypass, Source: s.Entry.Source, Related: []ingress.Source{guarded.Entry.Source},
				Detail: fmt.Sprintf("the path is not served, because it would forward requests for the closed path %.64q: resolve that path's errors first", guarded.Entry.Pattern.Path),
			})
		}
	}
	return entries, problems
}

// closeBypasses adds to closed the routes through which the output reaches a Service
// with a request that the source keeps from it. It reports whether there are any.
func (r *Result) closeBypasses(closed map[*engine.Site]*engine.Site) bool {
	found := make(map[*engine.Site]*engine.Site)
	for _, g := range r.Diff.Groups() {
		if g.A == nil || g.B == nil {
			continue
		}
		for _, b := range g.A.Entry.Backends {
			if !b.Invalid || forwardsTo(g.A, b.Service) || !forwardsTo(g.B, b.Service) {
				continue
			}
			if s := r.origins.of(g.B, func(s *engine.Site) bool { return closed[s] == nil && forwardsTo(s, b.Service) }); s != nil {
				found[s] = g.A
			}
		}
	}
	maps.Copy(closed, found)
	return len(found) > 0
}

// forwardsTo reports whether s forwards to service. Some closed routes do not say
// which Service they protect, so one without a name stands for all.
func forwardsTo(s *engine.Site, service ingress.Service) bool {
	return slices.ContainsFunc(s.Entry.Backends, func(b ingress.Backend) bool {
		same := b.Service.Namespace == service.Namespace && b.Service.Name == service.Name && b.Service.Port == service.Port
		return !b.Invalid && (same || service.Name == "")
	})
}

// compare reads the output back and sets r.Diff.
func (r *Result) compare(form string, read engine.Options, requests int) error {
	read.ConfigMaps = nil // they are not in the output
	output, err := load(form, r.Output, &read)
	if err != nil {
		return err
	}
	r.Diff = diff.New(r.source, output)
	r.Diff.SkipPolicies = true // no format has any, and each one that is lost has a finding
	g := diff.NewGenerator(r.source, output, 1)
	for request := range g.Requests(cmp.Or(requests, g.Enough())) {
		if err := r.Diff.Compare(&request); err != nil {
			return err
		}
	}
	return nil
}

func load(form string, data []byte, read *engine.Options) (*engine.Config, error) {
	if form == "bfe-data" {
		return engine.LoadRewrites(data), nil
	}
	set := new(manifests.Set)
	if len(data) > 0 {
		if err := set.Read("output", bytes.NewReader(data)); err != nil {
			return nil, err
		}
	}
	return engine.Load(set, read)
}
