package analysis

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/urlparts"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file compares redirects on all requests of a cell.

// redirectStatus returns the status of r for the cell's method. It reads the method only if the
// status depends on it, because reading it makes the probe visit the cell once for each method.
func redirectStatus(r *ingress.Redirect, c *cell) int {
	status := cmp.Or(r.Status, 302)
	if other := cmp.Or(r.StatusOther, status); other != status && c.Method() != "GET" && (c.Method() != "HEAD" || r.OnlyGET) {
		return other
	}
	return status
}

// withoutPattern returns a redirect by Rules or to a fixed Location that does what r does in the
// cell, so that the two forms can be compared. There is one if r uses [urlparts.Pattern] to replace
// whole parts of the URL, as the output of a conversion does, and if r changes every URL of the
// cell; a Pattern does not redirect a URL that it leaves unchanged. Otherwise it returns r.
func (t *trial) withoutPattern(r *ingress.Redirect) *ingress.Redirect {
	if r.Pattern != urlparts.Pattern {
		return r
	}
	plain := t.prover.remember(plainKey{r}, func() *ingress.Redirect {
		plain := &ingress.Redirect{Status: r.Status, StatusOther: r.StatusOther, OnlyGET: r.OnlyGET}
		target, _, _ := strings.Cut(r.Template, "#")
		if to, err := rewrite.Parse(target); err == nil && to.Scheme != "" && !strings.Contains(r.Template, "$") {
			plain.Location = r.Template
		} else if parts, ok := urlparts.Parse(r.Template); ok {
			plain.Rules = replacing(parts)
		} else {
			return nil
		}
		return plain
	})
	if plain == nil {
		return r
	}
	keepsSomeURL := t.mayKeep(r.Template)
	if keepsSomeURL {
		return r
	}
	return plain
}

type plainKey struct{ *ingress.Redirect }

// replacing returns rules that make the same URLs as p, apart from a default port and an empty query.
func replacing(p urlparts.Parts) (rules []rewrite.Rule) {
	add := func(part, own string, a rewrite.Action) {
		if part != own {
			rules = append(rules, rewrite.Rule{Action: a})
		}
	}
	add(p.Scheme, urlparts.Own.Scheme, rewrite.SetScheme(p.Scheme))
	add(p.Host, urlparts.Own.Host, rewrite.SetHostname(p.Host))
	add(p.Port, urlparts.Own.Port, rewrite.SetPort(strings.TrimPrefix(p.Port, ":")))
	add(p.Path, urlparts.Own.Path, rewrite.SetPath(p.Path))
	add(p.Query, urlparts.Own.Query, rewrite.DropQuery())
	return rules
}

// mayKeep reports whether a template for [urlparts.Pattern] may leave a URL of the cell as it is,
// and adds that URL to the suspects.
func (t *trial) mayKeep(template string) bool {
	r := t.request()
	own := urlparts.Own
	withOwnParts := strings.NewReplacer(
		own.Scheme, r.URL.Scheme,
		own.Host, t.host.example,
		own.Port, "",
		own.Path, r.URL.Path,
		own.Query, "",
	)
	to, err := rewrite.Parse(withOwnParts.Replace(template))
	if err != nil {
		return !strings.Contains(template, "#")
	}
	name, _ := hostname.Split(strings.ToLower(to.Host))
	name = strings.TrimSuffix(name, ".")
	_, isNamed := t.byHost[name]
	cellHasManyHosts := t.host.pattern != t.host.example
	fallsToPattern := !isNamed && strings.HasSuffix(name, strings.TrimPrefix(t.host.pattern, "*"))
	inCell := name == t.host.example || cellHasManyHosts && fallsToPattern
	if to.Scheme != r.URL.Scheme || !inCell || to.Path == "" {
		return false
	}
	if len(t.paths.texts().Then(t.texts(domain{with: "^" + regex.QuotePath(normal(to.Path)) + "$"}), &t.budget)) == 0 {
		return false
	}
	r.URL = to
	t.suspects = append(t.suspects, r)
	return true
}

// location returns a label for the places to which r, a form of the redirect of e, sends the requests of the cell.
// Redirects with the same label lead to the same places, except that those with a Pattern are left to
// comparePatterns. An address printed with %p is a label that equals no other redirect's.
func (t *trial) location(e *ingress.Entry, r *ingress.Redirect) string {
	switch {
	case r.Pattern != "":
		return "pattern" // see comparePatterns
	case r.Location != "" && t.bothRedirectTo(r.Location):
		return r.Location
	case r.FromQuery != "":
		for _, host := range r.Hosts {
			t.suspects = append(t.suspects, t.request().withParam(r.FromQuery, "https://"+strings.Replace(host, "*", "a", 1)+"/x"))
		}
		t.suspects = append(t.suspects, t.request().withParam(r.FromQuery, "/x"))
		return fmt.Sprintf("query %q %q", r.FromQuery, slices.Compact(slices.Sorted(slices.Values(r.Hosts))))
	case t.shareRedirect():
		return "the same"
	case t.leadApart:
		return fmt.Sprintf("%p", r)
	}
	program := t.prover.remember(r, func() *rewrite.Program { return programOf(r) })
	if program == nil {
		return cmp.Or(r.Location, fmt.Sprintf("%p", r))
	}
	start := endpoint{t.base.URL.Scheme, asSent}
	if r.ListenerPort && t.base.Port > 0 {
		start.port = strconv.Itoa(t.base.Port)
	}
	if dropsDefaultPort(e) {
		start.omitDefaultPort()
		if start.port == asSent {
			start.port = asSentUnlessDefault
		}
		t.suspects = append(t.suspects, t.request().withDefaultPort())
	}
	return t.classify(rewriting{chain(nil).then(program, rewrite.AfterLocation), start, true}, false)
}

// dropsDefaultPort reports whether the redirect of e may change the scheme and then leaves out the
// default port of the old one; see ingress.Redirect.Rules.
func dropsDefaultPort(e *ingress.Entry) bool {
	setsScheme := func(r rewrite.Rule) bool { return r.Action.Inner().Op() == rewrite.OpSetScheme }
	return !advice.FromManifest(e) && slices.ContainsFunc(e.Redirect.Rules, setsScheme)
}

func (r Request) withDefaultPort() Request {
	name, _ := hostname.Split(r.URL.Host)
	r.URL.Host = name + ":" + hostname.DefaultPort(r.URL.Scheme)
	return r
}

// bothRedirectTo reports whether both winners redirect to the given fixed Location. That is the
// usual case in a long list of redirects, and needs no automaton.
func (t *trial) bothRedirectTo(location string) bool {
	a, b := t.redirects()
	return a != nil && a.Location == location && b.Location == location
}

// shareRedirect reports whether the winners have the same redirect. Rules that do not compile
// without options do not count, because the Sites may allow different hosts.
func (t *trial) shareRedirect() bool {
	a, b := t.redirects()
	if a == nil || !reflect.DeepEqual(a, b) || dropsDefaultPort(t.winners[0].Entry) != dropsDefaultPort(t.winners[1].Entry) {
		return false
	}
	type key struct{ *ingress.Redirect }
	return t.prover.remember(key{a}, func() bool { return programOf(a) != nil })
}

// redirects returns the redirects of the two winners. Both results are nil unless each winner has
// one.
func (c *cell) redirects() (a, b *ingress.Redirect) {
	if slices.ContainsFunc(c.winners[:], func(r *site.Route) bool { return r == nil || r.Entry.Redirect == nil }) {
		return nil, nil
	}
	return c.winners[0].Entry.Redirect, c.winners[1].Entry.Redirect
}

// programOf returns a program that makes the Location of r, or nil.
func programOf(r *ingress.Redirect) *rewrite.Program {
	if r.Location == "" {
		program, _ := rewrite.Compile(r.Rules, nil)
		return program
	}
	to, _ := rewrite.Parse(r.Location)
	program, _ := rewrite.Compile([]rewrite.Rule{
		{Action: rewrite.SetScheme(to.Scheme)},
		{Action: rewrite.SetHost(to.Host)},
		{Action: rewrite.SetPath(to.Path)},
		{Action: rewrite.DropQuery()},
	}, nil)
	made := rewrite.URL{Path: "/"}
	if _, err := program.Apply(rewrite.AfterLocation, &made, nil); err != nil || canonicalURL(made.String()) != canonicalURL(r.Location) {
		return nil
	}
	return program
}

// comparePatterns compares two redirects of which at least one has a Pattern, on the whole URLs of
// the cell, and records a failed proof in t. It reports whether either may redirect a URL. A URL
// that a Pattern does not match is treated as mapped to itself, because a URL that does not change
// is not redirected.
func (t *trial) comparePatterns(a, b *ingress.Redirect) bool {
	if a.Pattern == b.Pattern && a.Template == b.Template && !t.thorough {
		return true
	}
	hosts := domain{with: `^[-\w.:\[\]]+$`}
	if t.host.pattern == t.host.example {
		hosts = spellingsOf(t.base)
	}
	urls := t.texts(domain{with: "^" + t.base.URL.Scheme + "://$"}).Concat(t.texts(hosts)).
		Concat(t.paths.texts()).Concat(t.texts(domain{with: `^(?:\?[!"$-~]*)?$`}))
	var results [2][]branch
	var examples []string
	for side, r := range []*ingress.Redirect{a, b} {
		unmatched := urls
		if r.Pattern != "" {
			if matched := urls.Then(t.texts(domain{with: r.Pattern}), &t.budget); len(matched) > 0 {
				examples = append(examples, matched.Example())
				results[side] = append(results[side], t.expand(matched, r))
			}
			unmatched = urls.Then(t.texts(domain{without: r.Pattern}), &t.budget)
		}
		results[side] = append(results[side], branch{path: []regular.Machine{unmatched}})
	}
	redirects := examples != nil
	var d doubt
	run, q := &runner{prover: t.prover}, &question{paths: t.paths}
	for _, x := range results[0] {
		for _, y := range results[1] {
			run.compareBranches(&d, &x, &y, q)
		}
	}
	for _, s := range d.suspects {
		examples = append(examples, s.paths...)
	}
	for _, text := range examples {
		if u, err := rewrite.Parse(text); err == nil {
			r := t.request()
			u.RawQuery = cmp.Or(u.RawQuery, r.URL.RawQuery)
			for _, u.Host = range []string{r.URL.Host, u.Host} {
				r.URL = u
				t.suspects = append(t.suspects, r)
			}
		}
	}
	if d.reason != "" || endHostsDifferently(a.Template, b.Template) {
		t.unproved = "the redirects are written too differently"
	}
	return redirects
}

// fixedHost matches a template up to the first capture in its host, or else up to the end of that.
var fixedHost = regexp.MustCompile(`://([^/?#$]*)(\$?)`)

// endHostsDifferently reports whether two templates can give different Locations although they expand
// to the same text. A capture directly after the host begins the path, so it matters where that is.
func endHostsDifferently(a, b string) bool {
	x, y := fixedHost.FindStringSubmatch(a), fixedHost.FindStringSubmatch(b)
	if x == nil || y == nil {
		return false
	}
	hasCapture := x[2] != "" || y[2] != ""
	return hasCapture && x[1] != y[1]
}

// expand returns a branch whose "path" is the whole Location that r makes of urls, which its
// Pattern must match. If the template cannot be followed, the branch equals only one with the same
// Pattern and Template.
func (t *trial) expand(urls regular.Machine, r *ingress.Redirect) branch {
	// Let package regexp parse the template: expand it with a made-up match in which the text of
	// each group is its own number between NUL bytes, and split the result at those.
	re := regexp.MustCompile(r.Pattern) // Build has compiled it
	var numbers string
	var match []int
	for group := range re.NumSubexp() + 1 {
		begin := len(numbers)
		numbers += "\x00" + strconv.Itoa(group) + "\x00"
		match = append(match, begin, len(numbers))
	}
	names := slices.DeleteFunc(slices.Sorted(slices.Values(re.SubexpNames())), func(name string) bool { return name == "" })
	supported := !strings.Contains(r.Template, "\x00") && len(names) == len(slices.Compact(names))
	var template []inspect.Part
	for i, text := range strings.Split(string(re.ExpandString(nil, r.Template, numbers, match)), "\x00") {
		if group, _ := strconv.Atoi(text); i%2 == 0 {
			template = append(template, inspect.Part{Text: text})
		} else {
			template, supported = append(template, inspect.Part{Group: group}), supported && group > 0
		}
	}
	if pieces := t.substitute(urls, inspect.Substitution{Expr: r.Pattern, Template: template, All: true}); supported && pieces != nil {
		return branch{path: pieces}
	}
	return branch{path: []regular.Machine{urls}, stoppedAt: strconv.Quote(r.Pattern) + r.Template}
}
