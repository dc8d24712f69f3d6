package dialects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A path with an unknown type is served like a Prefix, which is not what its author wrote.
func TestMessagesNameThePathTypeAsItIsWritten(t *testing.T) {
	const manifest = `---
{kind: Ingress, metadata: {name: a, annotations: {%s}}, spec: {rules: [{host: h, http: {paths: [
  {path: "/~/a(.*)", pathType: ImplementationSpecfic, backend: {service: {name: a, port: {number: 80}}}}]}}]}}`
	for _, annotation := range []string{
		`nginx.ingress.kubernetes.io/use-regex: "true"`,
		`konghq.com/strip-path: "true"`,
		`traefik.ingress.kubernetes.io/router.pathmatcher: PathRegexp`,
	} {
		var set manifests.Set
		require.NoError(t, set.Read("a.yaml", strings.NewReader(fmt.Sprintf(manifest, annotation))))
		for _, mode := range []ingress.Mode{ingress.Strict, ingress.Compat} {
			_, problems := dialects.Load(&set, nil, &dialects.Options{Mode: mode})
			messages := fmt.Sprint(problems)
			assert.Contains(t, messages, "did you mean ImplementationSpecific?")
			assert.Contains(t, messages, `the unknown pathType "ImplementationSpecfic"`)
			assert.NotContains(t, messages, "Prefix")
		}
	}
}
