package analysis

import "testing"

// TakeAllForLists makes the paths of every host be divided by regions, until the test ends.
func TakeAllForLists(t *testing.T) {
	before := minListText
	minListText = 0
	t.Cleanup(func() { minListText = before })
}
