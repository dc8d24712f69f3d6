package cause

// Messages that name other rules. A program knows a rule by its index, and the author of a file by its line.

import (
	"fmt"
	"strconv"
)

// A Rule is the index of a rule, as an argument of [Textf].
type Rule int

func (r Rule) String() string { return "rule " + strconv.Itoa(int(r)) }

// A Text is an error that keeps its arguments, so that it can name the rules among them in another way.
type Text struct {
	format string
	args   []any

	Err error // what it wraps; may be nil
}

// Textf is like [fmt.Errorf] without %w. An argument may be a Rule or another *Text, for which the verb is %v.
func Textf(format string, args ...any) *Text { return &Text{format: format, args: args} }

func (t *Text) Error() string { return t.Naming(Rule.String) }
func (t *Text) Unwrap() error { return t.Err }

// Naming returns the text with the given name for each rule.
func (t *Text) Naming(name func(Rule) string) string {
	args := make([]any, len(t.args))
	for i, arg := range t.args {
		switch arg := arg.(type) {
		case Rule:
			args[i] = name(arg)
		case *Text:
			args[i] = arg.Naming(name)
		default:
			args[i] = arg
		}
	}
	return fmt.Sprintf(t.format, args...)
}
