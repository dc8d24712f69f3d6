package visibility

// This file defines the levels of visibility.

import (
	"encoding/json"
	"fmt"
)

// A Level is the visibility of a service. Its numbers and names match the enum
// in Istio's mesh configuration. The zero Level is visible to nobody.
type Level uint8

const (
	Unspecified Level = iota // not set; in a Config it means Public, as in Istio
	None                     // visible to nobody
	Namespace                // visible in the namespace of its owner
	Public                   // visible to every client of the mesh
)

var levelNames = [...]string{"VISIBILITY_UNSPECIFIED", "NONE", "NAMESPACE", "PUBLIC"}

// String returns the text form, such as NAMESPACE.
func (l Level) String() string {
	if int(l) < len(levelNames) {
		return levelNames[l]
	}
	return fmt.Sprintf("Level(%d)", uint8(l))
}

// MarshalText returns the text form, or an error for an unknown Level.
func (l Level) MarshalText() ([]byte, error) {
	if int(l) >= len(levelNames) {
		return nil, fmt.Errorf("visibility: unknown level %d", uint8(l))
	}
	return []byte(l.String()), nil
}

// UnmarshalText reads the text form, which is in upper case. Any other text is an
// error, and leaves l as it is.
func (l *Level) UnmarshalText(text []byte) error {
	for i, name := range levelNames {
		if name == string(text) {
			*l = Level(i)
			return nil
		}
	}
	return fmt.Errorf("visibility: %w", unknownName(string(text), levelNames[1:]))
}

// UnmarshalJSON reads the text form from a JSON string. It ignores null, at which encoding/json/v2 would
// otherwise reset a preset Level to Unspecified, which means Public in a [Config].
func (l *Level) UnmarshalJSON(data []byte) error {
	var text *string
	if json.Unmarshal(data, &text) != nil {
		return l.UnmarshalText(data) // whose error lists the names
	}
	if text == nil {
		return nil
	}
	return l.UnmarshalText([]byte(*text))
}

// Reason returns the status condition reason for l: Public, Namespace, None, or
// "" for any other value.
func (l Level) Reason() string {
	switch l {
	case None:
		return "None"
	case Namespace:
		return "Namespace"
	case Public:
		return "Public"
	}
	return ""
}

// VisibleTo reports whether a client in the namespace client may see a service
// of this level in the namespace owner. An unknown client, "", may see what is
// Public and nothing else; an Index can be stricter, see [IndexOptions].
func (l Level) VisibleTo(owner, client string) bool {
	return l == Public || l == Namespace && client != "" && client == owner
}
