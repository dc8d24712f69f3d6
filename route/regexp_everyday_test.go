package route_test

// Ordinary expressions and requests with the default limits.

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// filled returns about size bytes of unit.
func filled(unit string, size int) string { return strings.Repeat(unit, size/len(unit)) }

func TestEverydayConditionsServeLongHeaders(t *testing.T) {
	sid := "sid=" + strings.Repeat("0f", 32)
	var values []string
	for _, unit := range []string{"x", "s", "0f", "sid=", sid[:67] + "; ", "_ga=GA1.2.1234567890; session=Zm9vYmFyc3Nz; ", "é"} {
		others := filled(unit, 16<<10)
		values = append(values, others, others+"; "+sid, sid+"; "+others)
	}
	for _, expr := range []string{
		`.*sid=[0-9a-f]{64}.*`, `(?:.*; )?sid=[0-9a-f]{32,128}(?:;.*)?`, `(?i).*SID=[^;]{1,255}.*`, `.*session=.*sid=.*`, `(?i).*(?:bot|crawler|spider).*`,
		`(?i).*(?:googlebot|bingbot|slurp|duckduckbot|baiduspider|yandex|sogou|exabot|facebot|semrush|seznam|ahrefs|applebot|mj12bot).*`,
	} {
		re := regexp.MustCompile("^(?:" + expr + ")$")
		table := tableOfNumbered(t, beforeFallback(1, func(int) numbered {
			return numbered{When: route.Conditions{Headers: one("Cookie", route.Matches, expr)}}
		}), nil)
		for _, value := range values {
			got, _, err := table.Route(&rewrite.URL{Path: "/"}, &fakeRequest{headers: map[string]string{"Cookie": value}}, nil, nil)
			if err != nil || (got == 0) != re.MatchString(value) {
				t.Errorf("%s on %.40s: route %d, %v", expr, value, got, err)
			}
		}
	}
}

func TestCountedRepeatsAnywhereInALongHeader(t *testing.T) {
	cookies := filled("token="+filled("0f", 40)+"; ", 16<<10)
	for expr, match := range map[string]string{`.*[0-9a-f]{64}.*`: filled("0f", 64), `.*[\w.+-]{1,64}@example\.com.*`: "me@example.com"} {
		table := tableOfNumbered(t, beforeFallback(1, func(int) numbered {
			return numbered{When: route.Conditions{Headers: one("Cookie", route.Matches, expr)}}
		}), nil)
		for value, matches := range map[string]bool{cookies: false, match + "; " + cookies: true, cookies + match: true} {
			got, _, err := table.Route(&rewrite.URL{Path: "/"}, &fakeRequest{headers: map[string]string{"Cookie": value}}, nil, nil)
			if err != nil || (got == 0) != matches {
				t.Errorf("%s on %.40s: route %d, %v", expr, value, got, err)
			}
		}
	}
}

func TestEverydayPathsOfRoutes(t *testing.T) {
	slug, address := strings.Repeat("a-1", 85), "/blog/"+url.PathEscape(strings.Repeat("文", 100))
	paths := []string{address, address + "/x", "/p/a/b/c/", strings.Repeat("/"+slug, 4) + filled("/a", 7<<10), filled("/%61", 8<<10) + ".html", "/" + filled("a", 8<<10)}
	for _, expr := range []string{address + "/?$", strings.Repeat("/[a-z0-9-]{1,255}", 4) + "/.*$", `/(.*)/(.*)\.html$`} {
		for _, n := range []int{1, 20} { // with more, the expressions have an index
			table := tableOfNumbered(t, beforeFallback(n, func(i int) numbered {
				return numbered{Pattern: route.Pattern{Path: fmt.Sprintf("%s(?:%d){0}", expr, i), Type: route.RegexFirst}}
			}), nil)
			for _, path := range paths {
				got, _, err := table.Route(&rewrite.URL{Path: path}, nil, nil, nil)
				if err != nil || (got == 0) != regexp.MustCompile("^"+expr).MatchString(normalForm(path)) {
					t.Errorf("%.40s on %.40s: route %d, %v", expr, path, got, err)
				}
				if !testsize.Race() && testing.AllocsPerRun(3, func() { table.Lookup("", path) }) > 0 {
					t.Errorf("%.40s on %.40s allocates", expr, path)
				}
			}
		}
	}
}

func TestTheExpressionsOfATableShareABudgetForLoading(t *testing.T) {
	const large = "(?:ab){1000}(?:cd){1000}"
	routesWith := func(suffix func(i int) string) []numbered {
		return beforeFallback(200, func(i int) numbered {
			if i%2 == 0 {
				return numbered{Pattern: route.Pattern{Host: fmt.Sprint("h", i), Path: "/" + large + suffix(i), Type: route.Regex}}
			}
			return numbered{Pattern: route.Pattern{Host: fmt.Sprint("h", i)}, When: route.Conditions{Headers: one("A", route.Matches, large+suffix(i))}}
		})
	}
	ordinary := numbered{Pattern: route.Pattern{Host: "last", Path: `/users/\d+`, Type: route.Regex}, Value: 777}
	table, err := route.NewTable(append(routesWith(func(i int) string { return fmt.Sprint(i) }), ordinary), nil)
	faults, _ := errors.AsType[route.RouteErrors](err)
	if len(faults) != 19 || !strings.Contains(faults[0].Error(), "or set Options.Regexp.Instructions") {
		t.Errorf("%d faults: %.300v", len(faults), err)
	}
	if got, _ := table.Lookup("last", "/users/7"); got != ordinary.Value {
		t.Errorf("a route that pays for itself is missing behind the refused ones: got %d", got)
	}
	if _, err := route.NewTable(routesWith(func(int) string { return "" }), nil); err != nil {
		t.Errorf("routes that share their expressions: %.300v", err)
	}
}
