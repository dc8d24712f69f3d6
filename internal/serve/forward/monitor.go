package forward

import (
	"cmp"
	"sync"
	"time"
)

// A monitor is a lock whose holder can wait for a change of the state that it guards.
type monitor struct {
	sync.Mutex
	changed *sync.Cond // nil until somebody has waited
}

// update makes a change under the lock, and wakes those who wait.
func (m *monitor) update(change func()) {
	m.Lock()
	change()
	if m.changed != nil {
		m.changed.Broadcast()
	}
	m.Unlock()
}

// holds checks a condition under the lock.
func (m *monitor) holds(condition func() bool) bool {
	m.Lock()
	defer m.Unlock()
	return condition()
}

// await reports whether a condition has come true within the limit. The caller has the lock, which is free meanwhile.
func (m *monitor) await(condition func() bool, limit time.Duration) bool {
	if condition() {
		return true
	}
	m.changed = cmp.Or(m.changed, sync.NewCond(m))
	isLate := false
	timer := time.AfterFunc(limit, func() { m.update(func() { isLate = true }) })
	defer timer.Stop()
	for !condition() && !isLate {
		m.changed.Wait()
	}
	return condition()
}
