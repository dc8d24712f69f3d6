package token

import "strings"

// LowerScheme returns http or https for either in any letter case. Other text stays as it is, for an error to quote.
func LowerScheme(text string) string {
	if scheme := strings.ToLower(text); scheme == "http" || scheme == "https" {
		return scheme
	}
	return text
}
