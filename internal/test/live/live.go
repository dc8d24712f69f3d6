// Package live finds the real programs, such as nginx, that tests compare with,
// and addresses for them to listen on, and starts them.
package live

import (
	"os/exec"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
)

// Find returns the path of a program, and makes the test one of [optin.Live]. If the
// program is not installed, the test fails with the name of its Debian package.
func Find(t testing.TB, program, debianPackage string) string {
	t.Helper()
	return find(t, optin.Live, program, "Debian: apt-get install "+debianPackage)
}

// FindConda is like Find for a program that comes from conda-forge.
func FindConda(t testing.TB, program, packages string) string {
	t.Helper()
	return find(t, optin.Live, program, fromConda(packages))
}

// FindApp is like Find, but makes the test one of [optin.Apps].
func FindApp(t testing.TB, program, debianPackage string) string {
	t.Helper()
	return find(t, optin.Apps, program, "Debian: apt-get install "+debianPackage)
}

// FindCondaApp is like FindConda, but makes the test one of [optin.Apps].
func FindCondaApp(t testing.TB, program, packages string) string {
	t.Helper()
	return find(t, optin.Apps, program, fromConda(packages))
}

func fromConda(packages string) string {
	return "micromamba create -p DIR -c conda-forge " + packages + ", then add DIR/bin to PATH"
}

func find(t testing.TB, group optin.Group, program, install string) string {
	t.Helper()
	group.Require(t)
	for _, name := range []string{program, "/usr/sbin/" + program} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatalf("this test needs %s (%s)", program, install)
	return ""
}
