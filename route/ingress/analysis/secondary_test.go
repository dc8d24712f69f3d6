package analysis_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
)

func TestHeaderOperationMovesToTheBackend(t *testing.T) {
	other, removal := backend("other", 1), []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Authorization"}}
	for _, c := range []struct {
		route             entry
		fallback          *ingress.Backend
		request, response string
	}{
		{request: "proved", response: "proved"},
		{route: entry{Mirrors: []ingress.Mirror{{Backend: other, Percent: 100}}}, request: "mirrors", response: "proved"},
		{route: entry{ErrorPages: []ingress.ErrorPage{{Backend: other, Status: []int{502}}}}, request: "error pages", response: "error pages"},
		{fallback: &other, request: "fallback", response: "fallback"},
	} {
		compare := func(request, response []ingress.HeaderOp) string {
			b := backend("s", 1)
			b.Fallback = c.fallback
			before, after := c.route, c.route
			before.Backends, before.RequestHeaders, before.ResponseHeaders = []ingress.Backend{b}, request, response
			b.RequestHeaders, b.ResponseHeaders = request, response
			after.Backends = []ingress.Backend{b}
			return summary(analysis.Compare(siteOf(t, before), siteOf(t, after), nil))
		}
		assert.Equal(t, c.request, compare(removal, nil))
		assert.Equal(t, c.response, compare(nil, removal))
	}
}

func TestErrorPageOfAFixedResponse(t *testing.T) {
	const (
		empty, worded = `"response": {"status": 503}`, `"response": {"status": 503, "text": "later"}`
		page          = `{"status": [503], "backend": {"upstream": "pages:80"}}`
		otherBackend  = `{"status": [503], "backend": {"upstream": "other:80"}}`
	)
	answering := func(fields, pages string) (e entry) {
		require.NoError(t, json.Unmarshal([]byte("{"+fields+`, "error_pages": [`+pages+"]}"), &e))
		e.Backends = []ingress.Backend{}
		return e
	}
	withHeader := answering(empty, page)
	withHeader.RequestHeaders = []ingress.HeaderOp{{Name: "X-Theme", Value: "dark"}}
	for name, c := range map[string]struct {
		after entry
		want  string
	}{
		"the page goes":                 {answering(empty, ""), "error pages"},
		"it has another backend":        {answering(empty, otherBackend), "error pages"},
		"it keeps the status":           {answering(empty, `{"status": [503], "keep_status": true, "backend": {"upstream": "pages:80"}}`), "error pages"},
		"it is for another status":      {answering(empty, `{"status": [502], "backend": {"upstream": "pages:80"}}`), "error pages"},
		"another page comes before it":  {answering(empty, otherBackend+","+page), "error pages"},
		"its backend gets a header":     {withHeader, "error pages"},
		"another page comes after it":   {answering(empty, page+","+otherBackend), "proved"},
		"it is for further answers too": {answering(empty, `{"status": [502, 503], "intercept": true, "backend": {"upstream": "pages:80"}}`), "proved"},
	} {
		assert.Equal(t, c.want, summary(analysis.Compare(siteOf(t, answering(empty, page)), siteOf(t, c.after), nil)), name)
	}
	got := summary(analysis.Compare(siteOf(t, answering(worded, page)), siteOf(t, answering(worded, "")), nil))
	assert.Equal(t, "proved", got, "no page replaces a response with a text")
}

func TestDestinationOfASecondaryBackend(t *testing.T) {
	service := ingress.Service{Name: "m", Port: 80}
	before := ingress.Backend{Service: service, Upstream: "m:80"}
	for _, c := range []struct {
		want string
		with func(ingress.Backend) entry
	}{
		{"mirrors", func(b ingress.Backend) entry {
			return entry{Mirrors: []ingress.Mirror{{Backend: b, Percent: 100}}}
		}},
		{"error pages", func(b ingress.Backend) entry {
			return entry{ErrorPages: []ingress.ErrorPage{{Backend: b, Status: []int{503}}}}
		}},
		{"error pages", func(b ingress.Backend) entry {
			pages := []ingress.ErrorPage{{Backend: b, Status: []int{503}}}
			return entry{Response: &ingress.Response{Status: 503}, ErrorPages: pages, Backends: []ingress.Backend{}}
		}},
		{"fallback", func(b ingress.Backend) entry {
			first := backend("s", 1)
			first.Fallback = &b
			return entry{Backends: []ingress.Backend{first}}
		}},
	} {
		compare := func(after ingress.Backend) string {
			return summary(analysis.Compare(siteOf(t, c.with(before)), siteOf(t, c.with(after)), nil))
		}
		assert.Equal(t, "proved", compare(before))
		assert.Equal(t, c.want, compare(ingress.Backend{Service: service, Upstream: "n:80"}))
		assert.Equal(t, c.want, compare(ingress.Backend{Service: service, Upstream: "m:80", Protocol: ingress.HTTP1}))
	}
}
