// Package analysis answers questions about every request that a Site can get.
//
//   - [Compare] and [ComparePrograms]: do two configurations do the same? Call Compare
//     before a Swap to learn what a reload changes.
//   - [Unreachable]: does every route get a request?
//   - [Bypasses]: does a guarded path of a backend stay guarded on all routes?
//
// Each returns a [Report] with one of three verdicts. Every difference and bypass has a short
// request, which was run through the real Site. To explain one request, see [site.Site.Explain].
//
// # Method
//
// Hosts, paths and conditions divide all requests into cells, within which the same routes
// match. One request of each cell shows which route wins, so precedence is not modelled a
// second time. The winners' settings are compared as text, and their rewrites as finite
// transducers on all paths of the cell. Where a rule asks about the host or the query, both
// answers are followed.
//
// Long lists of routes or rules are indexed by their literal text, so that only those that can
// match the same URL are compared with each other. In a list of Last rules, only the rules that
// have changed or have moved need a closer look.
//
// # Limits
//
// A proof is about the Sites, and not about another controller's reading of the same
// manifests. [Report.Assumptions] lists the requests that it leaves out. Errors are compared
// by their status, and Secrets by their names. The certificates of hosts are not part of a
// Site, so they are not compared. The command "readdress diff" also compares the input that
// no Site shows.
//
// The verdict is Undecided for routes with BeforeLocation rules, for conditions on text
// that is not ASCII or on the Host header of a wildcard, and past [Options.MaxSteps]. It can also
// be Undecided for a capture in a loop, for HostFromPathPrefix, for a host from a parameter that shares
// its segment with another, and for a rule that may match text
// which an earlier rule has reordered or has moved between the path, the host and the query,
// unless both sides have the same rules from that one on. So can a rule that may make a hidden
// dot-segment, such as "..;", of the request's text, if one of the rules spells out such a segment, or if they
// are divided differently among the hooks. Moving a rule for paths to another hook can be Undecided too, because that
// can change how a response is mapped back.
//
// The functions are deterministic, do no I/O, and take no turn of a traffic split, so they
// can run while the Sites serve requests.
package analysis

// Orientation for maintainers
//
// An analysis first tries to prove its claim for whole sets of requests, with the automata of
// package regular. Where that fails, it proposes single requests and replays them: it runs them
// through the real Site or Program. A request whose replay shows a difference or a bypass is a
// witness, and neither is reported without one. A failed proof without a witness becomes a Gap. A
// mistake in the symbolic part can therefore cause a false proof but not a false Difference, which
// is why the generated tests concentrate on proofs. In a comparison, "side" 0 is the configuration
// a and side 1 is b.
//
// Compare (compare.go) proceeds as follows. The words in parentheses are types, and each is
// defined at its declaration.
//
//  1. cells.go divides all requests by host, path and listener into sets that go to the same
//     routes (cell). conditions.go divides them further by method, headers, cookies and query
//     (probe). For a host with very many routes, regions.go divides the paths first (region).
//  2. For each cell, compare.go tries to prove that the two winning routes act alike (trial).
//     outcome.go says what has to be equal (profile, outcome). Most settings are compared as text;
//     redirects.go and cors.go deal with redirects and CORS, and secondary.go with mirrors, error
//     pages and fallbacks.
//  3. The rewrite rules of the two routes (chain) are compared in rewrites.go (question).
//     branches.go runs each chain on all URLs of the cell at once, and splits that set wherever a
//     rule matches only a part of it (branch). substitutions.go follows the path, query.go the
//     query, and sorting.go the tests that rules make on the host and the query (sorting, fact,
//     value). The branches of the two sides are then compared pairwise, and refusals.go checks
//     that equal paths are also refused alike.
//  4. That is too slow for long lists of Last rules. lists.go and rivals.go reduce those to small
//     questions about the rules that changed or moved, and find the rules that can match the same
//     URL with footprints.go and outlines.go (footprint).
//  5. Whatever is not proved (doubt) is turned into requests by suspects.go, and replay.go
//     replays them.
//
// ComparePrograms (programs.go) has no routes and starts at step 3. If long programs stay
// undecided, it tries again with only the rules that changes.go finds relevant. Unreachable
// (unreachable.go) needs only step 1. Bypasses (bypasses.go, guards.go, outranked.go) uses step 1,
// and then the branches of step 3 to learn which paths each backend can receive (flow).
// prover.go has the budget and the cache that all of them share.
