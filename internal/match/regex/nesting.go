package regex

// The limit of package regexp on nesting, which an expression can exceed when anchors are put around it.

import (
	"errors"
	"fmt"
	"regexp/syntax"
)

// safeHeight is well below the 1,000 levels that package regexp allows. Each level takes a byte or more of text.
const safeHeight = 900

// CheckNesting returns an error if e nests too deeply to be enclosed between the anchors before and after.
// It parses only an expression that comes close to the limit.
func (e *Expr) CheckNesting(before, after string) error {
	if len(e.text) <= safeHeight || height(e.tree) <= safeHeight {
		return nil
	}
	_, err := ParseTree(before + Enclose(e.text) + after)
	fault, ok := errors.AsType[*syntax.Error](err)
	if !ok {
		return err
	}
	shorten(fault)
	return fmt.Errorf("%s: %w: write fewer groups inside each other", quote(e.text), fault)
}

func height(re *syntax.Regexp) int {
	below := 0
	for _, sub := range re.Sub {
		below = max(below, height(sub))
	}
	return below + 1
}
