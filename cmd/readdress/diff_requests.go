package main

// The requests that diff compares: given, listed, logged and generated.

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/convert"
	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
)

// A comparison is one run of diff.
type comparison struct {
	*diffFlags
	*diff.Result // of all parts, once they have run
	parts        diff.Parts
	conversion   *convert.Result // with -converted
	env          *environment
	sides        [2]*engine.Config
	names        [2]string      // of the two sides
	request      engine.Request // what the given requests have in common
	skipped      int            // lines of the access log without a request
	remarks      []string       // about the first requests and lines that were not compared
	missing      [2][]string    // the objects of each side whose routes were not all read

	compat        *comparison // the same in Compat mode, until it is finished; see diff_compat.go
	compatVerdict string
}

// remark records why something was not compared, up to the limit of -max.
func (c *comparison) remark(format string, args ...any) {
	if c.most == 0 || len(c.remarks) < c.most {
		c.remarks = append(c.remarks, fmt.Sprintf(format, args...))
	}
}

// given compares the requests that the arguments and flags name.
func (c *comparison) given(urls []string) error {
	for i, url := range urls {
		if err := c.compareTarget("argument ", i+3, c.method, url); err != nil {
			return err
		}
	}
	if c.urls != "" {
		if err := c.eachLine(c.urls, "one URL per line", c.listLine); err != nil {
			return err
		}
	}
	if c.log != "" {
		return c.eachLine(c.log, "an access log in common or combined format", c.logLine)
	}
	return nil
}

// compareTarget compares a URL, or a path on each -host. It was found at number n of place.
func (c *comparison) compareTarget(place string, n int, method, target string) error {
	target = diff.CutFragment(target)
	urls := []string{engine.Absolute(target)}
	if strings.HasPrefix(target, "/") {
		if len(c.hosts) == 0 {
			return fmt.Errorf("%.100q has no host: write a whole URL, or set -host", target)
		}
		urls = urls[:0]
		for _, host := range c.hosts {
			urls = append(urls, c.scheme+"://"+host+target)
		}
	}
	for _, url := range urls {
		r := c.request
		r.Method, r.URL = method, url
		if c.compat != nil {
			if err := c.compat.parts.For(&r).Compare(&r); err != nil {
				return err
			}
		}
		d := c.parts.For(&r)
		refused := d.Refused
		if err := d.Compare(&r); err != nil {
			return err
		}
		if d.Refused > refused {
			a, _ := d.A.Run(&r) // Compare has parsed it
			c.remark("%s%d: both sides refuse %.100q: %v", place, n, url, a.Err)
		}
	}
	return nil
}

func (c *comparison) listLine(n int, line string, err error) error {
	if err == nil {
		line, err = diff.ParseListLine(line)
	}
	if err != nil {
		return err
	}
	return c.compareTarget(c.urls+":", n, c.method, line)
}

// logLine skips what it cannot read, because clients send anything.
func (c *comparison) logLine(n int, line string, _ error) error {
	if method, target, ok := diff.ParseLogLine(line); !ok || c.compareTarget(c.log+":", n, method, target) != nil {
		c.skipped++
		c.remark("%s:%d: no request in common or combined log format", c.log, n)
	}
	return nil
}

// eachLine calls f with each line of a file, or with diff.ErrLongLine. It fails if
// the file has no request.
func (c *comparison) eachLine(name, expected string, f func(n int, line string, err error) error) error {
	in, size, err := open(c.env, name)
	if err != nil {
		return err
	}
	defer in.Close()
	progress := newProgress(c.env, size)
	defer progress.Clear()
	lines := diff.NewLineReader(in)
	for read := 0; ; read++ {
		line, err := lines.Next()
		switch {
		case errors.Is(err, io.EOF) && read == c.skipped:
			return fmt.Errorf("%s: no requests found: expected %s", name, expected)
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, diff.ErrLongLine):
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := f(lines.Line, line, err); err != nil {
			return fmt.Errorf("%s:%d:1: %w", name, lines.Line, err)
		}
		progress.Show(read, "lines", lines.Bytes)
	}
}

// all compares all requests, and n generated ones; with 0, enough of them.
func (c *comparison) all(n int) error {
	var progress *term.Progress
	defer func() { progress.Clear() }()
	sample := diff.Sample{N: (n + len(c.parts) - 1) / len(c.parts), Seed: c.seed, Port: c.listenPort, Progress: func(done, total int) {
		if done == 1 {
			progress.Clear()
			progress = newProgress(c.env, int64(total))
		}
		progress.Show(done, "generated requests", int64(done))
	}}
	for _, d := range c.parts {
		if err := d.Run(sample); err != nil {
			return err
		}
	}
	return nil
}

// behindGuards looks for a difference in the routes that both sides close for their guards,
// if there is no other. It then takes the place of the result.
func (c *comparison) behindGuards(n int) error {
	if total := c.parts.Total(); total.Different > 0 || total.Proved() || c.converted {
		return nil
	}
	a, b := c.sides[0].Reopened(), c.sides[1].Reopened()
	if a == c.sides[0] || b == c.sides[1] {
		return nil
	}
	enforced := *c
	enforced.parts = diff.ByAddress(a, b, c.listenPort, *c.harmless)
	err := enforced.all(n)
	if enforced.parts.Total().Different > 0 {
		say(c.env.stderr, "the two differ only in a proxy that enforces their guards, so that is assumed")
		*c = enforced
	}
	return err
}

// newProgress returns a Progress on standard error.
func newProgress(env *environment, total int64) *term.Progress {
	if out, ok := env.stderr.(*os.File); ok {
		return term.NewProgress(out, total)
	}
	return nil
}
