package redirect

// Following redirects through a List, to find those that never end.

import (
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// No address is followed twice, but each host can walk the rules without one anew. These limits
// keep long walks and costly hops from taking the work that the others need; see totalWork.
const (
	freeHops         = 4 // of each walk, so that a short loop is still found
	hopsPerRule      = 32
	passedOverPerHop = 64
	bytesPerHop      = 2048
)

// maxRedirects is how many redirects a browser follows, by the Fetch standard.
const maxRedirects = 20

// maxShownHops is how many addresses of a loop its finding has.
const maxShownHops = 4

var schemes = []string{"https", "http"}

// steadyHeaders are those that a client sends alike to every scheme and host.
var steadyHeaders = []string{"Accept", "Accept-Encoding", "Accept-Language", "User-Agent"}

// A hop is a request and the rule that redirects it. The URL has no query if no rule looks at that.
type hop struct {
	url        rewrite.URL
	rule       int
	isUnsteady bool // the rule depends on a header that may change with the origin, such as Cookie
}

// A visit is a request that has been followed.
type visit struct {
	url    rewrite.URL
	client *client
}

// A walker follows redirects as a browser would.
type walker struct {
	list     *List
	hops     int     // that are left
	work     int64   // that is left
	client   *client // of the current walk
	followed map[visit]bool
	reported map[int]bool
	found    rewrite.RuleErrors
	ranOut   bool // the work or the budget of a hop has not sufficed for some walk

	hasOpenHosts bool // some Host ends in a {name...}
}

func (l *List) findLoops(exprs *regex.Cache) rewrite.RuleErrors {
	thrifty := *l
	thrifty.limits.Budget = automata.NewBudgetOfLint(l.limits.Pricer.Limits, 1)
	thrifty.maxPassedOver = passedOverPerHop
	thrifty.limits.MaxLength = min(l.limits.MaxLength, bytesPerHop)
	w := walker{list: &thrifty, hops: hopsPerRule * len(l.rules), followed: map[visit]bool{}, reported: map[int]bool{}}
	w.work = l.totalWork()
	w.hasOpenHosts = slices.ContainsFunc(l.rules, func(r rule) bool { return r.host.isOpen() })
	allowed := l.sampleAllowedHosts()
	for i := range l.rules {
		hadRunOut := w.ranOut
		w.client = l.rules[i].sampleClient(exprs)
		for _, u := range l.rules[i].samples(allowed, exprs) {
			if !w.reported[i] {
				w.walk(u)
			}
		}
		if w.ranOut && !hadRunOut {
			w.found = append(w.found, &rewrite.RuleError{Index: i, Offset: -1, Err: errRanOut})
		}
	}
	return w.found
}

// walk reports the loop that u leads into, unless an earlier walk has been there.
func (w *walker) walk(u rewrite.URL) {
	var trail []hop
	uses := map[int]int{} // by rule
	for !w.followed[visit{u, w.client}] {
		if w.work <= 0 {
			w.ranOut = true
			return
		}
		h, next, ok := w.follow(u)
		if !ok || len(trail) >= freeHops && w.hops <= 0 {
			return
		}
		trail = append(trail, h)
		uses[h.rule]++
		if uses[h.rule] > maxRedirects {
			first := slices.IndexFunc(trail, func(earlier hop) bool { return earlier.rule == h.rule })
			w.reportGrowth(trail[first:])
			return
		}
		w.hops--
		w.followed[visit{u, w.client}] = true
		u = next
	}
	if start := slices.IndexFunc(trail, func(h hop) bool { return h.url == u }); start >= 0 {
		w.reportLoop(trail[start:])
	}
}

// follow returns the hop from u and the next request, if the list is certain to get that.
func (w *walker) follow(u rewrite.URL) (h hop, next rewrite.URL, ok bool) {
	h.url = u
	w.work -= workOfHop + workOfByte*int64(len(u.Host)+len(u.Path)+len(u.RawQuery))
	err := new(rewrite.Input).Clean(&u, nil)
	if err != nil {
		return h, next, false
	}
	answer, vary := w.find(u)
	location, _, _ := strings.Cut(answer.Location, "#")
	next, err = rewrite.ParseTarget(u.Scheme, u.Host, location)
	if location == "" || err != nil || portOf(next.Scheme, next.Host) != hostname.DefaultPort(next.Scheme) {
		return h, next, false
	}
	h.rule = answer.Rule
	h.isUnsteady = slices.ContainsFunc(vary, func(name string) bool { return !slices.Contains(steadyHeaders, name) })
	next.Host, _ = hostname.Split(next.Host)
	withQuery := next
	if !w.list.readsQuery {
		next.RawQuery = ""
	}
	if next == u { // only a query that goes on growing makes this a loop
		again, _ := w.find(withQuery)
		return h, next, again.Location != ""
	}
	staysOnSite := w.list.rules[h.rule].target.keepsDomain || u.Host == "" && movesBelowItself(u.Path, next.Path)
	return h, next, staysOnSite || w.servesToo(next.Host, u.Host)
}

// movesBelowItself reports whether a page has moved deeper into its own folder, as from /thanks/a to /thanks/tools/a, which is rare between sites.
func movesBelowItself(from, to string) bool {
	folder, page := path.Split(strings.ToLower(from))
	newFolder, newPage := path.Split(strings.ToLower(to))
	return folder != "/" && page != "" && newPage == page && newFolder != folder && strings.HasPrefix(newFolder, folder)
}

// servesToo reports whether a list that gets the requests for one name evidently gets those for
// another. That www.{domain...} matches it says too little, because many a foreign name begins so.
func (w *walker) servesToo(other, name string) (found bool) {
	if other == name || w.hasOpenHosts && (other == "www."+name || name == "www."+other) {
		return true
	}
	for _, scheme := range schemes {
		w.list.hosts.visitNamed(scheme, other, func(*group) { found = true })
	}
	return found
}

// isCertain reports whether a client takes all of these hops, given that it takes the first.
func isCertain(hops []hop) bool {
	start := hops[0].url
	leavesOrigin := slices.ContainsFunc(hops, func(h hop) bool { return h.url.Scheme != start.Scheme || h.url.Host != start.Host })
	return !leavesOrigin || !slices.ContainsFunc(hops, func(h hop) bool { return h.isUnsteady })
}

// report adds a finding for a rule, unless it has one.
func (w *walker) report(rule int, err error) {
	if !w.reported[rule] {
		w.reported[rule] = true
		w.found = append(w.found, &rewrite.RuleError{Index: rule, Param: "to", Offset: -1, Err: err})
	}
}

const remedyForQuery = "the query grows each time, so set DropQuery or redirect to another path"

// reportGrowth reports the rule with which a trail both begins and ends, at ever new addresses.
func (w *walker) reportGrowth(trail []hop) {
	if !isCertain(trail) {
		return
	}
	first, last := trail[0], trail[len(trail)-1]
	start := len(trail) - 2 // of the last round
	for trail[start].rule != first.rule {
		start--
	}
	remedy := "exempt its own targets with Unless"
	switch {
	case len(last.url.Host) > len(trail[start].url.Host):
		remedy = "the host grows each time, so exempt its own targets with a rule before it that has only a Host, " +
			"such as www.{domain...}, and put the two behind all others"
	case last.url.Path == trail[start].url.Path:
		remedy = remedyForQuery
		for _, h := range trail[start+1 : len(trail)-1] {
			w.reported[h.rule] = true // its own walk would find the same loop with another query
		}
	case first.url.Host == "" && last.url.Host != "":
		remedy += ", or give the rule a Host if this list does not serve " + quote(last.url.Host)
	}
	w.report(first.rule, cause.Textf("the redirects from %v%s come back to this rule more than %d times, after which browsers give up: %s",
		first.text(), w.client.clause(), maxRedirects, remedy))
}

// reportLoop reports the first rule of a loop.
func (w *walker) reportLoop(loop []hop) {
	if !isCertain(loop) {
		return
	}
	first := slices.MinFunc(loop, func(a, b hop) int { return a.rule - b.rule })
	start := slices.Index(loop, first)
	way := first.text()
	for i := 1; i < min(len(loop), maxShownHops); i++ {
		way = cause.Textf("%v, %v", way, loop[(start+i)%len(loop)].text())
	}
	if len(loop) > maxShownHops {
		way = cause.Textf("%v, %d more", way, len(loop)-maxShownHops)
	}
	remedy := "redirect to an address that is served, or narrow one of these rules"
	if len(loop) == 1 {
		remedy = remedyForQuery
	}
	err := cause.Textf("the redirects never end%s, because they loop through %v: %s", w.client.clause(), way, remedy)
	w.report(first.rule, err)
}

func (h hop) text() *cause.Text {
	if h.url.Host == "" {
		h.url.Scheme = ""
	}
	return cause.Textf("%s (%v)", quote(h.url.String()), cause.Rule(h.rule))
}
