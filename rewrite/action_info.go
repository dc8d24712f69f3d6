package rewrite

// The plain facts about each kind of action. CONTRIBUTING.md has the recipe for adding one.

// facts is a set of statements about an Op. Leaving one out gives the cautious answer.
type facts uint8

const (
	// noMachine says that the walk, a constant or the one pass over the query does all of it.
	noMachine facts = 1 << iota
	// uncounted exempts it from maxOfAKind, because it adds no pass over the URL or has another limit.
	uncounted
	// reversible says that an Inverse can map responses back. For a pattern, its templates decide.
	reversible
	// removable says that it only changes the path and cannot fail, so that a later SetPath makes it dead.
	removable
	// walked says that it only takes text from the front of the path, or puts text there. Lists and
	// Lint then take step.match for prefixes.
	walked
	// insertsText says that step.args[0] is written into the path.
	insertsText
	// alwaysMatches says that it ends the hook for every URL if it is Last.
	alwaysMatches

	ofAuthority = uncounted | reversible
	ofPrefix    = noMachine | uncounted | removable | walked
	ofQueryPass = noMachine | uncounted | reversible
)

func (op Op) has(f facts) bool { return opInfo[op].facts&f == f }

const (
	lossOfText  = "a text prefix may end within a segment; use TrimPathPrefix or ReplacePathPrefix"
	lossOfRegex = "the regular expression is not a segment prefix rewrite"
)

// opInfo describes each Op.
var opInfo = [numOps]struct {
	name    string   // of the constructor
	touches Changes  // the components that it can change; a template adds those that it names
	params  []string // the names of its parameters
	list    bool     // its only parameter is variadic
	numeric bool     // its only parameter is an integer
	facts   facts
	loss    string // why it is not reversible
}{
	0: {name: "Action{}", facts: noMachine}, // also a step that was removed
	OpSetHost: {
		name: "SetHost", touches: HostChanged, params: []string{"host"},
		facts: ofAuthority | noMachine | alwaysMatches,
	},
	OpSetHostname: {
		name: "SetHostname", touches: HostChanged, params: []string{"hostname"},
		facts: ofAuthority | alwaysMatches,
	},
	OpSetPort: {
		name: "SetPort", touches: HostChanged, params: []string{"port"},
		facts: ofAuthority | alwaysMatches,
	},
	OpHostFromPathPrefix: {
		name: "HostFromPathPrefix", touches: HostChanged | PathChanged,
		facts: uncounted | reversible,
	},
	OpReplaceHostSuffix: {
		name: "ReplaceHostSuffix", touches: HostChanged, params: []string{"old", "new"},
		facts: ofAuthority,
	},
	OpSetPath: {
		name: "SetPath", touches: PathChanged, params: []string{"path"},
		facts: noMachine | uncounted | removable | insertsText | alwaysMatches, loss: "the path of the request is lost",
	},
	OpAddPathPrefix: {
		name: "AddPathPrefix", touches: PathChanged, params: []string{"prefix"},
		facts: ofPrefix | reversible | insertsText | alwaysMatches,
	},
	OpTrimPathPrefix: {
		name: "TrimPathPrefix", touches: PathChanged, params: []string{"prefix"}, list: true,
		facts: ofPrefix | reversible,
	},
	OpStripPathSegments: {
		name: "StripPathSegments", touches: PathChanged, params: []string{"n"}, numeric: true,
		facts: ofPrefix | reversible,
	},
	OpReplacePathPrefix: {
		name: "ReplacePathPrefix", touches: PathChanged, params: []string{"match", "with"},
		facts: ofPrefix | reversible | insertsText,
	},
	OpTrimPathText: {
		name: "TrimPathText", touches: PathChanged, params: []string{"prefix"}, list: true,
		facts: ofPrefix, loss: lossOfText,
	},
	OpReplacePathText: {
		name: "ReplacePathText", touches: PathChanged, params: []string{"prefix", "with"},
		facts: ofPrefix | insertsText, loss: lossOfText,
	},
	OpRewritePath: {
		name: "RewritePath", touches: PathChanged, params: []string{"regex", "template"},
		facts: uncounted, loss: lossOfRegex,
	},
	OpReplacePathRegex: {
		name: "ReplacePathRegex", touches: PathChanged, params: []string{"regex", "template"},
		facts: uncounted, loss: lossOfRegex,
	},
	OpAddQuery: {
		name: "AddQuery", touches: QueryChanged, params: []string{"name", "value"},
		facts: ofQueryPass,
	},
	OpSetQuery: {
		name: "SetQuery", touches: QueryChanged, params: []string{"name", "value"},
		facts: ofQueryPass,
	},
	OpDeleteQuery: {
		name: "DeleteQuery", touches: QueryChanged, params: []string{"name"}, list: true,
		facts: ofQueryPass,
	},
	OpRenameQuery: {
		name: "RenameQuery", touches: QueryChanged, params: []string{"from", "to"},
		facts: ofQueryPass,
	},
	OpKeepQuery: {
		name: "KeepQuery", touches: QueryChanged, params: []string{"name"}, list: true,
		facts: ofQueryPass,
	},
	OpDropQuery: {
		name: "DropQuery", touches: QueryChanged,
		facts: ofQueryPass,
	},
	OpSetScheme: {
		name: "SetScheme", touches: SchemeChanged, params: []string{"scheme"},
		facts: ofAuthority | noMachine | alwaysMatches,
	},
	OpRewritePathTemplate: {
		name: "RewritePathTemplate", touches: PathChanged, params: []string{"from", "to"},
		facts: uncounted, loss: "the new path does not keep every parameter",
	},
	OpLast: {name: "Last"},
	OpRewriteURL: {
		name: "RewriteURL", touches: PathChanged, params: []string{"from", "to"},
		facts: uncounted, loss: "the new URL does not keep every parameter of the path and query, or earlier query actions replace one",
	},
	OpDeleteQueryPrefix: {
		name: "DeleteQueryPrefix", touches: QueryChanged, params: []string{"prefix"}, list: true,
		facts: noMachine | reversible,
	},
	OpDefaultQuery: {
		name: "DefaultQuery", touches: QueryChanged, params: []string{"name", "value"},
		facts: reversible,
	},
	OpLowerPath: {
		name: "LowerPath", touches: PathChanged,
		facts: reversible | removable | alwaysMatches,
	},
}
