package redirect

// A Path that is written like the address of a page.

import (
	"fmt"
	"strings"
)

// movesPage reports whether r tells browsers and search engines that a page has moved or is gone. They
// remember that, whereas a rule that blocks a name with 404 is often meant for any place in the path.
func (r *Rule) movesPage() bool { return r.To != "" || r.Status == 410 }

// longestAdvised is the length of the longest Path that a remedy repeats.
const longestAdvised = 128

// checkNoBareAddress refuses a Path such as /about, which as an expression also matches /blog/about-cats.
// Anchoring it instead would change what a stored file means. For a Path such as /users/:id, Lint has better advice.
func checkNoBareAddress(path string) error {
	hasOperator := strings.ContainsAny(path, `\+*?()|[]{}^$`) // but a dot, which addresses have too
	if !strings.HasPrefix(path, "/") || hasOperator || strings.Contains(path, "/:") {
		return nil
	}
	if len(path) > longestAdvised {
		path = "/PATH"
	}
	page := strings.ReplaceAll(path, ".", "[.]") // which, unlike \., can be pasted into JSON and YAML as it is
	folder := strings.TrimSuffix(page, "/") + "/"
	return fmt.Errorf("is a regular expression that matches anywhere, and so would take other pages too: "+
		"write %q for this one page, %q for all below it, or %q for every path that contains it", "^"+page+"$", "^"+folder, "(?:"+path+")")
}
