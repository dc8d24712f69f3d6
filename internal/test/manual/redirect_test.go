package manual_test

// The page on redirects: its code, its file and its tables.

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

func withRedirects(file []byte, next http.Handler) (http.Handler, error) {
	var rules []redirect.Rule
	err := rewriteyaml.Unmarshal(file, &rules)
	if err != nil && !errors.Is(err, io.EOF) { // an empty file has no redirects
		return nil, err
	}
	list, err := redirect.Compile(rules, nil)
	if err != nil {
		return nil, rewriteyaml.Locate(err, "redirects.yaml", file, "") // names the line of each faulty rule
	}
	warnings := rewriteyaml.Locate(list.Lint(), "redirects.yaml", file, "")
	if warnings != nil {
		log.Print(warnings)
	}
	return redirecthttp.Handler(list, nil, next), nil
}

// redirectAnswer returns the status and any Location that a file of rules gives to a request.
// header is empty, or a line such as "Accept: text/html".
func redirectAnswer(t *testing.T, file, target, header string) string {
	handler, err := withRedirects([]byte(file), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	require.NoError(t, err, file)
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	if name, value, found := strings.Cut(header, ": "); found {
		r.Header.Set(name, value)
	}
	handler.ServeHTTP(w, r)
	return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
}

func TestManualServesItsFileOfRedirects(t *testing.T) {
	file := codeBlock.FindStringSubmatch(repo.Read(t, redirectsPage))[2]
	for target, want := range map[string]string{
		"http://de.old.example/a?b=1":      "301 https://de.new.example/a?b=1",
		"/old":                             "301 /new",
		"https://de.old.example/a%3Fb?c=1": "301 https://de.new.example/a%3Fb?c=1",
		"/?a=1&p=7":                        "301 /posts/7",
		"/":                                "302 /de/",
		"http://de.old.example/healthz":    "200",
		"/docs":                            "301 /docs/",
		"/docs/":                           "200",
		"/terms/cache?a=1":                 "302 /glossary?a=1#cache",
		"/terms/all.pdf":                   "200",
		"/forum/7":                         "410",
		"/terms/../admin":                  "400",
	} {
		if target[0] == '/' {
			target = "https://shop.example" + target
		}
		assert.Equal(t, want, redirectAnswer(t, file, target, "Accept-Language: de"), target)
	}
}

func TestManualTranslatesRedirects(t *testing.T) {
	const page = "docs/translating-redirects.md"
	lastCells := regexp.MustCompile("(?m)\\| `([^`]+)` \\| `([^`]+)`(?: with `([^`]+)`)? \\| `([^`]+)` \\|$")
	rows := lastCells.FindAllStringSubmatch(repo.Read(t, page), -1)
	require.Len(t, rows, strings.Count(repo.Read(t, page), "` |\n"), "rows that end in an answer")
	require.NotEmpty(t, rows)
	for _, row := range rows {
		rule := strings.ReplaceAll(row[1], `\|`, "|") // a table needs that escape
		assert.Equal(t, row[4], redirectAnswer(t, "- "+rule, row[2], row[3]), rule)

		var parsed redirect.Rule
		require.NoError(t, yaml.Unmarshal([]byte(rule), &parsed))
		list, err := redirect.Compile([]redirect.Rule{parsed}, nil)
		require.NoError(t, err)
		assert.Empty(t, list.Lint(), rule)
	}
}

func TestARuleCannotPutAURLIntoOneParameter(t *testing.T) {
	const rule = `- {path: '^/a$', query: ['(?P<q>.+)'], to: '/login?next=$0%3F${q}', dropQuery: true}`
	assert.Equal(t, "301 /login?next=%2Fa%3Fb=1&c=2", redirectAnswer(t, rule, "/a?b=1&c=2", ""))
}
