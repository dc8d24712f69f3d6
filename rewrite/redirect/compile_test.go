package redirect_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

func TestCompileReportsEveryFault(t *testing.T) {
	to := func(text string) redirect.Rule {
		return redirect.Rule{Host: "{lang}.old.example", Path: `^/(.*)`, To: text}
	}
	cases := []struct {
		rule   redirect.Rule
		param  string
		offset int
		want   string
	}{
		{redirect.Rule{Scheme: "HTTPS"}, "scheme", -1, "lower case"},
		{redirect.Rule{Host: "*.old.example", To: "https://${sub}.new.example/"}, "host", 0, "write {name} for one label"},
		{redirect.Rule{Host: "a.example:80"}, "host", 9, "matches every port"},
		{redirect.Rule{Host: "https://a.example"}, "host", 6, "the host alone"},
		{redirect.Rule{Host: "{a}.{a}.example"}, "host", 4, "a different name"},
		{redirect.Rule{Path: `^/a/(?!b)(.*)`, To: "/$1"}, "path", 4, "in Unless"},
		{redirect.Rule{Path: `^/a++`}, "path", 3, "possessive"},
		{redirect.Rule{Path: strings.Repeat("a", 4097)}, "path", -1, "raise Options.Regexp.PatternBytes"},
		{redirect.Rule{Path: `(abc){1000}`}, "path", -1, "raise Options.Regexp.Instructions"},
		{redirect.Rule{Unless: []string{"a", "b["}}, "unless[1]", 1, "missing closing ]"},
		{redirect.Rule{Unless: []string{""}}, "unless[0]", -1, "remove it"},
		{redirect.Rule{Status: 302}, "status", -1, "write To"},
		{redirect.Rule{Status: 42}, "status", -1, "such as 404"},
		{redirect.Rule{To: "/a", Status: 200}, "status", -1, "use package rewrite"},
		{redirect.Rule{Host: "{a}.example", Path: "(?P<a>.)", To: "/$a"}, "to", 1, "both Host and Path"},
		{redirect.Rule{Host: "{sub...}.old.example"}, "host", 0, "{name...} last"},
		{redirect.Rule{Host: "{host...}:80"}, "host", 9, "matches every port"},
		{redirect.Rule{Host: "www{host...}"}, "host", 3, "as the whole label"},
		{redirect.Rule{Host: "{...}"}, "host", 0, "the parameter name"},
		{redirect.Rule{Host: "a...}"}, "host", 1, "as the whole label"},
		{redirect.Rule{Host: "{host...}", To: "https://${host}.cdn.example/"}, "to", 8, "write it last"},
		{redirect.Rule{Host: "{host...}", To: "https://www${host}/"}, "to", 8, "the whole label"},
		{redirect.Rule{Host: "{host...}", Path: "(.*)", To: "https://${host}.$1"}, "to", 16, "a capture of the path in its host"},
		{redirect.Rule{Host: "{host}", To: "https://${host}/"}, "to", 8, "end Host with {domain...}"},
		{redirect.Rule{Query: []string{"a", "b["}, To: "/$c"}, "query[1]", 1, "missing closing ]"},
		{redirect.Rule{Query: []string{""}}, "query[0]", -1, "write ^$"},
		{redirect.Rule{Query: []string{"^(?!a)"}}, "query[0]", 1, "an earlier rule"},
		{redirect.Rule{Query: []string{"p=(.*)"}, To: "/$1"}, "to", 1, "${name} for a group (?P<name>...) of Query"},
		{redirect.Rule{Query: []string{"(?P<a>.)", "(?P<a>.)"}, To: "/$a"}, "to", 1, "several groups of Query"},
		{redirect.Rule{Query: []string{"(?P<a>.)"}, Path: "(?P<a>.)", To: "/$a"}, "to", 1, "both Path and Query"},
		{redirect.Rule{Query: []string{"(?P<a>.)"}, Host: "{a...}", To: "/$a"}, "to", 1, "both Host and Query"},
		{redirect.Rule{Query: []string{"(?P<a>.)"}, To: "https://${a}.new.example/"}, "to", 8, "a capture of the query in its host"},
		{redirect.Rule{Headers: map[string]string{"Accept:": "a"}}, "headers", -1, "not the name of a header"},
		{redirect.Rule{Headers: map[string]string{"accept": ""}}, "headers[accept]", -1, `write "." for any value`},
		{redirect.Rule{Headers: map[string]string{"Accept": "^(?!a)"}}, "headers[Accept]", 1, "in UnlessHeaders"},
		{redirect.Rule{UnlessHeaders: map[string]string{"Accept": "*/json"}}, "unlessHeaders[Accept]", 0, "missing argument"},
		{redirect.Rule{Headers: map[string]string{"Accept": "(?P<a>.)"}, To: "/$a"}, "to", 1, "headers capture nothing"},
		{redirect.Rule{Host: "*"}, "host", 0, "write {host...} for every host"},
		{redirect.Rule{Host: "{h...}", To: "https://${h...}/"}, "to", 8, "write ${h} without the dots"},
		{to("/%1a/%1?"), "to", 5, "Apache's capture %1"},
		{to("https://new.example%{REQUEST_URI}"), "to", 19, "write $0 with the Path ^/(.*).*"},
		{to("https://%{HTTP_HOST}/"), "to", 8, "write the rule's own Host"},
		{to("https://$host/"), "to", 8, "write the rule's own Host"},
		{to("/a?%{QUERY_STRING}"), "to", 3, "the query is kept"},
		{to("/a/$scheme"), "to", 3, "a rule for each Scheme"},
		{to("/a/%{REMOTE_ADDR}"), "to", 3, "write fixed text"},
		{to("/a/$arg_id"), "to", 3, "of Query"},
		{to("www.new.example/$1"), "to", 0, "https:// before a host"},
		{to("//new.example/"), "to", 0, "https: before it"},
		{to("#top"), "to", 0, "no path"},
		{to("$1://new.example/"), "to", 0, "write http or https"},
		{to("https:///a"), "to", 8, "no host"},
		{to("https://me@new.example/"), "to", 10, "invalid host: byte 10"},
		{to("https://$1.new.example/"), "to", 8, "a capture of the path in its host"},
		{to("https://www.$1/"), "to", 12, "a capture of the path in its host"},
		{to("https://www.shop$1.example/"), "to", 16, "a capture of the path in its host"},
		{to("https://docs$1.example"), "to", 12, "a capture of the path in its host"},
		{to("https://new.example:$1/"), "to", 20, "a capture of the path in its host"},
		{to("https://new.example:${lang}/"), "to", 12, "the whole label"},
		{to("https://new.example${lang}/"), "to", 12, "the whole label"},
		{to("https://{lang}.new.example/"), "to", 8, "${name}"},
		{to("https://new.example.${lang}/"), "to", 20, "a fixed domain after it"},
		{to("https://${lang}.com.$1"), "to", 20, "a capture of the path in its host"},
		{to("https://${lang}.com./"), "to", 8, "a fixed domain after it"},
		{to("https://new.example$request_uri"), "to", 19, "no variables of nginx"},
		{to("/a#$2"), "to", 3, "the number of a group"},
		{to("/a?b=100%"), "to", 8, "%25"},
		{to("/a\r\nSet-Cookie: a"), "to", 2, "a control byte"},
		{to("https://new.example/a/../b"), "to", 22, "the resolved path"},
		{to("/\xff"), "to", -1, "UTF-8"},
		{to(strings.Repeat("/a", 40_000)), "to", -1, "at most 65536"},
	}
	var list rules
	for _, c := range cases {
		list = append(list, c.rule)
	}
	compiled, err := redirect.Compile(list, nil)
	assert.Nil(t, compiled)
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	require.Len(t, faults, len(cases), "%v", err)
	for i, c := range cases {
		assert.Equal(t, rewrite.RuleError{Index: i, Param: c.param, Offset: c.offset, Err: faults[i].Err}, *faults[i], faults[i].Error())
		assert.ErrorContains(t, faults[i], c.want)
	}
}

func TestLimitsOfAList(t *testing.T) {
	_, err := redirect.Compile(nil, &rewrite.Options{AllowedHosts: []string{"a b"}})
	assert.ErrorContains(t, err, "options: AllowedHosts[0]")

	large := redirect.Rule{Path: `(a{1000})`}
	_, err = redirect.Compile(slices.Repeat(rules{large}, 100_000), &rewrite.Options{Regexp: rewrite.RegexpLimits{Instructions: 2000}})
	assert.ErrorContains(t, err, "divide it")

	var list rules
	for positions := 1; positions <= 65; positions++ {
		labels := slices.Repeat([]string{"a"}, 7)
		for i := range labels {
			if positions>>i&1 == 1 {
				labels[i] = fmt.Sprint("{p", i, "}")
			}
		}
		list = append(list, redirect.Rule{Host: strings.Join(labels, ".")})
	}
	_, err = redirect.Compile(list, nil)
	assert.ErrorContains(t, err, "rule 64: host")

	for i := range list {
		list[i].Host = strings.Repeat("a.", i+1) + "{rest...}"
	}
	_, err = redirect.Compile(list, nil)
	assert.ErrorContains(t, err, "rule 64: host")

	_, err = redirect.Compile(rules{{Query: slices.Repeat([]string{"a"}, 250_000)}}, nil)
	assert.ErrorContains(t, err, "divide it")
}

func TestCompileDoesNotRetainItsRules(t *testing.T) {
	rule := redirect.Rule{Query: []string{"a"}, Headers: map[string]string{"Accept": "a"}, Status: 410}
	list := compile(t, rules{rule}, nil)
	rule.Query[0], rule.Headers["Accept"] = "[", "["
	got, err := list.FindRequest(request(t, "/?a"), headers{"Accept": "a"})
	require.NoError(t, err)
	assert.Equal(t, 410, got.Status)
	assert.Empty(t, list.Lint())
}

func TestRulesInJSONAndYAML(t *testing.T) {
	const text = `{"scheme":"http","host":"a.example","path":"1.10","unless":["b"],"to":"/c#d","status":302,"dropQuery":true,` +
		`"query":["010"],"headers":{"X-Version":"1.10"},"unlessHeaders":{"Dnt":"true"}}`
	want := redirect.Rule{
		Scheme: "http", Host: "a.example", Path: "1.10", Unless: []string{"b"}, To: "/c#d", Status: 302, DropQuery: true,
		Query: []string{"010"}, Headers: map[string]string{"X-Version": "1.10"}, UnlessHeaders: map[string]string{"Dnt": "true"},
	}
	asJSON, err := json.Marshal(want)
	require.NoError(t, err)
	assert.Equal(t, text, string(asJSON))
	assert.ErrorContains(t, json.Unmarshal([]byte(`[null]`), new(rules)), "rule null")
	asYAML, err := yaml.Marshal(want)
	require.NoError(t, err)

	for data, unmarshal := range map[string]func([]byte, any) error{text: json.Unmarshal, string(asYAML): yaml.Unmarshal} {
		var got redirect.Rule
		require.NoError(t, unmarshal([]byte(data), &got))
		assert.Equal(t, want, got)
		assert.ErrorContains(t, unmarshal([]byte(`{"to": "/x", "from": "^/a$"}`), &got), "from")
		assert.Equal(t, want, got)
	}
}

func TestHeavyTheLimitOfFixedAddressesIsAsStated(t *testing.T) {
	optin.Heavy.Require(t)
	list := make([]redirect.Rule, 120_000)
	for i := range list {
		list[i] = redirect.Rule{Path: fmt.Sprintf("^/old/red-blue-shoe-%d$", i), To: fmt.Sprint("/new/red-blue-shoe-", i)}
	}
	_, err := redirect.Compile(list, nil)
	faults, ok := errors.AsType[rewrite.RuleErrors](err)
	require.True(t, ok, err)
	assert.InEpsilon(t, 110_000, faults[0].Index, 0.03)
}
