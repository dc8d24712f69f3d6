// Package golden runs tables of requests and what is to become of them.
package golden

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/single"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// A Table is a file.
type Table struct {
	// Manifests are files and folders, relative to the table.
	Manifests  []string          `yaml:"manifests"`
	Rules      string            `yaml:"rules"` // a rule file, in place of Manifests
	Mode       string            `yaml:"mode"`  // strict or compat; empty: strict
	Classes    map[string]string `yaml:"classes"`
	Hosts      []string          `yaml:"allowHosts"`
	Handled    []string          `yaml:"handled"`
	Enforce    string            `yaml:"enforce"` // see Enforces
	DropIn     string            `yaml:"dropIn"`  // see IsDropIn
	ConfigMaps map[string]string `yaml:"configMaps"`
	Cases      []Case            `yaml:"cases"`

	doc       *single.Document
	casePaths []string // the path of each case in doc, which may have blank items between them
}

// A Case is one request and what is expected of it: at least one of the fields
// from URL on.
type Case struct {
	Name       string            `yaml:"name"`
	Request    string            `yaml:"request"` // a URL, or METHOD URL
	Headers    map[string]string `yaml:"headers"`
	ListenPort int               `yaml:"listenPort"`
	Key        string            `yaml:"key"`

	URL      string             `yaml:"url"`      // that a backend is sent: its scheme, the Host field, path and query
	Backend  string             `yaml:"backend"`  // that gets it: [namespace/]service[:port]
	Backends map[string]float64 `yaml:"backends"` // that share it, in percent
	Redirect string             `yaml:"redirect"` // STATUS LOCATION
	Status   int                `yaml:"status"`   // of the proxy's own answer
	Error    string             `yaml:"error"`    // a part of its reason
}

// Parse reads a table. The error joins what is wrong with it, with positions.
func Parse(name string, data []byte) (*Table, error) {
	doc, err := single.Parse(name, data)
	if err != nil {
		return nil, err
	}
	t := &Table{doc: doc}
	if err := doc.Decode(t); err != nil {
		return nil, err
	}
	var faults []error
	fault := func(path, format string, args ...any) {
		faults = append(faults, &document.Error{Position: doc.Locate(path), Detail: fmt.Sprintf(format, args...)})
	}
	if len(t.Files()) == 0 {
		fault("", "there are no manifests: name the files in a list under manifests, or a rule file under rules")
	}
	if t.Rules != "" && len(t.Manifests) > 0 {
		fault("rules", "a rule file runs alone: write either rules or manifests")
	}
	for i, file := range t.Manifests {
		if file == "" {
			fault(fmt.Sprintf("manifests[%d]", i), "the name is empty: write the path of a file or folder")
		}
	}
	if _, err := engine.ParseMode(t.Mode); err != nil {
		fault("mode", "%v", err)
	}
	if _, ok := yamlread.ParseBool(t.Enforce); !ok && t.Enforce != "" {
		fault("enforce", "%.64q is not a boolean: write true or false", t.Enforce)
	}
	if _, ok := yamlread.ParseBool(t.DropIn); !ok && t.DropIn != "" {
		fault("dropIn", "%.64q is not a boolean: write true or false", t.DropIn)
	}
	if bad, ok := errors.AsType[*engine.ClassError](new(engine.Options).SetClasses(t.Classes)); ok {
		faults = append(faults, &document.Error{Position: doc.Locate(fmt.Sprintf("classes[%q]", bad.Name)), Detail: bad.Detail})
	}
	for i, host := range t.Hosts {
		if err := engine.CheckAllowed(host); err != nil {
			fault(fmt.Sprintf("allowHosts[%d]", i), "%v", err)
		}
	}
	if len(t.Cases) == 0 {
		fault("", "there are no cases: write a list with a request and a url, backend, redirect or status each")
	}
	for i, item := range slices.Collect(doc.Get("cases").Items()) {
		if item.IsNull() {
			continue
		}
		c := &t.Cases[len(t.casePaths)]
		path := fmt.Sprintf("cases[%d]", i)
		t.casePaths = append(t.casePaths, path)
		if c.Request == "" {
			fault(path, "there is no request: write a URL")
		}
		needsRoutes := c.Backend != "" || len(c.Backends) > 0 || c.Redirect != ""
		worksWithRules := c.URL != "" || c.Status != 0 || c.Error != ""
		if !needsRoutes && !worksWithRules {
			fault(path, "nothing is expected: write url, backend, backends, redirect, status or error")
		} else if key := blankKey(item); key != "" {
			fault(path+"."+key, "%s has no value, so it would not be checked: write what is expected, or null if the rest is enough", key)
		}
		if t.Rules != "" && needsRoutes {
			fault(path, "rules have no backends or redirects: write url, status or error")
		}
		if status, location, _ := strings.Cut(c.Redirect, " "); c.Redirect != "" && (!isNumber(status) || location == "") {
			fault(path+".redirect", "%q is not a valid redirect: write STATUS LOCATION", c.Redirect)
		}
	}
	return t, errors.Join(faults...)
}

// blankKey returns the first expectation of a case whose value seems to be forgotten, or "". The word null is
// written on purpose, as by an encoder, or to clear what a merge has brought.
func blankKey(item *document.Node) string {
	for key, value := range item.Members() {
		name := key.Text()
		isExpectation := slices.Contains([]string{"url", "backend", "backends", "redirect", "status", "error"}, name)
		isEmptyText := value.Kind() == document.String && value.Text() == ""
		if isExpectation && (value.IsBlank() || isEmptyText) {
			return name
		}
	}
	return ""
}

// Enforces reports whether the cases assume that the proxy enforces policies.
func (t *Table) Enforces() bool {
	on, _ := yamlread.ParseBool(t.Enforce)
	return on
}

// IsDropIn reports whether the cases assume a replacement for ingress-nginx.
func (t *Table) IsDropIn() bool {
	on, _ := yamlread.ParseBool(t.DropIn)
	return on
}

// Files returns the rule file or the manifests.
func (t *Table) Files() []string {
	if t.Rules != "" {
		return []string{t.Rules}
	}
	return t.Manifests
}

// LocateFile returns where the table names the i-th of its Files.
func (t *Table) LocateFile(i int) document.Position {
	if t.Rules != "" {
		return t.doc.Locate("rules")
	}
	return t.doc.Locate(fmt.Sprintf("manifests[%d]", i))
}

func isNumber(s string) bool {
	_, err := strconv.Atoi(s)
	return err == nil
}

// A Failure is a case that did not become what was expected.
type Failure struct {
	At          document.Position
	Name        string // of the case; may be empty
	Request     string
	Differences []Difference
	Explanation *engine.Explanation // from Coverage.Explain; nil if the request could not be made

	sent *engine.Request
}

// Trace returns the Explanation of f, which must have one, with all routes and rules.
func (f *Failure) Trace(c *engine.Config) *engine.Explanation {
	x, _ := c.Explain(f.sent) // it has succeeded before
	x.Dropped = f.Explanation.Dropped
	return x
}

// A Difference is one expectation that does not hold.
type Difference struct{ What, Want, Got string }

// Run runs the cases and counts in v what they exercise.
func (t *Table) Run(v *engine.Coverage) []Failure {
	var failures []Failure
	for i := range t.Cases {
		c := &t.Cases[i]
		r := c.request()
		var x *engine.Explanation
		err := r.Check()
		if err == nil {
			x, err = v.Explain(r)
		}
		f := Failure{Name: c.Name, Request: c.Request, Explanation: x, sent: r}
		if err != nil {
			f.Differences = []Difference{{"request", "one that can be sent", err.Error()}}
		} else {
			f.Differences = c.compare(x)
		}
		if len(f.Differences) > 0 {
			f.At = t.doc.Locate(t.casePaths[i])
			failures = append(failures, f)
		}
	}
	return failures
}

func (c *Case) request() *engine.Request {
	r := &engine.Request{URL: c.Request, ListenerPort: c.ListenPort, Key: c.Key}
	if method, url, ok := strings.Cut(c.Request, " "); ok && strings.ToUpper(method) == method {
		r.Method, r.URL = method, strings.TrimLeft(url, " ")
	}
	for _, name := range slices.Sorted(maps.Keys(c.Headers)) {
		r.Headers = append(r.Headers, engine.Header{Name: name, Value: c.Headers[name]})
	}
	return r
}

// compare returns the expectations that do not hold.
func (c *Case) compare(x *engine.Explanation) []Difference {
	var list []Difference
	expect := func(what, want, got string, ok bool) {
		if !ok {
			list = append(list, Difference{what, want, got})
		}
	}
	outcome := Outcome(x)
	if c.URL != "" {
		got := forwarded(x)
		expect("url", c.URL, got, c.URL == got)
	}
	if c.Backend != "" {
		got := x.Picked
		switch {
		case got != "":
		case x.Status != 0:
			got = outcome
		default: // it is not certain
			got = backends(x, nil)
		}
		expect("backend", c.Backend, got, x.Picked != "" && named(c.Backend, x.Picked))
	}
	if len(c.Backends) > 0 {
		want, got := shares(c.Backends), backends(x, c.Backends)
		expect("backends", want, got, want == got)
	}
	if b := c.unserved(x); b != nil && list == nil && c.Status == 0 {
		expect("backend", b.Name, fmt.Sprintf("%d from the proxy in its place", b.Status), false)
	}
	if c.Redirect != "" {
		got := fmt.Sprintf("%d %s", x.Status, x.Location)
		if x.Location == "" {
			got = outcome
		}
		expect("redirect", c.Redirect, got, c.Redirect == got)
	}
	return append(list, c.compareOwnAnswer(x)...)
}

// unserved returns a backend that c expects, but whose share the proxy answers itself, or nil.
func (c *Case) unserved(x *engine.Explanation) *engine.Backend {
	for i := range x.Backends {
		b := &x.Backends[i]
		isExpected := c.Backend != "" && b.Name == x.Picked || len(c.Backends) > 0 && b.Weight > 0
		if isExpected && b.Status != 0 {
			return b
		}
	}
	return nil
}

// compareOwnAnswer checks status and error. They may describe what an admitted request gets, as the
// other expectations do, or the refusal of a guard.
func (c *Case) compareOwnAnswer(x *engine.Explanation) []Difference {
	if b := c.unserved(x); b != nil && c.compareStatus(b.Status, b.Error, "") == nil {
		return nil
	}
	admitted := c.compareStatus(x.Status, x.Error, Outcome(x))
	_, entry := x.Routed()
	if len(admitted) == 0 || entry == nil {
		return admitted
	}
	switch r := refusalOf(x.PoliciesMet(), c.request()).seenThrough(entry.ErrorPages); {
	case r.status != 0:
		return c.compareStatus(r.status, r.reason, fmt.Sprintf("%d: %s", r.status, r.reason))
	case r.reason != "":
		return c.compareStatus(x.Status, x.Error, Outcome(x)+", if it is admitted; "+r.reason)
	}
	return admitted
}

// compareStatus checks one answer, which got describes.
func (c *Case) compareStatus(status int, reason, got string) (list []Difference) {
	if c.Status != 0 && c.Status != status {
		list = append(list, Difference{"status", strconv.Itoa(c.Status), got})
	}
	if !strings.Contains(reason, c.Error) {
		list = append(list, Difference{"error", c.Error, got})
	}
	return list
}

// Outcome returns in one line what the client gets.
func Outcome(x *engine.Explanation) string {
	switch {
	case x.Location != "":
		return fmt.Sprintf("%d %s", x.Status, x.Location)
	case x.Status != 0 && x.Error != "":
		return fmt.Sprintf("%d: %s", x.Status, x.Error)
	case x.Status != 0:
		return strconv.Itoa(x.Status)
	}
	return forwarded(x)
}

// forwarded returns the URL that backends are sent, or all of them if they
// differ. If none is sent any, it is what their shares are answered with.
func forwarded(x *engine.Explanation) string {
	if x.Forwarded != "" {
		return x.Forwarded
	}
	if x.Status != 0 {
		return Outcome(x)
	}
	var urls, answers []string
	for _, b := range x.Backends {
		switch answer := strconv.Itoa(b.Status); {
		case b.Weight == 0:
		case b.Forwarded != "" && !slices.Contains(urls, b.Forwarded):
			urls = append(urls, b.Forwarded)
		case b.Forwarded == "" && !slices.Contains(answers, answer):
			answers = append(answers, answer)
		}
	}
	if len(urls) == 0 {
		urls = answers
	}
	return strings.Join(urls, " or ")
}

// named reports whether want, which may lack the namespace and the port, names a
// backend.
func named(want, got string) bool {
	if want == got {
		return true
	}
	if !strings.Contains(want, "/") {
		_, got, _ = strings.Cut(got, "/")
	}
	if !strings.Contains(want, ":") {
		got, _, _ = strings.Cut(got, ":")
	}
	return want == got
}

func shares(m map[string]float64) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		list = append(list, fmt.Sprintf("%s %.2f %%", name, m[name]))
	}
	return strings.Join(list, ", ")
}

// backends returns the shares, under the names by which a case calls them.
func backends(x *engine.Explanation, wanted map[string]float64) string {
	m := make(map[string]float64)
	for _, b := range x.Backends {
		name := b.Name
		for want := range wanted {
			if named(want, name) {
				name = want
			}
		}
		m[name] += b.Percent
	}
	if len(m) == 0 {
		return Outcome(x)
	}
	return shares(m)
}
