// The cases of testdata/bfe.json and testdata/security.json: what Apply makes of them, that
// programs are immutable and swapped whole, and what net/http writes on the wire for the rewritten
// URLs.

package rewrite_test

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// A vectorFile is a file of cases.
type vectorFile struct {
	Vectors []vector `json:"vectors"`
}

// A vector is one case: rules, a request target, and what comes of it.
type vector struct {
	Name string `json:"name"`
	// Kind is what the case is about: path, query, host, match, redirect,
	// compile, limit (which has a second at most) or concurrency (whose code
	// is in concurrencyVectors).
	Kind string `json:"kind"`
	// Rules are in the JSON form of package rewrite, at the zero hook.
	Rules        json.RawMessage `json:"rules"`
	AllowedHosts []string        `json:"allowedHosts"`
	AllowAnyHost bool            `json:"allowAnyHost"`
	Input        vectorInput     `json:"input"`
	// In is a request target for the host example.com, in origin-form or
	// absolute-form; an adapter sets the path "*" without parsing it.
	In string `json:"in"`
	// Want is the URL after Clean and Apply, in the form of URL.String. If it
	// is absent, Error says where the case ends and with what: "Compile: " and
	// the parameter, "ParseTarget: ", "Clean: " or "Apply: " and the error, or
	// "JSON".
	Want  string `json:"want"`
	Error string `json:"error"`
	// Theirs is what the other system makes of In, if that differs.
	Theirs string `json:"theirs"`
	Why    string `json:"why"`
	Source string `json:"source"`
	// Replace says what stands for some words in In, Want and the arguments
	// of the actions: long texts, and bytes that JSON does not have.
	Replace map[string]filler `json:"replace"`
}

type vectorInput struct {
	DotSegments          string
	MergeSlashes, Strict bool
}

func (in vectorInput) input() *rewrite.Input {
	dots := map[string]rewrite.DotSegments{"Keep": rewrite.KeepDotSegments, "Resolve": rewrite.ResolveDotSegments}
	return &rewrite.Input{DotSegments: dots[in.DotSegments], MergeSlashes: in.MergeSlashes, Strict: in.Strict}
}

// A filler is a text, or bytes in hexadecimal, a number of times; or so many
// different characters in a row.
type filler struct {
	Text  string `json:"text"`
	Hex   string `json:"hex"`
	From  string `json:"from"`
	Times int    `json:"times"`
}

func (f filler) String() string {
	if f.From != "" {
		var b strings.Builder
		for i := range f.Times {
			b.WriteRune([]rune(f.From)[0] + rune(i))
		}
		return b.String()
	}
	raw, _ := hex.DecodeString(f.Hex)
	return strings.Repeat(f.Text+string(raw), max(f.Times, 1))
}

func (v *vector) fill(s string) string {
	for word, f := range v.Replace {
		s = strings.ReplaceAll(s, word, f.String())
	}
	return s
}

// rules decodes the rules and fills in their arguments.
func (v *vector) rules() ([]rewrite.Rule, error) {
	var rules []rewrite.Rule
	if err := json.Unmarshal(v.Rules, &rules); err != nil {
		return nil, err
	}
	for i := range rules {
		args := rules[i].Action.Args()
		for j := range args {
			args[j] = v.fill(args[j])
		}
		action, err := makeAction(rules[i].Action.Op(), args...)
		if err != nil {
			return nil, err
		}
		rules[i].Action = action
	}
	return rules, nil
}

func (v *vector) compile() (*rewrite.Program, error) {
	rules, err := v.rules()
	if err != nil {
		return nil, err
	}
	return rewrite.Compile(rules, &rewrite.Options{AllowedHosts: v.AllowedHosts, AllowAnyHost: v.AllowAnyHost})
}

// clean returns the URL of the case as a listener cleans it, or where that
// ends.
func (v *vector) clean() (u rewrite.URL, end string) {
	u = rewrite.URL{Scheme: "http", Host: "example.com", Path: "*"}
	if v.In != "*" {
		var err error
		if u, err = rewrite.ParseTarget("http", "example.com", v.fill(v.In)); err != nil {
			return u, "ParseTarget: " + errorNames[err]
		}
	}
	if err := v.Input.input().Clean(&u, nil); err != nil {
		return u, "Clean: " + errorNames[err]
	}
	return u, ""
}

// run returns what comes of the case: a URL, or where it ends.
func (v *vector) run(t *testing.T) (u rewrite.URL, end string) {
	p, err := v.compile()
	var faults rewrite.RuleErrors
	switch {
	case errors.As(err, &faults) && len(faults) == 1:
		return u, "Compile: " + faults[0].Param
	case faults != nil:
		t.Fatalf("more than one fault: %v", faults)
	case err != nil:
		return u, "JSON"
	}
	u, end = v.clean()
	if end != "" {
		return u, end
	}
	out, _, err := judge(t, p, rewrite.AfterLocation, u)
	if err != nil {
		return out, "Apply: " + errorNames[err]
	}
	return out, ""
}

// spelled returns a URL as Want spells it.
func spelled(u rewrite.URL) string {
	if u.Path == "*" {
		return string(u.AppendTarget(nil))
	}
	return u.String()
}

func TestVectors(t *testing.T) {
	for _, file := range []string{"bfe", "security"} {
		t.Run(file, func(t *testing.T) {
			for _, v := range readVectors(t, file).Vectors {
				t.Run(v.Name, func(t *testing.T) {
					if v.Kind == "concurrency" {
						concurrencyVectors[v.Name](t)
						return
					}
					u, end := v.run(t)
					switch got := spelled(u); {
					case end != v.Error:
						t.Errorf("ends with %q, want %q", end, v.Error)
					case end == "" && got != v.fill(v.Want):
						t.Errorf("\ngot  %.200q\nwant %.200q", got, v.fill(v.Want))
					}
				})
			}
		})
	}
}

// Every vector has a name of its own in its file, one expected value and a
// reason.
func TestVectorsAreWellFormed(t *testing.T) {
	for _, file := range []string{"bfe", "security"} {
		f := readVectors(t, file)
		seen := map[string]bool{}
		for _, v := range f.Vectors {
			if seen[v.Name] {
				t.Errorf("%s: twice", v.Name)
			}
			seen[v.Name] = true
			if concurrencyVectors[v.Name] == nil && (v.Want == "") == (v.Error == "") {
				t.Errorf("%s: want %q, error %q", v.Name, v.Want, v.Error)
			}
			if v.Why == "" && v.Source == "" || v.Theirs != "" && v.Why == "" {
				t.Errorf("%s: no reason given", v.Name)
			}
		}
	}
}

func readVectors(t *testing.T, name string) vectorFile {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("testdata", name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	d := json.NewDecoder(strings.NewReader(string(raw)))
	d.DisallowUnknownFields()
	var f vectorFile
	if err := d.Decode(&f); err != nil {
		t.Fatalf("%s.json: %v", name, err)
	}
	return f
}

// concurrencyVectors are the cases of testdata/security.json that no single
// request shows.
var concurrencyVectors = map[string]func(*testing.T){
	"hotswap-race":      testHotSwap,
	"program-immutable": testImmutable,
}

// Readers apply whichever program is current while a writer swaps it: every
// request sees one program, whole.
func testHotSwap(t *testing.T) {
	const readers, swaps = 8, 10_000
	generation := func(n int) *rewrite.Program {
		name := fmt.Sprintf("g%d", n)
		return rewrite.MustCompile([]rewrite.Rule{
			{Action: rewrite.SetHost(name)},
			{Action: rewrite.ReplacePathPrefix("/a", "/"+name)},
			{Action: rewrite.SetQuery("g", name)},
		}, nil)
	}
	var programs [7]*rewrite.Program
	for i := range programs {
		programs[i] = generation(i)
	}
	var current atomic.Pointer[rewrite.Program]
	current.Store(programs[0])
	var done atomic.Bool
	var wg sync.WaitGroup
	for range readers {
		wg.Go(func() {
			var s rewrite.Scratch
			for !done.Load() {
				u := rewrite.URL{Host: "x", Path: "/a/b", RawQuery: "q=1"}
				if _, err := current.Load().Apply(rewrite.AfterLocation, &u, &s); err != nil {
					t.Error(err)
					return
				}
				if u.Path != "/"+u.Host+"/b" || u.RawQuery != "q=1&g="+u.Host {
					t.Errorf("of two programs: %#v", u)
					return
				}
			}
		})
	}
	for i := range swaps {
		current.Store(programs[i%len(programs)])
	}
	done.Store(true)
	wg.Wait()
}

// What the caller does to its slices after Compile does not reach a program,
// and Explain hands out copies.
func testImmutable(t *testing.T) {
	prefixes, hosts := []string{"/a", "/b"}, []string{"x.com"}
	rules := []rewrite.Rule{{Action: rewrite.HostFromPathPrefix()}, {Action: rewrite.TrimPathPrefix(prefixes...)}}
	p := rewrite.MustCompile(rules, &rewrite.Options{AllowedHosts: hosts})
	in := rewrite.URL{Host: "h", Path: "/x.com/a/c"}
	want := rewrite.URL{Host: "x.com", Path: "/c"}

	prefixes[0], hosts[0] = "/z", "z.com"
	rules[0], rules[1] = rules[1], rules[0]
	steps, _, err := p.Explain(rewrite.AfterLocation, in)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range steps {
		for i := range step.Action.Args() {
			step.Action.Args()[i] = "/z"
		}
	}
	clear(steps)

	if got, _, err := judge(t, p, rewrite.AfterLocation, in); got != want || err != nil {
		t.Errorf("got %#v, %v", got, err)
	}
	if dump := p.String(); strings.Contains(dump, "z") || !slices.Equal(prefixes, []string{"/z", "/b"}) {
		t.Errorf("the caller's slices are the program's: %s", dump)
	}
}

// Every vector that comes to a URL is sent through a real net/http Transport
// to a listener that reads the raw bytes: they must be those of the URL.
func TestWire(t *testing.T) {
	for _, file := range []string{"bfe", "security"} {
		t.Run(file, func(t *testing.T) {
			w := newWire(t)
			sent := 0
			for _, v := range readVectors(t, file).Vectors {
				if v.Want == "" || v.In == "*" { // refused, or has no path to send
					continue
				}
				sent++
				t.Run(v.Name, func(t *testing.T) {
					u, end := v.run(t)
					if end != "" {
						t.Fatalf("ends with %q", end)
					}
					line, host := w.send(t, u)
					if want := "GET " + string(u.AppendTarget(nil)) + " HTTP/1.1"; line != want {
						t.Errorf("request line\ngot  %.200q\nwant %.200q", line, want)
					}
					if want := "Host: " + u.Host; host != want {
						t.Errorf("got %q, want %q", host, want)
					}
					if _, target, found := strings.Cut(v.fill(v.Want), "://"); !found || u.Host+string(u.AppendTarget(nil)) != target {
						t.Errorf("%.200q was sent, want %.200q", u, v.fill(v.Want))
					}
				})
			}
			if sent < 50 {
				t.Errorf("only %d vectors were sent", sent)
			}
		})
	}
}

// The asterisk form needs its method, and goes out as it is.
func TestWireAsterisk(t *testing.T) {
	p := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetHost("y.org")}, {Action: rewrite.SetPath("/x")}}, nil)
	u := rewrite.URL{Scheme: "http", Host: "x.com", Path: "*"}
	if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil {
		t.Fatal(err)
	}
	w := newWire(t)
	request := w.request(t, u)
	request.Method = http.MethodOptions
	if line, host := w.roundTrip(t, request); line != "OPTIONS * HTTP/1.1" || host != "Host: y.org" {
		t.Errorf("got %q, %q", line, host)
	}
}

// wire is a Transport and the listener at its other end.
type wire struct {
	addr      string
	transport *http.Transport
	heads     chan [2]string // request line and Host line of each request
}

func newWire(t *testing.T) *wire {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &wire{addr: l.Addr().String(), heads: make(chan [2]string, 1), transport: &http.Transport{DisableKeepAlives: true}}
	t.Cleanup(func() {
		l.Close()
		w.transport.CloseIdleConnections()
	})
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			w.heads <- answer(conn)
		}
	}()
	return w
}

// answer reads the head of one request, byte for byte, and answers it.
func answer(conn net.Conn) (head [2]string) {
	defer conn.Close()
	r := bufio.NewReader(conn)
	head[0] = readLine(r)
	for line := readLine(r); line != ""; line = readLine(r) {
		if strings.HasPrefix(strings.ToLower(line), "host:") {
			head[1] += line
		}
	}
	io.WriteString(conn, "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
	return head
}

func readLine(r *bufio.Reader) string {
	line, _ := r.ReadString('\n')
	return strings.TrimSuffix(line, "\r\n")
}

func (w *wire) send(t *testing.T, u rewrite.URL) (line, host string) {
	t.Helper()
	return w.roundTrip(t, w.request(t, u))
}

// request makes the request that a proxy sends upstream for u.
func (w *wire) request(t *testing.T, u rewrite.URL) *http.Request {
	t.Helper()
	path, err := url.PathUnescape(u.Path)
	if err != nil {
		t.Fatal(err)
	}
	return &http.Request{
		Method: http.MethodGet,
		Host:   u.Host,
		Header: http.Header{},
		URL: &url.URL{
			Scheme: "http", Host: w.addr,
			Path: path, RawPath: u.Path,
			RawQuery: u.RawQuery, ForceQuery: u.ForceQuery,
		},
	}
}

func (w *wire) roundTrip(t *testing.T, request *http.Request) (line, host string) {
	t.Helper()
	response, err := w.transport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	head := <-w.heads
	return head[0], head[1]
}
