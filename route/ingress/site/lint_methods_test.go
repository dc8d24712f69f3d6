package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestAMethodInTheWrongCaseIsNoFaultOfThePath(t *testing.T) {
	for source, key := range map[ingress.Source]string{{}: "when.methods", {Kind: "Ingress", Name: "shop"}: ""} {
		_, problems := site.New([]ingress.Entry{{
			Source:   source,
			When:     route.Conditions{Methods: []string{"get"}},
			Backends: []ingress.Backend{{Upstream: "127.0.0.1:9001", Weight: 1}},
		}}, nil)
		require.Len(t, problems, 1)
		assert.Equal(t, ingress.Note, problems[0].Severity)
		assert.Equal(t, key, problems[0].Origin.Key)
		assert.Contains(t, problems[0].Detail, "write GET")
	}
}
