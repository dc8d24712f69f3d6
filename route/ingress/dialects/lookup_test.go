package dialects_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// A frontend is a slow model of how haproxy-ingress finds a Service, by the maps that it writes.
type frontend struct {
	rows  []row
	tls   map[string]bool
	roots map[string]string
}

type row struct{ host, path, kind, service string }

func (f *frontend) add(r row) {
	if !slices.ContainsFunc(f.rows, func(o row) bool { return o.host == r.host && o.path == r.path && o.kind == r.kind }) {
		f.rows = append(f.rows, r)
	}
}

func (r row) expression() string {
	text := regexp.QuoteMeta(r.path)
	if r.kind == "e" {
		return text + "$"
	} else if r.kind == "p" && !strings.HasSuffix(text, "/") {
		return text + "(/.*)?"
	}
	return text
}

func (f *frontend) find(host, path string) (row, bool) {
	rows := slices.DeleteFunc(slices.Clone(f.rows), func(r row) bool {
		bare := strings.TrimSuffix(r.path, "/")
		if r.kind == "p" && !strings.HasPrefix(host, "*") {
			return r.host != host || path != bare && !strings.HasPrefix(path, bare+"/")
		}
		return r.host != host || !regexp.MustCompile("^"+r.expression()).MatchString(path)
	})
	slices.SortStableFunc(rows, func(a, b row) int {
		if strings.HasPrefix(host, "*") {
			return cmp.Or(len(b.expression())-len(a.expression()), cmp.Compare(a.expression(), b.expression()))
		}
		rank := map[string]int{"e": -100, "p": 0, "i": 1}
		return rank[a.kind] - rank[b.kind] + 2*(len(b.path)-len(a.path))
	})
	return append(rows, row{})[0], len(rows) > 0
}

func (f *frontend) answer(scheme, host, path string) string {
	_, parent, _ := strings.Cut(host, ".")
	if root := cmp.Or(f.roots[host], f.roots["*."+parent]); path == "/" && root != "" {
		return "302"
	}
	for _, name := range []string{host, "*." + parent, ""} {
		if r, ok := f.find(name, path); ok && (scheme == "http" || name == "" || f.tls[name]) {
			if scheme == "http" && f.tls[name] {
				return "302"
			}
			return r.service
		}
	}
	return "404"
}

func TestHAProxyIngressFindsTheSameServiceAsAModelOfItsMaps(t *testing.T) {
	random := testseed.Rand(t, 1, 2)
	pick := func(list string) string { words := strings.Split(list, " "); return words[random.IntN(len(words))] }
	for range 400 {
		c, f := community, frontend{tls: make(map[string]bool), roots: make(map[string]string)}
		for range 1 + random.IntN(3) {
			var parts, annotations []string
			if random.IntN(4) == 0 {
				r := row{"", "/", "i", pick("x y")}
				f.add(r)
				parts = append(parts, "default "+r.service)
			}
			host := pick("a.h b.h *.h *.h ")
			for range 1 + random.IntN(3) {
				r := row{host, pick("/ /a /a/b /ab /c"), pick("e p p i"), pick("s t u v")}
				f.add(r)
				parts = append(parts, r.host+r.path+" "+r.kind+" "+r.service)
			}
			if host != "" && random.IntN(2) == 0 {
				f.tls[host], parts = true, append(parts, "tls "+host)
			}
			if host != "" && random.IntN(6) == 0 {
				f.roots[host], annotations = "/root", []string{"app-root=/root"}
			}
			c.ingress(strings.Join(parts, ","), annotations...)
		}
		s, _ := dialects.Load(read(t, c.objects...), nil, &profiles[2])
		for _, scheme := range []string{"http", "https"} {
			for _, host := range []string{"a.h", "c.h", "other"} {
				for path := range strings.FieldsSeq("/ /a /a/ /a/b /a/bc /ab /ab/c /c /d") {
					got, _, _ := strings.Cut(decide(s, scheme+"://"+host+path), " ")
					require.Equal(t, f.answer(scheme, host, path), got, "%s://%s%s\n%+v", scheme, host, path, f)
				}
			}
		}
	}
}
