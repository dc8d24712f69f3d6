package redirect

// Parsing the To of a rule.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A target is a parsed To. Its text is escaped.
type target struct {
	scheme string // empty if it is relative
	name   string // of its host, if that is fixed
	fixed  string // see fixedLocation

	opening   string // the scheme with "://", and the host if that is fixed
	hostStart int    // in a Location

	host, path, query, fragment []placeholder.Part

	dropsQuery  bool
	hasFragment bool
	keepsDomain bool            // its host ends in a {name...}
	relabels    bool            // and is not simply that of the request
	movesQuery  bool            // a capture of the query goes into its path
	spelled     escape.DotCount // the hidden dot-segments, such as "..;", in its own text
}

// choosesHost reports whether a label of the request goes into the host of t, which may be nil.
func (t *target) choosesHost() bool { return t != nil && t.scheme != "" && t.name == "" }

// accepts reports whether the labels that t takes from the name of a host can go into another. t may be nil.
func (t *target) accepts(name string) bool {
	if !t.choosesHost() {
		return true
	}
	if t.relabels && (name == "" || hostname.IsIP(name)) {
		return false
	}
	isUnfit := func(p placeholder.Part) bool { return isLabel(p) && !escape.IsLabel(labelsFor(p, name)) }
	return !slices.ContainsFunc(t.host, isUnfit)
}

// parseTarget parses a To that is not empty.
func parseTarget(text string, dropQuery bool, from captures) (*target, error) {
	err := from.checkApacheVariables(text)
	if err != nil {
		return nil, err
	}
	p := targetParser{syntax: placeholder.Dollar(from.number)}
	beforeFragment, fragment, hasFragment := strings.Cut(text, "#")
	beforeQuery, query, _ := strings.Cut(beforeFragment, "?")
	t := &target{hasFragment: hasFragment, dropsQuery: dropQuery || strings.HasSuffix(beforeFragment, "?")}

	pathStart, err := p.parseOrigin(t, beforeQuery)
	if err != nil {
		return nil, err
	}
	t.keepsDomain = slices.ContainsFunc(t.host, isRest)
	t.relabels = t.keepsDomain && !from.host.isRebuiltBy(t.host)
	err = p.parsePath(t, beforeQuery[pathStart:], pathStart)
	if err != nil {
		return nil, err
	}
	t.query, _, err = p.split(strings.TrimSuffix(query, "?"), len(beforeQuery)+1, escape.AppendQueryText)
	if err != nil {
		return nil, err
	}
	t.fragment, _, err = p.split(fragment, len(beforeFragment)+1, appendFragment)
	return t, err
}

// A targetParser parses the components of a To. The parameter base is the offset of a component.
type targetParser struct{ syntax placeholder.Syntax }

// split is placeholder.Split with a check of the literal text.
func (p targetParser) split(
	text string, base int, appendEscaped func([]byte, string) []byte,
) (_ []placeholder.Part, masked string, _ error) {
	parts, masked, err := placeholder.Split(text, base, p.syntax, appendEscaped)
	if err != nil {
		return nil, "", err
	}
	return parts, masked, placeholder.CheckBytes(masked, base)
}

// parseOrigin sets the scheme and host of t, if text has any, and returns where its path begins.
func (p targetParser) parseOrigin(t *target, text string) (pathStart int, err error) {
	scheme, rest, hasScheme := strings.Cut(text, "://")
	switch {
	case text == "":
		return 0, placeholder.At("no path", 0, "one before the query or fragment, such as $0 for what Path has matched")
	case slip.BeginsWithQuote(text):
		return 0, placeholder.At("a quote", 0, "the address without these quotes")
	case strings.HasPrefix(text, "//"):
		return 0, placeholder.At("a host without a scheme", 0, "https: before it, or a single slash for a path")
	case hasScheme && !strings.Contains(scheme, "/"):
		t.scheme = strings.ToLower(scheme)
	case text[0] == '/' || text[0] == '$' && !strings.HasPrefix(text, "$$"):
		return 0, nil
	default:
		return 0, placeholder.At("neither a slash nor http:// or https://", 0, "a slash before a path, or https:// before a host")
	}
	if t.scheme != "http" && t.scheme != "https" {
		return 0, placeholder.At("the scheme "+quote(scheme), 0, "http or https; to keep the request's, write a rule for each Scheme")
	}
	base := len(text) - len(rest)
	host, err := p.cutHost(rest)
	if err == nil {
		t.host, err = p.parseHost(host)
	}
	t.opening = t.scheme + "://"
	t.hostStart = len(t.opening)
	if len(t.host) == 1 && t.host[0].Group == 0 {
		t.name, _ = hostname.Split(t.host[0].Text)
		t.opening += t.host[0].Text
	}
	return base + len(host), placeholder.Shifted(err, base)
}

// cutHost returns the beginning of text up to its first slash, or capture of the path or query.
func (p targetParser) cutHost(text string) (host string, err error) {
	host, _, _ = strings.Cut(text, "/")
	hasDomain := false
	for at := 0; at < len(host); {
		part, width, fault := p.syntax(host[at:])
		switch {
		case fault != nil:
			return "", placeholder.Shifted(fault, at)
		case part.Group == 0, isLabel(part), isRest(part):
			hasDomain = hasDomain || isRest(part)
			at += max(width, 1)
		case isUnfinished(host[:at], text[at+width:], hasDomain):
			source := "path"
			if isOfQuery(part) {
				source = "query"
			}
			return "", placeholder.At("a capture of the "+source+" in its host", at,
				"a fixed host, or a parameter of Host such as ${lang}; if the capture begins the path, put a slash before it")
		default:
			return host[:at], nil
		}
	}
	return host, nil
}

// isUnfinished reports whether a capture between two texts was plainly meant as a part of the
// host, as in www.$1, docs$1.example or www.shop$1.example/. hasDomain says that before has a {name...}.
func isUnfinished(before, after string, hasDomain bool) bool {
	if before == "" || strings.ContainsAny(before[len(before)-1:], ".-:") {
		return true
	}
	rest, _, hasPath := strings.Cut(after, "/")
	isSingleLabel := !hasDomain && !strings.ContainsAny(before, ".:")
	return strings.Contains(rest, ".") && (isSingleLabel || hasPath)
}

// parseHost parses a host whose placeholders cutHost has accepted.
func (p targetParser) parseHost(text string) ([]placeholder.Part, error) {
	if text == "" {
		return nil, placeholder.At("no host", 0, "one after the two slashes")
	}
	restAt := -1
	parts, err := placeholder.ParseLabels(text, func(label string, offset int) (int, error) {
		if restAt >= 0 {
			return 0, placeholder.At("a parameter for several labels before the end of its host", restAt,
				"it last, as in www.${host}, or a parameter for one label before a fixed domain")
		}
		if !strings.ContainsAny(label, "${}*") {
			return 0, nil
		}
		part, width, _ := p.syntax(label)
		if width < len(label) {
			return 0, placeholder.At("the label "+quote(label), offset, "fixed text, or ${name} as the whole label for a parameter of Host")
		}
		if isRest(part) {
			restAt = offset
		}
		return part.Group, nil
	})
	if err != nil {
		return nil, err
	}
	last := strings.LastIndexByte(text, '$')
	if last >= 0 && restAt < 0 && strings.Count(parts[len(parts)-1].Text, ".") < 2 {
		return nil, placeholder.At("a parameter that lets the client choose the domain", last,
			"a fixed domain after it, as in ${lang}.new.example, or end Host with {domain...} to keep the request's")
	}
	return parts, nil
}

// parsePath sets the path of t. Unlike that of a rewrite it may have empty segments, as a URL inside it does.
func (p targetParser) parsePath(t *target, text string, base int) error {
	parts, masked, err := p.split(text, base, escape.AppendPath)
	if err != nil {
		return err
	}
	t.path, t.spelled, t.movesQuery = parts, escape.CountDots(masked).Hidden, slices.ContainsFunc(parts, isOfQuery)
	return placeholder.CheckDotSegments(masked, base)
}
