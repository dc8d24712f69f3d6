package rewritehttp

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

// prepare is the proxy's Rewrite function. It changes pr.Out in place, in case a caller's own function,
// which wraps this one, holds that pointer.
func prepare(pr *httputil.ProxyRequest, target *url.URL) {
	err := checkRequest(pr)
	if err == nil {
		err = prepareURL(pr, target)
	}
	if err != nil {
		makeUnsendable(pr.Out, err)
		return
	}
	replaceForwarded(pr)
	withdrawOfferOfHTTP(pr.Out.Header)
	forward.IsolateConnection(pr)
	forward.WrapUpload(pr)
	*pr.Out = *pr.Out.WithContext(notes.Begin(pr.Out, "", pr.Out.URL))
}

var (
	errConnectionNamesHeader = fmt.Errorf("rewritehttp: Connection names a header that is not hop-by-hop: %w", rewrite.ErrRefused)
	errInvalidName           = fmt.Errorf("rewritehttp: the method or the name of a trailer is invalid: %w", rewrite.ErrRefused)
)

// connectionOptions are what Connection may name: its own options, and the headers that end at a proxy anyway.
var connectionOptions = []string{
	"close", "Keep-Alive", "Upgrade", "HTTP2-Settings", "TE", "Trailer", "Transfer-Encoding",
	"Connection", "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization",
}

// checkRequest refuses a request from which httputil has removed another header because Connection names it.
// A middleware may have set that header. Putting it back could undo a deletion in the caller's Rewrite.
// It also refuses the names that a server accepts but no transport sends.
func checkRequest(pr *httputil.ProxyRequest) error {
	for _, line := range pr.In.Header["Connection"] {
		for name := range strings.SplitSeq(line, ",") {
			name = strings.TrimSpace(name)
			isOption := slices.ContainsFunc(connectionOptions, func(option string) bool { return strings.EqualFold(name, option) })
			if !isOption && len(pr.In.Header.Values(name)) > 0 {
				return errConnectionNamesHeader
			}
		}
	}
	for name := range pr.Out.Trailer {
		if !token.Is(name) {
			return errInvalidName
		}
	}
	if token.Bad(pr.Out.Method) >= 0 {
		return errInvalidName
	}
	return nil
}

// withdrawOfferOfHTTP removes an offer to upgrade whose tunnel would pass no rule. httputil has left at most one line of it.
func withdrawOfferOfHTTP(header http.Header) {
	if offers := header["Upgrade"]; len(offers) > 0 && forward.OffersHTTP(offers[0]) {
		delete(header, "Upgrade")
		delete(header, "Connection")
	}
}

// prepareURL gives pr.Out the URL that the backend gets. An error is a refusal.
func prepareURL(pr *httputil.ProxyRequest, target *url.URL) error {
	keepsQuery := !formMayLackPairs(pr.In)
	err := cleanUnlessDone(pr, keepsQuery)
	if err != nil {
		return err
	}
	if keepsQuery {
		restoreQuery(pr)
	}
	sendTo(pr, target)
	hasLookedThrough := httpcopy.LookThrough(pr)
	if hasLookedThrough { // sendTo has told only the nearest mount
		noteUpstream(pr, httpcopy.SentPath(target))
	}
	err = runForwardRules(pr)
	if err != nil {
		return err
	}
	return checkParsedForm(pr)
}

// cleanUnlessDone sees to it that pr.Out has a Record and a clean path.
func cleanUnlessDone(pr *httputil.ProxyRequest, keepsQuery bool) error {
	u, err := URL(pr.In)
	if err != nil {
		return err
	}
	record := httpcopy.RecordOf(pr.In)
	if record != nil && u.Path == record.NewPath {
		return nil
	}
	if !strings.HasPrefix(u.Path, "/") {
		u.Path = "/" + u.Path
	}
	if !keepsQuery {
		u.RawQuery = pr.Out.URL.RawQuery // from which httputil has dropped what Form lacks
	}
	err = new(rewrite.Input).Clean(&u, nil)
	if err != nil {
		return err
	}
	if record != nil {
		httpcopy.SetPath(pr.Out.URL, u.Path)
		return nil
	}
	*pr.Out = *WithInverse(pr.Out, u, u, rewrite.Result{})
	return nil
}

// runForwardRules runs those that are due, and marks pr.Out as a request of NewProxy.
func runForwardRules(pr *httputil.ProxyRequest) error {
	out := pr.Out
	due, done := httpcopy.ForwardPrograms(out)
	for _, p := range due {
		rewritten, err := withForwardRules(p, out)
		if err != nil {
			return err
		}
		*out = *rewritten
	}
	proxied := &httpcopy.Proxied{Context: out.Context(), Record: httpcopy.RecordOf(out), Forwarded: append(due, done...), Out: &pr.Out}
	*out = *out.WithContext(proxied)
	return nil
}
