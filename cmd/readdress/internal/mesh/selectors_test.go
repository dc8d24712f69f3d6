package mesh

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSelectorsAreFoundInEveryForm(t *testing.T) {
	for _, form := range []string{
		"%s", "{serviceEntryVisibility: {}, %s}", "meshConfig: {%s}", "istiod: {pilot: {meshConfig: {%s}}}",
		"{kind: IstioOperator, spec: {meshConfig: {%s}}}", "{kind: IstioOperator, spec: {values: {meshConfig: {%s}}}}",
		"{kind: ConfigMap, data: {mesh: '%s'}}", "data: {mesh: '%s'}", "mesh: '%s'",
		"items: [{data: {mesh: '%s'}}]", "{kind: HelmRelease, spec: {values: {meshConfig: {%s}}}}",
	} {
		for setting, want := range map[string]bool{
			"discoverySelectors: [{matchLabels: {a: b}}]": true, "discovery_selectors: [{matchLabels: {a: b}}]": true,
			"discoverySelectors: []": false, "discoverySelectors: null": false, "ingressClass: discoverySelectors": false,
		} {
			text := fmt.Sprintf(form, setting)
			d, err := Parse("mesh.yaml", []byte(text))
			require.NoError(t, err, text)
			assert.Equal(t, want, HasSelectors(d.Get()), text)
		}
	}
}
