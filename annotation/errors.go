package annotation

// This file defines the errors of Parse and how they quote the input.

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/errlist"
	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/rewrite"
)

// A Code classifies an Error. Codes are stable across releases.
type Code string

const (
	// CodeSyntax: the value is not valid JSON. Fix: write a JSON list of objects,
	// single-quoted in YAML.
	CodeSyntax Code = "syntax"
	// CodeText: the value contains a control character or invalid Unicode. Fix: remove
	// the character.
	CodeText Code = "text"
	// CodeType: a JSON value has the wrong type. Fix: use the type named in the
	// message.
	CodeType Code = "type"
	// CodeEmpty: a required list, name or value is empty. Fix: fill it in, and remove the
	// annotation only if its rewrite is not needed.
	CodeEmpty Code = "empty"
	// CodeMissing: an item has no params. Fix: add params.
	CodeMissing Code = "missing"
	// CodeNumber: a number is not an integer or is out of range. Fix: use an integer in the
	// range given in the message. To remove a given prefix instead of a number of segments,
	// use path-prefix-trim.
	CodeNumber Code = "number"
	// CodeUnknownKey: a key has the rewrite prefix but is not one of the ten rewrite
	// annotations. Fix: correct the name, and remove the annotation only if its rewrite is not
	// needed.
	CodeUnknownKey Code = "unknown-key"
	// CodeUnknownField: an item has a field other than params, when and order.
	// Fix: correct the name. Without the field, the item gets the default hook and order.
	CodeUnknownField Code = "unknown-field"
	// CodeUnknownHook: "when" does not name a hook; names are case-sensitive. Fix: use
	// BeforeLocation, AfterLocation or Forward.
	CodeUnknownHook Code = "unknown-hook"
	// CodeDuplicateField: a name occurs twice in one JSON object. Fix: remove or rename
	// one.
	CodeDuplicateField Code = "duplicate-field"
	// CodeDuplicateHook: two items of an annotation use the same hook, which defaults
	// to AfterLocation. Fix: merge them, or change "when" in one.
	CodeDuplicateHook Code = "duplicate-hook"
	// CodeParam: a parameter is not a valid host, path or action. Fix: correct the
	// character that the message points to.
	CodeParam Code = "param"
	// CodeConflict: two annotations are mutually exclusive: host and
	// host-from-path-prefix, or path and any path-prefix annotation. Fix: remove one.
	CodeConflict Code = "conflict"
	// CodeOrderTie: two actions at one hook have the same order, and the result depends
	// on which runs first. Fix: give them different orders.
	CodeOrderTie Code = "order-tie"
	// CodeLimit: a limit on size, nesting, actions or reported errors is exceeded.
	// Fix: stay within the limit given in the message.
	CodeLimit Code = "limit"
	// CodeOptions: an allowed host is invalid. Fix: correct it in the calling program.
	//
	// The hosts are those of Options.Rewrite.
	CodeOptions Code = "options"
)

// An Error describes an invalid annotation. The caller may modify it.
type Error struct {
	// Key is the full annotation key. It is empty for an error about Options or the
	// annotations as a whole.
	Key string
	// Index is the index of the list item, or -1 if there is none.
	Index int
	// Offset is the position of the first invalid byte in the raw annotation value,
	// the length of the value if it is truncated, or -1 for the whole value. For an
	// invalid construct, such as a dot-segment, it is the construct's first byte.
	Offset int
	Code   Code
	// Detail says what is wrong and what to write instead. It quotes at most
	// 64 bytes of a value, with control characters escaped.
	Detail string
	// Related lists the other locations involved in a conflict, tie or duplicate.
	Related []rewrite.Origin
	// Err is the underlying rewrite error for CodeParam and CodeOptions.
	Err error
}

// Error returns one line: key[index]@offset, the detail, and the other places.
func (e *Error) Error() string {
	var b strings.Builder
	if e.Key == "" {
		b.WriteString("annotations")
	} else {
		writeOrigin(&b, rewrite.Origin{Key: e.Key, Index: e.Index, Offset: e.Offset})
	}
	b.WriteString(": " + e.Detail)
	for i, o := range e.Related {
		b.WriteString([]string{" (see ", ", "}[min(i, 1)])
		writeOrigin(&b, o)
	}
	if len(e.Related) > 0 {
		b.WriteByte(')')
	}
	return b.String()
}

// Unwrap returns e.Err.
func (e *Error) Unwrap() error { return e.Err }

// FieldPath returns the field path in the style of the Kubernetes API server:
// metadata.annotations[key], or metadata.annotations if Key is empty.
func (e *Error) FieldPath() string {
	if e.Key == "" {
		return "metadata.annotations"
	}
	return "metadata.annotations[" + keyText(e.Key) + "]"
}

// writeOrigin writes key[index]@offset, omitting a negative index or offset.
func writeOrigin(b *strings.Builder, o rewrite.Origin) {
	b.WriteString(keyText(o.Key))
	if o.Index >= 0 {
		b.WriteString("[" + strconv.Itoa(o.Index) + "]")
	}
	if o.Offset >= 0 {
		b.WriteString("@" + strconv.Itoa(o.Offset))
	}
}

// An ErrorList holds the errors found by Parse, sorted by key, offset and code.
type ErrorList []*Error

// Error returns one line for each of the first hundred errors, and counts the rest.
func (l ErrorList) Error() string { return errlist.Lines("annotation: ", l) }

// Unwrap returns the individual errors, for errors.Is and errors.As.
func (l ErrorList) Unwrap() []error { return errlist.Unwrap(l) }

func (l ErrorList) sort() {
	slices.SortStableFunc(l, func(a, b *Error) int {
		return cmp.Or(
			cmp.Compare(a.Key, b.Key),
			cmp.Compare(a.Offset, b.Offset),
			cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Detail, b.Detail),
		)
	})
}

// quote quotes a value for a message, truncating it if it is long.
func quote(s string) string { return quoted.Text(s, maxQuoted) }

// maxQuoted is how many bytes of a value a message quotes.
const maxQuoted = 64

// quotedText matches a quoted string, and its ellipsis if it was truncated.
var quotedText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"(?:\.\.\.)?`)

// limitQuotes truncates the quoted strings in message to maxQuoted bytes in
// total, as Error.Detail promises. The longest strings are truncated first.
func limitQuotes(message string) string {
	var texts []string
	for _, q := range quotedText.FindAllString(message, -1) {
		text, err := strconv.Unquote(strings.TrimSuffix(q, "..."))
		if err != nil {
			text = strings.Trim(q, `".`)
		}
		texts = append(texts, text)
	}
	share := maxQuoted
	for ; ; share-- {
		sum := 0
		for _, text := range texts {
			sum += min(len(text), share)
		}
		if sum <= maxQuoted {
			break
		}
	}
	i := -1
	return quotedText.ReplaceAllStringFunc(message, func(q string) string {
		i++
		if len(texts[i]) <= share {
			return q
		}
		return quoted.Text(texts[i], share)
	})
}

// keyText formats a key for a message. It quotes a key that has unusual
// characters or is longer than Kubernetes allows: 253 bytes, a slash and 63
// bytes.
func keyText(key string) string {
	if key == "" || len(key) > 253+1+63 {
		return quote(key)
	}
	for i := range len(key) {
		if c := key[i]; c <= ' ' || c >= 0x7F || c == '"' {
			return quote(key)
		}
	}
	return key
}
