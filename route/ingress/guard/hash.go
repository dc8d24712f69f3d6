package guard

// This file parses the password hashes that htpasswd writes.

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/subtle"
	"encoding/base64"
	"regexp"

	"golang.org/x/crypto/bcrypt"

	"github.com/readdress/readdress/internal/faults/cause"
)

var (
	// bcrypt's cost is limited to 14, because whoever writes a Secret chooses it, and the
	// hashing takes processor time from all routes of the proxy.
	bcryptFormat = regexp.MustCompile(`^\$2[aby]\$(0[4-9]|1[0-4])\$[./\w]{53}$`)
	md5Format    = regexp.MustCompile(`^(\$(?:apr)?1\$)([./\w]{1,8})\$([./\w]{22})$`)
	sha1Format   = regexp.MustCompile(`^\{SHA\}[+/\w]{27}=$`)
)

// parseHash is the default of Options.ParseHash.
func parseHash(hash string) (matches func(password string) bool, err error) {
	equal := func(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
	switch parts := md5Format.FindStringSubmatch(hash); {
	case parts != nil:
		return func(password string) bool { return equal(md5Crypt(password, parts[1], parts[2]), parts[3]) }, nil
	case bcryptFormat.MatchString(hash):
		return func(password string) bool {
			return bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
		}, nil
	case sha1Format.MatchString(hash):
		return func(password string) bool { return equal(sha1Hash(password), hash) }, nil
	}
	return nil, cause.Unsupportedf("the hash is malformed, too costly or of an unsupported kind: generate it with htpasswd -B and a cost of at most 14")
}

func sha1Hash(password string) string {
	sum := sha1.Sum([]byte(password))
	return "{SHA}" + base64.StdEncoding.EncodeToString(sum[:])
}

// md5Crypt returns the part of an MD5-crypt hash that follows the salt. MD5-crypt is the default
// of htpasswd, and neither the standard library nor golang.org/x/crypto has it.
func md5Crypt(password, magic, salt string) string {
	sum := md5.Sum([]byte(password + salt + password))
	input := []byte(password + magic + salt)
	for i := range len(password) {
		input = append(input, sum[i%md5.Size])
	}
	for n := len(password); n > 0; n >>= 1 {
		input = append(input, [2]byte{password[0], 0}[n&1])
	}
	sum = md5.Sum(input)
	for round := range 1000 {
		ends := [2]string{string(sum[:]), password}
		input = append(input[:0], ends[round%2]...)
		if round%3 != 0 {
			input = append(input, salt...)
		}
		if round%7 != 0 {
			input = append(input, password...)
		}
		sum = md5.Sum(append(input, ends[1-round%2]...))
	}
	// The bytes are shuffled, and encoded with the lowest bits first.
	const digits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	var text []byte
	pending, bits := 0, 0
	for _, i := range [md5.Size]int{12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11} {
		for pending, bits = pending|int(sum[i])<<bits, bits+8; bits >= 6; pending, bits = pending>>6, bits-6 {
			text = append(text, digits[pending&63])
		}
	}
	return string(append(text, digits[pending]))
}
