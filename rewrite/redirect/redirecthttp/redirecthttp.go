// Package redirecthttp puts a list of redirects in front of a handler of net/http.
package redirecthttp

import (
	"net/http"

	"github.com/readdress/readdress/internal/inspect/inredirect"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// Handler returns a handler that cleans each request's URL with in, and sends the answer of the first
// rule of l that matches. If there is none, or the rule only ends the search, it passes the request
// to next, with the clean URL as [rewritehttp.Middleware] does. A URL that in or l refuses gets 400 with
// the error text. A nil in uses safe defaults, and a nil next answers 404.
//
// The response names in Vary each header that can change the answer for its URL, in one line with
// the names that it already has. That includes a response of next, even if next replaces the header.
// For that, next gets a ResponseWriter that supports what a [rewritehttp.ResponseWriter] does. For
// other URLs it gets the server's own. Put the handler outside any middleware that adds its own line
// of Vary, because some caches read only the last line.
//
// Behind a balancer that ends TLS, put [rewritehttp.TrustHTTPS] around it. Otherwise every request
// counts as http, and a redirect to https never ends.
func Handler(l *redirect.List, in *rewrite.Input, next http.Handler) http.Handler {
	if next == nil {
		next = http.NotFoundHandler()
	}
	return rewritehttp.Middleware(nil, rewrite.AfterLocation, in, &httpcopy.Passage{HandlerFunc: handler{l, next}.serve, Next: next})
}

// A handler gets its requests from a Middleware.
type handler struct {
	list *redirect.List
	next http.Handler
}

func (h handler) serve(w http.ResponseWriter, r *http.Request) {
	u, _ := rewritehttp.URL(r) // the Middleware has checked it
	u = httpcopy.RecordOf(r).BeforeBalancer(u)
	answer, names, err := inredirect.FindVarying(h.list, u, rewritehttp.Of(r))
	if len(names) > 0 {
		varying := httpedit.NewVaryWriter(w, names)
		defer varying.Edit()
		w = varying
	}
	if answer.Rule >= 0 {
		notes.Edit(r, func(f *notes.Facts) { f.Redirect = answer.Rule })
	}
	switch {
	case err != nil:
		notes.Refuse(w, r, err)
	case answer.Status == 0:
		h.next.ServeHTTP(w, r)
	case answer.Location != "":
		w.Header().Set("Location", answer.Location) // http.Redirect would change the path
		w.WriteHeader(answer.Status)
	case answer.Status == http.StatusNoContent, answer.Status == http.StatusResetContent:
		w.WriteHeader(answer.Status)
	default:
		http.Error(w, http.StatusText(answer.Status), answer.Status)
	}
}
