package analysis_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/analysis"
)

func TestTemplatesOfPackageRegexpAreCompared(t *testing.T) {
	replace, whole := rewrite.ReplacePathRegex, rewrite.RewritePath
	verdict := func(a, b rewrite.Action) analysis.Verdict {
		return compareRules([]rewrite.Rule{{Action: a}}, []rewrite.Rule{{Action: b}}).Verdict
	}
	for _, pair := range [][2]rewrite.Action{
		{replace(`^/u/(?P<id>\d+)$`, "/p/$id"), replace(`^/u/(\d+)$`, "/p/$1")},
		{replace(`^/u/\d+$`, "/p$0"), replace(`^(/u/\d+)$`, "/p$1")},
		{replace(`^/u/(\d+)$`, "/p?id=$1"), whole(`^/u/(\d+)$`, "/p?id=$1")},
		{replace(`a`, "?k=1"), replace(`a`, "?k=1")},
	} {
		assert.Equal(t, analysis.Proved, verdict(pair[0], pair[1]), "%v", pair)
	}
	for _, pair := range [][2]rewrite.Action{
		{replace(`(a)b`, "$0"), replace(`(a)b`, "$1")},
		{replace(`/u/(\d+)$`, "/p?id=$1"), whole(`/u/(\d+)$`, "/p?id=$1")},
		{replace(`\.json$`, "?format=json"), replace(`\.json$`, "?format=xml")},

		// These differ only in paths with two matches.
		{replace(`q7z`, "$0?k=1"), replace(`^(.*?q7z)`, "$0?k=1")},
		{replace(`/tag-([a-z]+)`, "?tag=$1"), replace(`^(.*?)/tag-([a-z]+)`, "$1?tag=$2")},
	} {
		assert.Equal(t, analysis.Refuted, verdict(pair[0], pair[1]), "%v", pair)
	}
}
