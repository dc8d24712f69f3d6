package snippet

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/internal/class"
)

// TestNginx: words end at white space, semicolons and braces; quotes and
// comments are read as nginx reads them.
func TestNginx(t *testing.T) {
	for _, c := range []struct {
		text string
		want string // "|" between words, ";" after a directive, "{}" after one with a block
		bad  int
	}{
		{"", "", -1},
		{" \n# nothing;", "", -1},
		{"a;", "a;", -1},
		{"a b  c;d;", "a|b|c;d;", -1},
		{"a 'b c' \"d;e\";", "a|b c|d;e;", -1},
		{`a "b\"c" 'd\'e' "\d" "\\";`, `a|b"c|d'e|\d|\;`, -1},
		{`a b\ c;`, `a|b\ c;`, -1},
		{`a ^/b\\.c\"\'\d '\"' "\'";`, `a|^/b\.c"'\d|"|';`, -1},
		{`a \t\r\n "\t";`, "a|\t\r\n|\t;", -1},
		{"a # b;\n c;", "a|c;", -1},
		{"a#b;", "a#b;", -1},
		{"if ($x = 'y') { return 1; }b;", "if|($x|=|y|);{}b;", -1},
		{"a{b{c;}d;}e;", "a;{}e;", -1},
		{"a { \"}\" '}' }", "a;{}", -1},
		{"a { # }\n}", "a;{}", -1},
		{"a ${b}c;", "a|${b}c;", -1},
		{"a { b ${c}; }", "a;{}", -1},
		{"a b", "", 0},
		{"a;\n b", "a;", 4},
		{"a 'b", "", 2},
		{";", "", 0},
		{"}", "", 0},
		{"{}", "", 0},
		{"a {", "", 2},
		{"a { 'b }", "", 2},
		{"a { #}", "", 2},
	} {
		t.Run(c.text, func(t *testing.T) {
			list, bad := Nginx(c.text)
			var b strings.Builder
			for _, d := range list {
				b.WriteString(strings.Join(append([]string{d.Name}, d.Args...), "|") + ";")
				if d.Block != "" {
					b.WriteString("{}")
				}
				require.True(t, strings.HasPrefix(c.text[d.Offset:], d.Name), "offset %d of %s", d.Offset, d.Name)
			}
			assert.Equal(t, c.want, b.String())
			assert.Equal(t, c.bad, bad)
		})
	}
}

// TestDirectiveString: what is said of a directive is short, however long it is.
func TestDirectiveString(t *testing.T) {
	d := Directive{Name: "a", Args: []string{strings.Repeat("b", 200), "c"}}
	assert.Equal(t, "a "+strings.Repeat("b", 78)+"...", d.String())
	d = Directive{Name: strings.Repeat("a", 200), Block: "{}"}
	assert.Equal(t, strings.Repeat("a", 80)+"... {...}", d.String())
	d = Directive{Name: "a", Args: make([]string, 1_000_000)}
	assert.Less(t, testing.AllocsPerRun(1, func() { _ = d.String() }), 200.0)
}

var nginxExamples = map[string]class.Class{
	"proxy_read_timeout 300s;": class.Harmless,
	"set $site shop;":          class.Harmless,
	"allow all;":               class.Harmless,
	"auth_basic off;":          class.Harmless,
	"if ($http_user_agent ~ probe) { access_log off; }": class.Harmless,
	"proxy_hide_header X-Powered-By;":                   class.Header,
	"proxy_set_header X-Kind Host;":                     class.Header,
	"if ($uri ~ .js$) { gzip on; expires 1d; }":         class.Header,
	"limit_req zone=one;":                               class.Limit,
	"error_page 404 /404.html;":                         class.Extra,
	"if ($request_method = 'OPTIONS') { return 204; }":  class.Extra,
	"proxy_set_header host a;":                          class.Rewrite,
	"more_set_input_headers 'A: b' 'Host: a';":          class.Rewrite,
	"set $args '';":                                     class.Rewrite,
	"return 200 ok;":                                    class.Answer,
	"proxy_pass http://other;":                          class.Answer,
	"return 403;":                                       class.Guard,
	"proxy_read_timeout 60s\ndeny all;":                 class.Guard,
	"add_header X-Frame-Options deny;":                  class.Header,
	"deny all;":                                         class.Guard,
	"allow 10.0.0.0/8;":                                 class.Guard,
	"auth_basic all;":                                   class.Guard,
	"never_heard_of on;":                                class.Guard,
	"gzip { deny all; }":                                class.Guard,
	"location /metrics { access_log off; }":             class.Guard,
	"if ($cookie_user = '') { return 302 /login; }":     class.Guard,
	"if ($request_method = OPTIONS) { return 405; }":    class.Guard,
	"if ($request_method != OPTIONS) { return 204; }":   class.Guard,
	"if ($a) { if ($b) { gzip on; } }":                  class.Guard,
}

func TestNginxClass(t *testing.T) {
	for text, want := range nginxExamples {
		list, _ := Nginx(text)
		require.Len(t, list, 1, text)
		assert.Equal(t, want, NginxClass(list[0]), text)
		assert.Equal(t, want == class.Guard, NginxGuards("gzip on;"+text), text)
	}
}

// FuzzNginx checks that offsets are in order and that no text hides a later guard.
func FuzzNginx(f *testing.F) {
	for text := range nginxExamples {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, bad := Nginx(text)
		last := -1
		for _, d := range list {
			require.Greater(t, d.Offset, last)
			require.NotEmpty(t, NginxClass(d))
			last = d.Offset
		}
		require.Less(t, max(last, bad), len(text))
		if bad < 0 {
			text += "\ndeny all;"
		}
		require.True(t, NginxGuards(text))
	})
}
