package diff

// Paths that match a regular expression or a template.

import (
	"regexp/syntax"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/match/pathtemplate"
)

// maxSample is the length beyond which a sample repeats only what it has to.
const maxSample = 256

// sample returns a path that an expression matches, with a slash at its
// beginning.
func (g *Generator) sample(expression string) string {
	s := pathBytes.Replace(g.text(expression))
	if strings.HasPrefix(s, "/") {
		return s
	}
	return "/" + s
}

// fill returns a path that a template matches. The values vary, so that a rewrite
// that swaps two parameters or escapes one differently is noticed.
func (g *Generator) fill(template string) string {
	segments, _ := pathtemplate.Parse(template) // the empty template has none, and means "/"
	texts := make([]string, len(segments))
	for i, s := range segments {
		if s.Kind == pathtemplate.Rest {
			texts[i] = g.pick([]string{"", "y", "y/z.html"})
		} else {
			texts[i] = s.Fill(func() string { return g.pick([]string{"x", "42", "Ab-1.c", "a%2Fb", "a+b&c"}) })
		}
	}
	return "/" + strings.Join(texts, "/")
}

// pathBytes escapes what cannot stand in a path.
var pathBytes = strings.NewReplacer(" ", "%20", "?", "%3F", "#", "%23")

// text returns a text that an expression matches. It does not look at assertions
// in the middle.
func (g *Generator) text(expression string) string {
	re := g.parsed[expression]
	if re == nil {
		var err error
		if re, err = syntax.Parse(expression, syntax.Perl); err != nil {
			return ""
		}
		g.parsed[expression] = re
	}
	var b strings.Builder
	g.write(&b, re)
	return b.String()
}

func (g *Generator) write(b *strings.Builder, re *syntax.Regexp) {
	switch re.Op {
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			writeRune(b, r)
		}
	case syntax.OpCharClass:
		g.class(b, re.Rune)
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		b.WriteByte("ab1./"[g.rng.IntN(5)])
	case syntax.OpCapture, syntax.OpConcat:
		for _, sub := range re.Sub {
			g.write(b, sub)
		}
	case syntax.OpAlternate:
		g.write(b, re.Sub[g.rng.IntN(len(re.Sub))])
	case syntax.OpQuest:
		g.repeat(b, re.Sub[0], 0, 1)
	case syntax.OpStar:
		g.repeat(b, re.Sub[0], 0, -1)
	case syntax.OpPlus:
		g.repeat(b, re.Sub[0], 1, -1)
	case syntax.OpRepeat:
		g.repeat(b, re.Sub[0], re.Min, re.Max)
	}
}

// repeat writes re from least to most times, and favours these two. A most of -1
// is no limit.
func (g *Generator) repeat(b *strings.Builder, re *syntax.Regexp, least, most int) {
	if most < 0 {
		most = least + 3
	}
	for i := range []int{least, most, least + g.rng.IntN(most-least+1)}[g.rng.IntN(3)] {
		before := b.Len()
		if i >= least && before > maxSample {
			return
		}
		g.write(b, re)
		if b.Len() == before { // nested empty loops would take exponential time
			return
		}
	}
}

// class writes a character of a class, a letter or digit where it has one.
func (g *Generator) class(b *strings.Builder, ranges []rune) {
	if len(ranges) == 0 {
		return
	}
	for _, want := range []rune{'a', 'x', '1', '-'} {
		for i := 0; i+1 < len(ranges); i += 2 {
			if ranges[i] <= want && want <= ranges[i+1] && g.rng.IntN(2) == 0 {
				writeRune(b, want)
				return
			}
		}
	}
	i := g.rng.IntN(len(ranges)/2) * 2
	writeRune(b, ranges[i]+rune(g.rng.IntN(int(min(ranges[i+1]-ranges[i], 64)+1))))
}

// writeRune writes what is no control character.
func writeRune(b *strings.Builder, r rune) {
	if unicode.IsControl(r) {
		r = 'a'
	}
	b.WriteRune(r)
}
