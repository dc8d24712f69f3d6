package rewrite_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func ExampleURL_Location() {
	for _, path := range []string{"/cart", "//other.example/"} {
		u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: path, RawQuery: "page=2"}
		fmt.Println(u.Location())
	}
	// Output:
	// /cart?page=2
	// /.//other.example/?page=2
}

func TestLocation(t *testing.T) {
	for u, want := range map[rewrite.URL]string{
		{}:                                    "/",
		{Path: "*"}:                           "/",
		{Path: "http://other.example/"}:       "/",
		{Path: "/a%2Fb", ForceQuery: true}:    "/a%2Fb?",
		{Path: "///"}:                         "/.///",
		{Path: `/\other.example`}:             "/%5Cother.example",
		{Path: "/\t/other.example"}:           "/%09/other.example",
		{Path: "/a?b#c", RawQuery: "d#e\r\n"}: "/a%3Fb%23c?d%23e%0D%0A",
	} {
		if got := u.Location(); got != want {
			t.Errorf("%#v: got %q, want %q", u, got, want)
		}
	}
}

// follow resolves the Location of u as a client does. It fails if that leaves the client's origin.
func follow(t *testing.T, u rewrite.URL) *url.URL {
	t.Helper()
	location := u.Location()
	// Browsers read a backslash as a slash, and drop tabs and line breaks.
	forBrowser := strings.NewReplacer(`\`, "/", "\t", "", "\r", "", "\n", "").Replace(location)
	if !strings.HasPrefix(location, "/") || strings.HasPrefix(forBrowser, "//") {
		t.Fatalf("%#v: a browser may read %q as another host", u, location)
	}
	base := url.URL{Scheme: "https", Host: "shop.example", Path: "/asked/for", RawQuery: "old=1"}
	to, err := base.Parse(location)
	if err != nil || to.Scheme != base.Scheme || to.Host != base.Host || to.Fragment != "" {
		t.Fatalf("%#v: %q leads to %v, %v", u, location, to, err)
	}
	return to
}

func TestFollowingALocationArrivesAtItsURL(t *testing.T) {
	var urls []rewrite.URL
	for _, path := range texts.UpTo("/", []string{"/", `\`, ".", "%2e", "%2F", "a", ":", "@", ";", "\t"}, 4) {
		urls = append(urls, rewrite.URL{Host: "other.example", Path: path, RawQuery: "to=//a/../b"})
	}
	r := testseed.Rand(t, 80, 2)
	for range 5000 {
		urls = append(urls, rewritetest.CleanURL(r))
	}
	doubled := 0
	for _, u := range urls {
		to := follow(t, u) // whether or not it is clean
		clean := u
		err := new(rewrite.Input).Clean(&clean, nil)
		if err != nil || u.Path == "*" {
			continue
		}
		if want := string(clean.AppendTarget(nil)); to.RequestURI() != want {
			t.Fatalf("%q leads to %q, want %q", u.Location(), to.RequestURI(), want)
		}
		if strings.HasPrefix(u.Path, "//") {
			doubled++
		}
	}
	if doubled < 100 {
		t.Errorf("only %d paths begin with two slashes", doubled)
	}
}
