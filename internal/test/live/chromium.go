package live

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Browse opens a URL in Chromium, lets its scripts run until they are idle, and returns the HTML of the
// page. It makes the test one of optin.Apps.
func Browse(t testing.TB, url string) string {
	t.Helper()
	chromium := FindApp(t, "chromium", "chromium")
	args := []string{
		"--headless", "--dump-dom", "--virtual-time-budget=60000", "--user-data-dir=" + t.TempDir(),
		"--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // or it does not start
	}
	ctx, cancel := context.WithTimeout(t.Context(), Patience)
	defer cancel()
	var messages strings.Builder
	cmd := exec.CommandContext(ctx, chromium, append(args, url)...)
	cmd.Stderr = &messages
	page, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", chromium, err, messages.String())
	}
	return string(page)
}
