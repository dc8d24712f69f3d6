package splithttp

// How fit a server is for one request.

import "time"

// A standing is the sum of the marks against a server, so a lower one is better and 0 is the best. Each mark is a bit,
// and therefore outweighs all before it together: a silent standby has 1 + 2, which is better than the 4 of a failed check.
type standing uint8

const (
	standby standing = 1 << iota
	silent
	failedCheck
	paused
	excluded // it is out, or the request may not try it; no other mark matters then
)

// maxTriedForPaused is the number of servers after which a request tries no paused one. In an outage of 400
// servers, each request would otherwise dial them all.
const maxTriedForPaused = 16

// An occasion is what a standing depends on, besides the server. Its time is fixed, so that no standing changes in
// the middle of a choice.
type occasion struct {
	now   time.Time
	path  string           // that of the request
	tried map[*health]bool // the servers that have failed the request
}

// standing adds up the marks that the server has on this occasion.
func (s *server) standing(o occasion) standing {
	isPaused := s.isPaused(o.now)
	isPastDialLimit := isPaused && len(o.tried) >= maxTriedForPaused
	if s.isOut || o.tried[s.health] || isPastDialLimit {
		return excluded
	}
	var marks standing
	if s.isStandby {
		marks |= standby
	}
	if s.isSilent(o.path, o.now) {
		marks |= silent
	}
	if s.check.hasFailed(o.now) {
		marks |= failedCheck
	}
	if isPaused {
		marks |= paused
	}
	return marks
}
