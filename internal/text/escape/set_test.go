package escape

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestASetAgreesWithDecodingOnAnyTwoBytes(t *testing.T) {
	has := func(c byte) bool { return c%3 != 0 }
	for _, upper := range []bool{false, true} {
		set := NewSet(has, upper)
		for pair := range 1 << 16 {
			digits := string([]byte{byte(pair >> 8), byte(pair)})
			c, err := strconv.ParseUint(digits, 16, 8)
			want := len("a%01")
			if err == nil && has(byte(c)) && !(upper && strings.ContainsAny(digits, "abcdef")) {
				want = len("a%01%01")
			}
			if got := set.Skip("a%01%"+digits+"%0", 1); got != want {
				t.Fatalf("%q with upper %t: got %d, want %d", digits, upper, got, want)
			}
		}
		assert.Equal(t, 3, set.Skip("%01", 0))
		assert.Equal(t, 3, set.Skip("%01", 3))
	}
}
