// Package guardtest spells a path in the ways that get past plain routes. It is for tests.
package guardtest

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Spell returns a request target that some server may read as path, which is plain ASCII. It has one to
// three changes. Some of them are detours through the folders, such as "static", and back.
func Spell(random *rand.Rand, path string, folders ...string) string {
	s := speller{random, append([]string{"x"}, folders...)}
	segments := strings.Split(path[1:], "/")
	for i := range segments {
		segments[i] = "/" + segments[i]
	}
	for range 1 + random.IntN(3) {
		i := random.IntN(len(segments))
		segments[i] = s.change(segments[i])
	}
	target := strings.Join(segments, "")
	if target[0] != '/' { // or net/http would refuse it
		target = "/" + target
	}
	return target
}

type speller struct {
	random  *rand.Rand
	folders []string
}

func (s speller) oneOf(texts ...string) string { return texts[s.random.IntN(len(texts))] }

// change respells a segment together with the slash before it.
func (s speller) change(segment string) string {
	at := s.random.IntN(len(segment))
	before, c, after := segment[:at], segment[at:at+1], segment[at+1:]
	switch s.random.IntN(8) {
	case 0:
		return before + s.otherCase(c) + after
	case 1:
		return before + fmt.Sprintf(s.oneOf("%%%02X", "%%%02x", "%%25%02X"), c) + after
	case 2:
		return before + c + s.oneOf("%09", "%0A", "%00", "%20", ";", "|") + after
	case 3:
		return strings.Replace(segment, "/", s.slash(), 1)
	case 4:
		return segment + s.oneOf(";", ";x", ";x%2Fy", "%3Bx", ".", "%2e", "%20", ".json", "%00", "%09", "%3F", "%23", "#", "%C2%A0")
	case 5:
		return "/" + s.oneOf("", ".", "%2e", "%252e", ";", ";x", ".;x", "%3B", "%20", "/x", `\x`) + s.slash() + segment[1:]
	case 6:
		return strings.Replace(segment, "/", "/%20", 1)
	}
	return "/" + s.oneOf(s.folders...) + s.slash() + s.parent() + s.slash() + segment[1:]
}

func (s speller) otherCase(c string) string {
	switch c {
	case "k":
		return s.oneOf("K", "%E2%84%AA") // the Kelvin sign
	case "s":
		return s.oneOf("S", "%C5%BF") // the long s
	case "i":
		return s.oneOf("I", "%C4%B0", "%C4%B1") // those of Turkish
	}
	return strings.ToUpper(c)
}

func (s speller) slash() string {
	return s.oneOf("/", "/", "/", "/", "//", "%2F", "%2f", "%252F", `\`, "%5C", "%255c")
}

func (s speller) parent() string {
	return s.oneOf("..", "..", "%2e%2e", ".%2E", "%252e%252e", "..;", "..;x", "..%3B", "..%20", ".%09.", "..%00", ";/..", "./..")
}
