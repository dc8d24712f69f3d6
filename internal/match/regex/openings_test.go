package regex

import (
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/text/escape"
)

func openingsOf(t *testing.T, text string) (*Openings, *regexp.Regexp) {
	t.Helper()
	parsed, err := Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	either, _ := parsed.ForPaths()
	return either.Openings(false), regexp.MustCompile(either.String())
}

// describeOpenings writes $ after a whole path, and ! after an opening that is sure to match.
func describeOpenings(s *Openings) string {
	var words []string
	if s.Fold {
		words = append(words, "fold")
	}
	for _, opening := range s.List {
		word := opening.Text
		if opening.EndsPath {
			word += "$"
		}
		if opening.AlwaysMatches {
			word += "!"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func TestOpenings(t *testing.T) {
	for text, want := range map[string]string{
		`^/item-1/(\d+)$`:           "/item-1/",
		`(?i)^/Page-1/?$`:           "fold /page-1/$! /page-1$!",
		`^/blog/(.*?)$`:             "/blog/!",
		`^/a(/|$)(.*)`:              "/a/! /a$!",
		`^/(en|de)/x/[a-z]+`:        "/en/x/ /de/x/",
		`^/a/b|^/c`:                 "/a/b! /c!",
		`^/a|/c`:                    "",
		`/a`:                        "",
		`(?m)^/a`:                   "",
		`^/a/?(\d+)`:                "/a",
		`^/v[12]/`:                  "/v1/! /v2/!",
		`^/v\w/`:                    "/v",
		`^/a\b`:                     "/a",
		`^/a%2Fb`:                   "/a%2fb!",
		`^/a%2[F]b`:                 "/a%2fb",
		`^/A(?i)b`:                  "fold /ab",
		`(?i)^/\x{17F}$`:            "fold /s$! /%c5%bf$!",
		`(?i)^/(k|x)/`:              "fold /k/! /x/!",
		`^/[ab][ab][ab][ab][ab]/.*`: "/aaaa /baaa /abaa /bbaa /aaba /baba /abba /bbba /aaab /baab /abab /bbab /aabb /babb /abbb /bbbb",
	} {
		openings, _ := openingsOf(t, text)
		if got := describeOpenings(openings); got != want {
			t.Errorf("%s has the openings %q, want %q", text, got, want)
		}
	}
}

func TestOpeningsOfLongText(t *testing.T) {
	path := "/" + strings.Repeat("%C3%A9", MaxOpeningBytes)
	openings, _ := openingsOf(t, "^"+path+"$")
	if opening := openings.List[0]; len(opening.Text) > MaxOpeningBytes || opening.EndsPath || opening.AlwaysMatches {
		t.Errorf("the opening is %+v", opening)
	}
	if allocs := testing.AllocsPerRun(10, func() { openings.Find(path) }); allocs != 0 || openings.Find(path) == nil {
		t.Errorf("Find = %v with %v allocations", openings.Find(path), allocs)
	}
}

// A path that matches has an opening, and one with a sure opening matches.
func TestOpeningsAgreeWithRegexp(t *testing.T) {
	pieces := strings.Fields(`/ / a a k S é \x{212A} \x{17F} \x{130} \x{FFFD} %2F %2[F] % 2 f /? a? (a|k) (/|$) (?:a/|S|) [aA] [kK] [ak]
		[^/] .* .*? .+ a* a{2} $ $ ^ \b (?i) (?-i) |^/ | (?:^/a)?`)
	texts := strings.Fields("/ / a a A k K s S é É \u212A \u017F \u0130 i \xff %2F %2f %61 %4B % 2 f F")
	random := testseed.Rand(t, 1, 2)
	join := func(text string, from []string, most int) string {
		for range random.IntN(most + 1) {
			text += from[random.IntN(len(from))]
		}
		return text
	}
	matches, misses := 0, 0
	for range 3000 {
		text := join([]string{"^/", "(?i)^/", ""}[random.IntN(3)], pieces, 4)
		openings, re := openingsOf(t, text)
		for range 200 {
			path := join("/", texts, 3)
			matched, found := re.Match(escape.AppendNormal(nil, path, false)), openings.Find(path)
			isSure := found != nil && found.AlwaysMatches
			if matched && found == nil || isSure && !matched {
				t.Fatalf("%s has the openings %q; on %q: matched %v, found %v", text, describeOpenings(openings), path, matched, found)
			}
			if matched {
				matches++
			} else if found == nil {
				misses++
			}
		}
	}
	if matches < 10_000 || misses < 10_000 {
		t.Errorf("only %d matches and %d certain misses", matches, misses)
	}
}
