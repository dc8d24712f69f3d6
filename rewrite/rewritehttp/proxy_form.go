package rewritehttp

// Keeping from the backend of NewProxy what a check has not seen in the request's Form.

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

// formMayLackPairs reports whether r has a parsed form that may lack pairs of the client. The current
// query cannot tell, since a rule may write a semicolon that the backend needs.
func formMayLackPairs(r *http.Request) bool {
	if !httpcopy.HasParsedForm(r) {
		return false
	}
	if !parses(httpcopy.SentURL(r).RawQuery) {
		return true
	}
	// A middleware may have taken the query from elsewhere, such as a header.
	first := httpcopy.RecordOf(r).First()
	if first == nil {
		ruleHasDiscardedForm := r.Form == nil && r.PostForm != nil
		return !ruleHasDiscardedForm // otherwise as in httputil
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
		if rec.FollowsForm && mayHaveEscapedPair(rec) {
			return errUnseenValue
		}
	}
	return nil
}

// hasTooManyPairs reports whether one of the queries has more than r may have. Package url then parses
// none, so a check sees nothing, and even a rule's pair is lost.
func hasTooManyPairs(r *http.Request, queries ...string) bool {
	separators := 0
	for _, query := range queries {
		separators = max(separators, strings.Count(query, "&"))
	}
	_, err := httpcopy.ParseQuery(r, strings.Repeat("&", separators)) // GODEBUG and the server can change the limit
	return err != nil
}

// mayHaveEscapedPair reports whether a template may have taken its value from a pair that does not parse.
// RewriteURL removes the pair and escapes the value, so ?id=7; can become /users/7%3B, which nothing drops.
// It misses a template that keeps the pair, and takes actions such as LowerPath and SetPath for templates.
func mayHaveEscapedPair(rec *httpcopy.Record) bool {
	_, _, isWithoutTemplate := rec.Result.Splice()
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
