package splithttp

import (
	"math"
	"slices"
	"time"
)

// A version is the servers behind one backend of the picker. Its methods need the pool's lock.
type version struct {
	name    string
	isValid bool
	servers []*server
	turns   uint64 // how many first attempts it has had, from a random start
	// Turns that are lost have their own counter, since giving them to the next in line would double its load.
	spareTurns uint64
}

// A rank says how fit a server is to take a request that is not its own turn. A lower one is better.
type rank int8

const (
	sound    rank = iota // nothing of the following holds
	doubtful             // it has owed an answer for a second, or it is paused and has had no request for that long
	troubled             // it is failing, or behind another
	paused               // it is the last resort
	excluded             // it is out, or the request has tried it
)

func (s *server) rank(leastDebt int, tried map[*health]bool) rank {
	switch {
	case s.isOut, tried[s.health]:
		return excluded
	case s.isPaused && time.Since(s.wait.began) < time.Second:
		return paused
	case s.isPaused: // after a second, only a sound server is better, or a rolling restart would leave none to try
		return doubtful
	case s.isFailing(), s.isBehind(leastDebt):
		return troubled
	case s.isOverdue():
		return doubtful
	}
	return sound
}

// leastDebt returns the smallest debt of the servers that could take another's turn, or else math.MaxInt, behind which none is.
func (v *version) leastDebt(tried map[*health]bool) int {
	least := math.MaxInt
	for _, s := range v.servers {
		if !s.isOut && !tried[s.health] && !s.isPaused && !s.isFailing() {
			least = min(least, s.debt)
		}
	}
	return least
}

// has reports whether the version is valid, and has a server of the rank worst or a better one, debts aside.
func (v *version) has(worst rank, tried map[*health]bool) bool {
	return v.isValid && slices.ContainsFunc(v.servers, func(s *server) bool { return s.rank(math.MaxInt, tried) <= worst })
}

// choose returns the server whose turn it is, or else one of the best. The version must have one that is not excluded.
func (v *version) choose(login uint64, tried map[*health]bool) *server {
	if login != 0 {
		return v.chooseForLogin(login, tried)
	}
	if len(tried) == 0 { // a retry that took a turn would make the failed server the next request's first choice too
		v.turns++
		if s := v.at(v.turns); v.passesOver(s) {
			s.notePassedOver()
		} else if !s.isOut { // one that is out loses its turn without a line in the log
			return s
		}
	}
	v.spareTurns++
	return v.chooseSpare(v.spareTurns, tried)
}

func (v *version) at(number uint64) *server { return v.servers[number%uint64(len(v.servers))] }

// passesOver reports whether s loses a turn because of its debt. mayBeBehind spares most requests the search.
func (v *version) passesOver(s *server) bool {
	return !s.isOut && s.mayBeBehind() && !s.wait.isOver() && s.isBehind(v.leastDebt(nil))
}

// chooseForLogin returns the same server for each message on a connection, so it ignores a debt until that is a second old.
// An avoided server gets a login after maxUntried, or it could never come back where all requests are logins, as with Kerberos.
func (v *version) chooseForLogin(hash uint64, tried map[*health]bool) *server {
	const maxUntried = 15 * time.Second // longer than any wait
	leastDebt := v.leastDebt(nil)
	for i := range uint64(len(v.servers)) {
		s := v.at(hash + i)
		if v.passesOver(s) {
			s.notePassedOver()
		}
		isAvoided := s.reportedFault != nil || s.isBehind(leastDebt) && s.isOverdue()
		if !s.isOut && !tried[s.health] && (!isAvoided || time.Since(s.wait.began) >= maxUntried) {
			return s
		}
	}
	return v.chooseSpare(hash, tried)
}

// chooseSpare returns one of the servers with the best rank. Successive numbers give each of those its share.
func (v *version) chooseSpare(number uint64, tried map[*health]bool) *server {
	leastDebt, bestRank := v.leastDebt(tried), excluded
	best := make([]*server, 0, 16)
	for _, s := range v.servers {
		switch rank := s.rank(leastDebt, tried); {
		case rank < bestRank:
			best, bestRank = append(best[:0], s), rank
		case rank == bestRank:
			best = append(best, s)
		}
	}
	return best[number%uint64(len(best))]
}
