package hostname

import "strings"

// DefaultPort returns the port of http or https, in any letter case, and "" for other schemes.
func DefaultPort(scheme string) string {
	switch {
	case strings.EqualFold(scheme, "http"):
		return "80"
	case strings.EqualFold(scheme, "https"):
		return "443"
	}
	return ""
}
