package main

// This file compiles a file of entries, which needs no Kubernetes objects.

import (
	"bytes"
	"errors"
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
	if yaml.Unmarshal(data, &items) != nil {
		return false
	}
	isKeyOfObjects := func(n *yaml.Node) bool { return n.Value == "apiVersion" || n.Value == "metadata" }
	isObject := func(item yaml.Node) bool { return slices.ContainsFunc(item.Content, isKeyOfObjects) }
	return len(items) > 0 && !slices.ContainsFunc(items, isObject)
}

// loadEntries is load for a file of entries.
func (l *loader) loadEntries(file string, data []byte) (*config, error) {
	var entries []ingress.Entry
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	if err := decoder.Decode(&entries); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if err := decoder.Decode(new(yaml.Node)); !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s: there is a second document: write all entries in one list", file)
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
