package rewrite

// Compiling the templates of RewriteURL, which are path templates with a host before them and
// a query after them.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/query"
)

// A urlPattern is what RewriteURL adds to a substitution. Parameters are numbered in the order
// path, host, query, and the offsets of each refer to its own component.
type urlPattern struct {
	host, toHost templateParts // nil if the template has no host
	pairs        []pairPattern // those of the source, then those that only the target has
	lastOfHost   int32         // the highest parameter that is not in the query
	groups       int32         // the number of parameters
}

// A pairPattern is a name in the query of either template. A match removes all pairs with it.
type pairPattern struct {
	name, value string // decoded
	group       int32  // the parameter that stands in place of value, or 0
	required    bool   // it is in the source
	intoPath    bool   // the target has the parameter in its path
}

// maxPairs limits the pairs of one template, because each pair of a request is compared with all.
const maxPairs = 32

// parseSource parses a template of the form [host]/path[?query]. It returns the number of each
// parameter by name too.
func (u *urlPattern) parseSource(text string) (*pathPattern, map[string]int, error) {
	host, rest, err := cutHost(text)
	if err != nil {
		return nil, nil, err
	}
	path, pairs, hasQuery := strings.Cut(rest, "?")
	from, groups, err := parsePattern(path)
	if err != nil {
		return nil, nil, placeholder.Shifted(err, len(host))
	}
	declare := func(name string) (int, *placeholder.Error) {
		if err := placeholder.CheckName(name, groups[name] > 0); err != nil {
			return 0, err
		}
		groups[name] = len(groups) + 1
		return groups[name], nil
	}
	u.host, err = placeholder.ParseHostPattern(host, declare)
	if err != nil {
		return nil, nil, err
	}
	u.lastOfHost = int32(len(groups))
	if hasQuery {
		err = placeholder.Shifted(u.parsePairs(pairs, declare), len(text)-len(pairs))
	}
	u.groups = int32(len(groups))
	return from, groups, err
}

// cutHost splits a template at its first slash.
func cutHost(text string) (host, rest string, err error) {
	switch end := strings.IndexAny(text+"?", "/?"); {
	case hasScheme(text[:min(end+2, len(text))]):
		return "", "", placeholder.At("a scheme", 0, "the host and the path, and match a scheme with a condition of the route; "+whereSchemesGo)
	case end == len(text) || text[end] == '?':
		return "", "", placeholder.At("no path", end, `a slash before the path, "/" for the root, or "/{rest...}" for any path`)
	default:
		return text[:end], text[end:], nil
	}
}

// parsePairs parses the query of a source.
func (u *urlPattern) parsePairs(text string, declare placeholder.Namer) error {
	if err := placeholder.CheckBytes(text, 0); err != nil {
		return err
	}
	offset := 0
	for pair := range strings.SplitSeq(text, "&") {
		name, value, hasValue := strings.Cut(pair, "=")
		group, err := placeholder.Whole(value, "value", offset+len(name)+1, declare)
		switch {
		case name == "" || strings.ContainsAny(name, "{}"):
			return placeholder.At("a pair without a fixed name", offset, "name=value or name={parameter}")
		case !hasValue:
			return placeholder.At("a name without =", offset, name+"={parameter} for a value, or "+name+"= for none")
		case err != nil:
			return err
		case u.hasName(name):
			return placeholder.At("a second pair named "+quote(name), offset, "each name once, because only the first pair of a name counts")
		case len(u.pairs) == maxPairs:
			return placeholder.At("too many pairs", offset, fmt.Sprint("at most ", maxPairs))
		case group > 0:
			value = ""
		}
		u.pairs = append(u.pairs, pairPattern{name: query.Decode(name), value: query.Decode(value), group: int32(group), required: true})
		offset += len(pair) + 1
	}
	return nil
}

// hasName reports whether a key decodes to the name of one of u.pairs.
func (u *urlPattern) hasName(key string) bool {
	for i := range u.pairs {
		if query.KeyIs(key, u.pairs[i].name) {
			return true
		}
	}
	return false
}

// parseTarget parses the second template. groups is as for braceSyntax.
func (u *urlPattern) parseTarget(text string, groups map[string]int) (t template, err error) {
	host, rest, err := cutHost(text)
	if err != nil {
		return t, err
	}
	u.toHost, err = placeholder.ParseHost(host, func(name string) (int, *placeholder.Error) {
		part, _, err := braceSyntax(groups, false)("{" + name + "}")
		return part.Group, err
	})
	if err != nil {
		return t, err
	}
	if t, err = parseBraceTemplate(rest, groups); err != nil {
		return t, placeholder.Shifted(err, len(host))
	}
	pairs := t.query.splitPairs()
	if len(pairs) > maxPairs {
		return t, placeholder.At("too many pairs", strings.IndexByte(text, '?'), fmt.Sprint("at most ", maxPairs))
	}
	for _, pair := range pairs {
		if pair.key == "" {
			return t, placeholder.At("a query with a pair that has no fixed name", strings.IndexByte(text, '?'), "name=value, with parameters only in the value")
		}
		if !u.hasName(pair.key) {
			u.pairs = append(u.pairs, pairPattern{name: query.Decode(pair.key)})
		}
	}
	for i, pair := range u.pairs {
		u.pairs[i].intoPath = pair.group > 0 && t.path.has(int(pair.group))
	}
	return t, nil
}

// A pairTemplate is one pair in the query part of a template.
type pairTemplate struct {
	key   string // empty if it has a parameter
	value templateParts
}

func (p pairTemplate) equals(other pairTemplate) bool {
	return p.key == other.key && slices.Equal(p.value, other.value)
}

// splitPairs splits the query part of a template at each "&".
func (parts templateParts) splitPairs() (pairs []pairTemplate) {
	inValue := false
	for _, part := range parts {
		for i, text := range strings.Split(part.Text, "&") {
			if i > 0 || pairs == nil {
				var key string
				key, text, inValue = strings.Cut(text, "=")
				pairs = append(pairs, pairTemplate{key: key})
			}
			switch last := &pairs[len(pairs)-1]; {
			case !inValue && part.Group > 0:
				last.key = ""
			case text != "" || part.Group > 0:
				last.value = append(last.value, templatePart{Text: text, Group: part.Group})
			}
		}
	}
	return pairs
}

// prepareURL prepares RewriteURL.
func (p *preparer) prepareURL(s *step) {
	u := new(urlPattern)
	var from *pathPattern
	var groups map[string]int
	var t template
	sourceOK := p.parseArg(0, func(text string) (err error) {
		from, groups, err = u.parseSource(text)
		return err
	})
	if !sourceOK {
		groups = nil
	}
	targetOK := p.parseArg(1, func(text string) (err error) {
		t, err = u.parseTarget(text, groups)
		return err
	})
	if u.choosesHost() {
		p.requireAllowedHosts()
	}
	switch {
	case !sourceOK || !targetOK:
	case u.host == nil && u.toHost == nil && u.pairs == nil:
		s.op = OpRewritePathTemplate
		s.setTemplates(from, t, nil, 0)
	default:
		s.setTemplates(from, t, u, groups[""]) // so that /?p={id} can be reversed, although "/" matches every path
	}
}

// choosesHost reports whether the target's host has a parameter.
func (u *urlPattern) choosesHost() bool {
	return slices.ContainsFunc(u.toHost, func(p templatePart) bool { return p.Group > 0 })
}
