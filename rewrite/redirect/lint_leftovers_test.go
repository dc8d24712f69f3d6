package redirect_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/redirect"
)

func TestANameInBracesHidesNoLeftover(t *testing.T) {
	for to, want := range map[string]string{"/b/{me}": "inserts {me}", "/b/{me} 301": `ends in " 301"`} {
		list, err := redirect.Compile([]redirect.Rule{{Path: "^/a$", To: to}}, nil)
		require.NoError(t, err)
		assert.ErrorContains(t, list.Lint(), want)
	}
}
