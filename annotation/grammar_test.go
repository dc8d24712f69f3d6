package annotation

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

func TestANewKeywordGetsNoSilentDefault(t *testing.T) {
	args := []string{"/a", "/b"}
	added := &draft{keyword: &keyword{op: rewrite.OpReplacePathPrefix}, args: args}
	assert.Error(t, rewrite.Validate([]rewrite.Rule{{Action: newAction(added.keyword.op, args)}}, nil))
	assert.False(t, added.obviouslyValid(nil))
	for _, k := range keywords {
		known := &draft{keyword: &k, args: args}
		assert.False(t, commute(known, added), k.name)
		assert.NotEqual(t, unknownEffect, known.effect(), k.name)
		assert.Equal(t, k.op, newAction(k.op, args).Op(), k.name)
	}
}
