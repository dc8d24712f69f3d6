package redirect_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/redirect"
)

func TestLintFollowsAFolderThatMovesBelowItselfToItsHost(t *testing.T) {
	const site = "https://club.example"
	for _, c := range []struct {
		rule      redirect.Rule
		isEndless bool
	}{
		{redirect.Rule{Path: `^/thanks/(.*)`, To: site + "/thanks/tools/$1"}, true},
		{redirect.Rule{Path: `(?i)^/thanks/(.*)`, To: site + "/thanks/tools/$1"}, true},
		{redirect.Rule{Path: `^/a/thanks/(.+)$`, To: site + "/a/thanks/en/tools/$1"}, true},
		{redirect.Rule{Path: `^/thanks(/.*)?$`, To: site + "/thanks/tools$1"}, true},
		{redirect.Rule{Path: `^/thanks/(.*)`, Unless: []string{`^/thanks/tools/`}, To: site + "/thanks/tools/$1"}, false},
		{redirect.Rule{Path: `^/thanks/([^/]*)$`, To: site + "/thanks/tools/$1"}, false},
		{redirect.Rule{Host: "old.example", Path: `^/thanks/(.*)`, To: site + "/thanks/tools/$1"}, false},
		{redirect.Rule{Path: `^/(.*)`, To: site + "/tools/$1"}, false},
		{redirect.Rule{Path: `^/thanks/(.*)`, To: site + "/thanks/$1?from=old"}, false},
		{redirect.Rule{Path: `^/thanks/(.*)`, To: site + "/thanks/$1/index.html"}, false},
		{redirect.Rule{Path: `^/thanks`, To: site + "/thanks/tools"}, false},
	} {
		list, err := redirect.Compile([]redirect.Rule{c.rule}, nil)
		require.NoError(t, err)
		if c.isEndless {
			assert.ErrorContains(t, list.Lint(), `with Unless, or give the rule a Host if this list does not serve "club.example"`, c.rule.Path)
		} else {
			assert.Empty(t, list.Lint(), c.rule)
		}
	}
}
