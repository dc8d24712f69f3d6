package policy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// samples has a Spec of each kind, with every field set.
func samples() []Spec {
	networks := func() Networks { return Networks{netip.MustParsePrefix("192.0.2.0/24")} }
	limit := Limit{"web", true, true, networks(), 503}
	return []Spec{
		&Access{networks(), networks(), "X-Forwarded-For", 404, &BasicAuth{Secret{"shop", "users"}, "auth", "Shop", "X-User", true, "staff"},
			&ExternalAuth{"http://sso/", "HEAD", true, []string{"Cookie"}, []string{"X-Groups"}, "/login", "/home",
				map[string]string{"Team": "blue"}, true, map[int]int{200: 60}, "$http_cookie"}, true, []string{"Authorization"}},
		&ClientCertificate{[]Secret{{"shop", "ca"}}, true, 2, true, "CN=ann", "https://help/", true, true},
		&HeaderBlock{"Referer", []string{"spam"}, []string{"^ads"}},
		&RateLimit{10, 0.5, 20, limit},
		&ConnectionLimit{5, limit},
		&Opaque{"waf", strings.Repeat("rule ", 50), true},
	}
}

func TestJSON(t *testing.T) {
	require.Len(t, samples(), len(specReaders))
	for _, spec := range samples() {
		if a, ok := spec.(*Access); ok {
			a.Basic.Users = "" // it excludes the Secret
		}
		data, err := json.Marshal(Policy{spec, "key", true, "enforcer"})
		require.NoError(t, err)
		var read Policy
		require.NoError(t, json.Unmarshal(data, &read))
		assert.Equal(t, Policy{spec, "key", true, nil}, read)
	}
	for text, want := range map[string]string{
		`{}`:                         "the policy is empty",
		`{"jwt": {}}`:                "not a kind of policy",
		`{"access": {"alow": []}}`:   `unknown field "alow"`,
		`{"access": {"allow": []}}`:  "nobody is kept out",
		`{"access": {"deny": [""]}}`: "not a valid network",
		`{"opaque": {"name": "a"}, "access": {}}`:         "write one policy for each",
		`{"rate_limit": {"seconds": 1}}`:                  "requests is missing",
		`{"connection_limit": {"max": 1, "status": 200}}`: "write 400 to 599",
	} {
		assert.ErrorContains(t, json.Unmarshal([]byte(text), new(Policy)), want)
	}
}

// diff compares descriptions, so a field that they omit could change unnoticed.
func TestEveryFieldIsDescribed(t *testing.T) {
	for _, spec := range samples() {
		describe := func() string { return fmt.Sprint(spec, spec.Required()) }
		whole := describe()
		var check func(v reflect.Value)
		check = func(v reflect.Value) {
			for field, value := range v.Fields() {
				if inner := reflect.Indirect(value); inner.Kind() == reflect.Struct {
					check(inner)
				} else if was := value.Interface(); field.Name != "Scope" {
					value.SetZero()
					assert.NotEqual(t, whole, describe(), "%s: %s", spec.Kind(), field.Name)
					value.Set(reflect.ValueOf(was))
				}
			}
		}
		check(reflect.ValueOf(spec).Elem())
	}
	long := strings.Repeat("x", 300)
	assert.NotEqual(t, (&Opaque{Value: long + "a"}).String(), (&Opaque{Value: long + "b"}).String())
}

func TestNetworksHaveOneText(t *testing.T) {
	r, texts := testseed.Rand(t, 1, 0), make(map[uint16]string)
	for range 5000 {
		var n Networks
		for range 1 + r.IntN(6) {
			n = append(n, netip.PrefixFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(r.IntN(16))}), 29+r.IntN(4)).Masked())
		}
		var again Networks
		for text := range strings.SplitSeq(n.String(), ", ") {
			require.NoError(t, again.Add(text))
		}
		var members uint16
		for i := range 17 {
			addr := netip.AddrFrom4([4]byte{192, 0, 2, byte(i)})
			require.Equal(t, n.Contains(addr), again.Contains(addr), n)
			if n.Contains(addr) {
				members |= 1 << i
			}
		}
		texts[members] = cmp.Or(texts[members], n.String())
		require.Equal(t, texts[members], n.String())
	}
}
