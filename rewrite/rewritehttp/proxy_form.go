package rewritehttp

// Keeping from the backend of NewProxy what a guard has not seen in the request's Form.

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

var errTooManyPairs = fmt.Errorf("rewritehttp: the query has more pairs than package url parses: %w", rewrite.ErrTooLong)

// hasParsedForm also asks PostForm, because a rule that changes the query discards Form.
func hasParsedForm(r *http.Request) bool { return r.Form != nil || r.PostForm != nil }

// formMayLackPairs reports whether r has a parsed form that may lack pairs of the client. The current
// query cannot tell, since a rule may write a semicolon that the backend needs.
func formMayLackPairs(r *http.Request) bool {
	if !hasParsedForm(r) {
		return false
	}
	if !parses(httpcopy.SentURL(r).RawQuery) {
		return true
	}
	// A middleware may have taken the query from elsewhere, such as a header.
	first := httpcopy.RecordOf(r).First()
	if first == nil {
		return r.Form != nil // as in httputil
	}
	return !parses(first.Client.RawQuery)
}

// checkPairCount refuses a request with a parsed form if its query has had too many pairs at any step.
// Package url then parses none, so a guard has seen nothing, and even a rule's pair would be dropped.
func checkPairCount(pr *httputil.ProxyRequest) error {
	if !hasParsedForm(pr.In) {
		return nil
	}
	most := mostSeparators(httpcopy.SentURL(pr.In).RawQuery, pr.In.URL.RawQuery, pr.Out.URL.RawQuery)
	for rec := range httpcopy.RecordOf(pr.In).All {
		most = max(most, mostSeparators(rec.Client.RawQuery, rec.Query()))
	}
	if !parses(strings.Repeat("&", most)) { // the limit is not exported, and GODEBUG can change it
		return errTooManyPairs
	}
	return nil
}

func mostSeparators(queries ...string) (most int) {
	for _, query := range queries {
		most = max(most, strings.Count(query, "&"))
	}
	return most
}

func parses(query string) bool {
	_, err := url.ParseQuery(query)
	return err == nil
}
