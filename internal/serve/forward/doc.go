// Package forward has what the library's proxy does with connections, bodies and time. Package rewritehttp calls it
// from the hooks of an httputil.ReverseProxy. "The caller" is the program, which can wrap or replace each of those.
//
//   - An upload is the client's body, and lasts for all attempts to send it. [WrapUpload] makes it in Rewrite,
//     [Settle] treats a response that overtakes it in ModifyResponse, and [Abandon] ends it in the ErrorHandler.
//   - An exchange is one attempt, which [Sender.Send] makes in RoundTrip. It has both bodies and one clock.
//     A proxy with another transport has no exchange, and one with another Rewrite no upload, so each works alone.
//   - No hook can reach the client's connection, so a handler in front lends them its writer in a [Loan].
//
// The handler's goroutine runs the hooks and reads the response. The transport's own goroutines read the request's body
// and call the trace, and the clock runs in a timer's. No lock is held while a body is read or closed.
//
// The transport reads the exchange's requestBody, which reads the upload, perhaps through a wrapper of the caller's.
// An upload has a [stage], which only rises.
//
// Each body of an exchange has a flow. It is waiting, then alternates between reading from its sender and writing to
// its receiver, and is finally done. Each such change restarts the clock, and state.limit says how long the next may
// take. A request with "Expect: 100-continue" also has an invitation:
//
//	asked -> heard     the backend has sent its first byte
//	heard -> invited   that was a 100 Continue, or in HTTP/2 a final status below 300
//	heard -> refused   that was a final status above 299
//	any   -> settled   a read has ended, or in HTTP/1 a status below 300 has come without a 100
package forward
