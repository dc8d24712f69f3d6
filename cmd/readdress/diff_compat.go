package main

// Strict mode is the default of diff, but most people keep a controller that behaves like Compat
// mode. Unless they have chosen, diff compares in both, and says if the verdicts disagree.

import (
	"io"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

// prepareCompat sets c.compat, unless Compat mode is that of c or would change nothing.
func (c *comparison) prepareCompat(in *inputs) error {
	sides := [2]*engine.Config{c.sides[0].InCompat(), c.sides[1].InCompat()}
	if sides == c.sides {
		return nil
	}
	silent := &environment{stdout: io.Discard, stderr: io.Discard}
	c.compat = &comparison{diffFlags: c.diffFlags, env: silent, sides: sides, names: c.names}
	return c.compat.prepare(in)
}

// finishCompat keeps only the verdict, so that the two comparisons do not need their memory at the same time.
func (c *comparison) finishCompat(n int) error {
	if c.compat == nil {
		return nil
	}
	if err := c.compat.finish(n); err != nil {
		return err
	}
	c.compat, c.compatVerdict = nil, c.compat.verdict()
	return nil
}

// otherVerdict returns the verdict in Compat mode if there is one and it is not that of c, or "".
func (c *comparison) otherVerdict() string {
	if c.compatVerdict == c.verdict() {
		return ""
	}
	return c.compatVerdict
}

func (c *comparison) writeOtherVerdict(w io.Writer) {
	if other := c.otherVerdict(); other != "" {
		say(w, "note: the verdict below is for Strict mode, which follows the Kubernetes rules. In Compat mode, which reproduces "+
			"each controller's quirks, it is %q: add -mode compat if you keep your controller", other)
	}
}
