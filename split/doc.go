// Package split distributes requests over weighted backends, as for a canary release
// or a pool of servers. Create a [Picker] once, and ask it for a backend on each request:
//
//	backends := []split.Backend{
//		{Name: "coffee-v1", Weight: 80},
//		{Name: "coffee-v2", Weight: 20},
//	}
//	picker, err := split.New(backends, nil)
//	…
//	i, err := picker.Pick()
//	if err != nil { … } // answer 500
//	// send the request to backends[i]
//
// [Picker.Pick] spreads the picks evenly, so here every fifth request goes to coffee-v2.
// A Picker is safe for concurrent use. Picking is deterministic and uses only integer
// arithmetic, so results are the same on every platform. Replicas of a proxy that start
// together therefore pick the same backends, unless [Options].Phase staggers them.
//
// Like nginx's round robin, a fixed order can fall into step with periodic traffic, or with a
// second picker that sees the same requests. If a client alternates between two pages, each of two
// equal backends then gets only one of them. PickHash(rand.Uint64()) avoids that, by picking at random.
//
// # Sticky picking
//
// To keep a user on one backend, pick by a key, such as a user or session ID:
//
//	i, err := picker.PickHash(split.Hash(userID))
//
// [Picker.PickHash] sends the same key to the same backend, and moves few keys when
// weights change. With two backends it moves the minimum: going from 90:10 to 80:20
// moves a tenth of the keys. With more it moves up to twice the minimum.
//
// If the backends of several routes have the same names, give each route its own
// [Options].Salt, or the same users will be the first on every canary. To retry a request on
// another backend, use [Picker.PickExcept], or let package splithttp do that for net/http.
//
// # Changing weights
//
// A Picker's weights are fixed. To change them, or to add or remove backends, derive a
// new Picker from the old one, which remains usable:
//
//	next, err := picker.With(backends)
//
// [Picker.With] remembers which backends are ahead of their share and which are behind.
// Calling [New] instead would start the sequence of picks again, so with frequent
// updates a backend with a small weight might never get its turn.
//
// # Invalid and unhealthy backends
//
// Mark a backend that cannot be resolved as [Backend].Invalid. As in the Gateway API, it
// keeps its share: picking it returns [ErrInvalidBackend], and those requests should get
// a 500. So should all requests if every weight is 0, when the error is [ErrNoBackend].
//
// A Picker knows nothing about health. A backend without healthy endpoints keeps its share
// too, and those requests should get a 503. To give its share to the others instead, pass
// the backends through [Renormalize].
//
// To check health for each request, call [Picker.PickExcept], and skip the Invalid backends too. Each pick asks about
// every backend, so your function should only read a state. It may also depend on the request, for example to skip
// other zones. The weight 0 makes no standby, so put standbys into a second Picker, and ask that if the first returns an
// error. With net/http, use the Pool of package splithttp, which has health checks and standbys.
//
// # Picking by load
//
// [Picker.PickLeast] avoids slow backends by comparing the loads of two candidates.
// [Picker.PickBounded] keeps a key on its backend unless that is overloaded, so
// that one hot key cannot swamp it. The caller counts the load, usually by adding 1
// to an atomic counter after a pick and subtracting 1 in a deferred call.
// Use [Picker.PickLeastExcept] for retries.
//
// # nginx
//
// [AppendNginx] writes weights as split_clients blocks for an nginx configuration, and
// [Buckets] predicts which row of such a block nginx selects for a key. Request mirroring
// is out of scope.
//
// # Smoothness
//
// With fixed weights, Pick keeps each backend within a request or two of its exact share.
// Random picking, by comparison, is off by about the square root of the number of picks.
// This section and the next give the exact bounds, which most callers do not need.
//
// After t picks, a backend with weight w out of a total W should have received
// t·w/W of them. The deviation is the largest difference from that ideal, in
// requests. It returns to 0 after each cycle of W picks, or fewer if the
// weights have a common divisor. Within a cycle, the bound for n backends depends on
// how New stores the order of picks, which [Picker.String] reports by these names:
//
//   - none, one: at most one backend has a positive weight.
//   - equal: round robin over equal weights. The bound is 1 - 1/n.
//   - table: a cycle of up to 65,536 picks, ordered by Tijdeman's algorithm
//     (The chairman assignment problem, Discrete Mathematics 32, 1980). The
//     bound is 1 - 1/(2n-2), which is optimal in the worst case.
//   - tree: a longer cycle, which is not stored, so each pick is computed from the
//     number of picks so far. The bound is 1.68 for any n.
//
// These bounds count from the start of a cycle, and can double when counted from another
// position.
//
// Set [Options].Schedule to [SmoothWRR] to reproduce the order of nginx's smooth weighted
// round robin. It deviates by up to 1/2 for n = 2 and 5/6 for n = 3, and can exceed 1 from
// n = 4 (1.05 for weights 1, 13, 133, 133). It falls back to the tree if the cycle exceeds
// 65,536, or n times the cycle exceeds 2^24.
//
// # Smoothness when weights change
//
// For any sequence of calls to [Picker.With] with the same n names, the deviation stays
// bounded:
//
//   - With positive weights the bound is 1/2 + 1/3 + … + 1/n, which is 1.72 for
//     n = 8, 2.38 for n = 16 and 3.74 for n = 64.
//   - If weights drop to 0 and return, as with [Renormalize], it is (n-1)/2.
//
// No algorithm can do better without knowing the future weights. The bounds are proved for the
// first 64 picks after an update. Later picks can exceed them slightly, but are planned so that
// errors cannot add up over many updates, however many backends there are.
//
// A removed name is forgotten. When names are added or removed, each of the other backends
// continues at most one request ahead of its share or behind it. For example, if a backend
// with a large weight leaves, two others with equal weights alternate after at most two
// consecutive picks, unless earlier updates had put them further apart.
//
// # Performance
//
// Picking never locks or allocates. For a cycle that is stored as a table, Pick is one
// atomic addition, a multiplication and a load, for any number of backends; a [Cursor] avoids
// the shared counter. A tree needs one division per level. PickLeast reads two
// loads, however many backends there are. PickHash computes one hash per backend
// and, if their weights differ, a logarithm for a few. PickBounded also reads every load.
//
// A table takes two bytes for each pick of the cycle, so at most 128 KiB. Building it is most of the
// cost of New, and of a With that changes the proportions. For 100 unequal weights up to 1,000, whose
// cycle has about 50,000 picks, that takes about 8 ms. Weights with a small sum or a large common
// divisor keep the table short. A cycle above 65,536 has no table to build, but Pick then takes about
// 150 ns among 1,000 backends, instead of 10 ns. BenchmarkNew and BenchmarkPick gave these times on an
// AMD EPYC.
package split
