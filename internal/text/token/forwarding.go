package token

import "bytes"

// IsForwarding reports whether backends take a header for a proxy's statement about the client.
// folded is its name as [Fold] returns it.
func IsForwarding(folded []byte) bool {
	switch string(folded) {
	case "forwarded", "x-real-ip", "x-client-ip", "client-ip", "true-client-ip", "x-cluster-client-ip", "cf-connecting-ip",
		"x-scheme", "x-url-scheme", "front-end-https", "x-original-uri", "x-original-host", "x-original-method", "x-replaced-path",
		"script-name", "x-script-name":
		return true
	}
	return bytes.HasPrefix(folded, []byte("x-forwarded")) || bytes.HasPrefix(folded, []byte("x-original-forwarded"))
}
