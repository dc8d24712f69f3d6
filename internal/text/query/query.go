// Package query reads pairs of a raw query: what stands between two "&", its
// key up to the first "=". A key is compared decoded, "%HH" and "+" alike, and
// one that does not decode byte for byte, as package rewrite does.
package query

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// Find returns the value, as it stands, of the first pair of query whose key
// is name, plain text. The value of a pair without "=" is empty. It takes time
// linear in query and does not allocate.
func Find(query, name string) (value string, ok bool) {
	start, end, ok := Locate(query, name)
	return query[start:end], ok
}

// Locate is like Find, but returns the offsets of the value.
func Locate(query, name string) (start, end int, ok bool) {
	for at := 0; at < len(query); at = end + 1 {
		key, pair := First(query[at:])
		end = at + len(pair)
		if pair != "" && KeyIs(key, name) {
			return min(at+len(key)+1, end), end, true
		}
	}
	return 0, 0, false
}

// First returns the first pair of query, and its key.
func First(query string) (key, pair string) {
	n := 0
	for n < len(query) && query[n] != '=' && query[n] != '&' {
		n++
	}
	if end := strings.IndexByte(query[n:], '&'); end >= 0 {
		return query[:n], query[:n+end]
	}
	return query[:n], query
}

// KeyIs reports whether key is name.
func KeyIs(key, name string) bool {
	plain := true
	for i := range len(key) {
		if key[i] == '%' || key[i] == '+' {
			if _, ok := escape.Octet(key, i); key[i] == '%' && !ok {
				return key == name
			}
			plain = false
		}
	}
	if plain {
		return key == name
	}
	return Equal(key, name)
}

// AppendName appends the one name for which [KeyIs] holds.
func AppendName(dst []byte, key string) []byte {
	for i := range len(key) {
		if _, isEscape := escape.Octet(key, i); key[i] == '%' && !isEscape {
			return append(dst, key...)
		}
	}
	return AppendDecoded(dst, key)
}

// Equal reports whether AppendDecoded would make text of value.
func Equal(value, text string) bool {
	order, rest := ComparePrefix(value, text)
	return order == 0 && rest == ""
}

// Compare compares two values as if both were decoded.
func Compare(a, b string) int {
	for a != "" && b != "" {
		x, xWidth := Octet(a, 0)
		y, yWidth := Octet(b, 0)
		if x != y {
			return int(x) - int(y)
		}
		a, b = a[xWidth:], b[yWidth:]
	}
	return len(a) - len(b)
}

// ComparePrefix compares the beginning of value, decoded, with prefix. The order is 0 if they
// are equal, and rest is then what follows in value.
func ComparePrefix(value, prefix string) (order int, rest string) {
	at := 0
	for i := range len(prefix) {
		if at == len(value) {
			return -1, ""
		}
		c, width := value[at], 1
		if c == '%' || c == '+' {
			c, width = Octet(value, at)
		}
		if c != prefix[i] {
			return int(c) - int(prefix[i]), ""
		}
		at += width
	}
	return 0, value[at:]
}

// IsPlain reports whether value means itself: AppendDecoded would copy it.
func IsPlain(value string) bool {
	return strings.IndexByte(value, '%') < 0 && strings.IndexByte(value, '+') < 0
}

// Octet returns the octet that value[i:] begins with, and the number of bytes that spell it.
// A "+" is a space, and a "%" without two hexadecimal digits is data.
func Octet(value string, i int) (c byte, width int) {
	c = value[i]
	switch c {
	case '+':
		return ' ', 1
	case '%':
		if c, ok := escape.Octet(value, i); ok {
			return c, 3
		}
	}
	return c, 1
}

// AppendDecoded appends each [Octet] of value.
func AppendDecoded(dst []byte, value string) []byte {
	for i := 0; i < len(value); {
		c, width := Octet(value, i)
		dst, i = append(dst, c), i+width
	}
	return dst
}

// Decode is like AppendDecoded for a string. It returns a plain value without copying it.
func Decode(value string) string {
	if IsPlain(value) {
		return value
	}
	return string(AppendDecoded(nil, value))
}
