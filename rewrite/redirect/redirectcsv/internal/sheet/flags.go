package sheet

// This file reads the columns with a name such as "permanent", which say true or false.

import (
	"fmt"
	"regexp"
	"strings"
)

// A flag is a column that says true or false in place of a status.
type flag struct {
	column      int
	name        string
	isTemporary bool // true means temporary, and not permanent
}

// flagName matches the letters of the name of a flag, such as "permanent", "isTemporary" or "Permanent redirect (Y/N)".
var flagName = regexp.MustCompile(`^(?:is|moved|redirect)*(?:permanent|permanently|(temporary|temporarily))(?:redirect)?(?:yn|yesno|truefalse)?$`)

func (s sheet) flagColumns(c columns) (flags []flag) {
	for column, name := range s.header.cells {
		match := flagName.FindStringSubmatch(lettersOf(name))
		if match != nil && !c.isRead(column) {
			flags = append(flags, flag{column, name, match[1] != ""})
		}
	}
	return flags
}

// saysTemporary reads a cell of f. An empty one says nothing, like an empty status.
func (f flag) saysTemporary(cell string) (bool, error) {
	switch strings.ToLower(cell) {
	case "":
		return false, nil
	case "true", "yes", "y", "on", "1":
		return f.isTemporary, nil
	case "false", "no", "n", "off", "0":
		return !f.isTemporary, nil
	}
	return false, fmt.Errorf("%.128q in the column %.128q is neither true nor false: write one of those, or put a number in a column status", cell, f.name)
}
