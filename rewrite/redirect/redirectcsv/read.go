package redirectcsv

// This file makes a route of each row.

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
	"github.com/readdress/readdress/route"
)

// A redirect is what a row says. It is the value of the row's routes.
type redirect struct {
	line      int
	status    int
	isDefault bool // the row has no status

	from      *url.URL
	host      string     // of from, as hostOf spells it
	selecting url.Values // the parameters of from

	// The other fields are zero for a page that is gone.
	to       *url.URL
	location string       // to, as it is sent
	arrival  *rewrite.URL // see arrivalAt
	tested   pathTests    // what the old addresses with the path of arrival ask for
}

// A rowRoute is a route that leads to a row.
type rowRoute = route.Route[*redirect]

// statusFor returns the status for a request. After a 301, a client would repeat a POST as a GET without its body.
func (r *redirect) statusFor(method string) int {
	if r.isDefault && method != http.MethodGet && method != http.MethodHead {
		return http.StatusPermanentRedirect
	}
	return r.status
}

// newRoutes returns a route for each valid row.
func (b *builder) newRoutes(rows []sheet.Row) (routes []rowRoute) {
	for _, row := range rows {
		b.warnOfInvisible(row)
		b.warnOfAccent(row)
		next, err := newRoute(row)
		if err != nil {
			b.faults.AddAt(row.Line, "%w", err)
			continue
		}
		if next.Value.to == nil && sheet.IsAddress(row.To) {
			b.warnings.AddAt(row.Line, "the status is 410, so the new address is not used")
		}
		if parameter.MatchString(row.From) { // the table cannot see that, because it gets the braces escaped
			b.warnOfPattern(row.Line)
		}
		routes = append(routes, next)
	}
	if len(rows) == 0 {
		b.warnings.Addf("warning: the file has no rows with addresses, so nothing is redirected")
	}
	return routes
}

// invisible matches a character without width, except for the joiners that some scripts need.
var invisible = regexp.MustCompile(`[^\P{Cf}\x{200C}\x{200D}]`)

// warnOfInvisible warns of such a character in an address. It is not removed, because broken links
// have them too, and a row may be there to mend one.
func (b *builder) warnOfInvisible(r sheet.Row) {
	found := invisible.FindString(r.From + r.To)
	if found != "" {
		b.warnings.AddAt(r.Line, "an address has the invisible character %+q: remove it, or write %s if it is meant", found, url.PathEscape(found))
	}
}

// separateAccent matches a combining accent, or a voicing mark of Japanese, as in the file names of a Mac.
var separateAccent = regexp.MustCompile(`[\x{0300}-\x{036F}\x{3099}\x{309A}]`)

// warnOfAccent warns of one in an address. It is not joined to its letter, because that gives another URL.
func (b *builder) warnOfAccent(r sheet.Row) {
	found := separateAccent.FindString(r.From + r.To)
	if found != "" {
		b.warnings.AddAt(r.Line, "an address has the accent %+q apart from its letter, while most links have the two as one character: "+
			"type that letter again, or write %s if it is meant", found, url.PathEscape(found))
	}
}

// parameter matches one of a path template, such as {slug}.
var parameter = regexp.MustCompile(`\{[\pL_][\pL\d_-]*(?:\.\.\.)?\}`)

func (b *builder) warnOfPattern(line int) {
	b.warnings.AddAt(line, "the old address looks like a pattern, but is matched as it is written")
}

func newRedirect(r sheet.Row) (*redirect, error) {
	from, err := parse(r.From)
	if err != nil {
		return nil, err
	}
	if r.Cut {
		return nil, errors.New("wrong number of fields: put an address that contains the separator in quotes, or name each column in a header")
	}
	code, err := parseStatus(r.Status)
	if err != nil {
		return nil, err
	}
	if code == http.StatusGone {
		return &redirect{line: r.Line, status: code, from: from}, nil
	}
	if r.To == "" {
		return nil, errors.New(`"" is not an address: write the new one, or the status 410 if the page is gone`)
	}
	to, err := parse(r.To)
	if err != nil {
		return nil, err
	}
	return &redirect{
		line: r.Line, status: code, isDefault: r.Status == "",
		from: from, to: to, location: to.String(), arrival: arrivalAt(to),
	}, nil
}

func parseStatus(cell string) (int, error) {
	if cell == "" {
		return http.StatusMovedPermanently, nil
	}
	if !slices.Contains([]string{"301", "302", "307", "308", "410"}, cell) {
		return 0, fmt.Errorf("%.128q is not a status: write 301, 302, 307, 308, 410, permanent or temporary, or give a column that has no status another name", cell)
	}
	return strconv.Atoi(cell)
}

// maxParameters limits the query of an old address, because a table is slow to index a route with thousands of conditions.
const maxParameters = 256

func newRoute(source sheet.Row) (r rowRoute, err error) {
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
		return r, fmt.Errorf("%.128q has an empty segment: write one slash, which matches any number of them", path)
	}
	r.Pattern = route.Pattern{Host: from.Hostname(), Path: from.EscapedPath(), Type: route.Exact}
	if strings.Count(from.RawQuery, "&") >= maxParameters {
		return r, fmt.Errorf("the old address has more than %d parameters: keep only those that choose the page", maxParameters)
	}
	query, err := url.ParseQuery(strings.ReplaceAll(from.RawQuery, ";", "%3B")) // to a table, ";" is data
	if err != nil {
		return r, adviseOnEscape(err)
	}
	r.Value.selecting = query
	r.Value.host = hostOf(from)
	for _, name := range slices.Sorted(maps.Keys(query)) {
		values := query[name]
		if len(values) > 1 {
			return r, fmt.Errorf("only the first value of %.128q can be matched: remove the others", name)
		}
		r.When.Query = append(r.When.Query, route.Condition{Name: name, Value: values[0]})
	}
	return r, nil
}

// adviseOnEscape adds the remedy to an error of package url that is about a percent sign.
func adviseOnEscape(err error) error {
	if _, ok := errors.AsType[url.EscapeError](err); ok {
		return fmt.Errorf("%w: write %%25 if the percent sign is meant as text", err)
	}
	return err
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
		return nil, fmt.Errorf("%.128q is not an address: it needs a scheme, so begin it with http:// or https://, or with / if it is a path", address)
	}
	if address != "" && !sheet.IsAddress(address) && !strings.Contains(address, "://") {
		return nil, fmt.Errorf("%.128q is not an address: it has no leading slash and no scheme, so %s", address, remedy)
	}
	u, err := url.Parse(unescaped.ReplaceAllStringFunc(address, url.PathEscape))
	if err != nil {
		return nil, fmt.Errorf("%.128q is not an address: %.256w", address, adviseOnEscape(errors.Unwrap(err)))
	}
	isPath := u.Scheme == "" && u.Host == "" && strings.HasPrefix(u.Path, "/")
	isURL := (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isPath && !isURL {
		return nil, fmt.Errorf("%.128q is not an address: %s", address, remedy)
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
