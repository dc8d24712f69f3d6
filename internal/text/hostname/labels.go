package hostname

import "strings"

// Labels returns the n labels of name that follow its first skip, or all that follow if n is 0 or
// there are fewer.
func Labels(name string, skip, n int) string {
	for range skip {
		_, name, _ = strings.Cut(name, ".")
	}
	for i := 0; n > 0 && i < len(name); i++ {
		if name[i] != '.' {
			continue
		}
		n--
		if n == 0 {
			return name[:i]
		}
	}
	return name
}
