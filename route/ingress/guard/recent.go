package guard

// A recent is a map of at most limit elements. It keeps a key as long as fewer than
// limit/2 others are used between two uses of it.
//
// Keys that are used go into young. When young is full, it replaces old, and the keys that were
// only in old are forgotten.
type recent[K comparable, V any] struct {
	limit      int
	young, old map[K]V
}

// get returns the value of a key, or zero.
func (m *recent[K, V]) get(key K) V {
	value, ok := m.young[key]
	if !ok {
		if value, ok = m.old[key]; ok {
			m.put(key, value)
		}
	}
	return value
}

func (m *recent[K, V]) put(key K, value V) {
	if m.young == nil || len(m.young) >= m.limit/2 {
		m.young, m.old = make(map[K]V), m.young
	}
	m.young[key] = value
}
