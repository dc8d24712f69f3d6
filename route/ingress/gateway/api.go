package gateway

// What the Gateway API's schema allows. Reading and writing both check it.

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
)

// The limits also keep the number of entries, which is hostnames times matches,
// linear in the size of the manifest.
const (
	maxItems     = 16   // in most lists
	maxMatches   = 64   // of a rule
	maxTotal     = 128  // matches of all rules
	maxParents   = 32   // of a route
	maxListeners = 64   // of a Gateway
	maxHostname  = 253  // characters, as are the rest
	maxPath      = 1024 // to match or to set
	maxFieldName = 256  // of a header or a query parameter
)

// defaultWeight is the weight of a backendRef that has none.
const defaultWeight = 1

var redirectStatuses = []int{301, 302, 303, 307, 308}

// compareNamespaces orders namespaces as the API does, as part of the text
// "namespace/name": shop-eu/a comes before shop/a.
func compareNamespaces(a, b string) int { return cmp.Compare(a+"/", b+"/") }

func checkLength(s string, limit int) error {
	if n := utf8.RuneCountInString(s); n > limit {
		return fmt.Errorf("%.64q has %d characters: at most %d are allowed", s, n, limit)
	}
	return nil
}

func checkCount(n int, what string) error {
	if n > maxItems {
		return fmt.Errorf("there are %d %s: at most %d are allowed", n, what, maxItems)
	}
	return nil
}

func checkMethod(s string) error {
	if !slices.Contains(token.StandardMethods(), s) {
		return fmt.Errorf("%.64q is not a standard method: write one such as GET, in upper case", s)
	}
	return nil
}

// isSectionName reports whether s can name a rule or a listener.
func isSectionName(s string) bool { return len(s) <= maxHostname && sectionSyntax.MatchString(s) }

var sectionSyntax = regexp.MustCompile(`^[a-z0-9]+((-+|\.)[a-z0-9]+)*$`)

// parseHostname returns the canonical form of a name, or of "*." and a name.
func parseHostname(s string) (string, error) {
	name := strings.TrimPrefix(s, "*.")
	host, err := preciseHostname(name)
	host = s[:len(s)-len(name)] + host
	return host, cmp.Or(err, checkLength(host, maxHostname))
}

// preciseHostname returns the canonical form of the name of a single host.
func preciseHostname(s string) (string, error) {
	host, err := hostname.ParseName(s)
	switch _, notIP := netip.ParseAddr(s); {
	case strings.HasPrefix(s, "*"):
		err = errors.New("a wildcard is not allowed here: write a name")
	case notIP == nil, err == nil && hostname.IsIP(host):
		err = errors.New("an IP address is not a hostname: write a name")
	case strings.Contains(host, "_"):
		err = errors.New("the Gateway API allows no underscore: write another name")
	case err == nil:
		return host, nil
	}
	return "", fmt.Errorf("host %.64q: %w", s, err)
}

// checkPath validates the value of an Exact or PathPrefix match.
func checkPath(p string) error {
	switch {
	case !strings.HasPrefix(p, "/"):
		return fmt.Errorf(`path %.64q does not begin with "/": add one`, p)
	case strings.Contains(p, "//"):
		return fmt.Errorf(`path %.64q contains "//": write "/"`, p)
	case escape.CountDots(p).Plain.Any():
		return fmt.Errorf(`path %.64q has a segment "." or "..": remove it`, p)
	}
	for i := range len(p) {
		switch octet, escaped := escape.Octet(p, i); {
		case escaped && octet == '/':
			return fmt.Errorf("path %.64q has an escaped slash at offset %d, which cannot be matched", p, i)
		case !escaped && (escape.Class[p[i]]&escape.Path == 0 || p[i] == '[' || p[i] == ']'):
			_, size := utf8.DecodeRuneInString(p[i:])
			return fmt.Errorf("path %.64q has %q at offset %d: write %s", p, p[i:i+size], i, url.PathEscape(p[i:i+size]))
		}
	}
	return checkLength(p, maxPath)
}

// A valueKind has the rules for headers or for query parameters.
type valueKind struct {
	name     string
	maxValue int // characters
	sameName func(a, b string) bool
	anything string // an expression that matches every value
}

var (
	headerKind = valueKind{"header", 4096, strings.EqualFold, ".*"}
	paramKind  = valueKind{"query parameter", 1024, func(a, b string) bool { return a == b }, "(?s:.*)"}
)

// check validates a name and its value. field says which of them is wrong.
func (k valueKind) check(name, value string) (field string, err error) {
	switch {
	case name == "":
		return ".name", fmt.Errorf("the %s name is empty: write one", k.name)
	case !token.Is(name):
		return ".name", fmt.Errorf("%.64q is not a %s name: write letters, digits and !#$%%&'*+-.^_`|~", name, k.name)
	case len(name) > maxFieldName:
		return ".name", checkLength(name, maxFieldName)
	case value == "":
		return ".value", fmt.Errorf("the value of %s %.64s is empty or absent: write one", k.name, name)
	}
	return ".value", checkLength(value, k.maxValue)
}

// checkHeader validates an item of a header modifier.
func checkHeader(h ingress.HeaderOp) (field string, err error) {
	if h.Op == ingress.RemoveHeader {
		return "", token.CheckField(h.Name, "")
	}
	field, err = headerKind.check(h.Name, h.Value)
	return field, cmp.Or(err, token.CheckField(h.Name, h.Value))
}
