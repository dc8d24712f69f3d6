// Package splithttp shares requests among the versions of a service, and passes over servers that are down.
//
// A version, such as "stable" or "canary", is one backend of a [split.Picker], and has one or more servers. A server is a
// proxy, usually from rewritehttp.NewProxy. The picker's weights belong to the versions, so a server that dies changes no
// share and moves no user. [Handler] serves fixed, equal servers. A [Pool] adds reloads, sessions, weights for servers,
// standbys, health checks and drains.
//
// One rule decides who gets a request: a server that is down gets none while there is a better one, whereas one that is only
// behind misses its turns and keeps its sessions. The sections below define these words.
//
// In short, a server is behind if it owes more answers than its peers, failing after three 5xx in a row, silent if its
// requests get no response, and paused after a failed dial. Of these four, only the last two make it down.
//
// # Which server gets a request
//
// The picker gives a request its version, by its user if it has one. Each server then has a standing for that request,
// which is the sum of these marks. Each mark outweighs all before it together:
//
//  1. It is a standby.
//  2. It is silent, as a frozen server is.
//  3. It has failed its health check, as [Pool.Check] describes.
//  4. It is paused, because no connection could be made.
//  5. It is out, by [Pool.SetOut] or [Pool.Drain], or the request has already tried it.
//
// A server is down if it has any mark but the first. The candidates are the version's servers with the best standing.
//
// If all servers of the version are down, the request goes to a version with a better server, but never to one that is
// Invalid or has the weight 0. Silence alone takes no request out of a version that has over half of the weight, or one
// bad page could send everyone to a canary. If no version is better, servers that are down still serve, except those
// with the last mark.
//
// A request with a session goes to the candidate that a weighted hash of the session and the servers' names prefers. So
// adding or removing a server moves only the sessions that it gains or has had. All other requests go to the candidates
// in turn, by their weights, and beginning with a random one.
//
// # Servers that are behind
//
//   - A server is failing from its third 5xx in a row until it sends another status. An answer is any response that does
//     not leave it failing.
//   - Its debt is the number of requests that it has got since its last answer. A request adds nothing if the proxy
//     rejects it, or if its client leaves within a second and sooner than recent answers took, as that of a search box does.
//     Answers are no longer recent once such clients have waited for three seconds in all without a new one.
//   - It is behind if (debt − 1) ÷ weight reaches (debt + 1) ÷ weight of a candidate that is not failing. With equal weights,
//     it owes two more than that one.
//   - It then misses its turns, but still gets one after each wait. The wait is a second at first, and doubles up to ten
//     until it responds. When a failing server answers again, the waits of the other failing ones in its version end.
//
// Debts and 5xx move no session, wake no standby and change no version, so the errors of a canary stay visible.
// A server that answers at once can get more than its share.
//
// # Servers that are down
//
// A request is lost if it times out or breaks off, and its server has sent no response to anyone meanwhile. A loss makes
// the server silent if its debt is at least three, and the requests since its last response have begun over at least a
// second. If they have begun over a minute, a client that leaves is enough. Silence holds only for the path of the lost
// request, until one for another path is lost too. Each such loss restarts the wait, at ten seconds unless the request broke
// off. After each wait, one request tries the server. Any response or failed dial ends the silence.
//
// A server is paused for a second after a dial that has failed at once. After one that has taken a second, even if its
// client has left, it is paused for the whole wait. A request that has tried 16 servers tries no paused one.
//
// # An example
//
// A version has the servers a and b and a standby, their transport has a ResponseHeaderTimeout of 30 seconds, and a
// freezes. After two requests it is behind, so b gets its turns. Its sessions stay, because it may only be slow. After 30
// seconds, a request for /cart times out, so a is silent for /cart. When one for /login times out too, a is silent for all
// paths, and all its sessions go to b. If b now refuses a connection, it is paused, and the standby serves everyone. As soon
// as a responds to one of the requests that try it, it takes over from the standby.
//
// # Failover
//
// A request goes on to another server in two cases:
//
//   - No connection was made, and nothing has read its body.
//   - It is a GET or HEAD without a body, and has got no readable response, not even a 500. At most three servers
//     receive it, so that a request which crashes its server cannot reach all of them. After a timeout it goes
//     on once at most, and only if its server has responded to no other request meanwhile.
//
// Once it has tried all servers of its version, it goes on to another version, even from a majority to a canary.
// Without a session, it prefers a candidate that is neither behind nor failing, and has not owed an answer for a second.
//
// Nothing else is sent twice. An [http.Transport], however, repeats an idempotent request to the same server if a
// connection fails that it has used before.
//
// Connections are noticed through package httptrace. A transport of your own has to pass the request's context on to
// an http.Transport, and needs another context for a request of its own.
//
// # Logins
//
// A login by NTLM, Negotiate or Kerberos belongs to its connection. Unless it has a session, its RemoteAddr counts as one.
// That session also avoids a server which is behind and has had a debt for a second, until that has had no request for 15 seconds.
// A login can fail if such a state changes between its messages.
//
// # Errors and the log
//
// The share of an Invalid version gets 500, and so does every request if all weights are 0. A request gets 502 if no
// version has a server that may get it. Otherwise the ErrorHandler of the last server that was tried answers.
//
// A server's ErrorLog gets a line for these faults, which [Status].Err then repeats, and one when it is back. The faults
// "is failing" and "is silent" share one line, so only the one that comes first is logged.
//
//   - "is paused" and "has failed its health check" come at once.
//   - "is failing" comes with a 5xx after a second without an answer.
//   - "is silent" comes at once if that holds for all paths, and for one path only when a request passes the server over.
//     A server that misses a turn gets this line early, if one of its requests has ended without a response, or if it has
//     sent none for a minute.
//
// The log also gets the other failures after which a request goes on, unless no connection was made.
package splithttp
