// Package ingresstest is a conformance suite for implementations of
// ingress.Rewriter.
//
//	func TestConformance(t *testing.T) {
//		ingresstest.Run(t, myrewriter.New(), &ingresstest.Options{
//			Class:       "mine",
//			Annotations: map[string]string{"mine.example.com/timeout": "5s"},
//		})
//	}
//
// It checks the contract documented in package ingress, which follows dekube's.
// A failure shows the input, the output and what was expected.
package ingresstest

import (
	"errors"
	"fmt"
	"testing"

	"github.com/readdress/readdress/route/ingress"
)

// Options describes the rewriter under test. It may be nil.
type Options struct {
	// Class is the rewriter's ingress class. The default is its name.
	Class string
	// Annotations make the rewriter claim an Ingress with a missing or unknown
	// class, and must not affect routing. Leave it nil if the rewriter claims only
	// by class.
	Annotations map[string]string
	// Classless is set if the rewriter claims Ingresses with no class and no
	// annotations.
	Classless bool
	// Cluster is passed to the rewriter. It may be nil.
	Cluster *ingress.Cluster
}

// Run runs every check as a subtest.
func Run(t *testing.T, rw ingress.Rewriter, opts *Options) {
	s := newSuite(rw, opts)
	for _, c := range checks {
		t.Run(c.name, func(t *testing.T) {
			for _, err := range s.run(c) {
				t.Error(err)
			}
		})
	}
}

// Test is like [Run], but returns the failures as a joined error, each prefixed
// with the name of its check.
func Test(rw ingress.Rewriter, opts *Options) error {
	s := newSuite(rw, opts)
	var all []error
	for _, c := range checks {
		for _, err := range s.run(c) {
			all = append(all, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return errors.Join(all...)
}

// A suite is one rewriter under test.
type suite struct {
	rw      ingress.Rewriter
	opts    Options
	cluster *ingress.Cluster // that of opts, and the classes of the suite are known
	errs    []error          // of the check that runs
}

func newSuite(rw ingress.Rewriter, opts *Options) *suite {
	s := &suite{rw: rw}
	if opts != nil {
		s.opts = *opts
	}
	return s
}

// run runs one check. A panic is a failure of the rewriter, not of the suite.
func (s *suite) run(c check) (errs []error) {
	s.errs = nil
	defer func() {
		if p := recover(); p != nil {
			errs = append(s.errs, fmt.Errorf("the rewriter panics: %v; manifests may be as empty and as wrong as JSON allows", p))
		}
	}()
	if s.rw == nil {
		s.fail("there is no rewriter: it is nil")
		return s.errs
	}
	if s.cluster == nil {
		s.prepare()
	}
	c.run(s)
	return s.errs
}

// prepare asks the rewriter what the checks need to know.
func (s *suite) prepare() {
	name := s.rw.Name()
	if s.opts.Class == "" {
		s.opts.Class = name
	}
	s.cluster = &ingress.Cluster{}
	if s.opts.Cluster != nil {
		*s.cluster = *s.opts.Cluster
	}
	s.cluster.Known = append([]string{s.opts.Class, name, otherClass}, s.cluster.Known...)
}

func (s *suite) fail(format string, args ...any) {
	s.errs = append(s.errs, fmt.Errorf(format, args...))
}

// otherClass is known and belongs to nobody under test.
const otherClass = "another-known-controller"

// own returns an Ingress that the rewriter claims.
func (s *suite) own(name string, rules ...ingress.Rule) *ingress.Ingress {
	return &ingress.Ingress{Namespace: "team", Name: name, ClassName: s.opts.Class, Rules: rules}
}

// rewrite translates and compiles a list, and fails for what does not compile.
func (s *suite) rewrite(list ...*ingress.Ingress) ingress.Translation {
	t := s.rw.Rewrite(list, s.cluster)
	_, problems := ingress.Build(t.Entries, s.cluster, func(*ingress.Entry, *ingress.Compiled) (struct{}, error) { return struct{}{}, nil })
	for i := range problems {
		if problems[i].Code == ingress.CodeBadEntry {
			s.fail("an entry does not compile, so it would not be served: %v", &problems[i])
		}
	}
	return t
}

func rule(host string, paths ...ingress.Path) ingress.Rule {
	return ingress.Rule{Host: host, Paths: paths}
}

func path(text, pathType, service string) ingress.Path {
	return ingress.Path{Path: text, Type: pathType, Backend: &ingress.BackendRef{Service: service, Port: 80}}
}
