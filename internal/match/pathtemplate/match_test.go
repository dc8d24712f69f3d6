package pathtemplate

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/templatetest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/text/escape"
)

// split returns the values that Split finds, or nil. It checks that ValueLen agrees.
func split(t *testing.T, form, s string) (values []string) {
	offsets := make([]int, 2*strings.Count(form, "{"))
	ok := Split(form, s, offsets)
	if ok != Split(form, []byte(s), nil) {
		t.Fatalf("%s on %s: another result for bytes", form, s)
	}
	for pair := range slices.Chunk(offsets, 2) {
		if ok {
			values = append(values, s[pair[0]:pair[1]])
		}
	}
	if n := ValueLen(LastText(form), s); len(offsets) == 2 && n != len(strings.Join(values, "")) {
		t.Fatalf("%s on %s: ValueLen is %d for the value %q", form, s, n, values)
	}
	return values
}

func TestSplit(t *testing.T) {
	for _, c := range []struct{ form, s, want string }{
		{"{n}.json", "v1.2.json", "v1.2"},
		{"{n}.json", "a%2ejso%6E", "a"},
		{"{n}.json", ".json", ""},
		{"{n}.json", "..json", ""},
		{"{n}.json", "%2e%2E.json", ""},
		{"{n}.json", "....json", "..."},
		{"{n}:cancel", "7%3Acancel", ""},
		{"{n}%3Acancel", "7%3acancel", "7"},
		{"{n}é", "caf%c3%a9", "caf"},
		{"{n}F", "a%2F", ""},
		{"{n}2F", "a%2F", ""},
		{"{n}1", "a%31", "a"},
		{"{a}.{b}", "x.y.z", "x.y z"},
		{"{a}.{b}", "x.y.", "x y."},
		{"{a}.{b}", "x.y..", "x y.."},
		{"{a}.{b}", "x...", ""},
		{"{a}...{b}", "v1....v2", "v1. v2"},
		{"{a}F{b}", "xFy%2Fz", "x y%2Fz"},
		{"{a}-{b}-{c}.png", "1-2-3-4.png", "1-2 3 4"},
	} {
		if got := strings.Join(split(t, c.form, c.s), " "); got != c.want {
			t.Errorf("%s on %s: got %q, want %q", c.form, c.s, got, c.want)
		}
	}
}

// checkTemplate compares the segments of a template and its expression with the reference.
func checkTemplate(t *testing.T, template, path string) (matches bool) {
	segments, err := Parse(template)
	if err != nil {
		t.Fatal(template, err)
	}
	_, want := templatetest.New(template).Match(path)
	expr, isOpen := Expression(segments, regexp.QuoteMeta)
	if !isOpen {
		expr += "$"
	}
	if regexp.MustCompile("^"+expr).Match(escape.AppendNormal(nil, path, true)) != want {
		t.Fatalf("%s on %s: %s does not give %v", template, path, expr, want)
	}
	parts := strings.Split(path[1:], "/")
	for i, s := range segments[:min(len(segments), len(parts))] {
		written := strings.Split(template, "/")[i+1]
		values, ok := templatetest.New("/" + written).Match("/" + parts[i])
		if s.Matches(parts[i]) != ok {
			t.Fatalf("%s on %s: want %v", written, parts[i], ok)
		}
		if s.Kind == Mixed && written[0] == '{' && !slices.Equal(split(t, written, parts[i]), values) {
			t.Fatalf("%s on %s: got %q, want %q", written, parts[i], split(t, written, parts[i]), values)
		}
	}
	return want
}

func TestMatchingAgainstReference(t *testing.T) {
	r, matches := testseed.Rand(t, 100, 1), 0
	for range 4000 {
		template := templatetest.Template(r)
		if checkTemplate(t, template, templatetest.Path(r, template)) {
			matches++
		}
	}
	if matches < 1000 || matches > 3000 {
		t.Errorf("%d of 4000 paths match, which tests one outcome too little", matches)
	}
}

func FuzzMatch(f *testing.F) {
	f.Add("/{a}.{b}", "/x.y%2E.")
	f.Add("/v{a}F{b}é/{c}", "/v1F%2F%c3%a9/x")
	isPlain := regexp.MustCompile(`^/(?:[\w./:~-]|%[[:xdigit:]]{2})*$`).MatchString
	f.Fuzz(func(t *testing.T, template, path string) {
		Split(template, path, make([]int, 2)) // Params takes any text, so this must not panic
		_, err := Parse(template)
		text := regexp.MustCompile(`\{[^}]*\}|é`).ReplaceAllString(template, "")
		if err == nil && isPlain(text) && isPlain(path) {
			checkTemplate(t, template, path)
		}
	})
}
