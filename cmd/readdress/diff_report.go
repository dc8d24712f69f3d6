package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/report"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// The result of diff, as text and as JSON.

// verdict returns "different", "proved" or "undecided", or "" if nothing speaks for or against equality.
func (c *comparison) verdict() string {
	switch {
	case c.Different > 0:
		return "different"
	case c.Reformatted:
		return "undecided"
	case c.Requests <= c.Unrouted && !(c.Unchanged && c.Proved()):
		return ""
	case c.Proved():
		return "proved"
	}
	return "undecided"
}

// write reports the result. It fails if there is no verdict.
func (c *comparison) write() error {
	for _, remark := range c.remarks {
		say(c.env.stderr, "%s", remark)
	}
	if c.verdict() != "" && c.asJSON {
		return c.writeJSON()
	}
	if c.verdict() != "" {
		return c.writeText()
	}
	c.writeGaps(c.env.stderr) // they name what has changed
	if other := c.otherVerdict(); other != "" {
		say(c.env.stderr, "with -mode compat, which reproduces each controller's quirks, the verdict is %q", other)
	}
	switch {
	case c.Closed > 0:
		return errors.New("nothing was compared: readdress closes every route that was reached, on both sides: " +
			"run readdress lint, and add -enforce or -handled for the guards that your proxy enforces")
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
	Values  [2]string           `json:"values,omitzero"`
	request engine.Request
	repeats []*diff.Group // the same change on other routes
}

// ways returns one way for each change, the rarest first. Unless fold is set, their repeats follow.
func (c *comparison) ways(fold bool) ([]way, error) {
	changes := c.Changes()
	if !fold {
		for i, change := range changes {
			changes[i] = change[:1]
			changes = slices.AppendSeq(changes, slices.Chunk(change[1:], 1))
		}
	}
	ways := []way{}
	for _, change := range first(changes, c.most) {
		g := change[0]
		r := g.Of.Shorten(g)
		a, errA := g.Of.A.Explain(&r)
		b, errB := g.Of.B.Explain(&r)
		if err := errors.Join(errA, errB); err != nil {
			return nil, err
		}
		ways = append(ways, way{g.What, g.Count, r.Headers, a, b, g.Of.Values(&r), r, change[1:]})
	}
	return ways, nil
}

// An unreached is a route that no request was routed to.
type unreached struct {
	Side    string `json:"side"`
	Source  string `json:"source"`
	Pattern string `json:"pattern"`

	unchanged bool // its object is the same on both sides
}

// reach returns the number of routes on both sides, and those that were not reached.
// Each rule of a rule file counts as a route.
func (c *comparison) reach() (routes int, missed []unreached) {
	for _, d := range c.parts {
		for i, side := range []*engine.Config{d.A, d.B} {
			if v := d.Rules[i]; v != nil {
				routes += v.Len()
				for _, rule := range v.Missed() {
					missed = append(missed, unreached{c.names[i], rule.Of, rule.What, false})
				}
				continue
			}
			routes += len(side.Sites)
			for _, s := range side.Sites {
				if !d.Reached(s) {
					unchanged := s.Entry.Source.Kind == ingress.KindController || d.HasSameText(s.Entry.Source)
					missed = append(missed, unreached{c.names[i], s.Entry.Source.String(), s.Entry.Pattern.String(), unchanged})
				}
			}
		}
	}
	return routes, missed
}

// traced lists the differences that two traces show plainly.
var traced = []string{"status", "location", "backends", "shares", "scheme", "host", "path", "query"}

func (c *comparison) writeText() error {
	ways, err := c.ways(c.most > 0)
	if err != nil {
		return err
	}
	p, more := term.NewPrinter(c.env.stdout), len(c.Groups())
	for _, w := range ways {
		err := cmp.Or(
			p.Line(0, 4, term.Span{Text: "DIFFERENT " + w.What, Style: term.Red}, term.Span{Text: " for " + count(w.Count, "request", "requests") + ", such as "},
				term.Span{Text: w.request.String(), Style: term.Bold}),
			report.SideBySide(c.env.stdout, c.names[0], w.A, c.names[1], w.B))
		nameRules(c.env.stdout, w.A, w.B)
		nameRules(c.env.stdout, w.B, w.A)
		if w.Values != [2]string{} && !slices.Contains(traced, w.What) {
			say(c.env.stdout, "%s: was %s, now %s", w.What, cmp.Or(w.Values[0], "none"), cmp.Or(w.Values[1], "none"))
		}
		if w.A.Status == http.StatusInternalServerError || w.B.Status == http.StatusInternalServerError {
			say(c.env.stdout, "the 500 is readdress's own answer: your controller may serve the request, or refuse it in another way")
		}
		more -= 1 + len(w.repeats)
		if len(w.repeats) > 0 {
			say(c.env.stdout, "the same change on %s, such as %v", count(len(w.repeats), "more route", "more routes"), new(w.repeats[0].Of.Shorten(w.repeats[0])))
		}
		if err := cmp.Or(err, p.Line(0, 0)); err != nil {
			return err
		}
	}
	if c.skipped > 0 {
		say(c.env.stderr, "skipped %s of the access log without a request", count(c.skipped, "line", "lines"))
	}
	c.writeSample(c.env.stdout)
	c.writeGaps(c.env.stdout)
	c.writeOtherVerdict(c.env.stdout)
	if c.Different == 0 {
		return c.writeEqual(p)
	}
	text := fmt.Sprintf(" for %d of %d requests, in %s", c.Different, c.Requests, count(len(c.Groups()), "way", "ways"))
	if more > 0 {
		text += fmt.Sprintf(", %d of which are not shown: use -max 0 to see all", more)
	}
	return p.Line(0, 4, term.Span{Text: "different", Style: term.Red}, term.Span{Text: text})
}

// longTrace is the number of rules among which one is hard to find in a narrow column.
const longTrace = 20

// nameRules writes a line for each rule of a long list that takes a request on one side only.
func nameRules(w io.Writer, ours, theirs *engine.Explanation) {
	if len(ours.Steps) < longTrace {
		return
	}
	changes := func(s engine.Step) bool {
		return s.Code == string(rewrite.StepChanged) || s.Code == string(rewrite.StepRefused)
	}
	for _, s := range ours.Steps {
		same := func(other engine.Step) bool { return changes(other) && other.Action == s.Action }
		if changes(s) && s.At != nil && !slices.ContainsFunc(theirs.Steps, same) {
			say(w, "%v: only here does %s take the request", s.At, s.Action)
		}
	}
}

// writeEqual writes the verdict if no request differs.
func (c *comparison) writeEqual(p *term.Printer) error {
	requests := count(c.Requests, "request", "requests")
	if c.n > 0 && !c.Proved() || c.Reformatted {
		text := ": equal for " + requests + ", but others may differ"
		if c.requireProof {
			text += "; after a review, -require-proof=false makes this exit with 0"
		}
		return p.Line(0, 4, term.Span{Text: "undecided", Style: term.Bold}, term.Span{Text: text})
	}
	if err := p.Line(0, 4, term.Span{Text: "equal for " + requests}); err != nil || c.n == 0 {
		return err
	}
	text := " for every request: proved, assuming that"
	if len(c.notes()) > 0 {
		text = " for every request: proved, apart from the notes and assuming that"
	}
	err := p.Line(0, 4, term.Span{Text: "equal", Style: term.Green}, term.Span{Text: text})
	for _, text := range c.Assumptions {
		say(c.env.stdout, "  %s", text)
	}
	return err
}

// notes returns the differences that -converted allows.
func (c *comparison) notes() []string {
	if c.conversion == nil {
		return nil
	}
	return c.conversion.Remarks
}

// writeSample says what the verdict does not cover.
func (c *comparison) writeSample(w io.Writer) {
	routes, missed := c.reach()
	c.writeUnreached(w, missed)
	if c.Refused > 0 {
		say(w, "not compared: %s refused by both sides with 400", count(c.Refused, "request", "requests"))
	}
	if c.Closed > 0 {
		say(w, "not compared: %s for routes that readdress closes on both sides, although your controller may serve them",
			count(c.Closed, "request", "requests"))
	}
	total := count(routes, "route", "routes")
	if c.sides[0].Rules != nil && c.sides[1].Rules != nil {
		total = count(routes, "rule", "rules")
	}
	text := fmt.Sprintf("this sample of requests reached %d of %s", routes-len(missed), total)
	if c.Unrouted > 0 && c.n == 0 { // generated requests miss on purpose
		text += fmt.Sprintf("; %s no route on either side", count(c.Unrouted, "request has", "requests have"))
	}
	say(w, "%s", text)
}

// writeUnreached lists routes, but only counts those of unchanged objects unless all are asked for.
func (c *comparison) writeUnreached(w io.Writer, missed []unreached) {
	listed := slices.DeleteFunc(slices.Clone(missed), func(m unreached) bool { return m.unchanged && c.most > 0 })
	shown := first(listed, c.most)
	for _, m := range shown {
		say(w, "not reached in %s: %s  %s", m.Side, m.Pattern, m.Source)
	}
	if more := len(listed) - len(shown); more > 0 {
		say(w, "not reached: %d more, which diff -max 0 lists", more)
	}
	if n := len(missed) - len(listed); n > 0 {
		say(w, "not reached: %s of unchanged objects, which diff -max 0 lists", count(n, "route", "routes"))
	}
}

// A gap is a part of the configurations that was at most sampled.
type gap struct {
	Host   string   `json:"host,omitempty"`
	Reason string   `json:"reason"`
	Routes []string `json:"routes,omitempty"`
}

func (c *comparison) gaps() (list []gap) {
	for _, g := range c.Gaps {
		var routes []string
		for _, s := range g.Sites {
			routes = append(routes, s.Entry.Source.String())
		}
		slices.Sort(routes)
		list = append(list, gap{g.Host, g.Reason, slices.Compact(routes)})
	}
	return slices.CompactFunc(list, func(a, b gap) bool {
		return a.Host == b.Host && a.Reason == b.Reason && slices.Equal(a.Routes, b.Routes)
	})
}

func (c *comparison) writeGaps(w io.Writer) {
	for _, text := range c.notes() {
		say(w, "note: %s", text)
	}
	if defaults := c.Defaults(); len(defaults) > 0 && !c.converted { // a note has those
		say(w, "not compared: defaults that only one side's controller has: %s", strings.Join(defaults, ", "))
	}
	gaps := c.gaps()
	shown := first(gaps, c.most)
	for _, g := range shown {
		place := strings.TrimSpace(g.Host + "  " + strings.Join(first(g.Routes, 2), ", "))
		if len(g.Routes) > 2 {
			place += fmt.Sprintf(" and %d more", len(g.Routes)-2)
		}
		say(w, "undecided: %s", strings.TrimPrefix(place+": "+g.Reason, ": "))
	}
	if more := len(gaps) - len(shown); more > 0 {
		say(w, "undecided: %d more, which diff -max 0 lists", more)
	}
}

func (c *comparison) writeJSON() error {
	ways, err := c.ways(false)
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

		Verdict     string   `json:"verdict"`
		Compat      string   `json:"compatVerdict,omitempty"`
		Undecided   []gap    `json:"undecided,omitempty"`
		Assumptions []string `json:"assumptions,omitempty"`
		Defaults    []string `json:"defaults,omitempty"`
		Notes       []string `json:"notes,omitempty"`
	}{
		c.Requests, c.Different, c.Unrouted, c.Refused, c.Closed, c.skipped, routes, routes - len(missed), missed, ways,
		c.verdict(), c.otherVerdict(), c.gaps(), c.Assumptions, c.Defaults(), c.notes(),
	})
}
