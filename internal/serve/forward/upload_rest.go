package forward

// Keeping a second exchange from sending only what the first has left of an upload.
//
// An upload learns from Close that an attempt is over. A transport of the caller's may hide that call, as by wrapping the
// body in io.NopCloser before it tries twice. That is sound if it repeats the bytes that it has read, from a copy. So the
// exchanges count: one that reaches the end of the body must have sent more than the upload had left for it.

// A startingPoint is the state in which an exchange has found its upload.
type startingPoint struct {
	wasSent     bool // an earlier exchange has begun to read it
	wasComplete bool
	total       int64
}

// join makes x the latest exchange of the upload.
func (u *upload) join(x *exchange) startingPoint {
	u.latest.Store(x)
	u.Lock()
	defer u.Unlock()
	return startingPoint{wasSent: u.wasSent, wasComplete: u.stage == complete, total: u.total}
}

// isOnlyRest reports whether the body of an exchange, which has ended after so many bytes, lacks the upload's beginning.
func (u *upload) isOnlyRest(start startingPoint, length int64) bool {
	if !start.wasSent {
		return false
	}
	if start.wasComplete { // whatever it gives now comes from a stored body that has been rewound
		return length == 0 && start.total > 0
	}
	u.Lock()
	defer u.Unlock()
	left := u.total - start.total
	return length <= left && length < u.total
}
