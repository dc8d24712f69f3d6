package tenants_test

import (
	"encoding/json"
	"fmt"
	"log"
	"regexp"

	"github.com/readdress/readdress/rewrite"
)

// encoding/json writes U+2028 and U+2029 as escapes.
var beyondASCII = regexp.MustCompile(`\\([pP]|x\{|u202[89])|[^[:ascii:]]`)

// {0} repeats nothing, and the expression of a route may have to begin with /{0}.
var countedRepeat = regexp.MustCompile(`\{([1-9]|0[^}])`)

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// A Forward rule sees the path of the proxy's target. A rule may also write a segment such as "..%2F" or "..;",
// which some backends read as the parent folder.
var leavesFolder = regexp.MustCompile(`"hook":"Forward"|(?i:[^.](\.|%2e){2}(["/\\;${]|%2f|%5c|%3b))`)

// checkTenant refuses the decoded rules that would be costly to load, or that could lead out of the tenant's folder.
// It does not see a field that is unexported or tagged json:"-", so pass such a field separately.
func checkTenant(rules any) error {
	text, err := json.Marshal(rules)
	switch {
	case len(text) > 64<<10:
		return fmt.Errorf("the rules take %d bytes as JSON: shorten them to 64 KiB", len(text))
	case beyondASCII.Match(text):
		return fmt.Errorf(`the rules contain %#q: write only ASCII, without \p, \P or \x{`, beyondASCII.Find(text))
	case leavesFolder.Match(text):
		return fmt.Errorf("the rules contain %#q: use the hook AfterLocation, and end no segment with two dots", leavesFolder.Find(text))
	case countedRepeat.Match(text):
		return fmt.Errorf("the rules contain %#q: write + in place of a counted repeat, and $1 in place of ${1}", countedRepeat.Find(text))
	}
	for _, value := range jsonString.FindAll(text, -1) {
		if len(value) > 1000 {
			return fmt.Errorf("the rules contain %.40s...: shorten it to 1,000 bytes as JSON, or split its rule", value)
		}
	}
	return err
}

// A few kilobytes of hostile rules can take seconds to validate, compile or lint. If you do not trust a
// tenant, accept only JSON from it, limit the size of that, and pass all that you have decoded to
// checkTenant before you load it. The check lowers the cost but does not make it small, so also follow
// [the manual's advice].
//
// The check keeps a tenant below the path of your proxy's target, such as /t/acme. It refuses the hook Forward,
// whose rules can replace that path, and two dots at the end of a segment. In an expression, write [^/][^/] for those.
//
// It refuses all Unicode, also in targets, hosts and conditions, where it is harmless. Most of that
// can be written in ASCII:
//
//   - In a host, also that of a target, write Punycode, as in xn--bcher-kva.example for bücher.example.
//   - In a path, the rest of a target, or a redirect's Query, write percent-escapes, as in /caf%C3%A9.
//   - In a route's condition or a redirect's Headers, write an expression such as caf\xe9, which in a route
//     needs the test Matches or NotMatches. Such escapes end at U+00FF. Percent-escapes would be taken
//     literally here.
//   - A query action has no ASCII form, because the action would escape the % again. In place of SetQuery,
//     you can write the parameter in the target of a RewriteURL.
//
// The check also refuses every { before a digit, except in {0}. Write + in place of a counted repeat, or
// spell out a number that matters, as in \d\d for \d{2}. In a replacement, write $1 for ${1}, and use a
// named group if a digit follows, or for a group after the ninth.
//
// Finally, no expression or other text may take over 1,000 bytes. If an expression lists many
// alternatives, split it among several rules.
//
// [the manual's advice]: https://github.com/readdress/readdress/blob/main/docs/tenants.md#loading-rules-from-tenants
func Example_checkTenant() {
	for _, file := range []string{
		`[{"action": {"rewritePath": ["^/users/([0-9]+)$", "/u/$1"]}}]`,
		`[{"action": {"rewritePath": ["^/users/([0-9]{1,999})$", "/u/$1"]}}]`,
	} {
		var rules []rewrite.Rule
		err := json.Unmarshal([]byte(file), &rules)
		if err != nil {
			log.Fatal(err)
		}
		err = checkTenant([]any{rules}) // and the tenant's redirects, mappings and routes
		if err != nil {
			fmt.Println("refused:", err)
			continue
		}
		_, err = rewrite.Compile(rules, nil)
		fmt.Println("compiled:", err)
	}
	// Output:
	// compiled: <nil>
	// refused: the rules contain `{1`: write + in place of a counted repeat, and $1 in place of ${1}
}
