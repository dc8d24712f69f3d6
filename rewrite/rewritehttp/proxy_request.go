package rewritehttp

// What NewProxy makes of a request.

import (
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// prepare is the proxy's Rewrite function. It changes pr.Out in place, in case a caller's own function,
// which wraps this one, holds that pointer.
func prepare(pr *httputil.ProxyRequest, target *url.URL) {
	err := checkConnection(pr.In.Header)
	if err == nil {
		err = prepareURL(pr, target)
	}
	if err != nil {
		makeUnsendable(pr.Out, err)
		return
	}
	replaceForwarded(pr)
	secureConnection(pr)
	wrapBody(pr)
	*pr.Out = *pr.Out.WithContext(notes.Begin(pr.Out, "", pr.Out.URL))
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
