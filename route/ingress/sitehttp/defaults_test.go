package sitehttp

import (
	"testing"
	"time"
)

func TestSilentPeersTimeOutByDefault(t *testing.T) {
	server, opts := NewServer(nil), New(nil, nil).opts
	for name, limit := range map[string]time.Duration{
		"request header":     server.ReadHeaderTimeout,
		"idle client":        server.IdleTimeout,
		"connecting":         opts.Timeouts.Connect,
		"response":           opts.Timeouts.Read,
		"backend connection": opts.MaxConnAge,
	} {
		if limit <= 0 {
			t.Errorf("%s: no time limit", name)
		}
	}
}
