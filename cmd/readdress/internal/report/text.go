// Package report writes explanations for people.
package report

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/split"
)

// Text writes an explanation as labelled lines: the request, its outcome, and then the
// reasons in the order in which they apply.
func Text(w io.Writer, x *engine.Explanation) error {
	p := term.NewPrinter(w)
	return cmp.Or(p.Line(0, indent, term.Span{Text: x.Method + " " + x.URL, Style: term.Bold}), write(p, x))
}

// write writes all but the request.
func write(p *term.Printer, x *engine.Explanation) error {
	t := text{p: p}
	t.answer(x)
	for _, d := range x.Dropped {
		t.line("dropped", term.Span{Text: d.What + " could have taken this request, but is left out because of " + d.Code, Style: term.Yellow}, at(d.At))
	}
	if x.NetHTTP != "" {
		t.line("net/http", term.Span{Text: "would refuse it: " + x.NetHTTP, Style: term.Yellow})
	}
	if x.Cleaned != "" {
		t.line("clean", term.Span{Text: x.Cleaned})
	}
	t.claims(x)
	t.route(x)
	if r := x.Redirect; r != nil {
		said := r.How
		if r.Status == 0 {
			said += ": not this request"
		}
		t.line("redirect", term.Span{Text: said})
		t.steps(r.Steps)
	}
	for i := range x.Backends {
		t.backend(&x.Backends[i], x)
	}
	for _, s := range x.Settings() {
		t.line(s.Name, term.Span{Text: s.Text})
	}
	t.headers("request", x.RequestHeaders)
	t.headers("response", x.ResponseHeaders)
	for i := range x.Back {
		t.back(&x.Back[i])
	}
	for _, v := range x.Visibility {
		t.visibility(v)
	}
	if len(x.Visibility) > 0 {
		t.below(term.Span{Text: assumption(x.Visibility[0].DataPlane)})
		if sidecars := x.Visibility[0].Sidecars; len(sidecars) > 0 {
			t.below(term.Span{Text: ignoring(sidecars), Style: term.Yellow})
		}
	}
	return t.err
}

const (
	maxElsewhere = 8  // routes, objects and consecutive rules that are shown although they have no part in the answer
	maxNear      = 40 // routes that are shown although their conditions fail
)

const indent = 10 // columns of the labels

type text struct {
	p   *term.Printer
	err error
}

// line writes a line behind its label. A label that does not fit is followed by
// one space.
func (t *text) line(label string, spans ...term.Span) {
	if t.err != nil {
		return
	}
	all := append([]term.Span{{Text: fmt.Sprintf("%-*s", indent-1, label) + " ", Style: term.Dim}}, spans...)
	t.err = t.p.Line(0, indent, all...)
}

// below writes a line under another.
func (t *text) below(spans ...term.Span) {
	if t.err == nil {
		t.err = t.p.Line(indent+2, indent+4, spans...)
	}
}

// at is the end of a line that says where something is written.
func at(p *engine.Position) term.Span {
	if p == nil {
		return term.Span{}
	}
	return term.Span{Text: "  " + p.String(), Style: term.Dim}
}

// claims names the objects behind the answer. For an unknown host that is all of them,
// of which a few would be an arbitrary sample.
func (t *text) claims(x *engine.Explanation) {
	more := len(x.Claims) - maxElsewhere
	if more > 0 && !slices.ContainsFunc(x.Lookups, func(l engine.Lookup) bool { return len(l.Candidates) > 0 }) {
		t.line("manifest", term.Span{Text: fmt.Sprintf("%d objects have no route for this request", len(x.Claims))})
		return
	}
	for _, c := range x.Claims[:min(len(x.Claims), maxElsewhere)] {
		t.claim(c)
	}
	if more > 0 {
		t.line("manifest", term.Span{Text: fmt.Sprintf("%d more objects have no route for this request", more)})
	}
}

func (t *text) claim(c engine.Claim) {
	said := c.Object
	if c.Class != "" {
		said += ", class " + c.Class
	}
	if c.Rewriter == "" {
		t.line("manifest", term.Span{Text: said + ": no dialect claims it", Style: term.Yellow}, at(c.At))
		return
	}
	if c.Class == "" && strings.HasPrefix(c.Object, "Ingress ") {
		said += " has no class, so it is assumed to be for "
	} else {
		said += ", read by "
	}
	t.line("manifest", term.Span{Text: said + c.Rewriter}, at(c.At))
}

// route writes the lookups and the steps in the order in which they happen: the
// rules of BeforeLocation stand before the lookups of what they have made. Tables
// without a route for the host are left out, unless there is no other.
func (t *text) route(x *engine.Explanation) {
	for _, l := range x.Lookups {
		if l.Listener != "" {
			t.line("listener", term.Span{Text: l.Listener})
		}
	}
	some := slices.DeleteFunc(slices.Clone(x.Lookups), func(l engine.Lookup) bool { return len(l.Candidates) == 0 })
	steps := x.Steps
	for i := range some {
		if some[i].URL != some[0].URL {
			n := slices.IndexFunc(steps, func(s engine.Step) bool { return s.Hook != "BeforeLocation" })
			if n < 0 {
				n = len(steps)
			}
			t.steps(steps[:n])
			steps = steps[n:]
		}
		t.lookup(&some[i], len(some) > 1)
	}
	if len(some) == 0 && x.Status == http.StatusNotFound {
		none := "none: no route matches this host"
		if len(x.Lookups) == 0 {
			none = "none: the manifests have no routes for this scheme, port and host"
		}
		t.line("route", term.Span{Text: none, Style: term.Yellow})
	}
	t.steps(steps)
}

func (t *text) lookup(l *engine.Lookup, several bool) {
	if several {
		t.line("lookup", term.Span{Text: l.URL + " among the routes of kind " + l.Table})
	}
	chosen := ""
	if i := slices.IndexFunc(l.Candidates, func(c engine.Candidate) bool { return c.Code == "chosen" }); i >= 0 {
		c := &l.Candidates[i]
		chosen = c.Source
		t.line("route", term.Span{Text: c.Label(), Style: term.Green}, term.Span{Text: "  " + c.Source}, at(c.At))
	} else {
		t.line("route", term.Span{Text: "none", Style: term.Yellow})
	}
	var near, outranked, elsewhere []engine.Candidate
	for _, c := range l.Candidates {
		switch {
		case c.Code == "chosen":
		case c.Code == "scheme" && strings.HasPrefix(c.Source, chosen+" ("): // the route's own redirect to https
		case c.Code == "rank" && strings.HasPrefix(chosen, c.Source+" ("): // the path of which the route is a part
		case c.Code == "path":
			elsewhere = append(elsewhere, c)
		case c.Code == "rank":
			outranked = append(outranked, c)
		default:
			near = append(near, c)
		}
	}
	t.lost(near, maxNear, "have this path, and lose for other reasons")
	t.lost(outranked, maxElsewhere, "match too")
	t.lost(elsewhere, maxElsewhere, "do not match the path")
}

// lost writes the first routes that have lost for one kind of reason, and counts the others.
func (t *text) lost(list []engine.Candidate, most int, reason string) {
	for _, c := range list[:min(len(list), most)] {
		t.line("  lost", term.Span{Text: abridged(c.Label()) + ": " + c.Reason}, term.Span{Text: "  " + c.Source, Style: term.Dim}, at(c.At))
	}
	if more := len(list) - most; more > 0 {
		t.line("  lost", term.Span{Text: fmt.Sprintf("%d more routes of this host %s", more, reason)})
	}
}

// abridged returns a label without its middle if it would fill several lines.
func abridged(label string) string {
	const kept = 80 // characters at each end
	if runes := []rune(label); len(runes) > 3*kept {
		return string(runes[:kept]) + "..." + string(runes[len(runes)-kept:])
	}
	return label
}

// effects has the values of rewrite.StepCode in words. A change speaks for itself.
var effects = map[string]term.Span{
	"unchanged":   {Text: " changes nothing"},
	"no-match":    {Text: " does not match"},
	"skipped":     {Text: " does not apply to *"},
	"not-reached": {Text: " is not reached"},
	"guard":       {Text: " drops extra leading slashes"},
	"refused":     {Text: " refuses the URL", Style: term.Red},
}

// idleSteps has the words for a run of steps that is too long to be worth listing.
var idleSteps = map[string]string{"no-match": "do not match", "not-reached": "are not reached"}

func (t *text) steps(steps []engine.Step) {
	for i := 0; i < len(steps); i++ {
		s, n := steps[i], 1
		for i+n < len(steps) && steps[i+n].Code == s.Code && idleSteps[s.Code] != "" {
			n++
		}
		if n > maxElsewhere {
			t.line("rewrite", term.Span{Text: fmt.Sprint(n, " rules ", idleSteps[s.Code])})
			i += n - 1
			continue
		}
		hook, origin := "", ""
		if s.Hook != "AfterLocation" { // the default
			hook = " at " + s.Hook
		}
		if s.Origin != "" {
			origin = "  " + s.Origin
		}
		t.line("rewrite", term.Span{Text: cmp.Or(s.Action, "the check of the result"), Style: term.Bold}, term.Span{Text: hook},
			effects[s.Code], term.Span{Text: origin, Style: term.Dim}, at(s.At))
		if s.Before != s.After {
			t.below(term.Span{Text: "- " + s.Before, Style: term.Dim})
			t.below(term.Span{Text: "+ " + s.After})
		}
		if s.Error != "" {
			t.below(term.Span{Text: s.Error, Style: term.Red})
		}
	}
}

func (t *text) backend(b *engine.Backend, x *engine.Explanation) {
	share := share(b, x) + " "
	to := term.Span{Text: " to " + b.Address()}
	switch {
	case b.Error != "":
		to = term.Span{Text: fmt.Sprintf(" answered with %d: %s", b.Status, b.Error), Style: term.Red}
	case b.Status != 0:
		to = term.Span{Text: fmt.Sprintf(" answered with %d: invalid backend", b.Status), Style: term.Red}
	}
	mark := term.Span{}
	if x.Picked == b.Name && len(x.Backends) > 1 {
		mark = term.Span{Text: "  picked", Style: term.Green}
	}
	t.line("backend", term.Span{Text: share}, term.Span{Text: b.Name, Style: term.Bold}, to, mark)
	t.steps(b.Steps)
	if len(x.Backends) > 1 && b.Forwarded != "" && x.Picked == "" && commonURL(x) == "" {
		t.below(term.Span{Text: b.Forwarded})
	}
	t.headers("  request", b.RequestHeaders)
	t.headers("  response", b.ResponseHeaders)
}

// share returns a percentage, and the weights where that is rounded.
func share(b *engine.Backend, x *engine.Explanation) string {
	total := uint64(0)
	for i := range x.Backends {
		total += uint64(x.Backends[i].Weight)
	}
	said := strconv.FormatFloat(b.Percent, 'f', 2, 64) + " %"
	if total > 0 && uint64(b.Weight)*10_000%total != 0 {
		said += fmt.Sprintf(" (%d of %d)", b.Weight, total)
	}
	return said
}

func (t *text) headers(label string, list []engine.HeaderOp) {
	for _, h := range list {
		t.line(label, term.Span{Text: h.String()})
	}
}

// Cause returns why the proxy answers. A closed route looks like an invalid backend
// to package split, whose error would send the reader to the Service.
func Cause(x *engine.Explanation) string {
	switch {
	case x.Error != split.ErrInvalidBackend.Error():
		return x.Error
	case x.Closed != "":
		return "the route is closed because of " + x.Closed
	}
	return "the backend is invalid; see the errors of its object"
}

func (t *text) answer(x *engine.Explanation) {
	reason := ""
	if x.Error != "" {
		reason = ": " + Cause(x)
	}
	switch {
	case x.Location != "":
		t.line("answer", term.Span{Text: fmt.Sprintf("%d %s", x.Status, x.Location), Style: term.Bold})
	case x.CORS != nil && x.CORS.Preflight:
		t.line("answer", term.Span{Text: strconv.Itoa(x.Status), Style: term.Bold})
	case x.Status != 0:
		t.line("answer", term.Span{Text: strconv.Itoa(x.Status), Style: term.Red}, term.Span{Text: reason})
	case x.Picked != "":
		t.line("answer", term.Span{Text: "forwarded as "}, term.Span{Text: x.Forwarded, Style: term.Bold}, term.Span{Text: " to " + x.Destination()})
	case x.Forwarded != "":
		t.line("answer", term.Span{Text: "forwarded as "}, term.Span{Text: x.Forwarded, Style: term.Bold})
	case commonURL(x) != "":
		t.line("answer", term.Span{Text: "forwarded as "}, term.Span{Text: commonURL(x), Style: term.Bold}, term.Span{Text: " to one of the backends by weight"})
	default:
		t.line("answer", term.Span{Text: "forwarded to one of the backends by weight"})
	}
	if x.Hint != "" {
		t.below(term.Span{Text: x.Hint})
	}
}

// commonURL returns the URL that every backend with a share is sent, or "".
func commonURL(x *engine.Explanation) (url string) {
	for i := range x.Backends {
		if b := &x.Backends[i]; b.Weight > 0 {
			url = cmp.Or(url, b.Forwarded)
			if url == "" || url != b.Forwarded {
				return ""
			}
		}
	}
	return url
}

func (t *text) back(b *engine.Back) {
	from := "  from " + b.Backend
	if b.Backend == "" {
		from = ""
	}
	t.line("back", term.Span{Text: b.Name + ": " + b.Value}, term.Span{Text: from, Style: term.Dim})
	for _, s := range b.Steps {
		t.below(term.Span{Text: s})
	}
	switch {
	case !b.Changed:
		t.below(term.Span{Text: "= " + b.Value})
	case b.Becomes == "":
		t.below(term.Span{Text: "the header is removed", Style: term.Red})
	default:
		t.below(term.Span{Text: "+ " + b.Becomes, Style: term.Bold})
	}
}

// assumption says for which data plane visibility was decided.
func assumption(plane string) string {
	if plane == "ambient" {
		return "assumes -data-plane ambient, which ignores exportTo"
	}
	return "assumes -data-plane " + plane + ", which obeys exportTo"
}

// ignoring says which Sidecar objects visibility was decided without.
func ignoring(sidecars []string) string {
	names := sidecars[0]
	if len(sidecars) > 1 {
		names += fmt.Sprintf(" and %d more", len(sidecars)-1)
	}
	return "does not take into account " + names + ", whose egress.hosts can hide further hosts from sidecars"
}

func (t *text) visibility(v engine.Visibility) {
	client := v.Client
	if client == "" {
		client = "an unknown namespace"
	}
	word, style := "hidden from ", term.Red
	if v.Visible {
		word, style = "visible to ", term.Green
	}
	if v.Reason == "absent" {
		word, style = "unknown to ", term.Yellow
	}
	said := ": " + v.Reason
	if v.Entry != "" {
		said += ", " + v.Entry
	}
	switch {
	case v.IsService:
		said += " is " + v.Level + ", as every Service is"
	case v.Level != "":
		said += " is " + v.Level + " by " + v.Policy
	}
	t.line("mesh", term.Span{Text: v.Host + " is "}, term.Span{Text: word + client, Style: style}, term.Span{Text: said})
}
