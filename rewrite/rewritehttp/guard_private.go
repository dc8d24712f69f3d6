package rewritehttp

// Keeping the pages behind a guard's check out of shared caches.

import (
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/notes"
)

// withPrivateResponses returns the handler behind a check, whose responses no cache in front may give to another client.
func withPrivateResponses(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		notes.Edit(r, func(f *notes.Facts) { f.Passes++ })
		private := httpedit.NewWriter(w, privateEditor{})
		defer private.Edit()
		next.ServeHTTP(private, r)
	})
}

type privateEditor struct{}

func (privateEditor) Edit(header http.Header) { httpedit.MakePrivate(header) }
