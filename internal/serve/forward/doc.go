// Package forward has what the library's proxy does with connections, bodies and time. Package rewritehttp calls it
// from the hooks of an httputil.ReverseProxy. "The caller" is the program, which can wrap or replace each of those.
//
//   - An upload is the client's body, and lasts for all attempts to send it. [WrapUpload] makes it in Rewrite,
//     [Settle] treats a response that overtakes it in ModifyResponse, and [Abandon] ends it in the ErrorHandler.
//   - An exchange is one attempt, which [Sender.Send] makes in RoundTrip. It has both bodies and one clock.
//     A proxy with another transport has no exchange, and one with another Rewrite no upload, so each works alone.
//   - No hook can reach the client's connection, so a handler in front lends them its writer in a [Loan].
//
// The bytes of a request pass from the client through the upload, any wrapper of the caller's and the exchange's
// requestBody to the transport. An upload has one stage:
//
//	unread   -> flowing    a read begins, or a response shows that this backend has the request
//	flowing  -> complete   the transport has got the last byte
//	flowing  -> stopped    upload.end is called, for one of the reasons in upload_end.go
//	unread   -> closed     the attempt is over, and has left the body whole for another backend
//	stopped  -> closed     the attempt is over, and the client's body has been closed
//	closed   -> unread     another exchange begins; without one, the next read leads to flowing
//	complete -> flowing    the caller has rewound a body that it has stored, and it is read again
//
// Each body of an exchange has a flow. It is waiting, then alternates between reading from its sender and writing to
// its receiver, and is finally done. Each such change restarts the clock, and state.limit says how long the next may
// take. A request with "Expect: 100-continue" also has an invitation:
//
//	asked -> heard     the backend has sent its first byte
//	heard -> invited   that was a 100 Continue
//	heard -> refused   that was a final status above 299
//	any   -> settled   a read has ended, or a lower final status has come without a 100
package forward
