package rewritehttp

// Putting a check, such as a login, in front of a part of a backend.

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/internal/serve/notes"
)

// Guard puts check, a middleware such as a login, in front of the paths of next that are at or below one
// of the prefixes, however a client spells them:
//
//	app := rewritehttp.Mount("/app", proxy)
//	mux.Handle("/app/", rewritehttp.Guard(app, requireLogin, "/app/admin"))
//
// A request meets the check when in doubt, and later versions may check more. For the prefix /admin,
// which is the same as /admin/:
//
//	Checked  /admin  /admin/users  /Admin/  /%61dmin/  //admin  /;x/admin  /admin.json  /img/..%2Fa
//	Passed   /  /administrator  /docs/admin  /@scope%2Fname  /cart;jsessionid=1
//
// Dots and "$" at the end of a prefix are ignored, unless its last segment has nothing else. So /admin.v1.
// guards /admin.v1.Users/Delete, and /metrics$ is the same as /metrics.
//
// Write the prefixes with that of any [Mount], as in the example. Guard makes up for a slip there if the Mount
// is around it, or is next itself, but it cannot see one behind a router.
//
// In WebDAV, a request for one path can reach others. So Guard checks every request with a Destination header,
// and every request for a folder above a prefix unless its method is GET, HEAD, POST, PUT, PATCH or OPTIONS.
//
// Prefer [GuardExcept], because Guard cannot know a page's other names, such as /index.php/admin. For
// that reason, guard a folder and not a file such as /admin/index.html, which is also served as /admin/.
//
// A guard goes around the whole handler of every route to its backend, and lists the paths as the client sends them.
// The check itself must exempt no path, extension or method. The manual has [more advice], and a whole login.
//
// The exception is rules that give a protected page a second name which the list leaves open. With Guard, any rule
// for the path can do that: behind a [Handler] that removes /api, both /api/admin and /admin lead to the same page.
// Guard panics for such rules, but cannot see those behind a router or a middleware of yours.
// Run such rules in front of the guard, and list the paths that they produce. Use one [Middleware] for each hook,
// because a Handler would map the login's own redirect:
//
//	rewritehttp.Middleware(program, rewrite.AfterLocation, nil, rewritehttp.Guard(proxy, requireLogin, "/admin"))
//
// A [NewProxy] maps those rules back if no Mount or Handler with rules stands between the two, so let them remove any prefix too.
// Only a rule for the Host belongs behind the guard, because a check may build the address to return to from it.
//
// The guard never sees the result of Forward rules, or the path of a proxy's target. It always checks a path
// without its first slash, as http.StripPrefix can leave it.
//
// A request that skips the check loses SCRIPT_NAME, X-Script-Name, X-Original-URL and X-Rewrite-URL in every
// spelling, because some backends would serve another path for those. That happens in a copy of the request.
//
// A response of next behind the check is kept out of shared caches. It gets one line of Cache-Control, which begins
// with "private" and has lost "public". X-Accel-Expires, Edge-Control and headers such as CDN-Cache-Control are
// deleted, and a Surrogate-Control becomes "no-store" and keeps only its "content". For that, next gets a
// ResponseWriter that supports what a [ResponseWriter] does. The check's own responses are not changed.
//
// Guard calls check once, and refuses nothing. It takes time linear in the header and the path, however many
// prefixes there are. An ordinary request that skips the check costs no allocation.
//
// It panics if next, check or the result of check is nil, if there is no prefix, or if one is empty or
// would make Mount panic, as /admin/* does. It also panics for a prefix that has ";", or that has or needs
// an escape, such as /café, because servers accept too many spellings of those. And it panics if it can see
// a Handler or [Middleware] behind it whose BeforeLocation or AfterLocation rules change the path, unless
// it guards all of "/".
//
// [more advice]: https://github.com/readdress/readdress/blob/main/docs/logins.md
func Guard(next http.Handler, check func(http.Handler) http.Handler, prefixes ...string) http.Handler {
	guarded, err := parseGuardedPrefixes(prefixes)
	if err != nil {
		panic(fmt.Errorf("rewritehttp: Guard: %w", err))
	}
	behind := chainOf(next)
	if behind.movesPaths && !slices.Contains(prefixes, "/") {
		panic("rewritehttp: Guard: rules behind it change the path, and so can give a guarded page an open name, as /admin is for /api/admin: " +
			"list the open paths with GuardExcept, let a Mount remove the prefix, " +
			"or run the rules in a Middleware in front of the guard and list the paths that they produce, such as /admin")
	}
	return newGuard("Guard", next, check, guardedPaths{guarded, behind.mounts}.exempts)
}

// GuardExcept puts check, a middleware such as a login, in front of all paths of next but the open ones:
//
//	mux.Handle("/login", loginPage)
//	mux.Handle("/", rewritehttp.GuardExcept(proxy, requireLogin, "/{$}", "/about", "/static/"))
//
// As in a ServeMux, a path that ends in a slash opens everything below it, and /{$} at the end opens only
// the path with that slash. Only the listed spelling is open, and a listed /café stands for /caf%C3%A9.
// A request meets the check when in doubt, and later versions may check more. For the list above:
//
//	Checked  /admin  /about/  /About  /about;jsessionid=1  /static  /%73tatic/a  /static/..;/admin
//	Passed   /  /?page=2  /about  /static/  /static/a%2Fb
//
// In WebDAV, a request for one path can reach others. So a request with a Destination header is checked unless the
// same listed path opens that URL too. A folder that is open alone is so only for GET, HEAD, POST, PUT, PATCH and
// OPTIONS. That means a path with {$}, and one such as /files if the list also has /files/{$} or a path below it.
// Any other path is open for all methods, so do not list a folder of WebDAV only without its slash.
//
// Place it as described for [Guard], and never list the prefix of a [Mount] as open. Your own login pages get
// routes beside the guard, for each host, and are not listed.
//
// Requests for open paths skip the check, so set an identity header such as X-User in the proxy's Rewrite, as
// in an Example of [NewProxy]. Remove the client's own there, together with spellings such as X_User.
//
// It changes the headers of requests and responses as Guard does. It calls check once, and refuses nothing. It takes
// time linear in the path and the header, and logarithmic in the list. An ordinary request that skips the check
// costs no allocation.
//
// It panics if next, check or the result of check is nil, or if a path is empty or would make [Mount] panic,
// apart from a final /{$}. It also panics for "/", and for a list such as "/app/" and "/app/about", whose
// first path opens more than its author can have meant. For the same reason, it panics for "/app/" around
// Mount("/app", …). Write /{$} or /app/{$} for a front page.
func GuardExcept(next http.Handler, check func(http.Handler) http.Handler, open ...string) http.Handler {
	paths, err := parseOpenPaths(open)
	if err == nil {
		err = paths.checkMount(strings.Join(chainOf(next).mounts, ""))
	}
	if err != nil {
		panic(fmt.Errorf("rewritehttp: GuardExcept: %w", err))
	}
	return newGuard("GuardExcept", next, check, newOpenIndex(paths).exempts)
}

// An exemption reports whether r may skip the check.
type exemption func(r *http.Request) bool

// A guard checks all requests but those that are certainly exempt.
type guard struct {
	next, checked http.Handler
	exempts       exemption
}

// newGuard returns a guard. Its panics name the function that was called.
func newGuard(function string, next http.Handler, check func(http.Handler) http.Handler, exempts exemption) *guard {
	checked, err := applyCheck(check, next)
	if err != nil {
		panic(fmt.Errorf("rewritehttp: %s: %w", function, err))
	}
	return &guard{httpcopy.LendToProxy(next), checked, exempts}
}

func (g *guard) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Method == http.MethodConnect || mayLeadAnywhere(r.URL) || !g.exempts(r):
		notes.Edit(r, func(f *notes.Facts) { f.Checks++ })
		g.checked.ServeHTTP(w, r)
	case hasPathHeader(r.Header):
		passed := *r
		passed.Header = r.Header.Clone()
		maps.DeleteFunc(passed.Header, func(name string, _ []string) bool { return isPathHeader(name) })
		defer httpcopy.ReleaseUnchanged(&passed, r, r.MultipartForm)
		g.next.ServeHTTP(w, &passed)
	default:
		g.next.ServeHTTP(w, r)
	}
}

func applyCheck(check func(http.Handler) http.Handler, next http.Handler) (http.Handler, error) {
	if nilcheck.IsNil(next) {
		return nil, errors.New("the handler is nil: pass the one to protect, such as a proxy")
	}
	if check == nil {
		return nil, errors.New("check is nil: pass a middleware, such as one that requires a login")
	}
	checked := check(withPrivateResponses(httpcopy.LendToProxy(next)))
	if nilcheck.IsNil(checked) {
		return nil, errors.New("check has returned nil: return a handler that calls the given one for the requests that may pass")
	}
	return checked, nil
}

// faultOfLiteralPath says why Mount would refuse a path, in words that follow the quoted path, or returns
// "". It leaves out the remedy, which would be one for rules.
func faultOfLiteralPath(path string) string {
	if path == "" || path[0] != '/' {
		return "does not begin with a slash (a guard applies to all methods and hosts)"
	}
	_, err := compilePrefix(path)
	if err == nil {
		return ""
	}
	if at, ok := errors.AsType[*placeholder.Error](err); ok {
		return fmt.Sprintf("has %s at offset %d", at.Found, at.Offset)
	}
	if isPattern(err) {
		return "is written as a pattern"
	}
	return "is invalid (" + err.Error() + ")"
}

// warningForWildcard ends the message for a path such as /*.css, whose author might next test for it in the check.
func warningForWildcard(path string) string {
	if !strings.Contains(path, "*") {
		return ""
	}
	return "; do not exempt a path or an extension in the check instead, since PHP serves /admin.php/a.css as /admin.php"
}
