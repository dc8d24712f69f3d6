package analysis

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// This file turns what could not be proved into requests that may show a difference.

// A doubt is the result of an attempt to prove two rewritings equal. It says why the proof failed,
// and for which URLs the two may differ. The zero value means that they are proved equal.
type doubt struct {
	reason   string
	suspects []suspect
}

// A suspect is a set of URLs that two rewritings may treat differently. Only a replay can confirm
// that they do.
type suspect struct {
	facts facts          // about the host and the query
	paths []string       // example paths, or nil if any path will do
	steps []inspect.Step // rules from which to derive more requests; see variations
}

const maxSuspects = 24

func (d *doubt) isFull() bool { return len(d.suspects) >= maxSuspects }

// add makes d include another doubt.
func (d *doubt) add(other doubt) {
	d.reason, d.suspects = cmp.Or(d.reason, other.reason), append(d.suspects, other.suspects...)
}

// requests returns the requests to replay for the suspects of d. They are derived from base, and
// the simplest come first, so that a finding gets a simple example.
func (d doubt) requests(base Request) []Request {
	var plain, varied []Request
	for _, s := range d.suspects {
		r, first := s.facts.example(base), len(plain)
		if s.paths == nil {
			plain = append(plain, r)
		}
		for _, path := range s.paths {
			plain = append(plain, r.withPath(path))
		}
		if s.steps != nil {
			varied = append(varied, variations(plain[first], s.steps)...)
		}
	}
	return append(plain, varied...)
}

// variations returns requests like r, with hosts and queries that the steps may treat
// differently.
func variations(r Request, steps []inspect.Step) []Request {
	list := []Request{r.withParam("x", "1")}
	vary := func(change func(u *rewrite.URL)) {
		list = append(list, r)
		change(&list[len(list)-1].URL)
	}
	name, port := hostname.Split(r.URL.Host)
	vary(func(u *rewrite.URL) { u.Host = name + ":" + cmp.Or(port, "8443") })
	vary(func(u *rewrite.URL) { u.Host = strings.ToUpper(u.Host) })
	vary(func(u *rewrite.URL) { u.Host = "a." + u.Host })
	vary(func(u *rewrite.URL) { u.RawQuery = strings.TrimSuffix("x=1&"+u.RawQuery, "&") })
	vary(func(u *rewrite.URL) { u.RawQuery += "&" })
	seen := make(map[string]bool)
	for i := range steps {
		for _, name := range namesIn(&steps[i]) {
			if !seen[name] {
				seen[name] = true
				list = append(list, r.withParam(name, "1"), r.withParam(name, "2")) // one can equal what a rule sets
				vary(func(u *rewrite.URL) { u.RawQuery = r.withParam(name, "1").URL.RawQuery + "&" })
			}
		}
		list = append(list, samples(r, &steps[i])...)
	}
	return list
}

// namesIn returns names of query parameters that a step drops, renames or gives a default.
func namesIn(s *inspect.Step) (names []string) {
	for _, f := range s.Pass.Fates {
		names = append(names, f.Name)
	}
	for _, prefix := range s.Pass.Prefixes {
		names = append(names, prefix, prefix+"x")
	}
	if hasOp(s, rewrite.OpDefaultQuery) {
		names = append(names, s.Args[0])
	}
	return names
}

// samples returns requests like r that the step s is likely to change. They are needed where the
// analysis could not follow s, and so has no example of its own.
func samples(r Request, s *inspect.Step) (list []Request) {
	switch {
	case hasOp(s, rewrite.OpLowerPath):
		list = []Request{r.withPath(r.URL.Path + "X"), r.withPath(strings.TrimSuffix(r.URL.Path, "/") + "/X")}
		return append(list, withUpperCaseValues(r)...)
	case hasOp(s, rewrite.OpReplaceHostSuffix):
		r.URL.Host = "a." + s.Args[0]
		return []Request{r}
	case hasOp(s, rewrite.OpHostFromPathPrefix):
		for _, allowed := range append([]string{"other.example"}, s.Args...) {
			list = append(list, r.withPath(strings.Replace("/"+allowed, "/.", "/a.", 1)+"/"))
		}
	case s.Paths != nil:
		var labels []string
		for _, label := range s.URL.Host {
			labels = append(labels, cmp.Or(label.Text, "x"))
		}
		r.URL.Host = cmp.Or(strings.Join(labels, "."), r.URL.Host)
		for _, pair := range s.URL.Pairs {
			if pair.Group > 0 {
				pair.Value = "x"
			}
			r = r.withParam(pair.Name, pair.Value)
		}
		list = []Request{r.withPath(fillOutline(exampleOutline(s.Paths[0]), "y", "z"))}
		if sub := s.Paths[0]; !sub.OnlyTestsSlashes && strings.Contains(sub.Outlines[0], inspect.AnySegment) { // its segments may need some text
			list = append(list, r.withPath(regex.Example(sub.Expr)))
		}
		if mayMatchAgain(s.Paths[0]) {
			list = append(list, withTwoMatches(r, s.Paths[0].Expr)...)
		}
	}
	return list
}

// withTwoMatches returns r with paths in which an expression probably matches twice.
func withTwoMatches(r Request, expression string) (list []Request) {
	expr, err := regex.Parse(expression)
	if err != nil {
		return nil
	}
	for _, text := range expr.Samples() {
		segment := "/" + strings.TrimPrefix(text, "/")
		list = append(list, r.withPath(segment+segment))
	}
	return list
}

// withUpperCaseValues returns r once for each value of its query, with that one in upper case.
// A rule may move it into the path, and may need the others as they are.
func withUpperCaseValues(r Request) (list []Request) {
	pairs := strings.Split(r.URL.RawQuery, "&")
	for i, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		if value == "" {
			continue
		}
		pairs[i] = name + "=" + strings.ToUpper(value)
		r.URL.RawQuery = strings.Join(pairs, "&")
		list = append(list, r)
		pairs[i] = pair
	}
	return list
}
