package annotation

// This file defines the grammar: the keys, the form of their "params", and the
// fields of an item.

import "github.com/readdress/readdress/rewrite"

// A paramsForm is the JSON type that a key requires for "params".
type paramsForm uint8

const (
	formAny         paramsForm = iota // any value; used for unknown keys
	formText                          // a string
	formTrue                          // true, or "true"
	formCount                         // a positive integer, quoted or not
	formPairs                         // an object whose values are strings
	formNames                         // a list of strings
	formNameOrNames                   // a string, or a list of strings
)

// A keyword describes one annotation. Its name is the key without the prefix.
type keyword struct {
	name    string
	op      rewrite.Op
	form    paramsForm
	example string // valid params, for error messages
}

// keywords lists all annotations. Their order breaks ties between actions; see
// Options.TableOrder.
var keywords = [...]keyword{
	{"host", rewrite.OpSetHost, formText, `"www.example.com"`},
	{"host-from-path-prefix", rewrite.OpHostFromPathPrefix, formTrue, `true`},
	{"path", rewrite.OpSetPath, formText, `"/foo/bar"`},
	{"path-prefix-add", rewrite.OpAddPathPrefix, formText, `"/bar"`},
	{"path-prefix-trim", rewrite.OpTrimPathPrefix, formText, `"/foo"`},
	{"path-prefix-strip", rewrite.OpStripPathSegments, formCount, `1`},
	{"query-add", rewrite.OpAddQuery, formPairs, `{"name": "alice"}`},
	{"query-delete", rewrite.OpDeleteQuery, formNames, `["name"]`},
	{"query-rename", rewrite.OpRenameQuery, formPairs, `{"name": "user"}`},
	{"query-delete-all-except", rewrite.OpKeepQuery, formNameOrNames, `["name"]`},
}

// unknownKeyword is used to read the value of a misspelled key.
var unknownKeyword = keyword{form: formAny, example: "..."}

// commonMisnames maps known synonyms to their keywords. path-add and path-prefix-delete
// appear in the design document of ingress-bfe.
var commonMisnames = map[string]string{
	"hostname":             "host",
	"host-from-path":       "host-from-path-prefix",
	"path-add":             "path-prefix-add",
	"path-trim":            "path-prefix-trim",
	"path-strip":           "path-prefix-strip",
	"path-del":             "path-prefix-trim",
	"path-delete":          "path-prefix-trim",
	"path-remove":          "path-prefix-trim",
	"path-prefix-del":      "path-prefix-trim",
	"path-prefix-remove":   "path-prefix-trim",
	"path-prefix-delete":   "path-prefix-trim",
	"query-remove":         "query-delete",
	"query-keep":           "query-delete-all-except",
	"query-del-all-except": "query-delete-all-except",
	"delete-query":         "query-delete",
	"query-del":            "query-delete",
}

// exclusivePairs lists the keywords that cannot be combined, even at different
// hooks.
var exclusivePairs = [...][2]string{
	{"host", "host-from-path-prefix"},
	{"path", "path-prefix-add"},
	{"path", "path-prefix-trim"},
	{"path", "path-prefix-strip"},
}

// keywordIndex returns the index of name in keywords, or -1.
func keywordIndex(name string) int {
	for i := range keywords {
		if keywords[i].name == name {
			return i
		}
	}
	return -1
}

// mutuallyExclusive reports whether the keywords a and b cannot be combined.
func mutuallyExclusive(a, b string) bool {
	for _, pair := range exclusivePairs {
		if pair == [2]string{a, b} || pair == [2]string{b, a} {
			return true
		}
	}
	return false
}

// The fields of an item, as a bit set. Bit i stands for fieldNames[i].
const (
	fieldParams = 1 << iota
	fieldWhen
	fieldOrder
)

var fieldNames = [...]string{"params", "when", "order"}
