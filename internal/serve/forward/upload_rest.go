package forward

// Keeping a second exchange from sending only what the first has left of an upload.
//
// An upload learns from Close that an attempt is over. A transport of the caller's may hide that call, as by wrapping the
// body in io.NopCloser before it tries twice. That is sound if it repeats the bytes that it has read, from a copy. So the
// exchanges count: one that reaches the end of the body must have got all of the upload, or have added bytes of its own.
//
// Say that the first exchange has read 4 of 10 bytes. A second that sends 6 fails, and one that sends the copy too has all 10.

// A startingPoint is the state in which an exchange has found its upload.
type startingPoint struct {
	wasSent bool // an earlier exchange has begun to read it
	total   int64
}

// join makes x the latest exchange of the upload.
func (u *upload) join(x *exchange) startingPoint {
	u.latest.Store(x)
	u.Lock()
	defer u.Unlock()
	return startingPoint{wasSent: u.wasSent, total: u.total}
}

// isOnlyRest reports whether the body of an exchange, which has ended after so many bytes, lacks the upload's beginning.
// If the length is declared, the transport notices that by itself.
func (u *upload) isOnlyRest(start startingPoint, sent int64) bool {
	if !start.wasSent || u.length >= 0 {
		return false
	}
	u.Lock()
	defer u.Unlock()
	given := u.total - start.total // which is all of it if a stored body has been rewound
	isIncomplete := given < u.size
	hasAddedNothing := sent <= given
	return isIncomplete && hasAddedNothing
}
