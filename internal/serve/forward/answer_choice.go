package forward

// Choosing the treatment of an early answer, which is a response that begins before an HTTP/1 upload has ended.
//
// When a response begins, Go's server discards up to 256 KB of the upload, unless the response has "Connection: close".
// With that header, however, the connection ends with the response, and a client that is still sending may get a reset
// in place of it. So there are two treatments:
//
//   - A refusal, such as a 413, or any short page is held until it is whole. The backend is then done, so the
//     rest of the upload is discarded, and the page follows on a connection that stays open.
//   - Any other answer, such as an echo or a report of progress, is streamed with that header. nginx, however,
//     stops sending when an answer begins. So an upload with a declared length first gets a chance to finish.

// A situation is what is known when an early answer arrives.
type situation struct {
	status                   int
	pageLength, uploadLength int64 // as they are declared, or -1
	isStreamWanted           bool  // the caller has given the answer "Connection: close"
	isLastRequest            bool  // the client has asked to close its connection, as nginx does by default
	expects100               bool  // the server then writes no header while a read of the upload is pending
}

// A step is one thing to do with an early answer. The last two end its treatment.
type step int8

const (
	awaitUpload    step = iota // wait as long as the upload goes on
	holdPage                   // read the answer into memory
	holdForBackend             // do that until the upload or the time for it has ended, since the answer may be endless
	holdForClient              // do that until the client goes on, to notice if the answer ends before it can be sent
	discardRest                // stop the upload, and read its rest
	passOn                     // send the answer like any other
	stream                     // send each piece at once, and then close the connection
)

// An outcome is what a step has come to.
type outcome int8

const (
	justArrived   outcome = iota // no step has been taken
	backendPaused                // it takes no more of the upload, perhaps until its answer is read
	clientPaused                 // it sends no more, perhaps until it sees the answer
	pageIsWhole                  // the answer is in memory
	nothingIsLeft                // the upload has ended, or has never begun
	gaveUp                       // the step has reached one of its limits
)

// next returns the step that follows an outcome. For example, a 401 during a small upload goes from justArrived
// to holdPage, from pageIsWhole to discardRest, and from nothingIsLeft to passOn.
func (s situation) next(last outcome) step {
	isShort := 0 <= s.pageLength && s.pageLength < maxHeldPage
	switch {
	case s.isStreamWanted:
		return stream
	case last == justArrived && (s.status > 299 || isShort):
		return holdPage
	case last == justArrived && (s.uploadLength >= 0 || s.expects100):
		return awaitUpload
	case last == backendPaused && s.isLastRequest:
		return holdForBackend
	case last == clientPaused && s.expects100:
		return holdForClient
	case last == pageIsWhole:
		return discardRest
	case last == nothingIsLeft:
		return passOn
	}
	return stream
}
