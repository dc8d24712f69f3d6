package play

// Compiling the files in the editor.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/batch"
	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/mesh"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Source is the part of a query that is compiled.
type Source struct {
	Files []File `json:"files,omitempty"`
	Options
}

// A File holds manifests, a list of rules or of entries, or a mesh configuration. Its text tells which.
type File struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// Options mirror the tool's flags. Lists are separated by commas or white space.
type Options struct {
	Mode       string `json:"mode,omitempty"`
	Enforce    string `json:"enforce,omitempty"` // "on" or empty, since a link holds only text
	Classes    string `json:"classes,omitempty"`
	ConfigMaps string `json:"configMaps,omitempty"`
	Handled    string `json:"handled,omitempty"`
	AllowHosts string `json:"allowHosts,omitempty"`
	DataPlane  string `json:"dataPlane,omitempty"`
}

func (o *Options) parse() (*engine.Options, error) {
	q := batch.Question{Mode: o.Mode, Enforce: o.Enforce == "on", Handled: items(o.Handled), AllowedHosts: items(o.AllowHosts)}
	var err error
	if q.Classes, err = pairs("-class", o.Classes, "NAME=DIALECT"); err != nil {
		return nil, err
	}
	if q.ConfigMaps, err = pairs("-configmap", o.ConfigMaps, "DIALECT=NAME"); err != nil {
		return nil, err
	}
	return q.Options()
}

func items(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

func pairs(flag, list, form string) (map[string]string, error) {
	m := make(map[string]string)
	for _, item := range items(list) {
		key, value, ok := strings.Cut(item, "=")
		if !ok || key == "" {
			return nil, fmt.Errorf("%s %.64q: write %s", flag, item, form)
		}
		m[key] = value
	}
	return m, nil
}

// A compiled source has either rules or a config, unless err is set.
type compiled struct {
	Source
	err         error
	found       []lint.Diagnostic // in the manifests, before review
	diagnostics []lint.Diagnostic
	options     *engine.Options
	rules       *engine.RuleFile
	config      *engine.Config
	mesh        *engine.Mesh

	// These are computed when they are first needed.
	suggestions []Request
	migration   *Migration
}

func compile(source Source) *compiled {
	c := &compiled{Source: source}
	if err := c.load(); err != nil {
		c.fail(err)
	}
	return c
}

func (c *compiled) load() (err error) {
	if c.options, err = c.Options.parse(); err != nil {
		return err
	}
	c.options.Wording = engine.Flags.Without(ingress.OptionDropIn, ingress.OptionRouteBudget)
	var files []File
	for _, f := range c.Files {
		f.Text = strings.TrimPrefix(f.Text, "\ufeff") // pasted text can have a byte order mark
		if !f.isBlank() {
			files = append(files, f)
		}
	}
	i := slices.IndexFunc(files, func(f File) bool { return f.format() != engine.Manifests })
	switch {
	case i < 0:
		return c.loadManifests(files)
	case len(files) > 1 && files[i].format() == engine.Rules:
		return fmt.Errorf("%s is a list of rules, which runs alone: close the other files", files[i].Name)
	case len(files) > 1:
		return fmt.Errorf("%s is a list of entries, which runs alone: close the other files", files[i].Name)
	case files[i].format() == engine.Rules:
		return c.loadRules(files[i])
	}
	return c.loadEntries(files[i])
}

func (c *compiled) loadRules(f File) (err error) {
	c.rules, err = engine.ReadRules(f.Name, []byte(f.Text), c.options)
	if err != nil {
		return err
	}
	if err := c.rules.Err(); err != nil {
		return err
	}
	c.diagnostics = lint.Rules(c.rules)
	return nil
}

func (c *compiled) loadEntries(f File) error {
	file, err := engine.ReadEntries(f.Name, []byte(f.Text), c.options)
	if err != nil {
		return err
	}
	c.config, err = file.Config()
	if err != nil {
		return err
	}
	c.found = lint.Run(c.config)
	c.diagnostics = slices.Concat(c.found, lint.Analyze(c.config))
	return nil
}

func (c *compiled) loadManifests(files []File) (err error) {
	set := &manifests.Set{Survey: true}
	var meshes []File
	var errs []error
	for _, f := range files {
		if f.isMesh() {
			meshes = append(meshes, f)
		} else {
			errs = append(errs, set.Read(f.Name, strings.NewReader(f.Text)))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if c.config, err = engine.Load(set, c.options); err != nil {
		return err
	}
	c.config.AsGateway()
	engine.CheckExportTo(set)
	warnings, err := c.loadMesh(meshes)
	c.found = lint.Run(c.config)
	c.diagnostics = append(lint.Review(c.config, slices.Concat(c.found, lint.Assumptions(c.config), lint.Analyze(c.config))), warnings...)
	return err
}

func (c *compiled) loadMesh(files []File) (warnings []lint.Diagnostic, err error) {
	plane := cmp.Or(c.DataPlane, "ambient")
	switch {
	case len(files) == 0:
		return nil, nil
	case len(files) > 1:
		return nil, fmt.Errorf("%s and %s are both mesh configurations: close one", files[0].Name, files[1].Name)
	case !slices.Contains(engine.DataPlanes(), plane):
		return nil, fmt.Errorf("data plane %.64q is unknown: write one of %s", c.DataPlane, strings.Join(engine.DataPlanes(), ", "))
	}
	d, err := mesh.Parse(files[0].Name, []byte(files[0].Text))
	if err != nil {
		return nil, err
	}
	if c.mesh, err = engine.NewMesh(d.JSON, c.config.Set, plane); err != nil {
		return nil, mesh.Locate(d, err)
	}
	warnings = lint.Visibility(d, c.mesh.Warnings, mesh.Fields)
	if mesh.HasSelectors(d.Get()) {
		at := manifests.Position(d.Locate("discoverySelectors", mesh.Fields...))
		warnings = append(warnings, lint.Diagnostic{At: at, Level: ingress.Note, Detail: mesh.SelectorsNote})
	}
	return warnings, nil
}

// fail keeps the first of the errors joined in err, and adds a diagnostic for each
// that has a position.
func (c *compiled) fail(err error) {
	mark := func(at manifests.Position, detail string) {
		c.diagnostics = append(c.diagnostics, lint.Diagnostic{At: at, Level: ingress.Error, Detail: detail})
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, one := range joined.Unwrap() {
			c.fail(one)
		}
	} else if e, ok := errors.AsType[*manifests.Error](err); ok {
		mark(e.Position, e.Detail)
	} else if e, ok := errors.AsType[*document.Error](err); ok {
		mark(manifests.Position(e.Position), e.Detail)
	}
	if c.err == nil {
		c.err = err
	}
}

// isBlank reports whether a file has nothing but comments and document separators,
// like a new one, or one whose Secrets were left out of a link.
func (f File) isBlank() bool {
	for line := range strings.Lines(f.Text) {
		line = strings.TrimSpace(line)
		if line != "" && line != "---" && line[0] != '#' {
			return false
		}
	}
	return true
}

func (f File) format() engine.Format { return engine.FormatOf([]byte(f.Text), true) }

// isMesh reports whether a file is a mesh configuration with visibility settings.
func (f File) isMesh() bool {
	keys := []string{"serviceEntryVisibility", "defaultVisibility", "defaultServiceExportTo"}
	if !slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(f.Text, key) }) {
		return false // manifests are not parsed twice
	}
	file, err := document.Parse(f.Name, []byte(f.Text))
	if err != nil || len(file.Documents) != 1 {
		return false
	}
	root := file.Documents[0]
	values := root.Get("spec", "values")
	if root.Get("kind") == nil {
		return true
	}
	holdsMeshConfig := root.Get("spec", "meshConfig") != nil || root.Get("data", "mesh") != nil
	return holdsMeshConfig || values.Get("meshConfig") != nil || mesh.HasSections(values)
}

const maxSuggestions = 5

// suggest returns requests for the first few routes.
func (c *compiled) suggest() []Request {
	if c.suggestions != nil || c.config == nil || len(c.config.Sites) == 0 {
		return c.suggestions
	}
	for r := range diff.NewGenerator(c.config, c.config, 1).Requests(min(len(c.config.Sites), maxSuggestions)) {
		if a, err := c.config.Run(&r); err == nil && a.Site != nil && !slices.Contains(c.suggestions, newRequest(&r)) {
			c.suggestions = append(c.suggestions, newRequest(&r))
		}
	}
	return c.suggestions
}
