package rewrite_test

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// LowerPath works in pieces, so an escape has to be tried at every offset.
func TestLowerPathOfALongPath(t *testing.T) {
	p := program(rewrite.LowerPath())
	for n := range 200 {
		got := applied(t, p, withPath("/"+strings.Repeat("A", n)+"%5A%C3%A9%4aB")).Path
		if want := "/" + strings.Repeat("a", n) + "%7A%C3%A9%6ab"; got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
	wantAllocs(t, "nil Scratch", 1, runNil(actions(rewrite.LowerPath()), withPath("/"+strings.Repeat("aB", 40_000))))
}
