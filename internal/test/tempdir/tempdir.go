// Package tempdir lets a test choose where the code under test puts its temporary files.
package tempdir

import "testing"

// Set makes os.TempDir return folder until the test ends.
func Set(t testing.TB, folder string) {
	t.Setenv("TMPDIR", folder)
	t.Setenv("TMP", folder) // Windows reads this one
}
