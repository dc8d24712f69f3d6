package engine

// This file reads a list of entries, which is a configuration without Kubernetes.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// EntryKind is the Kind of the Source of an entry in an EntryFile. Its Name is the entry's index.
const EntryKind = "Entry"

// An EntryFile is a list of entries in the JSON or YAML form of package ingress.
type EntryFile struct {
	Name   string
	Faults []*manifests.Error // of the entries that cannot be decoded

	list    *list
	entries []ingress.Entry
	opts    Options
}

// ReadEntries decodes a file of entries. The error says that it is not a list; mistakes in
// single entries are its Faults.
func ReadEntries(name string, data []byte, opts *Options) (*EntryFile, error) {
	l, err := parseList(name, data, "entries")
	if err != nil {
		return nil, err
	}
	f := &EntryFile{Name: name, list: l, entries: make([]ingress.Entry, len(l.items)), opts: *opts}
	for i := range f.entries {
		e := &f.entries[i]
		if fault := l.decode(i, "entry", e.UnmarshalYAML); fault != nil {
			f.Faults = append(f.Faults, fault)
		}
		e.Source = ingress.Source{Kind: EntryKind, Name: strconv.Itoa(i), Rule: -1}
		setOrigins(e)
	}
	return f, nil
}

// setOrigins gives each rule of e its key and index, by which Locate finds it.
func setOrigins(e *ingress.Entry) {
	set := func(key string, rules []rewrite.Rule) {
		index := 0
		for i := range rules {
			if rules[i].Origin == (rewrite.Origin{}) { // strip_prefix has one, and is not in the list
				rules[i].Origin = rewrite.Origin{Key: key, Index: index}
				index++
			}
		}
	}
	set("rules", e.Rules)
	if e.Redirect != nil {
		set("redirect.rules", e.Redirect.Rules)
	}
	for i := range e.Backends {
		set(fmt.Sprintf("backends[%d].forward_rules", i), e.Backends[i].Rules)
	}
}

// Describe implements ListFile.
func (f *EntryFile) Describe() string { return f.Name + " is a file of entries" }

// Config implements ListFile.
func (f *EntryFile) Config() (*Config, error) {
	if err := joinFaults(f.Faults); err != nil {
		return nil, err
	}
	return f.compile(f.entries), nil
}

// compile returns the configuration for the entries of f, or for a variation of them.
func (f *EntryFile) compile(entries []ingress.Entry) *Config {
	c := &Config{
		Entries: f,
		Set:     new(manifests.Set),
		Wording: f.opts.Wording,
		opts:    f.opts,
		rewrite: &rewrite.Options{AllowedHosts: f.opts.Hosts},
	}
	opts := &site.Options{Cluster: &ingress.Cluster{Rewrite: c.rewrite}}
	if f.opts.Enforce {
		opts.Guard = assumedGuard{&f.opts}
	}
	c.site, c.Problems = site.New(entries, opts)
	for i := range c.Problems {
		p := &c.Problems[i]
		if severity, ok := entrySeverities[p.Code]; ok && !slip.IsNote(p.Err) {
			p.Severity = min(p.Severity, severity)
		}
		closesPath := p.Code == ingress.CodeBypass && p.Severity == ingress.Warning && p.Status != 0
		if closesPath && !f.isGuarded(p.Source) {
			p.Severity = ingress.Note // the file only closes the path, and has no guard to get around
		}
	}
	c.addTable(EntryKind, c.site, c.addSite)
	return c
}

// index returns the index of the entry that has a Source, if there is one.
func (f *EntryFile) index(source ingress.Source) (i int, ok bool) {
	i, err := strconv.Atoi(source.Name)
	return i, err == nil && i >= 0 && i < len(f.entries)
}

func (f *EntryFile) isGuarded(source ingress.Source) bool {
	i, ok := f.index(source)
	return ok && f.entries[i].Policies.Guarded()
}

// entrySeverities has the notes of site.New that are more than that to whoever checks a file.
var entrySeverities = map[ingress.Code]ingress.Severity{
	ingress.CodeUnenforced:       ingress.Error,
	ingress.CodeNoBackend:        ingress.Warning,
	ingress.CodeRedirectLoop:     ingress.Warning,
	ingress.CodeRedirectNoScheme: ingress.Warning,
	ingress.CodeRedirectMisses:   ingress.Warning,
}

// An assumedGuard stands for the site.Guard of the proxy.
type assumedGuard struct{ opts *Options }

func (g assumedGuard) Enforce(spec policy.Spec, c *ingress.Cluster) (any, error) {
	return g.opts.assumeEnforced(spec, c)
}

// reopened is [Config.Reopened] for a file of entries.
func (f *EntryFile) reopened() *Config {
	entries := slices.Clone(f.entries)
	for i := range entries {
		list := slices.Clone(entries[i].Policies)
		for j := range list {
			if list[j].Required() {
				list[j].Enforcer = true
			}
		}
		entries[i].Policies = list
	}
	return f.compile(entries)
}

// locate returns the position of an entry, or of the key, rule or header that origin names.
func (f *EntryFile) locate(source ingress.Source, origin rewrite.Origin) manifests.Position {
	i, ok := f.index(source)
	if !ok {
		return manifests.Position{}
	}
	path, item := origin.Key, f.list.items[i]
	if item.Get("forward_rules") != nil && path == "backends[0].forward_rules" {
		path = "forward_rules" // of a lone upstream
	}
	switch {
	case strings.HasSuffix(path, "rules"):
		path += fmt.Sprintf("[%d]", origin.Index)
	case strings.HasSuffix(path, "_headers"):
		_, headers, _ := document.Follow(path, item)
		path += headerStep(headers, origin.Index)
	}
	return f.list.locate(i, path)
}

// headerStep returns the path to one of the header changes in a list, or in a mapping of names to values.
func headerStep(headers *document.Node, index int) string {
	if headers.Kind() == document.List {
		return fmt.Sprintf("[%d].value", index)
	}
	for name, value := range headers.Members() {
		if value.IsNull() { // it is no change
			continue
		}
		if index == 0 {
			return fmt.Sprintf("[%q]", name.Text())
		}
		index--
	}
	return ""
}
