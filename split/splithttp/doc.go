// Package splithttp shares requests among the versions of a service, and passes over servers that are down.
//
// A version, such as "stable" or "canary", is one backend of a [split.Picker], and has one or more servers. A server is a
// proxy, usually from rewritehttp.NewProxy. The weights belong to the versions, so losing a server changes no share and
// moves no user. [Handler] serves fixed servers, and a [Pool] those that change or whose state you want to see.
//
// # Failover
//
// A request goes to another server in two cases:
//
//   - No connection was made, and nothing has read its body.
//   - It is a GET or HEAD without a body, and has got no readable response, not even a 500. At most three servers
//     receive it, so that a request which crashes its server cannot reach all of them. After a timeout it goes
//     on once at most, and only if its server has answered no other request meanwhile.
//
// Nothing else is sent twice. An [http.Transport], however, repeats an idempotent request to the same server if a
// connection fails that it has used before. A request changes its version only if all servers of that version are paused,
// taken out by [Pool.SetOut] or have failed it, and never to one that is Invalid or has the weight 0.
//
// # Servers that are passed over
//
// The servers of a version take turns, beginning with a random one. These words say which of them lose their turns:
//
//   - An answer is any response, except a 5xx that is the third or later in a row. Those make a server failing.
//   - Its debt is the number of requests that it has got since its last answer.
//   - It is paused if it cannot be reached, or if a client has left after waiting a second for a connection to it.
//   - It is passed over if it is paused, or owes two more than another that is not failing.
//   - It then still gets one request after each wait. The wait is a second at first, and doubles up to ten until it responds.
//
// If no server of its version is sound, a paused one is tried each second. Within that second, it gets a request only if
// no version has anything else. A server that answers at once can get more than its share. The requests that a frozen one
// does get wait for the transport's ResponseHeaderTimeout, or until their clients leave.
//
// A login by NTLM, Negotiate or Kerberos belongs to its connection, and takes no turn. Its RemoteAddr chooses the version,
// unless it has a user, and the server. It avoids one that has a [Status].Err or has been behind for a second, unless that
// has had no request for 15 seconds. A login can fail if such a state changes between its messages.
//
// Connections are noticed through package httptrace. A transport of your own has to pass the request's context on to
// an http.Transport, and needs another context for a request of its own.
//
// # Errors
//
// The share of an Invalid version gets 500, and so does every request if all weights are 0. A request gets 502
// if no version has a server that is not out. Otherwise the ErrorHandler of the last server that was tried answers.
//
// A server's ErrorLog gets one line with the cause when it is passed over, and one when it is back. If it may still
// answer all that it owes, as with long polls, the first line comes only after a minute. The log also gets the other
// failures after which a request goes on, unless no connection was made.
package splithttp
