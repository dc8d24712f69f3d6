package inspect

// A Capture is a named group of a route's regular expression.
type Capture struct {
	Name string
	Text string // still escaped; empty if the group took no part in the match
}
