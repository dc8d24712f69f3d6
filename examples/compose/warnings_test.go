package main

import (
	"fmt"
	"log"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAWeightThatCountsOtherwiseGetsAWarning(t *testing.T) {
	const file = "routes:\n- backends:\n  - {name: &half 0.5, weight: %s}"
	for weight, want := range map[string]string{
		"0.5": "0.5 counts as 0", "99.9": "99.9 counts as 99", "010": "010 counts as 8", "+0_10": "+0_10 counts as 8", "*half": "0.5 counts as 0",
	} {
		assert.Equal(t, []string{"line 3: the weight " + want + ": write a whole number without a leading zero"}, warningsOf(fmt.Sprintf(file, weight)))
	}
	for _, weight := range []string{"0", "10", "10.0", "1e2", "1_000", "05", "090", "0x10", "null", "-1", "ten", "[1]"} {
		assert.Empty(t, warningsOf(fmt.Sprintf(file, weight)), weight)
	}
	assert.Empty(t, warningsOf(configText))
}

func TestWarningsAreLoggedOnceAndStopNothing(t *testing.T) {
	const strayDash = `Visibility: NAMESPACE
    policies:
    - visibility: PUBLIC
    - matchingRules: [namespaceSelector: {matchLabels: {team: core}}]`
	defer log.SetOutput(log.Writer())
	for _, c := range []struct{ from, to, warning, result string }{
		{"weight: 10", "weight: 0.5", "config.yaml: line ", "100 times: 200 stable.internal"},
		{"Visibility: NAMESPACE", strayDash, "config.yaml: meshConfig: policies[1]: the policy is unreachable", "namespace shop\n    200 ledger.internal"},
	} {
		var logged strings.Builder
		log.SetOutput(&logged)
		assert.Contains(t, demonstration(t, edited(t, c.from, c.to)), c.result)
		assert.Equal(t, 1, strings.Count(logged.String(), c.warning), logged.String())
	}
}
