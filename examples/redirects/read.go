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

	"github.com/readdress/readdress/route"
)

// A redirect is the value of a route.
type redirect struct {
	line     int
	status   int
	from, to *url.URL // to is nil for a page that is gone
	location string   // to, as it is sent
}

func read(data []byte) (routes []route.Route[redirect], faults []error) {
	rows, faults := readRows(data)
	for _, r := range rows {
		if r.hidesRow {
			log.Printf("line %d: a quoted cell goes on in the lines below, which are not read as rows: if they are rows, remove the quotes", r.line)
		}
	}
	header, list := cutHeader(rows)
	c, err := sheet{header, list}.columns()
	if err != nil {
		return nil, append(faults, err)
	}
	for _, r := range list {
		logInvisible(r, c)
		if next, err := newRoute(r, c); err != nil {
			faults = append(faults, fmt.Errorf("line %d: %w", r.line, err))
		} else {
			routes = append(routes, next)
		}
	}
	if len(routes) == 0 && len(faults) == 0 {
		log.Print("warning: the file has no rows with addresses, so every request gets 404")
	}
	return routes, faults
}

// invisible matches a character without width, except for the joiners that some scripts need.
var invisible = regexp.MustCompile(`[^\P{Cf}\x{200C}\x{200D}]`)

// logInvisible warns of such a character in an address. It is not removed, because broken links
// have them too, and a row may be there to mend one.
func logInvisible(r row, c columns) {
	found := invisible.FindString(r.cell(c.from) + r.cell(c.to))
	if found != "" {
		log.Printf("line %d: an address has the invisible character %+q: remove it, or write %s if it is meant", r.line, found, url.PathEscape(found))
	}
}

func newRedirect(r row, c columns) (redirect, error) {
	from, err := parse(r.cell(c.from))
	if err != nil {
		return redirect{}, err
	}
	if isCut(r, c) {
		return redirect{}, errors.New("wrong number of fields: put an address that contains the separator in quotes, or name each column in a header")
	}
	code, err := parseStatus(r.cell(c.status))
	if err != nil {
		return redirect{}, err
	}
	if code == http.StatusGone {
		if isAddress(r.cell(c.to)) {
			log.Printf("line %d: the status is 410, so the new address is not used", r.line)
		}
		return redirect{line: r.line, status: code, from: from}, nil
	}
	if r.cell(c.to) == "" {
		return redirect{}, errors.New(`"" is not an address: write the new one, or the status 410 if the page is gone`)
	}
	to, err := parse(r.cell(c.to))
	if err != nil {
		return redirect{}, err
	}
	return redirect{r.line, code, from, to, to.String()}, nil
}

// isCut reports whether r has more cells than the other rows, and one may be the end of an address.
func isCut(r row, c columns) bool {
	if c.width == 0 || len(r.cells) <= c.width || !slices.ContainsFunc(r.cells[c.width:], isFilled) {
		return false
	}
	next := max(c.from, c.to) + 1
	return next != c.status && r.cell(next) != "" && !strings.Contains(r.cell(next), " ")
}

func parseStatus(cell string) (int, error) {
	if cell == "" {
		return http.StatusMovedPermanently, nil
	}
	match := statusText.FindStringSubmatch(cell)
	if match == nil || !slices.Contains([]string{"301", "302", "307", "308", "410"}, match[1]) {
		return 0, fmt.Errorf("%q is not a status: write 301, 302, 307, 308 or 410, or give the column another name", cell)
	}
	return strconv.Atoi(match[1])
}

func newRoute(source row, c columns) (r route.Route[redirect], err error) {
	r.Value, err = newRedirect(source, c)
	if err != nil {
		return r, err
	}
	from := r.Value.from
	if from.Fragment != "" {
		return r, errors.New("browsers do not send what follows a #: remove that from the old address")
	}
	if path := from.EscapedPath(); strings.Contains(path, "//") {
		return r, fmt.Errorf("%q has an empty segment: write one slash, which matches any number of them", path)
	}
	r.Pattern = route.Pattern{Host: from.Hostname(), Path: from.EscapedPath(), Type: route.Exact}
	query, err := url.ParseQuery(strings.ReplaceAll(from.RawQuery, ";", "%3B")) // to a table, ";" is data
	for name, values := range query {
		if len(values) > 1 {
			return r, fmt.Errorf("only the first value of %q can be matched: remove the others", name)
		}
		r.When.Query = append(r.When.Query, route.Condition{Name: name, Value: values[0]})
	}
	return r, err
}

// unescaped matches what cannot stand in a URL. If package url met any of it, it would escape
// the whole path anew, and change the meaning of %2F and "(".
var unescaped = regexp.MustCompile(`[^\w.~:/?#[\]@!$&'()*+,;=%-]`)

func parse(address string) (*url.URL, error) {
	u, err := url.Parse(unescaped.ReplaceAllStringFunc(address, url.PathEscape))
	if err != nil {
		return nil, err
	}
	isPath := u.Scheme == "" && u.Host == "" && strings.HasPrefix(u.Path, "/")
	isURL := (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isPath && !isURL {
		return nil, fmt.Errorf("%q is not an address: begin it with /, http:// or https://", address)
	}
	return u, nil
}
