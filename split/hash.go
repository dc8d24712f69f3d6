package split

// This file has the hash functions. Changing them would move users to other
// backends.

// Hash returns the 64-bit FNV-1a hash of key, for [Picker.PickHash]. It is
// stable across releases and platforms. Only the empty key hashes to 0, which
// means "no key".
func Hash(key string) uint64 { return hash(key) }

// HashBytes is [Hash] for bytes.
func HashBytes(key []byte) uint64 { return hash(key) }

func hash[T string | []byte](key T) uint64 {
	if len(key) == 0 {
		return 0
	}
	h := uint64(0xcbf29ce484222325)
	for i := range len(key) {
		h = (h ^ uint64(key[i])) * 0x100000001b3
	}
	if h == 0 {
		return 1
	}
	return h
}

// goldenRatio is 2^64 divided by the golden ratio, made odd.
const goldenRatio = 0x9e3779b97f4a7c15

// mix is the finalizer of SplitMix64: a bijection in which every bit of x
// affects every bit of the result.
func mix(x uint64) uint64 { return endMix(beginMix(x)) }

// beginMix is the first step of mix. Since beginMix(a^b) is beginMix(a)^beginMix(b), a pick takes
// it once for its key, and not for each backend.
func beginMix(x uint64) uint64 { return x ^ x>>30 }

// endMix is the other steps.
func endMix(x uint64) uint64 {
	x = endMixHigh(x)
	return x ^ x>>31
}

// endMixHigh is endMix without its last step, which leaves the first 31 bits as they are.
func endMixHigh(x uint64) uint64 {
	x *= 0xbf58476d1ce4e5b9
	return (x ^ x>>27) * 0x94d049bb133111eb
}
