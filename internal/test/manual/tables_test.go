package manual_test

// The reference tables of the manual are right, and complete.

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
)

const (
	actionsPage   = "docs/actions.md"
	mappingPage   = "docs/mapping-back.md"
	redirectsPage = "docs/redirects.md"
	entriesPage   = "docs/gateway/entries.md"
)

// manualRows returns the rows of the tables in a section of a page. A row has the
// code spans of each cell. Rows whose first cell has none, such as headings, are left out.
// Two spans that are joined by "with" count as one, of two lines.
func manualRows(t *testing.T, page, heading string) (rows [][][]string) {
	const together, bar = "<with>", "<bar>"
	marks := regexp.MustCompile(`\n(#+ )` + regexp.QuoteMeta(heading) + `\n`).FindStringSubmatch(repo.Read(t, page))
	require.NotNil(t, marks, heading)
	_, section, _ := strings.Cut(repo.Read(t, page), marks[0])
	section, _, _ = strings.Cut(section, "\n"+marks[1])
	section, _, _ = strings.Cut(section, "\n## ")
	for line := range strings.Lines(section) {
		if !strings.HasPrefix(line, "| `") {
			continue
		}
		var row [][]string
		for _, cell := range strings.Split(strings.ReplaceAll(line, `\|`, bar), "|")[1:] {
			var spans []string
			cell = strings.ReplaceAll(cell, bar, "|")
			cell = strings.ReplaceAll(cell, "` with `", together)
			for _, span := range codeSpan.FindAllString(cell, -1) {
				spans = append(spans, strings.ReplaceAll(strings.Trim(span, "`"), together, "\n"))
			}
			row = append(row, spans)
		}
		rows = append(rows, row)
	}
	return rows
}

func TestTheManualNamesTheReleaseThatCIComparesWith(t *testing.T) {
	commit := regexp.MustCompile(`(?m)^newest_release=([0-9a-f]{8})`).FindStringSubmatch(repo.Read(t, ".ci/run"))
	require.NotNil(t, commit)
	for _, page := range []string{"docs/reliability.md", "docs/upgrading.md", "docs/gateway/upgrading.md"} {
		assert.Contains(t, repo.Read(t, page), commit[1], page)
	}
}

func TestLimitsNameEveryCountedAction(t *testing.T) {
	row := regexp.MustCompile("(?m)^\\|.*`LowerPath`.*\\b64\\b.*").FindString(repo.Read(t, "docs/reliability.md"))
	everyop.Run(t, func(t *testing.T, a rewrite.Action) {
		_, err := everyop.Compile(slices.Repeat([]rewrite.Action{a}, 65)...)
		isCounted := err != nil && strings.Contains(err.Error(), "actions of this kind")
		assert.Equal(t, isCounted, strings.Contains(row, "`"+a.Op().String()+"`"), "opInfo and docs/reliability.md disagree on its limit")
	})
}

func TestExampleOfTheMatchBudget(t *testing.T) {
	apply := func(expr, beginning, unit string, length int) error {
		require.Contains(t, repo.Read(t, "docs/reliability.md"), "`"+expr+"`")
		program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewritePath(expr, "/$1")}}, nil)
		u := rewrite.URL{Path: beginning + strings.Repeat(unit, length-len(beginning))}
		_, err := program.Apply(rewrite.AfterLocation, &u, nil)
		return err
	}
	const plain, costly = `^/users/([0-9]+)/posts/([0-9]+)$`, `([a-z]{1,255})\.html$`
	assert.NoError(t, apply(plain, "/users/7/posts/", "1", 2<<20))
	assert.NoError(t, apply(plain, "/users/%37/posts/", "1", 128<<10), "an escape adds the work of decoding")
	assert.NoError(t, apply(costly, "/", "a", 1000))
	assert.ErrorIs(t, apply(costly, "/", "a", 2000), rewrite.ErrBudget)
}

func TestLimitsOnTheSizeOfExpressions(t *testing.T) {
	const repeat = "[a-z]{1,255}"
	require.Contains(t, repo.Read(t, "docs/reliability.md"), "`"+repeat+"`")
	for expr, fits := range map[string]bool{
		"[" + strings.Repeat("a", 4094) + "]": true, "[" + strings.Repeat("a", 4095) + "]": false,
		strings.Repeat("/("+repeat+")", 7): true, strings.Repeat("/"+repeat, 9): false,
	} {
		err := rewrite.Validate([]rewrite.Rule{{Action: rewrite.RewritePath(expr, "/")}}, nil)
		assert.Equal(t, fits, err == nil, "%s: %v", expr, err)
	}
}

func TestManualAnnotations(t *testing.T) {
	rows := manualRows(t, "docs/annotations.md", "The ten annotations")
	require.Len(t, rows, 10)
	parse := func(rows ...[][]string) (*annotation.Plan, error) {
		annotations := make(map[string]string)
		for i, row := range rows {
			annotations[annotation.DefaultPrefix+row[0][0]] = fmt.Sprintf(`[{"params": %s, "order": %d}]`, row[1][0], i)
		}
		return annotation.Parse(annotations, &annotation.Options{Rewrite: &rewrite.Options{AllowedHosts: []string{"a.example"}}})
	}
	for _, row := range rows {
		plan, err := parse(row)
		require.NoError(t, err)
		program, err := plan.Compile()
		require.NoError(t, err)
		u := rewrite.URL{Path: "/a.example/b", RawQuery: "x=1&y=2"}
		_, err = program.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, row[2][0], u.Host+string(u.AppendTarget(nil)))

		data, _ := bfe.Write([]ingress.Entry{{Pattern: route.Pattern{Path: "/a.example"}, Rules: plan.Rules}}, nil)
		assert.Contains(t, string(data), strconv.Quote(row[4][0]))

		var conflicts []string
		for _, other := range rows {
			if _, err := parse(row, other); err != nil {
				list, _ := errors.AsType[annotation.ErrorList](err)
				assert.Equal(t, annotation.CodeConflict, list[0].Code)
				conflicts = append(conflicts, other[0][0])
			}
		}
		assert.Equal(t, row[3], conflicts, row[0][0])
	}
}

// manualEntries returns an entry for each example in the manual's tables of keys, with that key first.
func manualEntries(t *testing.T) (entries []string) {
	for _, row := range manualRows(t, entriesPage, "The keys of an entry file") {
		for _, example := range row[0] {
			switch key, _, _ := strings.Cut(example, ":"); {
			case key == "upstream", key == "addresses", key == "backends", key == "response":
			case strings.HasPrefix(key, "server_"):
				example += "\nupstream: web:443\nscheme: https"
			case key == "redirect": // for all paths, it would match its own target
				example += "\npath: /old\naddresses: [a:80, b:80]"
			default:
				example += "\naddresses: [a:80, b:80]"
			}
			entries = append(entries, example)
		}
	}
	return entries
}

func TestManualEntryKeys(t *testing.T) {
	keys := make(map[string]bool)
	g := guard.New(&guard.Options{
		Users:     func(string) []byte { return []byte("ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=") },
		Transport: new(http.Transport),
	})
	for _, example := range manualEntries(t) {
		key, _, _ := strings.Cut(example, ":")
		keys[key] = true
		var e ingress.Entry
		if assert.NoError(t, yaml.Unmarshal([]byte(example), &e), example) {
			_, problems := site.New([]ingress.Entry{e}, &site.Options{Guard: g})
			if onlyAdds := len(e.RequestTemplates) > len(e.RequestHeaders); !onlyAdds {
				assert.Empty(t, problems, example)
			} else if assert.Len(t, problems, 1, example) {
				assert.Equal(t, ingress.CodeTemplateAdds, problems[0].Code)
			}
		}
	}

	err := json.Unmarshal([]byte(`{"unknown": 1}`), new(ingress.Entry))
	require.Error(t, err)
	_, valid, found := strings.Cut(err.Error(), "write one of ")
	require.True(t, found, err)
	assert.ElementsMatch(t, strings.Split(valid, ", "), slices.Collect(maps.Keys(keys)))
}

// withRegexp and withReaddress run a rule as the two handlers in regexp_test.go do.
func withRegexp(expr, template, target string) string {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	r.URL.Path = regexp.MustCompile(expr).ReplaceAllString(r.URL.Path, template)
	return r.URL.RequestURI()
}

func withReaddress(expr, template, target string) string {
	program, err := rewrite.Compile([]rewrite.Rule{{Action: rewrite.ReplacePathRegex(expr, template)}}, nil)
	if err != nil {
		return "error"
	}
	r := httptest.NewRequest(http.MethodGet, target, nil)
	if _, err := rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, r); err != nil {
		return "400"
	}
	return r.URL.RequestURI()
}

func TestManualComparesWithPackageRegexp(t *testing.T) {
	rows := manualRows(t, actionsPage, "Coming from package regexp or StripPrefix")
	require.NotEmpty(t, rows)
	rows = append(rows, [][][]string{ // the rarer ones, which the page leaves to the doc comments
		{{`/t-([a-z])`}, {"?t=$1"}, {"/t-a/x/t-b"}, {"%3Ft=a/x%3Ft=b"}, {"/x?t=a&t=b"}},
		{{`/a/([a-z])`}, {"/b?q=$1"}, {"/a/x1"}, {"/b%3Fq=x1"}, {"/b1?q=x"}},
		{{`^/(a)$`}, {"/b$10"}, {"/a"}, {"/b"}, {"/ba0"}},
		{{`^/a-(.*)`}, {"/b/$1/c"}, {"/a-..;"}, {"/b/..;/c"}, {"400"}},
		{{`^/([a-z]+){1,1000}$`}, {"/b/$1"}, {"/a"}, {"/b/a"}, {"error"}},
	}...)
	for _, row := range rows {
		expr, template, target := row[0][0], row[1][0], row[2][0]
		assert.Equal(t, row[3][0], withRegexp(expr, template, target), "%s with package regexp", expr)
		assert.Equal(t, row[4][0], withReaddress(expr, template, target), "%s with readdress", expr)
	}
}
