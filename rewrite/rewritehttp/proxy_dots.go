package rewritehttp

// Keeping a hidden "..", as in /..%2Fsecret, from leading out of the path of NewProxy's target.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/rewrite"
)

var errHiddenDots = fmt.Errorf(`rewritehttp: a hidden ".." may leave the path of the target: %w`, rewrite.ErrDotSegment)

// checkHiddenDots refuses a request whose path may lead above that of the target. rewritten is the whole
// path after the Forward rules, or "" if they have not changed it.
//
// It predicts no server. Every server goes down one level for a plain segment, and up at most one for "..".
// A Forward rule can remove such segments, and can turn /img..%2Fa into /..%2Fa.
func checkHiddenDots(path, rewritten string) error {
	switch {
	case hasHiddenParent(rewritten):
		return errHiddenDots
	case !hasHiddenParent(path):
		return nil
	case rewritten != "", escape.CountParents(path) > leadingPlainSegments(path):
		return errHiddenDots
	}
	return nil
}

// hasHiddenParent reports whether path has a ".." segment that rewrite.Input does not take for one.
func hasHiddenParent(path string) bool {
	all := escape.CountParents(path)
	if all == 0 {
		return false
	}
	_, visible := escape.CountDots(path)
	return all > visible
}

// leadingPlainSegments counts the segments at the start of path that all servers read as one name each.
func leadingPlainSegments(path string) (n int) {
	for segment := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if segment == "" || escape.DotSegment(segment) != escape.NoDot || escape.HasDisputedSeparator(segment) {
			break
		}
		n++
	}
	return n
}
