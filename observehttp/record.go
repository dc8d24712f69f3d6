package observehttp

import (
	"net/url"
	"time"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// A Record describes a finished request. It may be kept, but not modified, because all functions of a
// [Handler] share its URLs and its Attempts. Those URLs have their queries, which can hold secrets.
type Record struct {
	// URL is the client's, as the Handler got it.
	URL *url.URL
	// Pattern is the route, such as "GET /users/{id}", or empty if no router has set [http.Request.Pattern].
	Pattern string
	// Redirect is the index of the rule that has matched in a list of redirects, or -1.
	Redirect int
	// Checked says that a guard has called its check, and Denied that a check has not passed the request on.
	Checked, Denied bool

	// Version is the last one that a pool has chosen, by its name or else by its index. Endpoint is the
	// host and any port of the last attempt's URL.
	Version, Endpoint string
	// Attempts has the last 64 in their order. A request that was refused before it was sent has none.
	Attempts []Attempt

	// Status is 101 after a hijack without another. Without a response, it is 499, as in nginx, if the client has left, and
	// otherwise 500 after a panic.
	Status int
	// BytesIn and BytesOut count what the handler has read and written of the bodies. They leave out
	// the traffic on a hijacked connection.
	BytesIn, BytesOut int64
	Start             time.Time
	Duration          time.Duration

	// Err says why rewritehttp, redirecthttp, routehttp or splithttp has refused the request, or why that has failed.
	// It is nil for an error status of a backend or of your own, and can quote what a peer has sent. It matches
	// [rewrite.ErrRefused] after a refusal, [context.Canceled] if the client has left before or during the response,
	// and [http.ErrAbortHandler] after a panic or another break of the response. Status is then the one that was sent.
	// If a proxy has given up a silent peer, Err names that, and matches ErrAbortHandler only for a backend.
	Err error

	runs         []notes.Run
	forwardedFor string
}

// An Attempt is one try to get a response from a server. Attempts are noted by rewritehttp.NewProxy, by
// splithttp.Handler, and in any other proxy by a rewritehttp.ProxyTransport.
type Attempt struct {
	Version  string        // empty outside a pool
	URL      *url.URL      // what the server was asked for
	Status   int           // the server's, or 0 if it has sent none
	Duration time.Duration // until the header of the response, the failure, or the end of the request
	Err      error         // why there was no response; nil if that is not known
}

// Rules returns the rules that have changed or refused the URL, in the order in which they ran. They are the steps
// of [rewrite.Program.Explain], which runs anew for each call. A Mount counts as a program with one rule.
//
// It misses the rules that you run yourself with an Apply, and those of a hook that ends with the URL that it began with.
func (rec Record) Rules() (steps []rewrite.Step) {
	for _, run := range rec.runs {
		for _, step := range inrewrite.Matched(run.Program, run.Hook, run.Input) {
			if step.After != step.Before || step.Err != nil {
				steps = append(steps, step)
			}
		}
	}
	return steps
}
