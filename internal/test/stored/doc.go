// Package stored checks that the files which users have stored still open, with the same meaning.
//
// Each format has a folder of samples. The file NAME.meaning in it lists, by the names of the Go fields,
// what all samples whose names begin with "NAME." load as. [Open] compares the two. No encoder takes part in
// that, so it fails even if a key is renamed in the encoder and the decoder alike. [AssertComplete] fails if a
// field or a constant has no sample.
//
// The tests of this package cover the library's formats. A format whose reader cannot be imported has a
// stored_test.go beside that reader.
//
// # Samples are frozen
//
// A sample stands for the files of users, so never edit or delete one. No flag rewrites them. For a new key,
// action or constant, add a new sample. Its test then prints what it loads as: check each line, and save the
// lines as its meaning. Change an existing meaning only to follow a Go field that has been renamed, or to
// add the value that a new field gets from old files.
//
// Each notation has to be complete on its own, so a new key usually needs NAME.json and NAME.yaml, and the tests
// that fail show which others. NAME.written.json and NAME.written.yaml are what json.Marshal and yaml.Marshal
// write, and NAME.typed.json has constants by name where those write numbers. A sample with a commit in its name
// comes from that release.
package stored
