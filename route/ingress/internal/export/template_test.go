package export

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func TestTemplatesKeepTheirPaths(t *testing.T) {
	tableOf := func(p route.Pattern) *route.Table[int] {
		table, err := route.NewTable([]route.Route[int]{{Pattern: p}}, nil)
		require.NoError(t, err)
		return table
	}
	paths := texts.UpTo("/", []string{"/", "a", "%61", "+", "%2f"}, 5)
	paths = append(paths, texts.UpTo("/", []string{".", "%2E", "a", "f", "%2f"}, 5)...)
	const whole = " / /{$} /a /%61/ /a/{$} /a/{r...} /{x} /a+/{x} /{x}/%2F /a/{x}/ /{x}/{$} /{x}/{y}/{r...}"
	const mixed = " /{x}.a /a{x}/ /{x}f /{x}.{y} /{x}+{y}%2F"
	for text := range strings.SplitSeq(whole+mixed, " ") {
		p := route.Pattern{Path: text, Type: route.Template}
		require.NotEqual(t, route.Template, WithoutTemplate(p).Type)
		original, converted := tableOf(p), tableOf(WithoutTemplate(p))
		for _, path := range paths {
			_, want := original.Lookup("", path)
			_, got := converted.Lookup("", path)
			require.Equal(t, want, got, "%s on %s", text, path)
			require.True(t, !want || PathOf(p).Contains(Path{Canonical(path), true}), "%s on %s", text, path)
		}
	}
}

func TestNothingIsKnownAfterATemplateOrLast(t *testing.T) {
	for _, a := range []rewrite.Action{rewrite.RewritePathTemplate("/a/{x}", "/b/{x}"), rewrite.Last(rewrite.TrimPathPrefix("/a"))} {
		next, precise := Prefix("/a").After(a)
		require.True(t, next == Path{} && !precise, a)
	}
}
