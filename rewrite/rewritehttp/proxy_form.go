package rewritehttp

// Keeping a client from smuggling a query pair past a middleware's check.
//
// Say that a middleware refuses requests with FormValue("admin"). It misses ?x=1;admin=1, because package url
// skips a pair with a semicolon, but a backend may find admin=1 there. NewProxy normally sends the query byte for
// byte. Once a handler has parsed the form, the proxy has two defenses, which are the entry points of this file:
//
//   - If formMayLackPairs holds, the proxy drops the pairs that do not parse.
//   - If dropping would not be enough, checkParsedForm refuses the request.
//
// Rules may have changed the query since the check, so earlier queries count too. Each handler that rewrites a copy
// of the request leaves an httpcopy.Record, in which Before is the input of that rewrite, and NewPath
// and Query are its result. A rewrite in place leaves no Record.

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

var (
	errTooManyPairs = fmt.Errorf("rewritehttp: the query has more pairs than package url parses: %w", rewrite.ErrTooLong)
	errUnseenValue  = fmt.Errorf("rewritehttp: a rule has used a pair that package url cannot parse: %w", rewrite.ErrQuery)
)

// formMayLackPairs reports whether r has a parsed form that may lack pairs of the client. It looks at the query
// before all rules, since a rule may write a semicolon that the backend needs, as in /git?p=shop;a=log.
func formMayLackPairs(r *http.Request) bool {
	if !httpcopy.HasParsedForm(r) {
		return false
	}
	if !parses(httpcopy.SentURL(r).RawQuery) { // the query of the request line
		return true
	}
	// A middleware may have replaced that query, say from a header, so look at what the first rewrite got.
	first := httpcopy.RecordOf(r).First()
	if first == nil {
		// The earlier query is unknown, so drop pairs as httputil does, unless a rule has rewritten the query in
		// place. Such a rule sets Form to nil, but leaves PostForm.
		ruleHasDiscardedForm := r.Form == nil && r.PostForm != nil
		return !ruleHasDiscardedForm
	}
	return !parses(first.Before.RawQuery)
}

// checkParsedForm refuses a request with a parsed form if dropping pairs would not be enough.
func checkParsedForm(pr *httputil.ProxyRequest) error {
	if !httpcopy.HasParsedForm(pr.In) {
		return nil
	}
	if hasTooManyPairs(pr.In, httpcopy.SentURL(pr.In).RawQuery, pr.In.URL.RawQuery, pr.Out.URL.RawQuery) {
		return errTooManyPairs
	}
	for rec := range httpcopy.RecordOf(pr.In).All {
		if hasTooManyPairs(pr.In, rec.Before.RawQuery, rec.Query()) {
			return errTooManyPairs
		}
		if rec.FormWasParsed && mayUseUnparsedPair(rec) {
			return errUnseenValue
		}
	}
	return nil
}

// hasTooManyPairs reports whether one of the queries has more pairs than package url parses for r. Package url
// then parses none of them, so a check sees nothing, and dropping would lose even a pair that a rule has added.
func hasTooManyPairs(r *http.Request, queries ...string) bool {
	separators := 0
	for _, query := range queries {
		separators = max(separators, strings.Count(query, "&"))
	}
	// GODEBUG and the server can change the limit, so try a query that has as many separators.
	_, err := httpcopy.ParseQuery(r, strings.Repeat("&", separators))
	return err != nil
}

// mayUseUnparsedPair reports whether a rule's template may have taken its value from a pair that does not parse.
// For example, RewriteURL can turn ?id=7; into /users/7%3B. The check has not seen that id, and no pair is left to
// drop. The answer is a guess: it misses a template that keeps the pair, and mistakes actions such as LowerPath
// and SetPath for templates.
func mayUseUnparsedPair(rec *httpcopy.Record) bool {
	_, _, isWithoutTemplate := rec.Result.Splice() // holds if at most a prefix of the path has changed
	if isWithoutTemplate {
		return false
	}
	// First sign: the result has an escaped ";" or "%", the characters that keep a pair from parsing.
	result := strings.ToUpper(rec.NewPath + rec.Query())
	if !strings.Contains(result, "%3B") && !strings.Contains(result, "%25") {
		return false
	}
	// Second sign: a pair that does not parse has vanished from the query.
	isKept := map[string]bool{}
	for pair := range strings.SplitSeq(rec.Query(), "&") {
		isKept[pair] = true
	}
	for pair := range strings.SplitSeq(rec.Before.RawQuery, "&") {
		if !isKept[pair] && !parses(pair) {
			return true
		}
	}
	return false
}

func parses(query string) bool {
	_, err := url.ParseQuery(query)
	return err == nil
}
