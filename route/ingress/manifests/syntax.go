package manifests

// YAML that its author or kubectl reads in another way. These findings change no route.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress"
)

func (s *Set) reportBareLists(f *document.File) {
	for _, n := range f.Documents {
		if n.Kind() == document.List {
			err := f.Errorf(n, "kubectl does not read a bare list: make it the items of an object with kind: List")
			s.reportError(ingress.Warning, CodeField, ingress.Source{}, newError(err))
		}
	}
}

// reportStrayAliases takes all objects of a file, because kubectl refuses it as a whole. A file without a
// kind that is read may be for another tool, such as Skaffold, so it gets only a note.
func (s *Set) reportStrayAliases(objects []*Object) {
	severity, advice := ingress.Note, "if it is meant for them, write the whole value out here"
	if slices.ContainsFunc(objects, func(o *Object) bool { return isKnown(o.Ref) }) {
		severity, advice = ingress.Warning, "write the whole value out here"
	}
	for _, alias := range objects[0].file.StrayAliases {
		for len(objects) > 1 && objects[1].Position().Compare(objects[1].position(alias)) <= 0 {
			objects = objects[1:]
		}
		s.report(severity, CodeField, objects[0], alias,
			"the anchor of *%.64s is in an earlier document, so kubectl and kustomize refuse the file: %s", alias.Text(), advice)
	}
}

// A syntaxChecker looks at all the keys of one object.
type syntaxChecker struct {
	validator
	isReported   map[Position]bool // an alias can repeat a key
	hasMergeNote map[Position]bool
}

// checkSyntax warns only of keys that have none of the earlier problems. An object of a kind that is not read
// gets only the notes about <<, because its mistakes need not concern a route.
func (v validator) checkSyntax(earlier []Problem) {
	c := syntaxChecker{v, make(map[Position]bool), make(map[Position]bool)}
	for _, p := range earlier {
		c.isReported[p.Position] = true
	}
	c.check(v.root(), "", false)
}

// check takes the name of the field whose value n is.
func (c syntaxChecker) check(n *document.Node, field string, takesAnyKey bool) {
	for item := range n.Items() {
		c.check(item, field, takesAnyKey)
	}
	mayCutValue := false
	for key, value := range n.Members() {
		isRunTogether := !takesAnyKey && lacksSpace(key, value)
		if isRunTogether || key.LacksColon() {
			c.reportBareKey(key, isRunTogether || mayCutValue)
		}
		if o := c.file.Override(n, key.Text()); o != nil {
			c.noteOverride(key, o)
		}
		c.check(value, key.Text(), takesAnyKey || slices.Contains(freeForm, key.Text()))
		if !value.IsNull() && field != "labels" { // the value of a label cannot have a comma
			mayCutValue = true
		}
	}
}

// reportBareKey gives only a note if no value is lost, because the key then equals a blank one.
func (c syntaxChecker) reportBareKey(key *document.Node, losesValue bool) {
	if !isKnown(c.Ref) || c.isReported[c.position(key)] {
		return
	}
	c.isReported[c.position(key)] = true
	if losesValue {
		c.warn(key, withoutValue, key.Text())
		return
	}
	c.set.report(ingress.Note, CodeField, c.Object, key, blankKey, key.Text()).Nature = ingress.Quirk
}

// noteOverride gives only a note, because the file may be meant for kustomize. A second << gets one for all its keys.
func (c syntaxChecker) noteOverride(key *document.Node, o *document.Override) {
	at, other, format := key, o.Merge, replacedKey
	if !o.IsOwn {
		at, other, format = o.Merge, key, secondMerge
	}
	if !c.hasMergeNote[c.position(at)] {
		c.hasMergeNote[c.position(at)] = true
		c.set.report(ingress.Note, CodeField, c.Object, at, format, key.Text(), c.position(other).Line).Nature = ingress.Quirk
	}
}

const replacedKey = "kubectl replaces this %.64q with the one from the << on line %d, whereas readdress and kustomize keep it: " +
	"if this value is meant, move the << before it, and otherwise delete this key"

const secondMerge = "kubectl takes %.64q from this second <<, whereas readdress takes it from line %d: " +
	"write a single << with a list in which the winner stands first, so put this one's value first to keep what kubectl sends"

const withoutValue = "YAML reads %.64q as a name without a value, so Kubernetes rejects or drops it: " +
	"if it belongs to the value before the comma, put that whole value in quotes, " +
	"and otherwise write a colon and a space between the name and its value"

const blankKey = "YAML reads %.64q as a name without a value: if it needs one, write a colon, a space and the value"

// lacksSpace reports whether a name and its value have run together, as in weight:90, weight=90 or weight 90.
func lacksSpace(key, value *document.Node) bool {
	return value.IsNull() && strings.IndexAny(key.Text(), ":= ") > 0
}
