package visibility_test

import (
	"encoding/json"
	"os"
	"testing"
)

// Every documented difference from Istio refers to a vector that the tests run.
func TestDifferencesHaveVectors(t *testing.T) {
	data, err := os.ReadFile("testdata/visibility.json")
	if err != nil {
		t.Fatal(err)
	}
	var groups map[string][]struct{ ID string }
	if err := json.Unmarshal(data, &groups); err != nil {
		t.Fatal(err)
	}
	vectors := make(map[string]bool)
	for name, group := range groups {
		for _, v := range group {
			vectors[v.ID] = vectors[v.ID] || name != "differences"
		}
	}
	for _, d := range groups["differences"] {
		if !vectors[d.ID] {
			t.Errorf("there is no vector %s: a difference is one that tests run", d.ID)
		}
	}
}
