package redirect_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/redirect"
)

func TestEverydayExpressionsWithTheDefaultLimits(t *testing.T) {
	address, rest := "/blog/"+url.PathEscape(strings.Repeat("я", 100)), strings.Repeat("/word", 1700)
	list := compile(t, rules{
		{Path: "^" + address + "/?$", To: "/bikes"},
		{Path: `^/t/([a-z0-9-]{1,255})/([a-z0-9-]{1,255})(/.*)$`, Unless: []string{`(?i)/[^/]{1,255}\.pdf$`}, To: "/$2/$1$3"},
	}, nil)
	assert.Empty(t, list.Lint())
	for path, want := range map[string]string{
		address: "/bikes", strings.ToLower(address) + "/": "/bikes", address + rest: "",
		"/t/a/b" + rest: "/b/a" + rest, "/t/%61/b" + rest: "/b/%61" + rest, "/t/a/b" + rest + ".PDF": "",
	} {
		got, err := list.Find(request(t, path))
		require.NoError(t, err, "%.40s", path)
		assert.Equal(t, want, got.Location, "%.40s", path)
	}
}

func TestCountedRepeatsOfAListAreBoundedAsAWhole(t *testing.T) {
	const large = "^/(?:ab){1000}(?:cd){1000}"
	list := slices.Repeat(rules{{Path: large, Status: 410}}, 140)
	for i := range list {
		list[i].Host = fmt.Sprint("h", i)
	}
	assert.Empty(t, compile(t, list, nil).Lint(), "equal expressions count once")
	for i := range list {
		list[i].Path += fmt.Sprint(i)
	}
	_, err := redirect.Compile(list, nil)
	assert.ErrorContains(t, err, "or set Options.Regexp.Instructions")
}
