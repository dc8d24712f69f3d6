// Package codes is the catalogue of diagnostic codes behind "readdress codes".
//
// The meaning and fix of a code come from the doc comment of its constant, by
// way of the generated codes.json. Its example is one file in examples:
//
//	CODE.yaml   a manifest, with the command that reports the code in a comment on line 1
//	CODE.json   a mod_rewrite file for bfe.Read
//	CODE.txt    a fragment of a program, for a code that the tool cannot report
package codes

//go:generate go run -C ../../../.. ./internal/cmd/gencodes

import (
	"embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/faults/names"
)

var (
	//go:embed codes.json
	catalogue []byte
	//go:embed examples
	examples embed.FS
)

// A Code describes one diagnostic code.
type Code struct {
	Name      string   `json:"code"`
	Meaning   string   `json:"meaning"`
	Fix       string   `json:"fix"`
	Constants []string `json:"constants,omitempty"` // in public packages, such as nginx.CodeValue
	Example   Example  `json:"example"`
}

// An Example is an input that produces a code.
type Example struct {
	// Command is the readdress command line or Go function that reports the code
	// for Input. It is empty if Input is a fragment of a program.
	Command string `json:"command,omitempty"`
	Input   string `json:"input"`
}

// Summary returns the first sentence of the meaning.
func (c Code) Summary() string {
	first, _, _ := strings.Cut(c.Meaning, ". ")
	return strings.TrimSuffix(first, ".")
}

// All returns every code, sorted by name.
func All() ([]Code, error) {
	var all []Code
	if err := json.Unmarshal(catalogue, &all); err != nil {
		return nil, fmt.Errorf("reading the embedded codes.json: %w", err)
	}
	for i := range all {
		all[i].Example = example(all[i].Name)
	}
	return all, nil
}

// Find returns the named code. The error for an unknown name suggests similar ones.
func Find(all []Code, name string) (Code, error) {
	lower := strings.ToLower(name)
	var known, similar []string
	for _, c := range all {
		if c.Name == name {
			return c, nil
		}
		known = append(known, c.Name)
		if _, rest, _ := strings.Cut(c.Name, "-"); rest != "" && rest == lower {
			similar = append(similar, c.Name) // the dialect was left out
		}
	}
	suggestion := strings.Join(similar, " or ")
	if suggestion == "" {
		suggestion = names.Nearest(lower, known)
	}
	if suggestion == "" {
		return Code{}, fmt.Errorf(`unknown code %.64q: run "readdress codes" for the list`, name)
	}
	return Code{}, fmt.Errorf("unknown code %q: did you mean %s?", name, suggestion)
}

func example(name string) Example {
	base := "examples/" + name
	if data, err := examples.ReadFile(base + ".yaml"); err == nil {
		comment, input, _ := strings.Cut(string(data), "\n")
		return Example{Command: strings.TrimPrefix(comment, "# "), Input: input}
	}
	if data, err := examples.ReadFile(base + ".json"); err == nil {
		return Example{Command: "bfe.Read", Input: string(data)}
	}
	if data, err := examples.ReadFile(base + ".txt"); err == nil {
		return Example{Input: string(data)}
	}
	return Example{}
}
