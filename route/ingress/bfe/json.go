package bfe

// What both JSON formats of BFE must satisfy beyond the syntax.

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// maxDepth is how deep values may nest, which is more than either format has.
const maxDepth = 16

// parseJSON parses a text that must be UTF-8 and have no duplicate names.
func parseJSON(text string) (jsonread.Value, *jsonread.Error) {
	if strings.HasPrefix(text, "\uFEFF") {
		return jsonread.Value{}, &jsonread.Error{Err: errors.New("the file begins with a byte-order mark, which is not JSON: save it as UTF-8 without one")}
	}
	if err := jsonread.CheckText(text); err != nil && err.Err == jsonread.ErrUTF8 {
		return jsonread.Value{}, err
	}
	root, err := jsonread.Parse(text)
	if err != nil {
		return root, &jsonread.Error{Offset: err.Offset, Err: fmt.Errorf("not JSON: %w", err)}
	}
	return root, checkJSON(root, 0)
}

func checkJSON(v jsonread.Value, depth int) *jsonread.Error {
	if kind := v.Kind(); kind == jsonread.String {
		if err := jsonread.CheckText(v.Raw); err != nil {
			return v.Errorf("%w", err)
		}
	} else if depth == maxDepth && (kind == jsonread.List || kind == jsonread.Object) {
		return v.Errorf("nests more than %d deep", maxDepth)
	}
	for _, item := range v.Items() {
		if err := checkJSON(item, depth+1); err != nil {
			return err
		}
	}
	seen := make(map[string]bool)
	for _, m := range v.Members() {
		if seen[m.Name] {
			return m.Key.Errorf("%s appears twice: remove one", quote(m.Name))
		}
		seen[m.Name] = true
		if err := cmp.Or(checkJSON(m.Key, depth), checkJSON(m.Value, depth+1)); err != nil {
			return err
		}
	}
	return nil
}
