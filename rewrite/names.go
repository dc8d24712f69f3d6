package rewrite

// Reading enumerations from configuration files. They are written as numbers.

import "github.com/readdress/readdress/internal/enum"

var (
	dotPolicies = enum.Names[DotSegments]{Type: "rewrite.DotSegments", Names: []string{"RefuseDotSegments", "KeepDotSegments", "ResolveDotSegments"}}
	ops         = enum.Names[Op]{Type: "rewrite.Op", Names: opNames()}
)

func opNames() []string {
	names := make([]string, numOps)
	for op := Op(1); op < numOps; op++ {
		names[op] = op.String()
	}
	return names
}

// UnmarshalText reads a name such as KeepDotSegments, in any letter case, or a number.
func (d *DotSegments) UnmarshalText(text []byte) error { return dotPolicies.ReadText(d, text) }

// UnmarshalJSON reads a name or a number, like [DotSegments.UnmarshalText].
func (d *DotSegments) UnmarshalJSON(data []byte) error { return dotPolicies.ReadJSON(d, data) }

// UnmarshalText reads a name such as SetPath, in any letter case, or a number.
func (op *Op) UnmarshalText(text []byte) error { return ops.ReadText(op, text) }

// UnmarshalJSON reads a name or a number, like [Op.UnmarshalText].
func (op *Op) UnmarshalJSON(data []byte) error { return ops.ReadJSON(op, data) }
