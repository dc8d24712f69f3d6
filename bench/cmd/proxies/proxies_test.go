//go:build linux

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/live"
)

// TestLiveProxies checks that every proxy starts and rewrites without errors under load.
func TestLiveProxies(t *testing.T) {
	live.Find(t, "h2load", "nghttp2-client")
	live.Find(t, "nginx", "nginx-light")
	live.Find(t, "haproxy", "haproxy")
	live.FindConda(t, "traefik", "traefik")
	live.FindConda(t, "caddy", "caddy")
	p, err := parse(strings.Fields("-connections 4 -rounds 1 -duration 10ms -warmup 0"))
	if err != nil {
		t.Fatal(err)
	}
	var report strings.Builder
	if err := p.run(t.Context(), &report); err != nil {
		t.Fatal(err)
	}
	for _, name := range allProxies {
		if strings.Count(report.String(), "| "+name) != len(allWorkloads) {
			t.Errorf("rows are missing for %s:\n%s", name, &report)
		}
	}
}

func TestBadFlags(t *testing.T) {
	for _, args := range []string{"x", "-rounds 0", "-workloads (", "-workloads ftp", "-proxies wrk", "-proxies nginx,nginx", "-connections 1,", "-connections 0"} {
		if _, err := parse(strings.Fields(args)); err == nil {
			t.Errorf("%s: no error", args)
		}
	}
}

func TestNewSample(t *testing.T) {
	got, err := newSample("1000\t200\t1500\n2000\t200\t1000\n", 2, 100*time.Microsecond, 2048)
	if want := (sample{cpu: 50, rate: 1000, p99: 1.5, memory: 2}); got != want || err != nil {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
	for _, out := range []string{"", "1 200", "1 502 1", "1 -1 1"} {
		if _, err := newSample(out, 1, time.Second, 1); err == nil {
			t.Errorf("%q: no error", out)
		}
	}
}

func TestRatiosPairRounds(t *testing.T) {
	var table strings.Builder
	writeTable(&table, []string{"nginx"}, map[string][]sample{
		"gateway": {{cpu: 40}, {cpu: 90}, {cpu: 50}},
		"nginx":   {{cpu: 20}, {cpu: 30}, {cpu: 50}},
	})
	if got := table.String(); !strings.Contains(got, " 30.0 |") || !strings.Contains(got, "2.00 (1.00–3.00)") {
		t.Errorf("got\n%s", got)
	}
}
