package livetest

// The conditions of backend snippets, as HAProxy evaluates them.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
)

// exactSnippets close just the requests that HAProxy rejects. HOST stands for the host that is asked.
var exactSnippets = []string{
	"http-request deny if { path_beg /old }",
	"http-request deny if { path_beg /old/ /new }",
	"http-request deny if { path /old }",
	"http-request deny if { path -m beg /old }",
	"http-request deny if { path -i /old/x }",
	"http-request deny if { path_beg -i /old }",
	"http-request deny if { path_end .php }",
	"http-request deny if { path_sub ld/ }",
	`http-request deny if { path_reg ^/old/[a-z]$ }`,
	`http-request deny if { path_reg -i ^/new|x$ }`,
	"http-request deny if { path /new } || { path_beg /old/ }",
	"http-request deny if { path /new } or { method POST }",
	"http-request deny if METH_POST { path_beg /old }",
	"http-request deny if METH_GET",
	"redirect location /new if { path_beg /old }",
	"http-request deny if { hdr(host) -i HOST } { path_beg /old }",
	"http-request deny if { req.hdr(host) other.example }",
	"acl gone path_beg /old\nacl gone path /new\nhttp-request deny if gone",
	"acl gone path_beg /old\nhttp-request deny if gone\nacl gone path /new",
}

// widerSnippets may close more.
var widerSnippets = []string{
	"http-request deny if { path_beg /old } !{ path_beg /old/x }",
	"http-request deny if ! { path_beg /old }",
	"acl gone path_beg /old\nhttp-request deny if !gone",
	"http-request deny unless { path_beg /old }",
	"http-request deny if { path_beg /old } || { src 127.0.0.1 }",
	"http-request deny if { path_dir old }",
	"http-request deny if { path,lower -m beg /old }",
	"http-request deny if { method post }",
	"http-request set-path /old if { path /new }\nhttp-request deny if { path_beg /old }",
	"http-request set-header Host other.example\nhttp-request deny if { hdr(host) other.example }",
}

func TestLiveHAProxySnippetConditions(t *testing.T) {
	path := live.Find(t, "haproxy", "haproxy")
	addr, upstream := live.ReserveAddr(t), echo(t)
	frontend, backends := haproxyDefaults+"frontend all\n  bind "+addr+"\n", ""
	var list []*ingress.Ingress
	for i, text := range slices.Concat(exactSnippets, widerSnippets) {
		service, host := fmt.Sprint("s", i), fmt.Sprintf("h%d.example", i)
		text = strings.ReplaceAll(text, "HOST", host)
		frontend += fmt.Sprintf("  use_backend %s if { hdr(host) %s }\n", service, host)
		backends += haproxyBackend(service, text+"\n", upstream)
		paths := []ingress.Path{ingressPath("/", "Prefix", service)}
		list = append(list,
			&ingress.Ingress{Name: service, ClassName: "haproxy", Rules: []ingress.Rule{{Host: host, Paths: paths}}},
			&ingress.Ingress{Name: service + "-snippet", ClassName: "haproxy", Rules: []ingress.Rule{{Host: "own." + host, Paths: paths}},
				Annotations: map[string]string{"haproxy.org/backend-config-snippet": text}})
	}
	s, table := start(t, addr, t.TempDir(), frontend+backends, path, "-db", "-f", "%s"), haproxyTable(t, haproxy.Compat, list)

	for i, text := range slices.Concat(exactSnippets, widerSnippets) {
		host := fmt.Sprintf("h%d.example", i)
		for _, method := range []string{"GET", "POST"} {
			for target := range strings.FieldsSeq("/ /old /older /old/ /old/x /OLD/X /old/xy /new /new/a /a/old/b /a.php /a.php/b /cart?/old") {
				header := fields{methodField: method}
				resp, _ := s.get(host, target, header)
				ours, _, _ := dispatched(table, new(rewrite.Input), host, target, header)
				denied, closed := resp.StatusCode != 200, ours.entry.IsClosed()
				if denied || i < len(exactSnippets) {
					assert.Equal(t, denied, closed, "%s %s with %q", method, target, text)
				}
			}
		}
	}
}
