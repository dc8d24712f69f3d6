package nginx

// This file translates the condition of an if.

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A comparison is what stands between the parentheses of an if.
type comparison struct {
	variable, operand    string
	negated, regex, fold bool
}

func parseComparison(args []string) (c comparison, ok bool) {
	// A parenthesis is a word of its own, or part of its neighbour.
	text, opened := strings.CutPrefix(strings.Join(args, "\x00"), "(")
	text, closed := strings.CutSuffix(text, ")")
	words := strings.Split(strings.TrimSuffix(strings.TrimPrefix(text, "\x00"), "\x00"), "\x00")
	if len(words) == 1 {
		words = append(words, "~", "^[^0]|..") // neither empty nor 0
	}
	if !opened || !closed || len(words) != 3 {
		return c, false
	}
	operator, negated := strings.CutPrefix(words[1], "!")
	c = comparison{words[0], words[2], negated, operator == "~" || operator == "~*", operator == "~*"}
	return c, c.regex || operator == "=" && !strings.Contains(c.operand, "$")
}

// expr returns an expression that is found in the values that fit the operand.
func (c comparison) expr() string {
	switch {
	case !c.regex:
		return "^" + regexp.QuoteMeta(c.operand) + "$"
	case c.fold:
		return "(?i)" + c.operand
	}
	return c.operand
}

// conditions returns alternatives that select the requests for which c holds.
func (r *snippetReader) conditions(c comparison) (list []condition, ok bool) {
	if _, err := regex.ParsePCRE(c.expr()); err != nil {
		return nil, false
	}
	matches := lazyMatch(c.expr())
	holds := func(value string) bool { return matches(value) != c.negated }
	switch family, name, _ := strings.Cut(c.variable, "_"); {
	case c.variable == "$host", c.variable == "$http_host", c.variable == "$best_http_host":
		list = c.onHost(holds)
		if c.variable != "$host" && (c.negated || c.regex || strings.Contains(c.operand, ":")) {
			// These two include the port.
			tests := append(c.onValue("Host", false)[0], route.Condition{Name: "Host", Test: route.Present})
			list = append(list, condition{host: func(string) bool { return true }, when: route.Conditions{Headers: tests}, unsure: true})
		}
	case c.variable == "$request_method":
		list = c.onMethod(holds)
	case c.variable == "$scheme":
		for _, scheme := range []string{"http", "https"} {
			if holds(scheme) {
				list = append(list, condition{when: route.Conditions{Scheme: scheme}})
			}
		}
	case family == "$http":
		for _, tests := range c.onValue(strings.ReplaceAll(name, "_", "-"), matches("")) {
			list = append(list, condition{when: route.Conditions{Headers: tests}})
		}
	case family == "$arg" && !strings.Contains(c.operand, "%") && !strings.Contains(c.expr(), `\+`): // nginx does not decode it
		for _, tests := range c.onValue(name, matches("")) {
			list = append(list, condition{when: route.Conditions{Query: tests}})
		}
	default:
		return nil, false
	}
	return list, !slices.ContainsFunc(list, func(c condition) bool { return judge.Route(route.Pattern{}, c.when, r.o.cluster) != nil })
}

// onValue returns alternative tests of a header or a parameter. To nginx, one that is
// absent is empty.
func (c comparison) onValue(name string, matchesEmpty bool) [][]route.Condition {
	test := route.Condition{Name: name, Value: c.operand}
	if c.regex {
		test.Test, test.Value = route.Matches, `(?s:.*?)`+regex.Enclose(c.expr())+`(?s:.*)`
	}
	if c.negated {
		test.Test = test.Test.Not()
	}
	switch {
	case !matchesEmpty:
		return [][]route.Condition{{test}}
	case c.negated:
		return [][]route.Condition{{{Name: name, Test: route.Present}, test}}
	}
	return [][]route.Condition{{test}, {{Name: name, Test: route.Absent}}}
}

// onHost decides at once for a plain name, and tests the header under a wildcard. A
// route.Request need not provide that header.
func (c comparison) onHost(holds func(string) bool) []condition {
	isWildcard := func(name string) bool { return name == "" || name[0] == '*' }
	c.operand, c.regex, c.fold = strings.ReplaceAll(c.expr(), "$", `\.?(?::\d*)?$`), true, true
	return []condition{
		{host: func(name string) bool { return !isWildcard(name) && holds(name) }},
		{host: isWildcard, when: route.Conditions{Headers: c.onValue("Host", false)[0]}},
		{host: isWildcard, when: route.Conditions{Headers: []route.Condition{{Name: "Host", Test: route.Absent}}}, unsure: true},
	}
}

var (
	methodName = regexp.MustCompile(`[A-Z][-A-Z]{2,}`)
	isNameList = regexp.MustCompile(`^(?:[(|)^$]|\(\?:|[-A-Za-z]{3,})*$`).MatchString
)

// onMethod tries the usual methods and those that c names.
func (c comparison) onMethod(holds func(string) bool) []condition {
	var out condition
	const usual = " GET HEAD POST PUT PATCH DELETE OPTIONS TRACE CONNECT PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK "
	isFragment := func(name string) bool {
		return c.regex && strings.Contains(usual, name) && !strings.Contains(usual, " "+name+" ")
	}
	methods := methodName.FindAllString(usual+strings.ToUpper(c.operand), -1)
	slices.Sort(methods)
	methods = slices.Compact(methods)
	for _, method := range methods {
		if holds(method) {
			out.when.Methods = append(out.when.Methods, method)
		} else {
			out.spared = append(out.spared, method)
		}
	}
	// An expression that is more than a list of names may match any other method.
	switch others := c.negated || !isNameList(c.operand) || slices.ContainsFunc(methods, isFragment); {
	case out.spared == nil:
		out.when.Methods = nil
	case out.when.Methods == nil && others:
		out.when.Methods = []string{"OTHER"}
	case out.when.Methods == nil:
		return nil
	case !others:
		out.spared = nil
	}
	return []condition{out}
}

// testsQuery reports whether an expression for $request_uri may be meant for the query.
func testsQuery(expr string) bool {
	re, err := syntax.Parse(lookaround.ReplaceAllString(expr, ""), syntax.Perl)
	return err != nil || querySign.MatchString(expr) || !needsPathSign(re)
}

// needsPathSign reports whether re spells out a slash or a dot in each of its matches.
func needsPathSign(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral:
		return strings.ContainsAny(string(re.Rune), "/.")
	case syntax.OpConcat, syntax.OpCapture:
		return slices.ContainsFunc(re.Sub, needsPathSign)
	case syntax.OpPlus, syntax.OpRepeat:
		return re.Sub[0].Op != syntax.OpAnyCharNotNL && needsPathSign(re.Sub[0])
	case syntax.OpAlternate:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !needsPathSign(sub) })
	}
	return re.Op == syntax.OpAnyCharNotNL // a dot that nobody escaped
}

// paths returns the paths for which c holds, or more of them and false.
func (r *snippetReader) paths(c comparison) (a area, ok bool) {
	if r.chained && c.variable != "$request_uri" {
		return everywhere, false
	}
	text := c.operand
	if !c.regex {
		text = c.expr()
	}
	a, ok = r.parseArea(text, c.fold)
	if c.variable == "$request_uri" && a != everywhere {
		r.withQuery = true
		if testsQuery(text) {
			a, ok = beginningOf(text, c.fold), false
		} else if a.kind != route.TextPrefix && (r.captures == nil || !r.captures.Anchored() || !r.captures.OpenEnded()) {
			r.report.Warn(CodeVariable, r.at, "$request_uri includes the query, but only the path is tested here: write $uri")
		}
	}
	if !c.negated {
		return a, ok
	}
	r.captures = nil
	if outside, plain := a.not(text); ok && plain && r.isValid(outside) {
		return outside, true
	}
	return everywhere, false
}

var (
	querySign      = regexp.MustCompile(`\\\?|\[\?|[=&%]`)
	lookaround     = regexp.MustCompile(`\(\?<?[!=][^()]*\)`)
	finalLookahead = regexp.MustCompile(`\(\?!([^()]+)\)(?:\.\*\$?)?$`)
)

// parseArea returns the paths in which an expression matches, and keeps it for its
// captures. If it is unsupported, it returns at least those paths, and false.
func (r *snippetReader) parseArea(text string, fold bool) (area, bool) {
	if m := finalLookahead.FindStringSubmatch(text); m != nil {
		if others, ok := snippet.Complement(m[1], fold || strings.HasPrefix(text, "(?i)")); ok {
			text = strings.TrimSuffix(text, m[0]) + others
		}
	}
	wider := lookaround.ReplaceAllString(text, "(?:)")
	e, err := regex.ParsePCRE(wider)
	if err != nil {
		return beginningOf(text, fold), false
	}
	escaped, _ := e.Escaped() // an area is compared with escaped paths
	a := searchArea(escaped, fold)
	if _, never := e.Unescaped(); never || !r.isValid(a) {
		return beginningOf(text, fold), false
	}
	r.captures = e
	if fold {
		r.captures, _ = regex.ParsePCRE("(?i)" + wider)
	}
	return a, wider == text
}

// beginningOf returns the paths that begin as all matches of an expression do.
func beginningOf(expr string, fold bool) area {
	expr, anchored := strings.CutPrefix(expr, "^")
	if text := regex.Beginning(expr); anchored && regex.IsPlainPath(text) && len(text) <= dialect.MaxBeginning {
		return literalArea(route.TextPrefix, text, fold)
	}
	return everywhere
}

func (r *snippetReader) isValid(a area) bool {
	return judge.Pattern(a.pattern("", 0), r.o.cluster) == nil
}

var assignment = regexp.MustCompile(`set\s+["']?(\$\w+)`)

// findAssigned records the variables that o's snippets set, which then no longer describe
// the request.
func (o *object) findAssigned() {
	o.assigned = make(map[string]bool)
	for _, m := range assignment.FindAllStringSubmatch(o.Get("server-snippet").Text+o.Get("configuration-snippet").Text, -1) {
		o.assigned[strings.ToLower(m[1])] = true
	}
}
