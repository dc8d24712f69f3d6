package splithttp

// Telling a frozen server from one that is slow, or that has one bad page.
//
// A lost request is one that has ended without a response, while its server has responded to no other. One of them
// proves little, because any server has pages that hang. Suppose that a user asks for /report at 0, 5 and 10 seconds,
// and that the last of these times out while it has answered none. The server is then silent for /report, but keeps
// that user's other requests. If a request for /cart is lost too, it is silent for all paths.

import "time"

// A silence is the evidence that a server is frozen. Each response and each failed dial resets it.
type silence struct {
	span     span  // of the requests that have begun since the last response or failed dial
	lastLoss error // why the latest lost request has ended, or nil if none is lost
	extent   extent
	path     string // for the extent onePath
}

// An extent says for which requests a server is silent.
type extent int8

const (
	noPath extent = iota
	onePath
	allPaths
)

// A span lasts from the beginning of one request to that of a later one. The zero span has no request.
type span struct {
	first, latest time.Time

	// The gap is the latest extension that was taken back while a later one still stood, as when a search box sends each letter
	// before it gives up the one before. Say that requests begin at 1, 2 and 3. Taking back 2 leaves latest at 3, and makes
	// 1 to 2 the gap. Taking back 3 then moves latest to 1, and not to 2. Only one gap is kept, and first never moves
	// forward, so a span can be too long but never too short.
	gap extension
}

// An extension is what one request has done to the end of a span.
type extension struct{ from, to time.Time }

func (s *span) extendTo(now time.Time) {
	if s.first.IsZero() {
		s.first = now
	}
	s.latest = now
}

// takeBack undoes an extension, or remembers it as the gap if a later request has extended the span again.
func (s *span) takeBack(e extension) {
	if e.from.Equal(s.gap.to) { // e begins where the gap ends, so both are undone together
		e.from = s.gap.from
	}
	if !e.to.Equal(s.latest) {
		s.gap = e
		return
	}
	s.latest = e.from
	if s.latest.IsZero() {
		*s = span{}
	}
}

func (s span) length() time.Duration { return s.latest.Sub(s.first) }

// isSilent reports whether a request for path has to avoid the server. After each wait, one request may try it.
func (h *health) isSilent(path string, now time.Time) bool {
	coversPath := h.silence.extent == allPaths || h.silence.extent == onePath && h.silence.path == path
	return coversPath && !h.wait.isOver(now)
}

// noteLoss records a lost request, whose kind is timedOut, brokeOff or clientLeft. If the server has had enough
// chances to respond, it is silent from now on.
func (s *server) noteLoss(kind failure, cause error, path string) {
	s.silence.lastLoss = cause
	if !s.hasHadEnoughChances(kind) {
		return
	}
	s.silence.cover(path)
	if s.silence.extent == allPaths { // silence for one path is reported only if it costs the server a request
		s.reportIfUnresponsive()
	}
	s.wait.began = time.Now()
	if kind != brokeOff { // another try would keep a client waiting, whereas a hang-up is over at once
		s.wait.length = longestWait
	}
}

// hasHadEnoughChances reports whether a loss of this kind makes the server silent. The requests of one burst, such as
// the images of a page, can all hang for one reason, so they have to span some time.
func (h *health) hasHadEnoughChances(kind failure) bool {
	const leastDebt = 3
	leastSpan := time.Second
	if kind == clientLeft { // clients also leave a sound server that holds their long polls
		leastSpan = time.Minute
	}
	return h.debt >= leastDebt && h.silence.span.length() >= leastSpan
}

// cover makes the silence hold for path. A second path makes it hold for all.
func (s *silence) cover(path string) {
	switch {
	case s.extent == noPath:
		s.extent = onePath
		s.path = path
	case s.path != path:
		s.extent = allPaths
	}
}
