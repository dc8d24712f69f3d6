package stored_test

// These tests show that Open and AssertComplete fail when they should.

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A recorder keeps the errors of a test instead of failing it.
type recorder struct {
	testing.TB
	errors strings.Builder
}

func (r *recorder) Errorf(format string, args ...any) { fmt.Fprintf(&r.errors, format+"\n", args...) }

type switches struct{ A, B bool }

func TestOpenReportsAnotherMeaning(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "known.meaning"), []byte("A = true\n"), 0o600))
	for _, c := range []struct{ name, text, want string }{
		{"known.json", `{"A": true}`, `^$`},
		{"known.ignored.json", `{"C": true}`, `lost: A = true`},
		{"known.more.json", `{"A": true, "B": true}`, `new:  B = true`},
		{"known.refused.json", `{"A": 1}`, `no longer opens`},
		{"new.json", `{"B": true}`, `has no meaning yet.*\nB = true`},
	} {
		name := filepath.Join(folder, c.name)
		require.NoError(t, os.WriteFile(name, []byte(c.text), 0o600))
		r := &recorder{TB: t}
		stored.Open(r, name, func(data []byte) (value switches, err error) {
			err = json.Unmarshal(data, &value)
			return value, err
		})
		assert.Regexp(t, c.want, r.errors.String(), c.name)
	}
}

func TestAssertCompleteReportsGaps(t *testing.T) {
	for _, c := range []struct {
		values []any
		exempt stored.Exempt
		want   string
	}{
		{[]any{switches{A: true}, switches{B: true}}, nil, `^$`},
		{[]any{switches{A: true}}, nil, `switches.B is set in no sample`},
		{[]any{switches{A: true}}, stored.Exempt{"stored_test.switches.B": "a reason"}, `^$`},
		{[]any{switches{A: true}, switches{B: true}}, stored.Exempt{"stored_test.switches.B": "a reason"}, `needs no exemption`},
		{[]any{switches{A: true, B: true}}, nil, `switches.B and A are equal in every sample`},
		{[]any{ingress.HTTP1, ingress.HTTP2}, nil, `^ingress.GRPC occurs in no sample.*\n$`},
		{[]any{rewrite.DropQuery()}, nil, `rewrite.OpLast occurs in no sample`},
		{[]any{policy.Policy{Spec: new(policy.Opaque)}}, nil, `policy.RateLimit occurs in no sample`},
	} {
		r := &recorder{TB: t}
		stored.AssertComplete(r, c.values, c.exempt)
		assert.Regexp(t, c.want, r.errors.String(), "%v", c.values)
	}
}
