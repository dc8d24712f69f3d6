package ingress_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

func ExampleCORSResponder_Respond() {
	entries := []ingress.Entry{{
		Pattern:  route.Pattern{Host: "api.example", Path: "/"},
		Backends: []ingress.Backend{{Upstream: "api:80", Weight: 1}},
		CORS:     &ingress.CORS{AllowOrigins: []string{"https://*.shop.example"}, AllowMethods: "PUT", PreflightStatus: 204},
	}}
	table, _ := ingress.Build(entries, nil, func(_ *ingress.Entry, c *ingress.Compiled) (*ingress.Compiled, error) {
		return c, nil
	})
	compiled, _ := table.Match(&rewrite.URL{Scheme: "https", Host: "api.example", Path: "/"}, nil)

	for _, r := range []ingress.CORSRequest{
		{Method: "OPTIONS", Origin: "https://eu.shop.example", RequestMethod: "PUT"},
		{Method: "GET", Origin: "https://other.example"},
	} {
		headers, status := compiled.CORS.Respond(nil, r)
		fmt.Println(r.Method, "status:", status) // 0 means to forward the request
		for _, h := range headers {
			fmt.Println(" ", h.Op, h.Name, h.Value)
		}
	}
	// Output:
	// OPTIONS status: 204
	//   set Access-Control-Allow-Origin https://eu.shop.example
	//   add Vary Origin
	//   set Access-Control-Allow-Methods PUT
	// GET status: 0
	//   add Vary Origin
}

func responder(t testing.TB, c *ingress.CORS, headers ...ingress.HeaderOp) (r *ingress.CORSResponder) {
	t.Helper()
	entries := []ingress.Entry{{Pattern: route.Pattern{Path: "/"}, CORS: c, ResponseHeaders: headers}}
	_, problems := ingress.Build(entries, nil, func(_ *ingress.Entry, c *ingress.Compiled) (bool, error) {
		r = c.CORS
		return true, nil
	})
	require.Empty(t, problems)
	return r
}

// respond returns the status and the headers, with their names shortened.
func respond(c *ingress.CORSResponder, r ingress.CORSRequest) string {
	ops, status := c.Respond(nil, r)
	text := fmt.Sprint(status)
	for _, h := range ops {
		text += " " + h.Name[strings.LastIndex(h.Name, "-")+1:] + "=" + h.Value
	}
	return text
}

func allowsOrigin(c *ingress.CORSResponder, origin string) bool {
	return respond(c, ingress.CORSRequest{Origin: origin}) != "0 Vary=Origin"
}

func TestCORSOrigins(t *testing.T) {
	for _, tt := range []struct{ allow, yes, no string }{
		{"https://a.example", "https://a.example HTTPS://A.example", "http://a.example https://a.example:8443 https://a.example.org xhttps://a.example httpſ://a.example null"},
		{"https://a.example:443", "https://a.example", "https://a.example:80"},
		{"https://*.a.example", "https://b.a.example https://c.b.a.example", "https://a.example https://.a.example https://ba.example https://x/.a.example https://x@b.a.example"},
		{"http://*:81", "http://a:81", "http://a http://a:181"},
		{"https://*", "https://a.example", "https://a.example:8443 https://"},
		{"http://[::1]:3000", "http://[::1]:3000", "http://[::1]"},
		{"null", "null", "https://null"},
		{"*", "null app://localhost", "* https://a,https://b https://a\x00 https://" + strings.Repeat("a", 600)},
	} {
		c := responder(t, &ingress.CORS{AllowOrigins: []string{tt.allow}, Reflect: true})
		for origin := range strings.FieldsSeq(tt.yes) {
			assert.True(t, allowsOrigin(c, origin), "%s: %s", tt.allow, origin)
		}
		for origin := range strings.FieldsSeq(tt.no) {
			assert.False(t, allowsOrigin(c, origin), "%s: %s", tt.allow, origin)
		}
	}
}

// FuzzCORSOrigin compares the matching of wildcards with a regular expression.
func FuzzCORSOrigin(f *testing.F) {
	for _, origin := range []string{"https://b.a.example:8443", "https://c.b.a.example:8443", "https://.a.example:8443", ""} {
		f.Add(origin)
	}
	c := responder(f, &ingress.CORS{AllowOrigins: []string{"https://*.a.example:8443"}, SingleLabel: true})
	ascii, reference := regexp.MustCompile(`^[ -~]{0,512}$`), regexp.MustCompile(`(?i)^https://[\w-]+\.a\.example:8443$`)
	f.Add("https://b.a.example:8443:443")
	f.Fuzz(func(t *testing.T, origin string) {
		assert.Equal(t, ascii.MatchString(origin) && reference.MatchString(origin), allowsOrigin(c, origin))
	})
}

func TestCORSRespond(t *testing.T) {
	type request = ingress.CORSRequest
	const a, granted = "https://a", " Origin=https://a Vary=Origin"
	one, all := []string{a}, []string{"*"}
	get, preflight := request{Method: "GET", Origin: a}, request{Method: "OPTIONS", Origin: a, RequestMethod: "PUT", RequestHeaders: "x,y"}
	for name, tt := range map[string]struct {
		policy  *ingress.CORS
		request request
		want    string
	}{
		"no policy":      {nil, preflight, "0"},
		"simple request": {&ingress.CORS{AllowOrigins: one, AllowMethods: "PUT", ExposeHeaders: "X", MaxAge: 5}, get, "0" + granted + " Headers=X"},
		"pattern":        {&ingress.CORS{AllowOriginPatterns: []string{"//a$"}}, get, "0" + granted},
		"preflight":      {&ingress.CORS{AllowOrigins: one, MaxAge: -1, PreflightStatus: 200}, preflight, "200" + granted + " Age=0"},
		"forwarded":      {&ingress.CORS{AllowOrigins: one, AllowMethods: "PUT"}, preflight, "0" + granted + " Methods=PUT"},
		"denied":         {&ingress.CORS{AllowCredentials: true, PreflightStatus: 204}, preflight, "204 Vary=Origin"},
		"ForwardDenied":  {&ingress.CORS{PreflightStatus: 204, ForwardDenied: true}, preflight, "0 Vary=Origin"},
		"plain OPTIONS":  {&ingress.CORS{AllowOrigins: all, PreflightStatus: 204}, request{Method: "OPTIONS"}, "0 Origin=*"},
		"AnyOptions":     {&ingress.CORS{AllowOrigins: all, PreflightStatus: 204, AnyOptions: true}, request{Method: "OPTIONS"}, "204 Origin=*"},
		"literal stars":  {&ingress.CORS{AllowOrigins: all, AllowMethods: "*", AllowCredentials: true}, preflight, "0 Origin=* Credentials=true Methods=*"},
		"Reflect":        {&ingress.CORS{AllowOrigins: all, AllowMethods: "*", AllowHeaders: "*", Reflect: true}, preflight, "0" + granted + " Methods=PUT Headers=x,y"},
		"bad request":    {&ingress.CORS{AllowOrigins: all, AllowMethods: "*", Reflect: true}, request{Method: "OPTIONS", Origin: a, RequestMethod: "A\r\nB"}, "0" + granted},
	} {
		assert.Equal(t, tt.want, respond(responder(t, tt.policy), tt.request), name)
	}
}

func TestCORSReplacesFallback(t *testing.T) {
	policy := &ingress.CORS{AllowOrigins: []string{"https://a"}}
	headers := slices.Concat([]ingress.HeaderOp{{Name: "A", Value: "1"}}, policy.Fallback(), []ingress.HeaderOp{{Name: "B", Value: "2"}})
	c := responder(t, policy, headers...)
	policy.AllowOrigins[0], headers[0].Value = "https://b", "changed after Build"
	assert.Equal(t, "0 A=1 Origin=https://a Vary=Origin B=2", respond(c, ingress.CORSRequest{Origin: "https://a"}))
	assert.Equal(t, "0 A=1 Vary=Origin B=2", respond(c, ingress.CORSRequest{Origin: "https://b"}))
}

func answerPreflight(t testing.TB) func() {
	c := responder(t, &ingress.CORS{AllowOrigins: []string{"https://a.example", "https://*.b.example"}, AllowHeaders: "*", Reflect: true, MaxAge: 600})
	room := make([]ingress.HeaderOp, 0, 8)
	return func() {
		c.Respond(room, ingress.CORSRequest{Method: "OPTIONS", Origin: "https://x.b.example", RequestMethod: "PUT", RequestHeaders: "content-type"})
	}
}

func TestCORSDoesNotAllocate(t *testing.T) {
	assert.Zero(t, testing.AllocsPerRun(100, answerPreflight(t)))
}

func BenchmarkCORS(b *testing.B) {
	answer := answerPreflight(b)
	for b.Loop() {
		answer()
	}
}
