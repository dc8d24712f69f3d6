package ingress_test

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
)

func entryWithSecondaries() ingress.Entry {
	to := func(name string) ingress.Backend {
		return ingress.Backend{Upstream: name + ":80", Scheme: "https", Weight: 1}
	}
	b := to("canary")
	b.Fallback, b.SkipVerify, b.Defaults = new(to("main")), true, []string{"fallback"}
	b.Balance = &ingress.Balance{Key: "$uri", Subset: 2, LeastRequest: true}
	return ingress.Entry{
		Backends:    []ingress.Backend{b},
		ErrorPages:  []ingress.ErrorPage{{Backend: to("pages"), Status: []int{404}, Intercept: true, NoEndpoints: true, KeepStatus: true}},
		Mirrors:     []ingress.Mirror{{Backend: to("copy"), Percent: 0.5, Host: "copy", Target: "$request_uri", NoBody: true}},
		Compression: []ingress.Compression{{Encoding: "gzip", Level: 1, MinLength: 2, Types: []string{"text/css"}, SkipAgents: "Old"}},
		Affinity:    &ingress.Affinity{Expires: time.Hour, SecureOverTLS: true},
		Verbatim:    ingress.Verbatim{Location: true, CookiePath: true, CookieDomain: true},
		SendPrefix:  true, BufferRequest: true, HSTS: "max-age=1", Defaults: []string{"HSTS"},
	}
}

func TestSecondaryBackends(t *testing.T) {
	e := entryWithSecondaries()
	var upstreams []string
	for b := range e.AllBackends() {
		upstreams = append(upstreams, b.Upstream)
	}
	assert.Equal(t, []string{"canary:80", "main:80", "pages:80", "copy:80"}, upstreams)
	for _, s := range append(e.Settings(), e.Backends[0].Settings()...) {
		assert.Equal(t, s.Name == "HSTS" || s.Name == "fallback", s.Default, s.Name)
	}
	for range 2 { // a lone backend is stored differently
		data, err := json.Marshal(e)
		require.NoError(t, err)
		var read ingress.Entry
		require.NoError(t, json.Unmarshal(data, &read))
		assert.Equal(t, e, read)
		e.Backends = append(e.Backends, ingress.Backend{Scheme: "http", Invalid: true, InvalidStatus: 503})
	}
}

func TestSecondaryFaults(t *testing.T) {
	type entry = ingress.Entry
	for want, edit := range map[string]func(*entry){
		"fallback: only":                  func(e *entry) { e.Backends[0].Fallback = &e.Backends[0] },
		"balance: ":                       func(e *entry) { e.Backends[0].Balance.Key = "$unknown" },
		"server_verify: ":                 func(e *entry) { e.Backends[0].Verify = new(ingress.Verification) },
		"invalid_status: ":                func(e *entry) { e.Backends[0].InvalidStatus = 200 },
		"error_pages[0].backend.upstream": func(e *entry) { e.ErrorPages[0].Backend.Upstream = "" },
		"error_pages[0].keep_status":      func(e *entry) { e.ErrorPages[0].Status[0] = 304 },
		"error_pages[0].status":           func(e *entry) { e.ErrorPages[0].Status[0] = 200 },
		"mirrors: there are 17":           func(e *entry) { e.Mirrors = make([]ingress.Mirror, 17) },
		"mirrors[0].percent":              func(e *entry) { e.Mirrors[0].Percent = math.NaN() },
		"mirrors[0].host":                 func(e *entry) { e.Mirrors[0].Host = "a b" },
		"mirrors[0].target":               func(e *entry) { e.Mirrors[0].Target = "copy" },
		"compression[0].skip_agents":      func(e *entry) { e.Compression[0].SkipAgents = "(" },
		"hsts: ":                          func(e *entry) { e.HSTS = "a\nb" },
	} {
		got := ingress.Translation{Entries: []entry{entryWithSecondaries()}}
		got.Validate(nil)
		require.Empty(t, got.Problems)
		edit(&got.Entries[0])
		got.Validate(nil)
		require.Len(t, got.Problems, 1, want)
		assert.Contains(t, got.Problems[0].Detail, want)
	}
}
