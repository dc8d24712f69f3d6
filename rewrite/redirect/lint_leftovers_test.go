package redirect_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite/redirect"
)

func TestANameInBracesHidesNoLeftover(t *testing.T) {
	for to, want := range map[string]string{"/b/{me}": "inserts {me}", "/b/{me} 301": `ends in " 301"`} {
		list, err := redirect.Compile([]redirect.Rule{{Path: "^/a$", To: to}}, nil)
		require.NoError(t, err)
		assert.ErrorContains(t, list.Lint(), want)
	}
}

func TestABackslashInToGetsANote(t *testing.T) {
	const remove, stays = "remove that backslash", "is no escape here: it stays in the address"
	for to, want := range map[string]string{
		`/new\.html`:               remove,
		`https://new.example/a\-b`: remove,
		`/a\%20b`:                  remove,
		`/a?file=$1\.pdf`:          remove,
		`/\$1`:                     stays,
		`/a\$1\.html`:              stays,
		`/a\\.html`:                stays,
		`/a\?b`:                    stays,
		`/a#b\`:                    stays,
	} {
		list, err := redirect.Compile([]redirect.Rule{{Path: "^/(old)$", To: to}}, nil)
		require.NoError(t, err, to)
		findings := list.Lint()
		require.Len(t, findings, 1, to)
		assert.True(t, strings.HasSuffix(findings[0].Error(), want), findings[0])
		assert.True(t, slip.IsNote(findings[0]), to)
		assert.Equal(t, strings.Index(to, `\`), findings[0].Offset, to)

		answer, err := list.Find(request(t, "/old"))
		require.NoError(t, err, to)
		assert.Regexp(t, `%5C|\\`, answer.Location, to)
	}
}

func TestABackslashGetsNoNoteIfItIsMeantOrReported(t *testing.T) {
	list, err := redirect.Compile([]redirect.Rule{{Path: `^/a\.html$`, To: "/new%5C.html"}, {Path: "^/(b)$", To: `/c/\1`}}, nil)
	require.NoError(t, err)
	require.Len(t, list.Lint(), 1)
	assert.ErrorContains(t, list.Lint(), "write $1 for the capture")
}
