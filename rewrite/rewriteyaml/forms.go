package rewriteyaml

// The other forms in which people type the fields of this module's plain structs.

import (
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/internal/text/token"
)

// A form says what one field takes besides the form of package yaml.
type form struct {
	// isItem reports whether a part of a text with commas can only be meant as an item of the list.
	isItem   func(string) bool
	notAlone string // an item that can be a keyword if it is the only one
	doubt    string // says why isItem does not hold
	remedy   string // what to write instead

	clean func(string) string // returns the usual spelling of the value or of an item; may be nil
}

var (
	hostsForm = &form{
		isItem: hostName.MatchString,
		doubt:  "is not a single host name with a dot",
		remedy: "a list of names, such as [a.example, '*.b.example']",
	}
	addressesForm = &form{
		isItem: isAddress,
		doubt:  "is not a single IP address or range without a zone",
		remedy: "a list such as [192.0.2.7, 198.51.100.0/24, '2001:db8::']",
		clean:  withLength,
	}
)

// forms knows the fields by name, because this package may not import theirs. TestOtherForms uses each.
var forms = map[string]*form{
	"route.Conditions.Scheme": {clean: token.LowerScheme},
	"route.Conditions.Methods": {
		isItem: isStandardMethod,
		doubt:  "is not a standard method in capitals",
		remedy: "a list of exact names, such as [GET, HEAD], or [] if every method is meant",
	},
	"rewrite.Options.AllowedHosts": hostsForm,
	"visibility.Entry.Hosts":       hostsForm,
	"visibility.Entry.Addresses":   addressesForm,
	"visibility.Entry.ExportTo": {
		isItem:   isExportTarget,
		notAlone: "default",
		doubt:    "may not be meant as the name of a namespace",
		remedy:   "a list of namespaces, such as [team-a, team-b], or ['*'] for everyone, ['.'] for its own namespace or ['~'] for nobody",
	},
}

// ourText checks a text in one of this module's fields, and returns it in the form that package yaml reads.
func (c *checker) ourText(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	switch f := at.form; {
	case f == nil:
		n = unquoted(n, t)
	case t.Kind() == reflect.Slice:
		return c.textAsList(n, t, at)
	case f == addressesForm && n.Value != "" && !isAddress(n.Value): // package netip would only miss a slash
		c.doubtItem(n, n.Value, at)
		return n
	case f.clean != nil:
		n = scalarAt(n, "!!str", f.clean(n.Value))
	}
	c.scalar(n, t, at)
	return n
}

func (c *checker) textAsList(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	if at.mayBeCut {
		c.failf(n, "%s is followed by a name without a value, and inside braces a comma ends a value: write %s", at.subject(), at.form.remedy)
		return n
	}
	list := &yaml.Node{Kind: yaml.SequenceNode, Line: n.Line, Column: n.Column}
	for part := range strings.SplitSeq(n.Value, ",") {
		item := strings.Trim(part, " \t\n")
		if !at.form.isItem(item) || strings.TrimSpace(n.Value) == at.form.notAlone {
			c.doubtItem(n, item, at)
			return n
		}
		list.Content = append(list.Content, scalarAt(n, "!!str", item))
	}
	return c.list(list, t, at)
}

func (c *checker) doubtItem(n *yaml.Node, item string, at place) {
	c.failf(n, "%s has %.64q, which %s: write %s%s", at.subject(), item, at.form.doubt, at.form.remedy, document.Hint(item))
}

// unquoted returns the whole number or the boolean that n spells, if that is what t takes, and otherwise n.
func unquoted(n *yaml.Node, t reflect.Type) *yaml.Node {
	value, isBool := yamlread.ParseBool(n.Value)
	switch zero := reflect.Zero(t); {
	case has(t, textMethodType), t == reflect.TypeFor[time.Duration](): // they read text
	case isBool && t.Kind() == reflect.Bool:
		return scalarAt(n, "!!bool", strconv.FormatBool(value))
	case jsonread.IsWholeNumber(n.Value) && (zero.CanInt() || zero.CanUint()):
		return scalarAt(n, "!!int", n.Value)
	}
	return n
}

// scalarAt returns a scalar with the position of n.
func scalarAt(n *yaml.Node, tag, value string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: value, Line: n.Line, Column: n.Column}
}

// isStandardMethod also takes QUERY of RFC 10008, which the Gateway API does not have.
func isStandardMethod(text string) bool {
	return text == "QUERY" || slices.Contains(token.StandardMethods(), text)
}

// hostName needs a dot, because a single word may be meant as a keyword, such as any. What uses the name validates it.
var hostName = regexp.MustCompile(`^(?:\*\.[\pL\pN][\pL\pM\pN_.-]*|[\pL\pN][\pL\pM\pN_-]*\.[\pL\pM\pN_.-]+|localhost)(?::\d+)?$`)

// withLength makes a range of a single address.
func withLength(text string) string {
	address, err := netip.ParseAddr(text)
	if err != nil || address.Zone() != "" {
		return text
	}
	return netip.PrefixFrom(address, address.BitLen()).String()
}

func isAddress(text string) bool {
	_, err := netip.ParsePrefix(withLength(text))
	return err == nil
}

var (
	exportTarget = regexp.MustCompile(`^(?:[*.~]|[a-z\d](?:[a-z\d-]*[a-z\d])?)$`)
	// audiences are valid names of namespaces, but more often meant as a description of who may see a service.
	audiences = strings.Fields(`all all-namespaces any anybody anyone anywhere cluster current
		every everybody everyone everywhere external global internal local mesh namespace
		nil nobody none nothing nowhere null own private public same same-namespace self this`)
)

func isExportTarget(text string) bool {
	_, isBool := yamlread.ParseBool(text)
	return exportTarget.MatchString(text) && !isBool && !slices.Contains(audiences, text)
}
