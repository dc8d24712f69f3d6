package snippet

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestComplement(t *testing.T) {
	texts := []string{""}
	for i := 0; len(texts[i]) < 4; i++ {
		for _, c := range "abB-/." {
			texts = append(texts, texts[i]+string(c))
		}
	}
	for _, expr := range []string{"", "$", "ab", "a|Ba|b/", "(a|bb)(/|$)", "[-/a]b?$", "a/(.*)", "a(/.*)?", `\.a$|\.ab`} {
		for fold, flags := range map[bool]string{false: "", true: "(?i)"} {
			complement, ok := Complement(expr, fold)
			require.True(t, ok, expr)
			in, out := regexp.MustCompile(flags+"^(?:"+expr+")"), regexp.MustCompile(flags+"^"+complement)
			for _, text := range texts {
				require.NotEqual(t, in.MatchString(text), out.MatchString(text), "%s on %q", in, text)
			}
		}
	}
	for _, expr := range []string{"a*b", "a.", "[^a]", "a$b", "(?i)a", "[a-z][a-z]", "a|b+", "("} {
		_, ok := Complement(expr, false)
		assert.False(t, ok, expr)
	}
}
