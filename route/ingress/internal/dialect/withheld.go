package dialect

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
)

// ofProxy are the headers that a proxy has to pass on or sets itself, beside those of framing.
var ofProxy = strings.Fields(`connection content-type cookie forwarded host upgrade x-real-ip
	x-forwarded-for x-forwarded-host x-forwarded-port x-forwarded-proto x-forwarded-scheme`)

// A Replacement is an unsupported directive that would replace or delete a header of the request.
type Replacement struct {
	Name, Value   string
	IsConditional bool
}

// Withhold returns what to do in its place, and adds that to p, the problem of the directive. The backend trusts
// the header, so the client's own is removed. That is needless if the value comes from the very same header, as
// $http_x_user and %[req.hdr(X-User)] do for X-User. Removing Authorization for a rule that applies to only some
// requests would break all logins, and a backend verifies that header anyway.
func (r Replacement) Withhold(p *ingress.Problem) []ingress.HeaderOp {
	name, value := strings.ToLower(r.Name), strings.ToLower(r.Value)
	isNeeded := token.IsFraming(name) || slices.Contains(ofProxy, name) || r.IsConditional && name == "authorization"
	words := strings.FieldsFunc(strings.ReplaceAll(value, "${", "$"), func(c rune) bool { return strings.ContainsRune(` "'}:;,/=`, c) })
	isFetched := strings.Contains(value, "hdr("+name+")") || strings.Contains(value, "hdr("+name+",")
	copiesItself := isFetched || slices.Contains(words, "$http_"+strings.ReplaceAll(name, "-", "_"))
	if !token.Is(name) || isNeeded || copiesItself {
		return nil
	}
	p.Detail += "; the client's own " + r.Name[:min(len(r.Name), 64)] + " is removed"
	return []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: r.Name}}
}
