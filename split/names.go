package split

// Reading enumerations from configuration files. They are written as numbers.

import "github.com/readdress/readdress/internal/decode/enum"

var (
	schedules = enum.Names[Schedule]{Type: "split.Schedule", Names: []string{"Tijdeman", "SmoothWRR"}}
	namings   = enum.Names[Names]{Type: "split.Names", Names: []string{"Injective", "NKG"}}
	rowStyles = enum.Names[Rows]{Type: "split.Rows", Names: []string{"Star", "Percent"}}
)

// UnmarshalText reads a name such as SmoothWRR, in any letter case, or a number.
func (s *Schedule) UnmarshalText(text []byte) error { return schedules.ReadText(s, text) }

// UnmarshalJSON reads a name or a number, like [Schedule.UnmarshalText].
func (s *Schedule) UnmarshalJSON(data []byte) error { return schedules.ReadJSON(s, data) }

// UnmarshalText reads a name such as NKG, in any letter case, or a number.
func (n *Names) UnmarshalText(text []byte) error { return namings.ReadText(n, text) }

// UnmarshalJSON reads a name or a number, like [Names.UnmarshalText].
func (n *Names) UnmarshalJSON(data []byte) error { return namings.ReadJSON(n, data) }

// UnmarshalText reads a name such as Percent, in any letter case, or a number.
func (r *Rows) UnmarshalText(text []byte) error { return rowStyles.ReadText(r, text) }

// UnmarshalJSON reads a name or a number, like [Rows.UnmarshalText].
func (r *Rows) UnmarshalJSON(data []byte) error { return rowStyles.ReadJSON(r, data) }
