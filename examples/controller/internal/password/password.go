// Package password checks passwords against the hashes that htpasswd writes.
package password

import (
	"errors"
	"regexp"

	"github.com/tg123/go-htpasswd"
)

// formats are checked in full, because the library accepts truncated hashes and
// panics on an invalid number of rounds. They also limit the cost, which a tenant
// chooses and the shared proxy pays for each request.
var formats = []struct {
	*regexp.Regexp
	parse htpasswd.PasswdParser
}{
	{regexp.MustCompile(`^\$2[aby]\$(0[4-9]|1[0-4])\$[./\w]{53}$`), htpasswd.AcceptBcrypt},
	{regexp.MustCompile(`^\$(apr)?1\$[./\w]{1,8}\$[./\w]{22}$`), htpasswd.AcceptMd5},
	{regexp.MustCompile(`^\$5\$(rounds=[1-9]\d{3,5}\$)?[./\w]{1,16}\$[./\w]{43}$`), htpasswd.AcceptCryptSha},
	{regexp.MustCompile(`^\$6\$(rounds=[1-9]\d{3,5}\$)?[./\w]{1,16}\$[./\w]{86}$`), htpasswd.AcceptCryptSha},
	{regexp.MustCompile(`^\{SHA\}`), htpasswd.AcceptSha},
}

var errFormat = errors.New("the hash is malformed, too costly or of an unsupported kind: generate it with htpasswd -B and a cost of at most 14")

// Parse parses a bcrypt, MD5, SHA-1 or SHA-2 hash, for guard.Options.ParseHash.
// Its error does not quote the hash.
func Parse(hash string) (matches func(password string) bool, err error) {
	for _, format := range formats {
		if !format.MatchString(hash) {
			continue
		}
		if parsed, err := format.parse(hash); err == nil {
			return parsed.MatchesPassword, nil
		}
	}
	return nil, errFormat
}
