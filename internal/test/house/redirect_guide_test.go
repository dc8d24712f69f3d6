package house_test

// The guide's section on redirects: its code, its file and its table.

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func withRedirects(file []byte, next http.Handler) (http.Handler, error) {
	var rules []redirect.Rule
	err := yaml.Unmarshal(file, &rules) // go.yaml.in/yaml/v3; encoding/json works too
	if err != nil {
		return nil, err
	}
	list, err := redirect.Compile(rules, nil)
	if err != nil {
		return nil, err // names every faulty rule, counting from 0
	}
	for _, warning := range list.Lint() {
		log.Print(warning)
	}
	serve := func(w http.ResponseWriter, r *http.Request) {
		u, _ := rewritehttp.URL(r) // the middleware below has checked it
		answer, err := list.Find(u)
		switch {
		case err != nil:
			http.Error(w, "invalid URL", http.StatusBadRequest)
		case answer.Status == 0:
			next.ServeHTTP(w, r)
		case answer.Location == "":
			http.Error(w, http.StatusText(answer.Status), answer.Status)
		default:
			w.Header().Set("Location", answer.Location) // http.Redirect would change the path
			w.WriteHeader(answer.Status)
		}
	}
	// Without a program, the middleware only cleans the URL.
	return rewritehttp.Middleware(nil, rewrite.AfterLocation, nil, http.HandlerFunc(serve)), nil
}

func withOtherLines(next http.Handler) http.Handler {
	moved := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewriteURL("/store?id={id}", "/products/{id}")}}, nil)
	served := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewritePath("^/app(/|$)", "/app.html")}}, nil)
	rewriting := rewritehttp.Middleware(served, rewrite.AfterLocation, nil, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		u, _ := rewritehttp.URL(r) // withRedirects has cleaned it
		result, err := moved.Apply(rewrite.AfterLocation, &u, nil)
		switch {
		case err != nil:
			http.Error(w, "invalid URL", http.StatusBadRequest)
		case result.Changed() != 0:
			w.Header().Set("Location", u.Location())
			w.WriteHeader(http.StatusMovedPermanently)
		default:
			rewriting.ServeHTTP(w, r)
		}
	})
}

func redirectSection(t *testing.T) string {
	_, section, _ := strings.Cut(read(t, guidePage), "\n## Redirect by rules\n")
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// redirectAnswer returns the status and any Location that a file of rules gives to a request.
func redirectAnswer(t *testing.T, file, target string) string {
	handler, err := withRedirects([]byte(file), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	require.NoError(t, err, file)
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
}

func TestGuideServesItsFileOfRedirects(t *testing.T) {
	file := codeBlock.FindStringSubmatch(redirectSection(t))[2]
	for target, want := range map[string]string{
		"http://de.old.example/a%3Fb?c=1": "301 https://de.new.example/a%3Fb?c=1",
		"http://de.old.example/healthz":   "200",
		"/docs":                           "301 /docs/",
		"/docs/":                          "200",
		"/terms/cache?a=1":                "302 /glossary?a=1#cache",
		"/terms/all.pdf":                  "200",
		"/forum/7":                        "410",
		"/terms/../admin":                 "400",
	} {
		assert.Equal(t, want, redirectAnswer(t, file, target), target)
	}
}

func TestGuideTranslatesRedirects(t *testing.T) {
	lastCells := regexp.MustCompile("(?m)\\| `([^`]+)` \\| `([^`]+)` \\| `([^`]+)` \\|$")
	rows := lastCells.FindAllStringSubmatch(redirectSection(t), -1)
	require.Len(t, rows, 10)
	for _, row := range rows {
		assert.Equal(t, row[3], redirectAnswer(t, "- "+row[1], row[2]), row[1])
	}
}

func TestGuideKeepsTheOrderOfLinesThatNeedCode(t *testing.T) {
	_, section, _ := strings.Cut(redirectSection(t), "### Lines that need your own code")
	const before, after = "- {host: old.example, path: '^/.*', to: 'https://new.example$0'}\n", "- {status: 410}\n"
	file := before + codeBlock.FindStringSubmatch(section)[2] + after
	site := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.URL) })
	handler, err := withRedirects([]byte(file), withOtherLines(site))
	require.NoError(t, err)
	for target, want := range map[string]string{
		"http://old.example/store?id=7": "301 https://new.example/store?id=7",
		"/store?id=7":                   "301 /products/7",
		"/store":                        "200 /store",
		"/app/settings?tab=2":           "200 /app.html?tab=2",
		"/apps":                         "410 Gone\n",
	} {
		w := get(handler, target)
		assert.Equal(t, want, fmt.Sprintf("%d %s%s", w.Code, w.Header().Get("Location"), w.Body), target)
	}
}
