package main

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestDecisionIsApplied(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["X-Seen"] = r.Header["X-Tenant"]
		w.Header().Set("Location", "/next")
		w.Header().Set("Set-Cookie", "id=1; Path=/next")
		w.Header().Set("Server", "secret")
	}))
	defer upstream.Close()
	backends := []ingress.Backend{{Upstream: upstream.Listener.Addr().String(), Weight: 1}}
	s, problems := site.New([]ingress.Entry{{
		Pattern: route.Pattern{Path: "/api"}, Backends: backends,
		Rules:           []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		RequestHeaders:  []ingress.HeaderOp{{Name: "X-Tenant", Value: "shop"}},
		ResponseHeaders: []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Server"}, {Name: "Content-Length", Value: "7"}},
		CORS:            &ingress.CORS{AllowOrigins: []string{"*"}, PreflightStatus: 204},
	}, {
		Pattern: route.Pattern{Path: "/limited"}, Backends: backends, MaxBodySize: 1,
	}}, nil)
	require.Empty(t, problems)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	go (&proxy{routes: s, dial: net.Dial}).serve(l)

	for _, tt := range []struct {
		line, header string
		status       int
		want         map[string]string
	}{
		{"GET /api/x", "X-Tenant: other", 200, map[string]string{
			"X-Seen": "shop", "Location": "/api/next", "Set-Cookie": "id=1; Path=/api/next", "Server": "", "Content-Length": "0",
		}},
		{"GET /api/x", "Connection: X-Tenant", 200, map[string]string{"X-Seen": "shop"}},
		{"OPTIONS /api/x", "Access-Control-Request-Method: PUT", 204, map[string]string{"Access-Control-Allow-Origin": "*", "X-Seen": ""}},
		{"GET /limited", "Accept: */*", 501, nil},
	} {
		conn, r := dial(t, l.Addr().String())
		io.WriteString(conn, tt.line+" HTTP/1.1\r\nHost: h\r\nOrigin: http://o\r\n"+tt.header+"\r\n\r\n")
		res, err := http.ReadResponse(r, nil)
		require.NoError(t, err)
		assert.Equal(t, tt.status, res.StatusCode, tt.line)
		for name, want := range tt.want {
			assert.Equal(t, want, res.Header.Get(name), "%s: %s", tt.line, name)
		}
	}
}

func TestVaryHasOneLine(t *testing.T) {
	for want, fields := range map[string][]field{
		"Origin":              nil,
		"Cookie, Dnt, Origin": {{"vary", "Cookie,"}, {"Vary", ""}, {"Vary", "Dnt"}},
		"*":                   {{"Vary", "Cookie, *"}},
	} {
		h := head{fields: fields}
		h.edit(slices.Values([]ingress.HeaderOp{{Op: ingress.AddHeader, Name: "Vary", Value: "Origin"}}))
		assert.Equal(t, []field{{"Vary", want}}, h.fields)
	}
}
