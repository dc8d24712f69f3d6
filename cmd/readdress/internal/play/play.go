// Package play answers the queries of the playground page. It turns the page's
// fields into a question for package batch, and adds what an editor needs, such
// as a position for every error.
//
// The package does no I/O: the name of a file is only a label. It runs behind the
// server in package web, and in the browser as the program in the wasm folder.
// Its JSON is private to the page, which declares it in web/page/types.d.ts.
package play

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/batch"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/mesh"
	"github.com/readdress/readdress/cmd/readdress/internal/report"
)

// MaxQuery is the largest size of a query in bytes of JSON.
const MaxQuery = 4 << 20

// A Query is the state of the page, with every field as it was typed.
type Query struct {
	Source
	Request
	Gateway
	View            string `json:"view,omitempty"` // "migrate" adds a Migration to the reply
	ClientNamespace string `json:"clientNamespace,omitempty"`
}

// A Request is the content of the request bar.
type Request struct {
	Method  string `json:"method,omitempty"`
	URL     string `json:"url,omitempty"`
	Headers string `json:"headers,omitempty"` // one "Name: value" per line
}

// A Reply is what the page shows for a query. If the request is invalid or its URL
// is empty, the reply still has all that depends only on the files.
type Reply struct {
	Error       string            `json:"error,omitempty"`
	Diagnostics []lint.Diagnostic `json:"diagnostics,omitempty"`
	Mesh        bool              `json:"mesh,omitempty"`        // one file is a mesh configuration
	Trace       *Trace            `json:"trace,omitempty"`       // the result for manifests
	Rewrite     *batch.Rewrite    `json:"rewrite,omitempty"`     // the result for rules
	Suggestions []Request         `json:"suggestions,omitempty"` // requests that have a route, if this one has none
	Migration   *Migration        `json:"migration,omitempty"`
	Migrated    *Trace            `json:"migrated,omitempty"` // the result for the Migration's output
}

// A Trace is an explanation with the wording that the explain command adds to it.
type Trace struct {
	*engine.Explanation
	Cause    string           `json:"cause,omitempty"`
	Settings []engine.Setting `json:"settings,omitempty"`
}

// A Session answers queries. It keeps the last source that it compiled, since most
// queries change only the request. The zero Session is ready and safe for
// concurrent use.
type Session struct {
	mu   sync.Mutex
	last *compiled
}

// Answer takes a [Query] and returns a [Reply], both in JSON.
func (s *Session) Answer(query []byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var reply Reply
	if err := s.answer(query, &reply); err != nil {
		reply.Error = err.Error()
	}
	data, err := json.Marshal(reply)
	if err != nil {
		data, _ = json.Marshal(Reply{Error: err.Error()}) // a string always encodes
	}
	return data
}

func (s *Session) answer(query []byte, reply *Reply) error {
	if len(query) > MaxQuery {
		return fmt.Errorf("the input is larger than %d MiB: shorten it, or use readdress explain", MaxQuery>>20)
	}
	var q Query
	if err := json.Unmarshal(query, &q); err != nil {
		return fmt.Errorf("reading the query: %w", err)
	}
	if q.View == "migrate" {
		q.Enforce = "" // as for convert: nothing enforces a guard in the HTTPRoutes, so its path has to stay closed
	}
	if s.last == nil || s.last.Options != q.Options || !slices.Equal(s.last.Files, q.Files) {
		s.last = compile(q.Source)
	}
	c := s.last
	reply.Diagnostics, reply.Mesh = c.diagnostics, c.mesh != nil
	if c.err != nil {
		return c.err
	}
	if q.View == "migrate" {
		var err error
		if reply.Migration, err = c.migrate(q.Gateway); err != nil {
			return err
		}
	}
	return c.run(&q, reply)
}

// run adds the results for the query's request to reply.
func (c *compiled) run(q *Query, reply *Reply) error {
	question, err := q.question()
	if err != nil {
		return err
	}
	switch {
	case question.URL == "":
		reply.Suggestions = c.suggest()
		return nil
	case c.rules != nil:
		var fault *batch.Error
		reply.Rewrite, fault = question.Rewrite(c.rules.Program, c.rules.Locate)
		if fault != nil {
			return errors.New(fault.Message)
		}
		return nil
	}
	if reply.Trace, err = trace(question, c.config); err != nil {
		return err
	}
	lint.Explain(c.config, reply.Trace.Explanation, c.found)
	if reply.Trace.Status == http.StatusNotFound {
		reply.Suggestions = c.suggest()
	}
	if reply.Migration != nil {
		reply.Migrated, err = trace(question, reply.Migration.config)
	} else if c.mesh != nil {
		err = mesh.Explain(c.mesh, c.config, reply.Trace.Explanation, question.Request(), strings.TrimSpace(q.ClientNamespace))
	}
	return err
}

func trace(q *batch.Question, config *engine.Config) (*Trace, error) {
	x, fault := q.Explain(config)
	if fault != nil {
		return nil, errors.New(fault.Message)
	}
	return &Trace{x, report.Cause(x), x.Settings()}, nil
}

func (r *Request) question() (*batch.Question, error) {
	q := &batch.Question{Method: strings.TrimSpace(r.Method), URL: strings.TrimSpace(r.URL)}
	for line := range strings.SplitSeq(r.Headers, "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		h, err := engine.ParseHeader(line)
		if err != nil {
			return nil, err
		}
		q.Headers = append(q.Headers, h)
	}
	return q, q.Request().Check()
}

func newRequest(r *engine.Request) Request {
	var lines []string
	for _, h := range r.Headers {
		lines = append(lines, h.Name+": "+h.Value)
	}
	return Request{r.Method, r.URL, strings.Join(lines, "\n")}
}
