// Package analysis answers questions about every request that a Site can get.
//
//   - [Compare] and [ComparePrograms]: do two configurations do the same? Call Compare
//     before a Swap to learn what a reload changes.
//   - [Unreachable]: does every route get a request?
//   - [Bypasses]: does a guarded path of a backend stay guarded on all routes?
//
// Each returns a [Report] with one of three verdicts. Every finding has a short request,
// which was run through the real Site. To explain one request, see [site.Site.Explain].
//
// # Method
//
// Hosts, paths and conditions divide all requests into cells, within which the same routes
// match. One request of each cell shows which route wins, so precedence is not modelled a
// second time. The winners' settings are compared as text, and their rewrites as finite
// transducers on all paths of the cell. Where a rule asks about the host or the query, both
// answers are followed.
//
// Long lists are divided by the literal parts of their routes and rules. Only those that can
// match the same URL are compared with each other, and Last rules only if they have changed or
// have changed places.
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
// that is not ASCII or on the Host header of a wildcard, and past [Options.MaxSteps]. Unless
// both sides are written alike from there on, that can also hold for captures in loops, for
// HostFromPathPrefix, and for a rule that may match what an earlier one has reordered or has
// moved between the path, the host and the query.
//
// The functions are deterministic, do no I/O, and take no turn of a traffic split, so they
// can run while the Sites serve requests.
package analysis
