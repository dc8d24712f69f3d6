package rewriteyaml

// Checking texts and numbers, and saying what a type takes.

import (
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/jsonread"
)

// scalar checks a node by letting package yaml decode it into a spare value.
func (c *checker) scalar(n *yaml.Node, t reflect.Type, at place) {
	hasMethod := has(t, textMethodType)
	if hasMethod && !at.isOurs && !isOurs(t) { // it may need the caller's defaults
		c.calls = append(c.calls, call{n, t})
		return
	}
	if !hasMethod && t.Kind() == reflect.String && n.Style&yaml.TaggedStyle == 0 {
		return
	}
	spare := reflect.New(t)
	err := decode(n, spare.Interface())
	switch {
	case err != nil && hasMethod:
		c.failf(n, "%s: %w", at.subject(), err)
	case err != nil:
		c.mismatch(n, t, at)
	default:
		c.checkNumber(n, spare.Elem(), at)
	}
}

// checkNumber reports a number whose decoded value is not the one that it shows.
func (c *checker) checkNumber(n *yaml.Node, decoded reflect.Value, at place) {
	shown, err := strconv.ParseFloat(strings.ReplaceAll(n.Value, "_", ""), 64)
	isDecimal := err == nil
	var read float64
	switch {
	case decoded.CanInt():
		read = float64(decoded.Int())
	case decoded.CanUint():
		read = float64(decoded.Uint())
	case decoded.CanFloat() && n.ShortTag() == "!!int":
		read = decoded.Float()
	default:
		return
	}
	isFloat := n.ShortTag() == "!!float" && !has(decoded.Type(), textMethodType)
	hasLeadingZero := strings.HasPrefix(strings.TrimLeft(n.Value, "+-"), "0") && n.Value != "0" // which UnmarshalText may read as another number
	switch {
	case isDecimal && shown == read:
	case isFloat && isDecimal && shown != math.Trunc(shown):
		c.failf(n, "%s is %.64s, but takes a whole number, so the fraction would be cut off: %s", at.subject(), n.Value, adviseOnFraction(at))
	case isFloat:
		c.mismatch(n, decoded.Type(), at)
	case isDecimal && hasLeadingZero && at.isOurs:
		c.failf(n, "%s is %.64s, which YAML reads as the octal number %.0f: write the number that you mean without a leading zero", at.subject(), n.Value, read)
	}
}

func adviseOnFraction(at place) string {
	if at.isOurs && strings.EqualFold(at.key, "weight") { // rounding one would change its share
		return "multiply all weights of the list by the same factor, as in 995 and 5 for half a percent"
	}
	return "write a whole number"
}

// mismatch reports a value that cannot be decoded into t.
func (c *checker) mismatch(n *yaml.Node, t reflect.Type, at place) {
	found, hint := fmt.Sprintf("%.64q", n.Value), document.Hint(n.Value)
	switch {
	case n.Kind == yaml.SequenceNode:
		found = "a list"
	case isTemplate(n):
		found, hint = "{{ … }}", document.Hint("{{")
	case n.Kind == yaml.MappingNode:
		found = "an object"
	case n.ShortTag() == "!!str":
		found = "the text " + found
	}
	c.failf(n, "%s has %s: write %s%s", at.subject(), found, wanted(t, at), hint)
}

// isTemplate reports whether n is what YAML makes of {{ .Values.host }}.
func isTemplate(n *yaml.Node) bool {
	return n.Kind == yaml.MappingNode && len(n.Content) == 2 && n.Content[0].Kind == yaml.MappingNode
}

// wanted says what to write for a value of type t.
func wanted(t reflect.Type, at place) string {
	notation := ", without quotes"
	if at.takesOtherForms() { // without its quotes, "1.000" would be read as 1
		notation = "," + jsonread.PlainDigits
	}
	switch zero := reflect.Zero(t); {
	case t == reflect.TypeFor[time.Duration]():
		return "a duration with its unit, such as 30s or 5m"
	case has(t, textMethodType):
		return jsonread.Wanted(stringType)
	case zero.CanInt():
		return fmt.Sprintf("a whole number that fits %v%s", t.Kind(), notation)
	case zero.CanUint():
		return fmt.Sprintf("a whole number from 0 to %d%s", uint64(math.MaxUint64)>>(64-t.Bits()), notation)
	}
	return jsonread.Wanted(t)
}
