package textfile

import "testing"

func TestDecode(t *testing.T) {
	for data, want := range map[string]string{
		"":                         "",
		"é\uFFFD":                  "é\uFFFD",
		"\uFEFFé":                  "é",
		"\xFF\xFEa\x00\xE9\x00":    "aé",
		"\xFE\xFF\x00a\x00\xE9":    "aé",
		"\xFF\xFE\x3D\xD8\x00\xDE": "😀",
		"caf\xE9":                  "caf\xE9",
		"\xFF\xFEa\x00b":           "a\xFF",
		"\xFF\xFEa\x00\x3D\xD8":    "a\xFF",
	} {
		if got := Decode([]byte(data)); got != want {
			t.Errorf("Decode(%q) = %q, want %q", data, got, want)
		}
	}
}
