package rewritetest

// Simple parsers for paths, queries and hosts. They share no code with package
// rewrite, so that Check does not repeat its mistakes.

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

const (
	alphanumeric = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
	unreserved   = alphanumeric + "-._~"                 // RFC 3986 section 2.3
	subDelims    = "!$&'()*+,;="                         // RFC 3986 section 2.2
	pathBytes    = unreserved + subDelims + ":@/" + "[]" // with the brackets that net/url lets through
)

// illegalInPath returns the index of the first byte that may not stand in the
// path of a request target, or -1.
func illegalInPath(path string) int {
	for i := 0; i < len(path); i++ {
		if path[i] == '%' {
			if !isEscape(path[i:]) {
				return i
			}
			i += 2
		} else if strings.IndexByte(pathBytes, path[i]) < 0 {
			return i
		}
	}
	return -1
}

// isEscape reports whether s begins with "%" and two hexadecimal digits.
func isEscape(s string) bool {
	if len(s) < 3 || s[0] != '%' {
		return false
	}
	_, err := strconv.ParseUint(s[1:3], 16, 8)
	return err == nil
}

// illegalInQuery returns the index of the first byte that may not stand in a
// query, or -1. A "%" without digits is data.
func illegalInQuery(query string) int {
	return strings.IndexFunc(query, func(c rune) bool {
		return c <= ' ' || c == '#' || c >= 0x7f
	})
}

// namesAuthority reports whether a client could take the path for the
// authority of another site.
func namesAuthority(path string) bool {
	return strings.HasPrefix(path, "//") || strings.HasPrefix(path, `/\`)
}

var decodeDots = strings.NewReplacer("%2e", ".", "%2E", ".")

// dotSegments counts the segments "." and ".." of a path, in any spelling.
func dotSegments(path string) (dot, dotdot int) {
	if !strings.Contains(path, ".") && !strings.Contains(path, "%2") {
		return 0, 0
	}
	for segment := range strings.SplitSeq(decodeDots.Replace(path), "/") {
		switch segment {
		case ".":
			dot++
		case "..":
			dotdot++
		}
	}
	return dot, dotdot
}

// revealSeparators reads a path as a server does that decodes it, and takes a backslash for a slash. It
// matches from left to right, so it leaves an escape that was escaped again, such as %252F.
var revealSeparators = strings.NewReplacer("%2F", "/", "%2f", "/", "%5C", "/", "%5c", "/", `\`, "/", "%3B", ";", "%3b", ";")

var parameter = regexp.MustCompile(`;[^/]*`)

// hiddenSegments counts the further segments "." and ".." that such a server finds, if it cuts each at ";".
func hiddenSegments(path string) (dot, dotdot int) {
	if !strings.ContainsAny(path, `%;\`) {
		return 0, 0
	}
	plainDot, plainDotDot := dotSegments(path)
	dot, dotdot = dotSegments(parameter.ReplaceAllString(revealSeparators.Replace(path), ""))
	return dot - plainDot, dotdot - plainDotDot
}

// spelledByActions returns the most hidden segments that the rules that match can write from their own text.
func spelledByActions(p *rewrite.Program, h rewrite.Hook, in rewrite.URL) (dot, dotdot int) {
	for _, step := range inrewrite.Matched(p, h, in) {
		action, mostMatches := step.Action.Inner(), 1
		switch action.Op() {
		case rewrite.OpReplacePathRegex:
			mostMatches += len(step.Before.Path)
		case rewrite.OpSetPath, rewrite.OpAddPathPrefix, rewrite.OpReplacePathPrefix, rewrite.OpReplacePathText,
			rewrite.OpRewritePath, rewrite.OpRewritePathTemplate, rewrite.OpRewriteURL:
		default:
			continue
		}
		args := action.Args()
		path, _, _ := strings.Cut(args[len(args)-1], "?")
		path = "/" + capture.ReplaceAllString(path, "/") // a slash may come before it, and may end each capture
		one, two := hiddenSegments(path)
		dot, dotdot = dot+mostMatches*one, dotdot+mostMatches*two
	}
	return dot, dotdot
}

// pairs splits a query at "&". The empty query has no pairs.
func pairs(query string) []string {
	if query == "" {
		return nil
	}
	return strings.Split(query, "&")
}

func emptyPairs(pairs []string) int {
	n := 0
	for _, pair := range pairs {
		if pair == "" {
			n++
		}
	}
	return n
}

// key returns what stands before the first "=" of a pair.
func key(pair string) string {
	name, _, _ := strings.Cut(pair, "=")
	return name
}

// value returns what follows the key of a pair, with the "=".
func value(pair string) string { return pair[len(key(pair)):] }

// subsequence reports whether those parts of the pairs after that are not
// among written are parts of the pairs before, in the same order. If not, it
// returns the first pair after that has no counterpart.
func subsequence(before, after []string, part func(string) string, written []string) (string, bool) {
	for _, pair := range after {
		if slices.Contains(written, part(pair)) {
			continue
		}
		for len(before) > 0 && part(before[0]) != part(pair) {
			before = before[1:]
		}
		if len(before) == 0 {
			return pair, false
		}
		before = before[1:]
	}
	return "", true
}

// written is what the actions of a hook put into a query.
type written struct {
	keys, values  []string
	template      bool // a template has a query part
	questionMarks int  // in templates
	emptyPairs    int
}

var capture = regexp.MustCompile(`\$\d|\$[A-Za-z_]\w*|\$?\{[^}&]+\}`)

func writtenByActions(p *rewrite.Program, h rewrite.Hook, in rewrite.URL) written {
	var w written
	for _, step := range inrewrite.Matched(p, h, in) { // Explain would go through all of a long list
		action := step.Action.Inner()
		switch args := action.Args(); action.Op() {
		case rewrite.OpAddQuery, rewrite.OpSetQuery, rewrite.OpDefaultQuery:
			w.keys = append(w.keys, escapeText(args[0]))
			w.values = append(w.values, "="+escapeText(args[1]))
		case rewrite.OpRenameQuery:
			w.keys = append(w.keys, escapeText(args[1]))
		case rewrite.OpRewritePath, rewrite.OpReplacePathRegex, rewrite.OpRewritePathTemplate, rewrite.OpRewriteURL:
			_, query, found := strings.Cut(args[1], "?")
			if !found && action.Op() == rewrite.OpReplacePathRegex {
				continue
			}
			if action.Op() == rewrite.OpRewriteURL { // each parameter can copy a value of the query
				w.questionMarks += strings.Count(query, "{") * strings.Count(step.Before.RawQuery, "?")
			}
			w.template = w.template || found
			mostMatches := 1
			if action.Op() == rewrite.OpReplacePathRegex { // each match adds the query part
				mostMatches += len(step.Before.Path)
			}
			w.questionMarks += mostMatches * strings.Count(query, "?")
			query = capture.ReplaceAllString(strings.TrimSuffix(query, "?"), "")
			w.emptyPairs += mostMatches * emptyPairs(strings.Split(query, "&"))
		}
	}
	return w
}

// escapeText escapes all but unreserved bytes.
func escapeText(s string) string {
	var b strings.Builder
	for i := range len(s) {
		if strings.IndexByte(unreserved, s[i]) >= 0 {
			b.WriteByte(s[i])
		} else {
			fmt.Fprintf(&b, "%%%02X", s[i])
		}
	}
	return b.String()
}

// isHost reports whether s is host[:port] in ASCII: a name, an IPv4 address or
// an IPv6 address in brackets, as the specification of package rewrite and
// RFC 3986 section 3.2.2 say.
func isHost(s string) bool {
	if strings.HasPrefix(s, "[") {
		literal, port, found := strings.Cut(s[1:], "]")
		addr, err := netip.ParseAddr(literal)
		return found && err == nil && addr.Is6() && addr.Zone() == "" &&
			(port == "" || port[0] == ':' && isPort(port[1:]))
	}
	name, port, found := strings.Cut(s, ":")
	if found && !isPort(port) {
		return false
	}
	name = strings.TrimSuffix(name, ".")
	if len(name) > 253 {
		return false
	}
	labels := strings.Split(name, ".")
	for _, label := range labels {
		if !isLabel(label) {
			return false
		}
	}
	if !isNumber(labels[len(labels)-1]) {
		return true
	}
	addr, err := netip.ParseAddr(name)
	return err == nil && addr.Is4()
}

// isPort reports whether s is 1 to 65535 without a leading zero.
func isPort(s string) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && n > 0 && strconv.FormatUint(n, 10) == s
}

func isLabel(s string) bool {
	return 1 <= len(s) && len(s) <= 63 &&
		strings.Trim(s, alphanumeric+"-_") == "" &&
		s[0] != '-' && s[len(s)-1] != '-'
}

// isNumber reports whether a client would read a last label as a number and
// the whole name as an IPv4 address: digits, or hexadecimal digits behind 0x.
func isNumber(label string) bool {
	if strings.Trim(label, "0123456789") == "" {
		return true
	}
	return (strings.HasPrefix(label, "0x") || strings.HasPrefix(label, "0X")) &&
		strings.Trim(label[2:], "0123456789abcdefABCDEF") == ""
}
