package ingress_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
)

func TestAddressesInJSON(t *testing.T) {
	for text, upstream := range map[string]string{
		`{"addresses": ["b:80", "a:80"]}`:                              "a:80",
		`{"addresses": ["b:80", "a:80"], "upstream": "pool:80"}`:       "pool:80",
		`{"backends": [{"addresses": ["b:80", "a:80"], "weight": 2}]}`: "a:80",
	} {
		var e, again ingress.Entry
		require.NoError(t, json.Unmarshal([]byte(text), &e))
		assert.Equal(t, upstream, e.Backends[0].Upstream)
		assert.Equal(t, []ingress.Setting{{Name: ingress.SettingAddresses, Text: "a:80, b:80"}}, e.Backends[0].Settings())

		data, err := json.Marshal(e)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, &again))
		assert.Equal(t, e.Backends[0].Addresses, again.Backends[0].Addresses)
	}
}

func TestBuildNamesBackendsInACopy(t *testing.T) {
	newEntries := func() []ingress.Entry {
		pool := ingress.Backend{Addresses: []string{"b:80", "a:80"}, Weight: 1}
		main := pool
		main.Fallback = new(pool)
		return []ingress.Entry{{Backends: []ingress.Backend{main}, Mirrors: []ingress.Mirror{{Backend: pool}}, ErrorPages: []ingress.ErrorPage{{Backend: pool}}}}
	}
	entries, names := newEntries(), []string(nil)
	_, problems := ingress.Build(entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (bool, error) {
		for b := range e.AllBackends() {
			names = append(names, b.Upstream)
		}
		return true, nil
	})
	assert.Empty(t, problems)
	assert.Equal(t, []string{"a:80", "a:80", "a:80", "a:80"}, names)
	assert.Equal(t, newEntries(), entries)
}
