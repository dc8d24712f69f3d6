package livetest

// The blocks of snippets, against nginx.

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// randomIf returns an if block that answers or, if rewrites is set, may rewrite.
func randomIf(rng *rand.Rand, host string, rewrites bool) string {
	condition := pick(rng, "$host = alias."+host, "$host != '"+host+"'", `$host ~ ^alias\.`, "$host = x.w."+host,
		"$request_method = DELETE", "$request_method != GET", " $request_method !~ ^(GET|POST)$ ", "$request_method ~* ^p",
		"$http_x_tier", `$http_x_tier = ""`, `$http_x_tier != ""`, "$http_x_tier = gold", `$http_x_tier ~* "OL|tin"`, "$http_x_tier !~ ^g", "$http_x_tier ~ ^(0|)$",
		"$arg_v", "$arg_v = 2", "$arg_v != 2", "$scheme = https",
		"$uri = /a/x", "$uri != /a", `$uri ~ \.php$`, "$uri ~ ^/(a|c)/x", "$uri !~ ^/a/", "$uri ~* ^/B/", "$uri ~ a/x", "$request_uri ~ ^/b/x")
	body := pick(rng, "return 403;", "return 410;", `return 200 "fine";`, "return 301 https://e.org$request_uri;", "rewrite ^/a/(.*) /n/$1 redirect;")
	if rewrites && rng.IntN(3) == 0 {
		body = "rewrite ^/(.*)$ /z/$1 break;"
	}
	return "if (" + condition + ") { " + body + " }\n"
}

// randomLocations returns up to three location blocks with different heads.
func randomLocations(rng *rand.Rand, host string, heads ...string) (text string) {
	for _, i := range rng.Perm(len(heads))[:rng.IntN(4)] {
		text += "location " + heads[i] + " { " + pick(rng, "deny all;", "return 410;", fmt.Sprintf("return 200 block%d;", i), "return 302 /moved;",
			"allow 192.0.2.1; deny all;", "access_log off;", "rewrite ^ /b/final last;", randomIf(rng, host, false)+"return 204;") + " }\n"
	}
	return text
}

// snippetWorld returns Ingresses with blocks. Each path has a Service of its own, so
// that no refusal is extended to another route.
func snippetWorld(rng *rand.Rand, host string) *world {
	w := &world{hosts: []string{host, host, "alias." + host, "x.w." + host, "y.w." + host}}
	expressions := []string{`~ \.php$`, `~* ^/(A|C)/X`, `~ /\.(?!known).*`, "~ ^/c/(?:x|y)/"}
	for i, path := range []string{"/b", "/a", "/a/b", "/"}[:2+rng.IntN(3)] {
		name, values := fmt.Sprint("i", i), make(map[string]string)
		if i == 0 {
			values[nginxPrefix+"server-alias"] = "alias." + host + ",*.w." + host
			values[nginxPrefix+"server-snippet"] = pick(rng, "", "", "rewrite ^/c/y /d permanent;") + pick(rng, "", "", randomIf(rng, host, false)) +
				randomLocations(rng, host, append(expressions, "= /a/x", "= /", "/c", "/a/x", "^~ /c/x/", "/.k")...)
		} else {
			text := pick(rng, "", randomIf(rng, host, false)) + randomIf(rng, host, true)
			// nginx refuses a block within the exact location of a prefix, and tries nested
			// expressions before the server's.
			if path == "/" && !w.has("server-snippet", "location ~") {
				text += randomLocations(rng, host, expressions...)
			}
			values[nginxPrefix+"configuration-snippet"] = text
		}
		w.list = append(w.list, &ingress.Ingress{Name: name, ClassName: "nginx", Annotations: values,
			Rules: []ingress.Rule{{Host: host, Paths: []ingress.Path{{Path: path, Type: "Prefix", Backend: &ingress.BackendRef{Service: name, Port: 80}}}}}})
	}
	return w
}

func TestLiveNginxSnippetBlocks(t *testing.T) {
	addr, n, rng := live.ReserveAddr(t), requests(t), testseed.Rand(t, 35, 36)
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(&nginx.Options{Mode: nginx.Compat})})
	if err != nil {
		t.Fatal(err)
	}
	conf, worlds := newControllerConf(addr, echo(t)), make([]*world, 1+n/20)
	for i := range worlds {
		w := snippetWorld(rng, fmt.Sprintf("s%d.test", i))
		result := d.Dispatch(w.list, nil)
		w.problems, w.table, worlds[i] = result.Problems, siteTable(result.Entries), w
		conf.add(w.list)
	}
	server := startNginx(t, addr, "root "+t.TempDir()+"/none;\n"+conf.String())
	counts := make(map[string]int)
	for i := range n {
		w := worlds[i%len(worlds)]
		host := pick(rng, w.hosts...)
		target := pick(rng, "/a", "/a", "/a/b", "/b", "/c", "/cd", "/.known", "/.kno") + pick(rng, "", "/", "/x", "/X", "/x/i.php", "/y/", "/.git", "/a/x") + pick(rng, "", "", "?v=2", "?v=0", "?u=1&v=")
		header := fields{methodField: pick(rng, "GET", "GET", "GET", "POST", "DELETE", "PUT")}
		if rng.IntN(2) == 0 {
			header["X-Tier"] = pick(rng, "gold", "tin", "0", "")
		}
		switch theirs, ours := server.route(host, target, header), w.ours(nil, host, target, header); {
		case theirs == ours:
			counts["same"]++
		case theirs == "405" && ours == "404":
			counts["a file is not for this method"]++
		case ours == "500" && w.hasCode(nginx.CodeSnippet):
			counts["closed"]++
		case strings.Contains(theirs, "/b/final") && w.has("server-snippet", "if ($uri") && ours[0] != 'i':
			counts["the server's if sees a rewritten path"]++
		case w.hasCode(nginx.CodeSnippetChain) && w.has("configuration-snippet", "if ($request_uri") && ours[0] == '4':
			counts["a refusal of $request_uri covers the host"]++
		default:
			t.Errorf("%s %q %v\ntheirs %q\nours   %q\n%s", host, target, header, theirs, ours, w)
		}
	}
	t.Log(counts)
	if counts["same"] < n*95/100 {
		t.Errorf("only %d of %d answers are the same", counts["same"], n)
	}
}
