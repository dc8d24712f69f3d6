// Package convert writes entries in other forms, and says what these cannot
// express.
package convert

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// Codes of this package.
const (
	// CodeLeftOut: an entry cannot be expressed as rewrite annotations and is omitted.
	// Fix: convert it by hand, or choose another format.
	CodeLeftOut ingress.Code = "convert-left-out"
	// CodePartly: part of an entry cannot be expressed as rewrite annotations; the rest
	// is written. Fix: add that part by hand.
	CodePartly ingress.Code = "convert-partly"
	// CodeDiffers: the output answers the request in the message differently from the
	// source. Fix: run readdress diff on both for the traces, and edit the output if
	// the difference matters.
	CodeDiffers ingress.Code = "convert-differs"
	// CodeHandled: a guard or setting that is listed with -handled is not in the
	// output. Fix: configure it in the new proxy before you apply the output.
	CodeHandled ingress.Code = "convert-handled"
	// CodeBypass: a path is not served, because in the output it could pass the requests of
	// a guarded or closed path to the same Service. As a note, writing it as a regular
	// expression was enough. Fix: give both paths the guard, make the guarded one a prefix,
	// or name the implementation with -gateway-class or -target.
	CodeBypass ingress.Code = "convert-bypass"
	// CodeListener: a certificate or the https listener of a host is missing from the
	// output, or is on an additional Gateway. Fix: follow the message.
	CodeListener ingress.Code = "convert-listener"
	// CodeClass: the source has several ingress classes or Gateways, of which one may be
	// private. Fix: expose each Gateway of the output as its class was exposed, or pass
	// -merge-classes if all may share one.
	CodeClass ingress.Code = "convert-class"
	// CodeTarget: the implementation that will serve the output lacks a feature, or treats
	// a route differently. If that is a guard, the rule has no backends. Fix: follow the
	// message.
	CodeTarget ingress.Code = "convert-target"
)

// Forms are the values of -to.
func Forms() []string { return []string{"bfe-data", "httproute", "annotations"} }

// An output is entries in one of the forms.
type output struct {
	data     []byte
	problems []ingress.Problem // what could not be said in it
	routes   []*gateway.HTTPRoute

	// The keys of these are the results of placeOf.
	origins map[ingress.Source]int // the index of the entry
	rules   map[ingress.Source]*gateway.Rule
}

// placeOf returns the rule of an HTTPRoute, or the path or default backend of an Ingress,
// that an entry was read from.
func placeOf(s ingress.Source) ingress.Source {
	s.Part = ""
	if s.Path < 0 {
		return s.Object()
	}
	return s
}

// Write returns entries in a form and what could not be said in it. The entries
// were read from set. Unlike [Run], it checks nothing, and opts must have no Target.
func Write(form string, entries []ingress.Entry, set *manifests.Set, opts *Options) ([]byte, []ingress.Problem, error) {
	out, err := write(form, entries, nil, set, opts)
	return out.data, out.problems, err
}

func write(form string, entries []ingress.Entry, extras []gateway.Extra, set *manifests.Set, opts *Options) (out *output, err error) {
	out = &output{origins: make(map[ingress.Source]int), rules: make(map[ingress.Source]*gateway.Rule)}
	var objects []any
	switch form {
	case "bfe-data":
		out.data, out.problems = bfe.Write(entries, nil)
		out.data = append(bytes.TrimRight(out.data, "\n"), '\n')
	case "httproute":
		objects, err = out.httproutes(entries, extras, set, opts)
	case "annotations":
		objects, out.problems = annotations(entries, out.origins)
		out.problems = append(out.problems, lostCertificates(set, "add it to spec.tls")...)
	default:
		err = fmt.Errorf("-to: unknown format %q: write bfe-data, httproute or annotations", form)
	}
	for i := 0; i < len(objects) && err == nil; i++ {
		out.data, err = appendYAML(out.data, objects[i])
	}
	return out, err
}

// appendYAML appends the JSON of v as a YAML document, with the fields in the
// order that they have in it.
func appendYAML(dst []byte, v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var root yaml.Node
	if err := yaml.Unmarshal(escapeControls(text), &root); err != nil {
		return nil, err
	}
	unstyle(&root)
	var b bytes.Buffer
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	if err := errors.Join(enc.Encode(&root), enc.Close()); err != nil {
		return nil, err
	}
	return appendDocuments(dst, b.Bytes()), nil
}

// rawControl matches the characters that JSON has as they are, but that YAML refuses or takes for a line break.
var rawControl = regexp.MustCompile(`[\x{7F}-\x{9F}\x{FEFF}\x{FFFE}\x{FFFF}]`)

func escapeControls(text []byte) []byte {
	return rawControl.ReplaceAllFunc(text, func(raw []byte) []byte { return fmt.Appendf(nil, `\u%04x`, bytes.Runes(raw)[0]) })
}

func appendDocuments(dst, documents []byte) []byte {
	if len(dst) > 0 && len(documents) > 0 {
		dst = append(dst, "---\n"...)
	}
	return append(dst, documents...)
}

// unstyle makes YAML's own style of JSON's. Texts that YAML would read as
// something else keep their quotes.
func unstyle(n *yaml.Node) {
	n.Style &^= yaml.FlowStyle
	if _, isBool := yamlread.ParseBool(n.Value); n.Kind == yaml.ScalarNode && n.Tag == "!!str" && !isBool {
		n.Style = 0
	}
	for _, c := range n.Content {
		unstyle(c)
	}
}
