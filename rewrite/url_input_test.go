// Parsing and printing a URL, and cleaning it when it arrives. The reference for Input.Clean is
// slow and obvious, and shares nothing with the code.

package rewrite_test

import (
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func TestParseTarget(t *testing.T) {
	type U = rewrite.URL
	for _, c := range []struct {
		target string
		want   U // zero: ErrTarget
	}{
		{"/a?b", U{Scheme: "https", Host: "H:8", Path: "/a", RawQuery: "b"}},
		{"", U{Scheme: "https", Host: "H:8", Path: "/"}},
		{"/?", U{Scheme: "https", Host: "H:8", Path: "/", ForceQuery: true}},
		{"?", U{Scheme: "https", Host: "H:8", Path: "/", ForceQuery: true}},
		{"?a/b", U{Scheme: "https", Host: "H:8", Path: "/", RawQuery: "a/b"}},
		{"//x/y?", U{Scheme: "https", Host: "H:8", Path: "//x/y", ForceQuery: true}},
		{"/a??b", U{Scheme: "https", Host: "H:8", Path: "/a", RawQuery: "?b"}},
		{"/a#b", U{Scheme: "https", Host: "H:8", Path: "/a#b"}},
		{"/a?b#c", U{Scheme: "https", Host: "H:8", Path: "/a", RawQuery: "b#c"}},
		{"/http://o/p", U{Scheme: "https", Host: "H:8", Path: "/http://o/p"}},
		{"http://o/p?q", U{Scheme: "http", Host: "o", Path: "/p", RawQuery: "q"}},
		{"HTTP://o:80", U{Scheme: "http", Host: "o:80", Path: "/"}},
		{"hTTps://o?", U{Scheme: "https", Host: "o", Path: "/", ForceQuery: true}},
		{"http://u@o/p#f", U{Scheme: "http", Host: "u@o", Path: "/p#f"}},
		{`http://o\x/y`, U{Scheme: "http", Host: `o\x`, Path: "/y"}},
		{"*", U{}}, {"o:443", U{}}, {"a", U{}}, {" /", U{}}, {"*/", U{}}, {"http", U{}}, {"http:", U{}}, {"http:o", U{}},
		{"http:/o", U{}}, {"http://", U{}}, {"http:///a", U{}}, {"http://?a", U{}}, {"http://#a", U{}}, {"http://o#a", U{}},
		{"ws://o/", U{}}, {"ftp://o/", U{}}, {"://o/", U{}}, {"httpss://o/", U{}},
	} {
		u, err := rewrite.ParseTarget("https", "H:8", c.target)
		if u != c.want || (err == rewrite.ErrTarget) != (c.want == U{}) {
			t.Errorf("%q is %#v, %v; want %#v", c.target, u, err, c.want)
		}
		absolute, err := rewrite.Parse(c.target)
		if c.want.Host == "H:8" {
			c.want = U{}
		}
		if absolute != c.want || (err == rewrite.ErrTarget) != (c.want == U{}) {
			t.Errorf("absolute %q is %#v, %v; want %#v", c.target, absolute, err, c.want)
		}
	}
}

func TestURLString(t *testing.T) {
	for _, c := range []struct {
		u                rewrite.URL
		target, absolute string
	}{
		{rewrite.URL{}, "", ""},
		{rewrite.URL{Path: "/a", RawQuery: "b"}, "/a?b", "/a?b"},
		{rewrite.URL{Host: "h", Path: "/a"}, "/a", "//h/a"},
		{rewrite.URL{Scheme: "http", Host: "h:80", Path: "/", ForceQuery: true}, "/?", "http://h:80/?"},
		{rewrite.URL{Scheme: "http", Host: "h", Path: "//a", RawQuery: "?", ForceQuery: true}, "//a??", "http://h//a??"},
		{rewrite.URL{Path: "*"}, "*", "*"},
		{rewrite.URL{Host: "h", Path: "*"}, "*", "//h"},
		{rewrite.URL{Scheme: "http", Host: "h", Path: "*", RawQuery: "a"}, "*?a", "http://h"},
	} {
		if got := string(c.u.AppendTarget([]byte("x"))); got != "x"+c.target {
			t.Errorf("the target of %#v is %q, want x%s", c.u, got, c.target)
		}
		if got := string(c.u.AppendTo([]byte("x"))); got != "x"+c.absolute {
			t.Errorf("the absolute form of %#v is %q, want x%s", c.u, got, c.absolute)
		}
		if got := c.u.String(); got != c.absolute {
			t.Errorf("%#v is %q, want %s", c.u, got, c.absolute)
		}
	}
}

func BenchmarkParseTarget(b *testing.B) {
	for _, c := range []struct{ name, target string }{
		{"path", "/api/v1/users/42"},
		{"query", "/api/v1/users?page=2&sort=name"},
		{"absolute", "https://shop.example/api/v1/users?page=2"},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				rewrite.ParseTarget("https", "shop.example", c.target)
			}
		})
	}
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

// The search reads eight bytes at a time.
func TestCleanFindsADotSegmentAtEveryOffset(t *testing.T) {
	filler := "/" + strings.Repeat("a", 40)
	for before := range len(filler) {
		for after := range len(filler) {
			u := rewrite.URL{Path: filler[:before] + "/." + filler[:after]}
			require.ErrorIs(t, new(rewrite.Input).Clean(&u, nil), rewrite.ErrDotSegment, u.Path)
		}
	}
}

// Clean allows what becomes exactly as long as it may, escapes counted.
func TestCleanAtMaxLength(t *testing.T) {
	for _, c := range []struct {
		path, query         string
		cleanPath, cleanURI string
	}{
		{"/a b c", "", "/a%20b%20c", ""},
		{"/", "a b\xff", "/", "a%20b%FF"},
		{"/abc", "", "/abc", ""},
		{"/", "abc", "/", "abc"},
	} {
		most := max(len(c.cleanPath), len(c.cleanURI))
		in := rewrite.URL{Host: "h", Path: c.path, RawQuery: c.query}
		u := in
		if err := (&rewrite.Input{MaxLength: most}).Clean(&u, nil); err != nil || u.Path != c.cleanPath || u.RawQuery != c.cleanURI {
			t.Errorf("%q?%q: %v, %v", c.path, c.query, u, err)
		}
		u = in
		if err := (&rewrite.Input{MaxLength: most - 1}).Clean(&u, nil); err != rewrite.ErrTooLong || u != in {
			t.Errorf("%q?%q with one byte less: %v, %v", c.path, c.query, u, err)
		}
	}
}

func TestCleanOfEveryOctet(t *testing.T) {
	for _, in := range []rewrite.Input{{}, {Strict: true}, {Normalize: true}} {
		for c := range 256 {
			for _, octet := range []string{fmt.Sprintf("%%%02X", c), fmt.Sprintf("%%%02x", c), string([]byte{byte(c)})} {
				for _, path := range []string{"/_", "/__/%20", "/%20_%20", "/%20/_", "/%20%_0", "/%E6%9D_", "/_%9D%B1"} {
					cleanLikeReference(t, in, rewrite.URL{Path: strings.ReplaceAll(path, "_", octet)})
				}
			}
		}
	}
}

// The octets are at the edges of overlong forms, surrogates and the end of Unicode. They also spell U+FFFD.
func TestStrictValidatesUTF8(t *testing.T) {
	for _, first := range []string{"%80", "%C1", "%C2", "\xdf", "%E0", "%ED", "%EF", "%F0", "%F4", "%F5", "%FF"} {
		for _, path := range texts.UpTo("/"+first, []string{"a", "%2F", "%8F", "\x90", "%BD", "%bf", "%C2"}, 4) {
			cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: path})
		}
	}
}

// The fast path reads all of a character's first octet, but only the first digit of the others.
func TestStrictValidatesARunOfEscapedCharacters(t *testing.T) {
	for first := 0x80; first <= 0xFF; first++ {
		for second := 0x0F; second <= 0xFF; second += 0x10 {
			for _, rest := range []string{"", "%7F", "%80", "%BF", "%C0", "/80", "%80%80", "%80%2F"} {
				path := fmt.Sprintf("/%%E6%%9D%%B1%%%02X%%%02X%s", first, second, rest)
				cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: path})
				cleanLikeReference(t, rewrite.Input{Strict: true}, rewrite.URL{Path: strings.ToLower(path)})
			}
		}
	}
}

// referenceClean returns what Clean makes of u, and every error that it may
// refuse u with: the specification does not say which one comes first.
func referenceClean(in rewrite.Input, u rewrite.URL) (rewrite.URL, []error) {
	var faults []error
	if u.Path != "*" {
		path, err := referencePath(in, u.Path)
		faults = append(faults, err...)
		u.Path = path
	}
	if strings.ContainsFunc(u.RawQuery, func(c rune) bool { return c < ' ' || c == '#' || c == 0x7F }) {
		faults = append(faults, rewrite.ErrQuery)
	}
	u.RawQuery = referenceEscape(u.RawQuery, " ")
	if u.Host != "" && !referenceHost(u.Host) {
		faults = append(faults, rewrite.ErrHost)
	}
	if longest := max(len(u.Path), len(u.RawQuery)); longest > 2<<20 && in.MaxLength == 0 || longest > in.MaxLength && in.MaxLength > 0 {
		faults = append(faults, rewrite.ErrTooLong)
	}
	return u, faults
}

var (
	badInPath    = regexp.MustCompile(`^([^/]|$)|[?#\x00-\x1f\x7f]`)
	badEscape    = regexp.MustCompile(`%(.?$|[^0-9A-Fa-f]|.[^0-9A-Fa-f])`)
	dotSegment   = regexp.MustCompile(`(?i)/(\.|%2e){1,2}(/|$)`)
	hiddenDots   = regexp.MustCompile(`(?i)(/|%2f|%5c)(\.|%2e){1,2}(;|%3b|%2f|%5c)|(%2f|%5c)(\.|%2e){1,2}(/|$)`)
	hiddenParent = regexp.MustCompile(strings.ReplaceAll(hiddenDots.String(), "{1,2}", "{2}"))
	anyEscape    = regexp.MustCompile(`%..`)
	slashes      = regexp.MustCompile(`//+`)
)

func referencePath(in rewrite.Input, path string) (string, []error) {
	given := path
	var faults []error
	if badInPath.MatchString(path) || badEscape.MatchString(latin1(path)) {
		return path, []error{rewrite.ErrPath}
	}
	path = referenceEscape(path, " \"<>\\^{|}`")
	tooLong := in.MaxLength > 0 && len(path) > in.MaxLength
	if in.Strict {
		decoded, _ := url.PathUnescape(path)
		encoded := strings.Join(anyEscape.FindAllString(path, -1), "")
		octets, _ := url.PathUnescape(encoded)
		if !utf8.ValidString(decoded) || strings.ContainsFunc(octets, func(c rune) bool {
			return c == '/' || c == '\\' || c < ' ' || c == 0x7F
		}) {
			faults = append(faults, rewrite.ErrPath)
		}
		if hiddenDots.MatchString(path) {
			faults = append(faults, rewrite.ErrDotSegment)
		}
	}
	if in.DotSegments != rewrite.KeepDotSegments && hiddenParent.MatchString(path) {
		faults = append(faults, rewrite.ErrDotSegment)
	}
	if in.Normalize {
		path = anyEscape.ReplaceAllStringFunc(path, func(escape string) string {
			octet, _ := url.PathUnescape(escape)
			if strings.Trim(octet, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~") == "" {
				return octet
			}
			return strings.ToUpper(escape)
		})
	}
	if in.MergeSlashes {
		path = slashes.ReplaceAllString(path, "/")
	}
	if dotSegment.MatchString(path) {
		switch in.DotSegments {
		case rewrite.RefuseDotSegments:
			faults = append(faults, rewrite.ErrDotSegment)
		case rewrite.ResolveDotSegments:
			path = removeDotSegments(path)
			if !strings.HasPrefix(given, "//") {
				path = "/" + strings.TrimLeft(path, "/")
			}
		}
	}
	if tooLong {
		faults = append(faults, rewrite.ErrTooLong)
	}
	return path, faults
}

// referenceEscape escapes the bytes of special and those from 0x80.
func referenceEscape(s, special string) string {
	var b strings.Builder
	for _, c := range []byte(s) {
		if c >= 0x80 || strings.IndexByte(special, c) >= 0 {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// latin1 makes one character of each byte, for a regular expression that
// counts bytes.
func latin1(s string) string {
	var runes []rune
	for _, c := range []byte(s) {
		runes = append(runes, rune(c))
	}
	return string(runes)
}

// removeDotSegments is the algorithm of RFC 3986 section 5.2.4, step by step,
// for a path that begins with a slash, with "%2e" for a dot too.
func removeDotSegments(input string) string {
	var output []string
	for input != "" {
		end := strings.IndexByte(input[1:], '/') + 1
		if end == 0 {
			end = len(input)
		}
		segment, rest := input[:end], input[end:]
		switch strings.ReplaceAll(strings.ToLower(segment), "%2e", ".") {
		case "/.": // B: replace by "/"
			input = rest
			if rest == "" {
				input = "/"
			}
		case "/..": // C: and remove the last segment of the output
			output = output[:max(0, len(output)-1)]
			input = rest
			if rest == "" {
				input = "/"
			}
		default: // E: move the segment
			output = append(output, segment)
			input = rest
		}
	}
	return strings.Join(output, "")
}

var (
	hostForm   = regexp.MustCompile(`^(?:\[([^\]]*)\]|([^:\[\]]*))(?::([1-9][0-9]{0,4}))?$`)
	nameForm   = regexp.MustCompile(`^(?i:(?:[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?\.)*[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?)$`)
	numberForm = regexp.MustCompile(`^(?:[0-9]+|0[xX][0-9A-Fa-f]*)$`)
)

// referenceHost reports whether s is host[:port] by the ASCII rules.
func referenceHost(s string) bool {
	m := hostForm.FindStringSubmatch(s)
	if m == nil {
		return false
	}
	literal, name, port := m[1], m[2], m[3]
	if n, _ := strconv.Atoi(port); n > 65535 {
		return false
	}
	if s[0] == '[' {
		addr, err := netip.ParseAddr(literal)
		return err == nil && addr.Is6() && addr.Zone() == ""
	}
	name = strings.TrimSuffix(name, ".")
	if len(name) > 253 || !nameForm.MatchString(name) {
		return false
	}
	labels := strings.Split(name, ".")
	if !numberForm.MatchString(labels[len(labels)-1]) {
		return true
	}
	addr, err := netip.ParseAddr(name)
	return err == nil && addr.Is4()
}

// mayRefuse reports whether err is among the faults; nil if there are none.
func mayRefuse(faults []error, err error) bool {
	return err == nil && faults == nil || slices.Contains(faults, err)
}

// BenchmarkCleanRatio compares Clean on paths in other scripts with decoding them and validating the result.
func BenchmarkCleanRatio(b *testing.B) {
	japanese := url.PathEscape("東京都庁舎の展望室から見える富士山と夕日")
	for script, title := range map[string]string{
		"japanese": japanese, "japanese in lower case": strings.ToLower(japanese), "russian": url.PathEscape("Достопримечательности_Москвы"),
	} {
		path := "/api/wiki/" + title
		decode := cost.Repeat(func() {
			decoded, err := url.PathUnescape(path)
			if err != nil || !utf8.ValidString(decoded) {
				b.Fatal(path, err)
			}
		})
		for name, in := range map[string]rewrite.Input{"default": {}, "strict": {Strict: true}, "normalize": {Normalize: true}} {
			var scratch rewrite.Scratch
			cost.Ratio(b, script+"/"+name, decode, cost.Repeat(func() {
				scratch.Reuse()
				u := rewrite.URL{Host: "www.example.com", Path: path}
				err := in.Clean(&u, &scratch)
				if err != nil {
					b.Fatal(err)
				}
			}))
		}
	}
}

func ExampleURL_Location() {
	for _, path := range []string{"/cart", "//other.example/"} {
		u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: path, RawQuery: "page=2"}
		fmt.Println(u.Location())
	}
	// Output:
	// /cart?page=2
	// /.//other.example/?page=2
}
