package snippet

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/internal/class"
)

func TestHAProxy(t *testing.T) {
	list, bad := HAProxy("# it's a comment\r\n  a \"b #c\" d\\ e '' 'f\\'\"\\\"\" \\x41#g\n\nh")
	assert.Equal(t, -1, bad)
	assert.Equal(t, []Directive{
		{Name: "a", Args: []string{"b #c", "d e", "", `f\"`, `\x41`}, Offset: 20},
		{Name: "h", Args: []string{}, Offset: 54},
	}, list)
	_, bad = HAProxy("a\nb 'c\nd'")
	assert.Equal(t, 4, bad)
}

func TestHAProxyClass(t *testing.T) {
	for want, lines := range map[class.Class][]string{
		class.Harmless: {
			"timeout server 5s", "acl office src 10.0.0.0/8", "option httpchk GET /", "no option httpclose",
			"tcp-request content track-sc0 src", "http-request set-var(txn.a) src", "default-server inter 2s",
		},
		class.Header:   {"http-request set-header X-A b", "http-response del-header Host", "option forwardfor"},
		class.Redirect: {"http-request redirect scheme https"},
		class.Split:    {"stick on src"},
		class.Backend:  {"default-server ssl verify none"},
		class.Rewrite:  {"http-request set-path /", "http-request set-header host a"},
		class.Answer:   {"http-request return status 200", "server other 192.0.2.1:80"},
		class.Guard: {
			"http-request redirect location /login unless logged_in",
			"http-request deny if !office", "http-request auth", "tcp-request content reject", "filter spoe",
			"http-request lua.check", "http-request", "option", "no", "option unheard-of", "unheard-of", "''",
		},
	} {
		for _, line := range lines {
			list, _ := HAProxy(line)
			require.Len(t, list, 1, line)
			assert.Equal(t, want, HAProxyClass(list[0]), line)
		}
	}
}

// FuzzHAProxy checks that no text hides a guard on the next line.
func FuzzHAProxy(f *testing.F) {
	for _, seed := range []string{"", "timeout server 5s", `acl a \`, `acl "a`, "# '", "acl \x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		assert.True(t, HAProxyGuards(text+"\nhttp-request deny"))
	})
}
