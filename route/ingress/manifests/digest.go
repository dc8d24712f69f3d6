package manifests

// This file identifies an object by what kubectl would send for it.

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/document"
)

// digestAsSent identifies n, a value of f. Comments, quotes and the order of keys do not count.
func digestAsSent(f *document.File, n *document.Node) string {
	var parts []string
	for item := range n.Items() {
		parts = append(parts, digestAsSent(f, item))
	}
	for key, value := range n.Members() {
		if o := f.Override(n, key.Text()); o != nil {
			value = o.Sent()
		}
		parts = append(parts, key.Text()+digestAsSent(f, value))
	}
	if n.Kind() == document.Object {
		slices.Sort(parts)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%v %q %q", n.Kind(), n.Text(), parts)))
}
