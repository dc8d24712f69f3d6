package regex

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
)

func TestLiteralsAgreeWithPackageRegexp(t *testing.T) {
	tokens := strings.Fields(`^ $ / / a ab % %2 %2f [ab] [a-h] [^\s\S] é ( ( (?: ) ) (a) (b|) ((a)|b){2} | ? ?? {2} (?i)`)
	shortPaths := []string{"/"}
	for i := 0; len(shortPaths) < 400; i++ { // all with up to three of the pieces
		for piece := range strings.FieldsSeq("/ a b A h %2f %2A") {
			shortPaths = append(shortPaths, shortPaths[i]+piece)
		}
	}
	anEscape, validPath := regexp.MustCompile(`%..`), regexp.MustCompile(`^([^%]|%[[:xdigit:]]{2})*$`)
	spellings := map[string]string{} // as a Literal has each of shortPaths
	for _, path := range shortPaths {
		spellings[path] = anEscape.ReplaceAllStringFunc(path, strings.ToUpper)
	}
	random := testseed.Rand(t, 3, 4)
	found := 0
	for range 6000 {
		text := "^/"
		for range random.IntN(8) {
			text += tokens[random.IntN(len(tokens))]
		}
		e, fault := Parse(text + "$")
		if fault != nil {
			continue
		}
		e, _ = e.ForPaths()
		literals := e.Literals(16)
		if literals == nil {
			continue
		}
		found++
		re, listed := regexp.MustCompile(e.text), map[string]bool{}
		for _, l := range literals {
			require.False(t, listed[l.Path], "%s has %s twice", e, l.Path)
			listed[l.Path] = true
			if !validPath.MatchString(l.Path) {
				continue
			}
			want := append([]int{0, len(l.Path)}, l.Captures...)
			for _, path := range []string{l.Path, anEscape.ReplaceAllStringFunc(l.Path, strings.ToLower)} {
				require.Equal(t, want, re.FindStringSubmatchIndex(path), "%s on %s", e, path)
			}
		}
		for _, path := range shortPaths {
			if re.MatchString(path) {
				require.True(t, listed[spellings[path]], "%s lacks %s", e, path)
			}
		}
	}
	require.Greater(t, found, 600)
}

func TestAnEscapeIsOneLiteralInAnyCase(t *testing.T) {
	e, _ := Parse(`(?i)^/%c3%a9$`)
	e, _ = e.ForPaths()
	require.Equal(t, []Literal{{Path: "/%C3%A9", Captures: []int{}}}, e.Literals(16))
}

func TestWorkOfLiteralsIsLinear(t *testing.T) {
	c := cost.NewCounter(t)
	for name, piece := range map[string]string{"groups": "(x)", "escapes": "%2f", "folded text": "(?i:1)2"} {
		c.Linear(name, 300, func(n int) func() {
			e, _ := Parse("^/[a-p]" + strings.Repeat(piece, n) + "$")
			e, _ = e.ForPaths()
			return func() { require.Len(t, e.Literals(16), 16) }
		})
	}
}
