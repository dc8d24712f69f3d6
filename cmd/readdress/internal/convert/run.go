package convert

// Converting a whole configuration.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Result is a converted configuration that was compared with its source.
type Result struct {
	Output []byte
	// Findings list what the output lacks or does differently, in file order.
	Findings []lint.Diagnostic
	// Incomplete is set unless the output does all that was read from the source,
	// and all of the source's routes could be read.
	Incomplete bool
	// Differences has one request for each path and each thing that differs.
	Differences []Difference
	// Remarks are the differences that all routes of a kind share, and that leave nothing
	// to decide. The comparison allows for them.
	Remarks []string
	// Features are those beyond the core of the Gateway API that the output needs.
	Features []string

	source *engine.Config
	parts  []*conversion
}

// A conversion writes and checks the routes of one Gateway, or all routes.
type conversion struct {
	result *Result
	form   string
	class  string // of its Ingresses, if each class has a part
	set    *manifests.Set
	edited *manifests.Set // the output that [Against] was given; empty for [Run], which writes no Services
	read   engine.Options
	opts   Options

	guessedPorts map[ingress.Source]bool
	newlyHTTP2   []string // see remarkHTTP2

	source  *engine.Config
	sites   []*engine.Site                // those of source that are written
	guards  map[*engine.Site]*engine.Site // see guardsOf
	repairs map[*engine.Site]repair
	refused map[*engine.Site]bool // the routes of diff.A with a backend that the target does not reach
	notices []ingress.Problem     // all but those of the writer
	*output
	diff  *diff.Diff     // of the source, as it is verified, and the output
	usual *engine.Config // the output with the API's order of hosts
}

// Run converts source, which was loaded with read, to a form. The writers report
// the differences that they foresee. To find the rest, Run reads the output back
// and compares it with the source.
func Run(form string, source *engine.Config, read *engine.Options, opts *Options) (*Result, error) {
	r := newResult(form, source, read, opts)
	for _, c := range r.parts {
		if err := c.run(); err != nil {
			return nil, err
		}
		r.Output = appendDocuments(r.Output, c.data)
	}
	r.Findings, r.Features = lint.Sorted(r.Findings), distinct(r.Features)
	r.remarkGuesses()
	r.Remark()
	return r, nil
}

// newResult divides source into its parts.
func newResult(form string, source *engine.Config, read *engine.Options, opts *Options) *Result {
	r := &Result{source: source}
	whole := conversion{result: r, form: form, set: source.Set, read: *read, opts: *opts, guessedPorts: guessedPorts(source)}
	whole.edited = new(manifests.Set)
	whole.read.Enforce = read.Enforce || opts.Target != ""
	whole.read.AlwaysHTTPS = true // no manifest has asked for routes that are limited to http
	r.parts = whole.byClass(source)
	return r
}

func (c *conversion) run() (err error) {
	read := c.read
	read.Edit = c.concede
	if c.source, err = engine.Load(c.set, &read); err != nil {
		return err
	}
	c.sites = withoutOpenTwins(sitesToWrite(c.source))
	if err := c.writeSafely(); err != nil {
		return err
	}
	reference, err := c.reference()
	if err != nil {
		return err
	}
	if err := c.compare(reference); err != nil {
		return fmt.Errorf("checking the output: %w", err)
	}
	c.nameDifferences()
	c.listFeatures()
	c.remarkPorts()
	c.checkBackends()
	return c.addFindings()
}

// reference returns the source as the output is compared with it.
func (c *conversion) reference() (*engine.Config, error) {
	read := c.read
	read.Compat = read.Compat || c.opts.Verify
	read.Edit = func(e *ingress.Entry) {
		c.concede(e)
		e.Policies = policiesToWrite(e)
	}
	reference, err := engine.Load(c.set, &read)
	if err != nil {
		return nil, err
	}
	return reference, c.remarkHTTPS(reference, read)
}

// sitesToWrite leaves out the routes that only say that there is no route, unless a wider
// host would then get their requests.
func sitesToWrite(c *engine.Config) []*engine.Site {
	byHost := sitesByHost(c.Sites)
	return slices.DeleteFunc(slices.Clone(c.Sites), func(s *engine.Site) bool {
		if !isNotFound(s) {
			return false
		}
		widerHosts := slices.Collect(hostname.Wider(hostOf(s)))[1:]
		hasRoutes := func(host string) bool { return byHost[host] != nil }
		return !slices.ContainsFunc(widerHosts, hasRoutes)
	})
}

// withoutOpenTwins leaves out the open form of a rule that the guard of another listener closes for the
// same scheme. The output has both on one listener, where the open one could win. It modifies sites.
func withoutOpenTwins(sites []*engine.Site) []*engine.Site {
	type rule struct {
		ingress.Source
		host string
	}
	closed := make(map[rule][]string) // the schemes, where "" is both
	for _, s := range sites {
		if e := s.Entry; e.Source.Kind == "HTTPRoute" && e.IsClosed() && e.Policies.Guarded() {
			key := rule{e.Source, e.Pattern.Host}
			closed[key] = append(closed[key], e.When.Scheme)
		}
	}
	return slices.DeleteFunc(sites, func(s *engine.Site) bool {
		e := s.Entry
		overlaps := func(scheme string) bool { return scheme == e.When.Scheme || scheme == "" || e.When.Scheme == "" }
		return !e.IsClosed() && slices.ContainsFunc(closed[rule{e.Source, e.Pattern.Host}], overlaps)
	})
}

// isNotFound reports whether s is a controller's 404 for the paths that a host lacks.
func isNotFound(s *engine.Site) bool {
	if s == nil {
		return false
	}
	e := s.Entry
	isDefaultBackend := e.Source.Path < 0 && e.Pattern.Path == "/"
	answers404 := e.Redirect == nil && e.Response != nil && e.Response.Status == 404
	return isDefaultBackend && answers404
}

func (c *conversion) warn(code ingress.Code, at ingress.Source, format string, args ...any) {
	at.Part = ""
	c.notices = append(c.notices, ingress.Problem{Severity: ingress.Warning, Code: code, Source: at, Detail: fmt.Sprintf(format, args...)})
}
