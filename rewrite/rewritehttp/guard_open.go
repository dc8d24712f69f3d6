package rewritehttp

// The open paths of GuardExcept.

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/escape"
)

type openPath struct {
	text       string // as it was listed
	escaped    string // without {$}
	opensBelow bool
	isFolder   bool // it ends with a slash, or the list has a path below it

	// decoded is the URL.Path of a request in this spelling, if package url gives that no RawPath, and is
	// otherwise empty. Comparing it saves the allocation of URL.EscapedPath.
	decoded string
}

type openPaths []openPath

func parseOpenPaths(texts []string) (openPaths, error) {
	var paths openPaths
	for _, text := range texts {
		p, err := parseOpenPath(text)
		if err != nil {
			return nil, err
		}
		paths = append(paths, p)
	}
	paths.markFolders()
	return paths, paths.checkNesting()
}

func parseOpenPath(text string) (openPath, error) {
	if text == "/" {
		return openPath{}, errors.New(`the path "/" would open everything: write /{$} for the front page alone`)
	}
	literal := text
	if strings.HasSuffix(text, "/{$}") {
		literal = strings.TrimSuffix(text, "{$}")
	}
	if fault := faultOfLiteralPath(literal); fault != "" {
		return openPath{}, fmt.Errorf("the path %.128q %s: write a literal path, such as /about for one page, "+
			"/static/ if everything below that is public, or /{$} for the front page%s", text, fault, warningForWildcard(text))
	}
	p := openPath{text: text, escaped: string(escape.AppendPath(nil, literal)), opensBelow: strings.HasSuffix(text, "/")}
	var parsed url.URL
	httpcopy.SetPath(&parsed, p.escaped)
	if parsed.RawPath == "" {
		p.decoded = parsed.Path
	}
	return p, nil
}

// markFolders sets isFolder. A server of WebDAV deletes a folder whether or not its name has a final slash.
func (paths openPaths) markFolders() {
	folders := make(map[string]bool) // without a final slash
	for _, p := range paths {
		for i := range len(p.escaped) {
			if p.escaped[i] == '/' {
				folders[p.escaped[:i]] = true
			}
		}
	}
	for i, p := range paths {
		paths[i].isFolder = folders[strings.TrimSuffix(p.escaped, "/")]
	}
}

// checkNesting refuses a path that another one opens already. Their author has taken /app/ for one page.
func (paths openPaths) checkNesting() error {
	folders := make(map[string]string) // from the escaped path to the listed one
	for _, p := range paths {
		if p.opensBelow {
			folders[p.escaped] = p.text
		}
	}
	for _, p := range paths {
		end := 0
		for segment := range strings.SplitAfterSeq(p.escaped, "/") {
			end += len(segment)
			folder, isListed := folders[p.escaped[:end]]
			isItself := p.opensBelow && end == len(p.escaped)
			if isListed && !isItself {
				return fmt.Errorf("the path %.128q opens everything below it, including %.128q: "+
					"write %.128q for that page alone, or remove the longer path if all of that should be open", folder, p.text, folder+"{$}")
			}
		}
	}
	return nil
}

// checkMount refuses a folder that has all of a mount, given by its decoded prefix, so that nothing would be checked.
func (paths openPaths) checkMount(prefix string) error {
	for _, p := range paths {
		if folder, _ := url.PathUnescape(p.escaped); p.opensBelow && strings.HasPrefix(prefix+"/", folder) {
			return fmt.Errorf("the path %.128q opens everything in the mount %.128q: "+
				"write %.128q for its front page alone, or remove the guard if all of that should be open", p.text, prefix, prefix+"/{$}")
		}
	}
	return nil
}

// An openIndex has the open paths in two orders, one for each spelling that openPath.opens compares.
type openIndex struct{ byEscaped, byDecoded openPaths }

func newOpenIndex(paths openPaths) *openIndex {
	x := &openIndex{slices.Clone(paths), slices.Clone(paths)}
	slices.SortFunc(x.byEscaped, func(a, b openPath) int { return strings.Compare(a.escaped, b.escaped) })
	slices.SortFunc(x.byDecoded, func(a, b openPath) int { return strings.Compare(a.decoded, b.decoded) })
	return x
}

func (x *openIndex) exempts(r *http.Request) bool {
	p := x.candidate(r.URL)
	if p == nil || !p.opens(r.URL) {
		return false
	}
	reachesGuarded := p.isFolder && !p.opensBelow && mayReachBelow(r)
	return !reachesGuarded && p.opensAll(r.Header[destination])
}

// candidate returns the last path that does not sort after that of u, or nil. No other one can open u, because
// whatever sorts between a folder and a path in it is in that folder too, which checkNesting refuses.
func (x *openIndex) candidate(u *url.URL) *openPath {
	paths := x.byDecoded
	var end int
	if u.RawPath == "" {
		end = sort.Search(len(paths), func(i int) bool { return paths[i].decoded > u.Path })
	} else {
		paths = x.byEscaped
		end = sort.Search(len(paths), func(i int) bool { return paths[i].escaped > u.RawPath })
	}
	if end == 0 {
		return nil
	}
	return &paths[end-1]
}

// opensAll reports whether p opens each of the URLs, which are absolute or begin with a slash.
func (p openPath) opensAll(urls []string) bool {
	for _, text := range urls {
		u, err := url.ParseRequestURI(text)
		if err != nil || mayLeadAnywhere(u) || !p.opens(u) {
			return false
		}
	}
	return true
}

// opens does not call u.EscapedPath, which turns /static%2Fa| into /static/a%7C. A proxy keeps that %2F.
func (p openPath) opens(u *url.URL) bool {
	if u.RawPath != "" {
		return p.matches(u.RawPath, p.escaped)
	}
	return p.decoded != "" && p.matches(u.Path, p.decoded)
}

func (p openPath) matches(requested, listed string) bool {
	return requested == listed || p.opensBelow && strings.HasPrefix(requested, listed)
}
