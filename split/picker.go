package split

// This file defines Picker and its picks by weight.

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
)

// MaxWeight is the largest weight that a [Backend] may have.
const MaxWeight = 1_000_000

// A Backend is one member of a weighted list. Its share of the picks is its
// weight divided by the sum of all weights, whether it is valid or not.
type Backend struct {
	// Name identifies the backend in [Picker.With], [Picker.PickHash],
	// [Picker.PickExcept] and [AppendNginx]. Backends with the same name are
	// identified by their relative order, and unnamed ones by index.
	Name string `json:",case:ignore"`
	// Weight ranges from 0, which is never picked, to MaxWeight. Unlike in the
	// Gateway API, it does not default to 1.
	Weight uint32 `json:",case:ignore"`
	// Invalid marks an unresolvable backend. It keeps its share, and picking it
	// returns ErrInvalidBackend.
	Invalid bool `json:",case:ignore"`
}

// A Schedule is an algorithm for ordering picks.
type Schedule int8

const (
	// Tijdeman keeps every backend as close to its share, at every moment, as
	// is possible for fixed weights.
	Tijdeman Schedule = iota
	// SmoothWRR is the order of nginx's smooth weighted round robin, where
	// backends may fall further behind.
	SmoothWRR
)

// Options configures a [Picker]. A nil or zero value selects the Tijdeman
// schedule, phase 0 and no salt.
type Options struct {
	// Phase is the starting position, modulo the cycle length. To stagger replicas, give
	// each rand.Uint64(). A fraction of Cycle would be 0 on all of them if a canary starts
	// at 100:0. PickExcept with a hash of 0 and PickLeastExcept have no cycle, so they start at
	// Phase itself. The smoothness bounds assume phase 0.
	Phase uint64 `json:",case:ignore"`
	// Schedule orders picks without a hash.
	Schedule Schedule `json:",case:ignore"`
	// Salt is mixed into the hashes given to PickHash, PickBounded and PickExcept,
	// so that the users who see one canary first are not the first to see all. It
	// also seeds the second draw of PickLeast.
	Salt uint64 `json:",case:ignore"`
}

// Errors returned by picks. Respond with 500 for the first two. For ErrExhausted, respond
// with the last attempt's failure, or with 503 if there was no attempt.
var (
	// ErrInvalidBackend comes with the index of a backend that is Invalid.
	ErrInvalidBackend = errors.New("split: picked an invalid backend")
	// ErrNoBackend comes with the index -1: no backend has a positive weight.
	ErrNoBackend = errors.New("split: no backend has a positive weight")
	// ErrExhausted comes with the index -1: PickExcept was told to skip every
	// backend of positive weight.
	ErrExhausted = errors.New("split: every backend of positive weight is skipped")
)

// A WeightError reports a weight above [MaxWeight].
type WeightError struct {
	Index  int
	Name   string
	Weight uint32
}

// Error returns one line that names the backend and the weight.
func (e *WeightError) Error() string {
	return fmt.Sprintf("split: backend %d (%q): weight %d is not in 0 to %d", e.Index, e.Name, e.Weight, MaxWeight)
}

// A Picker spreads picks over backends by their weights. It is made by [New]
// and [Picker.With]; the zero Picker and nil have no backends. It is safe for
// concurrent use and must not be copied. Picks take no lock and allocate
// nothing.
type Picker struct {
	plan
	targets      []target // the backends of positive weight
	salt         uint64   // Options.Salt, mixed
	opts         Options
	members      []member // all backends, in the caller's order
	weightsUpTo  []uint64 // indexed like members: the sum of the weights up to and including each
	earlierPicks uint64   // of the pickers that this one continues, so that PickLeast does not repeat its draws
	invalid      []bool   // indexed like members; nil if all backends are valid
	fastFrom     uint64   // first pick that needs only a table lookup, or MaxUint64
	likelyScore  uint64   // see setLikelyScore
	equalWeights bool     // of all targets
	hadChoice    bool     // this picker or a predecessor had two or more positive weights

	draws []atomic.Uint64 // of nextPoint, indexed by the number of skipped targets

	// Picks write to this counter, so padding keeps it off the cache lines of the
	// read-only fields above.
	_     [64]byte
	picks atomic.Uint64
	_     [64]byte
}

// New returns a picker whose picks are indexes into backends. The slice is not
// retained.
//
// It fails for an unknown schedule, or with a joined [*WeightError] for each
// weight above [MaxWeight]. If there is no positive weight, New succeeds and
// every pick returns [ErrNoBackend].
//
// It builds a table of [Picker.Cycle] slots. For a cycle longer than 65,536 it
// only sorts the backends.
func New(backends []Backend, opts *Options) (*Picker, error) {
	p := new(Picker)
	if opts != nil {
		p.opts = *opts
	}
	if err := p.setBackends(backends); err != nil {
		return nil, err
	}
	p.setDraws(nil)
	p.plan = newPlan(p.opts.Schedule, p.members, nil)
	p.enableFastPath()
	p.hadChoice = p.kind > kindOne
	if p.cycle > 0 {
		p.picks.Store(p.opts.Phase % p.cycle)
	}
	return p, nil
}

// enableFastPath sets p.fastFrom. The plan must be complete.
func (p *Picker) enableFastPath() {
	p.fastFrom = math.MaxUint64
	if p.table != nil && p.invalid == nil {
		p.fastFrom = p.cycleStart()
	}
}

// setBackends validates the backends and the options, and sets the fields
// that describe the backends.
func (p *Picker) setBackends(backends []Backend) error {
	if p.opts.Schedule != Tijdeman && p.opts.Schedule != SmoothWRR {
		return fmt.Errorf("split: unknown schedule %d: use Tijdeman or SmoothWRR", p.opts.Schedule)
	}
	var errs []error
	for i, b := range backends {
		if b.Weight > MaxWeight {
			errs = append(errs, &WeightError{i, b.Name, b.Weight})
		}
	}
	if len(backends) > math.MaxInt32 {
		errs = append(errs, fmt.Errorf("split: %d backends", len(backends)))
	}
	if errs != nil {
		return errors.Join(errs...)
	}
	p.members = newMembers(backends)
	p.targets = newTargets(p.members)
	p.setLikelyScore()
	p.equalWeights = !slices.ContainsFunc(p.targets, func(c target) bool { return c.weight != p.targets[0].weight })
	p.salt = mix(p.opts.Salt * goldenRatio) // the product spreads similar salts apart
	p.weightsUpTo = make([]uint64, len(backends))
	for i, b := range backends {
		p.weightsUpTo[i] = p.weightsUpTo[max(i-1, 0)] + uint64(b.Weight)
		if b.Invalid {
			if p.invalid == nil {
				p.invalid = make([]bool, len(backends))
			}
			p.invalid[i] = true
		}
	}
	return nil
}

// Pick returns the index of the next backend.
//
// Each backend gets exactly its share in every [Picker.Cycle] picks; the
// package documentation gives the bounds within a cycle. Concurrent picks are
// ordered by one atomic addition.
//
// The error is [ErrInvalidBackend], with that backend's index, or
// [ErrNoBackend], with -1.
func (p *Picker) Pick() (int, error) {
	if p == nil || p.kind <= kindOne {
		return p.pickTrivial()
	}
	t := p.picks.Add(1) - 1
	if t >= p.fastFrom {
		return int(p.table[p.tableLen.mod(t-p.fastFrom)]), nil
	}
	return p.result(p.backendAt(t))
}

// pickTrivial is Pick for at most one backend of positive weight.
func (p *Picker) pickTrivial() (int, error) {
	if p == nil || p.kind == kindNone {
		return -1, ErrNoBackend
	}
	return p.result(int(p.order[0]))
}

// result returns i, with ErrInvalidBackend if that backend is invalid.
func (p *Picker) result(i int) (int, error) {
	if !p.isValid(i) {
		return i, ErrInvalidBackend
	}
	return i, nil
}

// Cycle returns the number of picks after which the order repeats: the sum of
// the weights divided by their greatest common divisor. It is 0 if no backend
// has a positive weight.
func (p *Picker) Cycle() uint64 {
	if p == nil {
		return 0
	}
	return p.cycle
}

// String returns the picker's representation (none, one, equal, table or tree)
// and cycle length.
func (p *Picker) String() string {
	if p == nil {
		p = new(Picker)
	}
	return fmt.Sprintf("%s, cycle %d", p.kind, p.cycle)
}
