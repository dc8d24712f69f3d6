// The cases of testdata/inverse.json. The explicit mappings among them are also put to a real
// nginx, on loopback and with its files in a directory of the test.

package rewrite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite"
)

// An inverseFile has the ways back that are derived from rules, and the ways
// back by explicit mappings.
type inverseFile struct {
	Derived []derivedCases `json:"derived"`
	Mapped  []mappedCases  `json:"mapped"`
}

// A wayBack is a header's value of an upstream, and the client's form of it.
type wayBack struct {
	Name    string `json:"name"`
	Header  string `json:"header"`
	In      string `json:"in"`
	Want    string `json:"want"`
	Refused bool   `json:"refused"`
	// Nginx is what nginx makes of In with the same mappings, if that differs.
	Nginx string `json:"nginx"`
	Why   string `json:"why"`
}

type derivedCases struct {
	// Rules are at the zero hook, and URL is what the client asked for.
	Rules        []rewrite.Rule `json:"rules"`
	AllowAnyHost bool           `json:"allowAnyHost"`
	URL          string         `json:"url"`
	// Connection is the scheme of the upstream; empty: what the rules make of
	// the client's.
	Connection string    `json:"connection"`
	Aliases    []string  `json:"aliases"`
	Cases      []wayBack `json:"cases"`
}

type mappedCases struct {
	Mappings []rewrite.Mapping `json:"mappings"`
	Cases    []wayBack         `json:"cases"`
}

func readInverse(t *testing.T) inverseFile {
	t.Helper()
	var f inverseFile
	data, err := os.ReadFile("testdata/inverse.json")
	if err == nil {
		err = json.Unmarshal(data, &f)
	}
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// inverseMethods are the methods of an Inverse by the header that they are for.
var inverseMethods = map[string]func(rewrite.Inverse, string) (string, bool){
	"Location":   rewrite.Inverse.Location,
	"Refresh":    rewrite.Inverse.Refresh,
	"Set-Cookie": rewrite.Inverse.SetCookie,
	"Link":       rewrite.Inverse.Link,
}

func (w wayBack) check(t *testing.T, v rewrite.Inverse) {
	t.Helper()
	method := inverseMethods[w.Header]
	if method == nil {
		t.Fatalf("unknown header %q", w.Header)
	}
	got, changed := method(v, w.In)
	if got != w.Want || changed != (w.Refused || w.Want != w.In) {
		t.Errorf("%s of %q is %q, %t; want %q", w.Header, w.In, got, changed, w.Want)
	}
	if err := checkInverse(w.Header, w.In, got, changed); err != nil {
		t.Error(err)
	}
}

// inverse makes the inverse of what the rules make of the URL.
func (v derivedCases) inverse(t *testing.T) rewrite.Inverse {
	t.Helper()
	p, err := rewrite.Compile(v.Rules, &rewrite.Options{AllowAnyHost: v.AllowAnyHost})
	if err != nil {
		t.Fatal(err)
	}
	client, err := rewrite.Parse(v.URL)
	if err == nil {
		err = new(rewrite.Input).Clean(&client, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	upstream := client
	result, err := p.Apply(rewrite.AfterLocation, &upstream, nil)
	if err != nil {
		t.Fatal(err)
	}
	if v.Connection != "" {
		upstream.Scheme = v.Connection
	}
	return rewrite.NewInverse(client, upstream, result, v.Aliases...)
}

func TestInverseVectors(t *testing.T) {
	seen := map[string]bool{}
	for _, group := range readInverse(t).Derived {
		v := group.inverse(t)
		for _, c := range group.Cases {
			t.Run(c.Name, func(t *testing.T) { c.check(t, v) })
			if seen[c.Name] {
				t.Errorf("two cases are called %q", c.Name)
			}
			seen[c.Name] = true
		}
	}
}

func TestMappingVectors(t *testing.T) {
	seen := map[string]bool{}
	for _, group := range readInverse(t).Mapped {
		m, err := rewrite.CompileMappings(group.Mappings, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range group.Cases {
			t.Run(c.Name, func(t *testing.T) { c.check(t, rewrite.Inverse{}.With(m)) })
			if seen[c.Name] {
				t.Errorf("two cases are called %q", c.Name)
			}
			seen[c.Name] = true
		}
	}
}

// TestLiveNginxAgreesWithMappings holds the claims of the cases about nginx to nginx: what
// it makes of a header is what we make of it, or what the case says.
func TestLiveNginxAgreesWithMappings(t *testing.T) {
	nginx := live.Find(t, "nginx", "nginx-light")
	var cases []wayBack
	var locations strings.Builder
	groups := readInverse(t).Mapped
	for _, group := range groups {
		cases = append(cases, group.Cases...)
	}
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if i, err := strconv.Atoi(strings.Trim(r.URL.Path, "/")); err == nil && i < len(cases) {
			w.Header()[cases[i].Header] = []string{cases[i].In}
		}
		w.WriteHeader(http.StatusFound)
	}))
	defer backend.Close()
	n := 0
	for _, group := range groups {
		for range group.Cases {
			fmt.Fprintf(&locations, "location = /%d {\n proxy_pass %s;\n%s}\n", n, backend.URL, nginxDirectives(group.Mappings))
			n++
		}
	}
	get := serveNginx(t, nginx, locations.String())
	for i, c := range cases {
		if c.Refused {
			continue // no server sends it
		}
		t.Run(c.Name, func(t *testing.T) {
			header, err := get(i)
			if err != nil {
				t.Fatal(err)
			}
			want := c.Nginx
			if want == "" {
				want = c.Want
			}
			if got := header.Get(c.Header); got != want {
				t.Errorf("nginx makes %q of %q, not %q", got, c.In, want)
			}
		})
	}
}

// nginxDirectives returns the directives that mean the mappings.
func nginxDirectives(mappings []rewrite.Mapping) string {
	names := map[rewrite.MappingKind]string{
		rewrite.MapLocation:     "proxy_redirect",
		rewrite.MapCookiePath:   "proxy_cookie_path",
		rewrite.MapCookieDomain: "proxy_cookie_domain",
	}
	quoted := strings.NewReplacer(`\`, `\\`, `"`, `\"`)
	var b strings.Builder
	if mappings[0].Kind != rewrite.MapLocation {
		b.WriteString(" proxy_redirect off;\n")
	}
	for _, m := range mappings {
		fmt.Fprintf(&b, " %s \"%s\" \"%s\";\n", names[m.Kind], quoted.Replace(m.From), quoted.Replace(m.To))
	}
	return b.String()
}

// serveNginx starts nginx with locations and returns a function that asks for
// the headers of /i.
func serveNginx(t *testing.T, path, locations string) func(i int) (http.Header, error) {
	t.Helper()
	addr := live.ReserveAddr(t)
	dir := t.TempDir()
	config := "daemon off;\nmaster_process off;\npid " + dir + "/pid;\nerror_log stderr;\n" +
		"events { worker_connections 64; }\nhttp {\naccess_log off;\n"
	for _, temp := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += fmt.Sprintf("%s_temp_path %s/%s;\n", temp, dir, temp)
	}
	config += "server {\nlisten " + addr + ";\nabsolute_redirect off;\n" + locations + "}\n}\n"
	file := filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, path, "-p", dir, "-c", file, "-e", "stderr")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 5 * time.Second
	var stderr strings.Builder
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop := func() {
		cancel()
		cmd.Wait() // its status says only that it was interrupted
	}
	t.Cleanup(stop)
	client := &http.Client{Timeout: time.Minute, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	get := func(i int) (http.Header, error) {
		resp, err := client.Get(fmt.Sprintf("http://%s/%d", addr, i))
		if err != nil {
			return nil, err
		}
		resp.Body.Close()
		return resp.Header, nil
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if _, err := get(0); err == nil {
			return get
		} else if time.Now().After(deadline) {
			stop()
			t.Fatalf("nginx does not answer: %v\n%s", err, stderr.String())
		}
	}
}
