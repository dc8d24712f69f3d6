package token

// Fold appends a header name in lower case, with a hyphen for all punctuation. Backends
// that turn headers into variables cannot tell X_User from X-User.
func Fold(dst []byte, name string) []byte {
	for _, c := range []byte(name) {
		switch {
		case 'a' <= c|0x20 && c|0x20 <= 'z':
			c |= 0x20
		case c < '0' || c > '9':
			c = '-'
		}
		dst = append(dst, c)
	}
	return dst
}
