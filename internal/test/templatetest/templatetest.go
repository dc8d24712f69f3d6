// Package templatetest has the slow reference for path templates in which text and parameters share
// a segment, and generators for such templates and their paths. It uses package regexp, and none of
// the code that it checks.
package templatetest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
)

var (
	parameter  = regexp.MustCompile(`\{[^}]*\}`)
	unreserved = regexp.MustCompile(`^[A-Za-z0-9._~-]$`)
)

// characters returns path with one rune for each byte or escape, which is the same for all spellings of
// it. It also returns the offset in path of each offset in that text.
func characters(path string) (text string, offsets map[int]int) {
	offsets = map[int]int{}
	for i := 0; i < len(path); i++ {
		offsets[len(text)] = i
		c := rune(path[i])
		if c == '%' {
			octet, _ := strconv.ParseUint(path[i+1:i+3], 16, 8)
			c, i = rune(octet), i+2
			if !unreserved.MatchString(string(c)) {
				c += 0x100
			}
		} else if c >= 0x80 { // only a template has such a byte
			c += 0x100
		}
		text += string(c)
	}
	offsets[len(text)] = len(path)
	return text, offsets
}

// A Reference is a compiled template.
type Reference struct {
	Template string
	Names    []string // of its parameters, with their braces
	// Rank is lower for the more specific of two templates that match one path. Compare it with slices.Compare.
	Rank []int

	re *regexp.Regexp
}

// New compiles a valid template.
func New(template string) *Reference {
	const notOnlyDots = `((?:[^/.]|\.[^/.]|\.\.[^/])[^/]*)`
	ref, expr := &Reference{Template: template}, "^"
	for segment := range strings.SplitSeq(template[1:], "/") {
		expr += "/"
		names, texts := parameter.FindAllString(segment, -1), parameter.Split(segment, -1)
		switch {
		case segment == "{$}":
			ref.Rank = append(ref.Rank, 0)
			continue
		case segment == "":
			expr, ref.Rank = expr+".*", append(ref.Rank, 3)
		case strings.HasSuffix(segment, "...}"):
			expr, ref.Rank = expr+"(.*)", append(ref.Rank, 3)
		case len(names) == 1 && names[0] == segment:
			expr, ref.Rank = expr+"([^/]+)", append(ref.Rank, 2)
		default:
			ref.Rank = append(ref.Rank, min(len(names), 1))
			if len(names) > 0 {
				ref.Rank = append(ref.Rank, -escapedLen(texts[0]), -escapedLen(strings.Join(texts, "")))
			}
			for i := range texts {
				text, _ := characters(texts[i])
				texts[i] = regexp.QuoteMeta(text)
			}
			expr += strings.Join(texts, notOnlyDots)
		}
		ref.Names = append(ref.Names, names...)
	}
	ref.re = regexp.MustCompile(expr + "$")
	return ref
}

// escapedLen returns the length of text if only what has to be is escaped.
func escapedLen(text string) (n int) {
	text, _ = characters(text)
	for _, c := range text {
		n += 1 + 2*int(c>>8)
	}
	return n
}

// Match returns the values of the parameters, as path spells them. path must be clean.
func (ref *Reference) Match(path string) (values []string, ok bool) {
	text, offsets := characters(path)
	match := ref.re.FindStringSubmatchIndex(text)
	for i := 2; i < len(match); i += 2 {
		values = append(values, path[offsets[match[i]]:offsets[match[i+1]]])
	}
	return values, match != nil
}

// Fill returns template with the values in the place of its parameters, and its text escaped.
func Fill(template string, values []string) string {
	template = strings.ReplaceAll(strings.TrimSuffix(template, "{$}"), "é", "%C3%A9")
	return parameter.ReplaceAllStringFunc(template, func(string) string {
		value := values[0]
		values = values[1:]
		return value
	})
}

func pick(r *rand.Rand, list ...string) string { return list[r.IntN(len(list))] }

// Template returns a template of up to four segments. Its texts are few and alike, so that templates
// overlap and segments can be split in several ways, and some could be the end of an escape.
func Template(r *rand.Rand) (template string) {
	names := 0
	name := func() string {
		names++
		return fmt.Sprintf("{p-%d}", names)
	}
	text := func() string {
		return pick(r, ".", ".", "-", "a", "a", "A", ":", ".a", "a.", "..", "%2e", "%3A", "F", "1a", "é", ".a-rather-long-text")
	}
	for range 1 + r.IntN(3) {
		template += "/"
		switch r.IntN(6) {
		case 0:
			template += pick(r, "a", "a.a", "a:a")
		case 1:
			template += name()
		case 2:
			template += name() + text()
		case 3:
			template += text() + name() + pick(r, "", text())
		default:
			template += pick(r, "", "", text()) + name() + text() + name() + pick(r, "", "", text(), text()+name())
		}
	}
	return template + pick(r, "", "", "", "", "/", "/{$}", "/{rest...}")
}

// Value returns a text for a parameter, which is sometimes empty or only dots.
func Value(r *rand.Rand) (value string) {
	for range []int{0, 1, 1, 1, 1, 1, 2, 2, 2, 3, 3, 6}[r.IntN(12)] {
		value += pick(r, "a", "a", "a", "x", ".", ".", "-", ":", "%2E", "%3a", "%3A", "%61", "%2F", "%21", "%C3%A9")
	}
	return value
}

// Path returns a path without dot-segments that probably matches a template, in any spelling.
func Path(r *rand.Rand, template string) string {
	values := make([]string, strings.Count(template, "{"))
	for i := range values {
		values[i] = Value(r)
	}
	path := Fill(template, values)
	if r.IntN(3) == 0 {
		from, to, _ := strings.Cut(pick(r, ". %2e", "- %2D", "%3A %3a", ": %3A", "%C3 %c3", "%21a %21A", "1a %31a"), " ")
		if from != "1a" || !strings.Contains(path, "%") {
			path = strings.Replace(path, from, to, 1+r.IntN(2))
		}
	}
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		if text, _ := characters(segment); text == "." || text == ".." || segment == "" && i == 1 {
			segments[i] = "x"
		}
	}
	return strings.Join(segments, "/")
}
