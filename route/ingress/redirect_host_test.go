package ingress_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

func TestThePathDoesNotChooseTheDomainOfARedirect(t *testing.T) {
	const origin, refused = `^https?://[^/]+`, ""
	for _, c := range []struct{ pattern, template, target, want string }{
		{origin + `/wiki(.*)`, "https://wiki.example$1", "/wiki.other.invalid/a", "https://wiki.example/.other.invalid/a"},
		{origin + `/wiki(.*)`, "https://wiki.example$1", "/wiki:81", "https://wiki.example/:81"},
		{origin + `/wiki(.*)`, "https://wiki.example$1", "/wiki/a?b", "https://wiki.example/a?b"},
		{origin + `/wiki(.*)`, "https://wiki.example$1", "/wiki?b", "https://wiki.example?b"},
		{origin + `/wiki(.*)`, "https://wiki.example$1", "/wiki", "https://wiki.example"},
		{origin + `/wiki(.*)`, "https://wiki.example$1/", "/wikis", "https://wiki.example/s/"},
		{origin + `/wiki(.*)`, "https://wiki.example$1.html", "/wiki/a", "https://wiki.example/a.html"},
		{origin + `/wiki(.*)`, "https://wiki.example$1.html", "/wiki.other.invalid/", refused},
		{origin + `/wiki(.*)`, "http://wiki$1", "/wiki.other.invalid", "http://wiki/.other.invalid"},
		{origin + `/wiki`, "https://wiki.example", "/wiki.other.invalid", "https://wiki.example/.other.invalid"},
		{origin + `/.*to=(.*)`, "https://wiki.example$1", "/?to=.other.invalid", "https://wiki.example/.other.invalid"},
		{`^http://([^/]+)/wiki(.*)`, "https://$1$2", "/wiki.other.invalid", "https://h.example.:81/.other.invalid"},
		{`^http://([^:]+):81/wiki(.*)`, "https://$1$2", "/wikiother.invalid", "https://h.example./other.invalid"},
		{`^http://[^:]+(.*)`, "https://new.example$1", "/a", "https://new.example:81/a"},
		{origin + `/(.*)`, "https://$1.wiki.example/", "/de", "https://de.wiki.example/"},
		{origin + `/(.*)`, "https://$1.wiki.example/", "/other.invalid/", refused},
		{origin + `/(.*)`, "https://$1.wiki.example/", "/other.invalid?", refused},
		{origin + `/(\w+)(.*)`, "https://$1.wiki.example$2", "/de.other.invalid", "https://de.wiki.example/.other.invalid"},
		{origin + `/(de|fr)$`, "https://shop.$1/", "/de", "https://shop.de/"},
		{origin + `/wiki`, "https://wiki.example:443", "/wiki2", "https://wiki.example:443/2"},
		{origin + `/(.*)`, "https://new.example:8443$1", "/2024/post", "https://new.example:8443/2024/post"},
		{origin + `/wiki`, "https://[2001:db8::1]:443", "/wiki2", "https://[2001:db8::1]:443/2"},
		{origin + `/(.*)`, "http://localhost:8080$1", "/2024/post", "http://localhost:8080/2024/post"},
		{origin + `/wiki(.*)`, "http://wiki$1", "/wiki:81", "http://wiki/:81"},
		{origin + `/(\d+)$`, "http://node$1/", "/7", "http://node7/"},
		{origin + `/(.*)`, "/web/https://a.example$1", "/b", "/web/https://a.exampleb"},
	} {
		r, err := ingress.CompileRedirect(&ingress.Redirect{Pattern: c.pattern, Template: c.template}, nil)
		require.NoError(t, err)
		u, err := rewrite.Parse("http://h.example.:81" + c.target)
		require.NoError(t, err)
		_, location, err := r.Answer(ingress.RedirectRequest{URL: u})
		assert.Equal(t, c.want, location, c)
		if c.want == refused {
			assert.ErrorIs(t, err, ingress.ErrLocation, c)
		}
	}
}
