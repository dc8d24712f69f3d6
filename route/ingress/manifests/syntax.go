package manifests

// YAML that its author or kubectl reads in another way. These findings change no route.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
)

// checkDocuments warns of what makes kubectl refuse a file, whatever the kinds of its objects.
func (s *Set) checkDocuments(f *document.File) {
	warn := func(err *document.Error) { s.reportError(ingress.Warning, CodeField, ingress.Source{}, newError(err)) }
	for _, n := range f.Documents {
		if n.Kind() == document.List {
			warn(f.Errorf(n, "kubectl does not read a bare list: make it the items of an object with kind: List"))
		}
	}
	for _, alias := range f.StrayAliases {
		warn(f.Errorf(alias, "the anchor of *%.64s is in an earlier document, so kubectl and kustomize refuse the file: "+
			"write the whole value out here", alias.Text()))
	}
}

// A syntaxChecker looks at all the keys of one object.
type syntaxChecker struct {
	validator
	hasWarning map[Position]bool // an alias can repeat a key
	hasNote    map[*document.Override]bool
}

// checkSyntax warns only of keys that have none of the earlier problems.
func (v validator) checkSyntax(earlier []Problem) {
	c := syntaxChecker{v, make(map[Position]bool), make(map[*document.Override]bool)}
	for _, p := range earlier {
		c.hasWarning[p.Position] = true
	}
	c.check(v.root(), false)
}

func (c syntaxChecker) check(n *document.Node, takesAnyKey bool) {
	for item := range n.Items() {
		c.check(item, takesAnyKey)
	}
	for key, value := range n.Members() {
		isSlip := key.LacksColon() || !takesAnyKey && lacksSpace(key, value)
		if isSlip && !c.hasWarning[c.position(key)] {
			c.hasWarning[c.position(key)] = true
			c.warn(key, withoutValue, key.Text())
		}
		if o := c.file.Override(n, key.Text()); o != nil && !c.hasNote[o] {
			c.hasNote[o] = true
			c.noteOverride(key, o)
		}
		c.check(value, takesAnyKey || slices.Contains(freeForm, key.Text()))
	}
}

// noteOverride gives only a note, because the file may be meant for kustomize.
func (c syntaxChecker) noteOverride(key *document.Node, o *document.Override) {
	if o.IsOwn {
		c.set.report(ingress.Note, CodeField, c.Object, key, "kubectl replaces this %.64q with the one from the << on line %d, "+
			"whereas readdress and kustomize keep it: if this value is meant, move the << before it, and otherwise delete this key",
			key.Text(), c.position(o.Merge).Line)
		return
	}
	c.set.report(ingress.Note, CodeField, c.Object, o.Merge, "kubectl takes %.64q from this second <<, whereas readdress takes it from line %d: "+
		"write a single << with a list in which the winner stands first, so put this one's value first to keep what kubectl sends",
		key.Text(), c.position(key).Line)
}

const withoutValue = "YAML reads %.64q as a name without a value, so Kubernetes rejects or drops it: " +
	"if it belongs to the value before the comma, put that whole value in quotes, or in brackets if it is a list; " +
	"otherwise write a colon and a space between the name and its value"

// lacksSpace reports whether a name and its value have run together, as in weight:90, weight=90 or weight 90.
func lacksSpace(key, value *document.Node) bool {
	return value.IsNull() && strings.IndexAny(key.Text(), ":= ") > 0
}
