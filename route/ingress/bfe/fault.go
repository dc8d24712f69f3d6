package bfe

import (
	"fmt"

	"github.com/readdress/readdress/internal/faults/quoted"
)

// A fault is a mistake at a byte offset of an annotation or a condition.
type fault struct {
	at     int
	detail string
}

func faultAt(offset int, format string, args ...any) *fault {
	return &fault{offset, fmt.Sprintf(format, args...)}
}

// quote quotes at most 64 bytes of a text for a message.
func quote(s string) string { return quoted.Text(s, 64) }

func isControl(r rune) bool { return r < ' ' || r == 0x7F }
