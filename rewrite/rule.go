package rewrite

// Rules and options, the input of Compile.

import (
	"strconv"

	"github.com/readdress/readdress/internal/match/regex"
)

// A Rule runs one action at one hook. The zero Action is a compile error, so
// the zero Rule is too.
type Rule struct {
	Hook   Hook   `json:",case:ignore"`
	Order  int    `json:",case:ignore"` // lower first within the hook; ties keep slice order
	Action Action `json:",case:ignore"`
	Origin Origin `json:",case:ignore"` // echoed in errors and steps, otherwise ignored
}

// An Origin records where a rule came from, for error messages. The zero Origin
// means unknown.
type Origin struct {
	Key    string `json:",case:ignore"` // annotation key, field or file name
	Index  int    `json:",case:ignore"` // list item under Key
	Offset int    `json:",case:ignore"` // byte offset into the value under Key
}

// String returns key[index]@offset, or "" for the zero Origin.
func (o Origin) String() string {
	if o == (Origin{}) {
		return ""
	}
	return o.Key + "[" + strconv.Itoa(o.Index) + "]@" + strconv.Itoa(o.Offset)
}

// Options are the limits of a Program. A nil *Options and the zero Options
// are the safe defaults.
type Options struct {
	// AllowedHosts lists the hosts that a request may choose through HostFromPathPrefix or a
	// parameter of RewriteURL. An entry is an exact name, or "*.suffix" for subdomains of any
	// depth but not suffix itself. An entry with a port allows only that port, and one without
	// allows any. Invalid entries and IP addresses do not compile.
	AllowedHosts []string `json:",case:ignore"`
	// AllowAnyHost lets these actions set any host name, though not an IP
	// literal. On a public listener this creates an open proxy.
	AllowAnyHost bool `json:",case:ignore"`
	// Regexp bounds RewritePath and ReplacePathRegex.
	Regexp RegexpLimits `json:",case:ignore"`
	// MaxLength limits a rewritten path or query, in bytes. If it is not positive,
	// the limit is 2 MiB. Intermediate results of regular expressions may reach the
	// larger of MaxLength and 2 MiB. Untrusted changes both.
	MaxLength int `json:",case:ignore"`
	// MaxRegexps limits the regular expressions of a hook, apart from those in a long list of
	// [Last] rules. One request may also spend that many times Regexp.Budget on all expressions of
	// the hook. If it is not positive, it is 64.
	MaxRegexps int `json:",case:ignore"`
	// Untrusted is for rules and redirects that a customer has written. No other option lifts its limits:
	//
	//   - A rule cannot lead a request out of its host, or out of the folder of the proxy's target. So [Compile]
	//     refuses any hook but AfterLocation, any action that changes the host, port or scheme, and text that may
	//     spell a hidden dot-segment such as "..%2F". A redirect may still lead to another site.
	//   - The expressions of a program or a list may cost 650,000 instructions to load, however long they are.
	//     A letter beyond ASCII takes six or more of those, for its escapes. The text of the rules may have 1 MiB,
	//     in which each rule counts 32 bytes more.
	//   - MaxLength defaults to 16 KiB, and also limits each path or query that is built on the way to the result.
	//
	// The manual has [a whole service] that takes such rules.
	//
	// [a whole service]: https://github.com/readdress/readdress/blob/main/docs/tenants.md#loading-rules-from-tenants
	Untrusted bool `json:",omitzero,case:ignore" yaml:",omitempty"`
}

// RegexpLimits bounds the size of regular expressions, and the work of matching them. A field
// that is not positive uses its default.
type RegexpLimits struct {
	// PatternBytes limits the length of an expression. The default is 4,096.
	PatternBytes int `json:",case:ignore"`
	// Instructions limits the size of a compiled expression, which is about one for each character,
	// and 510 for a class with {1,255}. The default is 4,096.
	//
	// Unless it is set, loading has a budget too. The expressions of one program, list or table may cost
	// 650,000 instructions, and 16 more for each of their bytes so far, which is more than ordinary ones need.
	// Parsing counts as well: about 100 for a Unicode class such as \pL or a wide range under (?i), and up to
	// 100,000 for hundreds of groups inside each other.
	Instructions int `json:",case:ignore"`
	// Budget limits the work of matching. A simple expression takes about one unit of work for each
	// byte that it reads. The default is 262,144 units. A request is refused with [ErrBudget] if one
	// expression needs more than 8 × Budget for its path or for another value, or if all expressions
	// of a hook together need more than [Options].MaxRegexps × Budget.
	//
	// A response cannot be refused, so a [Mapping] whose expression needs too much is skipped.
	Budget int `json:",case:ignore"`
}

const (
	defaultMaxLength  = 2 << 20
	defaultMaxRegexps = 64
)

// maxLength returns MaxLength or its default.
func (o *Options) maxLength() int {
	switch {
	case o.MaxLength > 0:
		return o.MaxLength
	case o.Untrusted:
		return untrustedMaxLength
	}
	return defaultMaxLength
}

// pricer returns a Pricer with the whole budget for loading.
func (o *Options) pricer() regex.Pricer {
	return regex.Pricer{Limits: regex.Limits(o.Regexp), Untrusted: o.Untrusted}
}

// maxRegexps returns MaxRegexps or its default.
func (o *Options) maxRegexps() int {
	if o.MaxRegexps <= 0 {
		return defaultMaxRegexps
	}
	return o.MaxRegexps
}
