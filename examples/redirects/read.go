package main

// This file makes a route of each row.

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/route"
)

// A redirect is the value of a route.
type redirect struct {
	line     int
	from, to *url.URL
	location string // to, as it is sent
}

func read(data []byte) (routes []route.Route[redirect], faults []error) {
	if !utf8.Valid(data) {
		return nil, []error{errors.New("the text is not UTF-8: save it as CSV UTF-8")}
	}
	reader := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(data, []byte("\uFEFF")))) // spreadsheets write that mark
	reader.FieldsPerRecord = 2
	for {
		row, err := reader.Read()
		if err == io.EOF {
			return routes, faults
		} else if err != nil {
			faults = append(faults, fmt.Errorf("%w: write two addresses with a comma between them", err))
			continue
		}
		line, _ := reader.FieldPos(0)
		if text := row[0] + row[1]; text == "" || line == 1 && !strings.ContainsAny(text, "/.") {
			continue // an empty row, or the names of the columns
		}
		if r, err := newRoute(line, row[0], row[1]); err != nil {
			faults = append(faults, fmt.Errorf("line %d: %w", line, err))
		} else {
			routes = append(routes, r)
		}
	}
}

func newRoute(line int, oldAddress, newAddress string) (r route.Route[redirect], err error) {
	from, err := parse(oldAddress)
	if err != nil {
		return r, err
	}
	to, err := parse(newAddress)
	if err != nil {
		return r, err
	}
	if from.Fragment != "" {
		return r, errors.New("browsers do not send what follows a #: remove that from the old address")
	}
	r.Value = redirect{line, from, to, to.String()}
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
	u, err := url.Parse(unescaped.ReplaceAllStringFunc(strings.TrimSpace(address), url.PathEscape))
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
