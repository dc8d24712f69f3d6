package redirect_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite/redirect"
)

func TestLint(t *testing.T) {
	const site, labelled = "old.example", "{x}.example"
	for name, c := range map[string]struct {
		rules rules
		want  string // an expression for all findings, or empty for none
	}{
		"escapes":        {rules{{Unless: []string{"^/café"}}}, `rule 0: unless\[0\]: .*write %C3%A9.*`},
		"query":          {rules{{Path: `^/a\?b`}}, `rule 0: path: .*without the query.*`},
		"splat":          {rules{{Path: `^/a/(.*)`, To: "https://new.example/:splat#b"}}, `rule 0: to: .*:splat as literal text.*`},
		"in a fragment":  {rules{{Path: `^/a/(.*)`, To: "/b#:splat"}}, `rule 0: to: .*:splat as literal text.*`},
		"empty match":    {rules{{Host: site, To: "https://new.example$0"}}, `rule 0: to: .*there is no Path.*`},
		"missing dollar": {rules{{Host: labelled, To: "https://new.test/{x}"}}, `rule 0: to: .*write \$\{x\}.*`},

		"no condition":           {rules{{Path: `^/a$`, To: "/b"}, {To: "/sale"}}, `rule 1: path: .*no condition.*path: '\^/'.*`},
		"no condition, with $0":  {rules{{To: "https://new.example$0"}}, `rule 0: to: [^\n]*there is no Path[^\n]*`},
		"every path on purpose":  {rules{{Path: `^/`, To: "https://new.example/"}}, ""},
		"any one condition":      {rules{{Scheme: "http", To: "https://a.test/"}, {Host: site, To: "https://a.test/"}, {Unless: []string{"^/a"}, To: "/a"}}, ""},
		"no condition and no To": {rules{{Status: 410}}, ""},

		"Unless equals Path":     {rules{{Path: `^/a/[0-9]+`, Unless: []string{`^/b`, `^/a/[0-9]+`}}}, `rule 0: unless\[1\]: .*never applies.*`},
		"Unless is a prefix":     {rules{{Path: `^/docs/v1/(.*)`, Unless: []string{`^/docs/`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"Unless has the address": {rules{{Path: `^/a\.html$`, Unless: []string{`\.html$`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"Unless has every path":  {rules{{Host: site, Unless: []string{`.*`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"Unless is not anchored": {rules{{Path: `^/docs/x`, Unless: []string{`docs`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"both are not anchored":  {rules{{Path: `\.php$`, Unless: []string{`\.php$`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"Unless needs more text": {rules{{Path: `^/docs/`, Unless: []string{`docs/.`, `s/[^/]`}}}, ""},
		"Unless is narrower":     {rules{{Path: `^/docs/`, Unless: []string{`^/docs/en/`, `^/docs/$`, `\.png$`}}}, ""},
		"Unless heeds case":      {rules{{Path: `(?i)^/docs/`, Unless: []string{`^/docs/`}}}, ""},
		"Unless of another rule": {rules{{Path: `^/a/`}, {Path: `^/b/`, Unless: []string{`^/a/`}}}, ""},

		"behind any host":     {rules{{Path: `^/b$`}, {Path: `^/a/`}, {Host: site, Path: `^/a/b$`}}, `rule 2: path: .* of rule 1 matches first.*`},
		"behind a parameter":  {rules{{Host: labelled, To: "https://$x.new.test/"}, {Scheme: "http", Host: site}}, `rule 1: .* of rule 0 .*`},
		"hidden with Unless":  {rules{{Path: `^/a`}, {Path: `^/a/(.*)`, Unless: []string{"b"}}}, `rule 1: .* of rule 0 .*`},
		"behind another host": {rules{{Host: site}, {Host: "b.example"}, {Host: labelled}, {}}, ""},
		"behind a scheme":     {rules{{Scheme: "http"}, {}}, ""},
		"behind Unless":       {rules{{Unless: []string{"a"}}, {}}, ""},
		"for declined labels": {rules{{Host: labelled, To: "https://$x.new.test/"}, {Host: "a_b.example"}, {Host: labelled}}, ""},

		"loop": {
			rules{{Path: `^/in$`, To: "/b"}, {Path: `^/a/?$`, To: "/b?c#d"}, {Path: `(?i)^/b$`, To: "/a"}},
			`rule 1: to: the redirects never end.* "/a" \(rule 1\), "/b" \(rule 2\): .*`,
		},
		"loop between hosts": {
			rules{{Host: site, To: "https://b.example/"}, {Host: "b.example", To: "http://old.example:80/"}},
			`rule 0: .*"https://b.example/" \(rule 1\).*`,
		},
		"loop on one host":  {rules{{Path: `^/a$`, To: "/b"}, {Host: site, Path: `^/b$`, To: "/a"}}, `rule 0: .*old.example/a.*`},
		"growing query":     {rules{{Path: `^/a$`, To: "/a?b=1"}}, `rule 0: .*set DropQuery.*`},
		"growing path":      {rules{{Path: `^/docs/(.*)`, To: "/docs/en/$1"}}, `rule 0: .*"/docs/" .*with Unless`},
		"long loop":         {ring(100), `rule 0: .*96 more.*`},
		"replaced query":    {rules{{Path: `^/a$`, To: "/a?b=1", DropQuery: true}}, ""},
		"final slash":       {rules{{Path: `^/a/?$`, To: "/a/"}}, ""},
		"upgrade":           {rules{{Host: site, Path: `.*`, To: "https://old.example$0"}}, ""},
		"to a foreign host": {rules{{Path: `^/a$`, To: "https://new.example/b"}, {Path: `^/b$`, To: "/a"}}, ""},
	} {
		findings := compile(t, c.rules, nil).Lint()
		if c.want == "" {
			assert.Empty(t, findings, name)
		} else {
			assert.Regexp(t, "^rewrite: "+c.want+"$", findings.Error(), name)
		}
	}
}

// ring returns n rules, each of which leads to the next, and the last to the first.
func ring(n int) (list rules) {
	for i := range n {
		list = append(list, redirect.Rule{Path: fmt.Sprintf("^/%d$", i), To: fmt.Sprint("/", (i+1)%n)})
	}
	return list
}
