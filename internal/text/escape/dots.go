package escape

// Dot-segments, which are "." and "..", with each dot in either spelling. A plain one stands between
// two slashes, or at an end of the path. A hidden one appears only to a server that decodes the path once,
// reads a backslash as a slash, or cuts a segment at ";", as in /..%2Fa, /a%5C.. and /..;/a.

// A Dot is the kind of a dot-segment.
type Dot uint8

const (
	NoDot  Dot = iota
	OneDot     // "." or "%2e"
	TwoDot     // ".." with each dot in either spelling
)

// DotSegment returns the kind of a whole segment.
func DotSegment(seg string) Dot {
	dots := Dot(0)
	for i := 0; i < len(seg); dots++ {
		switch {
		case dots == TwoDot:
			return NoDot
		case seg[i] == '.':
			i++
		case seg[i] == '%' && i+2 < len(seg) && seg[i+1] == '2' && seg[i+2]|0x20 == 'e':
			i += 3
		default:
			return NoDot
		}
	}
	return dots
}

// A DotCount is a number of segments "." and a number of segments "..".
type DotCount struct{ One, Two int32 }

// Any reports whether n has counted a segment.
func (n DotCount) Any() bool { return n != DotCount{} }

// Plus returns the sum of two counts.
func (n DotCount) Plus(m DotCount) DotCount { return DotCount{n.One + m.One, n.Two + m.Two} }

// Exceeds reports whether n has more segments of either kind than m.
func (n DotCount) Exceeds(m DotCount) bool { return n.One > m.One || n.Two > m.Two }

// Dots are the dot-segments of a path.
type Dots struct{ Plain, Hidden DotCount }

// Any reports whether the path has a dot-segment.
func (d Dots) Any() bool { return d != Dots{} }

// HasParent reports whether some server finds a segment ".." in the path.
func (d Dots) HasParent() bool { return d.Plain.Two+d.Hidden.Two > 0 }

// Exceeds reports whether a rewrite has added a segment to those that the path had before. spelled counts
// the hidden ones in the text of the rules, which may add those.
func (d Dots) Exceeds(before Dots, spelled DotCount) bool {
	return d.Plain.Exceeds(before.Plain) || d.Hidden.Exceeds(before.Hidden.Plus(spelled))
}

// CountDots counts the dot-segments of the path that the pieces form together. The text before its first
// slash is a segment too. No escape may be divided between two pieces.
func CountDots[T string | []byte](pieces ...T) (d Dots) {
	dots, followsSlash := 0, true // about the current segment
	for _, piece := range pieces {
		for i := 0; i < len(piece); i++ {
			c := piece[i]
			if !mattersToDots[c] {
				dots = notOnlyDots
				continue
			}
			isSlash := c == '/'
			if c == '%' && i+2 < len(piece) && IsHex(piece[i+1]) && IsHex(piece[i+2]) {
				c, i = Unhex(piece[i+1])<<4|Unhex(piece[i+2]), i+2
			}
			switch c {
			case '.':
				dots++
			case '/', '\\':
				d.add(dots, followsSlash && isSlash)
				dots, followsSlash = 0, isSlash
			case ';':
				d.add(dots, false)
				dots = notOnlyDots
			default:
				dots = notOnlyDots
			}
		}
	}
	d.add(dots, followsSlash)
	return d
}

// notOnlyDots stands for a segment that cannot become a dot-segment any more, like one of three dots.
const notOnlyDots = 3

var mattersToDots = [256]bool{'.': true, '/': true, '\\': true, ';': true, '%': true}

// add counts a segment that consists of so many dots.
func (d *Dots) add(dots int, isPlain bool) {
	n := &d.Hidden
	if isPlain {
		n = &d.Plain
	}
	switch dots {
	case 1:
		n.One++
	case 2:
		n.Two++
	}
}

// HasDisputedSeparator reports whether path has anything that ends a segment for some servers but not for
// others: an escaped slash, or a backslash or ";" in any spelling.
func HasDisputedSeparator(path string) bool {
	for i := range len(path) {
		c, width := OctetAt(path, i)
		if c == ';' || c == '\\' || c == '/' && width > 1 {
			return true
		}
	}
	return false
}
