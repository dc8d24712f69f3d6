package automata

// ContainsInOrder reports whether text has the literals, which are not empty, one after the other.
func ContainsInOrder[T input](text T, literals []string) bool {
	for len(literals) > 0 {
		literal := literals[0]
		start := index(text, literal)
		end := start + len(literal)
		if start < 0 || end > len(text) {
			return false
		}
		if string(text[start:end]) == literal {
			text, literals = text[end:], literals[1:]
		} else {
			text = text[start+1:]
		}
	}
	return true
}
