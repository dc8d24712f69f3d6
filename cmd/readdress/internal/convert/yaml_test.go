package convert

import "testing"

func TestWordsThatKubernetesReadsAsBooleansAreQuoted(t *testing.T) {
	got, err := appendYAML(nil, []string{"yes", "Off", "n", "yet"})
	if want := "- \"yes\"\n- \"Off\"\n- \"n\"\n- yet\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}
