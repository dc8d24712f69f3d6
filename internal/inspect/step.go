package inspect

// This file describes the rules of a program for package analysis and for lint.

// A Step is a rule in a form that is the same for all ways of writing it.
type Step struct {
	Op   uint8    // the rewrite.Op of an action that the other fields do not describe, or 0
	Args []string // its arguments, followed by the hosts that it may choose
	Last bool     // a match ends the hook

	Paths      []Substitution // the first that matches is applied
	URL        URLTemplates   // what RewriteURL adds to its only Substitution
	Dots       DotEffect
	WritesDots bool // its own text has a segment such as "..;", which Apply allows
	Reverse    Reverse
	Lenient    bool // the reverse mapping goes on with a URL that neither template matches

	// If the step matches, these apply to the query in order.
	Pass    QueryPass
	Prepend []Part // once for each match that is replaced
}

// OpUnknown is the Op of an action that has no translation. It may read and change all of the URL, and
// equals only itself, so its Args have its whole text.
const OpUnknown = 1<<8 - 1

// A Substitution replaces the path, or all matches in it. A missing first slash is added.
type Substitution struct {
	Expr     string
	Template []Part
	All      bool
	// Outlines are canonical paths with the marks AnySegment and AnyRest. Together they stand for
	// at least the paths that Expr matches. Only a path template has the mark AnySegment, once for
	// each segment that has parameters, so at least that many of its first groups have no slash.
	Outlines []string
	// Caseless has outlines in lower case, which stand for their paths in any letter case. It is set
	// where they can say more than Outlines: for a regular expression, and a prefix that ignores case.
	Caseless []string
	// BySlashes is set if, apart from the text of its outlines, Expr only tells slashes from other bytes.
	BySlashes bool
}

// The marks in an outline. No path has these bytes.
const (
	AnySegment = "\x01" // a whole segment that is not empty
	AnyRest    = "\x02" // any text, at the end
)

// A Part of a template is a capture or, if Group is 0, literal text.
type Part = struct {
	Text  string
	Group int
}

// URLTemplates are the hosts and the query of RewriteURL. Its groups are numbered in the order
// path, host, query.
type URLTemplates struct {
	Host    []Part // one for each label that the request's host must have, or nil for any host
	Pairs   []Pair // that the query must have
	ToHost  []Part // one for each label of the new host, or nil if the host stays
	ToPort  string
	Allowed []string // the entries of the allow list, if ToHost has a group
}

// A Pair is a name that a query must have.
type Pair struct {
	Name, Value string // decoded
	Group       int    // that stands in place of Value, or 0
}

// A QueryPass changes the pairs of a query by their decoded names. The zero value changes nothing.
type QueryPass struct {
	Fates       []Fate   // of the names that the other fields do not describe, sorted by name
	Prefixes    []string // of the names that are dropped
	DropsOthers bool
	RawDrops    []string // keys that do not decode and are dropped
	Append      []string // escaped pairs
}

// A Fate says what becomes of the pairs with one name.
type Fate struct {
	Name    string
	Dropped bool
	NewName string // empty unless they are renamed
}

// A DotEffect is the most that a step can do to the segments such as "..;". Apply counts them at
// the beginning and the end of a hook, and refuses a path that has gained one.
type DotEffect int8

const (
	KeepsDots DotEffect = iota
	MovesDots           // it may remove some, and adds only those that it spells out
	AddsDots            // it can make one of the request's text
)

// Reverse says how the paths of responses are mapped after a step.
type Reverse int8

const (
	ByPrefix Reverse = iota
	ByTemplate
	Irreversible
)

// A Scope has the rules of a program that may match more or less than was meant. Each error is a
// *rewrite.RuleError that says so.
type Scope struct {
	AnyPath []error     // rules such as /?p={id}, which match every path
	Hosts   []HostScope // for each host with parameters, the first rule that has it
}

// A HostScope is a source host with parameters.
type HostScope struct {
	Labels []string // with "*" for a parameter
	Skips  error    // to report for a route that matches deeper names
}
