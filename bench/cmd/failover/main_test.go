//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/live"
)

func TestLiveOnlyRequestsInFlightFail(t *testing.T) {
	t.Setenv("PATH", filepath.Dir(live.Find(t, "nginx", "nginx-light"))+":"+os.Getenv("PATH"))
	var report strings.Builder
	err := run(t.Context(), &report, "../../..", 1, 300*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	// Each client has one request in flight, and the proxy up to as many idle connections to the dead server.
	var requests, failedGETs, failedPOSTs, movedUsers int
	_, row, _ := strings.Cut(report.String(), "| examples/proxy |")
	_, err = fmt.Sscanf(row, " %d | %d | %d | %d |", &requests, &failedGETs, &failedPOSTs, &movedUsers)
	if err != nil || requests <= 2*clients || failedGETs > clients || failedPOSTs > 2*clients || movedUsers > 0 {
		t.Errorf("too many requests have failed, or users have moved (%v):\n%s", err, &report)
	}

	for _, reloads := range []string{"no", "yes"} {
		var stalled int
		_, row, _ = strings.Cut(report.String(), "| examples/proxy | "+reloads+" |")
		_, err = fmt.Sscanf(row, " %d | %d |", &requests, &stalled)
		if err != nil || requests != 150 || stalled == 0 || stalled >= requests/5 {
			t.Errorf("requests are missing, or the frozen server has got nothing or its whole share (%v):\n%s", err, &report)
		}
	}

	// The server thaws before any timeout here, so only the pool with weights can spare its clients much.
	for i, f := range forms {
		var ours, theirs, ignored int
		_, row, _ = strings.Cut(report.String(), "| "+f.name+" |")
		_, err = fmt.Sscanf(row, " %d (%d to %d) | %d", &ours, &ignored, &ignored, &theirs)
		hasWeights := i == 0
		if err != nil || max(ours, theirs) > 30 || hasWeights && (ours == 0 || ours >= theirs) {
			t.Errorf("%s: the frozen server has stalled no request, or too many (%v):\n%s", f.name, err, &report)
		}
	}
}
