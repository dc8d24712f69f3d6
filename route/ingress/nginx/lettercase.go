package nginx

// This file finds the guards that are weaker in Strict than in the controller, which ignores letter
// case in all paths of a host with regular expressions.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
)

// These limit the search, which only leads to notes and must not slow down a translation.
const (
	maxSpellings     = 16      // that are tried for one path
	maxSpellingBytes = 256     // of each
	maxSpellingWork  = 1 << 14 // the spellings of a host times its expressions
)

// lintLetterCase notes each guarded path that matches an open route to its Service if it is
// written in other letter case. The locations of h must be sorted.
func (h *host) lintLetterCase() {
	if !slices.ContainsFunc(h.locations, (*location).guardsOneCase) {
		return
	}
	expressions := 0
	for _, l := range h.locations {
		if l.pattern.Type == route.Regex {
			expressions++
		}
	}
	owner, work := owners(h.locations), 0
	for _, l := range h.locations {
		if work > maxSpellingWork || !l.guardsOneCase() {
			continue
		}
		for _, path := range l.otherSpellings() {
			work += expressions
			other := owner(path)
			if other != nil && other.leadsAround(l) {
				l.Note(CodeRegexPrefix, atPath, "the controller guards this path in any letter case, but in Strict mode %s matches an open route "+
					"to the same Service, so a Site refuses it with 400 for every client, unless that route has this spelling: "+
					"%s, and check the change with readdress diff, because the longer path can take another route's requests", path, l.anyCaseRemedy())
				l.Relate(other.Source)
				break
			}
		}
	}
}

// guardsOneCase reports whether l has a guard, and heeds letter case although the controller does not.
func (l *location) guardsOneCase() bool {
	onlyControllerFolds := l.s.regexBy != nil && !l.o.foldsCase
	closedByGuard := l.guarded && (l.Reason == CodeAccess || l.Reason == CodeSnippet)
	hasGuard := closedByGuard || l.Policies.Guarded() || l.o.locationSnippet.withholds()
	switch {
	case !onlyControllerFolds || !hasGuard || l.block != nil:
		return false
	case l.expr == nil:
		return l.pattern.Type != route.Regex // otherwise the path is invalid, and has an error
	}
	return !l.expr.IgnoresCase()
}

// otherSpellings returns typical paths of l, each with one segment in other letter case. The
// other segments stay, because a broader path such as /api heeds letter case too.
func (l *location) otherSpellings() (paths []string) {
	typical := []regex.Alternative{{Sample: l.literal}}
	if l.expr != nil {
		typical = l.expr.Alternatives()
	}
	for _, a := range typical {
		if len(a.Sample) > maxSpellingBytes {
			continue
		}
		start := 0
		for segment := range strings.SplitAfterSeq(a.Sample, "/") {
			other := strings.ToUpper(segment)
			if other == segment {
				other = strings.ToLower(segment)
			}
			if other != segment && len(paths) < maxSpellings {
				paths = append(paths, normalize(a.Sample[:start]+other+a.Sample[start+len(segment):]))
			}
			start += len(segment)
		}
	}
	return paths
}

// leadsAround reports whether l forwards to the Service of guarded without all of its guards.
func (l *location) leadsAround(guarded *location) bool {
	forwards := l.block == nil && !l.Closed() && !l.always && !l.answered
	lacksSnippet := guarded.o.locationSnippet.withholds() && !l.o.locationSnippet.withholds()
	isWeaker := guarded.Closed() || lacksSnippet || !l.Policies.Covers(guarded.Policies)
	return forwards && isWeaker && sameService(l.p, guarded.p)
}

// anyCaseRemedy says how to make l match its paths in any letter case.
func (l *location) anyCaseRemedy() string {
	if l.expr != nil {
		return "write " + regex.Fold(l.text)
	}
	tail := "(/|$)(.*)"
	if l.pattern.Type == route.Exact {
		tail = "$"
	}
	remedy := "write " + regex.Fold(regexp.QuoteMeta(l.literal)) + tail + " with pathType ImplementationSpecific"
	if !l.o.useRegex {
		remedy += ` and use-regex: "true"`
	}
	return remedy
}
