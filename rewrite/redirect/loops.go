package redirect

// Following redirects through a List, to find those that never end.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
)

// No address is followed twice, but each host can walk the rules without one anew. These limits
// keep the work linear even then.
const (
	freeHops         = 4 // of each walk, so that a short loop is always found
	hopsPerRule      = 32
	passedOverPerHop = 64
	bytesPerHop      = 2048
)

// maxRedirects is how many redirects a browser follows, by the Fetch standard.
const maxRedirects = 20

// maxShownHops is how many addresses of a loop its finding has.
const maxShownHops = 4

var schemes = []string{"https", "http"}

// A hop is a request without its query, which no rule looks at, and the rule that redirects it.
type hop struct {
	url  rewrite.URL
	rule int
}

// A walker follows redirects as a browser would.
type walker struct {
	list     *List
	hops     int // that are left
	followed map[rewrite.URL]bool
	reported map[int]bool
	found    rewrite.RuleErrors
}

func (l *List) findLoops() rewrite.RuleErrors {
	thrifty := *l
	thrifty.limits.Budget, thrifty.maxPassedOver = automata.NewBudget(l.limits.Regexp, 1), passedOverPerHop
	thrifty.limits.MaxLength = min(l.limits.MaxLength, bytesPerHop)
	w := walker{list: &thrifty, hops: hopsPerRule * len(l.rules), followed: map[rewrite.URL]bool{}, reported: map[int]bool{}}
	for i := range l.rules {
		for _, u := range l.rules[i].samples() {
			if !w.reported[i] {
				w.walk(u)
			}
		}
	}
	return w.found
}

// samples returns a few requests that r probably redirects. They have no host if r has none.
func (r *rule) samples() (urls []rewrite.URL) {
	if r.target == nil {
		return nil
	}
	expr, _ := regex.Parse(r.Path) // Compile has accepted it
	u := rewrite.URL{Host: strings.ReplaceAll(r.host.key, anyLabel, "any")}
	for _, path := range expr.Samples() {
		u.Path = "/" + strings.TrimPrefix(path, "/")
		for _, scheme := range schemes {
			u.Scheme = cmp.Or(r.Scheme, scheme)
			urls = append(urls, u)
		}
	}
	return urls
}

// walk reports the loop that u leads into, unless an earlier walk has been there.
func (w *walker) walk(u rewrite.URL) {
	var trail []hop
	uses := map[int]int{} // by rule
	for !w.followed[u] {
		rule, next, ok := w.follow(u)
		if !ok || len(trail) >= freeHops && w.hops <= 0 {
			return
		}
		uses[rule]++
		if uses[rule] > maxRedirects {
			first := slices.IndexFunc(trail, func(h hop) bool { return h.rule == rule })
			w.report(rule, fmt.Errorf("the redirects from %v come back to this rule more than %d times, after which browsers give up: "+
				"exempt its own targets with Unless", trail[first], maxRedirects))
			return
		}
		w.hops--
		w.followed[u] = true
		trail, u = append(trail, hop{u, rule}), next
	}
	if start := slices.IndexFunc(trail, func(h hop) bool { return h.url == u }); start >= 0 {
		w.reportLoop(trail[start:])
	}
}

// follow returns the rule that redirects u and the next request, if the list is certain to get that.
func (w *walker) follow(u rewrite.URL) (rule int, next rewrite.URL, ok bool) {
	err := new(rewrite.Input).Clean(&u, nil)
	if err != nil {
		return -1, next, false
	}
	answer, _ := w.list.Find(u) // a refusal has no Location
	location, _, _ := strings.Cut(answer.Location, "#")
	next, err = rewrite.ParseTarget(u.Scheme, u.Host, location)
	if location == "" || err != nil || portOf(next.Scheme, next.Host) != hostname.DefaultPort(next.Scheme) {
		return -1, next, false
	}
	next.Host, _ = hostname.Split(next.Host)
	withQuery := next
	next.RawQuery = ""
	if next == u { // only a query that goes on growing makes this a loop
		again, _ := w.list.Find(withQuery)
		return answer.Rule, next, again.Location != ""
	}
	return answer.Rule, next, next.Host == u.Host || w.isNamed(next.Host)
}

// isNamed reports whether the Host of some rule matches a name.
func (w *walker) isNamed(name string) (found bool) {
	for _, scheme := range schemes {
		w.list.hosts.visitNamed(scheme, name, func(*group) { found = true })
	}
	return found
}

// report adds a finding for a rule, unless it has one.
func (w *walker) report(rule int, err error) {
	if !w.reported[rule] {
		w.reported[rule] = true
		w.found = append(w.found, &rewrite.RuleError{Index: rule, Param: "to", Offset: -1, Err: err})
	}
}

// reportLoop reports the first rule of a loop.
func (w *walker) reportLoop(loop []hop) {
	first := slices.MinFunc(loop, func(a, b hop) int { return a.rule - b.rule })
	start := slices.Index(loop, first)
	var way []string
	for i := range min(len(loop), maxShownHops) {
		way = append(way, loop[(start+i)%len(loop)].String())
	}
	if len(loop) > maxShownHops {
		way = append(way, fmt.Sprintf("%d more", len(loop)-maxShownHops))
	}
	remedy := "redirect to an address that is served, or narrow one of these rules"
	if len(loop) == 1 {
		remedy = "the query grows each time, so set DropQuery or redirect to another path"
	}
	err := fmt.Errorf("the redirects never end, because they loop through %s: %s", strings.Join(way, ", "), remedy)
	w.report(first.rule, err)
}

func (h hop) String() string {
	if h.url.Host == "" {
		h.url.Scheme = ""
	}
	return fmt.Sprintf("%s (rule %d)", quote(h.url.String()), h.rule)
}
