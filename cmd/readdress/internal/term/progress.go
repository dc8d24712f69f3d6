package term

// Progress: how far long work is, on a terminal.

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/term"
)

// A Progress shows one line and writes it again. One made for something other
// than a terminal, and a nil one, show nothing.
type Progress struct {
	out   *os.File
	total int64 // of what done counts; 0: not known
	last  time.Time
	shown int
}

// every is how often the line is written.
const every = 100 * time.Millisecond

// NewProgress returns a Progress on out.
func NewProgress(out *os.File, total int64) *Progress {
	if !IsTerminal(out) {
		return nil
	}
	return &Progress{out: out, total: total, last: time.Now()}
}

// Show says that so many items are finished, and how much of the total is done.
func (p *Progress) Show(items int, what string, done int64) {
	if p == nil || items&1023 != 0 || time.Since(p.last) < every {
		return
	}
	p.last = time.Now()
	line := fmt.Sprintf("%d %s", items, what)
	if p.total > 0 {
		line += fmt.Sprintf(", %d %%", min(100, done*100/p.total))
	}
	p.draw(line)
}

func (p *Progress) draw(line string) {
	fmt.Fprintf(p.out, "\r%-*s", p.shown, line)
	p.shown = len(line)
}

// Clear removes the line.
func (p *Progress) Clear() {
	if p != nil && p.shown > 0 {
		fmt.Fprintf(p.out, "\r%*s\r", p.shown, "")
		p.shown = 0
	}
}

// Busy reports work whose progress cannot be counted. If w is a terminal and the
// work takes more than a second, it shows what is being done and for how long.
// Call stop once, before writing anything else to the terminal.
func Busy(w io.Writer, what string) (stop func()) {
	if !IsTerminal(w) {
		return func() {}
	}
	p, start, done := NewProgress(w.(*os.File), 0), time.Now(), make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() {
		defer p.Clear()
		for tick := time.Tick(time.Second); ; {
			select {
			case <-tick:
				p.draw(fmt.Sprintf("%s, %.0f s", what, time.Since(start).Seconds()))
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		drawing.Wait()
	}
}

// IsTerminal reports whether a reader or writer is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
