package main

// Files of entries. The manual's gateway has its test in internal/test/livetest.

import (
	"bytes"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestCheckOfEntries(t *testing.T) {
	dir := t.TempDir()
	file, users := filepath.Join(dir, "entries.yaml"), filepath.Join(dir, "users")
	write(t, users, "ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=")
	const login = `[{upstream: "a:80", policies: [{access: {basic: {users: staff}}}]}]`
	for _, tt := range []struct {
		text, flags string
		status      int
		stderr      string // an expression
	}{
		{login, "-enforce -htpasswd staff=" + users, 0, `^$`},
		{login, "", 1, `error: policies\[0\]: guard-unenforced: entry 0 .*enforce it with -enforce`},
		{login, "-enforce", 1, `no users under the name "staff"`},
		{login, "-enforce -htpasswd staff=" + users + "x", 1, `^-htpasswd staff: open `},
		{login, "-enforce -htpasswd staff", 2, `write name=file`},
		{login, "-htpasswd staff=" + users, 2, `no effect without -enforce`},
		{`[{"upstream": "a:80", "retry": {}}]`, "", 0, `note: retry: one-address`},
		{"- path: /a\n- upstrem: a:80", "", 1, `^\S+: entry: line 2: upstrem: unknown field "upstrem": did you mean upstream\?\n$`},
		{"- upstream: a:80\n- basic", "", 1, `line 2: write an object`},
		{"- upstream: a:80\n---\n- upstream: b:80", "", 1, `second document`},
		{`[{upstream: "a:80", policies: [{access: {allow: [10.0.0.1]}, handled: true}]}]`, "", 1, `(?s)remove handled.*answers 500`},
		{`[{upstream: "a:443", scheme: https, server_ca_secret: ca}]`, "", 1, `put the CA in server_verify`},
		{"- path: /a", "", 1, `error: no-backend`},
		{"[]", "", 1, `there is no object`},
		{"", "", 1, `there is no object`},
		{"---\n", "", 1, `there is no object`},
	} {
		write(t, file, tt.text)
		cmd := program(append([]string{"-once", "-manifest", file}, strings.Fields(tt.flags)...)...)
		stderr, _ := cmd.CombinedOutput()
		assert.Equal(t, tt.status, cmd.ProcessState.ExitCode(), "%s with %q", tt.text, tt.flags)
		assert.Regexp(t, tt.stderr, string(stderr))
	}
}

func TestEntriesAreReadToTheEndOfTheFile(t *testing.T) {
	for _, file := range yamlfiles.OfList("{path: /, response: {status: 200}}", "{path: /admin, response: {status: 403}}") {
		l := newLoader()
		c, err := l.load("entries.yaml", []byte(file.Text))
		if file.Complaint != "" {
			assert.ErrorContains(t, err, file.Complaint, file.Name)
			continue
		}
		require.NoError(t, err, file.Name)
		w := httptest.NewRecorder()
		sitehttp.New(c.site, nil).ServeHTTP(w, httptest.NewRequest("GET", "/admin", nil))
		assert.Equal(t, 403, w.Code, file.Name)
	}
}

func TestFileAboveTheLimitIsNotParsed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "entries.yaml")
	write(t, file, "- upstream: a:80")
	require.NoError(t, os.Truncate(file, maxFileSize+1))
	stderr, err := program("-once", "-manifest", file).CombinedOutput()
	assert.Error(t, err)
	assert.Contains(t, string(stderr), "entries.yaml: the file is larger than 256 MiB: shorten it")
}

func TestAccessLogNamesTheEntry(t *testing.T) {
	s := &settings{loader: newLoader(), accessLog: true}
	c, err := s.loader.load("entries.yaml", []byte(`
- {response: {status: 204}}
- {host: h, path: /a, when: {scheme: http, query: [{name: key, value: secret}]}, response: {status: 204}}
- {path: /b, source: {kind: File, name: shop, rule: -1}, response: {status: 204}}`))
	require.NoError(t, err)
	for url, want := range map[string]string{"/": "entry / Prefix", "http://h/a?key=secret": "entry h/a Prefix (http, key)", "/b": "File shop"} {
		var out bytes.Buffer
		sitehttp.New(c.site, s.options(log.New(&out, "", 0), &out)).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", url, nil))
		assert.Contains(t, out.String(), `"route":"`+want+`"`)
	}
}

func TestEntriesOfTheGuideHaveNoFinding(t *testing.T) {
	users := filepath.Join(t.TempDir(), "users")
	write(t, users, "ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=")
	stderr, err := program("-once", "-manifest", "entries.yaml", "-enforce", "-htpasswd", "staff="+users).CombinedOutput()
	assert.NoError(t, err)
	assert.Empty(t, string(stderr))
}

func TestJoinedFilesMayEachHaveAByteOrderMark(t *testing.T) {
	c := mustLoad(t, new(loader), "\uFEFF- {upstream: 'x:1'}\n\uFEFF- {path: /a, upstream: 'y:1'}\n")
	if n := len(slices.Collect(c.site.Routes())); n != 2 {
		t.Errorf("there are %d routes, want 2", n)
	}
}
