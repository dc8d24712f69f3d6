package visibility

// This file hashes keys and finds them in the tables of an Index.

import (
	"hash/maphash"
	"math/bits"
	"net/netip"
	"slices"
)

func (x *Index) hashName(s string) uint64 { return maphash.String(x.seed, s) }

func (x *Index) hashRef(ref Ref) uint64 {
	return bits.RotateLeft64(x.hashName(ref.Namespace), 1) + x.hashName(ref.Name) + uint64(ref.Kind)
}

// record returns the record for ref, or nil.
func (x *Index) record(ref Ref) *record {
	if x == nil || x.entries == nil {
		return nil
	}
	hash := x.hashRef(ref)
	r, at := x.entries.first(hash)
	for r != nil && r.Ref != ref {
		r, at = x.entries.next(hash, at)
	}
	return r
}

// namespace returns the namespace with the given name, or nil.
func (x *Index) namespace(name string) *namespace {
	hash := x.hashName(name)
	ns, at := x.namespaces.first(hash)
	for ns != nil && ns.name != name {
		ns, at = x.namespaces.next(hash, at)
	}
	return ns
}

// host returns the slot for a host key, or nil.
func (x *Index) host(name string) *hostSlot {
	hash := x.hashName(name)
	s, at := x.hosts.first(hash)
	for s != nil && s.name != name {
		s, at = x.hosts.next(hash, at)
	}
	return s
}

// hostBytes is like host, but avoids allocating a string.
func (x *Index) hostBytes(name []byte) *hostSlot {
	hash := maphash.Bytes(x.seed, name)
	s, at := x.hosts.first(hash)
	for s != nil && s.name != string(name) {
		s, at = x.hosts.next(hash, at)
	}
	return s
}

// hashPrefix hashes the bytes of p. maphash.Comparable would allocate, because
// a netip.Prefix contains a pointer.
func (x *Index) hashPrefix(p netip.Prefix) uint64 {
	var key [17]byte
	addr := p.Addr().As16()
	copy(key[:], addr[:])
	key[16] = byte(p.Bits())
	return maphash.Bytes(x.seed, key[:])
}

// address returns the slot for a canonical prefix, or nil.
func (x *Index) address(p netip.Prefix) *addressSlot {
	hash := x.hashPrefix(p)
	s, at := x.addresses.first(hash)
	for s != nil && s.prefix != p {
		s, at = x.addresses.next(hash, at)
	}
	return s
}

// keyLengths counts the keys of each length, so that a longest-match search can
// skip the lengths that no key has.
type keyLengths struct {
	count []int
	inUse []int // the lengths with a positive count, longest first
}

func newKeyLengths(limit int) keyLengths { return keyLengths{count: make([]int, limit+1)} }

// edit returns a copy to modify. Call finish on it before using it for lookups.
func (l *keyLengths) edit() keyLengths { return keyLengths{slices.Clone(l.count), nil} }

// finish computes l.inUse after an edit.
func (l *keyLengths) finish() {
	for n, count := range slices.Backward(l.count) {
		if count > 0 {
			l.inUse = append(l.inUse, n)
		}
	}
}

// update adjusts the count for a key of length n, given whether the key exists
// before and after an edit.
func (l *keyLengths) update(n int, before, after bool) {
	switch {
	case after && !before:
		l.count[n]++
	case before && !after:
		l.count[n]--
	}
}

func (l *keyLengths) has(n int) bool { return n < len(l.count) && l.count[n] > 0 }
