package regex_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Every expression of three tokens is compared with package regexp on all paths
// that are long enough for it.
func TestNeverMatchesIsExact(t *testing.T) {
	paths := []string{"/"}
	for i := range 1 + 6 + 36 {
		for _, unit := range []string{"/", "a", "61", "%aa", "%a61", "%20"} {
			paths = append(paths, paths[i]+unit)
		}
	}
	tokens := []string{"", "^", "$", "/", "a", "%", "61", ".", `\b`, `\B`, `\ `, `\ ?`, `(\ |a)`}
	for _, a := range tokens {
		for _, b := range tokens {
			for _, c := range tokens {
				text := a + b + c
				reason, _ := parse(t, text).NeverMatches()
				isDead := strings.HasPrefix(reason, "can never match, because")
				if missed, _ := parse(t, text).MissedEscapes(); missed != "" && !isDead {
					continue // Lint reports that instead
				}
				if matches := slices.ContainsFunc(paths, regexp.MustCompile(strings.ReplaceAll(text, `\ `, "(?:%20)")).MatchString); matches == isDead {
					t.Errorf("%s: matches a path: %v, but the reason is %q", text, matches, reason)
				}
			}
		}
	}
}

var respelling = regexp.MustCompile(`write (\S+) for '(.)'`)

func TestFollowingTheRemedyForAnEscapeMatchesWhatWasMeant(t *testing.T) {
	for _, c := range []struct{ text, hit, miss string }{
		{"^/a<b$", "/a%3Cb", "/ab"},
		{"^/a<+b$", "/a%3C%3Cb", "/a%3CCb"},
		{"^/c#+$", "/c%23%23", "/c%233"},
	} {
		e := parse(t, c.text)
		reason, _ := e.NeverMatches()
		advice := respelling.FindStringSubmatch(reason)
		require.NotNil(t, advice, "%s: %s", c.text, reason)
		mended := regexp.MustCompile(strings.ReplaceAll(c.text, advice[2], advice[1]))
		assert.Regexp(t, mended, c.hit)
		assert.NotRegexp(t, mended, c.miss)
	}
}

func TestNoEscapeIsAdvisedInsideAClass(t *testing.T) {
	for _, text := range []string{`^/\x3c+`, "^/a<b[^<]", "[{}]", "[#]"} {
		reason, _ := parse(t, text).NeverMatches()
		assert.NotRegexp(t, `write %|or %`, reason, text)
		_, example, found := strings.Cut(reason, "[äö] becomes ")
		require.True(t, found, "%s: %s", text, reason)
		mended := regexp.MustCompile("^/" + example + "$")
		assert.Equal(t, []bool{true, true, false}, []bool{mended.MatchString("/%C3%A4"), mended.MatchString("/%C3%B6"), mended.MatchString("/A")})
	}
}

func TestASeparateAccentIsNamed(t *testing.T) {
	for text, want := range map[string]bool{
		"/cafe\u0301": true, "(?i)/u\u0308ber": true, "/a b/e\u0301": true, "/\u0438\u0306": true, "/\u304B\u3099": true,
		"/caf\u00E9": false, "/cafe%CC%81": false, "/\u0E14\u0E35": false,
	} {
		e := parse(t, text)
		inPath, _ := e.NeverMatches()
		if strings.Contains(inPath, "accent") != want {
			t.Errorf("%+q: got %q", text, inPath)
		}
	}
}

func TestACurlyQuoteAroundAnExpressionIsNamed(t *testing.T) {
	for text, offset := range map[string]int{"‘^/old$’": 0, "“/old”": 0, "„^/old$“": 0, "(?i)^‘/old’$": 5, "^/old$’": 6, "‘^/café$’": 0} {
		reason, at := parse(t, text).NeverMatches()
		if !strings.Contains(reason, "the curly quote") || at != offset {
			t.Errorf("%s: got %q at %d", text, reason, at)
		}
	}
	for _, text := range []string{"/l’été", "/kids’", "^/café$"} {
		reason, _ := parse(t, text).NeverMatches()
		assert.Empty(t, reason, text)
	}
}
