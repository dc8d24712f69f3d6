package rewrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
)

// The search reads eight bytes at a time.
func TestCleanFindsADotSegmentAtEveryOffset(t *testing.T) {
	filler := "/" + strings.Repeat("a", 40)
	for before := range len(filler) {
		for after := range len(filler) {
			u := rewrite.URL{Path: filler[:before] + "/." + filler[:after]}
			require.ErrorIs(t, new(rewrite.Input).Clean(&u, nil), rewrite.ErrDotSegment, u.Path)
		}
	}
}

// Clean allows what becomes exactly as long as it may, escapes counted.
func TestCleanAtMaxLength(t *testing.T) {
	for _, c := range []struct {
		path, query         string
		cleanPath, cleanURI string
	}{
		{"/a b c", "", "/a%20b%20c", ""},
		{"/", "a b\xff", "/", "a%20b%FF"},
		{"/abc", "", "/abc", ""},
		{"/", "abc", "/", "abc"},
	} {
		most := max(len(c.cleanPath), len(c.cleanURI))
		in := rewrite.URL{Host: "h", Path: c.path, RawQuery: c.query}
		u := in
		if err := (&rewrite.Input{MaxLength: most}).Clean(&u, nil); err != nil || u.Path != c.cleanPath || u.RawQuery != c.cleanURI {
			t.Errorf("%q?%q: %v, %v", c.path, c.query, u, err)
		}
		u = in
		if err := (&rewrite.Input{MaxLength: most - 1}).Clean(&u, nil); err != rewrite.ErrTooLong || u != in {
			t.Errorf("%q?%q with one byte less: %v, %v", c.path, c.query, u, err)
		}
	}
}

func TestCleanOfEveryOctet(t *testing.T) {
	for _, in := range []rewrite.Input{{}, {Strict: true}, {Normalize: true}} {
		for c := range 256 {
			for _, octet := range []string{fmt.Sprintf("%%%02X", c), fmt.Sprintf("%%%02x", c), string([]byte{byte(c)})} {
				for _, path := range []string{"/_", "/__/%20", "/%20_%20", "/%20/_", "/%20%_0", "/%E6%9D_", "/_%9D%B1"} {
					cleanLikeReference(t, in, rewrite.URL{Path: strings.ReplaceAll(path, "_", octet)})
				}
			}
		}
	}
}

// The octets are at the edges of overlong forms, surrogates and the end of Unicode. They also spell U+FFFD.
func TestStrictValidatesUTF8(t *testing.T) {
	for _, first := range []string{"%80", "%C1", "%C2", "\xdf", "%E0", "%ED", "%EF", "%F0", "%F4", "%F5", "%FF"} {
		for _, path := range texts.UpTo("/"+first, []string{"a", "%2F", "%8F", "\x90", "%BD", "%bf", "%C2"}, 4) {
			cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: path})
		}
	}
}

// The fast path reads all of a character's first octet, but only the first digit of the others.
func TestStrictValidatesARunOfEscapedCharacters(t *testing.T) {
	for first := 0x80; first <= 0xFF; first++ {
		for second := 0x0F; second <= 0xFF; second += 0x10 {
			for _, rest := range []string{"", "%7F", "%80", "%BF", "%C0", "/80", "%80%80", "%80%2F"} {
				path := fmt.Sprintf("/%%E6%%9D%%B1%%%02X%%%02X%s", first, second, rest)
				cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: path})
				cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: strings.ToLower(path)})
			}
		}
	}
}
