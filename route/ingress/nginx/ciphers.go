package nginx

// This file parses TLS versions and OpenSSL's lists of ciphers.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// parseVersions returns the range of ssl-protocols, or TLS 1.2 to 1.3 if text names no version.
func parseVersions(text string) (lowest, highest uint16, ok bool) {
	const tls10 = 0x0301
	var list []uint16
	for i, name := range []string{"TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"} {
		if slices.Contains(strings.Fields(text), name) {
			list = append(list, tls10+uint16(i))
		}
	}
	if list == nil {
		return tls10 + 2, tls10 + 3, false
	}
	return list[0], list[len(list)-1], true
}

// The words by which OpenSSL selects groups of ciphers.
const (
	anyCipher = " ALL DEFAULT HIGH "
	ecdhe     = anyCipher + "ECDHE EECDH ECDH kECDHE kEECDH "
	withECDSA = ecdhe + "ECDSA aECDSA "
	withRSA   = ecdhe + "aRSA "
	plainRSA  = anyCipher + "RSA kRSA aRSA "
	gcm       = "AES AESGCM TLSv1.2 "
	cbc       = "AES CBC SHA SHA1 "
	cbcSHA256 = "AES AES128 CBC SHA256 TLSv1.2 "
)

// ciphers are those that both OpenSSL and crypto/tls have, in OpenSSL's order.
var ciphers = []struct {
	id           uint16
	name, groups string
}{
	{0xc02c, "ECDHE-ECDSA-AES256-GCM-SHA384", withECDSA + gcm + "AES256 "},
	{0xc030, "ECDHE-RSA-AES256-GCM-SHA384", withRSA + gcm + "AES256 "},
	{0xcca9, "ECDHE-ECDSA-CHACHA20-POLY1305", withECDSA + "CHACHA20 TLSv1.2 "},
	{0xcca8, "ECDHE-RSA-CHACHA20-POLY1305", withRSA + "CHACHA20 TLSv1.2 "},
	{0xc02b, "ECDHE-ECDSA-AES128-GCM-SHA256", withECDSA + gcm + "AES128 "},
	{0xc02f, "ECDHE-RSA-AES128-GCM-SHA256", withRSA + gcm + "AES128 "},
	{0xc023, "ECDHE-ECDSA-AES128-SHA256", withECDSA + cbcSHA256},
	{0xc027, "ECDHE-RSA-AES128-SHA256", withRSA + cbcSHA256},
	{0xc00a, "ECDHE-ECDSA-AES256-SHA", withECDSA + cbc + "AES256 TLSv1 "},
	{0xc014, "ECDHE-RSA-AES256-SHA", withRSA + cbc + "AES256 TLSv1 "},
	{0xc009, "ECDHE-ECDSA-AES128-SHA", withECDSA + cbc + "AES128 TLSv1 "},
	{0xc013, "ECDHE-RSA-AES128-SHA", withRSA + cbc + "AES128 TLSv1 "},
	{0x009d, "AES256-GCM-SHA384", plainRSA + gcm + "AES256 "},
	{0x009c, "AES128-GCM-SHA256", plainRSA + gcm + "AES128 "},
	{0x003c, "AES128-SHA256", plainRSA + cbcSHA256},
	{0x0035, "AES256-SHA", plainRSA + cbc + "AES256 SSLv3 "},
	{0x002f, "AES128-SHA", plainRSA + cbc + "AES128 SSLv3 "},
}

// parseCiphers returns the ciphers that a list selects, or nil. It ignores their order,
// which crypto/tls chooses by itself.
func parseCiphers(text string) (ids []uint16) {
	items := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(":, ", r) })
	for _, c := range ciphers {
		misses := func(word string) bool { return word != c.name && !strings.Contains(c.groups, " "+word+" ") }
		on, banned := false, false
		for _, item := range items {
			if item[0] != '+' && !slices.ContainsFunc(strings.Split(strings.TrimLeft(item, "!-"), "+"), misses) {
				on, banned = item[0] != '-', banned || item[0] == '!'
			}
		}
		if on && !banned {
			ids = append(ids, c.id)
		}
	}
	return ids
}

// validIf returns a type of text.
func validIf(name, want string, valid func(string) bool) *dialect.Type {
	return dialect.Switch(name, want, func(text string) (on, ok bool) { return true, valid(text) })
}

var cipherList = validIf("list of ciphers", "one that includes AES-GCM, AES-CBC or ChaCha20 without DHE", func(s string) bool { return parseCiphers(s) != nil })
