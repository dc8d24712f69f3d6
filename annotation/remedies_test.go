package annotation_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
)

func TestFollowingARemedyDoesWhatWasMeant(t *testing.T) {
	type keys = map[string]string
	const api, token = `[{"params": "/api"}]`, `[{"params": ["token"]}]`
	options := &annotation.Options{Prefix: "x/"}
	for _, c := range []struct {
		wrong  keys
		advice string
		mended keys
		want   string
	}{
		{keys{"x/strip-prefix": api}, "path-prefix-add, path-prefix-trim, path-prefix-strip", keys{"x/path-prefix-trim": api}, "/a?token=1&b=2"},
		{keys{"x/path-prefix-del": api}, "write x/path-prefix-trim$", keys{"x/path-prefix-trim": api}, "/a?token=1&b=2"},
		{keys{"x/path-prefix-strip": api}, "use path-prefix-trim to remove only a given prefix$", keys{"x/path-prefix-trim": api}, "/a?token=1&b=2"},
		{keys{"x/path-prefix-strip": `[{"params": ["/api"]}]`}, "use path-prefix-trim", keys{"x/path-prefix-trim": api}, "/a?token=1&b=2"},
		{keys{"x/path-prefix-strip": "/shop"}, "use path-prefix-trim", keys{"x/path-prefix-trim": `[{"params": "/shop"}]`}, "/api/a?token=1&b=2"},
		{keys{"x/delete-query": token}, "write x/query-delete$", keys{"x/query-delete": token}, "/api/a?b=2"},
		{
			keys{"x/query-set": `[{"params": {"token": "7"}}]`}, `write query-delete for its name, and query-add with a higher "order"`,
			keys{"x/query-delete": token, "x/query-add": `[{"params": {"token": "7"}, "order": 1}]`}, "/api/a?b=2&token=7",
		},
		{
			keys{"x/path": `[{"params": "/b", "when": "PostLocation"}]`}, "write BeforeLocation, AfterLocation or Forward",
			keys{"x/path": `[{"params": "/b", "when": "AfterLocation"}]`}, "/b?token=1&b=2",
		},
	} {
		_, err := annotation.Parse(c.wrong, options)
		assert.Regexp(t, c.advice, list(t, err)[0].Detail)
		plan, err := annotation.Parse(c.mended, options)
		require.NoError(t, err)
		program, err := plan.Compile()
		require.NoError(t, err)
		u := rewrite.URL{Path: "/api/a", RawQuery: "token=1&b=2"}
		_, err = program.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, c.want, u.String(), c.advice)
	}
}

func TestAPrefixWithoutItsEndIsBlamed(t *testing.T) {
	for prefix, end := range map[string]string{"example.com": "/", "example.com/rewrite": "."} {
		annotations := map[string]string{prefix + end + "path": `[{"params": "/a"}]`}
		_, err := annotation.Parse(annotations, &annotation.Options{Prefix: prefix})
		assert.Regexp(t, `Options.Prefix lacks its final (slash|dot): .* "`+prefix+end+`"`, err)

		plan, err := annotation.Parse(annotations, &annotation.Options{Prefix: prefix + end})
		require.NoError(t, err)
		assert.Len(t, plan.Rules, 1)
	}
}
