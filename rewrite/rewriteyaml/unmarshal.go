// Package rewriteyaml reads a YAML file whole, or says why it cannot.
//
// On its own, go.yaml.in/yaml/v3 loses parts of a file without an error. It stops after the first document,
// reads the weight 0.5 as 0, drops the item in "exportto: [~]", and skips a blank "host:", which then matches
// every host. [Unmarshal] checks the file first, and then lets that library decode it.
//
// [Locate] gives the errors of Compile and the findings of Lint their lines in such a file.
//
// The core packages of this module do not import this one, so they do not link yaml.
package rewriteyaml

import (
	"fmt"
	"io"
	"reflect"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
)

// Unmarshal reads a YAML file into the value that v points to. That can be a list of rules, or your own struct
// with options, routes, backends, redirects, entries or a visibility.Config.
//
// A sound file gives the result of yaml.v3, including your struct's tags, anchors, merge keys, and the defaults
// that v already has. In addition, the key of a field may have any letter case, as in allowedHosts or exportTo.
//
// The result differs only where yaml.v3 would lose a key. A mapping's own key overrides a merged one, even in
// another letter case. And a key that names a field of this module's structs, whatever its letter case, goes to
// that field and not to an inline map.
//
// The keys of a visibility.Config keep their exact case, as do the kinds of the policies of an ingress.Entry.
//
// Most programs can stop reading after "Your own types". The last two sections are for rare kinds of UnmarshalYAML.
//
// # Other forms
//
// The fields of this module's structs also take these forms, each of which can mean only one thing:
//
//   - A whole number or a boolean may be in quotes, as in weight: "90". It must not have a leading zero or a separator.
//   - The scheme of a route may have any letter case.
//   - The address of a service needs no /32 or /128.
//   - One value, or several with commas, may stand for a list, as in "methods: GET, HEAD". That holds for standard
//     methods in capitals, for allowed hosts, and for the hosts, addresses and exportTo of a service. A host needs a
//     dot there, unless it is localhost, and exportTo takes no word such as all or none. Inside braces, a comma ends
//     the value, so several values need brackets.
//
// These forms are not taken in your own fields, where "644" may be meant as octal, or in anything that one of your
// UnmarshalYAML methods reads. Rules, mappings and redirects take the forms that their UnmarshalJSON describes.
// These forms do not apply to the gateway's ingress.Entry either, which reads itself, so write
// "methods: [GET, HEAD]" and "scheme: https" there.
//
// # Errors
//
// These mistakes are reported together, with their line numbers and remedies. The error has a line for each of
// the first hundred, and counts the rest:
//
//   - A key is unknown or repeated, or a value has the wrong type. In a map whose keys are one of this
//     module's enumerations, two spellings of one value, such as Forward and forward, are the same key.
//   - A second document has content, or text follows the end of the first.
//   - A list item or a key is null, or a value has a tag such as !beta, and yaml.v3 would drop that.
//   - An integer is given a fraction.
//   - In one of this module's types, a leading zero changes a number, or a key's value is blank or ~.
//     The word null is refused for a text, and accepted for a list or an object, because encoders write it.
//   - A backend has no key weight, but a text without quotes has that word and a number, as after a forgotten colon.
//   - A split.Backend in a list has no weight, and the other weights do not add up to 100. That is accepted
//     if an UnmarshalYAML of yours reads the backend or its list, since that may set a default.
//   - A key belongs to a struct of yours that embeds one of this module's types, whose UnmarshalYAML would skip it.
//   - A key of your own is blank or ~, and its type is one of this module's structs, as with "mesh:".
//
// Your own "mode: 0644" and your other blank keys are sound, also in the Value of a route. In a visibility.Config,
// only the keys that it reads are checked, since a mesh has many others.
//
// If a rule, mapping, redirect, entry or visibility.Config is refused by its own UnmarshalYAML, that is the only
// error for it, and names the line on which it begins. For a Config, it names the line of its first fault.
//
// A file without content gives an error that wraps [io.EOF], and no other error does. Accept it with [errors.Is]
// only if the file protects nothing, because an empty visibility.Config makes every service public.
//
// After an error, v is unchanged, unless the error comes from a method of one of your types or from inside an any.
//
// # Limits
//
// Aliases may repeat 16 MiB plus eight times what the file spells out. A mapping counts for 256 bytes there, and
// any other value for 48 besides its text. That admits 300 services that share a list of 500 hosts.
//
// Decoding takes linear time, so a file from a customer needs only a limit on its size. There are two exceptions,
// both with methods of your own types. The time is quadratic in the depth to which types with UnmarshalYAML are
// nested. It is also quadratic in the keys of a mapping, if one of your methods reads these keys or decodes the
// mapping's yaml.Node.
//
// # Your own types
//
// Inside an any, a yaml.Node or a type with the method UnmarshalYAML(*yaml.Node), only aliases and repeated
// keys can be checked. A field of the type *yaml.Node, or with the Node of another library, would not receive its
// value, so anything but null or {} is refused there.
//
// An error from one of your methods, including UnmarshalText, is reported alone, once the file has no other
// mistakes. The method is called again to find the line.
//
// A type that you define from one of this module's, as in "type Fields rewrite.Rule", counts as your own.
//
// # Methods for another library
//
// yaml.v3 skips an UnmarshalYAML that is written for another library, such as gopkg.in/yaml.v3. That is harmless
// if the method only validates, say that a field MaxConns is at most 100. So Unmarshal tests the method on a zero
// value and a copy of the node. The file is refused if the method fails, takes no Node, or gives another value than
// decoding without it.
//
//   - The test may call the method several times and encode its result, so the method, and those of the type's
//     fields, must have no other effects.
//   - The method never sees your defaults, so one that would reset or reject them goes unnoticed.
//   - The method is not called for a value that the type's UnmarshalText reads.
//   - A struct that embeds such a type inherits the method, which does not read the struct's other fields, so give
//     the embedded field a name.
//   - If the method looks for the key maxConns, give the field that name in a tag. Otherwise the method is first
//     given the key as maxconns, and its check of the field can go unnoticed.
//
// If such a method does more than validate, change its import. If the type is not yours, wrap it in a struct whose
// own method passes the result of yaml.Marshal(node) to the other library, with a pointer to the wrapped field. That
// library then sees no anchor outside the value. If a type with a method for the Node of go.yaml.in/yaml/v3 has a
// field with a method for another library, the field's method is skipped without an error, so wrap that field too.
//
// # Methods that take a function
//
// A type with the method UnmarshalYAML(func(any) error) gets all checks, but its keys keep their exact case. To
// learn what the method decodes, Unmarshal first calls it on a zero value, so it must have no other effects.
//
// That call misses whatever the method decodes only with your defaults. Take a method that decodes the settings of
// a plugin only if your defaults list the plugin. Without those defaults, the method either skips the settings or
// fails. If it skips them, an unknown key in them can be lost. If it fails, only unknown and repeated keys are refused
// in them, and unknown keys can still be lost if the file also has one of these:
//
//   - A mapping from which two readers take their keys. Those can be a struct and its inline struct that has
//     UnmarshalYAML(*yaml.Node), or the UnmarshalYAML of a visibility.Config and a method that calls it first.
//   - An ingress.Entry as yaml.Marshal writes it, such as {pattern: {path: /a}} instead of {path: /a}.
func Unmarshal(data []byte, v any) error {
	target := reflect.ValueOf(v)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return fmt.Errorf("rewriteyaml: cannot decode into %T: pass a pointer that is not nil, such as &config", v)
	}
	// Step 1: parse the file into trees of yaml.Nodes, and pick the one document that has content. The checker
	// collects the mistakes of steps 1 to 3, which it calls faults.
	file, syntax := document.ParseTrees(data)
	c := newChecker(file)
	if syntax != nil {
		c.faults = append(c.faults, fault{line: syntax.Position.Line, err: lineError(syntax.Position.Line, syntax.Detail)})
	}
	index := c.onlyDocument()
	if index < 0 && syntax == nil {
		return errEmpty
	}
	// Step 2: bound how much the aliases repeat (aliases.go).
	if index < 0 || !c.checkAliases(file.Documents[index]) {
		return c.err()
	}
	// Step 3: check the tree against the target's type (check.go). The result is a copy in which the keys are
	// spelled as package yaml expects, such as allowedhosts for allowedHosts.
	checked := *file.Documents[index]
	checked.Content = []*yaml.Node{c.value(checked.Content[0], target.Type().Elem(), place{})}
	if len(c.faults) > 0 {
		return c.err()
	}
	// Step 4: let package yaml decode that copy into v, which is untouched so far. locate adds a line to an error.
	// Most files need only the plain decode at the end. The rest is for an UnmarshalYAML that takes a function, and may
	// now decode more than step 3 has seen, as the plugin's settings above. KnownFields refuses unknown keys there, but
	// would also make two readers of one mapping (hasSharedKeys) refuse each other's keys.
	checked.Content[0] = c.inParts(checked.Content[0])
	gainsFromKnownFields := c.hasFailedTrial && !c.hasSharedKeys
	if c.needsKnownFields || gainsFromKnownFields {
		return c.locate(decodeKnownFields(file.Text, index, &substitution{checked.Content[0], v}))
	}
	return c.locate(decode(&checked, v))
}

var errEmpty error = emptyError{}

type emptyError struct{}

func (emptyError) Error() string {
	return "the file is empty: check that it is the right one, and that its lines are not commented out"
}

func (emptyError) Unwrap() error { return io.EOF }

// onlyDocument returns the index of the first document with content, or -1. It reports the others.
func (c *checker) onlyDocument() (index int) {
	index = -1
	for i, d := range c.file.Documents {
		switch {
		case isNull(resolve(d.Content[0])):
		case index < 0:
			index = i
		default:
			c.failf(d, "a second document begins here: join the documents, or delete the second if it is not meant to apply")
		}
	}
	return index
}

// decode is Node.Decode, which ignores unknown keys, with an error in place of a panic.
func decode(n *yaml.Node, v any) error {
	return withoutPanic(func() error { return n.Decode(v) })
}

// decodeKnownFields decodes the document of the file that has the given index. Unlike Node.Decode, a Decoder
// refuses unknown keys, also in the function that it passes to an UnmarshalYAML method.
func decodeKnownFields(text string, index int, v any) error {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	for range index {
		_ = decoder.Decode(new(yaml.Node)) // skips a document, which is known to parse
	}
	return withoutPanic(func() error { return decoder.Decode(v) })
}

// A substitution makes a Decoder, which reads only text, decode the checked tree instead. Both calls of
// unmarshal work on the same root node: the first overwrites it with the checked tree, and the second decodes it.
type substitution struct {
	checked *yaml.Node
	target  any
}

func (s *substitution) UnmarshalYAML(unmarshal func(any) error) error {
	err := unmarshal(&overwriter{s.checked})
	if err != nil {
		return err
	}
	return unmarshal(s.target)
}

// An overwriter replaces the node that it is decoded from.
type overwriter struct{ with *yaml.Node }

func (o *overwriter) UnmarshalYAML(n *yaml.Node) error {
	*n = *o.with
	return nil
}

// withoutPanic turns a panic into an error. Package yaml panics on a struct with an invalid tag, and a
// caller's method may do so on a zero value.
func withoutPanic(f func() error) (err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("decoding has panicked: %v", failure)
		}
	}()
	return f()
}
