package route

// Reading enumerations from configuration files. They are written as numbers.

import "github.com/readdress/readdress/internal/decode/enum"

var (
	pathTypes = enum.Names[PathType]{Type: "route.PathType", Names: pathTypeNames[:]}
	tests     = enum.Names[Test]{Type: "route.Test", Names: testNames[:]}
)

// UnmarshalText reads a name such as Exact, in any letter case, or a number.
func (t *PathType) UnmarshalText(text []byte) error { return pathTypes.ReadText(t, text) }

// UnmarshalJSON reads a name or a number, like [PathType.UnmarshalText].
func (t *PathType) UnmarshalJSON(data []byte) error { return pathTypes.ReadJSON(t, data) }

// UnmarshalText reads a name such as BeginsWith, in any letter case, or a number.
func (t *Test) UnmarshalText(text []byte) error { return tests.ReadText(t, text) }

// UnmarshalJSON reads a name or a number, like [Test.UnmarshalText].
func (t *Test) UnmarshalJSON(data []byte) error { return tests.ReadJSON(t, data) }
