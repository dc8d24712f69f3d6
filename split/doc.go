// Package split distributes requests over weighted backends.
//
//	picker, err := split.New([]split.Backend{
//		{Name: "coffee-v1", Weight: 80},
//		{Name: "coffee-v2", Weight: 20},
//	}, nil)
//	…
//	i, err := picker.Pick()
//	if err != nil { … } // answer 500
//
// Picking is deterministic and uses only integer arithmetic, so results are the
// same on every platform.
//
// # Smoothness
//
// After t picks, a backend with weight w out of a total W should have received
// t·w/W of them. The deviation is the largest difference from that ideal, in
// requests. It returns to 0 after each cycle of W picks, or fewer if the
// weights have a common divisor. Within a cycle, the bound for n backends
// depends on the representation, which [Picker.String] reports:
//
//   - none, one: at most one backend has a positive weight.
//   - equal: round robin over equal weights. The bound is 1 - 1/n.
//   - table: a cycle of up to 65,536 picks, ordered by Tijdeman's algorithm
//     (The chairman assignment problem, Discrete Mathematics 32, 1980). The
//     bound is 1 - 1/(2n-2), which is optimal in the worst case.
//   - tree: a longer cycle, computed from the pick count. The bound is 1.68 for
//     any n; the worst case found is 1.43.
//
// These bounds count from the start of a cycle and can double from another
// position. Random picking, by comparison, deviates by about the square root of
// t.
//
// [SmoothWRR] reproduces nginx's order. It deviates by up to 1/2 for n = 2 and
// 5/6 for n = 3, and can exceed 1 from n = 4 (1.05 for weights 1, 13, 133,
// 133). It falls back to the tree if the cycle exceeds 65,536, or n times the
// cycle exceeds 2^24.
//
// Replicas that start together pick the same backends unless [Options].Phase
// staggers them.
//
// # Changing weights
//
// [Picker.With] returns a picker for new weights that continues from the old
// one, which remains usable. Calling New instead would restart the cycle, and
// frequent updates would starve light backends.
//
// For any sequence of updates over the same n names, the deviation stays
// bounded:
//
//   - With positive weights the bound is 1/2 + 1/3 + … + 1/n, which is 1.72 for
//     n = 8, 2.38 for n = 16 and 3.74 for n = 64.
//   - If weights drop to 0 and return, as with [Renormalize], it is (n-1)/2.
//     With random flapping and n ≤ 8, the worst case found is 1.54.
//
// No online algorithm can do better. The bounds are proved for the first 64 picks
// after an update. Later picks are planned so that errors cannot add up over many
// updates, however long the list is, and were found to exceed the bounds by at most
// 1/4. With slow start and flapping health among up to 10,000 backends, the worst
// deviation found is below 3.
//
// A removed name is forgotten. When names are added or removed, the other
// backends carry over at most one request of credit or debt. If a heavy backend
// leaves, two equal survivors alternate after at most two consecutive picks,
// unless earlier updates had put them further apart.
//
// # Sticky picking
//
// [Picker.PickHash] sends the same key to the same backend and moves few keys
// when weights change. With two backends it moves the minimum: going from 90:10
// to 80:20 moves a tenth of the keys. With more it moves up to 1.5 times the
// minimum. Set [Options].Salt per route, or the same users will be first on
// every canary. Use [Picker.PickExcept] for retries.
//
// # Picking by load
//
// [Picker.PickLeast] avoids slow backends by comparing the loads of two, and
// [Picker.PickBounded] keeps a key on its backend unless that is overloaded, so
// that one hot key cannot swamp it. The caller counts the load, usually by adding 1
// to an atomic counter after a pick and subtracting 1 when the response ends.
// Use [Picker.PickLeastExcept] for retries.
//
// # Invalid and unhealthy backends
//
// As in the Gateway API, an invalid backend keeps its share, and those requests
// should get a 500. So should all requests if every weight is 0. A backend
// without healthy endpoints also keeps its share, for a 503, unless the caller
// uses [Renormalize].
//
// # nginx
//
// [AppendNginx] generates split_clients blocks, and [Buckets] predicts which
// row nginx selects for a key. Request mirroring is out of scope.
//
// # Performance
//
// Picking never locks or allocates. With a table, Pick is one atomic addition,
// a multiplication and a load, for any number of backends; a [Cursor] avoids
// the shared counter. A tree needs one division per level. PickLeast reads two
// loads, however many backends there are. PickHash computes one hash per backend
// and a logarithm for a few, and PickBounded also reads every load.
package split
