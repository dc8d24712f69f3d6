// Package web holds the playground's page and examples, and serves them.
package web

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"

	"github.com/readdress/readdress/cmd/readdress/internal/play"
)

//go:embed page/*.html page/*.css page/*.js page/*.svg examples
var embedded embed.FS

// policy is the Content-Security-Policy. The page has it too, for hosts that send none.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'; trusted-types worker"

// setup is the content of setup.json, the only file of the page that differs
// between the server and the static folder.
type setup struct {
	Wasm     bool         `json:"wasm"`
	MaxQuery int          `json:"maxQuery"`
	Options  play.Options `json:"options"` // from the command line
	Examples []example    `json:"examples"`
}

// An example is an entry of the menu.
type example struct {
	Group string     `json:"group"`
	Title string     `json:"title"`
	State play.Query `json:"state"`
}

// StaticFiles returns, by name, the files of a page that runs the engine itself.
// The caller adds engine.wasm.gz and wasm_exec.js.
func StaticFiles() (map[string][]byte, error) { return pageFiles(setup{Wasm: true}) }

func pageFiles(s setup) (map[string][]byte, error) {
	entries, err := embedded.ReadDir("page")
	if err != nil {
		return nil, err
	}
	files := make(map[string][]byte)
	for _, e := range entries {
		if files[e.Name()], err = embedded.ReadFile("page/" + e.Name()); err != nil {
			return nil, err
		}
	}
	files["index.html"] = bytes.Replace(files["index.html"], []byte("{{policy}}"), []byte(policy), 1)
	s.MaxQuery = play.MaxQuery
	if s.Examples, err = examples(); err != nil {
		return nil, fmt.Errorf("reading the examples: %w", err)
	}
	files["setup.json"], err = json.Marshal(s)
	return files, err
}

// examples reads the menu and fills in the texts of the files that it names.
func examples() (list []example, err error) {
	menu, err := embedded.ReadFile("examples/menu.json")
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(menu, &list); err != nil {
		return nil, err
	}
	for _, e := range list {
		for i, f := range e.State.Files {
			text, err := embedded.ReadFile("examples/" + f.Name)
			if err != nil {
				return nil, err
			}
			e.State.Files[i].Text = string(text)
		}
	}
	return list, nil
}
