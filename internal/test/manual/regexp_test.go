package manual_test

// The code of the manual's section for users of package regexp.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

type configuredRule struct{ expr, template string }

var configured = []configuredRule{{`^/users/(?P<id>[0-9]+)$`, "/people/$id"}, {`^/old/`, "/new/"}}

func handlerWithRegexp(rules []configuredRule, next http.Handler) (http.Handler, error) {
	var compiled []*regexp.Regexp
	for _, rule := range rules {
		re, err := regexp.Compile(rule.expr)
		if err != nil {
			return nil, err
		}
		compiled = append(compiled, re)
	}
	return http.StripPrefix("/api", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for i, re := range compiled {
			if re.MatchString(r.URL.Path) {
				r.URL.Path = re.ReplaceAllString(r.URL.Path, rules[i].template)
				break
			}
		}
		next.ServeHTTP(w, r)
	})), nil
}

func handlerWithReaddress(rules []configuredRule, next http.Handler) (http.Handler, error) {
	list := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}
	for _, rule := range rules {
		list = append(list, rewrite.Rule{Action: rewrite.Last(rewrite.ReplacePathRegex(rule.expr, rule.template))})
	}
	program, err := rewrite.Compile(list, nil)
	if err != nil {
		return nil, err
	}
	return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, next), nil
}

func Example_fromPackageRegexp() {
	show := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.URL.RequestURI()) })
	before, _ := handlerWithRegexp(configured, show)
	after, _ := handlerWithReaddress(configured, show)
	for _, target := range []string{"/api/users/7?tab=1", "/api/old/a", "/api/other", "/apis", "/home"} {
		old, now := httptest.NewRecorder(), httptest.NewRecorder()
		before.ServeHTTP(old, httptest.NewRequest(http.MethodGet, target, nil))
		after.ServeHTTP(now, httptest.NewRequest(http.MethodGet, target, nil))
		fmt.Printf("%q %q\n", old.Body, now.Body)
	}
	// Output:
	// "/people/7?tab=1" "/people/7?tab=1"
	// "/new/a" "/new/a"
	// "/other" "/other"
	// "s" "/apis"
	// "404 page not found\n" "/home"
}
