package split

// This file predicts which row of a split_clients block nginx selects.

import (
	"errors"
	"fmt"
	"math"
	"strings"
)

// A Row is a line in a split_clients block of nginx.
type Row struct {
	Percent string // such as "33.33%", or "*"
	Value   string
}

// Buckets evaluates a split_clients block exactly as nginx does. It is
// immutable and safe for concurrent use. A nil or zero Buckets has no rows.
type Buckets struct {
	bounds []uint32 // exclusive upper bound of each row's hashes; 0 matches any hash
}

// BucketOptions configures [NewBuckets]. The default matches nginx 1.31.2 and
// later.
type BucketOptions struct {
	// Gap matches nginx before 1.31.2, where percentages that sum to 100 leave the
	// highest hash values, up to one per row, unassigned.
	Gap bool `json:",case:ignore"`
}

var (
	// ErrPercent is nginx's "invalid percent value". A value must be a non-zero
	// number with at most two decimals, followed by "%".
	ErrPercent = errors.New("split: invalid percent value")
	// ErrPercentTotal is nginx's "percent total is greater than 100%".
	ErrPercentTotal = errors.New("split: percent total is greater than 100%")
)

// NewBuckets parses rows exactly as nginx does. It accepts ".5%", "1.%" and
// repeated "*" rows, of which the first wins, and reproduces 32-bit overflow:
// 42949672.96% acts as "*". The error wraps [ErrPercent] or [ErrPercentTotal]
// and gives the row's index. All rows are parsed before the total is checked.
func NewBuckets(rows []Row, opts *BucketOptions) (*Buckets, error) {
	gap := opts != nil && opts.Gap
	b := &Buckets{bounds: make([]uint32, len(rows))}
	for i, row := range rows {
		if row.Percent == "*" {
			continue
		}
		percent, ok := parsePercent(row.Percent)
		if !ok {
			return nil, fmt.Errorf("row %d: %w %q: write * or a percentage above 0 with at most two decimals, such as 33.33%%", i, ErrPercent, row.Percent)
		}
		b.bounds[i] = percent
	}
	var sum, last uint32 // 32 bits, to overflow as they do in nginx
	for i, percent := range b.bounds {
		if percent == 0 {
			sum = hundredPercent
		} else {
			sum += percent
		}
		if sum > hundredPercent {
			return nil, fmt.Errorf("row %d: %w", i, ErrPercentTotal)
		}
		last += uint32(uint64(percent) * math.MaxUint32 / hundredPercent)
		switch {
		case percent == 0:
		case sum == hundredPercent && !gap:
			b.bounds[i] = 0
		default:
			b.bounds[i] = last
		}
	}
	return b, nil
}

// Row returns the index of the row that nginx selects for key, or -1 if nginx
// would leave the variable empty.
func (b *Buckets) Row(key string) int {
	if b == nil {
		return -1
	}
	h := murmur2(key)
	for i, bound := range b.bounds {
		if h < bound || bound == 0 {
			return i
		}
	}
	return -1
}

// parsePercent returns hundredths of a percent modulo 2^32, as nginx stores
// them. It rejects zero, but accepts a value that overflows to zero.
func parsePercent(s string) (uint32, bool) {
	s, ok := strings.CutSuffix(s, "%")
	if !ok || s == "" {
		return 0, false
	}
	const limit = math.MaxInt64
	value, decimals := int64(0), -1
	for _, c := range []byte(s) {
		switch {
		case c == '.' && decimals < 0:
			decimals = 0
			continue
		case c < '0' || c > '9' || decimals == 2:
			return 0, false
		}
		if value > (limit-int64(c-'0'))/10 {
			return 0, false
		}
		value = value*10 + int64(c-'0')
		if decimals >= 0 {
			decimals++
		}
	}
	for ; decimals < 2; decimals++ {
		if decimals < 0 {
			decimals = 0
		}
		if value > limit/10 {
			return 0, false
		}
		value *= 10
	}
	return uint32(value), value != 0
}

// murmur2 is the 32-bit MurmurHash2 with seed 0, which split_clients uses.
func murmur2(key string) uint32 {
	const m = 0x5bd1e995
	h := uint32(len(key))
	for ; len(key) >= 4; key = key[4:] {
		k := uint32(key[0]) | uint32(key[1])<<8 | uint32(key[2])<<16 | uint32(key[3])<<24
		k *= m
		k ^= k >> 24
		h = h*m ^ k*m
	}
	switch len(key) {
	case 3:
		h ^= uint32(key[2]) << 16
		fallthrough
	case 2:
		h ^= uint32(key[1]) << 8
		fallthrough
	case 1:
		h ^= uint32(key[0])
		h *= m
	}
	h ^= h >> 13
	h *= m
	return h ^ h>>15
}
