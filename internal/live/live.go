// Package live finds the real programs, such as nginx, that tests compare with.
package live

import (
	"os"
	"os/exec"
	"testing"
)

// Find returns the path of a program. If it is not installed, Find names its
// Debian package and skips the test. With READDRESS_LIVE=1, as in CI, the test
// fails instead.
func Find(t testing.TB, program, debianPackage string) string {
	t.Helper()
	return find(t, program, "Debian: apt-get install "+debianPackage)
}

// FindConda is like Find for a program that comes from conda-forge.
func FindConda(t testing.TB, program, packages string) string {
	t.Helper()
	return find(t, program, "micromamba create -p DIR -c conda-forge "+packages+", then add DIR/bin to PATH")
}

func find(t testing.TB, program, install string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: this test starts " + program)
	}
	for _, name := range []string{program, "/usr/sbin/" + program} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	stop := t.Skipf
	if os.Getenv("READDRESS_LIVE") == "1" {
		stop = t.Fatalf
	}
	stop("this test needs %s (%s)", program, install)
	return ""
}
