package rewritehttp_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// offerUpgrade returns the status and all that follows the header of the response.
func offerUpgrade(t *testing.T, addr, protocol string, body io.Reader) string {
	r, err := http.NewRequestWithContext(t.Context(), "POST", "http://"+addr, body)
	require.NoError(t, err)
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {protocol}}
	res, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	return fmt.Sprintf("%d %s", res.StatusCode, text)
}

// ignoringClose accepts an upgrade to "echo". It answers other requests with their number on the
// connection, and their Connection header.
func ignoringClose(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	defer conn.Close()
	if r.Header.Get("Upgrade") == "echo" {
		fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n%s", body)
		return
	}
	for n := 1; err == nil; n++ {
		text := fmt.Sprint(n, r.Header["Connection"])
		fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(text), text)
		r, err = http.ReadRequest(buffered.Reader)
	}
}

func TestProxyEndsTheConnectionOfAnOfferWithABody(t *testing.T) {
	own := rewritehttp.NewProxyTransport()
	defer own.CloseIdleConnections()
	for _, hasOwnTransport := range []bool{false, true} {
		for name, tt := range map[string]struct {
			protocol    string
			body        io.Reader
			first, next string
		}{
			"declined":  {"tcp", strings.NewReader("{}"), "200 1 [Upgrade, close]", "1 []"},
			"chunks":    {"websocket", io.MultiReader(strings.NewReader("{}")), "200 1 [Upgrade, close]", "1 []"},
			"accepted":  {"echo", strings.NewReader("{}"), "101 {}", "1 []"},
			"no body":   {"tcp", nil, "200 1 [Upgrade]", "2 []"},
			"withdrawn": {"h2c", strings.NewReader("{}"), "200 1 []", "2 []"},
		} {
			proxy := rewritehttp.NewProxy(backendOf(t, ignoringClose))
			if hasOwnTransport {
				proxy.Transport = own
			}
			assert.Equal(t, tt.first, offerUpgrade(t, serve(t, proxy), tt.protocol, tt.body), name)
			assert.Equal(t, tt.next, outcome(proxy, read(t, "GET /")), name)
		}
	}
}
