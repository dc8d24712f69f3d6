package guard_test

// This file tests guards on and beside templates in which text and parameters share a segment.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func templateEntry(path, policies string) string {
	return fmt.Sprintf("- {path: '%s', path_type: Template, upstream: 'x:1', policies: [%s]}\n", path, policies)
}

func TestAGuardOnAMixedSegmentHoldsInEverySpelling(t *testing.T) {
	r := serveFile(t, templateEntry("/jobs/{name}", "")+templateEntry("/jobs/{name}:view", "")+templateEntry("/jobs/v{n}", "")+
		templateEntry("/jobs/{name}:cancel", onlyOffice))
	assert.Empty(t, r.Problems)
	for target, want := range map[string]int{
		"/jobs/7": 200, "/jobs/7:view": 200, "/jobs/v7": 200, "/jobs/a%3Ab": 200, "/jobs/a%2Fb%3Aview": 200,
		"/jobs/7:cancel": 403, "/jobs/7:c%61ncel": 403, "/jobs/v7:cancel": 403, "/jobs/7:view:cancel": 403, "/jobs/a%2Fb:cancel": 403,
		"/jobs/7%3Acancel": 400, "/jobs/7%3acancel": 400, "/jobs/7:cancel;x": 400, "/jobs/a%2Fb%3Acancel": 400, "/jobs/v7%3Acancel": 400,
		"/jobs/a%5Cb:cancel;x": 400, "/jobs/a%2Fb:cancel%0A": 400, "/jobs/..:cancel": 400, "/jobs/%2e%3Acancel": 400, "/jobs/..:view": 200, "/jobs/a.b": 200,
	} {
		assert.Equal(t, want, r.get(outsider, target).Code, target)
	}
	assert.Equal(t, 200, r.get(insider, "/jobs/7:cancel").Code)
}

func TestAGuardHoldsIfOneSegmentHasAnEscapedSlashAndAnotherAnEscapedColon(t *testing.T) {
	r := serveFile(t, templateEntry("/jobs/{name}/{action}", "")+templateEntry("/jobs/{name}/do:cancel", onlyOffice))
	assert.Equal(t, 400, r.get(outsider, "/jobs/a%2Fb/do%3Acancel").Code)
}

func TestAMixedSegmentIsAnExceptionOnlyIfItIsMoreSpecific(t *testing.T) {
	for _, c := range []struct {
		guarded, open, target string
		want                  int
	}{
		{"/f/{name}", "/f/{name}.png", "/f/a.png", 200},
		{"/f/{name}.{type}", "/f/{name}.png", "/f/a.png", 200},
		{"/f/{name}.key", "/f/{name}.{type}", "/f/a.key", 403},
		{"/f/{name}.key", "/f/pub{name}", "/f/public.key", 403},
		{"/f/{a}.{b}", "/f/{a}-{b}", "/f/1.2-3", 403},
		{"/f/{id}/keys", "/f/{id}.json/{more}", "/f/a.json/keys", 403},
		{"/admin/", "/{a}min/health", "/admin/health", 403},
		{"/admin/", "/a{b}/health", "/admin/health", 403},
	} {
		file := templateEntry(c.open, "") + templateEntry(c.guarded, onlyOffice)
		assert.Equal(t, c.want, serveFile(t, file).get(outsider, c.target).Code, file)
	}
}

func TestAGuardedTemplateInTheSyntaxOfAnotherRouterIsRefused(t *testing.T) {
	for _, guarded := range []string{"/admin/{rest}*", "/admin/${page}", "/admin/{page}+", "/admin/{rest}...", "/admin/{id}(.:format)", "/admin/{id} "} {
		file := "- {upstream: 'x:1'}\n" + templateEntry(guarded, onlyOffice)
		assert.Equal(t, []int{500, 500}, serveFile(t, file).statuses("/admin/keys", "/shop"), file)
	}
}

func TestAGuardedTemplateBeyondTheLimitOnSiblingsStaysClosed(t *testing.T) {
	var file strings.Builder
	file.WriteString("- {upstream: 'x:1'}\n" + templateEntry("/f/{name}", ""))
	for i := range 64 {
		file.WriteString(templateEntry(fmt.Sprintf("/f/{a}-%02d-{b}", i), ""))
	}
	r := serveFile(t, file.String()+templateEntry("/f/{a}-64-{b}", onlyOffice))
	assert.Equal(t, []int{500, 200}, r.statuses("/f/a-64-b", "/shop"))
	assert.Contains(t, fmt.Sprint(r.Problems), `the paths that begin with "/f/" answer 500`)
}
