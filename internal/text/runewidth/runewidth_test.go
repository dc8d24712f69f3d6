package runewidth

import "testing"

func TestOf(t *testing.T) {
	for want, text := range []string{"\u0301\u20DD", "aé\u02FFЖｱ", "日한Ａ😀⌚🫠"} {
		for _, r := range text {
			if got := Of(r); got != want {
				t.Errorf("Of(%U) = %d, want %d", r, got, want)
			}
		}
	}
}
