// What no header may become on its way back, whatever the upstream wrote. Reverse mapping changes a
// URL, a Path or a Domain, and never the way a header splits into fields.

package rewrite_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

// checkInverse returns what is wrong with a header's value, of which an Inverse
// made got.
func checkInverse(header, value, got string, changed bool) error {
	tabIsSpace := header == "Set-Cookie" || header == "Link" && !hasTabInTarget(value, got)
	control := func(c rune) bool { return c < ' ' && (c != '\t' || !tabIsSpace) || c == 0x7F }
	attributes := strings.Count(got, ";")
	if _, added, _ := strings.CutLast(got, ";"); !hasCookiePath(value) && strings.HasPrefix(added, " Path=/") {
		attributes--
	}
	isRemoved := got == "" && changed
	mayNameUpstream := header != "Set-Cookie" && strings.Contains(value, "//") // likeReference decides whether it does
	switch {
	case strings.ContainsFunc(got, control):
		return fmt.Errorf("%s of %q has a control byte: %q", header, value, got)
	case strings.ContainsFunc(value, control) && !isRemoved:
		return fmt.Errorf("%s of %q is %q, although it has a control byte", header, value, got)
	case isRemoved && !strings.ContainsFunc(value, control) && !mayNameUpstream:
		return fmt.Errorf("%s of %q is removed, although it has neither a control byte nor a host", header, value)
	case changed == (got == value):
		return fmt.Errorf("%s of %q is %q, and changed is %t", header, value, got, changed)
	case header == "Location" && leadsAway(got) && !leadsAway(value):
		return fmt.Errorf("%s of %q became %q, which names another host", header, value, got)
	case header == "Set-Cookie" && attributes != strings.Count(value, ";") && !isRemoved:
		return fmt.Errorf("%s of %q became %q, with other attributes", header, value, got)
	}
	return nil
}

// hasTabInTarget reports whether a Link has a tab in its first target, or has been refused for one in a later target.
func hasTabInTarget(value, got string) bool {
	return tabInFirstTarget.MatchString(value) || got == "" && tabInAnyTarget.MatchString(value)
}

var (
	tabInFirstTarget = regexp.MustCompile(`^[ \t,]*<[^>]*\t[^>]*>`)
	tabInAnyTarget   = regexp.MustCompile(`,[ \t]*<[^>]*\t[^>]*>`)
)

// hasCookiePath reports whether the last Path of a cookie is one that clients use.
func hasCookiePath(value string) (has bool) {
	for _, attribute := range strings.Split(value, ";")[1:] {
		name, path, _ := strings.Cut(attribute, "=")
		if strings.ToLower(strings.Trim(name, " \t")) == "path" {
			has = strings.HasPrefix(strings.Trim(path, " \t"), "/")
		}
	}
	return has
}

// leadsAway reports whether clients take a reference for one to another host.
func leadsAway(ref string) bool {
	for _, start := range []string{"//", `/\`, `\/`, `\\`} {
		if strings.HasPrefix(ref, start) {
			return true
		}
	}
	return false
}

// These parse headers as recipients do, independently of the code under test.
var (
	cookieValues = regexp.MustCompile(`(; (?:Path|Domain)=)[^;,]*`)
	linkTargets  = regexp.MustCompile(`<([^>]*)>`)
	refreshValue = regexp.MustCompile(`^[0-9]+ *[;,]? *(?:(?i:url) *= *)?(?:'([^']*)|"([^"]*)|(.*))`)
)

// stripped returns the inverse of a request whose first segment was removed.
func stripped(host, segment string) rewrite.Inverse {
	client := rewrite.URL{Scheme: "https", Host: host, Path: "/" + segment + "/x"}
	upstream := rewrite.URL{Scheme: "http", Host: "up.internal", Path: client.Path}
	result, _ := stripOne.Apply(rewrite.AfterLocation, &upstream, nil)
	return rewrite.NewInverse(client, upstream, result)
}

var stripOne = program(rewrite.StripPathSegments(1))

// checkFields checks every header that v writes, and returns how many changed.
func checkFields(t *testing.T, v rewrite.Inverse) (changes int) {
	t.Helper()
	mapped := func(header, value string) (string, bool) {
		got, changed := inverseMethods[header](v, value)
		if err := checkInverse(header, value, got, changed); err != nil {
			t.Error(err)
		}
		if changed {
			changes++
		}
		return got, changed
	}
	for _, path := range []string{"/", "/x", "/x,y", "/x, b=2"} {
		value := "a=1; Path=" + path + "; Domain=up.internal; Secure"
		got, _ := mapped("Set-Cookie", value)
		// A mapping may drop a comma, but not add one or change what follows it.
		want := []string{cookieValues.ReplaceAllString(value, "$1"), "a=1; Path=; Domain=; Secure"}
		if !slices.Contains(want, cookieValues.ReplaceAllString(got, "$1")) {
			t.Errorf("Set-Cookie %q became %q", value, got)
		}
	}
	for _, url := range []string{"/x", "/,x;y", "http://up.internal/x?q"} {
		want, _ := mapped("Location", url)
		for _, form := range []string{"5; url=@", "5;URL='@'", `5, "@"`, "5;@", "5 @"} {
			if got, changed := mapped("Refresh", strings.Replace(form, "@", url, 1)); changed && got != want {
				if read := strings.Join(refreshValue.FindStringSubmatch(got)[1:], ""); read != want {
					t.Errorf("Refresh %q leads to %q, want %q", got, read, want)
				}
			}
		}
		if got, changed := mapped("Link", "<"+url+">; rel=a, <"+url+">; rel=b"); changed && got != want { // both are empty if the URL is removed
			if linkTargets.ReplaceAllString(got, "@") != "@; rel=a, @; rel=b" || linkTargets.FindStringSubmatch(got)[1] != want {
				t.Errorf("Link %q, want two links to %q", got, want)
			}
		}
	}
	if prefix := v.Prefix(); strings.ContainsFunc(prefix, func(c rune) bool { return c <= ' ' || c == ',' || c == '"' }) {
		t.Errorf("X-Forwarded-Prefix %q is not one element of a list", prefix)
	}
	return changes
}

// checkText puts text in each place from which an Inverse copies into a header.
func checkText(t *testing.T, text string) (changes int) {
	t.Helper()
	changes = checkFields(t, stripped("x.com", text)) + checkFields(t, stripped(text, "app"))
	for _, kind := range []rewrite.MappingKind{rewrite.MapLocation, rewrite.MapCookiePath, rewrite.MapCookieDomain} {
		for _, from := range []string{"/", "up.internal", "~^/?(.*)"} {
			for _, to := range []string{text, "/" + text, "https://" + text} {
				if m, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: kind, From: from, To: to}}, nil); err == nil {
					changes += checkFields(t, rewrite.Inverse{}.With(m))
				}
			}
		}
	}
	return changes
}

func TestHeavyInverseKeepsFields(t *testing.T) {
	var texts []string
	for c := range 256 {
		b := string([]byte{byte(c)})
		texts = append(texts, b+"a", "a"+b+"a", "$1"+b)
	}
	r := testseed.Rand(t, 14, 5)
	words := []string{"a", "/", ",", ";", " ", "'", `"`, "<", ">", "=", "url", "URL=", "%2C", "%3B", "$1", `\`}
	for range optin.Sample(t, 1_000) {
		text := ""
		for range 1 + r.IntN(4) {
			text += words[r.IntN(len(words))]
		}
		texts = append(texts, text)
	}
	changes := 0
	for _, text := range texts {
		changes += checkText(t, text)
		if t.Failed() {
			t.Fatalf("with the text %q", text)
		}
	}
	if changes < 50*len(texts) {
		t.Errorf("only %d headers changed for %d texts", changes, len(texts))
	}
}

func FuzzInverseKeepsFields(f *testing.F) {
	for _, text := range []string{"a,b=1", "a;Domain=y.org", "$1=1", "'//y.org'", "url=//y.org", ";$1", "a>"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { checkText(t, text) })
}

// A comma in the client's prefix stops only the fields that it would split.
func TestCommaInPrefix(t *testing.T) {
	v := stripped("x.com", "a,b=1")
	if got, _ := v.SetCookie("s=1; Path=/; Domain=up.internal"); got != "s=1; Path=/; Domain=x.com" {
		t.Errorf("Set-Cookie %q", got)
	}
	if got, _ := v.Location("/y"); got != "/a,b=1/y" {
		t.Errorf("Location %q", got)
	}
	if got, _ := stripped("x.com", "a%2Cb").SetCookie("s=1; Path=/c,d"); got != "s=1; Path=/a%2Cb/c,d" {
		t.Errorf("Set-Cookie %q", got)
	}
}

// Without "=", what looks like url= is the URL.
func TestRefreshWithoutEquals(t *testing.T) {
	m, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: "/", To: "/app/"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for in, want := range map[string]string{
		"0;url=/x": "0;url=/app/x", "0;url//x": "0;url//x", "0;url": "0;url", "0;url ": "0;url ", "0;url /x": "0;url /x", "0;ur=/x": "0;ur=/x",
	} {
		if got, _ := (rewrite.Inverse{}).With(m).Refresh(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}
