package routehttp

// The path values of a request.

import (
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/route"
)

// setPathValues gives r the values in a clean path that p, a pattern of t, has matched.
func setPathValues[T any](r *http.Request, t *route.Table[T], p *route.Pattern, path string) {
	unshareValues(r)
	if isExpression(p.Type) {
		for _, c := range inroute.Captures(t, p.Path, path) {
			r.SetPathValue(c.Name, decoded(c.Text))
		}
		return
	}
	hasEscapes := strings.Contains(path, "%")
	for name, value := range p.Params(path) {
		if hasEscapes {
			value = decoded(value)
		}
		r.SetPathValue(name, value)
	}
}

// unshareValues gives r its own copy of the path values that it has. A shallow copy of a request shares them with
// the original, which an outer handler may be reading, even in another goroutine.
func unshareValues(r *http.Request) {
	fields := reflect.ValueOf(r).Elem()
	if len(valueFields) == 2 && fields.Field(valueFields[0].Index[0]).IsZero() && fields.Field(valueFields[1].Index[0]).IsZero() {
		return
	}
	bare := *r
	bare.URL, bare.Header, bare.Trailer, bare.Form, bare.PostForm, bare.MultipartForm = nil, nil, nil, nil, nil, nil
	own := bare.Clone(r.Context()) // the only way to copy the values
	own.URL, own.Header, own.Trailer = r.URL, r.Header, r.Trailer
	own.Form, own.PostForm, own.MultipartForm = r.Form, r.PostForm, r.MultipartForm
	*r = *own
}

// valueFields are the private fields of a request that have its path values. Pattern cannot tell whether there are any,
// because a middleware sets them without it. If net/http renames one, all requests are copied, which a test notices.
var valueFields = slices.DeleteFunc(reflect.VisibleFields(reflect.TypeFor[http.Request]()), func(f reflect.StructField) bool {
	return f.Name != "matches" && f.Name != "otherValues"
})

func isExpression(t route.PathType) bool { return t == route.Regex || t == route.RegexFirst }

// decoded decodes a part of a clean path. It returns a group that ends inside an escape as it is.
func decoded(escaped string) string {
	value, err := url.PathUnescape(escaped)
	if err != nil {
		return escaped
	}
	return value
}
