package rewritehttp

// Serving a handler below one prefix.

import (
	"cmp"
	"errors"
	"fmt"
	"mime/multipart"
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// Mount serves next, which expects to be at the root, below a path prefix such as /app or /app/:
//
//	mux.Handle("/app/", rewritehttp.Mount("/app", app))
//
// It is a [Handler] that removes the prefix, and so puts it back into redirects and cookies. For links
// in pages, next can ask for the [Prefix]. If a handler's redirects have it already, wrap that in [Public].
//
// The prefix is compared as by [rewrite.TrimPathPrefix], and "" is the same as "/". Other paths get
// 404. Cookies do not get a prefix with a comma or a semicolon.
//
// A mount always cleans the URL with the default [rewrite.Input]. For a stricter policy, put a Handler without
// rules around it. For a laxer one, such as KeepDotSegments, use a Handler with TrimPathPrefix in its place.
//
// It redirects /app to /app/, so that relative links work, and /app//x to /app/x, so that a second
// slash gets nobody past the login that an outer router has for /app/x. These redirects have the status
// 307 and keep the client's query. If an outer handler has changed the path, and the redirect would only lead
// the client back to its own URL, the request is served instead.
//
// If next sets the Pattern of its request, as a ServeMux does, the original request gets the whole
// route when next returns, such as "GET /app/u/{id}". That replaces the Pattern of an outer ServeMux.
//
// If next mirrors a request through a proxy, give the copy a context that does not descend from that of the
// client's request, not even by way of context.WithoutCancel. Otherwise the mount can map the response for
// the mirror's target.
//
// Mount panics if next is nil or the prefix is invalid. That includes a prefix that is written as a
// pattern, such as /app/* or /{tenant}; use Handler for a prefix that varies.
//
// An ordinary request costs one allocation, and one more if next sets a Pattern.
func Mount(prefix string, next http.Handler, more ...string) http.Handler {
	program, err := compilePrefix(cmp.Or(prefix, "/"))
	if isPattern(err) {
		err = fmt.Errorf("%w; Mount takes a literal prefix, and Handler any rules", err)
	}
	if err == nil && nilcheck.IsNil(next) {
		err = errors.New("the handler is nil")
	}
	if err != nil {
		panic(fmt.Errorf("rewritehttp: Mount(%.128q): %w", prefix, err))
	}
	return &mount{prefix: strings.TrimSuffix(prefix, "/"), program: program, next: next, headers: mappedHeaders(more)}
}

// compilePrefix returns the program that removes a prefix. What Lint would only warn of is an error,
// unless it is a mere note.
func compilePrefix(prefix string) (*rewrite.Program, error) {
	if prefix[0] != '/' {
		return nil, errors.New("the prefix does not begin with a slash: write a path such as /app, and leave any method or host to the router")
	}
	program, err := rewrite.Compile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix(prefix)}}, nil)
	if faults, ok := errors.AsType[rewrite.RuleErrors](err); ok {
		return nil, faults[0].Err
	}
	for _, finding := range program.Lint() {
		if !slip.IsNote(finding) {
			return nil, finding.Err
		}
	}
	return program, nil
}

// isPattern reports whether compilePrefix has refused a prefix such as /app/*.
func isPattern(err error) bool {
	_, ok := errors.AsType[*slip.Finding](err)
	return ok
}

type mount struct {
	prefix  string // as it was written, without a final slash
	program *rewrite.Program
	next    http.Handler
	headers *headerList
}

func (m *mount) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var c Change
	oldPath, err := c.compute(m.program, rewrite.AfterLocation, nil, r)
	if err != nil {
		notes.Refuse(w, r, err)
		return
	}
	cut, _, _ := c.Result.Splice()
	if cut == 0 && m.prefix != "" {
		http.NotFound(w, r)
		return
	}
	if location := withOneSlash(r, c.Before.Path, cut); location != "" {
		w.Header().Set("Location", location)
		w.WriteHeader(http.StatusTemporaryRedirect)
		return
	}
	x := new(exchange)
	rewritten := x.begin(w, r, &c, oldPath, m.headers)
	rewritten.Pattern = "" // so that what it has afterwards is from next
	defer x.mount.Loan.End(r)
	defer m.release(rewritten, r, r.MultipartForm)
	defer x.writer.Finish()
	m.next.ServeHTTP(&x.writer, rewritten)
}

// release is like httpcopy.Release, but hands back the whole route.
func (m *mount) release(rewritten, r *http.Request, inherited *multipart.Form) {
	if path := strings.IndexByte(rewritten.Pattern, '/'); path >= 0 { // a method and a host may precede it
		r.Pattern = rewritten.Pattern[:path] + m.prefix + rewritten.Pattern[path:]
	}
	httpcopy.Release(rewritten, r, inherited)
}

// withOneSlash returns the Location for a path that does not have exactly one slash behind the prefix,
// of which cut bytes have been removed. It returns "" for any other, or if the client has written it right.
func withOneSlash(r *http.Request, path string, cut int) string {
	prefix := strings.TrimRight(path[:cut], "/")
	rest := path[len(prefix):]
	if rest != "" && !strings.HasPrefix(rest, "//") {
		return ""
	}
	target, sent := prefix+"/"+strings.TrimLeft(rest, "/"), httpcopy.URLForRedirect(r)
	if sent.Path == target || rest == "" && strings.HasSuffix(sent.Path, "/") {
		return ""
	}
	sent.Path = target
	return sent.Location()
}
