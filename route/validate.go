package route

import (
	"fmt"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
)

// Validate returns the error that NewTable would return for one route, a
// RouteErrors, or nil. It builds no table and compiles no regular expression. It cannot
// know whether other routes have used up a limit of the whole table: that on similar segments of a
// [Template], or the budget for loading in [rewrite.RegexpLimits].
func Validate(p Pattern, when Conditions, opts *Options) error {
	c := newChecker(opts, false)
	c.hostName(p.Host)
	if p.Type.isRegex() {
		c.pathExpression(p.Path)
	} else if p.Type == Template {
		c.template(p.Path)
	} else {
		c.literalPath(&p)
	}
	c.conditions(&when)
	if len(c.errs) > 0 {
		return c.errs
	}
	return nil
}

// A checker validates the parts of routes, converts them to canonical form and
// collects the errors.
type checker struct {
	opts    Options
	compile bool // compile regular expressions, rather than only validate them
	route   int  // the index of the route that is being checked
	errs    RouteErrors

	pricer regex.Pricer
	values map[string]automata.Priced // the expressions of conditions so far, which many routes may share; or nil
}

func newChecker(opts *Options, compile bool) checker {
	if opts == nil {
		return checker{compile: compile}
	}
	return checker{opts: *opts, compile: compile, pricer: regex.Pricer{Limits: regex.Limits(opts.Regexp)}}
}

// check reports whether err is nil, and otherwise records it for a field of the
// route.
func (c *checker) check(field string, err error) bool {
	if err != nil {
		c.errs = append(c.errs, &RouteError{c.route, field, err})
	}
	return err == nil
}

func (c *checker) failf(field, format string, args ...any) {
	c.check(field, fmt.Errorf(format, args...))
}

func (c *checker) hostName(host string) (string, bool) {
	name, err := canonicalHost(host)
	return name, c.check("Pattern.Host", err)
}

func (c *checker) template(path string) (canonical, outline string, ok bool) {
	canonical, outline, err := parseTemplate(path)
	return canonical, outline, c.check("Pattern.Path", err)
}

// literalPath returns the canonical path of a pattern that is neither a regular
// expression nor a template.
func (c *checker) literalPath(p *Pattern) (string, bool) {
	if !p.Type.valid() {
		c.failf("Pattern.Type", "unknown %v: write Prefix, Exact, TextPrefix, Regex, RegexFirst or Template", p.Type)
		return "", false
	}
	path, err := canonicalPath(p.Path, p.Type)
	return path, c.check("Pattern.Path", err)
}
