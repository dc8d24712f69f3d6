package rewrite

// The text form of an action, such as TrimPathPrefix("/a", "/b"), and the checks
// that it shares with the JSON form. The names of the enumerations are here too.

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/decode/enum"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/names"
)

// opNamed maps the names of the constructors to ops.
var opNamed = func() map[string]Op {
	m := make(map[string]Op, numOps)
	for op := Op(1); op < numOps; op++ {
		m[opInfo[op].name] = op
	}
	return m
}()

// NewAction returns the action with the given name and arguments, for
// configuration formats that have their own syntax. The name is a constructor's,
// ignoring case, underscores and hyphens, so TrimPathPrefix can be written
// trim_path_prefix. The arguments are those that [Action.Args] returns.
//
// It checks the name and the number and type of the arguments; [Compile]
// validates their values.
func NewAction(name string, args ...string) (Action, error) {
	op := lookUpOp(name)
	if op == 0 {
		return Action{}, fmt.Errorf("rewrite: %w", unknownAction(name, Op.String))
	}
	if op == OpLast {
		if len(args) == 0 || lookUpOp(args[0]) == OpLast {
			return Action{}, fmt.Errorf("rewrite: %w", errLastArgument)
		}
		inner, err := NewAction(args[0], args[1:]...)
		return Last(inner), err
	}
	action, err := makeAction(op, args)
	if err != nil {
		return Action{}, fmt.Errorf("rewrite: %w", err)
	}
	if opInfo[op].numeric {
		if err := checkCount(args[0], Op.textSample); err != nil {
			return Action{}, fmt.Errorf("rewrite: %v: %w", op, err)
		}
	}
	return action, nil
}

// errLastArgument also keeps the parsers from recursing more than once.
var errLastArgument = errors.New("write one other action inside Last")

// lookUpOp returns the op for a name that NewAction accepts, or 0.
func lookUpOp(name string) Op {
	name = names.Joined(name)
	for op := Op(1); op < numOps; op++ {
		if strings.EqualFold(opInfo[op].name, name) {
			return op
		}
	}
	return 0
}

// makeAction checks the number of arguments and returns the action.
func makeAction(op Op, args []string) (Action, error) {
	info := &opInfo[op]
	switch {
	case op == OpLast: // the inner action has been checked
	case info.list && len(args) == 0:
		return Action{}, fmt.Errorf("%s takes one or more strings", info.name)
	case !info.list && len(args) != len(info.params):
		return Action{}, fmt.Errorf("%s takes %s, not %d arguments", info.name, describeParams(info.params), len(args))
	}
	return newAction(op, args...), nil
}

// checkCount checks that the argument of StripPathSegments is an integer in its shortest decimal form.
func checkCount(s string, sample func(Op) string) error {
	beginsLikeNumber := strings.IndexAny(s, "+-0123456789") == 0
	if !beginsLikeNumber {
		return notACount(sample)
	}
	if n, err := strconv.Atoi(s); err != nil || strconv.Itoa(n) != s {
		return integerError(s, err)
	}
	return nil
}

// integerError explains why s is not accepted as an integer. err is from
// strconv.Atoi and may be nil.
func integerError(s string, err error) error {
	if errors.Is(err, strconv.ErrRange) {
		return fmt.Errorf("%s is out of range: write a number that an int can hold", quote(s))
	}
	return fmt.Errorf("write a whole number%s, not %s", jsonread.PlainDigits, quote(s))
}

func describeParams(params []string) string {
	if len(params) == 0 {
		return "no arguments"
	}
	return fmt.Sprintf("%d (%s)", len(params), strings.Join(params, ", "))
}

// MarshalText implements encoding.TextMarshaler with the form of String. The
// zero Action and arguments that are not UTF-8 are errors.
func (a Action) MarshalText() ([]byte, error) {
	if err := a.checkEncodable(); err != nil {
		return nil, err
	}
	return []byte(a.String()), nil
}

func (a Action) checkEncodable() error {
	a = a.Inner()
	if a.op == 0 || a.op >= numOps {
		return errors.New("rewrite: the zero Action has no text form")
	}
	if opInfo[a.op].list && len(a.args) == 0 {
		return fmt.Errorf("rewrite: %v without arguments has no text form", a.op)
	}
	for i, arg := range a.args {
		if !utf8.ValidString(arg) {
			return fmt.Errorf("rewrite: %v: %s is not UTF-8: %s", a.op, a.op.param(i), quote(arg))
		}
	}
	return nil
}

// UnmarshalText reads the form of [Action.String], with Go string literals and optional white
// space between tokens. The name may be any that [NewAction] takes.
func (a *Action) UnmarshalText(text []byte) error {
	action, err := parseAction(string(text))
	if err != nil {
		return fmt.Errorf("rewrite: %w", err)
	}
	*a = action
	return nil
}

func parseAction(text string) (Action, error) {
	r := textReader{s: text}
	action, err := r.action(false)
	if err == nil {
		return action, nil
	}
	if at := unquotedNoBreakSpace(text); at >= 0 {
		r.at, err = at, errNoBreakSpace // whatever else is wrong, it is likely to follow from this
	}
	return Action{}, fmt.Errorf("at offset %d: %w", r.at, err)
}

// A textReader parses the text form of an action.
type textReader struct {
	s  string
	at int // the offset of the next byte, or of the error
}

func (r *textReader) skipSpace() {
	for r.at < len(r.s) && strings.IndexByte(" \t\r\n", r.s[r.at]) >= 0 {
		r.at++
	}
}

// accept skips white space, and consumes c if it comes next.
func (r *textReader) accept(c byte) bool {
	r.skipSpace()
	if r.at < len(r.s) && r.s[r.at] == c {
		r.at++
		return true
	}
	return false
}

// action reads the remaining text as an action. insideLast says that "Last(" has
// been read already.
func (r *textReader) action(insideLast bool) (Action, error) {
	r.skipSpace()
	start := r.at
	for r.at < len(r.s) && (isLetter(r.s[r.at]) || r.s[r.at] == '_' || r.s[r.at] == '-') {
		r.at++
	}
	name := r.s[start:r.at]
	op := lookUpOp(name)
	if op == 0 {
		r.at = start
		return Action{}, unknownAction(name, Op.String)
	}
	if !r.accept('(') {
		return Action{}, errors.New(op.usage(Op.textSample))
	}
	if op == OpLast {
		if insideLast {
			r.at = start
			return Action{}, errLastArgument
		}
		inner, err := r.action(true)
		return Last(inner), err
	}
	var args []string
	for !r.accept(')') {
		if len(args) > 0 && !r.accept(',') {
			return Action{}, errors.New("write a comma or a closing parenthesis")
		}
		arg, err := r.arg(opInfo[op].numeric)
		if err != nil {
			return Action{}, err
		}
		args = append(args, arg)
	}
	if insideLast && !r.accept(')') {
		return Action{}, errors.New("write the closing parenthesis of Last")
	}
	r.skipSpace()
	if r.at < len(r.s) {
		return Action{}, errors.New("unexpected text after the action")
	}
	action, err := makeAction(op, args)
	if err != nil {
		r.at = start
		return Action{}, fmt.Errorf("%w: %s", err, op.usage(Op.textSample))
	}
	return action, nil
}

// arg reads a Go string literal or a whole number.
func (r *textReader) arg(numeric bool) (string, error) {
	r.skipSpace()
	if numeric {
		end := r.at
		for end < len(r.s) && (r.s[end] == '-' || '0' <= r.s[end] && r.s[end] <= '9') {
			end++
		}
		n := r.s[r.at:end]
		if err := checkCount(n, Op.textSample); err != nil {
			return "", err
		}
		r.at = end
		return n, nil
	}
	literal, err := strconv.QuotedPrefix(r.s[r.at:])
	if rest := r.s[r.at:]; err != nil && strings.HasPrefix(rest, `"`) && strings.Contains(rest, `\`) {
		return "", errors.New("in double quotes a backslash begins an escape of Go: double it, or write the string in backquotes")
	}
	if err != nil || literal[0] == '\'' {
		return "", errors.New("write a string in quotes")
	}
	arg, err := strconv.Unquote(literal)
	if err != nil {
		return "", errors.New("write a string in quotes")
	}
	if i := indexInvalidUTF8(literal); i >= 0 || !utf8.ValidString(arg) {
		r.at += max(i, 0)
		return "", errors.New("write UTF-8")
	}
	r.at += len(literal)
	return arg, nil
}

// indexInvalidUTF8 returns the offset of the first byte that is not UTF-8, or -1.
func indexInvalidUTF8(s string) int {
	for i, c := range s {
		if c == utf8.RuneError {
			if _, size := utf8.DecodeRuneInString(s[i:]); size == 1 {
				return i
			}
		}
	}
	return -1
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// These enumerations are read by name or by number, and written as numbers.
var (
	dotPolicies = enum.Names[DotSegments]{Type: "rewrite.DotSegments", Names: []string{"RefuseDotSegments", "KeepDotSegments", "ResolveDotSegments"}}
	ops         = enum.Names[Op]{Type: "rewrite.Op", Names: opNames()}
)

func opNames() []string {
	names := make([]string, numOps)
	for op := Op(1); op < numOps; op++ {
		names[op] = op.String()
	}
	return names
}

// UnmarshalText reads a name such as KeepDotSegments, in any letter case, or a number.
func (d *DotSegments) UnmarshalText(text []byte) error { return dotPolicies.ReadText(d, text) }

// UnmarshalJSON reads a name or a number, like [DotSegments.UnmarshalText].
func (d *DotSegments) UnmarshalJSON(data []byte) error { return dotPolicies.ReadJSON(d, data) }

// UnmarshalText reads a name such as SetPath, in any letter case, or a number.
func (op *Op) UnmarshalText(text []byte) error { return ops.ReadText(op, text) }

// UnmarshalJSON reads a name or a number, like [Op.UnmarshalText].
func (op *Op) UnmarshalJSON(data []byte) error { return ops.ReadJSON(op, data) }

// No-break spaces come with rules that are copied from a web page. They look like ordinary
// spaces, so errors name them.
const noBreakSpace = "\u00A0"

var errNoBreakSpace = errors.New("there is a no-break space (U+00A0): replace it with an ordinary space")

// unquotedNoBreakSpace returns the offset of the first no-break space in text that is not in a Go
// string literal, or -1. It gives up at a literal that is not valid.
func unquotedNoBreakSpace(text string) int {
	for at := 0; at < len(text); {
		switch {
		case strings.HasPrefix(text[at:], noBreakSpace):
			return at
		case text[at] == '"' || text[at] == '`':
			literal, err := strconv.QuotedPrefix(text[at:])
			if err != nil {
				return -1
			}
			at += len(literal)
		default:
			at++
		}
	}
	return -1
}
