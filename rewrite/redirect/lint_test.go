package redirect_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

func TestLint(t *testing.T) {
	const site, labelled = "old.example", "{x}.example"
	var (
		toHTTPS   = redirect.Rule{Scheme: "http", Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"}
		addWWW    = redirect.Rule{Host: "{host...}", Path: `^/.*`, To: "https://www.${host}$0"}
		removeWWW = redirect.Rule{Host: "www.{domain...}", Path: `^/.*`, To: "https://${domain}$0"}
		keepWWW   = redirect.Rule{Host: "www.{domain...}"}
		html      = map[string]string{"Accept": "html"}
		mobile    = map[string]string{"User-Agent": "Mobile"}
		login     = map[string]string{"Cookie": "sid="}
		p1, p2    = []string{`^p=1$`}, []string{`^p=2$`}
	)
	for name, c := range map[string]struct {
		rules rules
		want  string // an expression for all findings, or empty for none
	}{
		"escapes":        {rules{{Unless: []string{`^/\pL+$`}}}, `rule 0: unless\[0\]: .*over 128.*`},
		"query":          {rules{{Path: `^/a\?b`}}, `rule 0: path: .*without the query: .* in Query, .*`},
		"splat":          {rules{{Path: `^/a/(.*)`, To: "https://new.example/:splat#b"}}, `rule 0: to: .*:splat as literal text.*`},
		"in a fragment":  {rules{{Path: `^/a/(.*)`, To: "/b#:splat"}}, `rule 0: to: .*:splat as literal text.*`},
		"empty match":    {rules{{Host: site, To: "https://new.example$0"}}, `rule 0: to: .*there is no Path.*`},
		"missing dollar": {rules{{Host: labelled, To: "https://new.test/{x}"}}, `rule 0: to: .*write \$\{x\}.*`},

		"a note":                   {rules{{Path: `^/a/(.*)`, To: "/b/$1 302"}}, `rule 0: to: .*status.*`},
		"no note beside a finding": {rules{{Path: `^/a/(.*)`, To: "/b/:splat/c 302"}}, `rule 0: to: .*:splat as literal text.*`},
		"a note for another field": {rules{{Path: `^cafe/(.*)`, To: "/b/$1 302"}}, `rule 0: path: .*a slash.*\n.*rule 0: to: .*status.*`},

		"numbered colon":         {rules{{Path: `^/(a(/.*)?)`, To: "https://new.example/:1"}}, `rule 0: to: .*:1 as literal text: write \$\{1\}.*`},
		"before an extension":    {rules{{Path: `^/(a)/(.*)`, To: "/:9/$1/:2.html"}}, `rule 0: to: .*write \$\{2\}.*`},
		"in a query or fragment": {rules{{Path: `^/a/(.*)`, To: "/c?q=:1"}, {Path: `^/b/(.*)`, To: "/c#:1"}}, `rule 0: .*:1 as.*\n.*rule 1: .*:1 as.*`},
		"colon without a group":  {rules{{Path: `^/a$`, To: "/c/:1"}, {Path: `^/b/(.*)`, To: "/c/:2/:0/:10/$1"}}, ""},
		"other colons":           {rules{{Path: `^/a/(.*)`, To: "http://[::1]:1/1:1/:1st/%3A1/$1?ip=::1&range=:1"}}, ""},

		"own URL":                 {rules{{Path: `^/$`, Query: p1, To: "/"}}, `rule 0: to: .*never redirects: set DropQuery.*`},
		"own URL by captures":     {rules{{Path: `^/(a|b)$`, Query: p1, To: "/$1"}, {Path: `^/c/?$`, Query: p1, To: "$0"}}, `rule 0: .*DropQuery.*\n.*rule 1: .*DropQuery.*`},
		"own URL and a fragment":  {rules{{Path: `^/caf%C3%A9$`, Query: []string{`p=(?P<p>\d)`}, Headers: html, To: "/café#$p"}}, `rule 0: .*never redirects.*`},
		"own absolute URL":        {rules{{Scheme: "https", Host: site, Path: `^/$`, Query: p1, To: "https://old.example"}}, `rule 0: .*never redirects.*`},
		"own URL on any host":     {rules{{Scheme: "https", Host: "{host...}", Path: `^/$`, Query: p1, To: "https://${host}/"}}, `rule 0: .*never redirects.*`},
		"query is dropped":        {rules{{Path: `^/$`, Query: p1, To: "/", DropQuery: true}, {Path: `^/$`, Query: p2, To: "/?"}}, ""},
		"query goes elsewhere":    {rules{{Path: `^/$`, Query: p1, To: "/a"}, {Path: `^/$`, Query: []string{`q=(?P<q>.*)`}, To: "/$q"}}, ""},
		"query on another origin": {rules{{Host: site, Path: `^/$`, Query: p1, To: "https://old.example/"}, {Path: `^/$`, Query: p2, To: "https://b.example/"}}, ""},
		"query on several paths":  {rules{{Path: `^/a/?$`, Query: p1, To: "/a/"}, {Path: `^/b`, Query: p1, To: "/b"}, {Query: p2, To: "/"}}, ""},
		"no query to drop":        {rules{{Path: `^/$`, Query: []string{`^$`}, To: "/"}}, ""},

		"wildcard":                 {rules{{Path: `/news/*`, To: "/blog/:splat"}}, `rule 0: path: .*write \(\.\*\) for any text.*\n.*to: .*:splat.*`},
		"wildcards further in":     {rules{{Path: `^/a/*/b$`, Unless: []string{`^\/a\/*\.png$`}}}, `rule 0: path: .*wildcard.*\n.*unless\[0\]: .*wildcard.*`},
		"repeated slashes":         {rules{{Path: `^/a/*$`}, {Path: `^/b//*`}, {Path: `^/c/*(.+)`}, {Path: `^/d[/*]`}, {Path: `^/e/\*`}, {Path: `^/*`}}, ""},
		"more repeated slashes":    {rules{{Path: `^/*\.git/`}, {Path: `^/a/*/$`}, {Path: `^(.*?[^/])/*/$`}}, ""},
		"negated Query":            {rules{{Query: []string{`!(^|&)lang=`}}}, `rule 0: query\[0\]: .*an earlier rule.*`},
		"negated header":           {rules{{Headers: map[string]string{"Accept": `!html`, "Dnt": `\!`}}}, `rule 0: headers\[Accept\]: .*to UnlessHeaders.*`},
		"variable of a header":     {rules{{Headers: map[string]string{"HTTP_USER_AGENT": "bot"}}}, `rule 0: headers\[HTTP_USER_AGENT\]: .*write User-Agent`},
		"any value or none":        {rules{{UnlessHeaders: map[string]string{"Accept": `^.*$`, "Referer": `(?i)/`, "Dnt": `.+`, "Cookie": `^$`}}}, `rule 0: unlessHeaders\[Accept\]: .*missing header.*`},
		"two loops of one rule":    {rules{{Host: site, Path: `^/c/(.*)`, To: "/b/$1"}, {Path: `^/(.*)`, To: "/c/$1"}}, `rule 0: .*\n.*rule 1: .*`},
		"Query with its ?":         {rules{{Query: []string{`a`, `^\?p=1`}}}, `rule 0: query\[1\]: .*without that.*`},
		"Query, offset as written": {rules{{Query: []string{`^\?q=é%2F`}}}, `rule 0: query\[0\]: .*q=é%2F" begins with.*`},
		"Query, separate accent":   {rules{{Query: []string{"q=caf\u00E9", "q=cafe\u0301"}}}, `rule 0: query\[1\]: .*apart from its letter.*%CC%81.*`},
		"name of Query, colon":     {rules{{Path: `^/a$`, Query: []string{`id=(?P<id>.+)`}, To: "/b/:id"}}, `rule 0: to: .*write \$\{id\}.*`},
		"name of Query, braces":    {rules{{Path: `^/a$`, Query: []string{`id=(?P<id>.+)`}, To: "/b/{id}"}}, `rule 0: to: .*write \$\{id\}.*`},

		"behind conditions":      {rules{{Query: p1}, {Headers: html}, {UnlessHeaders: html}, {Query: p2}, {}}, ""},
		"behind the same Query":  {rules{{Path: `^/$`, Query: p1}, {Path: `^/$`, Query: p2}, {Path: `^/$`, Query: p1}}, `rule 2: .* of rule 0 .*`},
		"hidden with conditions": {rules{{Path: `^/a`}, {Path: `^/a/b`, Query: p1, Headers: html}}, `rule 1: .* of rule 0 .*`},
		"for declined queries":   {rules{{Path: `^/$`, Query: []string{`(?P<q>.+)`}, To: "/a/$q"}, {Path: `^/$`, Query: []string{`(?P<q>.+)`}}}, ""},
		"behind every host":      {rules{{Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"}, {Path: `^/a$`}}, `rule 1: .* of rule 0 .*`},
		"behind www":             {rules{keepWWW, {Host: "www.a.b.example"}}, `rule 1: .* of rule 0 .*`},
		"behind fewer labels":    {rules{{Host: "www.{tld}"}, {Host: "{a}.{b}.{rest...}"}, keepWWW, {Host: "{host...}"}}, ""},
		"for IP addresses":       {rules{keepWWW, addWWW, {Host: "127.0.0.1"}, {Host: "[::1]"}, {Path: `^/a$`}}, ""},
		"behind added labels":    {rules{keepWWW, addWWW, {Host: site}}, `rule 2: .* of rule 1 .*`},

		"https and no www":         {rules{toHTTPS, removeWWW}, ""},
		"https and www":            {rules{toHTTPS, keepWWW, addWWW}, ""},
		"www for ever":             {rules{toHTTPS, addWWW}, `rule 1: to: .*the host grows.*`},
		"www back and forth":       {rules{removeWWW, addWWW}, `rule 0: to: the redirects never end.*"https://www.any.example/".*`},
		"www against a fixed host": {rules{{Host: site, To: "https://www.old.example/"}, removeWWW}, `rule 0: to: the redirects never end.*`},
		"to a foreign www":         {rules{toHTTPS, {Path: `^/a$`, To: "https://www.new.example/a"}, removeWWW}, ""},
		"https behind a balancer":  {rules{{Host: "{host...}", Path: `^/.*`, Headers: map[string]string{"X-Forwarded-Proto": "^http$"}, To: "https://${host}$0"}}, ""},

		"loop of queries":      {rules{{Query: p1, To: "/?p=2?"}, {Query: p2, To: "/?p=1?"}}, `rule 0: .*"/\?p=1" \(rule 0\), "/\?p=2" \(rule 1\).*`},
		"ended by a query":     {rules{{Path: `^/a$`, Query: []string{`^$`}, To: "/b"}, {Path: `^/b$`, To: "/a?done"}}, ""},
		"exempted by a query":  {rules{{Path: `^/a$`, Query: []string{`b=1`}}, {Path: `^/a$`, To: "/a?b=1"}}, ""},
		"query that is kept":   {rules{{Path: `^/$`, Query: []string{`p=1`}, To: "/?id=1"}}, ``},
		"growth by two rules":  {rules{{Path: `^/a$`, To: "/b?c"}, {Path: `^/b$`, To: "/a"}, {Query: p1}}, `rule 0: .*set DropQuery.*`},
		"loop for one client":  {rules{{Path: `^/(.*)`, Headers: mobile, To: "/m/$1"}}, `rule 0: .*for a client that sends "User-Agent: Mobile".*`},
		"host for one client":  {rules{{Host: "{host...}", Headers: mobile, To: "https://m.${host}/"}}, `rule 0: .*the host grows.*`},
		"clients part ways":    {rules{{Path: `^/a$`, Headers: html, To: "/b"}, {Path: `^/b$`, UnlessHeaders: html, To: "/a"}}, ""},
		"a cookie of one host": {rules{{Host: "{host...}", Headers: login, To: "https://app.${host}/"}}, ""},
		"cookies of two hosts": {rules{{Host: site, UnlessHeaders: login, To: "https://b.example/"}, {Host: "b.example", To: "https://old.example/"}}, ""},

		"no condition":           {rules{{Path: `^/a$`, To: "/b"}, {To: "/sale"}}, `rule 1: path: .*no condition.*path: '\^/'.*`},
		"cut on purpose":         {rules{{Path: `^/app/`, To: "$0"}}, ""},
		"no condition, with $0":  {rules{{To: "https://new.example$0"}}, `rule 0: to: [^\n]*there is no Path[^\n]*`},
		"every path on purpose":  {rules{{Path: `^/`, To: "https://new.example/"}}, ""},
		"any one condition":      {rules{{Scheme: "http", To: "https://a.test/"}, {Host: site, To: "https://a.test/"}, {Unless: []string{"^/a"}, To: "/a"}}, ""},
		"no condition and no To": {rules{{Status: 410}}, ""},

		"Unless equals Path":     {rules{{Path: `^/a/[0-9]+`, Unless: []string{`^/b`, `^/a/[0-9]+`}}}, `rule 0: unless\[1\]: .*never applies.*`},
		"Unless is a prefix":     {rules{{Path: `^/docs/v1/(.*)`, Unless: []string{`^/docs/`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"Unless has the address": {rules{{Path: `^/a\.html$`, Unless: []string{`\.html$`}}}, `rule 0: unless\[0\]: .*never applies.*`},
		"a later Unless has it":  {rules{{Path: `^/a\.html$`, Unless: []string{`\.png$`, `\.html$`, `\.css$`}}}, `rule 0: unless\[1\]: .*never applies.*`},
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
		"loop on one host":           {rules{{Path: `^/a$`, To: "/b"}, {Host: site, Path: `^/b$`, To: "/a"}}, `rule 0: .*old.example/a.*`},
		"a query that is added once": {rules{{Path: `^/a$`, To: "/a?b=1"}}, ``},
		"growing path":               {rules{{Path: `^/docs/(.*)`, To: "/docs/en/$1"}}, `rule 0: .*"/docs/" .*with Unless`},
		"long loop":                  {ring(100), `rule 0: .*96 more.*`},
		"replaced query":             {rules{{Path: `^/a$`, To: "/a?b=1", DropQuery: true}}, ""},
		"final slash":                {rules{{Path: `^/a/?$`, To: "/a/"}}, ""},
		"upgrade":                    {rules{{Host: site, Path: `.*`, To: "https://old.example$0"}}, ""},
		"to a foreign host":          {rules{{Path: `^/a$`, To: "https://new.example/b"}, {Path: `^/b$`, To: "/a"}}, ""},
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

func TestLintFollowsTheAllowedHosts(t *testing.T) {
	list := rules{{Host: "{host...}", Path: `^/.*`, To: "https://www.${host}$0"}}
	findings := compile(t, list, &rewrite.Options{AllowedHosts: []string{"*.shop.example"}}).Lint()
	assert.ErrorContains(t, findings, "the host grows")
}

func TestLintOfAPathFromAnotherServer(t *testing.T) {
	for advice, paths := range map[string][]string{
		`write "^/$"`:     {`^$`, `(?i)^$`},
		"in Query":        {`^/index\.php?id=7$`, `/?from=app`, `^\/a\/?page-id=(\d+)`, `^/v2?utm_source=a&b=c`},
		"Path with .*":    {`^`, `^/`, `^/admin/`, `(?i)^/admin`, `/v1\.2/`, `^/(admin)/`},
		".* for the rest": {`^/blog/:path*`, `^/blog/:path+$`, `^/blog/:post*$`, `^/blog/:path?/feed$`},
		"": {
			`^/$`, `^/.*`, `^/admin$`, `^/robots\.txt`, `^/\.well-known/webfinger`, `^/(?:en|de)/`, `^/p/\d+`, `^/a\.html?$`, `^/css/:hover$`,
			`^/colou?r=red$`, `^/user_?id=7$`, `^/(?:old)?id=7$`, `^/a;items?id=7$`, `^/.*?id=7$`, `^/tags?=a$`, `^/[a?b=]$`, `^/\d?x=1$`, `^/items?_id=7$`,
		},
	} {
		for _, path := range paths {
			list, err := redirect.Compile(rules{{Path: path, To: "https://new.example$0"}}, nil)
			assert.NoError(t, err)
			found := list.Lint()
			if advice == "" {
				assert.Empty(t, found, path)
				continue
			}
			assert.Len(t, found, 1, path)
			assert.ErrorContains(t, found, advice, path)
		}
	}
}

func TestErrorForSubdomainsOfAnyDepth(t *testing.T) {
	for _, host := range []string{"*.old.example", "**.old.example", ".old.example", "{sub...}.old.example"} {
		_, err := redirect.Compile(rules{{Host: host}}, nil)
		assert.ErrorContains(t, err, "a condition on the Host header", host)
	}
}
