package gateway

// Rules that stand in for an entry, so that no broader rule gets its requests.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// isClosed reports whether the rule has to answer 500, because the entry has a fixed
// response or only invalid backends.
func (d *draft) isClosed() bool {
	if r := d.Redirect; r != nil && r.Pattern == "" && r.FromQuery == "" {
		return false // every request is redirected
	}
	return d.Response != nil || len(d.Backends) > 0 && !slices.ContainsFunc(d.Backends, func(b ingress.Backend) bool { return !b.Invalid })
}

// redraft converts e in the place of d.
func (w *writer) redraft(d *draft, e ingress.Entry) *draft {
	next := &draft{Entry: &e, Extra: d.Extra, index: d.index, rank: d.rank, taken: d.taken}
	next.writeRules(w.opts.Sections)
	return next
}

// keepClosed replaces a closed entry that cannot be written with the narrowest
// rule that can, and that answers all of its requests with 500.
func (w *writer) keepClosed(d *draft) *draft {
	e := ingress.Entry{Source: d.Source, Pattern: d.Pattern, When: d.When, Backends: d.Backends, Response: d.Response, Closed: d.Closed}
	next := w.redraft(d, e)
	if d.Redirect != nil {
		w.Source = d.Source
		w.Error(CodeUnsayable, rewrite.Origin{}, "the redirect cannot be expressed as an HTTPRoute, so its requests answer 500 too")
	}
	if next.failure == nil {
		return next
	}
	e.When, d.AsExpression = route.Conditions{}, false
	next = w.redraft(d, e)
	for prefix := directory(d.Pattern); next.failure != nil; prefix = prefix[:max(0, strings.LastIndexByte(prefix, '/'))] {
		e.Pattern.Type, e.Pattern.Path = route.Prefix, prefix
		next = w.redraft(d, e)
	}
	next.warn(CodeApproximate, "the match cannot be expressed, so all requests for %.64q answer 500 to keep the path closed", e.Pattern.Canonical().Path)
	return next
}

// directory returns whole segments that all paths of p begin with, letter case aside.
func directory(p route.Pattern) string {
	text := p.Path
	if p.Type == route.Template {
		text, _, _ = strings.Cut(text, "{")
	}
	if re, err := regex.ParsePath(text); err == nil && (p.Type == route.Regex || p.Type == route.RegexFirst) {
		text = re.FoldedPrefix()
		if text != re.Prefix() {
			text = strings.ToLower(text)
		}
	}
	return text[:max(0, strings.LastIndexByte(text[:min(len(text), maxPath)], '/'))]
}

// addPrefixes adds a PathPrefix rule beside some regular expressions of one host. A Gateway may try
// expressions after all prefixes, and a prefix such as "/" would then take their requests. The rule
// is added if a table tries the expression before such a prefix, and nearestPrefix finds a stand-in.
func (w *writer) addPrefixes(groups []*group) {
	prefixes := make(export.Overlaps)
	for _, g := range groups {
		for _, d := range g.drafts {
			if !d.matched.opaque {
				prefixes.Add("", d.matched.Path, d.rank)
			}
		}
	}
	for _, g := range groups {
		for _, d := range g.drafts {
			if !d.matched.opaque || d.Ranked {
				continue
			}
			e := *d.Entry
			e.Pattern.Type, e.Pattern.Path = route.Prefix, d.nearestPrefix()
			if e.Pattern.Path == "" || prefixes.Max("", export.PathOf(e.Pattern), d.rank) == d.rank {
				continue
			}
			if extra := w.redraft(d, e); extra.failure == nil {
				g.drafts = append(g.drafts, extra)
			}
		}
	}
}

// nearestPrefix returns the prefix that can stand in for the entry's path, or "".
func (d *draft) nearestPrefix() string {
	p := export.WithoutTemplate(d.Pattern)
	switch f, ok := parsePrefixForm(p.Path); {
	case p.Type == route.TextPrefix:
		return p.Path
	case ok:
		return f.Prefix
	case d.isClosed() && (d.Response == nil || d.Response.Refuses()):
		return directory(d.Pattern)
	}
	return ""
}
