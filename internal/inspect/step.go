package inspect

// This file describes the rules of a rewrite.Program for package analysis and for lint.
//
// Package analysis proves that two programs rewrite alike. So that it need not know every action, package
// rewrite translates each rule into a Step, in which a change of the path is a regular expression with a
// template. ReplacePathPrefix("/api", "/v2") becomes a Step with this Substitution:
//
//	Expr      ^/api(/.*)?$
//	Template  {Text: "/v2"}, {Group: 1}
//	Outlines  "/api", "/api/" + AnyRest
//
// An outline is a simple pattern for paths: literal text with the marks AnySegment and AnyRest. Outlines show
// cheaply that two rules cannot match the same path. They may therefore stand for more paths than Expr
// matches, but never for fewer.

// A Step is a rule in a form that is the same for all ways of writing it.
type Step struct {
	// Op and Args describe an action that the other fields cannot: SetPort("80") is OpSetPort with "80".
	Op   uint8    // a rewrite.Op, or 0
	Args []string // they end with Options.AllowedHosts for a rule such as HostFromPathPrefix
	Last bool     // if the step matches, the rest of its hook (the rules that run together) is skipped

	Paths      []Substitution // the first that matches is applied
	URL        URLTemplates   // what RewriteURL adds to its only Substitution
	Dots       DotEffect      // what it can do to hidden dot-segments
	WritesDots bool           // the rule's own text has such a segment, which Program.Apply then allows
	Reverse    Reverse        // how a URL in a response is mapped back to the client's form
	// A rule with templates rewrites its "source" to its "target". If a URL in a response does not fit the target,
	// a Lenient step is skipped, and the other steps are still undone.
	Lenient bool // set for RewriteURL, but not for RewritePathTemplate
	// MayBePassed says that a path which a prefix action cannot have written may still get the other steps undone.
	MayBePassed bool // set if it renames a prefix, or can end inside a segment

	// If the step matches, Pass is applied to the query, and then Prepend is put before the query.
	Pass    QueryPass
	Prepend []Part // id=$1 for the replacement /item?id=$1; it is expanded once for each match that is replaced
}

// OpUnknown is the Op of an action that has no translation. Such an action may read and change all of the
// URL. Its Args have the action's whole text, so that it compares equal only to the same action.
const OpUnknown = 1<<8 - 1

// A Substitution replaces a path that Expr matches by Template. If All is set, it replaces each match within
// the path instead. A result that does not begin with a slash gets one.
type Substitution struct {
	Expr     string
	Template []Part
	All      bool
	// Outlines together stand for at least the paths that Expr matches. Their escapes are in normal form.
	// The path template /u/{id} has the outline "/u/" + AnySegment. Only templates have that mark, and if an
	// outline has it n times, groups 1 to n of Expr capture no slash.
	Outlines []string
	// Caseless has outlines in lower case, which stand for their paths in any letter case. It may be nil. For
	// (?i)^/Old/\d+ it has "/old/" + AnyRest, while Outlines can only say AnyRest.
	Caseless []string
	// OnlyTestsSlashes promises that Expr looks only at the literal text of its outlines, and at where the slashes
	// are. Expr can then be run on a path in which some segments are unknown. The field is set for the template
	// /u/{id}, but not for the expression ^/u/(\d+)$.
	OnlyTestsSlashes bool
	// GuardsEscapes says that a path is refused if the replacement would separate the characters of an escape.
	GuardsEscapes bool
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

// URLTemplates are the parts of a RewriteURL rule that concern the host and the query. The groups of the
// whole rule share one numbering: first those of the path, then the host's, then the query's.
type URLTemplates struct {
	Host    []Part // one for each label that the request's host must have, or nil for any host
	Pairs   []Pair // the parameters that the request's query must have
	ToHost  []Part // one for each label of the new host, or nil if the host stays
	ToPort  string
	Allowed []string // the hosts that a request may choose, if ToHost has a group
}

// A Pair is a parameter that a query must have, either with a fixed value or with a captured one.
type Pair struct {
	Name, Value string // decoded
	Group       int    // the group that captures the value, or 0 if it must equal Value
}

// A QueryPass changes the pairs (name=value) of a query by their decoded names. The zero value changes nothing.
// One that keeps only q has DropsOthers, and a Fate for q that neither drops nor renames it.
type QueryPass struct {
	Fates       []Fate   // the exceptions to Prefixes and DropsOthers, sorted by name
	Prefixes    []string // a name without a Fate is dropped if it begins with one of these
	DropsOthers bool     // every name without a Fate is dropped
	RawDrops    []string // keys that do not decode and are dropped
	Append      []string // escaped pairs that are added at the end
}

// A Fate says what becomes of the pairs with one name.
type Fate struct {
	Name    string
	Dropped bool
	NewName string // empty unless they are renamed
}

// A DotEffect is the most that a step can do to the number of hidden dot-segments, such as "..;" and
// ".%2F". A client may send some of them, but Program.Apply refuses a path that has more of them at the end
// of a hook than at its beginning, unless a rule's own text has the new ones.
type DotEffect int8

const (
	KeepsDots DotEffect = iota // the number stays, as with AddPathPrefix("/a")
	MovesDots                  // it may fall, as with StripPathSegments, and rises only by the rule's own text
	AddsDots                   // it may rise: TrimPathText("/api") makes /..;x of /api..;x
)

// Reverse says how a path in a response, such as a Location, is mapped back to the client's form after a
// step. If several steps have matched, the greatest of their values applies.
type Reverse int8

const (
	ByPrefix   Reverse = iota // by exchanging prefixes
	ByTemplate                // by matching the rule's target and filling in its source
	Irreversible
)

// A Scope lists, for lint, the RewriteURL rules of a program that may match more or less than was meant. Each
// error is a *rewrite.RuleError that says so.
type Scope struct {
	AnyPath []error     // rules such as /?p={id}, which match every path
	Hosts   []HostScope // for each host with parameters, the first rule that has it
}

// A HostScope is a host with parameters in the source of a rule, such as {tenant}.example.com.
type HostScope struct {
	Labels []string // with "*" for a parameter
	Skips  error    // to report if a route also matches a name such as a.b.example.com, which the rule skips
}
