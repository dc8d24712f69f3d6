// Package convert writes entries in other forms, and says what these cannot
// express.
package convert

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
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
	// CodeBypass: a path is not served, because in the output it could pass the
	// requests of a closed path to the same Service. Fix: resolve the errors of the
	// closed path, and make its guard cover those requests.
	CodeBypass ingress.Code = "convert-bypass"
	// CodeListener: a certificate or the https listener of a host is missing from the
	// output, or is on an additional Gateway. Fix: follow the message.
	CodeListener ingress.Code = "convert-listener"
)

// Forms are the values of -to.
func Forms() []string { return []string{"bfe-data", "httproute", "annotations"} }

// Write returns entries in a form and what could not be said in it. The entries
// were read from set.
func Write(form string, entries []ingress.Entry, set *manifests.Set, opts *Options) (out []byte, problems []ingress.Problem, err error) {
	var objects []any
	switch form {
	case "bfe-data":
		out, problems = bfe.Write(entries, nil)
		return append(bytes.TrimRight(out, "\n"), '\n'), problems, nil
	case "httproute":
		objects, problems, err = httproutes(entries, set, opts)
	case "annotations":
		objects, problems = annotations(entries)
		problems = append(problems, lostCertificates(set, "add it to spec.tls")...)
	default:
		err = fmt.Errorf("-to: unknown format %q: write bfe-data, httproute or annotations", form)
	}
	for i := 0; i < len(objects) && err == nil; i++ {
		out, err = appendYAML(out, objects[i])
	}
	return out, problems, err
}

// appendYAML appends the JSON of v as a YAML document, with the fields in the
// order that they have in it.
func appendYAML(dst []byte, v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return nil, err
	}
	unstyle(&root)
	var b bytes.Buffer
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	if err := errors.Join(enc.Encode(&root), enc.Close()); err != nil {
		return nil, err
	}
	if len(dst) > 0 {
		dst = append(dst, "---\n"...)
	}
	return append(dst, b.Bytes()...), nil
}

// unstyle makes YAML's own style of JSON's. Texts that YAML would read as
// something else keep their quotes.
func unstyle(n *yaml.Node) {
	n.Style &^= yaml.FlowStyle
	if _, isBool := document.ParseBool(n.Value); n.Kind == yaml.ScalarNode && n.Tag == "!!str" && !isBool {
		n.Style = 0
	}
	for _, c := range n.Content {
		unstyle(c)
	}
}
