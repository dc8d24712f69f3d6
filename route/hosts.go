package route

// Finding the hosts that match a request, most specific first, without allocating.

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// A hostSearch is the state of an iteration by firstHost and nextHost.
type hostSearch struct {
	name     string // of the request's host, without port and final dot
	pos      int    // where in name the search for the next wildcard continues
	triedAny bool   // the empty host has been returned
}

// maxName is the maximum length of a host name (RFC 1035, section 2.3.4). A longer
// one in a request matches only the empty host.
const maxName = 253

// firstHost returns the most specific host for host[:port], or -1 if none matches.
func (x *index) firstHost(s *hostSearch, hostport string) int32 {
	name, _ := hostname.Split(hostport)
	name = strings.TrimSuffix(name, ".")
	s.name = name
	if name == "" || len(name) > maxName {
		return x.fallbackHost(s)
	}
	if name[0] == '[' {
		return x.firstIPv6(s)
	}
	hash, ascii := hashName(name, x.seed)
	if !ascii {
		return x.fallbackHost(s)
	}
	if name[0] != '.' { // it would be mistaken for the name of a wildcard
		if h := x.findHost(name, hash); h >= 0 {
			return h
		}
	}
	return x.nextHost(s)
}

// firstIPv6 is firstHost for an IPv6 address in any of its spellings.
func (x *index) firstIPv6(s *hostSearch) int32 {
	name := s.name
	s.name = "" // wildcards do not match addresses
	if !hostname.Check(name) {
		return x.fallbackHost(s) // package netip would allocate an error
	}
	addr, err := netip.ParseAddr(name[1 : len(name)-1])
	if err != nil {
		return x.fallbackHost(s)
	}
	var buf [len("[0000:0000:0000:0000:0000:0000:0000:0000]")]byte
	text := append(addr.AppendTo(append(buf[:0], '[')), ']')
	slots := x.names.slots
	for at := uint32(hashIPv6(addr, x.seed)); ; at++ {
		slot := slots[at&uint32(len(slots)-1)]
		if slot.host == 0 {
			return x.fallbackHost(s)
		}
		if h := int32(slot.host - 1); x.nameOf(h) == string(text) {
			return h
		}
	}
}

// nextHost returns the next less specific host, or -1 if there is none.
func (x *index) nextHost(s *hostSearch) int32 {
	for s.pos < len(s.name) {
		i := strings.IndexByte(s.name[s.pos:], '.')
		if i < 0 {
			break
		}
		i += s.pos
		s.pos = i + 1
		if !x.anyDepth {
			s.pos = len(s.name)
		}
		suffix := s.name[i:]
		if i == 0 || !x.wildcardLengths.has(len(suffix)) {
			continue
		}
		hash, _ := hashName(suffix, x.seed)
		if h := x.findHost(suffix, hash); h >= 0 {
			return h
		}
	}
	return x.fallbackHost(s)
}

// fallbackHost ends a search. It returns the empty host once, if the table has it,
// and otherwise -1.
func (x *index) fallbackHost(s *hostSearch) int32 {
	s.pos = len(s.name)
	if s.triedAny {
		return -1
	}
	s.triedAny = true
	return x.anyHost
}

// A lengthSet is a set of numbers up to maxName.
type lengthSet [(maxName + 64) / 64]uint64

func (l *lengthSet) has(n int) bool { return l[n/64]>>(n%64)&1 != 0 }

func (l *lengthSet) add(n int) { l[n/64] |= 1 << (n % 64) }

// findHost returns the host with the given name and hash, or -1. The name of a
// wildcard begins with its dot.
func (x *index) findHost(name string, hash uint64) int32 {
	slots := x.names.slots
	tag := uint32(hash >> 32)
	for at := uint32(hash); ; at++ {
		s := slots[at&uint32(len(slots)-1)]
		if s.host == 0 {
			return -1
		}
		if s.tag == tag {
			h := int32(s.host - 1)
			if lower := x.nameOf(h); name == lower || equalFold(name, lower) {
				return h
			}
		}
	}
}

// equalFold reports whether s equals lower, which is in lower case, if the case of
// ASCII letters is ignored.
func equalFold(s, lower string) bool {
	if len(s) != len(lower) {
		return false
	}
	for i := range len(s) {
		c := s[i]
		if 'A' <= c && c <= 'Z' {
			c |= 0x20
		}
		if c != lower[i] {
			return false
		}
	}
	return true
}

const (
	foldBits    = 0x2020202020202020 // makes letters lower case; findHost resolves the other collisions
	highBits    = 0x8080808080808080
	multiplier1 = 0x9E3779B97F4A7C15 // not ASCII, so that XOR with a name never gives zero
	multiplier2 = 0xD6E8FEB86659FD93
)

// hashName returns a case-insensitive hash of name, and whether name is ASCII.
func hashName(name string, seed uint64) (hash uint64, ascii bool) {
	h := seed ^ uint64(len(name))*multiplier2
	if len(name) < 8 {
		var w uint64
		for i := range len(name) {
			w = w<<8 | uint64(name[i])
		}
		return mix(h^(w|foldBits), multiplier1), w&highBits == 0
	}
	var seen uint64
	for i := 0; i+16 < len(name); i += 16 {
		v, w := load64(name, i), load64(name, i+8)
		seen |= v | w
		h = mix(h^(v|foldBits), multiplier1^(w|foldBits))
	}
	v, w := load64(name, max(len(name)-16, 0)), load64(name, len(name)-8)
	return mix(h^(v|foldBits), multiplier1^(w|foldBits)), (seen|v|w)&highBits == 0
}

// hashHost returns the hash under which a configured host is stored.
func hashHost(name string, seed uint64) uint64 {
	if name[0] == '[' {
		if addr, err := netip.ParseAddr(name[1 : len(name)-1]); err == nil {
			return hashIPv6(addr, seed)
		}
	}
	hash, _ := hashName(name, seed)
	return hash
}

func hashIPv6(addr netip.Addr, seed uint64) uint64 {
	b := addr.As16()
	return mix(seed^binary.LittleEndian.Uint64(b[:8]), multiplier1^binary.LittleEndian.Uint64(b[8:]))
}

// A hostTable is a hash table of hosts, with linear probing.
type hostTable struct {
	slots []slot // their number is a power of two
}

type slot struct {
	tag  uint32 // the upper half of the hash
	host uint32 // index in index.hosts, plus 1; 0 if the slot is empty
}

// maxSparseSlots is the size up to which a hostTable has four slots for each host,
// so that the first probe usually hits. Larger tables are denser, to stay in the
// cache.
const maxSparseSlots = 1 << 13

// newHostTable returns an empty table with room for n hosts.
func newHostTable(n int) hostTable {
	size := 1
	for size*3 < n*4 || size < min(n*4, maxSparseSlots) {
		size *= 2
	}
	return hostTable{make([]slot, size)}
}

// insert adds host i. The table must have room for it, and not contain it yet.
func (t *hostTable) insert(hash uint64, i uint32) {
	mask := uint32(len(t.slots) - 1)
	at := uint32(hash) & mask
	for t.slots[at].host != 0 {
		at = (at + 1) & mask
	}
	t.slots[at] = slot{uint32(hash >> 32), i + 1}
}
