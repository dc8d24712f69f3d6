package rewrite

// Rules and options, the input of Compile.

import "strconv"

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
	// larger of MaxLength and 2 MiB.
	MaxLength int `json:",case:ignore"`
	// MaxRegexps limits the regular expressions of a hook, apart from those in a long list of
	// [Last] rules. One request may also spend that many times Regexp.Budget on all expressions of
	// the hook. If it is not positive, it is 64.
	MaxRegexps int `json:",case:ignore"`
}

// RegexpLimits bounds the size of regular expressions, and the work of matching them. A field
// that is not positive uses its default.
type RegexpLimits struct {
	// PatternBytes limits the length of an expression. The default is 4,096.
	PatternBytes int `json:",case:ignore"`
	// Instructions limits the size of a compiled expression, which is about one for each character,
	// and 510 for a class with {1,255}. The default is 4,096. Unless it is set, counted repeats can
	// also add only 16,384 instructions to all expressions of one program, list or table, and 32 more
	// for each byte of those, up to 500,000. The first 200 instructions of each expression are free.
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

// maxRegexps returns MaxRegexps or its default.
func (o *Options) maxRegexps() int {
	if o.MaxRegexps <= 0 {
		return defaultMaxRegexps
	}
	return o.MaxRegexps
}
