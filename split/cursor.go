package split

// This file picks backends without a shared counter.

// A Cursor picks from a [Picker] using a private counter, which avoids
// contention between workers. Each cursor is as smooth as the picker; k cursors
// together can deviate k times as much. A Cursor is not safe for concurrent
// use. The zero Cursor has no backends.
type Cursor struct {
	p *Picker
	t uint64 // number of the next pick
}

// Cursor returns a cursor that starts at position phase, modulo the cycle
// length. To stagger workers, give worker w the phase w·p.Cycle()/workers.
// Create new cursors after [Picker.With]. If that happens often, give them the phase
// rand.Uint64() instead, or they repeat the same few picks, and a small backend may get none.
func (p *Picker) Cursor(phase uint64) Cursor {
	if p == nil {
		return Cursor{}
	}
	if p.cycle > 0 {
		phase %= p.cycle
	}
	return Cursor{p, p.cycleStart() + phase}
}

// Pick is like [Picker.Pick], but advances only the cursor.
func (c *Cursor) Pick() (int, error) {
	if c.p == nil || c.p.kind == kindNone {
		return -1, ErrNoBackend
	}
	t := c.t
	c.t++
	return c.p.result(c.p.backendAt(t))
}
