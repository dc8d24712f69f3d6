package main

// This file compiles a file of entries, which needs no Kubernetes objects.

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// isEntryList reports whether data is a list of something other than Kubernetes objects.
func isEntryList(data []byte) bool {
	var items []yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for len(items) == 0 {
		err := decoder.Decode(&items)
		if err != nil {
			return false
		}
	}
	isKeyOfObjects := func(n *yaml.Node) bool { return n.Value == "apiVersion" || n.Value == "metadata" }
	isObject := func(item yaml.Node) bool { return slices.ContainsFunc(item.Content, isKeyOfObjects) }
	return !slices.ContainsFunc(items, isObject)
}

// decodeEntries reads the only document of a file that is not empty.
func decodeEntries(data []byte) ([]ingress.Entry, error) {
	var entries []ingress.Entry
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for entries == nil {
		err := decoder.Decode(&entries)
		if err != nil {
			return nil, err
		}
	}
	return entries, checkRest(decoder)
}

// checkRest returns an error unless only empty documents are left.
func checkRest(decoder *yaml.Decoder) error {
	for {
		var rest yaml.Node
		err := decoder.Decode(&rest)
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return fmt.Errorf("%w: check whether a line is indented less than the first, or a bracket closes early", err)
		case rest.Content[0].Tag != "!!null":
			return fmt.Errorf("line %d begins a second document: join the documents, or delete the second if it is not meant to apply", rest.Line)
		}
	}
}

// loadEntries is load for a file of entries.
func (l *loader) loadEntries(file string, data []byte) (*config, error) {
	entries, err := decodeEntries(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	c := new(config)
	c.reportUnsupported(file, entries)
	// Even a nil Guard keeps other routes from serving the paths that are closed without one.
	s, problems := site.New(entries, &site.Options{Cluster: &ingress.Cluster{Rewrite: &l.options}, Guard: l.guard})
	c.site = s
	for _, p := range problems {
		if answers500ByMistake(p) {
			p.Severity = ingress.Error
		}
		p.Detail = p.Reword(optionFlags)
		c.report(p.Severity, "%s: %v", file, p)
	}
	// Unlike a manifest, the file has one author, who can correct it before it is served.
	c.unfit = c.faulty
	return c, nil
}

// reportUnsupported reports what would need code that this program lacks. It takes back the promise
// of "handled", or the path would be open.
func (c *config) reportUnsupported(file string, entries []ingress.Entry) {
	for i := range entries {
		for j := range entries[i].Policies {
			if p := &entries[i].Policies[j]; p.Handled {
				p.Handled = false
				c.report(ingress.Error, "%s: error: entry %d: this program has no middleware of its own: remove handled, and pass -enforce", file, i)
			}
		}
		for b := range entries[i].AllBackends() {
			if b.CASecret != "" && b.Scheme == "https" && !b.SkipVerify {
				c.report(ingress.Error, "%s: error: entry %d: this program cannot load server_ca_secret: put the CA in server_verify", file, i)
			}
		}
	}
}

func answers500ByMistake(p ingress.Problem) bool {
	return p.Code == ingress.CodeUnenforced || p.Code == ingress.CodeNoBackend || p.Code == ingress.CodeNoWeight
}
