package rewritehttp

// Where the root of a mounted handler is for the client.

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// Prefix returns the prefix that has been removed from the client's path, through all enclosing mounts
// and without a final slash. It is escaped as the client wrote it, and is empty if none has been removed.
// It includes a prefix that a [Middleware] has removed, even outside a mount, but not one of http.StripPrefix.
//
// It is for links in pages, as in Prefix(r) + "/login". Outside [Public], do not add it to redirects
// or cookies, since each mount puts its own prefix back into those. It never begins with "//", but a
// rule such as StripPathSegments lets the client choose it, so escape it for HTML like any other text.
//
// A path template or a regular expression for some pages does not change the result, so let a prefix action remove
// the prefix first. An expression such as ^/app/(.+) does not count either, because a link to the front page, /app/, would not match it.
func Prefix(r *http.Request) string { return prefixOf(httpcopy.RecordOf(r)) }

// prefixOf returns the client's path for the root of the handler behind rec, the Record of its latest rewrite.
// It maps the Location "/" back through one mount after the other, from the inside out. In
// Mount("/shop", Mount("/en", app)), "/" becomes "/en/" and then "/shop/en/". Joining the removed prefixes
// instead would be wrong if an outer rule has added the /en that an inner one removes.
func prefixOf(rec *httpcopy.Record) (prefix string) {
	for ; rec != nil; rec = rec.Mount().Earlier() {
		v := inrewrite.ForPrefix(inverseOf(rec, rec.Client(), rewrite.URL{Path: rec.NewPath}, nil), prefix+"/")
		root, isMapped := v.Location(prefix + "/") // if it is not mapped, root is that argument
		if !isMapped && prefix == "" && rec.Mount() != nil {
			// After a rule that replaces /app with /v2, no URL of a client leads to "/". The prefix is /app.
			root = v.Prefix()
		}
		// A template can map the root to a URL with a query, such as /app?v=1, to which no path can be added.
		isPath := strings.HasPrefix(root, "/") && !strings.Contains(root, "?")
		if !isPath {
			root = ""
		}
		prefix = strings.TrimRight(root, "/")
	}
	return prefix
}

// liesBelow reports whether the path of a URL is prefix or lies below it. It is false for an empty prefix.
func liesBelow(reference, prefix string) bool {
	if prefix == "" {
		return false
	}
	u, err := url.Parse(reference)
	return err == nil && pathLiesBelow(u.EscapedPath(), prefix)
}

// pathLiesBelow is liesBelow for an escaped path. It allocates only for an escape.
func pathLiesBelow(path, prefix string) bool {
	path, _ = url.PathUnescape(path) // which is "" if that fails
	prefix, _ = url.PathUnescape(prefix)
	rest, ok := strings.CutPrefix(path, prefix)
	return prefix != "" && ok && (rest == "" || rest[0] == '/')
}

// hasSegments reports whether an escaped path has those of a prefix anywhere. It is false for an empty prefix.
func hasSegments(path, prefix string) bool {
	decoded, _ := url.PathUnescape(path) // which is "" if that fails
	name, _ := url.PathUnescape(prefix)
	return prefix != "" && (strings.Contains(path+"/", prefix+"/") || strings.Contains(decoded+"/", name+"/"))
}

// pathOf returns the path of a URL, as it is written.
func pathOf(url string) string {
	url = withoutTail(url)
	if before, rest, ok := strings.Cut(url, "//"); ok && !strings.Contains(before, "/") {
		host, _, _ := strings.Cut(rest, "/")
		return rest[len(host):]
	}
	return url
}

// withoutTail returns a URL without its query and fragment.
func withoutTail(url string) string {
	url, _, _ = strings.Cut(url, "#")
	url, _, _ = strings.Cut(url, "?")
	return url
}
