// Package sitehttp serves a [site.Site] as a reverse proxy. This serves the routes in a
// folder of manifests:
//
//	var set manifests.Set
//	if err := set.ReadPath("manifests"); err != nil { // a file or a folder
//		log.Fatal(err)
//	}
//	for _, p := range set.Problems {
//		log.Print(p)
//	}
//	s, problems := dialects.Load(&set, nil, nil)
//	for _, p := range problems {
//		log.Printf("%v: %v", set.Locate(p.Source, p.Origin), p)
//	}
//	server := sitehttp.NewServer(sitehttp.New(s, nil))
//	server.Addr = "localhost:8080"
//	log.Fatal(server.ListenAndServe())
//
// In production, also accept connections through [Handler.Listener], and stop with
// [Handler.Drain]. [Handler.Swap] replaces the routes while the proxy runs.
//
// A [Handler] does what an [ingress.Entry] describes: redirects, CORS,
// rewrites and their reverse mapping, header changes, weights, body limits,
// timeouts, retries, affinity, balancing, error pages, mirrors, and each policy that
// has an [Enforcer]. It proxies WebSockets, streams, trailers and gRPC. Listeners,
// certificates, compression, logging and signals are left to the caller.
//
// # Forwarding headers
//
// Backends receive X-Forwarded-For, X-Forwarded-Host, X-Forwarded-Port,
// X-Forwarded-Proto and X-Real-IP. The peer's own Forwarded, X-Forwarded-* and similar
// headers are removed, including SCRIPT_NAME and X-Script-Name, which some backends cut
// from the path. A peer in Options.TrustedProxies may send X-Forwarded-For and
// X-Forwarded-Proto, or what Options.Forwarded lists, which can also add a request ID.
// Spellings such as X_Forwarded_For, and X-Original-URL, X-Rewrite-URL and Proxy, are
// removed from every request.
//
// The standard hop-by-hop headers are never forwarded. Other headers that a client names in
// Connection are removed too, except on a route with a policy or middleware, from which that could hide them.
//
// A response from behind a guard gets Cache-Control: private, and one with nosniff but without a type gets
// the type */*, both as in package rewritehttp. Vary names the headers that choose among the routes of the
// request's host and path, as that of a canary does.
//
// # Failures
//
// An endpoint that cannot be reached is left out for Options.DownTime, and the
// request goes to another endpoint of the same backend. If all of those are down,
// it goes to another of the route's backends. An invalid backend keeps its share
// and answers 500, and one without endpoints answers 503, as the Gateway API
// requires, unless it has a Fallback. A timeout is answered with 504 and any other
// failure with 502.
//
// An endpoint is also left out after three attempts in a row broke or timed out, as
// long as its backend has another. It then gets one request per DownTime until it
// answers. Each route counts these failures on its own and for each protocol, and leaves
// out those that a slow or faulty client may have caused, such as a canceled stream or a
// broken large upload. Only a socket that cannot be opened counts for all routes, unless
// the route's own short Connect timeout is the cause.
//
// A response that breaks off counts as a failure. An error status does not, and nor does a
// timeout after the response has begun, because that is how idle streams end. A connection to an
// HTTP/2 backend is replaced when a call fails after all calls on it have gone unanswered for a
// second. Pings are not used, because gRPC servers punish them.
//
// Once a request has been sent, it is repeated only if it is a GET, HEAD or
// OPTIONS without a body, or if an [ingress.Retry] asks for more. There are two
// exceptions. A PUT or DELETE is repeated once if a connection that had been idle is
// closed as it arrives. And if an HTTP/2 backend says that it has not processed a request,
// one attempt sends it up to eight times, in the end on connections of its own.
//
// A request can be repeated only while the Handler has all of its body. Of a streamed body it
// keeps up to 1 MiB for an HTTP/2 backend, and nothing for others; see [Buffers].
//
// If a backend fails in the middle of a response, the Handler aborts it with
// [http.ErrAbortHandler], so that the client cannot take it for complete. An HTTP/1.0
// client can tell that only by a reset, and gets one whatever has cut the response short. The
// exception is [http.Server.Close] over TLS, which says goodbye first, so use [Handler.Drain].
//
// # Responses
//
// The same rules apply whatever the protocols of the client and the backend. A 204, a 304 and the
// answer to HEAD have neither a body nor trailers, and only the last keeps its Content-Length.
// A trailer may be announced and not sent. One that is sent unannounced is passed on unless an
// HTTP/1.1 client has been given a Content-Length. Fields that may not be trailers, such as
// Content-Type, are left out, and HTTP/1.0 clients get no trailers. A response with an invalid
// Content-Length gets 502, except that net/http removes the field from HTTP/2.
// A backend's Alt-Svc is left out, because it would send clients past the proxy.
//
// # Bodies and connections
//
// A request body with a declared length of up to 32 KiB is read before it is forwarded. So is any
// body on a route with BufferRequest, unless it is gRPC or [Buffers] has no room. It is then sent
// with a Content-Length and without trailers. All other bodies are streamed. A client that stalls
// is dropped after Options.ClientTimeout, with 408 if possible. If a client leaves, its request
// to the backend is canceled within 200 ms. A request that offers an upgrade may have a body. The
// client gets the 101 once the backend has all of it. An upgraded connection is closed for being
// idle only if its route sets a Read timeout.
//
// A stream is a request whose response has begun, a gRPC call, or a body of unknown length
// from an HTTP/2 client to an HTTP/2 backend. It is alive as long as either side sends, and
// may be silent for its route's Read timeout.
//
// A client counts as not reading if its socket has had no room for the next 128 KiB during all of
// Options.ClientTimeout. The system frees room in a socket in large steps, so a client that reads very
// slowly can be dropped too, as it can in nginx. The Request timeout includes the time spent waiting
// for the client, and ends when a connection becomes a WebSocket.
//
// Backends are spoken to in HTTP/1.1, unless their Protocol says otherwise or they have none and
// the request is gRPC. In that case a TLS backend that has no HTTP/2 is asked in HTTP/1.1. The
// Handler holds all connections itself, so nothing is repeated without its knowledge. An HTTP/1.1
// connection is reused only if its last response was read to the end, nothing has arrived since,
// and the backend's Keep-Alive timeout is not near. One that has carried NTLM, Negotiate or Kerberos
// credentials serves no other client. An offer to upgrade that has a body is the last request of its
// connection, because a backend that declines it may read the body as another request.
//
// On Linux, the kernel moves a response of more than 128 KiB from socket to socket if it has
// a Content-Length, both sides use HTTP/1 without TLS, and nothing wraps the ResponseWriter or
// either socket. A listener's wrapper can allow it by having both NetConn and ReadFrom methods. The
// request must have come through [NewServer] or [Handler.Listener]. The bytes pass through a pipe, so
// such a download holds four file descriptors. Other requests normally hold two, one for each socket.
//
// [Handler.Listener] describes how the connections of clients end, and how they are limited.
//
// # HTTP/2
//
// The requests on an HTTP/2 connection share its buffers. The following limits keep one slow peer from
// holding much memory or blocking other requests. Reaching one slows the sender down, and causes no error.
//
//   - Of the request bodies that it has not yet forwarded, the proxy holds 128 KiB for each of a
//     connection's 250 streams, which is under 32 MiB in all. Beyond that, the upload waits. [NewServer]
//     sets these limits in the server's field HTTP2, where you can change them.
//   - Of the frames that it has not yet sent to a client, it holds 256 KiB for each connection. Beyond
//     that, all responses on that connection wait. This limit is fixed.
//   - Of a backend's response that the client has not yet read, it holds 256 KiB for each stream. Beyond
//     that, the response waits. This limit is fixed too.
//
// With many HTTP/2 backends, one request body that the application does not read blocks all other
// uploads on the same connection. The Handler therefore adds up the bodies of the unfinished requests on
// each connection to a backend. Once they reach 64 KiB, further requests with a body take another connection.
//
// # Mirrors
//
// Mirrors never delay a request. A copy with a body is sent after the original has
// finished, and each copy has one minute. It is skipped, and counted in the [Record], if
// the body is incomplete or above 1 MiB, if that mirror has 256 copies in progress, or if
// all copies together hold 64 MiB. WebSockets are not mirrored.
//
// # A server of your own
//
// Copy the HTTP2 settings of [NewServer], or one client that stops reading is held for
// ever, and one stuck upload blocks the others on its connection. An HTTP/2 upload moves at
// most one window per round trip, so raise both windows for large uploads from afar. Accept
// connections through [Handler.Listener], or a client that sends its whole upload before it
// reads can get a reset in place of a 413 or 401, and an HTTP/1.0 client can take a response that
// has timed out for complete. If other handlers serve uploads or WebSockets there, also copy the
// ConnState of NewServer, or [Handler.Drain] takes their bytes for requests that are just arriving.
package sitehttp
