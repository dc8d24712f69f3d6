package analysis

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file compares CORS by what a browser permits, because controllers spell the same
// permissions in different ways.

// crossOrigin reports whether the request is a preflight whose result the route decides, and
// describes what the route lets a script from the request's origin do. A preflight that gets no
// permissions counts as decided even if it is forwarded to the backend.
func crossOrigin(r *site.Route, request ingress.CORSRequest, redirected bool) (preflight bool, permitted string) {
	if r == nil || r.Entry.CORS == nil {
		return false, ""
	}
	policy := r.Entry.CORS
	ops, status := r.Compiled.CORS.Respond(nil, request)
	if redirected && (status == 0 || !policy.BeforeRedirect) {
		status = 0
		if policy.SkipRedirect {
			ops = r.Entry.ResponseHeaders
		}
	}
	permitted = permissions(ops, request)
	return status != 0 || !redirected && request.IsPreflight() && permitted == "", permitted
}

// permissions describes what a browser allows after a response with the given header operations. It
// returns "" if the request's origin is not allowed.
func permissions(ops []ingress.HeaderOp, r ingress.CORSRequest) string {
	get := func(name string) (value string) {
		for _, op := range ops {
			if strings.EqualFold(op.Name, "Access-Control-"+name) {
				if op.Op != ingress.AddHeader {
					value = ""
				}
				value = strings.TrimPrefix(value+", "+op.Value, ", ")
			}
		}
		return value
	}
	origin := get("Allow-Origin")
	if r.Origin == "" || origin != "*" && origin != r.Origin {
		return ""
	}
	credentials := get("Allow-Credentials") == "true" && origin != "*"
	list := func(name, requested string) []string {
		value := get(name)
		if value == "*" && !credentials {
			value = requested
		}
		if name != "Allow-Methods" { // browsers compare methods in their letter case
			value = strings.ToLower(value)
		}
		return slices.Compact(slices.Sorted(strings.FieldsSeq(strings.ReplaceAll(value, ",", " "))))
	}
	if !r.IsPreflight() {
		return fmt.Sprint("credentials ", credentials, ", exposed headers ", list("Expose-Headers", "*"))
	}
	const defaultMaxAge = "5" // of the Fetch standard
	return fmt.Sprint("credentials ", credentials, ", methods ", list("Allow-Methods", r.RequestMethod),
		", headers ", list("Allow-Headers", r.RequestHeaders), ", max age ", cmp.Or(get("Max-Age"), defaultMaxAge))
}

var origins = domain{with: `^(?:[a-z][-a-z0-9+.]*://[-a-z0-9_.:\[\]]+|null)$`}

// compareCORS returns requests like base for which two routes permit different things.
func (p *prover) compareCORS(routes [2]*site.Route, base Request, redirected bool) (suspects []Request) {
	exprs, anyOptions := []string{`^https://other\.example$`}, 0
	for _, r := range routes {
		if r != nil && r.Entry.CORS != nil {
			p.assume(assumeBrowser)
			exprs = append(exprs, originExpressions(r.Entry)...)
			if r.Entry.CORS.AnyOptions {
				anyOptions++
			}
		}
	}
	if len(exprs) == 1 {
		return nil
	}
	if anyOptions == 1 {
		p.assume(assumeOptions)
	}
	try := func(method string, headers ...[2]string) {
		r := base
		r.Method, r.Headers = method, slices.Concat(base.Headers, headers)
		request := Request{Method: method, Headers: headers}.ForSite().CORS()
		preflightA, a := crossOrigin(routes[0], request, redirected)
		if preflightB, b := crossOrigin(routes[1], request, redirected); a != b || preflightA != preflightB {
			suspects = append(suspects, r)
		}
	}
	cells := slices.Clone(p.divide(origins, exprs))
	slices.SortStableFunc(cells, func(a, b *regular.Cell) int { return len(b.Matches) - len(a.Matches) })
	for _, c := range cells {
		origin := [2]string{"Origin", c.Example}
		try("", origin)
		if anyOptions == 2 {
			try("OPTIONS", origin)
		}
		// A policy that allows whatever is asked for looks like a fixed list for one preflight, so
		// try two that ask for different things.
		try("OPTIONS", origin, [2]string{"Access-Control-Request-Method", "PUT"}, [2]string{"Access-Control-Request-Headers", "content-type"})
		try("OPTIONS", origin, [2]string{"Access-Control-Request-Method", "DELETE"})
	}
	return suspects
}

// originExpressions returns regular expressions that tell apart the origins which e treats
// differently. It returns at least one.
func originExpressions(e *ingress.Entry) []string {
	labels, allowed := `[^/:+\[\]]+`, slices.Clone(e.CORS.AllowOrigins)
	if e.CORS.SingleLabel {
		labels = `[^/:+\[\].]+`
	}
	for _, op := range e.ResponseHeaders {
		if strings.EqualFold(op.Name, "Access-Control-Allow-Origin") {
			allowed = append(allowed, op.Value)
		}
	}
	exprs := append([]string{"^https://"}, e.CORS.AllowOriginPatterns...)
	for _, origin := range allowed {
		for _, port := range []string{":80", ":443"} { // a default port is dropped
			exprs = append(exprs, "^"+strings.Replace(regexp.QuoteMeta(strings.ToLower(strings.TrimSuffix(origin, port))), `\*`, labels, 1)+"$")
		}
	}
	return slices.Compact(exprs)
}
