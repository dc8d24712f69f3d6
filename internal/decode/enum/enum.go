// Package enum reads the constants of an integer type by name or by number.
package enum

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Names are the names of the constants of T, from 0 on. An empty one is not a name.
type Names[T ~int8 | ~uint8] struct {
	Type  string // with its package, such as route.PathType
	Names []string
	Zero  T // what the number 0 is read as
}

// ReadText sets *out from a name in any letter case, or from a number. It accepts every number
// that T can hold, as a decoder would for an integer; what uses the value validates it.
func (e Names[T]) ReadText(out *T, text []byte) error {
	word := strings.TrimSpace(string(text))
	if i := slices.IndexFunc(e.Names, func(name string) bool { return name != "" && strings.EqualFold(name, word) }); i >= 0 {
		*out = T(i)
		return nil
	}
	if n, err := strconv.ParseInt(word, 0, 64); err == nil && int64(T(n)) == n {
		*out = cmp.Or(T(n), e.Zero)
		return nil
	}
	names := slices.DeleteFunc(slices.Clone(e.Names), func(name string) bool { return name == "" })
	return fmt.Errorf("%.64q is not a %s: write one of %s", word, e.Type, strings.Join(names, ", "))
}

// ReadJSON is ReadText for a JSON string or number. It ignores null.
func (e Names[T]) ReadJSON(out *T, data []byte) error {
	var text string
	switch {
	case string(data) == "null":
		return nil
	case json.Unmarshal(data, &text) == nil:
		data = []byte(text)
	}
	return e.ReadText(out, data)
}
