package rewrite

// Explain: what each rule does to a URL, by running the rules one by one.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/sieve"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/query"
)

// A StepCode says what one rule did to a URL.
type StepCode string

const (
	StepChanged    StepCode = "changed"     // it changed the URL
	StepUnchanged  StepCode = "unchanged"   // it matched, but the URL is the same
	StepNoMatch    StepCode = "no-match"    // its prefix, pattern or name did not match
	StepSkipped    StepCode = "skipped"     // path and query rules do not apply to the path "*"
	StepGuard      StepCode = "guard"       // extra leading slashes were dropped
	StepRefused    StepCode = "refused"     // it, or the check of the result, refused the URL
	StepNotReached StepCode = "not-reached" // an earlier rule made with Last ended the hook
)

// A Step records the effect of one rule on a URL.
type Step struct {
	Rule          int // index in the slice passed to Compile, or -1 for the final check
	Action        Action
	Origin        Origin
	Before, After URL
	Code          StepCode
	Err           error // if Code is StepRefused
}

// Explain traces the rules of one hook on u and returns a Step for each, in
// execution order. The Result and error are the same as Apply's. If the URL is
// rejected, the last Step says why. A final Step with Rule -1 appears if the
// check of the result changed or rejected it.
//
// Explain is meant for debugging and tools. It allocates and is much slower than Apply. Once the paths that
// prefix actions have matched add up to 64 MiB, the trace ends with a refusal, even if Apply accepts the URL.
func (p *Program) Explain(h Hook, u URL) ([]Step, Result, error) {
	return p.explain(h, u, false)
}

func (p *Program) explain(h Hook, u URL, brief bool) ([]Step, Result, error) {
	after := u
	result, err := p.Apply(h, &after, nil)
	if p == nil || !h.Valid() {
		return nil, result, err
	}
	hook := &p.hooks[h.index()]
	if hook.touches == 0 {
		return nil, result, err
	}
	e := newExplainer(hook, u)
	e.brief = brief
	e.run()
	if err != nil {
		e.refuse(err)
	}
	return e.trace, result, err
}

// An explainer runs the rules of a hook one by one, without fusion. Tests
// compare the fused program with it, so the two share as little code as
// possible.
type explainer struct {
	hook  *hookProgram
	limit int
	input URL
	url   URL
	pairs []string // the query, split at "&"
	trace []Step

	budget     automata.Budget
	overBudget *step // the rule at which the search of a list has been refused, or nil

	spelled escape.DotCount // by the rules that have matched
	copied  int             // the bytes of the paths that actions without a pattern have matched

	expanded bool // a template has replaced the path
	brief    bool // lists and tables are searched by their index, and the trace ends with the hook
}

func newExplainer(hook *hookProgram, u URL) *explainer {
	return &explainer{hook: hook, limit: hook.maxLength, budget: hook.budget, input: u, url: u, pairs: splitQuery(u.RawQuery)}
}

// next returns the first step from i on that has to be traced. If a list begins there, it is searched.
func (e *explainer) next(i int, ended bool) int {
	if e.brief && ended {
		return len(e.hook.steps)
	}
	for !ended && e.url.Path != "*" && e.hook.lists[i] != nil {
		q := listSearch{list: e.hook.lists[i], hook: e.hook, s: new(Scratch), budget: e.budget, url: e.draft()}
		q.find()
		e.budget = q.budget
		if q.err != nil {
			e.overBudget = &e.hook.steps[q.best.step]
		}
		if !e.brief {
			break
		}
		if q.best.rank != sieve.None {
			return int(q.best.step)
		}
		i = q.list.end
	}
	if e.brief && i < len(e.hook.steps) && e.hook.steps[i].tabled {
		t := e.hook.tableOf(i)
		i = t.next(e.url.Path, rankOf(i, 0), nil).step()
		if i == t.end {
			return e.next(i, ended)
		}
	}
	return i
}

func (e *explainer) draft() draft {
	return draft{e.url.Host, e.url.Path, queryState{text: e.url.RawQuery, noPairs: len(e.pairs) == 0}}
}

// refuse ends the trace with Apply's error. If a URL has two problems, the
// explainer may have found the other one first.
func (e *explainer) refuse(err error) {
	if last := &e.trace[len(e.trace)-1]; last.Err != nil {
		last.Err = err
		return
	}
	e.trace = append(e.trace, Step{Rule: -1, Before: e.url, After: e.url, Code: StepRefused, Err: err})
}

func splitQuery(query string) []string {
	if query == "" {
		return nil
	}
	return strings.Split(query, "&")
}

func (e *explainer) run() {
	if e.hook.touches&PathChanged != 0 && e.url.Path != "*" && !strings.HasPrefix(e.url.Path, "/") {
		e.trace = append(e.trace, Step{Rule: -1, Before: e.url, After: e.url, Code: StepRefused, Err: ErrPath})
		return
	}
	ended := false
	for i := e.next(0, ended); i < len(e.hook.steps); i = e.next(i+1, ended) {
		s := &e.hook.steps[i]
		before := e.url
		t := Step{Rule: s.rule, Action: s.action, Origin: s.origin, Before: before, After: before, Code: StepNotReached}
		if s.last {
			t.Action = Last(s.action)
		}
		if ended {
			e.trace = append(e.trace, t)
			continue
		}
		matched, err := e.step(s)
		if matched {
			e.spelled = e.spelled.Plus(s.spelled())
		}
		t.After, t.Code, ended = e.url, StepNoMatch, matched && s.last
		switch {
		case err != nil:
			t.Code, t.Err, t.After = StepRefused, err, before
		case e.input.Path == "*" && opInfo[s.action.op].touches&(PathChanged|QueryChanged) != 0:
			t.Code = StepSkipped
		case e.url != before:
			t.Code = StepChanged
		case matched:
			t.Code = StepUnchanged
		}
		e.trace = append(e.trace, t)
		if err != nil {
			return
		}
	}
	before := e.url
	err := e.checkResult()
	switch {
	case err != nil:
		e.trace = append(e.trace, Step{Rule: -1, Before: before, After: before, Code: StepRefused, Err: err})
	case e.url != before:
		e.trace = append(e.trace, Step{Rule: -1, Before: before, After: e.url, Code: StepGuard})
	}
}

// checkResult checks the final URL, and reduces a new leading "//" to one slash.
func (e *explainer) checkResult() error {
	path := e.url.Path
	if path != e.input.Path && !doubleSlash(e.input.Path) && doubleSlash(path) {
		path = "/" + strings.TrimLeft(path, `/\`)
	}
	if e.expanded && !escape.HasValidEscapes(path) {
		return ErrPath
	}
	if escape.CountDots(path).Exceeds(escape.CountDots(e.input.Path), e.spelled) {
		return ErrDotSegment
	}
	if path != e.input.Path && len(path) > e.limit || e.url.RawQuery != e.input.RawQuery && len(e.url.RawQuery) > e.limit {
		return ErrTooLong
	}
	e.url.Path = path
	return nil
}

// step runs one action on e.url and reports whether it matched. Its callers keep each path, whereas fusion makes only one.
func (e *explainer) step(s *step) (matched bool, err error) {
	size := len(e.url.Path)
	matched, err = e.apply(s)
	if matched && s.sub == nil && s.touches()&PathChanged != 0 {
		e.copied += size
	}
	if e.copied > maxTableWork {
		return matched, fmt.Errorf("rewrite: the trace ends here, since too many rules match so long a path: %w", ErrTooLong)
	}
	return matched, err
}

func (e *explainer) apply(s *step) (matched bool, err error) {
	u := &e.url
	if u.Path == "*" && opInfo[s.action.op].touches&(PathChanged|QueryChanged) != 0 {
		return false, nil
	}
	switch s.op {
	case OpSetHost:
		u.Host = s.args[0]
		return true, nil
	case OpSetHostname, OpSetPort, OpReplaceHostSuffix:
		in, a := authorityInst(s), authority{u.Scheme, u.Host}
		outcome, err := in.editHost(&a, nil)
		if err == nil {
			u.Host = a.host
		}
		return outcome == onMatch, err
	case OpSetScheme:
		u.Scheme = s.args[0]
		return true, nil
	case OpHostFromPathPrefix:
		parts := strings.SplitN(u.Path, "/", 3)
		if len(parts) < 3 {
			return false, nil
		}
		if !hostAllowed(parts[1], e.hook.allowedHosts) {
			return true, ErrHost
		}
		u.Host, u.Path = parts[1], "/"+parts[2]
		return true, nil
	case OpSetPath:
		u.Path = s.args[0]
		return true, nil
	case OpAddPathPrefix:
		u.Path = s.args[0] + u.Path
		return true, nil
	case OpStripPathSegments:
		segments := strings.Split(u.Path[1:], "/")
		count := len(segments)
		if segments[count-1] == "" {
			count--
		}
		if count < s.segments() {
			return false, nil
		}
		u.Path = "/" + strings.Join(segments[s.segments():], "/")
		return true, nil
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		return e.prefix(s), nil
	case OpRewritePath, OpReplacePathRegex, OpRewritePathTemplate, OpRewriteURL:
		return e.substitute(s)
	case OpLowerPath:
		var b strings.Builder
		for path := u.Path; path != ""; path = path[len(firstOctet(path)):] {
			octet := firstOctet(path)
			switch c, width := escape.OctetAt(octet, 0); {
			case width == 1:
				b.WriteByte(lower(c))
			case c == lower(c):
				b.WriteString(octet)
			default:
				fmt.Fprintf(&b, "%%%x%c", lower(c)>>4, octet[2])
			}
		}
		u.Path = b.String()
		return true, nil
	default:
		return e.query(s), nil
	}
}

// prefix runs an action on the first of its prefixes that matches.
func (e *explainer) prefix(s *step) bool {
	segment := s.bySegment()
	for _, prefix := range s.match {
		rest, ok := cutOctets(e.url.Path, prefix, s.fold)
		endsMidSegment := rest != "" && rest[0] != '/'
		lacksSlash := s.slash == needsSlash && rest == ""
		if !ok || segment && endsMidSegment || lacksSlash {
			continue
		}
		with := ""
		if len(s.args) > 0 {
			with = s.args[0]
		}
		if strings.HasSuffix(with, "/") && strings.HasPrefix(rest, "/") {
			with = with[:len(with)-1]
		}
		e.url.Path = with + rest
		if !strings.HasPrefix(e.url.Path, "/") {
			e.url.Path = "/" + e.url.Path
		}
		return true
	}
	return false
}

// cutOctets removes prefix from path, comparing one byte or escape at a time.
func cutOctets(path, prefix string, fold bool) (rest string, ok bool) {
	for prefix != "" {
		if path == "" {
			return "", false
		}
		p, q := firstOctet(path), firstOctet(prefix)
		a, b := canonical(p), canonical(q)
		if fold && len(a) == 1 && len(b) == 1 {
			a, b = strings.ToLower(a), strings.ToLower(b)
		}
		if a != b {
			return "", false
		}
		path, prefix = path[len(p):], prefix[len(q):]
	}
	return path, true
}

// firstOctet returns the escape or the byte that s begins with.
func firstOctet(s string) string {
	if _, ok := escape.Octet(s, 0); ok {
		return s[:3]
	}
	return s[:1]
}

// find returns the matches of the pattern of s. Only the search of a whole list knows what its rules cost.
func (e *explainer) find(s *step, d *draft, scratch *Scratch) ([]int, error) {
	switch {
	case !s.listed:
		return s.sub.findWithin(&e.budget, e.hook, d, scratch)
	case s == e.overBudget:
		return nil, ErrBudget
	}
	matches, err := s.sub.find(d, scratch)
	if err == ErrBudget {
		return nil, nil // the search has ruled it out
	}
	return matches, err
}

func (e *explainer) substitute(s *step) (matched bool, err error) {
	u, d, scratch := &e.url, e.draft(), &Scratch{lent: true}
	matches, err := e.find(s, &d, scratch)
	if err != nil || len(matches) == 0 {
		return false, err
	}
	e.spelled = e.spelled.Plus(s.sub.spelled(&d, matches))
	err = s.sub.replace(&d, matches, "", e.hook, scratch)
	if err != nil {
		return false, err
	}
	u.Host, u.Path, u.RawQuery, e.expanded = d.host, d.path, d.query.text, true
	e.pairs = strings.Split(u.RawQuery, "&")
	if d.query.noPairs {
		e.pairs = nil
	}
	return true, nil
}

// query runs a query action on the list of pairs.
func (e *explainer) query(s *step) (matched bool) {
	remove := func(gone func(pair, key string, ok bool) bool) {
		before := len(e.pairs)
		e.pairs = slices.DeleteFunc(slices.Clone(e.pairs), func(pair string) bool {
			raw, _, _ := strings.Cut(pair, "=")
			key, ok := decodeKey(raw)
			if !ok {
				key = raw
			}
			return gone(pair, key, ok)
		})
		matched = matched || len(e.pairs) < before
	}
	switch s.op {
	case OpDeleteQuery, OpSetQuery:
		remove(func(_, key string, _ bool) bool { return slices.Contains(s.match, key) })
	case OpDeleteQueryPrefix:
		remove(func(pair, _ string, _ bool) bool {
			raw, _, _ := strings.Cut(pair, "=")
			return slices.ContainsFunc(s.match, func(prefix string) bool { return strings.HasPrefix(query.Decode(raw), prefix) })
		})
	case OpDefaultQuery:
		if _, present := query.Find(e.url.RawQuery, s.match[0]); present {
			return false
		}
	case OpKeepQuery:
		matched = true
		remove(func(pair, key string, ok bool) bool {
			return pair == "" || !ok || !slices.Contains(s.match, key)
		})
	case OpDropQuery:
		matched = true
		remove(func(string, string, bool) bool { return true })
	case OpRenameQuery:
		e.pairs = slices.Clone(e.pairs)
		for i, pair := range e.pairs {
			raw, _, _ := strings.Cut(pair, "=")
			if key, ok := decodeKey(raw); ok && key == s.match[0] {
				e.pairs[i] = s.args[1] + pair[len(raw):]
				matched = true
			}
		}
	}
	if s.op == OpAddQuery || s.op == OpSetQuery || s.op == OpDefaultQuery {
		e.pairs = append(e.pairs, s.args[0]+"="+s.args[1])
		matched = true
	}
	e.url.RawQuery = strings.Join(e.pairs, "&")
	return matched
}

// decodeKey decodes the key of a pair. ok is false if an escape is broken.
func decodeKey(raw string) (key string, ok bool) {
	var b strings.Builder
	for i := 0; i < len(raw); i++ {
		switch c := raw[i]; c {
		case '+':
			b.WriteByte(' ')
		case '%':
			o, ok := escape.Octet(raw, i)
			if !ok {
				return "", false
			}
			b.WriteByte(o)
			i += 2
		default:
			b.WriteByte(c)
		}
	}
	return b.String(), true
}
