package routehttp

// The path values of a request.

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/route"
)

// setPathValues gives r the values in a clean path that p, a pattern of t, has matched.
func setPathValues[T any](r *http.Request, t *route.Table[T], p *route.Pattern, path string) {
	if isExpression(p.Type) {
		for _, c := range inroute.Captures(t, p.Path, path) {
			setPathValue(r, c.Name, decoded(c.Text))
		}
		return
	}
	hasEscapes := strings.Contains(path, "%")
	for name, value := range p.Params(path) {
		if hasEscapes {
			value = decoded(value)
		}
		setPathValue(r, name, value)
	}
}

// setPathValue sets a value in r alone. A shallow copy of a request shares its path values with the original, so
// replacing one would also change what the handlers outside a mount read as the value of their own route.
func setPathValue(r *http.Request, name, value string) {
	if r.PathValue(name) != "" {
		own := r.Clone(r.Context()) // the only way to copy the values
		own.URL, own.Header, own.Trailer = r.URL, r.Header, r.Trailer
		own.Form, own.PostForm, own.MultipartForm = r.Form, r.PostForm, r.MultipartForm
		*r = *own
	}
	r.SetPathValue(name, value)
}

func isExpression(t route.PathType) bool { return t == route.Regex || t == route.RegexFirst }

// decoded decodes a part of a clean path. It returns a group that ends inside an escape as it is.
func decoded(escaped string) string {
	value, err := url.PathUnescape(escaped)
	if err != nil {
		return escaped
	}
	return value
}
