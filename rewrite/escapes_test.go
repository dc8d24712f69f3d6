package rewrite_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// markEscapes replaces the three characters of each escape by runes that tell where they came from.
func markEscapes(path string) []rune {
	marked := []rune(path)
	for i, c := range path {
		if c == '%' {
			marked[i], marked[i+1], marked[i+2] = firstMark+rune(3*i), firstMark+rune(3*i+1), firstMark+rune(3*i+2)
		}
	}
	return marked
}

const firstMark = 0x3000 // divisible by three

// separatesAnEscape is the slow reference. It expands a template with the marked path, and looks for a mark
// that lacks one of its neighbors.
func separatesAnEscape(re *regexp.Regexp, template, path string, all bool) bool {
	marked, end := markEscapes(path), 0
	var result []rune
	for _, m := range re.FindAllStringSubmatchIndex(path, map[bool]int{false: 1, true: -1}[all]) {
		if all {
			result, end = append(result, marked[end:m[0]]...), m[1]
		}
		for _, piece := range regexp.MustCompile(`\$\d|.`).FindAllString(template, -1) {
			if piece[0] != '$' {
				result = append(result, 'x')
			} else if group := int(piece[1] - '0'); m[2*group] >= 0 {
				result = append(result, marked[m[2*group]:m[2*group+1]]...)
			}
		}
	}
	if all {
		result = append(result, marked[end:]...)
	}
	for i, r := range result {
		start := i - int(r%3)
		if r >= firstMark && (start < 0 || start+3 > len(result) || !slices.Equal(result[start:start+3], []rune{r - r%3, r - r%3 + 1, r - r%3 + 2})) {
			return true
		}
	}
	return false
}

// The shortcut, the machine, a list of Last rules and a list of redirects refuse exactly the same requests.
func TestEscapesStayWhole(t *testing.T) {
	paths := texts.UpTo("/", []string{"a", "2", "%20", "%C3%A2"}, 3)
	var fillers []rewrite.Action
	for i := range 10 {
		fillers = append(fillers, rewrite.Last(rewrite.RewritePath(fmt.Sprintf(`^/z%d(\d+)`, i), "/")))
	}
	for _, expr := range []string{`^/(.*?)(\d+)$`, `^/(.*)(.)$`, `^/(..)(.*)`, `(\d)(\d?)`, `([^/]+)(/|$)`, `(a?)(0)`} {
		re := regexp.MustCompile(expr)
		for _, template := range []string{"/$2", "/$1", "/$1$2", "/$1-$2", "/$2$1", "/x$0", "/x", "/x?q=$2", "/x?q=$1$2"} {
			whole := rewrite.RewritePath(expr, template)
			programs := []*rewrite.Program{
				program(whole), program(whole, rewrite.ReplacePathRegex("^/never", "/")), program(append(fillers[:10:10], rewrite.Last(whole))...),
			}
			redirects, err := redirect.Compile([]redirect.Rule{{Path: expr, To: template}}, nil)
			require.NoError(t, err)
			inPath, _, hasQuery := strings.Cut(template[1:], "?")
			each := program(rewrite.ReplacePathRegex(expr, inPath))
			for _, path := range paths {
				var want error
				if separatesAnEscape(re, template, path, false) {
					want = rewrite.ErrPath
				}
				for _, p := range programs {
					_, _, err := judge(t, p, rewrite.AfterLocation, withPath(path))
					require.Equal(t, want, err, "%s to %s on %s:\n%v", expr, template, path, p)
				}
				_, err := redirects.Find(withPath(path))
				require.Equal(t, want, err, "the redirect %s to %s on %s", expr, template, path)
				if !hasQuery {
					_, _, err = judge(t, each, rewrite.AfterLocation, withPath(path))
					require.Equal(t, separatesAnEscape(re, inPath, path, true), err != nil, "each %s to %s on %s", expr, inPath, path)
				}
			}
		}
	}
}

func TestCapturesThatRejoinInTheQueryKeepTheirText(t *testing.T) {
	got := applied(t, program(rewrite.RewritePath(`^/(.*)(.)$`, "/find?q=$1$2")), withPath("/caf%C3%A9"))
	query, err := url.ParseQuery(got.RawQuery)
	require.NoError(t, err)
	assert.Equal(t, "café", query.Get("q"))
}

func TestAnExpressionThatNamesAPartOfAnEscapeMayTakeItApart(t *testing.T) {
	assert.Equal(t, "/code/20", applied(t, program(rewrite.RewritePath(`^/a%(2[0B])$`, "/code/$1")), withPath("/a%20")).Path)

	for _, whole := range []string{`[\w%]*?`, `(?:%2[Ff])?.*?`, `(?:%[0-9A-Fa-f]{2})?.*?`, `(?:%..)?.*?`} {
		_, _, err := judge(t, program(rewrite.RewritePath(`^/`+whole+`(\d+)$`, "/$1")), rewrite.AfterLocation, withPath("/a%2012"))
		assert.ErrorIs(t, err, rewrite.ErrPath, whole)
	}
}

func TestAnExpressionWithAnAccentBecomesAPrefix(t *testing.T) {
	p := program(rewrite.RewritePath(`^/café(/|$)(.*)`, "/coffee/$2"))
	assert.NotContains(t, p.String(), "regex")
	assert.Equal(t, "/coffee/a", applied(t, p, withPath("/caf%c3%a9/a")).Path)
}

func TestTheEscapesOfAnExpressionCountForItsSize(t *testing.T) {
	_, err := rewrite.Compile(rulesOf(rewrite.RewritePath(`^/[a-zä]{1,999}$`, "/")), nil)
	assert.ErrorContains(t, err, `"^/[a-zä]{1,999}$" compiles to`)
	assert.ErrorContains(t, err, "three for each byte that a path has as an escape")
}

func TestTheRemedyForARuleThatReplacesOddCharacters(t *testing.T) {
	assert.ErrorContains(t, program(rewrite.ReplacePathRegex(`[^\w/.-]+`, "-")).Lint(), "match whole escapes")
	for _, expr := range []string{`(?:%..|[^\w/.-])+`, " +"} {
		p := program(rewrite.ReplacePathRegex(expr, "-"))
		assert.Equal(t, "/a-b", applied(t, p, withPath("/a%20%20b")).Path)
		assert.Empty(t, p.Lint())
	}
}

func TestLintReportsWhatDoesNotMatchAsItsEscape(t *testing.T) {
	for expr, want := range map[string]string{
		`^/u/[a-zäöü%]+$`: "digit by digit", `^/[%ä]+$`: "digit by digit", `^/[\pL%]+`: "digit by digit", `^/(?:a|[^[:ascii:]])+`: "over 128",
		`\büber\b`: "no boundary of a word", "^/a\u200b/b$": "%E2%80%8B", "^/a/b\u00a0$": "%C2%A0",
	} {
		assert.ErrorContains(t, program(rewrite.RewritePath(expr, "/x")).Lint(), want, expr)
	}
	assert.Empty(t, program(rewrite.RewritePath(`^/[\wäöü%]+\b`, "/x")).Lint())
}
