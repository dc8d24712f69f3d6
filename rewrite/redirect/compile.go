package redirect

// Validating rules, and building a List.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
)

// The limits on a list. Package rewrite has the same figures, but counts no instructions for a fixed address.
const (
	maxField       = 64 << 10 // bytes
	maxExpressions = 250_000
	maxSize        = 32 << 20 // bytes
	pieceSize      = 8        // what an instruction or a placeholder adds to that size
)

var errTooLarge = fmt.Errorf("the list has more than %d expressions or %d bytes: divide it, or put its fixed addresses into a route.Table",
	maxExpressions, maxSize)

// A List is a compiled list of rules. It is immutable and safe for concurrent use. A nil *List and
// the zero List have no rules.
type List struct {
	rules  []rule
	hosts  hostIndex
	limits inspect.Limits

	headers    []string // the names that any rule tests, in order
	readsQuery bool     // some rule has a Query

	tooLarge *rewrite.RuleError // why punctuation matches only its own spelling, or nil

	maxPassedOver int // lower for the requests that Lint makes up
}

// A rule is a valid Rule. Its Query and headers are in conditions.
type rule struct {
	Rule
	host   hostPattern
	group  *group
	path   *expression
	unless *expressionSet // nil if there is no Unless
	target *target        // nil if there is no To

	conditions *conditions // nil if there are none on the query or headers
	family     *family     // nil unless it is the first rule of one
}

// Compile validates rules and compiles them. The arguments are not retained, and a nil opts uses
// safe defaults. The time is linear in the size of the rules. For those of customers, set [rewrite.Options].Untrusted.
//
// The error is a [rewrite.RuleErrors] with every fault, or with those up to the rule at which the list
// exceeds the budget for loading that [rewrite.RegexpLimits] describes. The Index of each is that of the rule, and
// its Param is the key of the field, such as "to", "unless[1]" or "headers[Accept]".
func Compile(rules []Rule, opts *rewrite.Options) (*List, error) {
	first := newCompiler(opts, bothSpellings)
	l := first.compile(rules)
	switch {
	case len(first.faults) == 0:
		return l, nil
	case first.pricer.HasRefused(): // a second attempt would have a second budget
		return nil, first.faults
	}
	second := newCompiler(opts, ownSpelling)
	l = second.compile(rules)
	if len(second.faults) > 0 {
		return nil, second.faults
	}
	l.tooLarge = first.faults[0] // only the second spellings can have caused it
	return l, nil
}

// spellings says whether the punctuation in the expression for a path also matches its escape.
type spellings bool

const bothSpellings, ownSpelling spellings = true, false

func newCompiler(opts *rewrite.Options, s spellings) *compiler {
	limits, faults := inrewrite.Limits(opts)
	pricer := limits.Pricer
	pricer.Cache = regex.NewCacheOfLong()
	return &compiler{limits: limits, pricer: pricer, spellings: s, faults: faults, known: map[expressionKey]knownExpression{}}
}

// compile returns a list that is usable only if no fault was recorded.
func (c *compiler) compile(rules []Rule) *List {
	l := &List{
		rules:         make([]rule, 0, min(len(rules), maxExpressions)),
		hosts:         hostIndex{fixed: map[string][]*group{}},
		limits:        c.limits,
		maxPassedOver: maxPassedOver,
	}
	for c.index = range rules {
		if c.pricer.Untrusted && !c.admit(&rules[c.index]) {
			break
		}
		r := c.parse(rules[c.index])
		if len(c.faults) == 0 { // or the scheme may be any text
			var err error
			r.group, err = l.hosts.groupOf(r.Scheme, r.host)
			c.check("host", r.Host, err)
		}
		l.rules = append(l.rules, r)
		if c.isFull() {
			c.fail("", -1, errTooLarge)
		}
		if c.mustStop() {
			break
		}
	}
	if len(c.faults) == 0 {
		c.build(l)
	}
	return l
}

// A compiler collects the faults and the size of a list.
type compiler struct {
	limits inspect.Limits
	pricer regex.Pricer
	index  int // of the current rule
	faults rewrite.RuleErrors
	known  map[expressionKey]knownExpression // many hosts have the same

	spellings         spellings
	expressions, size int
}

type knownExpression struct {
	*expression
	parsed *regex.Expr // nil until the second use, because trees are large and most expressions have only one
}

type expressionKey struct {
	text                  string
	isVerbatim, isOfQuery bool
}

func (c *compiler) isFull() bool { return c.expressions > maxExpressions || c.size > maxSize }

// mustStop reports whether the list has passed a limit, after which nothing more is parsed.
func (c *compiler) mustStop() bool { return c.isFull() || c.pricer.HasRefused() }

func (c *compiler) fail(field string, offset int, err error) {
	c.faults = append(c.faults, &rewrite.RuleError{Index: c.index, Param: field, Offset: offset, Err: err})
}

// check records err unless it is nil. It has to read as a sentence after the text of the field.
func (c *compiler) check(field, text string, err error) {
	if err != nil {
		c.fail(field, placeholder.Offset(err), fmt.Errorf("%s %w", quote(text), err))
	}
}

// isReadable counts the text of a field, and records a fault if it is too long or not UTF-8.
func (c *compiler) isReadable(field, text string) bool {
	switch {
	case len(text) > maxField:
		c.check(field, text, fmt.Errorf("is %d bytes long: write at most %d", len(text), maxField))
	case !utf8.ValidString(text):
		c.check(field, text, errors.New("is not UTF-8: save the rules in that encoding"))
	default:
		c.size += len(text)
		return true
	}
	return false
}

// admit counts the text of an untrusted rule, and records a fault if the list has too much.
func (c *compiler) admit(r *Rule) bool {
	texts := slices.Concat([]string{r.Scheme, r.Host, r.Path, r.To}, r.Unless, r.Query)
	for _, headers := range []map[string]string{r.Headers, r.UnlessHeaders} {
		for name, value := range headers {
			texts = append(texts, name, value)
		}
	}
	err := c.pricer.CountRule(texts...)
	if err != nil {
		c.fail("", -1, err)
	}
	return err == nil
}

// parse validates a rule. The result is usable only if no fault was recorded.
func (c *compiler) parse(from Rule) rule {
	r := rule{Rule: from}
	r.Unless, r.Query, r.Headers, r.UnlessHeaders = slices.Clone(from.Unless), nil, nil, nil
	if r.Scheme != "" && r.Scheme != "http" && r.Scheme != "https" {
		c.check("scheme", r.Scheme, errors.New("is unknown: write http or https in lower case, or nothing for both"))
	}
	r.host = c.parseHost(r.Host)
	names := captures{host: r.host}
	r.path, names.path = c.parseExpression("path", r.Path, ofPath)
	if r.movesPage() {
		c.check("path", r.Path, checkNoBareAddress(r.Path))
	}
	if len(r.Unless) > 0 {
		r.unless = c.parseUnless(r.Unless)
	}
	if len(from.Query)+len(from.Headers)+len(from.UnlessHeaders) > 0 {
		r.conditions, names.query = c.parseConditions(&from)
		names.hasHeaders = r.hasHeaders()
	}
	if r.To != "" && !c.mustStop() { // or the groups that it refers to may not have been parsed
		r.target = c.parseTarget(r.To, r.DropQuery, names)
	}
	if err := checkStatus(r.Status, r.To != ""); err != nil {
		c.fail("status", -1, err)
	}
	return r
}

func (c *compiler) parseHost(text string) hostPattern {
	if !c.isReadable("host", text) {
		return hostPattern{invalid: true}
	}
	host, err := parseHostPattern(text)
	c.check("host", text, err)
	return host
}

func (c *compiler) parseTarget(text string, dropQuery bool, from captures) *target {
	if !c.isReadable("to", text) {
		return nil
	}
	c.size += pieceSize * strings.Count(text, "$")
	t, err := parseTarget(text, dropQuery, from)
	c.check("to", text, err)
	return t
}

func (c *compiler) parseUnless(texts []string) *expressionSet {
	set := new(expressionSet)
	for i, text := range texts {
		if c.mustStop() {
			break
		}
		e, _ := c.parseExpression(unlessField(i), text, ofUnless)
		set.list = append(set.list, e)
	}
	return set
}

func unlessField(i int) string { return "unless[" + strconv.Itoa(i) + "]" }

// parseExpression returns nils after recording a fault.
func (c *compiler) parseExpression(field, text string, of *subject) (*expression, *regex.Expr) {
	c.expressions++
	if text == "" && of.ifEmpty != "" {
		c.check(field, text, errors.New(of.ifEmpty))
		return nil, nil
	}
	if !c.isReadable(field, text) {
		return nil, nil
	}
	e, parsed, err := c.expressionFor(text, of)
	if err != nil {
		offset, explained := explainSyntax(text, err, of)
		c.fail(field, offset, explained)
		return nil, nil
	}
	e.uses++
	c.size += pieceSize * cmp.Or(e.writtenSize, e.Instructions)
	for _, opening := range e.Openings.List {
		c.size += len(opening.Text)
	}
	return e, parsed
}

// expressionFor returns the expression that all uses of text for a subject share.
func (c *compiler) expressionFor(text string, of *subject) (*expression, *regex.Expr, error) {
	key := expressionKey{text, of.isVerbatim, of == ofQuery}
	if known, isKnown := c.known[key]; isKnown {
		if known.parsed == nil {
			known.parsed = c.pricer.Cache.Valid(text)
			c.known[key] = known
		}
		err := c.pricer.Reuse(known.parsed, known.Price)
		return known.expression, known.parsed, err
	}
	parsed, err := c.pricer.Parse(text, false)
	if err != nil {
		return nil, nil, err
	}
	e, err := newExpression(parsed, &c.pricer, of, c.spellings)
	if err == nil {
		c.known[key] = knownExpression{expression: e}
	}
	return e, parsed, err
}

// explainSyntax returns err with its offset, and with a better remedy if the expression was written for PCRE.
func explainSyntax(text string, err error, of *subject) (offset int, _ error) {
	if _, isSyntax := errors.AsType[*syntax.Error](err); !isSyntax {
		return -1, err
	}
	_, fault := regex.Parse(text)
	switch rest := text[fault.Offset:]; {
	case !fault.OnlyPCRE:
	case strings.HasPrefix(rest, "(?!"), strings.HasPrefix(rest, "(?<!"):
		err = fmt.Errorf("%s has a negative lookaround at offset %d, which RE2 lacks: %s",
			quote(text), fault.Offset, of.ifLookaround)
	default:
		err = fmt.Errorf("%s: %w", quote(text), fault.WithoutAdvice())
	}
	return fault.Offset, err
}

func checkStatus(status int, hasTarget bool) error {
	switch {
	case status == 0:
	case hasTarget && !slices.Contains([]int{301, 302, 303, 307, 308}, status):
		return fmt.Errorf("%d does not redirect: write 301, 302, 303, 307 or 308, or remove To for a bare status; "+
			"to serve another path, remove both To and Status, and use package rewrite", status)
	case hasTarget:
	case status < 200 || status > 599:
		return fmt.Errorf("%d is no final status: write one such as 404 or 410, or none to end the search", status)
	case status/100 == 3:
		return fmt.Errorf("%d needs a target: write To, or a status such as 410", status)
	}
	return nil
}

// build compiles the expressions of l. That takes most of the time, so it follows all the checks.
func (c *compiler) build(l *List) {
	families, repeats := findFamilies(l.rules), automata.Repeats{}
	for c.index = range l.rules {
		r := &l.rules[c.index]
		f := families.of(r)
		if f == nil || f.rules[0] == c.index {
			g := r.group
			g.rules, g.paths.list, r.family = append(g.rules, c.index), append(g.paths.list, r.path), f
		}
		if r.conditions != nil {
			c.compileConditions(r.conditions)
			l.headers = r.conditions.appendHeaderNames(l.headers)
			l.readsQuery = l.readsQuery || r.hasQuery()
		}
		if r.family != nil {
			_, _ = f.queries.compile(repeats, &c.pricer) // compileConditions reports the faults of each rule
		}
		if r.target != nil {
			r.target.fixed = l.fixedLocation(r.target)
		}
		if r.unless != nil {
			i, err := r.unless.compile(repeats, &c.pricer)
			c.check(unlessField(i), r.Unless[i], err)
		}
	}
	l.headers = slices.Clone(sortedSet(l.headers))
	l.hosts.complete()
	for _, g := range l.hosts.groups {
		i, err := g.paths.compile(repeats, &c.pricer)
		c.index = g.rules[i]
		c.check("path", l.rules[c.index].Path, err)
	}
}

// sortedSet sorts names, and returns them without repetitions.
func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

func quote(text string) string { return quoted.Text(text, 64) }
