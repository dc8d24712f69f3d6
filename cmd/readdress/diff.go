package main

// diff: whether two configurations give the same result.

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/report"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// diffFlags are the flags of diff beside those about manifests.
type diffFlags struct {
	n, most    int
	seed       uint64
	log, urls  string
	hosts      list
	scheme     string
	method     string
	headers    list
	listenPort int
	asJSON     bool
}

func runDiff(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var in inputs
	var f diffFlags
	in.registerMode(fs)
	in.registerEnforce(fs)
	fs.IntVar(&f.n, "n", diff.MinRequests, "generate `N` requests from the routes of both sides; the default grows with their number")
	fs.Uint64Var(&f.seed, "seed", 1, "random `SEED` for the generated requests")
	fs.IntVar(&f.most, "max", 10, "show at most `N` kinds of difference, unreached routes and skipped lines (0: all)")
	fs.StringVar(&f.urls, "urls", "", "also compare the URLs in `FILE`, one per line (-: standard input)")
	fs.StringVar(&f.log, "log", "", "also replay the access log `FILE`, in common or combined format (-: standard input)")
	fs.Var(&f.hosts, "host", "`HOST` of the paths in the access log or URL list (repeatable)")
	fs.StringVar(&f.scheme, "scheme", "https", "`SCHEME` of the paths in the access log or URL list")
	fs.StringVar(&f.method, "X", "GET", "HTTP `METHOD` for the given URLs")
	fs.Var(&f.headers, "H", "add the header `'NAME: VALUE'` to the given requests (repeatable)")
	fs.IntVar(&f.listenPort, "listen-port", 0, "listener `PORT` that receives the requests")
	fs.BoolVar(&f.asJSON, "json", false, "write JSON")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) < 2 {
		return 0, errors.New("expected two manifest files or folders, or two rule files")
	}
	request, err := f.check()
	if err != nil {
		return 0, err
	}
	var sides [2]*engine.Config
	for i := range sides {
		if sides[i], err = loadSide(env, in, rest[i]); err != nil {
			return 0, err
		}
		if i == 0 || rest[1] != rest[0] {
			f.mention(env, rest[i], sides[i])
		}
	}
	for i, side := range sides {
		if side.RewritesOnly && (side.Rules == nil || sides[1-i].Rules == nil) {
			say(env.stderr, "%s has only rewrites, so backends, redirects and headers are not compared", rest[i])
		}
	}
	c := comparison{Diff: diff.New(sides[0], sides[1]), diffFlags: &f, env: env, names: [2]string(rest), request: request}
	if err := c.given(rest[2:]); err != nil {
		return 0, err
	}
	g, sized := diff.NewGenerator(c.A, c.B, f.seed), false
	fs.Visit(func(set *flag.Flag) { sized = sized || set.Name == "n" })
	if !sized {
		f.n = g.Enough()
	}
	if err := c.generated(g); err != nil {
		return 0, err
	}
	if err := c.write(); err != nil || c.Different == 0 {
		return exitOK, err
	}
	return exitFound, nil
}

// loadSide loads manifests, a rule file, or what convert -to bfe-data writes.
func loadSide(env *environment, in inputs, name string) (*engine.Config, error) {
	if !isRewriteData(name) {
		in.files = list{name}
		return in.load(env)
	}
	data, err := readFile(env, name)
	if err != nil {
		return nil, err
	}
	c := engine.LoadRewrites(data)
	for _, p := range c.Problems {
		if p.Severity == ingress.Error {
			return nil, fmt.Errorf("%s: %w", name, p)
		}
	}
	return c, nil
}

var rewriteData = regexp.MustCompile(`^\s*\{\s*"(Version|Config)"`)

// isRewriteData looks at the beginning of a regular file. A pipe would lose it.
func isRewriteData(name string) bool {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, 256))
	return err == nil && rewriteData.Match(head)
}

// mention reports the objects of a side that are not compared and the listeners
// that were guessed, and counts its other faults.
func (f *diffFlags) mention(env *environment, name string, c *engine.Config) {
	if c.RewritesOnly && c.Rules == nil {
		for _, p := range first(c.Problems, f.most) {
			say(env.stderr, "%s: %v", name, p)
		}
		return
	}
	found := lint.Run(c)
	n := lint.Faults(found)
	if slices.ContainsFunc(found, func(d lint.Diagnostic) bool { return d.Code == string(gateway.CodeInferred) }) {
		say(env.stderr, "%s lacks the Gateway of some routes, so their listeners are inferred: run readdress lint for details", name)
	}
	for _, d := range found {
		if d.Unread() {
			say(env.stderr, "%v: not compared: %s", d.At, d.Message())
		}
	}
	if n > 0 && !f.asJSON {
		say(env.stderr, "%s has %s: run readdress lint for details", name, count(n, "error or warning", "errors and warnings"))
	}
}

// say writes a line for people. It is used where an error cannot be reported, or
// where a later write would fail too.
func say(w io.Writer, format string, args ...any) {
	_ = term.NewPrinter(w).Line(0, 4, term.Span{Text: fmt.Sprintf(format, args...)})
}

// first returns the first n items, or all if n is 0.
func first[T any](items []T, n int) []T {
	if n > 0 && len(items) > n {
		return items[:n]
	}
	return items
}

// check reports flags that cannot be obeyed. It returns what the requests have in
// common.
func (f *diffFlags) check() (engine.Request, error) {
	request, err := requestOf(f.method, f.headers, f.listenPort)
	switch {
	case err != nil:
		return request, err
	case f.n < 0:
		return request, fmt.Errorf("-n %d: write 0 or more", f.n)
	case f.most < 0:
		return request, fmt.Errorf("-max %d: write 0 for all, or more", f.most)
	case f.scheme != "http" && f.scheme != "https":
		return request, fmt.Errorf("-scheme %q: write http or https", f.scheme)
	case f.log == "-" && f.urls == "-":
		return request, errors.New("standard input can be read once: name a file for -urls or -log")
	case f.log != "" && len(f.hosts) == 0:
		return request, errors.New("-log requires -host, because access logs do not record the host")
	}
	for _, host := range f.hosts {
		if err := engine.CheckHost(host); err != nil {
			return request, fmt.Errorf("-host: %w", err)
		}
	}
	return request, nil
}

// write reports the result. It fails if nothing speaks for or against equality.
func (c *comparison) write() error {
	for _, remark := range c.remarks {
		say(c.env.stderr, "%s", remark)
	}
	switch {
	case c.Requests > c.Unrouted && c.asJSON:
		return c.writeJSON()
	case c.Requests > c.Unrouted:
		return c.writeText()
	case c.Closed > 0:
		return errors.New("nothing was compared: both sides answer 500 on every route that was reached: run readdress lint, and name the guards that the proxy enforces with -handled")
	case c.Unrouted > 0:
		return errors.New("nothing was compared: no request reached a route on either side: check the hosts and paths, and run readdress lint")
	case c.Refused > 0:
		return errors.New("nothing was compared: both sides refuse every request")
	}
	return errors.New("nothing was compared: give URLs, a non-empty -urls or -log file, or -n above 0")
}

// A way is an example of one way to differ.
type way struct {
	What    string              `json:"what"`
	Count   int                 `json:"count"`
	Headers []engine.Header     `json:"headers,omitempty"`
	A       *engine.Explanation `json:"a"`
	B       *engine.Explanation `json:"b"`
	request engine.Request
}

func (c *comparison) ways() ([]way, error) {
	ways := []way{}
	for _, g := range first(c.Groups(), c.most) {
		r := c.Shorten(g)
		a, errA := c.A.Explain(&r)
		b, errB := c.B.Explain(&r)
		if err := errors.Join(errA, errB); err != nil {
			return nil, err
		}
		ways = append(ways, way{g.What, g.Count, r.Headers, a, b, r})
	}
	return ways, nil
}

// An unreached is a route that no request was routed to.
type unreached struct {
	Side    string `json:"side"`
	Source  string `json:"source"`
	Pattern string `json:"pattern"`
}

// reach returns the number of routes on both sides, and those that were not reached.
// Each rule of a rule file counts as a route.
func (c *comparison) reach() (routes int, missed []unreached) {
	for i, side := range []*engine.Config{c.A, c.B} {
		if v := c.Rules[i]; v != nil {
			routes += v.Len()
			for _, rule := range v.Missed() {
				missed = append(missed, unreached{c.names[i], rule.Of, rule.What})
			}
			continue
		}
		routes += len(side.Sites)
		for _, s := range side.Sites {
			if !c.Reached(s) {
				missed = append(missed, unreached{c.names[i], s.Entry.Source.String(), s.Entry.Pattern.String()})
			}
		}
	}
	return routes, missed
}

func (c *comparison) writeText() error {
	ways, err := c.ways()
	if err != nil {
		return err
	}
	p := term.NewPrinter(c.env.stdout)
	for _, w := range ways {
		err := cmp.Or(
			p.Line(0, 4, term.Span{Text: "DIFFERENT " + w.What, Style: term.Red}, term.Span{Text: " for " + count(w.Count, "request", "requests") + ", such as "},
				term.Span{Text: w.request.String(), Style: term.Bold}),
			report.SideBySide(c.env.stdout, c.names[0], w.A, c.names[1], w.B),
			p.Line(0, 0))
		if err != nil {
			return err
		}
	}
	if c.skipped > 0 {
		say(c.env.stderr, "skipped %s of the access log without a request", count(c.skipped, "line", "lines"))
	}
	c.writeSample(c.env.stdout)
	if c.Different == 0 {
		return p.Line(0, 4, term.Span{Text: "equal", Style: term.Green}, term.Span{Text: " for " + count(c.Requests, "request", "requests")})
	}
	text := fmt.Sprintf(" for %d of %d requests, in %s", c.Different, c.Requests, count(len(c.Groups()), "way", "ways"))
	if more := len(c.Groups()) - len(ways); more > 0 {
		text += fmt.Sprintf(", %d of which are not shown: use -max 0 to see all", more)
	}
	return p.Line(0, 4, term.Span{Text: "different", Style: term.Red}, term.Span{Text: text})
}

// writeSample says what the verdict does not cover.
func (c *comparison) writeSample(w io.Writer) {
	routes, missed := c.reach()
	shown := first(missed, c.most)
	for _, m := range shown {
		say(w, "not reached in %s: %s  %s", m.Side, m.Pattern, m.Source)
	}
	if more := len(missed) - len(shown); more > 0 {
		say(w, "not reached: %d more, which diff -max 0 lists", more)
	}
	if c.Refused > 0 {
		say(w, "not compared: %s refused by both sides with 400", count(c.Refused, "request", "requests"))
	}
	if c.Closed > 0 {
		say(w, "not compared: %s refused by both sides with 500", count(c.Closed, "request", "requests"))
	}
	total := count(routes, "route", "routes")
	if c.A.Rules != nil && c.B.Rules != nil {
		total = count(routes, "rule", "rules")
	}
	text := fmt.Sprintf("this sample of requests reached %d of %s", routes-len(missed), total)
	if c.Unrouted > 0 && c.n == 0 { // generated requests miss on purpose
		text += fmt.Sprintf("; %s no route on either side", count(c.Unrouted, "request has", "requests have"))
	}
	say(w, "%s", text)
}

func (c *comparison) writeJSON() error {
	ways, err := c.ways()
	if err != nil {
		return err
	}
	for _, w := range ways {
		w.A.EscapeBytes()
		w.B.EscapeBytes()
	}
	routes, missed := c.reach()
	return writeJSON(c.env, struct {
		Requests  int         `json:"requests"`
		Different int         `json:"different"`
		Unrouted  int         `json:"unrouted,omitempty"`
		Refused   int         `json:"refused,omitempty"`
		Closed    int         `json:"closed,omitempty"`
		Skipped   int         `json:"skipped,omitempty"`
		Routes    int         `json:"routes"`
		Reached   int         `json:"reached"`
		Unreached []unreached `json:"unreached,omitempty"`
		Ways      []way       `json:"ways"`
	}{c.Requests, c.Different, c.Unrouted, c.Refused, c.Closed, c.skipped, routes, routes - len(missed), missed, ways})
}

// count returns a number and its noun.
func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
