package rewriteyaml

// Giving the errors of Compile and the findings of Lint their lines.

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/errlist"
	"github.com/readdress/readdress/rewrite"
)

// Locate words the result of Compile or Lint for the author of a file, who knows a rule by its line and not by its
// index. It works for packages rewrite and redirect, and for files in YAML or JSON. data is the file from which the
// rules were read, in their order and without others. key is the top-level key of their list, in any letter case, or
// empty if the whole file is the list. name is the file's name in the messages.
//
// The result has a line for each of the first 100 errors, and the last one counts the rest. A line begins like
// "rules.yaml:5:5:", at the field of a redirect, or else at the rule. Another rule in its message is called
// "the rule on line 7". A rule that data does not have keeps its index.
//
// The result wraps err, and is nil for an empty [rewrite.RuleErrors]. Any other error is returned unchanged.
func Locate(err error, name string, data []byte, key string) error {
	faults, ok := err.(rewrite.RuleErrors)
	if !ok {
		return err
	}
	if len(faults) == 0 {
		return nil
	}
	l := newLocator(name, data, key)
	var lines []string
	for _, fault := range faults[:min(len(faults), errlist.MaxLines)] {
		lines = append(lines, lineBreaks.Replace(l.line(fault)))
	}
	text := strings.Join(lines, "\n")
	if rest := len(faults) - len(lines); rest > 0 {
		text += fmt.Sprintf(" (and %d more)", rest)
	}
	return &located{text, faults}
}

// lineBreaks keeps an error on its line. One of package regexp repeats the expression as it is.
var lineBreaks = strings.NewReplacer("\n", `\n`, "\r", `\r`)

type located struct {
	text   string
	faults rewrite.RuleErrors
}

func (e *located) Error() string { return e.text }
func (e *located) Unwrap() error { return e.faults }

// A locator knows where the rules of one list are.
type locator struct {
	name string
	file *document.File
	list *document.Node // nil if the file does not parse or lacks the key, in which case it has no items
}

func newLocator(name string, data []byte, key string) *locator {
	l := &locator{name: name}
	file, fault := document.Parse(name, data)
	if fault != nil || len(file.Documents) == 0 {
		return l
	}
	l.file, l.list = file, file.Documents[0]
	if key != "" {
		_, l.list = memberInAnyCase(l.list, key)
	}
	return l
}

// line returns the line of the result for one error.
func (l *locator) line(e *rewrite.RuleError) string {
	if l.list.Item(e.Index) == nil { // such as an error in the options
		return l.name + ": " + e.Error()
	}
	parts := []string{l.position(e.Index, e.Param).String()}
	if e.Op != 0 {
		parts = append(parts, e.Op.String())
	}
	if e.Param != "" {
		parts = append(parts, e.Param)
	}
	if text, ok := e.Err.(*cause.Text); ok {
		parts = append(parts, text.Naming(l.nameOf))
	} else if e.Err != nil {
		parts = append(parts, e.Err.Error())
	}
	return strings.Join(parts, ": ")
}

// position returns where a rule has a field such as "to", "unless[1]" or "headers[Accept]", or else where it begins.
// The parameters of an action are no keys of its rule.
func (l *locator) position(rule int, field string) document.Position {
	name, subscript, hasSubscript := strings.Cut(strings.TrimSuffix(field, "]"), "[")
	key, value := memberInAnyCase(l.list.Item(rule), name)
	var inner *document.Node
	if hasSubscript {
		inner, _ = value.Member(subscript)
		if i, err := strconv.Atoi(subscript); err == nil && inner == nil {
			inner = value.Item(i)
		}
	}
	// What an alias brings stands before the rule, and may be right in the other rules that share it.
	start := l.file.ItemPosition(l.list, rule)
	for _, n := range []*document.Node{inner, key} {
		at := l.file.Position(n)
		if at.Line > start.Line || at.Line == start.Line && at.Column >= start.Column {
			return at
		}
	}
	return start
}

// nameOf is what a message calls another rule.
func (l *locator) nameOf(index cause.Rule) string {
	i := int(index)
	if l.list.Item(i) == nil {
		return index.String()
	}
	at := l.file.ItemPosition(l.list, i)
	sharesLine := func(other int) bool { return l.file.ItemPosition(l.list, other).Line == at.Line }
	if sharesLine(i-1) || sharesLine(i+1) {
		return fmt.Sprintf("the rule on line %d at column %d", at.Line, at.Column)
	}
	return fmt.Sprintf("the rule on line %d", at.Line)
}

// memberInAnyCase returns the member of an object that has the name, or else the first that has it in another letter case.
func memberInAnyCase(object *document.Node, name string) (key, value *document.Node) {
	key, value = object.Member(name)
	if key != nil {
		return key, value
	}
	for key, value := range object.Members() {
		if strings.EqualFold(key.Text(), name) {
			return key, value
		}
	}
	return nil, nil
}
