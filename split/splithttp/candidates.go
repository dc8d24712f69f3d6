package splithttp

// Choosing the server within a version: by the session, or else in turn.

import (
	"math"
	"time"
)

// candidates are those servers of a version that have the best standing for one attempt. There is at least one.
// Their methods need the pool's lock.
type candidates struct {
	*version
	occasion
	best standing

	// The leader is the candidate that the others' debts are compared with. It is looked for only when that is needed.
	leader        *server
	isLeaderKnown bool
}

func (v *version) candidates(o occasion) candidates {
	return candidates{version: v, occasion: o, best: v.bestStanding(o)}
}

func (c *candidates) has(s *server) bool { return s.standing(c.occasion) == c.best }

// pick returns one of the candidates that are not avoided, or nil if there is none. It picks by the hash, or by
// their weights if that is 0.
func (c *candidates) pick(hash uint64, isAvoided func(*server) bool) *server {
	isSkipped := func(i int) bool { return !c.has(c.servers[i]) || isAvoided(c.servers[i]) }
	i, err := c.picker.PickExcept(hash, isSkipped)
	if err != nil {
		return nil
	}
	return c.servers[i]
}

// forSession returns the session's own server if that is a candidate, and otherwise the candidate that its hash prefers.
func (c *candidates) forSession(hash uint64) *server {
	i, _ := c.picker.PickHash(hash) // the version has a server
	if own := c.servers[i]; c.has(own) {
		return own
	}
	c.reportSilentServers(c.occasion)
	return c.pick(hash, func(*server) bool { return false })
}

// forLogin is like forSession, but avoids a server that is behind and whose debt is a second old. A younger debt may be that of the
// login's own first message, and the second message has to reach the same server.
//
// For that reason, the end of a wait does not count either. An avoided server still gets a login after maxUntried, or
// it could never come back where all requests are logins, as with Kerberos.
func (c *candidates) forLogin(hash uint64) *server {
	const maxUntried = longestWait + 5*time.Second
	isAvoided := func(s *server) bool {
		return c.isBehind(s) && s.isOverdue(c.now) && c.now.Sub(s.wait.began) < maxUntried
	}
	own := c.forSession(hash)
	if !isAvoided(own) {
		return own
	}
	own.reportIfUnresponsive()
	return c.pick(hash, isAvoided)
}

// inTurn returns the next server that may take its turn. One that may not uses the turn up, so that the others keep
// their proportions: without b, the order a, b, c, a, b, c becomes a, c, a, c.
func (c *candidates) inTurn() *server {
	if c.best == standby { // so all regular servers are passed over, whoever's turn it is
		c.reportSilentServers(c.occasion)
	}
	for range c.servers {
		i, _ := c.picker.Pick() // the version has a server
		s := c.servers[i]
		switch {
		case !c.has(s):
			s.reportIfSilent(c.occasion)
		case c.mustWait(s):
			s.reportIfUnresponsive()
		default:
			return s
		}
	}
	// One round was not enough. A server with a large weight can have a million turns in a row, which are too many to use up.
	return c.pick(0, c.mustWait)
}

// forRetry returns a server for a request that another has failed. That may be the request's last chance, so it prefers
// one that is in no doubt. It takes no turn, or the server that has failed could be the next request's first choice too.
func (c *candidates) forRetry() *server {
	isInDoubt := func(s *server) bool { return c.isBehind(s) || s.isFailing() || s.isOverdue(c.now) }
	s := c.pick(0, isInDoubt)
	if s == nil {
		s = c.pick(0, c.isBehind)
	}
	return s
}

// mustWait reports whether s misses its turn.
func (c *candidates) mustWait(s *server) bool { return c.isBehind(s) && !s.wait.isOver(c.now) }

// isBehind reports whether (debt − 1) ÷ weight of s reaches (debt + 1) ÷ weight of the leader. With equal weights, s then owes
// two more. The leader itself is never behind, so avoiding all that are behind always leaves a candidate.
func (c *candidates) isBehind(s *server) bool {
	if s.debt < leastDebtBehind { // which spares most requests the search
		return false
	}
	if !c.isLeaderKnown {
		c.leader = c.findLeader()
		c.isLeaderKnown = true
	}
	return c.leader != nil && s.debtByWeight(-1) >= c.leader.debtByWeight(+1)
}

// findLeader returns the candidate that would owe the least for its weight after one more request. A failing one
// does not count, so it returns nil if all are failing.
func (c *candidates) findLeader() (leader *server) {
	least := math.Inf(1)
	for _, s := range c.servers {
		owed := s.debtByWeight(+1)
		if owed < least && !s.isFailing() && c.has(s) {
			leader = s
			least = owed
		}
	}
	return leader
}

// debtByWeight returns what the server's debt would be after a change, divided by its weight.
func (s *server) debtByWeight(change int) float64 { return float64(s.debt+change) / float64(s.weight) }
