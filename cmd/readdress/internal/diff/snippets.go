package diff

// This file keeps a snippet that was only laid out anew from counting as a difference. Nothing has
// read it, so it is not proved equal either.

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

var (
	snippetName = regexp.MustCompile(`snippet|(^|/)config-`)
	// snippetToken matches a comment, a punctuation mark, or a word with its quoted parts.
	snippetToken = regexp.MustCompile(`#.*|[;{}]|(?s:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\\.|[^\s;{}])+`)
	commentLine  = regexp.MustCompile(`(?m)^\s*(#|-- ).*`)
)

// essenceOf returns a snippet without its comments and its layout.
func essenceOf(snippet string) string {
	if strings.Contains(snippet, "_by_lua") { // there, # is an operator
		snippet = strings.ReplaceAll(commentLine.ReplaceAllString(snippet, ""), "#", `\#`)
	}
	isComment := func(token string) bool { return token[0] == '#' }
	return strings.Join(slices.DeleteFunc(snippetToken.FindAllString(snippet, -1), isComment), " ")
}

// snippets has what a Diff knows about those of its routes.
type snippets struct {
	essences map[*policy.Opaque]string // routes share their policies
	reported map[string]bool
	gaps     []Gap
}

func (s *snippets) essence(o *policy.Opaque) string {
	text, ok := s.essences[o]
	if !ok {
		text = essenceOf(o.Value)
		s.essences[o] = text
	}
	return text
}

// excuse reports whether a setting of a route is a snippet that other has in another layout, and records a gap if so.
func (s *snippets) excuse(setting ingress.Setting, of, other *site.Route) bool {
	// Without their guards, two closed routes would be alike whichever backends they have.
	if of.Entry.IsClosed() && !reflect.DeepEqual(of.Entry.Backends, other.Entry.Backends) {
		return false
	}
	for _, p := range of.Entry.Policies {
		ours, _ := p.Spec.(*policy.Opaque)
		if ours == nil || !snippetName.MatchString(ours.Name) || ours.String() != setting.Text {
			continue
		}
		isAlike := func(q policy.Policy) bool {
			theirs, _ := q.Spec.(*policy.Opaque)
			return theirs != nil && theirs.Name == ours.Name && s.essence(theirs) == s.essence(ours)
		}
		if slices.ContainsFunc(other.Entry.Policies, isAlike) {
			s.report(ours.Name, of.Entry.Source.Object())
			return true
		}
	}
	return false
}

func (s *snippets) report(name string, object ingress.Source) {
	reason := fmt.Sprintf("the %.128s for %v differs only in comments or white space, but readdress does not read it: check the effect on your controller", name, object)
	if !s.reported[reason] {
		s.reported[reason] = true
		s.gaps = append(s.gaps, Gap{Reason: reason})
	}
}
