package splithttp

// Telling the operator about faults, in the log and through Servers. Nothing here decides who gets a request.

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/logtext"
)

// A Status describes a server of a Pool. It can be written as JSON, where Err is its text or null.
type Status struct {
	Name, Version string // the server's key in its map, and the name of its backend in the picker or else its index
	Active        int    // its requests in progress, since Set has last added its name
	IsOut         bool   // as SetOut or Drain has last said
	Err           error  // what is wrong with it, from the time when its ErrorLog is told until it is back
}

// Servers returns the state of the pool's servers, in the order of their versions and then by their names.
func (p *Pool) Servers() (list []Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, v := range p.current().versions {
		for _, s := range v.servers {
			list = append(list, Status{Name: s.name, Version: v.name, Active: s.active, IsOut: s.isOut, Err: s.fault()})
		}
	}
	return list
}

// A report is what the log has been told about a server. Of the faults that requests show, it gets each pause, but only
// the first of the others, so that a server which both fails and times out does not fill it.
type report struct {
	ofRequests error // the fault that requests have shown, until the server answers
	isOfPause  bool  // ofRequests is a pause
	ofCheck    error // the fault that a check has shown, which holds only as long as that check's result
	owesIsBack bool  // the line "is back" has yet to follow
}

// fault returns the Err of the server's Status.
func (h *health) fault() error {
	if h.check.hasFailed(time.Now()) {
		return h.report.ofCheck
	}
	return h.report.ofRequests
}

var (
	errFailing  = errors.New("is failing: its last three responses were a 5xx")
	errNoAnswer = errors.New("it has answered nothing for a minute")
	errIsBack   = errors.New("is back")
)

// isFaultKnown reports whether the log has a fault that requests have shown, and that may still hold.
func (h *health) isFaultKnown() bool {
	isOutdated := h.report.isOfPause && h.lastDial == connected
	return h.report.ofRequests != nil && !isOutdated
}

// reportFault logs a fault that requests have shown, unless one is known. what follows the server's name, as in "is failing".
func (s *server) reportFault(what error) {
	if s.isFaultKnown() {
		return
	}
	s.report.ofRequests = s.tell(what)
	s.report.isOfPause = false
	s.report.owesIsBack = true
}

func (s *server) reportPause(cause error) {
	s.report.ofRequests = s.tell(fmt.Errorf("is paused: %w", cause))
	s.report.isOfPause = true
	s.report.owesIsBack = true
}

func (s *server) reportFailedCheck(cause error) {
	s.report.ofCheck = s.tell(fmt.Errorf("has failed its health check: %w", cause))
	s.report.owesIsBack = true
}

// reportRecovery is for a server that has answered. It is not back as long as it fails its check.
func (s *server) reportRecovery() {
	s.report.ofRequests = nil
	if s.report.owesIsBack && s.fault() == nil {
		s.tell(errIsBack)
		s.report.owesIsBack = false
	}
}

// reportIfUnresponsive is for a server that is passed over, because it is behind or has the mark "silent". The log says "is silent"
// for both. It says nothing as long as the server may still respond to all that it owes, as with long polls, unless that has
// gone on for a minute.
func (s *server) reportIfUnresponsive() {
	if s.isFaultKnown() { // which spares most calls an allocation
		return
	}
	cause := s.silence.lastLoss
	since := s.silence.span.first
	if cause == nil && !since.IsZero() && time.Since(since) >= time.Minute {
		cause = errNoAnswer
	}
	if cause != nil {
		s.reportFault(fmt.Errorf("is silent: %w", cause))
	}
}

// reportIfSilent is for a server that a request has passed over for its standing, in which silence may be a mark.
func (s *server) reportIfSilent(o occasion) {
	if s.standing(o)&silent != 0 {
		s.reportIfUnresponsive()
	}
}

// reportSilentServers is for a request that could not have its own server, or its own version.
func (v *version) reportSilentServers(o occasion) {
	for _, s := range v.servers {
		s.reportIfSilent(o)
	}
}

// tell queues a line for the log until the lock is free, and returns it.
func (s *server) tell(what error) error {
	line := textError{fmt.Errorf("splithttp: %v %w", s, what)}
	s.pool.afterwards = append(s.pool.afterwards, func() { s.logf("%v", line) })
	return line
}

// A textError is written as its text by encoding/json, which would write {} for most errors.
type textError struct{ error }

func (e textError) Unwrap() error { return e.error }
func (e textError) MarshalText() ([]byte, error) {
	return []byte(strings.ToValidUTF8(e.Error(), "?")), nil
}

// logf writes a line at once, so the caller must not have the lock.
func (s *server) logf(format string, args ...any) {
	cmp.Or(s.proxy.ErrorLog, log.Default()).Print(logtext.Printable(fmt.Sprintf(format, args...)))
}

// noteAddress keeps the address that the server's transport dials, for String. Neither needs the lock.
func (h *health) noteAddress(address string) {
	if h.address.Load() != address { // a Store would allocate for each request
		h.address.Store(address)
	}
}

func (s *server) String() string {
	text := fmt.Sprintf("server %s of version %q", s.label, s.version.name)
	if address, isKnown := s.address.Load().(string); isKnown {
		text += " at " + address
	}
	return text
}
