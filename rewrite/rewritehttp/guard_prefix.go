package rewritehttp

// The prefixes of Guard, and the paths that a server might read as one of them.

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

// maxEnding bounds the work of a search for each byte of a path. A shorter ending can only match more.
const maxEnding = 32

// guardedPrefixes has each prefix as a name without a final slash, and each of its segments as a folder.
type guardedPrefixes struct{ root *nameTree }

func parseGuardedPrefixes(texts []string) (guardedPrefixes, error) {
	if len(texts) == 0 {
		return guardedPrefixes{}, errors.New("there is no prefix: name one, such as /admin, or use GuardExcept to check every path")
	}
	prefixes := guardedPrefixes{new(nameTree)}
	for _, text := range texts {
		if fault := faultOfLiteralPath(text); fault != "" {
			return guardedPrefixes{}, fmt.Errorf("the prefix %.128q %s: write a literal path such as /admin, which also guards "+
				"everything below it but not /admin-api, or list the open paths with GuardExcept%s", text, fault, warningForWildcard(text))
		}
		if i := strings.IndexFunc(text, hasManySpellings); i >= 0 {
			c, _ := utf8.DecodeRuneInString(text[i:])
			folder, _ := path.Split(text[:i]) // a part of the segment would not cover the page
			return guardedPrefixes{}, fmt.Errorf("the prefix %.128q has %q at offset %d, which servers accept in too many spellings: "+
				"guard all of %.128q, or list the open paths with GuardExcept", text, c, i, folder)
		}
		prefixes.add(text)
	}
	return prefixes, nil
}

// add stores folders without their final dots, so that /a./b also guards /a/b, as it must on Windows. A request
// that has those dots is then found as a disguise.
func (prefixes guardedPrefixes) add(text string) {
	folders, last := path.Split(strings.ToLower(strings.TrimSuffix(text, "/")))
	// As parts of the name, the final dot of a gRPC package and the anchor of an expression would miss their pages.
	name := cmp.Or(strings.TrimRight(last, ".$"), last)
	ending := name[max(0, len(name)-maxEnding):]
	parent, folder := prefixes.root, prefixes.root
	for segment := range strings.SplitSeq(folders+name, "/") {
		parent, folder = folder, folder.grow(plainName(segment)+"/")
		folder.endings = cmp.Or(folder.endings, new(nameTree))
		folder.endings.grow(ending).endsName = true
	}
	parent.grow(name).endsName = true
}

// hasManySpellings is true for ";", and for whatever begins or needs an escape.
func hasManySpellings(c rune) bool {
	return c == ';' || c >= utf8.RuneSelf || escape.Class[c]&escape.Path == 0
}

// guardedPaths are the prefixes of a Guard, which apply to the path as it arrives, as the mounts around the guard
// have got it, and as those inside pass it on.
type guardedPaths struct {
	prefixes guardedPrefixes
	mounts   []string // their decoded prefixes without a final slash, the outermost first
}

// A chain is what a guard can see of the handlers behind it. It ends at a router, at a handler of the user's, or
// at one whose rules change the path before the hook Forward.
type chain struct {
	mounts     []string // their decoded prefixes without a final slash, the outermost first
	movesPaths bool     // it ends at such rules
}

func chainOf(h http.Handler) (c chain) {
	for {
		switch link := h.(type) {
		case *mount:
			decoded, _ := url.PathUnescape(link.prefix) // Mount has checked it
			c.mounts = append(c.mounts, decoded)
			h = link.next
		case *guard:
			h = link.next
		case *public:
			h = link.next
		case *httpcopy.Passage:
			if link.Touches&rewrite.PathChanged != 0 {
				return chain{c.mounts, true}
			}
			h = link.Next
		default:
			return c
		}
	}
}

func (g guardedPaths) exempts(r *http.Request) bool {
	path, reachesBelow := r.URL.Path, mayReachBelow(r)
	if len(r.Header[destination]) > 0 || g.prefixes.mayBeReached(path, reachesBelow) {
		return false
	}
	for m := httpcopy.RecordOf(r).Mount(); m != nil; m = m.Earlier().Mount() {
		if g.prefixes.mayBeReached(m.Original.URL.Path, reachesBelow) {
			return false
		}
	}
	for _, mount := range g.mounts {
		rest, isMounted := cutMount(path, mount)
		if !isMounted {
			break // and the mount answers 404
		}
		if g.prefixes.mayBeReached(rest, reachesBelow) {
			return false
		}
		path = rest
	}
	return true
}

// cutMount returns what follows the prefix of a mount in a decoded path. It also finds /a/b in /a//b/c
// and /./a/b/c, since a cleaner may stand before the mount.
func cutMount(path, prefix string) (rest string, ok bool) {
	for {
		var wanted, found string
		wanted, prefix = cutName(prefix)
		if wanted == "" {
			return cmp.Or(path, "/"), true
		}
		found, path = cutName(path)
		if found != wanted {
			return "", false
		}
	}
}

// cutName returns the first segment of path that is neither empty nor ".", if any, and what follows it.
func cutName(path string) (name, rest string) {
	for path != "" {
		name, _, _ = strings.Cut(path[1:], "/")
		path = path[1+len(name):]
		if name != "" && name != "." {
			return name, path
		}
	}
	return "", ""
}

// mayBeReached reports whether a request for a decoded path may reach a guarded one. reachesBelow says that it
// also acts on all that is below its path.
func (prefixes guardedPrefixes) mayBeReached(path string, reachesBelow bool) bool {
	return prefixes.root.begins(path) || prefixes.mayBeDisguisedIn(path) || reachesBelow && prefixes.mayLieBelow(path)
}

// mayLieBelow reports whether some server might read a decoded path as a folder above a prefix, as it might /files,
// /FILES/. and /files;x for /files/private.
func (prefixes guardedPrefixes) mayLieBelow(path string) bool {
	if strings.HasPrefix(path, "//") { // which can be read as a host
		return true
	}
	folder := prefixes.root.child('/')
	for segment := range strings.SplitSeq(path, "/") {
		name := plainName(segment)
		if strings.ContainsAny(name, `%\`) { // see mayBeDroppedOrDivided
			return true
		}
		if name != "" {
			folder = folder.subfolder(name)
		}
		if folder == nil {
			return false
		}
		if strings.Contains(segment, ";") { // the further slashes may be escaped ones, within the parameter
			return true
		}
	}
	return true
}

// plainName returns a segment without what some servers ignore: a parameter, outer spaces and final dots.
func plainName(segment string) string {
	name, _, _ := strings.Cut(segment, ";")
	return strings.TrimLeft(strings.TrimRight(name, ". "), " ")
}

// mayBeDisguisedIn reports whether some server might find a prefix in a decoded path that does not begin with it. It predicts
// no server, but relies on what all have in common: with no ".." to follow, a plain segment stays what and where it is.
// So the plain segments at the start choose a folder, and from the first other one on, any prefix in that folder may end anywhere.
func (prefixes guardedPrefixes) mayBeDisguisedIn(path string) bool {
	folder, rest := prefixes.root.child('/'), strings.TrimPrefix(path, "/")
	for folder != nil && rest != "" {
		segment, after, _ := strings.Cut(rest, "/")
		if mayBeDroppedOrDivided(segment) {
			maySpellAnything := strings.Contains(rest, "%") // to a server that decodes it again
			return maySpellAnything || folder.endings.occursIn(rest)
		}
		folder, rest = folder.subfolder(segment), after
	}
	return false
}

// mayBeDroppedOrDivided reports whether some server takes a segment for another one, for none, or for several.
func mayBeDroppedOrDivided(segment string) bool {
	var (
		mayBeMerged      = segment == ""                   // as by nginx, and //x can also be read as a host
		mayLoseDots      = strings.HasSuffix(segment, ".") // "." is resolved, and Windows reads "app." as "app"
		mayBeTrimmed     = strings.Contains(segment, " ")  // as by Windows, and by Spring's older matcher
		mayHaveParameter = strings.Contains(segment, ";")  // which Tomcat removes
		mayHaveSeparator = strings.Contains(segment, `\`)  // for Windows, and for the URL parsers of Node.js
		mayBeDecoded     = strings.Contains(segment, "%")  // again, as behind a second proxy
	)
	return mayBeMerged || mayLoseDots || mayBeTrimmed || mayHaveParameter || mayHaveSeparator || mayBeDecoded
}
