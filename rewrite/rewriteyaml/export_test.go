package rewriteyaml

import (
	"reflect"

	"github.com/readdress/readdress/internal/decode/document"
)

// KeysForPackageYAML returns how many keys of a mapping package yaml has to compare with each other for a Go map.
func KeysForPackageYAML(text string) int {
	file, _ := document.ParseTrees([]byte(text))
	c := newChecker(file)
	checked := c.value(file.Documents[0].Content[0], reflect.TypeFor[map[string]string](), place{})
	return len(c.inParts(checked).Content) / 2
}
