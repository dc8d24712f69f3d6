package httpedit

import (
	"net/http"
	"strings"
)

// KeepOneContentType leaves a single line of that header. It has two if a middleware has preset a default, to which
// httputil has added the backend's type, and clients disagree on which of them counts.
//
// The last line wins, unless the first says all that it does: "text/html; charset=utf-8" stays in front of "text/html".
func KeepOneContentType(header http.Header) {
	types := header["Content-Type"]
	if len(types) < 2 {
		return
	}
	kept := types[len(types)-1]
	if kept == "" || onlyAddsParameters(types[0], kept) {
		kept = types[0]
	}
	header["Content-Type"] = []string{kept}
}

func onlyAddsParameters(longer, shorter string) bool {
	if len(longer) < len(shorter) || !strings.EqualFold(longer[:len(shorter)], shorter) {
		return false
	}
	return strings.HasPrefix(strings.TrimSpace(longer[len(shorter):]), ";")
}
