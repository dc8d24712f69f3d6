package rewrite

// The first phase of Compile, which validates rules and normalizes their
// arguments.

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// maxParam is the longest parameter that Compile takes, in bytes.
const maxParam = 64 << 10

// A preparer turns rules into steps and collects their errors.
type preparer struct {
	opts         Options
	pricer       regex.Pricer
	allowedHosts *hostname.AllowList
	errs         RuleErrors
	validateOnly bool // do not compile regular expressions
	checksOnly   bool // the steps are thrown away, so only the errors matter

	minTable int // the constant of that name, unless a test compares tables with fusion

	engines [numHooks]struct{ count, bytes int } // see countEngine

	// The rule that errors are attributed to. index is -1 for the options.
	index  int
	origin Origin
	action Action
}

func newPreparer(opts *Options) preparer {
	p := preparer{minTable: minTable}
	if opts != nil {
		p.opts = *opts
	}
	p.pricer = p.opts.pricer()
	p.checkOptions()
	return p
}

func (p *preparer) fail(param string, err error) {
	if at, ok := errors.AsType[*placeholder.Error](err); ok && at.IsFragment {
		err = &cause.InGo{Err: err, Remedy: "send a redirect with package rewrite/redirect if it is"}
	}
	e := &RuleError{Index: p.index, Origin: p.origin, Op: p.action.op, Param: param, Offset: placeholder.Offset(err), Err: err}
	p.errs = append(p.errs, e)
}

func (p *preparer) failf(param, format string, args ...any) {
	p.fail(param, fmt.Errorf(format, args...))
}

// checkOptions validates the options and builds the list of allowed hosts.
func (p *preparer) checkOptions() {
	p.index = -1
	if len(p.opts.AllowedHosts) > 0 {
		hosts, errs := hostname.NewAllowList(p.opts.AllowedHosts)
		for i, entry := range p.opts.AllowedHosts {
			param := "AllowedHosts[" + strconv.Itoa(i) + "]"
			if len(errs) > 0 && errs[0].Index == i {
				p.failf(param, "%s: %w", quote(entry), errs[0].Err)
				errs = errs[1:]
				continue
			}
			host, _ := hostname.Parse(entry)
			if name, _ := hostname.Split(host); hostname.IsIP(name) {
				p.failf(param, "%s: IP addresses are not allowed: write a host name", quote(entry))
			}
		}
		if !p.opts.AllowAnyHost {
			p.allowedHosts = hosts
		}
	}
}

// prepare validates rule i. The step is usable only if no error was recorded.
func (p *preparer) prepare(i int, r *Rule) step {
	a := r.Action.Inner()
	p.index, p.origin, p.action = i, r.Origin, a
	s := step{rule: i, action: a, origin: r.Origin, op: a.op, last: r.Action.op == OpLast}
	errorsBefore := len(p.errs)
	err := p.pricer.CountRule(a.args...)
	if err != nil {
		p.fail("", err)
		return s
	}
	if !r.Hook.Valid() {
		p.failf("", "unknown hook %d: write BeforeLocation, AfterLocation or Forward", int8(r.Hook))
	}
	if a.op == 0 || a.op >= numOps {
		p.failf("", "no action: give the rule one, such as setPath")
		return s
	}
	info := &opInfo[a.op]
	if s.last && info.touches == QueryChanged {
		p.failf("", "a query action cannot end the hook: choose the rules with a query condition of the route, or remove Last if later rules should run too")
	}
	if info.list && len(a.args) == 0 {
		if a.op == OpKeepQuery {
			p.failf("", "no names: write DropQuery() to delete the whole query")
		} else {
			p.failf("", "no %s given: write at least one", info.params[0])
		}
		return s
	}
	p.prepareArgs(&s)
	if p.opts.Untrusted && len(p.errs) == errorsBefore {
		p.checkUntrusted(&s, r.Hook)
	}
	return s
}

// arg returns argument i of the current rule. It records an error if the
// argument is too long or is not UTF-8.
func (p *preparer) arg(i int) (arg string, ok bool) {
	arg = p.action.args[i]
	if len(arg) > maxParam {
		p.failf(p.action.op.param(i), "%d bytes long: at most %d", len(arg), maxParam)
		return "", false
	}
	if at := indexInvalidUTF8(arg); at >= 0 {
		p.fail(p.action.op.param(i), placeholder.At(fmt.Sprintf("byte %#02x, which is not UTF-8,", arg[at]), at, fmt.Sprintf("UTF-8, or %%%02X in a path", arg[at])))
		return "", false
	}
	return arg, true
}

// prepareArgs validates the arguments of the current rule and stores their
// normalized forms in s.
func (p *preparer) prepareArgs(s *step) {
	args := s.action.args
	switch s.op {
	case OpSetHost:
		s.args = []string{p.hostArg(0, hostname.Parse)}
	case OpSetHostname:
		s.args = []string{p.hostArg(0, hostname.ParseName)}
	case OpSetPort:
		if port, ok := p.arg(0); ok && port != "" {
			if err := hostname.ParsePort(port); err != nil {
				p.failf("port", "%s: %w", quote(port), err)
			}
		}
		s.args = args
	case OpReplaceHostSuffix:
		s.args = []string{p.suffixArg(0), p.suffixArg(1)}
	case OpHostFromPathPrefix:
		p.requireAllowedHosts()
	case OpSetPath:
		s.args = []string{p.pathArg(0, 0)}
	case OpAddPathPrefix:
		s.args = []string{strings.TrimRight(p.pathArg(0, supplySlash), "/")}
	case OpTrimPathPrefix:
		for i := range args {
			s.match = append(s.match, canonicalPrefix(p.pathArg(i, supplySlash)))
		}
	case OpStripPathSegments:
		if s.segments() < 1 {
			p.failf("n", "%s: write a number of segments, 1 or more", quote(args[0]))
		}
	case OpReplacePathPrefix:
		s.match = []string{canonicalPrefix(p.pathArg(0, 0))}
		s.args = []string{strings.TrimRight(p.pathArg(1, mayBeEmpty), "/")}
	case OpTrimPathText:
		for i := range args {
			s.match = append(s.match, canonical(p.pathArg(i, unfinished)))
		}
		s.args = []string{""}
	case OpReplacePathText:
		s.match = []string{canonical(p.pathArg(0, unfinished))}
		s.args = []string{p.pathArg(1, mayBeEmpty)}
	case OpRewritePath, OpReplacePathRegex:
		p.prepareRegex(s)
	case OpRewritePathTemplate:
		p.prepareTemplates(s)
	case OpRewriteURL:
		p.prepareURL(s)
	case OpAddQuery, OpSetQuery, OpDefaultQuery:
		p.checkQueryName(0)
		p.arg(1)
		s.match = args[:1]
		s.args = []string{escapeQuery(args[0]), escapeQuery(args[1])}
	case OpRenameQuery:
		p.checkQueryName(0)
		p.checkQueryName(1)
		s.match = args
		s.args = []string{escapeQuery(args[0]), escapeQuery(args[1])}
	case OpDeleteQuery, OpDeleteQueryPrefix, OpKeepQuery:
		for i := range args {
			p.checkQueryName(i)
		}
		s.match = args
	case OpSetScheme:
		if scheme, ok := p.arg(0); ok && scheme != "http" && scheme != "https" {
			p.failf("scheme", "%s: write http or https, in lower case", quote(scheme))
		}
		s.args = args
	}
}

func (p *preparer) requireAllowedHosts() {
	isRefusedAnyway := p.opts.Untrusted // by checkUntrusted, whose remedy is the right one
	if len(p.opts.AllowedHosts) == 0 && !p.opts.AllowAnyHost && !isRefusedAnyway {
		p.fail("", ErrNoAllowedHosts)
	}
}

// parseArg calls parse with argument i, and reports whether it is valid. An error of
// parse must read as a sentence after the quoted argument.
func (p *preparer) parseArg(i int, parse func(text string) error) bool {
	text, ok := p.arg(i)
	if !ok {
		return false
	}
	err := parse(text)
	if err != nil {
		p.failf(p.action.op.param(i), "%s %w", quote(text), err)
	}
	return err == nil
}

// whereSchemesGo does not name SetScheme alone, because the adapters for net/http ignore it.
const whereSchemesGo = "a backend's scheme belongs in the proxy's target, and SetScheme changes only that of the URL"

// hostArg returns argument i, validated and normalized by parse.
func (p *preparer) hostArg(i int, parse func(string) (string, error)) string {
	arg, ok := p.arg(i)
	if !ok {
		return ""
	}
	h, err := parse(arg)
	if err != nil && hasScheme(arg) {
		err = fmt.Errorf("%w; %s", err, whereSchemesGo)
	}
	if err != nil {
		p.failf(p.action.op.param(i), "%s: %w", quote(arg), err)
	}
	return h
}

// suffixArg returns argument i as a host name, ignoring one leading dot.
func (p *preparer) suffixArg(i int) string {
	arg, ok := p.arg(i)
	if !ok {
		return ""
	}
	labels := strings.TrimPrefix(arg, ".")
	name, err := hostname.ParseName(labels)
	if fault, ok := errors.AsType[*hostname.Error](err); ok {
		err = fault.At(len(arg) - len(labels))
	} else if hostname.IsIP(name) {
		err = errors.New("an IP address has no suffix: write the last labels of a name, such as example.com")
	}
	if err != nil {
		p.failf(p.action.op.param(i), "%s: %w", quote(arg), err)
	}
	return name
}

// checkQueryName validates argument i as the name of a query parameter.
func (p *preparer) checkQueryName(i int) {
	if name, ok := p.arg(i); ok && name == "" {
		p.failf(p.action.op.param(i), "empty: write the name of a query parameter")
	}
}

// Flags that make pathArg more lenient.
const (
	supplySlash = 1 << iota // a missing leading slash is supplied
	mayBeEmpty
	unfinished // the last segment can go on, so /. is the beginning of /.git
)

// pathArg validates argument i as a path and returns it escaped.
func (p *preparer) pathArg(i int, flags int) string {
	s, ok := p.arg(i)
	if !ok {
		return "/"
	}
	if s == "" && flags&mayBeEmpty != 0 {
		return s
	}
	checked := s
	if flags&unfinished != 0 && s != "" {
		checked += "x"
	}
	if err := checkPath(checked); err != nil {
		p.failf(p.action.op.param(i), "%s %w", quote(s), err)
		return "/"
	}
	if s[0] != '/' {
		if flags&supplySlash == 0 {
			p.failf(p.action.op.param(i), "%s %w", quote(s), missingSlash(s))
		}
		s = "/" + s
	}
	if escaped := escape.AppendPath(make([]byte, 0, 128), s); len(escaped) > len(s) {
		return string(escaped)
	}
	return s
}

// missingSlash returns the error for a path that does not begin with a slash.
func missingSlash(path string) error {
	if strings.HasPrefix(path, noBreakSpace) {
		return placeholder.At("a no-break space (U+00A0)", 0, "the path without it")
	}
	if slip.BeginsWithQuote(path) {
		return placeholder.At("a quote in place of the slash", 0, "the path without these quotes")
	}
	if slip.HasPreamble(path) || strings.HasPrefix(path, "^") {
		return placeholder.At("no slash", 0, "a literal path, or for a regular expression use ReplacePathRegex, which keeps the rest of the path, "+
			"or use RewritePath, which replaces the whole path; a host or a method has to be given separately")
	}
	return placeholder.At("no slash", 0, quote("/"+path))
}

// checkPath validates a configured path, which need not be escaped yet.
func checkPath(s string) error {
	if s == "" {
		return errors.New(`is empty: write a path, such as "/"`)
	}
	if i := strings.IndexByte(s, '?'); i >= 0 {
		return placeholder.At("a question mark", i, "%3F for one in the path, and set a query with AddQuery or SetQuery")
	}
	if err := placeholder.CheckBytes(s, 0); err != nil {
		return err
	}
	if hasScheme(s) {
		return placeholder.At("a scheme", 0, "the path alone, and give the scheme and the host separately")
	}
	if i := strings.Index(s, "//"); i >= 0 {
		return placeholder.At("an empty segment", i+1, pathtemplate.ForEmptySegment(s[:i]))
	}
	return placeholder.CheckDotSegments(s, 0)
}

// hasScheme reports whether s begins like an absolute URL.
func hasScheme(s string) bool {
	i := strings.Index(s, "://")
	return i > 0 && !strings.Contains(s[:i], "/")
}

// canonical returns an escaped path in the form that prefixes are compared in.
func canonical(path string) string {
	if !strings.Contains(path, "%") || escape.IsCanonical(path) {
		return path
	}
	return string(escape.AppendNormal(make([]byte, 0, 128), path, true))
}

// canonicalPrefix is like canonical, but drops a final slash. "/" thus becomes
// the empty prefix, which matches every path.
func canonicalPrefix(path string) string {
	return strings.TrimSuffix(canonical(path), "/")
}

func escapeQuery(s string) string { return string(escape.AppendQuery(nil, s)) }
