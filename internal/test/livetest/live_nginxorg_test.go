package livetest

// This file compares package nginxorg in Compat mode with nginx. Each random choice
// is written twice: as an annotation, and as the directives that F5's controller
// (v5.5.4, internal/configs/version1/nginx.ingress.tmpl) generates for it.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

// An f5Host is one Ingress, or a master and its minions, and their server block.
type f5Host struct {
	rng            *rand.Rand
	name, upstream string
	list           []*ingress.Ingress
	conf           strings.Builder
	taken          map[string]bool // paths
}

func (h *f5Host) line(format string, args ...any) { fmt.Fprintf(&h.conf, format+"\n", args...) }

// add begins an Ingress that is older than those before it and sorts after them.
func (h *f5Host) add() *ingress.Ingress {
	in := &ingress.Ingress{
		Name: fmt.Sprint(h.name, "-", len(h.list)), ClassName: "nginxorg", Created: time.Unix(int64(100-len(h.list)), 0),
		Annotations: map[string]string{}, Rules: []ingress.Rule{{Host: h.name}},
	}
	h.list = append(h.list, in)
	return in
}

// set gives the current Ingress one of the values, unless it picks an empty one.
func (h *f5Host) set(name string, values ...string) string {
	value := pick(h.rng, values...)
	if value != "" {
		h.list[len(h.list)-1].Annotations["nginx.org/"+name] = value
	}
	return value
}

func (h *f5Host) server(addr string) {
	in := h.add()
	h.line("server { listen %s; server_name %s; port_in_redirect off; root missing; log_not_found off;", addr, h.name)
	if h.set("add-header", "", "X-Added: host") != "" {
		h.line("add_header X-Added host;")
	}
	if h.set("hsts", "", "true") != "" && h.set("hsts-behind-proxy", "true") != "" {
		h.line(`set $sts ""; if ($http_x_forwarded_proto = https) { set $sts "max-age=2592000; preload"; }`)
		h.line("add_header Strict-Transport-Security $sts always;")
	}
	status := cmp.Or(h.set("http-redirect-code", "", "307"), "301")
	if h.rng.IntN(6) == 0 {
		in.TLS = []ingress.TLS{{Hosts: []string{h.name}, Secret: "certificate"}}
		if h.set("ssl-redirect", "", "false") == "" {
			h.line("if ($scheme = http) { return %s https://$host:443$request_uri; }", status)
		}
	}
	if h.set("redirect-to-https", "", "false", "true") == "true" {
		h.line("if ($http_x_forwarded_proto = http) { return %s https://$host$request_uri; }", status)
	}
	h.line("%s", h.set("server-snippets", "", "", "add_header X-Added server;"))
	if root := h.set("app-root", "", "/a/b"); root != "" {
		h.line("if ($uri = /) { return 302 $scheme://$http_host%s; }", root)
	}
	inherited := h.set("location-snippets", "", "", "add_header X-Added location;")
	if h.set("mergeable-ingress-type", "", "master") == "" {
		h.locations(in, inherited)
	} else {
		for range 3 {
			h.minion(inherited)
		}
	}
	h.line("}")
}

func (h *f5Host) minion(inherited string) {
	in := h.add()
	h.set("mergeable-ingress-type", "minion")
	directives := cmp.Or(h.set("location-snippets", "", "gzip off;"), inherited)
	if h.set("add-header", "", "", "X-Added: minion: always") != "" {
		directives += "add_header X-Added minion always;"
	}
	h.locations(in, directives)
}

func (h *f5Host) locations(in *ingress.Ingress, directives string) {
	kind := h.set("path-regex", "", "", "", "exact", "case_sensitive", "case_insensitive")
	target := h.set("rewrite-target", "", "", "", "/t", "/t/v$1", "/t$2?k=v")
	paths, isRegex := []string{"/", "/a", "/a/", "/ab", "/a/b", "/a/b/", "/b/"}, strings.HasPrefix(kind, "case")
	if isRegex {
		paths = []string{"/a", "/a/(.*)", "/b(/|$)(.*)", "/([ab]+)/x$", "/c|/x"}
	}
	var rewrites []string
	for i := range 3 {
		p := ingress.Path{Path: pick(h.rng, paths...), Type: pick(h.rng, "Prefix", "ImplementationSpecific")}
		if h.taken[p.Path] {
			continue
		}
		h.taken[p.Path] = true
		service, match, expr, uri := fmt.Sprint(in.Name, "-", i), p.Path, p.Path, ""
		switch {
		case kind == "case_sensitive":
			match, expr = "~ ^"+match, "^"+expr
		case kind == "case_insensitive":
			match, expr = "~* ^"+match, "(?i)^"+expr
		case kind == "exact":
			match = "= " + match
		case target == "" && h.rng.IntN(4) == 0:
			match, p.Type = "= "+match, "Exact"
		}
		h.line("location %s {", match)
		if target != "" {
			h.line("rewrite %s %s break;", expr, target)
		} else if !isRegex && h.rng.IntN(3) > 0 {
			uri = pick(h.rng, "/", "/r", "/r/")
			rewrites = append(rewrites, "serviceName="+service+" rewrite="+uri)
		}
		h.line("%s proxy_set_header Host %s; proxy_pass http://%s%s; }", directives, service, h.upstream, uri)
		p.Backend = &ingress.BackendRef{Service: service, Port: 80}
		in.Rules[0].Paths = append(in.Rules[0].Paths, p)
	}
	h.set("rewrites", strings.Join(rewrites, ";"))
}

func f5Headers(h http.Header) string {
	return fmt.Sprint(h["X-Added"], h["Strict-Transport-Security"])
}

// f5Theirs removes the two documented differences from nginx's answer: the default
// port of a redirect, and a doubled slash after a replaced prefix.
func f5Theirs(resp *http.Response, body string) string {
	if seen, ok := strings.CutPrefix(body, "echo http://"); ok {
		return strings.Replace(seen, "//", "/", 1) + f5Headers(resp.Header)
	}
	return strings.TrimSpace(fmt.Sprint(resp.StatusCode, " ", strings.Replace(resp.Header.Get("Location"), ":443", "", 1)))
}

func f5Ours(s site, u rewrite.URL, answer string) string {
	if answer != "" {
		return answer
	}
	if s.entry.Backends[0].Invalid {
		return "500"
	}
	added := make(http.Header)
	for _, op := range s.entry.ResponseHeaders {
		if op.Op != ingress.RemoveHeader {
			added.Add(op.Name, op.Value)
		}
	}
	return s.entry.Backends[0].Service.Name + string(u.AppendTarget(nil)) + f5Headers(added)
}

func TestLiveNginxOrg(t *testing.T) {
	addr, upstream, n := live.ReserveAddr(t), echo(t), requests(t)
	rng := testseed.Rand(t, 35, 36)
	hosts := make([]*f5Host, 1+n/5)
	var all []*ingress.Ingress
	conf := []string{"server_names_hash_max_size 65536;"}
	for i := range hosts {
		h := &f5Host{rng: rng, name: fmt.Sprint("h", i), upstream: upstream, taken: map[string]bool{}}
		h.server(addr)
		hosts[i], all, conf = h, append(all, h.list...), append(conf, h.conf.String())
	}
	server := startNginx(t, addr, strings.Join(conf, "\n"))
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginxorg.New(&nginxorg.Options{Mode: ingress.Compat})})
	if err != nil {
		t.Fatal(err)
	}
	table, statuses := siteTable(d.Dispatch(all, nil).Entries), make(map[int]int)
	for i := range n {
		h := hosts[i%len(hosts)]
		target := cmp.Or(pick(rng, "", "/a", "/a", "/A", "/ab", "/a/b", "/b", "/c")+pick(rng, "", "", "/", "/x", "/b/y.z"), "/") + pick(rng, "", "?q=%2F&r")
		header := fields{"X-Forwarded-Proto": pick(rng, "", "http", "https")}
		resp, body := server.get(h.name, target, header)
		statuses[resp.StatusCode]++
		if theirs, ours := f5Theirs(resp, body), f5Ours(dispatched(table, nil, h.name, target, header)); theirs != ours {
			t.Errorf("%s %v\ntheirs %q\nours   %q\n%s", target, header, theirs, ours, &h.conf)
		}
	}
	t.Logf("%d hosts; requests by status: %v", len(hosts), statuses)
}
