package guard

import (
	"net/http"

	"github.com/readdress/readdress/internal/ingress/blocklist"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// blockHeader returns middleware that refuses the requests that spec blocks. spec must be valid.
func blockHeader(spec *policy.HeaderBlock) middleware {
	list := blocklist.New(spec.Values, spec.Patterns)
	return func(_ *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var received []string
			if call, ok := r.Context().Value(blocklist.CallKey{}).(blocklist.Call); ok {
				received = call.ReceivedValues(spec.Header)
			}
			if list.Blocks(r.Header.Values(spec.Header)) || len(received) > 0 && list.Blocks(received) {
				refuse(w, r, http.StatusForbidden)
			} else {
				next.ServeHTTP(w, r)
			}
		})
	}
}
