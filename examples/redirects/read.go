package main

// This file makes a route of each row.

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/readdress/readdress/examples/redirects/internal/sheet"
	"github.com/readdress/readdress/route"
)

// A redirect is the value of a route.
type redirect struct {
	line     int
	status   int
	from, to *url.URL // to is nil for a page that is gone
	location string   // to, as it is sent

	isDefault bool // the row has no status
	isAlias   bool // the route is another spelling of its row's path
}

// statusFor returns the status for a request. After a 301, a client would repeat a POST as a GET without its body.
func (r redirect) statusFor(method string) int {
	if r.isDefault && method != http.MethodGet && method != http.MethodHead {
		return http.StatusPermanentRedirect
	}
	return r.status
}

// newRoutes takes the results of sheet.Read. It adds the faults of the rows to those.
func newRoutes(list sheet.List, faults []error) ([]route.Route[redirect], []error) {
	var routes []route.Route[redirect]
	for _, r := range list.Rows {
		logInvisible(r)
		logAccent(r)
		if next, err := newRoute(r); err != nil {
			faults = append(faults, fmt.Errorf("line %d: %w", r.Line, err))
		} else {
			logParameter(r)
			routes = append(routes, next)
		}
	}
	if len(routes) == 0 && len(faults) == 0 {
		log.Print("warning: the file has no rows with addresses, so every request gets 404")
	}
	return withSpellings(routes), faults
}

// invisible matches a character without width, except for the joiners that some scripts need.
var invisible = regexp.MustCompile(`[^\P{Cf}\x{200C}\x{200D}]`)

// logInvisible warns of such a character in an address. It is not removed, because broken links
// have them too, and a row may be there to mend one.
func logInvisible(r sheet.Row) {
	found := invisible.FindString(r.From + r.To)
	if found != "" {
		log.Printf("line %d: an address has the invisible character %+q: remove it, or write %s if it is meant", r.Line, found, url.PathEscape(found))
	}
}

// separateAccent matches a combining accent, or a voicing mark of Japanese, as in the file names of a Mac.
var separateAccent = regexp.MustCompile(`[\x{0300}-\x{036F}\x{3099}\x{309A}]`)

// logAccent warns of one in an address. It is not joined to its letter, because that gives another URL.
func logAccent(r sheet.Row) {
	found := separateAccent.FindString(r.From + r.To)
	if found != "" {
		log.Printf("line %d: an address has the accent %+q apart from its letter, while most links have the two as one character: "+
			"type that letter again, or write %s if it is meant", r.Line, found, url.PathEscape(found))
	}
}

// parameter matches one of a path template, such as {slug}.
var parameter = regexp.MustCompile(`\{[\pL_][\pL\d_-]*(?:\.\.\.)?\}`)

// logParameter warns of one in the old address. The table cannot, because it gets the braces escaped.
func logParameter(r sheet.Row) {
	if parameter.MatchString(r.From) {
		logPattern(r.Line)
	}
}

func logPattern(line int) {
	log.Printf("line %d: the old address looks like a pattern, but is matched as it is written", line)
}

func newRedirect(r sheet.Row) (redirect, error) {
	from, err := parse(r.From)
	if err != nil {
		return redirect{}, err
	}
	if r.Cut {
		return redirect{}, errors.New("wrong number of fields: put an address that contains the separator in quotes, or name each column in a header")
	}
	code, err := parseStatus(r.Status)
	if err != nil {
		return redirect{}, err
	}
	if code == http.StatusGone {
		if sheet.IsAddress(r.To) {
			log.Printf("line %d: the status is 410, so the new address is not used", r.Line)
		}
		return redirect{line: r.Line, status: code, from: from}, nil
	}
	if r.To == "" {
		return redirect{}, errors.New(`"" is not an address: write the new one, or the status 410 if the page is gone`)
	}
	to, err := parse(r.To)
	if err != nil {
		return redirect{}, err
	}
	return redirect{line: r.Line, status: code, from: from, to: to, location: to.String(), isDefault: r.Status == ""}, nil
}

func parseStatus(cell string) (int, error) {
	if cell == "" {
		return http.StatusMovedPermanently, nil
	}
	if !slices.Contains([]string{"301", "302", "307", "308", "410"}, cell) {
		return 0, fmt.Errorf("%q is not a status: write 301, 302, 307, 308, 410, permanent or temporary, or give a column that has no status another name", cell)
	}
	return strconv.Atoi(cell)
}

func newRoute(source sheet.Row) (r route.Route[redirect], err error) {
	r.Value, err = newRedirect(source)
	if err != nil {
		return r, err
	}
	from := r.Value.from
	if from.Fragment != "" {
		return r, errors.New("browsers do not send what follows a #: remove that from the old address")
	}
	if err := checkLiteral(source.From); err != nil {
		return r, err
	}
	if path := from.EscapedPath(); strings.Contains(path, "//") {
		return r, fmt.Errorf("%q has an empty segment: write one slash, which matches any number of them", path)
	}
	r.Pattern = route.Pattern{Host: from.Hostname(), Path: from.EscapedPath(), Type: route.Exact}
	query, err := queryOf(from)
	for name, values := range query {
		if len(values) > 1 {
			return r, fmt.Errorf("only the first value of %q can be matched: remove the others", name)
		}
		r.When.Query = append(r.When.Query, route.Condition{Name: name, Value: values[0]})
	}
	return r, err
}

// queryOf returns the parameters of an address as a table sees them, to which ";" is data.
func queryOf(u *url.URL) (url.Values, error) {
	return url.ParseQuery(strings.ReplaceAll(u.RawQuery, ";", "%3B"))
}

// checkLiteral refuses an old address that plainly stands for many pages, all of which would get 404.
func checkLiteral(address string) error {
	const remedy = "the old address looks like a pattern: list each address that it stands for, use package redirect, or write %s if it is meant as text"
	path, _, _ := strings.Cut(address, "?")
	if strings.HasSuffix(path, "/*") {
		return fmt.Errorf(remedy, "%2A for the *")
	}
	for segment := range strings.SplitSeq(path, "/") {
		if segment != "" && parameter.FindString(segment) == segment {
			return fmt.Errorf(remedy, "%7B and %7D for the braces")
		}
	}
	return nil
}

// unescaped matches what cannot stand in a URL. If package url met any of it, it would escape
// the whole path anew, and change the meaning of %2F and "(".
var unescaped = regexp.MustCompile(`[^\w.~:/?#[\]@!$&'()*+,;=%-]`)

// bareHost matches an address that seems to begin with a host, as those in Cloudflare's lists do.
var bareHost = regexp.MustCompile(`^(?:[\pL\d-]+\.)+\pL[\pL\d-]*(?::\d+)?/`)

func parse(address string) (*url.URL, error) {
	const remedy = "begin it with /, http:// or https://"
	if bareHost.MatchString(address) {
		return nil, fmt.Errorf("%q is not an address: it needs a scheme, so begin it with http:// or https://, or with / if it is a path", address)
	}
	if address != "" && !sheet.IsAddress(address) && !strings.Contains(address, "://") {
		return nil, fmt.Errorf("%q is not an address: it has no leading slash and no scheme, so %s", address, remedy)
	}
	u, err := url.Parse(unescaped.ReplaceAllStringFunc(address, url.PathEscape))
	if err != nil {
		return nil, err
	}
	isPath := u.Scheme == "" && u.Host == "" && strings.HasPrefix(u.Path, "/")
	isURL := (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isPath && !isURL {
		return nil, fmt.Errorf("%q is not an address: %s", address, remedy)
	}
	u.Host = inPunycode(u)
	return u, nil
}

// inPunycode returns the host and port of u as clients send them, where package url would write m%C3%BCnchen.
// A host that a table cannot convert stays as it is.
func inPunycode(u *url.URL) string {
	name := strings.TrimSuffix(u.Hostname(), ".")
	if !strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
		return u.Host
	}
	return strings.Replace(u.Host, name, route.Pattern{Host: name}.Canonical().Host, 1)
}
