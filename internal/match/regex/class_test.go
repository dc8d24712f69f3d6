package regex

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// checkScanner compares what the scanner and ParseTree make of any text with package syntax.
func checkScanner(t *testing.T, text string) {
	if len(text) > 200 { // package syntax could take long for wide ranges
		return
	}
	require.GreaterOrEqual(t, parseCost(text, false), 0)
	want, wantErr := syntax.Parse(text, syntax.Perl)
	got, err := ParseTree(text)
	require.Equal(t, wantErr, err, text)
	if err != nil {
		return
	}
	require.True(t, isSameTree(want, got), "%s is %v, want %v", text, got, want)

	// A group around a whole class changes nothing, and each repeat has something to repeat.
	var grouped strings.Builder
	depth := 0
	for _, token := range tokens(text) {
		switch {
		case token == "(":
			depth++
		case token == ")":
			depth--
		case token[0] == '[':
			token = "(?:" + token + ")"
		case token[0] == '{':
			_, err := syntax.Parse(token, syntax.Perl)
			require.Equal(t, isQuantifier(token), err != nil, "%s in %s", token, text)
		}
		require.GreaterOrEqual(t, depth, 0, text)
		grouped.WriteString(token)
	}
	require.Zero(t, depth, text)
	got, err = ParseTree(grouped.String())
	require.NoError(t, err, text)
	require.True(t, isSameTree(want, got), "%s is %v, want %v", text, got, want)

	e, _ := Parse(text)
	escaped, err := e.Escaped()
	if !strings.Contains(text, "[:") { // which package syntax takes for a name if the escapes put ":]" anywhere behind it
		require.NoError(t, err, text)
	}
	require.Equal(t, e.Groups(), escaped.Groups(), text)
}

// isSameTree compares classes by their ranges alone. These are folded already, and may be those of a dot.
func isSameTree(a, b *syntax.Regexp) bool {
	simplifyClass := func(re *syntax.Regexp) bool {
		if re.Op == syntax.OpAnyChar || re.Op == syntax.OpAnyCharNotNL {
			re.Op, re.Rune = syntax.OpCharClass, atom{text: re.String()}.class()
		}
		if re.Op == syntax.OpCharClass {
			re.Flags = 0
		}
		return false
	}
	find(a, simplifyClass)
	find(b, simplifyClass)
	return a.Equal(b)
}

var oddClasses = []string{
	`/[A-[:a:][])]x`, `[^]a[:digit:]\]]`, `[\x41-[:a:][])]`, `[\d-[:alpha:])]`, `[a-c-[:alpha:])]`, `[\pL-[:alpha:](]`, `[]-a]`, `[a-]`,
	`a{01}`, `a{1,2,3}`, `a{1,}`, `(?i)[B-\x{1e942}]`, `(?i)[^a^-\x{212A}-\w]`, `(?i)[\s\SĀ-῿]`, `(?i)[Ā-῿`, `(?i:[Ā-῿]`, `(?i)[[:-῿]:]`,
}

func FuzzScanner(f *testing.F) {
	for _, seed := range oddClasses {
		f.Add(seed)
	}
	f.Fuzz(checkScanner)
}

func TestTheScannerAgreesWithPackageSyntax(t *testing.T) {
	members := strings.Fields(`[ ] ^ - - : :] [: [:a:] [:alpha:] [:^word:] A k z ( ) \ \] \d \W \pN \p{Greek} \x41 \x{17f} \101 é ſ -ſ -῿ -\x{212B} ӿ- Ⰰ-ⱟ`)
	others := strings.Fields(`(?i) (?i: (?-i) ( ) | * {2} {02} {,2} \Q \E a ]`)
	r := testseed.Rand(t, 3, 4)
	for range 20_000 {
		text := []string{"", "(?i)"}[r.IntN(2)]
		for range 1 + r.IntN(3) {
			if r.IntN(3) == 0 {
				text += others[r.IntN(len(others))]
				continue
			}
			text += "["
			for range 1 + r.IntN(5) {
				text += members[r.IntN(len(members))]
			}
			text += "]"
		}
		checkScanner(t, text)
	}
}

func TestWideRangesAreFoldedAsPackageSyntaxDoes(t *testing.T) {
	r, cased := testseed.Rand(t, 5, 6), otherCases()
	for range 100 {
		a, b := cased[r.IntN(len(cased))].of, cased[r.IntN(len(cased))].of
		checkScanner(t, "(?i)["+string(appendRange(nil, min(a, b), max(a, b)))+"]")
	}
	checkScanner(t, `(?i)[\x{1e922}-\x{10FFFF}]`) // the last characters that have another case
	re := regexp.MustCompile(Prefolded(`(?i)^[\x{2000}-\x{3000}]$`))
	assert.True(t, re.MatchString("k"), "which is another case of the Kelvin sign")
	assert.False(t, re.MatchString("j"))
}
