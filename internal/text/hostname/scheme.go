package hostname

import "strings"

// DefaultPort returns the port of http or https, in any letter case, and "" for other schemes.
func DefaultPort(scheme string) string {
	switch {
	case scheme == "https": // comparing is far cheaper than folding, and mapping back asks for each alias
		return "443"
	case scheme == "http" || strings.EqualFold(scheme, "http"):
		return "80"
	case strings.EqualFold(scheme, "https"):
		return "443"
	}
	return ""
}

// UnusualPort returns the port of an address, or "" for 80 and 443, which the URLs of clients may have too.
func UnusualPort(address string) string {
	_, port := Split(address)
	if port == "80" || port == "443" {
		return ""
	}
	return port
}
