// Package site decides what a proxy does with a request: refuse it, redirect it,
// answer it itself, or rewrite it and forward it to a backend.
//
// It combines packages rewrite, route and split, does no I/O, and works with any
// HTTP implementation. Package sitehttp serves a [Site] with net/http.
//
//	var d site.Decision
//	s.Decide(&d, site.Request{URL: u, Header: header}, nil)
//	if d.Status != 0 { … } // answer with Status, Location, ResponseHeaders and Response
//	f := d.Forward(d.Pick(0), nil)
//	if f.Status != 0 { … } // answer with Status
//	// Send f.URL to f.Backend.
//
// # What the caller does
//
// Package sitehttp does all of the following, and any other HTTP server has to do it too:
//
//   - Remove the headers that only a proxy may send, such as Forwarded, X-Forwarded-For,
//     X-Original-URL and SCRIPT_NAME, also if they are spelled with "_" or "." for "-".
//     Backends take the client's address, the public URL or the page to serve from those.
//   - Remove the hop-by-hop headers, and only then apply the header changes of the [Forward].
//     In the other order, a client could delete a route's header by naming it in Connection.
//   - Apply the reverse mapping of the Forward to the response.
//   - Enforce the settings that need a connection or a clock: the entry's Policies, MaxBodySize,
//     Timeouts, Retry and Affinity, and the backend's protocol and TLS. Giving the Site a Guard opens
//     its guarded routes, but enforces nothing by itself. Check a backend's certificate as
//     [ingress.Backend].Verify describes, and if you enforce limits, also apply [Decision.OtherLimits].
//
// [ingress.Entry.Settings] and [ingress.Backend.Settings] list what a route asks for. If your
// server cannot apply one of those, refuse the route instead of ignoring the setting.
//
// # Performance
//
// Deciding takes no lock. If the [Decision] and the [rewrite.Scratch] are reused,
// an ordinary request allocates only for a computed Location, a header template or a
// rewrite by regular expression. The protection of guarded paths can allocate too, for
// an unusual spelling such as //admin, and for a request that meets a stand-in. That is
// a closed route in place of a guarded one that is not served.
package site
