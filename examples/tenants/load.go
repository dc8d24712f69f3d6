package main

// Making a handler of a customer's file.

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirectcsv"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

type site struct {
	handler  http.Handler
	findings error // what the customer should look at, although the file works; may be nil
}

// redirectsAndRules is what a file in YAML or JSON has.
type redirectsAndRules struct {
	Redirects []redirect.Rule `json:"redirects"`
	Rules     []rewrite.Rule  `json:"rules"`
}

// load reads a file in the format that its name has. The requests that it does not redirect go on to proxy.
func load(name string, data []byte, proxy http.Handler) (*site, error) {
	switch strings.ToLower(path.Ext(name)) {
	case ".csv":
		return loadSheet(data, proxy)
	case ".yaml", ".yml":
		return loadRules(name, data, rewriteyaml.Unmarshal, proxy)
	case ".json":
		return loadRules(name, data, unmarshalJSON, proxy)
	}
	return nil, errors.New("the name of the file has to end in .csv, .yaml or .json")
}

func loadSheet(data []byte, proxy http.Handler) (*site, error) {
	list, err := redirectcsv.Parse(data)
	if err != nil {
		return nil, err
	}
	columns := fmt.Errorf("the redirects lead from %s to %s", list.From, list.To)
	handler := list.Handler(rewritehttp.Handler(nil, nil, proxy))
	return &site{handler, errors.Join(columns, list.Lint())}, nil
}

func loadRules(name string, data []byte, unmarshal func([]byte, any) error, proxy http.Handler) (*site, error) {
	var file redirectsAndRules
	err := unmarshal(data, &file)
	if err != nil {
		return nil, err
	}
	locate := func(ofRedirects, ofRules error) error {
		return errors.Join(
			rewriteyaml.Locate(ofRedirects, name, data, "redirects"),
			rewriteyaml.Locate(ofRules, name, data, "rules"),
		)
	}
	opts := &rewrite.Options{Untrusted: true}
	list, errOfList := redirect.Compile(file.Redirects, opts)
	program, errOfProgram := rewrite.Compile(file.Rules, opts)
	err = locate(errOfList, errOfProgram)
	if err != nil {
		return nil, err
	}
	handler := redirecthttp.Handler(list, nil, rewritehttp.Handler(program, nil, proxy))
	return &site{handler, locate(list.Lint(), program.Lint())}, nil
}

// unmarshalJSON is for JSON what rewriteyaml.Unmarshal is for YAML, which lacks escapes such as \/.
func unmarshalJSON(data []byte, v any) error {
	data = bytes.TrimPrefix(data, []byte("\uFEFF")) // as Windows saves it
	err := json.Unmarshal(data, v, json.RejectUnknownMembers(true))
	var offset int64
	switch err := err.(type) {
	case *jsontext.SyntacticError:
		offset = err.ByteOffset
	case *json.SemanticError:
		offset = err.ByteOffset
	default:
		return err
	}
	line := 1 + bytes.Count(data[:offset], []byte("\n"))
	return fmt.Errorf("line %d: %w", line, err)
}
