package rewritehttp

// How NewProxy keeps a backend from getting query pairs that a check of the request's Form has not seen.
//
// A check, such as a middleware that refuses FormValue("admin"), sees only the pairs that package url can parse.
// It misses ?x=1;admin=1, in which a backend may find the pair admin=1. The proxy normally sends the query byte
// for byte, but has two defenses if the form has been parsed. Where formMayLackPairs holds, it drops the pairs
// that do not parse. Where dropping would not be enough, checkParsedForm refuses the request.
//
// Rules may have changed the query on its way here, so earlier queries are examined too. A handler that copies
// the request to rewrite it leaves an httpcopy.Record. That has the URL before this rewrite and those around it
// (Client), and the URL afterwards (NewPath and Query). A rewrite in place leaves no Record.

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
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
		// No Record tells the earlier query, so drop pairs as httputil does. The exception is a query that a rule has
		// rewritten in place, which shows because that sets Form to nil, but leaves PostForm.
		ruleHasDiscardedForm := r.Form == nil && r.PostForm != nil
		return !ruleHasDiscardedForm
	}
	return !parses(first.Client.RawQuery)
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
		if hasTooManyPairs(pr.In, rec.Client.RawQuery, rec.Query()) {
			return errTooManyPairs
		}
		if rec.FollowsForm && mayUseUnparsedPair(rec) { // FollowsForm: the form was parsed before this rewrite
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

// mayUseUnparsedPair reports whether a template may have taken its value from a pair that does not parse.
// RewriteURL removes the pair and escapes the value, so ?id=7; can become /users/7%3B, and no pair is left to drop.
// The function guesses from two signs: such a pair has vanished, and the result has an escaped ";" or "%". It
// misses a template that keeps the pair, and mistakes actions such as LowerPath and SetPath for templates.
func mayUseUnparsedPair(rec *httpcopy.Record) bool {
	_, _, isWithoutTemplate := rec.Result.Splice() // holds if at most a prefix of the path has changed
	if isWithoutTemplate {
		return false
	}
	result := strings.ToUpper(rec.NewPath + rec.Query())
	if !strings.Contains(result, "%3B") && !strings.Contains(result, "%25") {
		return false
	}
	isKept := map[string]bool{}
	for pair := range strings.SplitSeq(rec.Query(), "&") {
		isKept[pair] = true
	}
	for pair := range strings.SplitSeq(rec.Client.RawQuery, "&") {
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
