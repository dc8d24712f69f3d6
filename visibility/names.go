package visibility

// Reading enumerations from configuration files. They are written as numbers.

import "github.com/readdress/readdress/internal/decode/enum"

var (
	kinds      = enum.Names[Kind]{Type: "visibility.Kind", Names: []string{"ServiceEntry", "Service"}}
	dataPlanes = enum.Names[DataPlane]{Type: "visibility.DataPlane", Names: []string{Envoy: "Envoy", Gateway: "Gateway", Ambient: "Ambient"}, Zero: Ambient}
	unknowns   = enum.Names[Unknown]{Type: "visibility.Unknown", Names: []string{"UnknownDeny", "UnknownPublic", "UnknownAll"}}
)

// UnmarshalText reads a name such as Service, in any letter case, or a number.
func (k *Kind) UnmarshalText(text []byte) error { return kinds.ReadText(k, text) }

// UnmarshalJSON reads a name or a number, like [Kind.UnmarshalText].
func (k *Kind) UnmarshalJSON(data []byte) error { return kinds.ReadJSON(k, data) }

// UnmarshalText reads a name such as Envoy, in any letter case, or a number. Stored files have 0 for Ambient, so 0 is read as that.
func (p *DataPlane) UnmarshalText(text []byte) error { return dataPlanes.ReadText(p, text) }

// UnmarshalJSON reads a name or a number, like [DataPlane.UnmarshalText].
func (p *DataPlane) UnmarshalJSON(data []byte) error { return dataPlanes.ReadJSON(p, data) }

// UnmarshalText reads a name such as UnknownPublic, in any letter case, or a number.
func (u *Unknown) UnmarshalText(text []byte) error { return unknowns.ReadText(u, text) }

// UnmarshalJSON reads a name or a number, like [Unknown.UnmarshalText].
func (u *Unknown) UnmarshalJSON(data []byte) error { return unknowns.ReadJSON(u, data) }
