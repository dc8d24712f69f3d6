package engine

// This file tells lists of rules and of entries from manifests, and reads their items.

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A ListFile is a [*RuleFile] or an [*EntryFile]. It is a whole configuration.
type ListFile interface {
	// Config returns the configuration, or the items that cannot be used.
	Config() (*Config, error)
	// Describe says what the file is, as in "rules.json is a rule file".
	Describe() string
}

// A Format is what a file is meant to hold.
type Format int8

// The formats.
const (
	Manifests Format = iota
	Rules
	Entries
)

// anyKey returns an expression for one of the keys in JSON or YAML.
func anyKey(keys string) *regexp.Regexp {
	return regexp.MustCompile(`["'](` + keys + `)["']\s*:|[\s{,](` + keys + `):\s`)
}

var (
	preamble  = regexp.MustCompile(`^(\s|#.*|---)*`)
	comment   = regexp.MustCompile(`(?m)^\s*#.*`)
	objectKey = anyKey("apiVersion|metadata")
	kindKey   = anyKey("kind")
	actionKey = regexp.MustCompile(`\baction["']?\s*:|^ -\s+(set|add|trim|strip|replace|rewrite|delete|rename|keep|drop)[A-Z]\w+:`)
	firstRule = regexp.MustCompile(`^ [\[-][\s{]*["']?(action|hook|order)["']?\s*:`)
	// The first keys of a YAML file whose list is missing, or is inside a mapping.
	withoutList = regexp.MustCompile(`^(rules|action|hook|entries|routes|host|path|upstream):`)
	entryKey    = anyKey("upstream|backends|redirect|response|strip_prefix|path_type")
	// A JSON patch, as for kustomize, has these keys too.
	weakEntryKey = anyKey("host|path|service|addresses")
	patchKey     = anyKey("op")
)

// FormatOf returns the format that a file, or its beginning, is meant to have. With anyList, a
// JSON list is rules even without an action. The text is not parsed, so that a broken file gets
// the errors of its own format.
func FormatOf(data []byte, anyList bool) Format {
	text := plainText(data)
	text = text[len(preamble.FindString(text)):]
	if text == "" || !strings.Contains("[{/-", text[:1]) && !withoutList.MatchString(text) {
		return Manifests
	}
	text = " " + comment.ReplaceAllString(text, "") // the space lets a first key be found
	suggestsEntries := func() bool {
		return text[1] != '{' && weakEntryKey.MatchString(text) && !patchKey.MatchString(text)
	}
	switch {
	case objectKey.MatchString(text):
		return Manifests
	case firstRule.MatchString(text) && !kindKey.MatchString(text): // whatever its arguments look like
		return Rules
	case text[1] != '/' && (entryKey.MatchString(text) || suggestsEntries()):
		return Entries
	case !kindKey.MatchString(text) && (anyList && text[1] == '[' || actionKey.MatchString(text)):
		return Rules
	}
	return Manifests
}

// plainText returns a file in UTF-8 with Unix line endings.
func plainText(data []byte) string { return strings.Join(document.Lines(data), "\n") }

// A list is a parsed file with one list.
type list struct {
	file  *document.File
	items []*document.Node
}

// parseList parses a list of rules or entries, as what says.
func parseList(name string, data []byte, what string) (*list, error) {
	file, err := document.Parse(name, data)
	switch {
	case err != nil:
		return nil, positioned(err)
	case len(file.Documents) > 1:
		return nil, positioned(file.Errorf(file.Documents[1], "this is a second document: write all %s in one list, or delete this document if it is not meant to apply", what))
	case len(file.Documents) == 1 && file.Documents[0].Kind() != document.List:
		return nil, positioned(file.Errorf(file.Documents[0], "%s must be in a list, with nothing around it", what))
	}
	l := &list{file: file}
	for _, root := range file.Documents {
		for item := range root.Items() {
			l.items = append(l.items, item)
		}
	}
	return l, nil
}

func positioned(e *document.Error) *manifests.Error {
	return &manifests.Error{Position: manifests.Position(e.Position), Detail: e.Detail}
}

// decode passes item i to an UnmarshalYAML method. noun names the item in the error.
func (l *list) decode(i int, noun string, unmarshalYAML func(func(any) error) error) *manifests.Error {
	if l.items[i].IsNull() {
		return &manifests.Error{Position: l.locate(i, ""), Detail: fmt.Sprintf("%s %d: the item is empty: remove it", noun, i)}
	}
	node, invalid := l.toYAML(l.items[i])
	if invalid != nil {
		return positioned(invalid)
	}
	if fault, ok := errors.AsType[*yamlread.Error](unmarshalYAML(node.Unmarshal)); ok {
		return &manifests.Error{Position: l.locate(i, fault.Path), Detail: fmt.Sprintf("%s %d: %v", noun, i, fault)}
	}
	return nil
}

// toYAML returns n as an UnmarshalYAML method reads it, or the error of the first invalid node in it.
func (l *list) toYAML(n *document.Node) (*yamlread.Node, *document.Error) {
	switch n.Kind() {
	case document.Null:
		return nil, nil
	case document.Invalid:
		_, reason := l.file.JSON(n) // that fails with the reason why n is invalid
		return nil, reason
	case document.List:
		out := &yamlread.Node{Kind: jsonread.List}
		for item := range n.Items() {
			converted, err := l.toYAML(item)
			if err != nil {
				return nil, err
			}
			out.Items = append(out.Items, converted)
		}
		return out, nil
	case document.Object:
		out := &yamlread.Node{Kind: jsonread.Object}
		for key, value := range n.Members() {
			name, err := l.toYAML(key)
			if err != nil {
				return nil, err
			}
			converted, err := l.toYAML(value)
			if err != nil {
				return nil, err
			}
			out.Members = append(out.Members, yamlread.Member{Name: name.Text, Value: converted})
		}
		return out, nil
	}
	return &yamlread.Node{Kind: jsonread.String, Text: n.Text()}, nil
}

// locate returns the position of a path in item i, or of as much of it as exists.
func (l *list) locate(i int, path string) manifests.Position {
	at := l.items[i]
	if key, value, _ := document.Follow(path, at); value != nil {
		at = value
		if key != nil {
			at = key
		}
	}
	return manifests.Position(l.file.Position(at))
}

func joinFaults(faults []*manifests.Error) error {
	errs := make([]error, len(faults))
	for i, fault := range faults {
		errs[i] = fault
	}
	return errors.Join(errs...)
}
