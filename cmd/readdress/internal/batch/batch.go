// Package batch answers questions in JSON, one a line, so that other programs
// can use the engine as an oracle.
package batch

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Question is one input line: a URL to run through rules or manifests.
type Question struct {
	ID           json.RawMessage   `json:"id,omitempty"`            // echoed in the answer
	URL          string            `json:"url"`                     // as typed; without a scheme it is http
	Rules        json.RawMessage   `json:"rules,omitempty"`         // a list of rules in the form of package rewrite
	AllowedHosts []string          `json:"allowed_hosts,omitempty"` // hosts that rules may take from the request
	Manifests    []json.RawMessage `json:"manifests,omitempty"`     // objects, or strings with YAML
	Mode         string            `json:"mode,omitempty"`          // strict or compat; empty: strict
	Classes      map[string]string `json:"classes,omitempty"`       // dialects by ingress class
	Handled      []string          `json:"handled,omitempty"`       // annotations that the proxy implements itself
	ConfigMaps   map[string]string `json:"config_maps,omitempty"`   // names of ConfigMaps by dialect
	Method       string            `json:"method,omitempty"`        // empty: GET
	Headers      []engine.Header   `json:"headers,omitempty"`       // request headers
	ListenPort   int               `json:"listen_port,omitempty"`   // 0: not known
	Key          string            `json:"key,omitempty"`           // hashed to pick a backend
	Response     []engine.Header   `json:"response,omitempty"`      // response headers to reverse-map; ignored with rules
	Enforce      bool              `json:"enforce,omitempty"`       // assume that the proxy enforces policies
	Client       string            `json:"client,omitempty"`        // the address that policies decide on; it implies enforce
	DropIn       bool              `json:"drop_in,omitempty"`       // assume a replacement for ingress-nginx; it implies enforce, and compat if mode is empty
	RouteBudget  int               `json:"route_budget,omitempty"`  // routes that the objects of a namespace may multiply to; 0: the default, -1: no limit
}

// An Answer is one line of the output.
type Answer struct {
	ID          json.RawMessage     `json:"id,omitempty"`
	Rewrite     *Rewrite            `json:"rewrite,omitempty"`     // the result for rules
	Explanation *engine.Explanation `json:"explanation,omitempty"` // the result for manifests
	Diagnostics []lint.Diagnostic   `json:"diagnostics,omitempty"` // problems in the manifests, or likely mistakes in the rules
	Error       *Error              `json:"error,omitempty"`       // set if there is no result
}

// A Rewrite is the result of running the rules of all hooks in order.
type Rewrite struct {
	URL     string        `json:"url"`               // the rewritten URL, or the original if it was rejected
	Refused string        `json:"refused,omitempty"` // why the request is answered with 400
	Changed []string      `json:"changed,omitempty"` // scheme, host, path, query
	Splice  *Splice       `json:"splice,omitempty"`  // set if the path rewrite replaced a prefix
	Steps   []engine.Step `json:"steps,omitempty"`
}

// A Splice gives the lengths of the removed and the inserted path prefix.
type Splice struct {
	Cut int `json:"cut"`
	Put int `json:"put"`
}

// An Error says what is wrong with a question.
type Error struct {
	Kind    string   `json:"kind"` // json, question, url, rules or manifests
	Message string   `json:"message"`
	Faults  []string `json:"faults,omitempty"` // the individual errors, if there are several
}

// maxLine is how long a question can be.
const maxLine = 64 << 20

// Run answers each line of r on w, in order. usable is false if a line was no
// question; the error is one of reading or writing.
func Run(r io.Reader, w io.Writer) (usable bool, err error) {
	inUTF8 := transform.NewReader(r, unicode.BOMOverride(transform.Nop))
	in, out := bufio.NewReader(inUTF8), bufio.NewWriter(w)
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	b := &batch{configs: make(map[string]*engine.Config), programs: make(map[string]program)}
	usable = true
	for {
		line, tooLong, err := readLine(in)
		if err != nil && !errors.Is(err, io.EOF) {
			return usable, err
		}
		if text := bytes.TrimSpace(line); len(text) > 0 || tooLong {
			a := Answer{Error: &Error{Kind: "json", Message: fmt.Sprintf("a line is limited to %d MiB", maxLine>>20)}}
			if !tooLong {
				a = b.answer(text)
			}
			usable = usable && a.Error == nil
			if err := enc.Encode(a); err != nil {
				return usable, err
			}
		}
		if err != nil {
			return usable, out.Flush()
		}
		if !hasWholeLine(in) { // the next read may block, while whoever asks waits for an answer
			if err := out.Flush(); err != nil {
				return usable, err
			}
		}
	}
}

// hasWholeLine reports whether r can return a line without reading from its source.
func hasWholeLine(r *bufio.Reader) bool {
	waiting, _ := r.Peek(r.Buffered()) // that much is always there
	return bytes.IndexByte(waiting, '\n') >= 0
}

// readLine reads up to the end of a line, of which it keeps no more than
// maxLine.
func readLine(r *bufio.Reader) (line []byte, tooLong bool, err error) {
	for {
		piece, err := r.ReadSlice('\n')
		tooLong = tooLong || len(line)+len(piece) > maxLine
		if !tooLong {
			line = append(line, piece...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, tooLong, err
		}
	}
}

// A batch keeps what it has compiled: questions often are about one
// configuration.
type batch struct {
	configs  map[string]*engine.Config
	programs map[string]program
}

// maxKept is how many configurations and programs are kept.
const maxKept = 64

func (b *batch) answer(line []byte) Answer {
	q, err := parseQuestion(string(line))
	if err != nil {
		return Answer{ID: q.ID, Error: &Error{Kind: "json", Message: err.Error()}}
	}
	if string(q.Rules) == "null" {
		q.Rules = nil // as it is of every other field
	}
	a := Answer{ID: q.ID}
	opts, err := q.Options()
	if err != nil {
		a.Error = &Error{Kind: "question", Message: err.Error()}
		return a
	}
	switch {
	case q.URL == "":
		a.Error = &Error{Kind: "question", Message: "the url field is missing"}
	case (q.Rules == nil) == (q.Manifests == nil):
		a.Error = &Error{Kind: "question", Message: "write either rules or manifests"}
	case q.Rules != nil:
		b.rewrite(&q, &a)
	default:
		b.explain(&q, opts, &a)
	}
	return a
}

// A program is compiled rules with the findings of Lint.
type program struct {
	*rewrite.Program
	findings []lint.Diagnostic
}

func (b *batch) rewrite(q *Question, a *Answer) {
	key := string(q.Rules) + "\x00" + strings.Join(q.AllowedHosts, "\x00")
	p, ok := b.programs[key]
	if !ok {
		p, a.Error = q.compile()
		if a.Error != nil {
			return
		}
		if len(b.programs) == maxKept {
			clear(b.programs)
		}
		b.programs[key] = p
	}
	a.Rewrite, a.Error = q.Rewrite(p.Program, nil)
	a.Diagnostics = p.findings
}

func (q *Question) compile() (p program, _ *Error) {
	rules, err := rewrite.ParseRules(q.Rules, "rules")
	for i := range rules {
		rules[i].Origin = rewrite.Origin{} // their index says as much
	}
	if err == nil {
		p.Program, err = rewrite.Compile(rules, &rewrite.Options{AllowedHosts: q.AllowedHosts})
	}
	if faults, ok := errors.AsType[rewrite.RuleErrors](err); ok {
		e := &Error{Kind: "rules", Message: "the rules do not compile"}
		for _, f := range faults {
			e.Faults = append(e.Faults, engine.Fields.RuleError(f).Error())
		}
		return p, e
	}
	if err != nil {
		return p, &Error{Kind: "rules", Message: err.Error()}
	}
	for _, e := range p.Lint() {
		level, code := engine.Classify(e)
		p.findings = append(p.findings, lint.Diagnostic{At: manifests.Position{File: "rules"}, Level: level, Code: string(code), Detail: e.Error()})
	}
	return p, nil
}

// Rewrite runs all hooks of a program on the question's URL. If locate is not nil,
// it gives each step the position of its rule.
func (q *Question) Rewrite(p *rewrite.Program, locate func(rewrite.Origin) *engine.Position) (*Rewrite, *Error) {
	u, err := q.Request().Parse()
	if err != nil {
		return nil, &Error{Kind: "url", Message: err.Error()}
	}
	out := &Rewrite{URL: u.String()}
	trace := site.OfProgram(p).Explain(site.Request{URL: u})
	for hook, steps := range engine.HookSteps(trace) {
		for i, step := range engine.Steps(hook, steps) {
			if locate != nil && steps[i].Rule >= 0 {
				step.At = locate(steps[i].Origin)
			}
			out.Steps = append(out.Steps, step)
		}
	}
	o := trace.Decision.Outcome(0)
	if o.Err != nil {
		out.Refused = o.Err.Error()
		return out, nil
	}
	r := o.Forwards[0]
	out.URL = r.URL.String()
	if c := r.Result.Changed(); c != 0 {
		out.Changed = strings.Split(c.String(), "|")
	}
	if cut, put, ok := r.Result.Splice(); ok {
		out.Splice = &Splice{cut, put}
	}
	return out, nil
}

// Options checks all of a question but its URL and what that is asked about.
func (q *Question) Options() (*engine.Options, error) {
	opts := &engine.Options{
		Hosts:       q.AllowedHosts,
		Handled:     q.Handled,
		ConfigMaps:  q.ConfigMaps,
		Enforce:     q.Enforce || q.Client != "" || q.DropIn,
		DropIn:      q.DropIn,
		RouteBudget: q.RouteBudget,
	}
	_, err := engine.ParseClient(q.Client)
	if err != nil {
		return nil, err
	}
	if err = opts.SetMode(q.Mode); err == nil {
		err = opts.SetClasses(q.Classes)
	}
	if err == nil {
		err = q.Request().Check()
	}
	if err != nil {
		return nil, err
	}
	for _, host := range q.AllowedHosts {
		if err := engine.CheckAllowed(host); err != nil {
			return nil, fmt.Errorf("allowed_hosts: %w", err)
		}
	}
	for i := range q.Response {
		if err := q.Response[i].Check(); err != nil {
			return nil, fmt.Errorf("response: %w", err)
		}
	}
	return opts, nil
}

// Request returns the request that the question is about.
func (q *Question) Request() *engine.Request {
	client, _ := engine.ParseClient(q.Client) // Options reports the error
	return &engine.Request{Client: client, Method: q.Method, URL: q.URL, Headers: q.Headers, ListenerPort: q.ListenPort, Key: q.Key}
}

func (b *batch) explain(q *Question, opts *engine.Options, a *Answer) {
	config, fault := b.config(q, opts)
	if fault != nil {
		a.Error = fault
		return
	}
	a.Explanation, a.Error = q.Explain(config)
	if a.Error != nil {
		return
	}
	found := lint.Run(config)
	lint.Explain(config, a.Explanation, found)
	a.Diagnostics = lint.Review(config, found)
}

// Explain traces the question's request through a configuration.
func (q *Question) Explain(config *engine.Config) (*engine.Explanation, *Error) {
	r := q.Request()
	x, err := config.Explain(r)
	if err == nil {
		err = config.ExplainBack(x, r, q.Response)
	}
	if err != nil {
		return nil, &Error{Kind: "url", Message: err.Error()}
	}
	return x, nil
}

func (b *batch) config(q *Question, opts *engine.Options) (*engine.Config, *Error) {
	inputs := []any{q.Manifests, q.Mode, q.Classes, q.AllowedHosts, q.Handled, q.ConfigMaps, opts.Enforce, q.DropIn, q.RouteBudget}
	parts, _ := json.Marshal(inputs) // what came from JSON has JSON
	if c := b.configs[string(parts)]; c != nil {
		return c, nil
	}
	set := &manifests.Set{Survey: true}
	for i, m := range q.Manifests {
		data := []byte(m)
		var text string
		if json.Unmarshal(m, &text) == nil {
			data = []byte(text)
		}
		if err := set.Read(fmt.Sprintf("manifests[%d]", i), bytes.NewReader(data)); err != nil {
			return nil, &Error{Kind: "manifests", Message: err.Error()}
		}
	}
	opts.Wording = engine.Fields
	c, err := engine.Load(set, opts)
	if err != nil {
		return nil, &Error{Kind: "manifests", Message: err.Error()}
	}
	c.AsGateway()
	if len(b.configs) == maxKept {
		clear(b.configs)
	}
	b.configs[string(parts)] = c
	return c, nil
}
