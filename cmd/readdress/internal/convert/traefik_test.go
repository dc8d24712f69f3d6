package convert

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

func TestTemplatesForTraefik(t *testing.T) {
	for template, want := range map[string]string{"/$1x": "/${1}x", "/b$0": "/b${0}", "/$id/$$": "/$id/$$", "/b?id=$1": ""} {
		_, got := asReplacement(rewrite.ReplacePathRegex(`/(?P<id>\d+)`, template))
		assert.Equal(t, want, got, template)
	}
}
