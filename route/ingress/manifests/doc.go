// Package manifests reads Kubernetes manifests and remembers the file, line and
// column of everything in them.
//
// A [Set] collects the objects of files, directories, an [io/fs.FS] or a reader,
// and provides what package ingress needs to translate them:
//
//	var set manifests.Set
//	if err := set.ReadPath("deploy"); err != nil {
//		return err
//	}
//	result := dispatcher.Dispatch(set.Ingresses(), set.Cluster())
//	for _, p := range result.Problems {
//		log.Printf("%v: %v", set.Locate(p.Source, p.Origin), p)
//	}
//
// Objects of other kinds are available as JSON through [Set.OfKind] and
// [Set.Find]. [Parse] splits one file into objects without interpreting them.
//
// This is a package of its own so that a controller, which gets its objects from the
// API server, need not link a YAML parser.
//
// # Formats
//
// A file is a stream of YAML documents or a series of JSON objects, in UTF-8, or in
// UTF-16 with a byte-order mark. As in kubectl, an unquoted yes, no, on or off is
// a boolean. A List, or a typed list such as IngressList, stands for its items.
// An object without a namespace is in "default".
//
// The merge key << does not replace a mapping's own keys, as in kustomize. Of two <<, which
// kustomize refuses, the first wins. kubectl instead lets a << replace all that stands before it.
// Where that gives an object another value, there is a note. Every answer about such a
// file, including a proof of package analysis, is about the reading of this package.
//
// # Errors and problems
//
// A file that cannot be opened or parsed, or that holds no object, is an error,
// and nothing of it is added to the Set. A mistake inside one object is listed in
// Set.Problems and does not affect the others. If its severity is Error, the
// object is left out.
//
// Warnings point out common mistakes that the API server would not accept, such as
// a misspelled field or a host with a port, YAML that is not read as it seems, such as a
// value that a comma cuts inside braces or an alias of an earlier document, and objects that route traffic but are
// not read, such as an IngressRoute. They are not a complete validation. Such an alias gets
// only a note if its file has no object of a kind that is read, since it may be for another tool.
//
// # Source repositories
//
// A repository also holds templates, patches and encrypted files. A program that checks
// one sets the field Survey, and passes each problem through [Set.Attribute]. Nothing is
// ever rendered.
//
// A kustomization is judged by the names of its fields. It is not reported if it lists exactly
// the manifests and kustomizations below it. It gets a note if it lists other files of the
// directory, or sets a namespace, a prefix, a suffix, labels without fields, images, replicas,
// or Secret generators and their options. With any other field, or a resource outside the
// directory, it may change routes and guards. That is a warning with Survey, and otherwise an error.
// The same holds if it leaves out a route, an IngressRoute, a Gateway, a ReferenceGrant or a BackendTLSPolicy,
// or gives one another namespace or name, even as an overlay.
//
// # Limits
//
// These limits apply to each file. They admit a kubectl dump of 50,000 ordinary
// Ingresses. Below them, time and memory are linear in the size of the input.
//
//   - 256 MiB, and 2^20 objects.
//   - 2^24 lines and 2^24 values. Values are estimated before parsing, by counting
//     commas, colons, opening brackets and list dashes, also inside strings.
//   - Values nested 200 deep, and Lists nested 8 deep.
//   - Aliases that repeat 1 MiB plus 32 times what precedes them, at most 256 MiB.
//
// Parsing YAML takes about 200 bytes for each key and value of the largest
// document, which comes to gigabytes near these limits. Set a lower limit on the
// size of input that you do not trust.
package manifests
