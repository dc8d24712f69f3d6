package regex

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
)

func TestContinues(t *testing.T) {
	for _, rest := range []string{"", ".*", ".*$", "(.*)", "(.*?)$", `(.*)\z`, "(?:.*)", "(?P<rest>.*)", "(?<rest>.*)$"} {
		assert.True(t, Continues(`(?i)^/(a|b)/\d+/c$`, `(?i)^/(a|b)/\d+`+rest), rest)
	}
	for later, earlier := range map[string]string{
		`/a/b|/c`: `/a`, `/a?`: `/a`, `/a{0}`: `/a`, `/a(?i)*`: `/a`, `/a\Q\E*`: `/a`, `\Q/a\E*`: `\Q/a`, `/a{2}`: `/a{2`,
		`/%c3`: `/%c`, `/\012`: `/\01`, `/\d`: `/\.*`, `/(a|b)`: `/(a|.*)`, `/a/b`: `/a$`, `/ab`: `/a.+`, `\Q/ab`: `\Q/a.*`,
	} {
		assert.False(t, Continues(later, earlier), "%s after %s", later, earlier)
	}
}

func TestWhatContinuesAnExpressionMatchesNoOtherPath(t *testing.T) {
	pieces := []string{
		"a", "c", "C", "/", "1", "%", "%c", "%c1", ".", "[ac]", "[", "]", "(", ")", "(a|1)", "|", "?", "*", "+", "{0}", "{", "}", "{1",
		"^", "$", `\b`, `\`, `\0`, `\14`, `\Q`, `\E`, "(?i)", ".*", "(.*)", ".*$", `\z`, "(?:.*)", "(?<a>.*)", "(?<a>",
	}
	r, paths := testseed.Rand(t, 1, 2), texts.UpTo("/", []string{"a", "c", "/", "1", "%C1", "{", "."}, 3)
	extend := func(text string, most int) string {
		for range r.IntN(most + 1) {
			text += pieces[r.IntN(len(pieces))]
		}
		return text
	}
	compile := func(text string) *regexp.Regexp {
		e, err := Parse(text)
		if err != nil {
			return nil
		}
		either, _ := e.ForPaths()
		return regexp.MustCompile(either.String())
	}
	found := 0
	for range 20_000 {
		common := extend("^/"[r.IntN(3):], 3)
		earlierText, laterText := extend(common, 1), extend(common, 3)
		earlier, later := compile(earlierText), compile(laterText)
		if earlier == nil || later == nil || !Continues(laterText, earlierText) {
			continue
		}
		found++
		for _, path := range paths {
			if later.MatchString(path) && !earlier.MatchString(path) {
				require.Failf(t, "a rule can be reached", "%s gets %s after %s", laterText, path, earlierText)
			}
		}
	}
	assert.Greater(t, found, 2000)
}
