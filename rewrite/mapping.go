package rewrite

// Explicit mappings and their JSON form.

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// A MappingKind selects the part of a response that a Mapping applies to. The
// zero value is MapLocation.
type MappingKind int8

const (
	// MapLocation maps the URL in Location, Content-Location and Refresh, like
	// nginx's proxy_redirect.
	MapLocation MappingKind = iota
	// MapCookiePath maps the Path of Set-Cookie, like nginx's proxy_cookie_path.
	MapCookiePath
	// MapCookieDomain maps the Domain of Set-Cookie, like nginx's
	// proxy_cookie_domain.
	MapCookieDomain
)

var mappingKindNames = [...]string{"Location", "CookiePath", "CookieDomain"}

// String returns the kind's name, "Location", "CookiePath" or "CookieDomain".
func (k MappingKind) String() string {
	if k < 0 || int(k) >= len(mappingKindNames) {
		return "MappingKind(" + strconv.Itoa(int(k)) + ")"
	}
	return mappingKindNames[k]
}

// MarshalText returns the kind's name, or an error for an unknown kind.
func (k MappingKind) MarshalText() ([]byte, error) {
	if k < 0 || int(k) >= len(mappingKindNames) {
		return nil, fmt.Errorf("rewrite: unknown mapping kind %v", k)
	}
	return []byte(mappingKindNames[k]), nil
}

// UnmarshalText reads what MarshalText returns, in any letter case. On
// error k is unchanged.
func (k *MappingKind) UnmarshalText(text []byte) error {
	kind, err := parseMappingKind(string(text))
	if err != nil {
		return fmt.Errorf("rewrite: %w", err)
	}
	*k = kind
	return nil
}

func parseMappingKind(s string) (MappingKind, error) {
	for i, name := range mappingKindNames {
		if strings.EqualFold(s, name) {
			return MappingKind(i), nil
		}
	}
	return 0, fmt.Errorf("unknown kind of mapping %s: write Location, CookiePath or CookieDomain", quote(s))
}

// A Mapping explicitly maps part of a response header back, by replacing From
// with To. Use it where no inverse can be derived, or to override one. Mappings
// are comparable and are validated by [CompileMappings]. The first match of
// each kind wins.
//
//   - MapLocation: From and To are each "http[s]://host[:port][/path]" or
//     "/path". Schemes and hosts are compared after parsing, ignoring default
//     ports. A path in From matches only paths.
//   - MapCookiePath: From and To are paths. To must not contain a comma, which
//     some clients treat as a cookie separator.
//   - MapCookieDomain: From and To are host names. They are compared whole,
//     ignoring case and one leading dot.
//
// Paths match by whole segments, and the remainder is appended to To with one
// slash. A trailing slash in From must be present in the value. Mapping "/" to
// "/app/" turns "/" into "/app/" and "/x" into "/app/x". A path that leaves
// From through dot-segments does not match.
//
// A From that starts with "~" is an unanchored RE2 expression. It ignores case
// if it starts with "~*" or the kind is MapCookieDomain. To then replaces the
// whole value. It has $1 to $9, ${n} and ${name} for captures and $$ for a dollar
// sign, as in [RewritePath], but $0 and $name without braces are errors. A
// result counts as no match if it is empty, starts with a space or backslash,
// or is not a valid cookie path or domain. If To alone shows this, it does not
// compile. A cookie path also counts as no match if it changes the text after a
// captured comma.
type Mapping struct {
	Kind MappingKind `json:",case:ignore"`
	From string      `json:",case:ignore"`
	To   string      `json:",case:ignore"`
}

// MarshalJSON implements json.Marshaler: {"kind": "Location", "from": "/",
// "to": "/app/"}. An unknown kind and text that is not UTF-8 are errors.
func (m Mapping) MarshalJSON() ([]byte, error) {
	kind, err := m.Kind.MarshalText()
	if err != nil {
		return nil, err
	}
	for _, text := range []string{m.From, m.To} {
		if i := indexInvalidUTF8(text); i >= 0 {
			return nil, fmt.Errorf("rewrite: mapping %s: not UTF-8 at offset %d", quote(text), i)
		}
	}
	b := append([]byte(`{"kind":"`), kind...)
	b = appendJSONString(append(b, `","from":`...), m.From)
	b = appendJSONString(append(b, `,"to":`...), m.To)
	return append(b, '}'), nil
}

// UnmarshalJSON reads the form of [Mapping.MarshalJSON]. The kind defaults to Location, and
// from and to are required. The keys and the kind may have any letter case.
func (m *Mapping) UnmarshalJSON(data []byte) error {
	out, err := readJSON(data, describeMapping, readMapping)
	if err == nil {
		*m = out
	}
	return err
}

func readMapping(v jsonread.Value) (out Mapping, fault *jsonread.Error) {
	fault = readFields(v, []string{"from", "to"}, func(key string, m jsonread.Member) (fault *jsonread.Error) {
		switch key {
		case "kind":
			out.Kind, fault = readName(m.Value, parseMappingKind)
		case "from":
			out.From, fault = readString(m.Value)
		case "to":
			out.To, fault = readString(m.Value)
		default:
			fault = m.Key.Errorf("%w %s: the fields are kind, from and to", jsonread.ErrUnknownField, quote(m.Name))
		}
		return fault
	})
	return out, fault
}
