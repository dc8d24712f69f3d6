package rewriteyaml

// Collecting errors, and giving them their lines.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/faults/errlist"
)

// A fault is one mistake in the file.
type fault struct {
	line, column int
	err          error // names the line
	isUnknownKey bool
}

func isUnknownKey(f fault) bool { return f.isUnknownKey }

// lineError puts a line before a message, unless that is about the whole file.
func lineError(line int, message string) error {
	if line == 0 {
		return errors.New(message)
	}
	return fmt.Errorf("line %d: %s", line, message)
}

func faultAt(n *yaml.Node, format string, args ...any) fault {
	return fault{line: n.Line, column: n.Column, err: fmt.Errorf("line %d: %w", n.Line, fmt.Errorf(format, args...))}
}

func (c *checker) failf(n *yaml.Node, format string, args ...any) {
	c.faults = append(c.faults, faultAt(n, format, args...))
}

// lineAt returns the line of the key or item that a path such as policies[0].matchingRules names below n, as far as it exists.
func lineAt(n *yaml.Node, path string) int {
	line := n.Line
	for step := range strings.FieldsFuncSeq(path, func(c rune) bool { return strings.ContainsRune(".[]", c) }) {
		parent := resolve(n)
		for i, child := range parent.Content {
			if parent.Kind == yaml.SequenceNode && strconv.Itoa(i) == step {
				line, n = child.Line, child
			} else if parent.Kind == yaml.MappingNode && i%2 == 0 && child.Value == step {
				line, n = child.Line, parent.Content[i+1]
			}
		}
	}
	return line
}

// takeFaults removes the faults from an index on, and returns them.
func (c *checker) takeFaults(from int) []fault {
	taken := slices.Clone(c.faults[from:])
	c.faults = c.faults[:from]
	return taken
}

// err returns the faults in the order of the file. One in an anchor is named once, however often it is repeated.
func (c *checker) err() error {
	compare := func(a, b fault) int {
		return cmp.Or(cmp.Compare(a.line, b.line), cmp.Compare(a.column, b.column), strings.Compare(a.err.Error(), b.err.Error()))
	}
	slices.SortFunc(c.faults, compare)
	var errs errorList
	for _, f := range slices.CompactFunc(c.faults, func(a, b fault) bool { return compare(a, b) == 0 }) {
		errs = append(errs, f.err)
	}
	return withoutEOF(errs)
}

// An errorList is like the result of errors.Join, but its text has only the first hundred errors.
type errorList []error

func (l errorList) Error() string   { return errlist.Lines("", l) }
func (l errorList) Unwrap() []error { return l }

// withoutEOF keeps the error of a method from passing for that of an empty file.
func withoutEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return errors.New(err.Error())
	}
	return err
}

// A call is a value that only the final decoding reads, with a method of the caller or into an any.
type call struct {
	node *yaml.Node
	t    reflect.Type
}

// locate returns the error of the final decoding, or nil. Package yaml gives a line only for a wrong type,
// so otherwise it looks for the first call that repeats it.
func (c *checker) locate(err error) error {
	if err == nil {
		return nil
	}
	if typeError, hasLines := errors.AsType[*yaml.TypeError](err); hasLines {
		if rest := len(typeError.Errors) - errlist.MaxLines; rest > 0 {
			typeError.Errors = append(typeError.Errors[:errlist.MaxLines], fmt.Sprintf("and %d more", rest))
		}
		return withoutEOF(err)
	}
	for _, call := range c.calls {
		again := decode(c.inParts(call.node), reflect.New(call.t).Interface())
		if again != nil && again.Error() == err.Error() {
			return withoutEOF(faultAt(call.node, "%w", err).err)
		}
	}
	return withoutEOF(err)
}
