package httpcopy

// What is left to do when a handler has finished with a copy.

import (
	"mime/multipart"
	"net/http"
)

// Release ends the use of a rewritten copy of r. inherited is the form that r had when it was copied.
func Release(rewritten, r *http.Request, inherited *multipart.Form) {
	if rewritten.Pattern != "" && r.Pattern == "" {
		r.Pattern = rewritten.Pattern
	}
	// Handing the form back would not do, because r may itself be a copy that the server never sees.
	if form := rewritten.MultipartForm; form != nil && form != inherited {
		_ = form.RemoveAll() // as in net/http, there is nobody to tell
	}
}

// ReleaseUnchanged is Release for a request that is r itself, or a copy that no rule has rewritten. Its
// Pattern is what r would have had without the copy, and so replaces that of an outer router.
func ReleaseUnchanged(passed, r *http.Request, inherited *multipart.Form) {
	if passed.Pattern != r.Pattern {
		r.Pattern = passed.Pattern
	}
	Release(passed, r, inherited)
}
