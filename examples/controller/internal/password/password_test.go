package password

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The hashes of "sesame", by the command that wrote them.
var hashes = map[string]string{
	"htpasswd -B":       "$2y$05$QTwTd1PcY.WMTS4ZWckISu6vagryq7PtYk7PWRJTbCAEomZy5dtxq",
	"htpasswd -m":       "$apr1$HmJeux3d$0PYNMw0g3Lds1B3fpEG/Z0",
	"htpasswd -s":       "{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=",
	"htpasswd -2":       "$5$vAXgwwtByLIfnLsa$1HgGxhDvbIOmFjud5Km5bVLccAdi1TdIU.mxzM6ohM2",
	"htpasswd -5":       "$6$fGV6MtgDkxpOOMJ4$qeDrvv7ASMQOf.TzznqVokTdscoV79kFTxg/VM9ERRa9bLSarNRUB1E6TuA2bsC3ZDa9tUZjYQ62Z3G3KY6zZ0",
	"htpasswd -5 -r":    "$6$rounds=10000$nLoV//RCbiNX.ZbP$hLzBPkOZ9A5LjJ1YcngaB/1awFDUybNfPZca..9r0iUqFPJtF4M76k6ihOu6MhJUk5JYJfgTBTM89MKjaKW1e1",
	"openssl passwd -1": "$1$w8JY4SYo$W.C6hK2g86u8j1vIm4Aef/",
}

func TestParse(t *testing.T) {
	for command, hash := range hashes {
		matches, err := Parse(hash)
		require.NoError(t, err, command)
		assert.True(t, matches("sesame"), command)
		for _, wrong := range []string{"", "Sesame", hash} {
			assert.False(t, matches(wrong), command)
		}
		for n := range len(hash) {
			_, err := Parse(hash[:n])
			assert.Equal(t, errFormat, err, hash[:n])
		}
	}
}

func TestRejected(t *testing.T) {
	for _, hash := range []string{
		"sesame",
		"wa7vH0rHoIXH6", // htpasswd -d
		strings.Replace(hashes["htpasswd -B"], "05", "31", 1),
		strings.Replace(hashes["htpasswd -5 -r"], "10000", "999999999", 1),
		strings.Replace(hashes["htpasswd -5 -r"], "10000", "many", 1),
	} {
		_, err := Parse(hash)
		assert.Equal(t, errFormat, err, hash)
	}
}
