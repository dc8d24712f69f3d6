package house_test

// The guide's section on redirects: its code, its file and its table.

import (
	"fmt"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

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

func withStoreLine(next http.Handler) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewriteURL("/store?id={id}", "/products/{id}")},
		{Action: rewrite.RewriteURL("/store/{$}?id={id}", "/products/{id}")}, // with a final slash
	}, nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		u, _ := rewritehttp.URL(r) // the withRedirects in front of it has cleaned the URL
		result, err := program.Apply(rewrite.AfterLocation, &u, nil)
		switch {
		case err != nil:
			http.Error(w, "invalid URL", http.StatusBadRequest)
		case result.Changed() == 0:
			next.ServeHTTP(w, r)
		default:
			w.Header().Set("Location", u.Location())
			w.WriteHeader(http.StatusMovedPermanently)
		}
	})
}

func singlePage(files fs.FS) http.Handler {
	server := http.FileServerFS(files)
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetPath("/")}}, nil)
	fallback := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, server)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.Trim(r.URL.Path, "/")
		info, err := fs.Stat(files, name)
		if err == nil && info.IsDir() {
			// The file server would list a folder that has no page of its own.
			_, err = fs.Stat(files, name+"/index.html")
		}
		if err != nil {
			fallback.ServeHTTP(w, r)
			return
		}
		server.ServeHTTP(w, r)
	})
}

func wholeSite(above, below []byte, files fs.FS) (http.Handler, error) {
	rest, err := withRedirects(below, singlePage(files))
	if err != nil {
		return nil, err
	}
	return withRedirects(above, withStoreLine(rest))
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
	const above = "- {host: old.example, path: '^/.*', to: 'https://new.example$0'}"
	const below = "- {path: '^/store/?$', to: /products}"
	files := fstest.MapFS{
		"index.html":      {Data: []byte("page")},
		"assets/a.js":     {Data: []byte("script")},
		"help/index.html": {Data: []byte("help")},
	}
	handler, err := wholeSite([]byte(above), []byte(below), files)
	require.NoError(t, err)
	for target, want := range map[string]string{
		"http://old.example/store?id=7": "301 https://new.example/store?id=7",
		"/store?id=7":                   "301 /products/7",
		"/store/?id=7":                  "301 /products/7",
		"/store":                        "301 /products",
		"/":                             "200 page",
		"/settings/mail?tab=2":          "200 page",
		"/assets/a.js":                  "200 script",
		"/assets":                       "200 page",
		"/assets/":                      "200 page",
		"/assets/index.html":            "200 page",
		"/help/":                        "200 help",
	} {
		w := get(handler, target)
		assert.Equal(t, want, fmt.Sprintf("%d %s%s", w.Code, w.Header().Get("Location"), w.Body), target)
	}
}
