package rewritehttp

// Keeping the pages behind a guard's check out of shared caches.

import (
	"net/http"

	"github.com/readdress/readdress/internal/httpedit"
)

// withPrivateResponses returns a handler whose responses no cache in front may give to another client.
func withPrivateResponses(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		private := httpedit.NewWriter(w, privateEditor{})
		defer private.Edit()
		next.ServeHTTP(private, r)
	})
}

type privateEditor struct{}

func (privateEditor) Edit(header http.Header) { httpedit.MakePrivate(header) }
