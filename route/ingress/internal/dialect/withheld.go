package dialect

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/route/ingress"
)

// ofProxy are the headers that a proxy has to pass on or sets itself, beside those of framing and X-Forwarded-*.
var ofProxy = strings.Fields("connection cookie forwarded host upgrade x-real-ip")

// Withheld returns what to do in place of an unsupported directive that would replace a request's header by
// value. The backend trusts that header, so the client's own is removed. That is needless if the value comes
// from the very same header, as $http_x_user and %[req.hdr(X-User)] do for X-User.
func Withheld(name, value string) []ingress.HeaderOp {
	lower, value := strings.ToLower(name), strings.ToLower(value)
	isOfProxy := token.IsFraming(name) || slices.Contains(ofProxy, lower) || strings.HasPrefix(lower, "x-forwarded-")
	words := strings.FieldsFunc(strings.ReplaceAll(value, "${", "$"), func(r rune) bool { return strings.ContainsRune(` "'}:;,/=`, r) })
	copiesItself := slices.Contains(words, "$http_"+strings.ReplaceAll(lower, "-", "_")) || strings.Contains(value, "("+lower+")")
	if !token.Is(name) || isOfProxy || copiesItself {
		return nil
	}
	return []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: name}}
}
