package rewriting

import "github.com/readdress/readdress/rewrite"

// An Input is what one row of the results rewrites, and how.
type Input struct {
	Actions []rewrite.Action
	URL     rewrite.URL
}

// Inputs returns those of the rows that have a name of their own, by that name.
func Inputs() map[string]Input {
	inputs := map[string]Input{}
	for _, s := range Scenarios() {
		inputs[s.Name] = Input{s.Actions, s.In}
	}
	for _, c := range patternCases() {
		inputs[c.name] = Input{c.actions, path(c.path)(usual)}
	}
	for _, c := range actionCases {
		u, _ := rewrite.Parse(c.in) // TestActions checks it
		inputs[c.name] = Input{[]rewrite.Action{c.action}, u}
	}
	return inputs
}
