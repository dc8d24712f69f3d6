package guard

import (
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// blockHeader returns middleware that refuses the requests that spec blocks. spec must be valid.
func blockHeader(spec *policy.HeaderBlock) middleware {
	values, patterns := make(map[string]bool), make([]*regexp.Regexp, len(spec.Patterns))
	for _, value := range spec.Values {
		values[strings.ToLower(value)] = true
	}
	for i, expr := range spec.Patterns {
		patterns[i] = regexp.MustCompile(expr)
	}
	blocked := func(value string) bool {
		return values[strings.ToLower(value)] || slices.ContainsFunc(patterns, func(re *regexp.Regexp) bool { return re.MatchString(value) })
	}
	return func(_ *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if sent := r.Header.Values(spec.Header); slices.ContainsFunc(sent, blocked) || len(sent) == 0 && blocked("") {
				refuse(w, r, http.StatusForbidden)
			} else {
				next.ServeHTTP(w, r)
			}
		})
	}
}
