package redirectcsv

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
)

func TestHeavyRedirects(t *testing.T) {
	const sample = "from,to\n/old/about,/about\n/index.php?p=42,/posts/hello\nhttps://blog.example/,https://shop.example/blog#top\n"
	var file strings.Builder
	file.WriteString("\uFEFF" + sample + "/größe, /user guide.pdf?a=b c\r\n/old/about,/about\n")
	file.WriteString("/w?a=1,/one\n/w?a=1&b=2,/two\n/dir/,/page\n/moved,https://new.example/moved\n/chain,/old/about\n")
	file.WriteString(",\n/wiki/Köln_(Stadt),/é%2Fb?q=é\n/l'été[1]|!,/summer\n/wiki/Talk:A,/talk\n/s?x=1;y=2,/semicolon\nhttp://köln.example/a,/city\n/star/%2A,/literal\n")
	rows := optin.Sample(t, 50_000)
	last := strconv.Itoa(rows - 1)
	for i := range rows {
		fmt.Fprintf(&file, "/p/%d,/posts/%d\n/show?id=%d,/items/%d\n", i, i, i, i)
	}
	list, err := Parse([]byte(file.String()))
	require.NoError(t, err)

	for target, want := range map[string]string{
		"/old/about?a=1":                "301 /about?a=1",
		"/index.php?lang=en&p=42":       "301 /posts/hello?lang=en",
		"http://blog.example/":          "301 https://shop.example/blog#top",
		"http://blog.example/old/about": "301 /about",
		"/gr%C3%B6%C3%9Fe":              "301 /user%20guide.pdf?a=b%20c",
		"/wiki/K%C3%B6ln_(Stadt)":       "301 /%C3%A9%2Fb?q=%C3%A9",
		"/l'%C3%A9t%C3%A9[1]|!":         "301 /summer",
		"/wiki/Talk:A":                  "301 /talk",
		"/s?x=1;y=2":                    "301 /semicolon",
		"http://xn--kln-sna.example/a":  "301 /city",
		"/star/%2A":                     "301 /literal",
		"/old//about":                   "301 /about",
		"/w?a=1":                        "301 /one",
		"/w?b=2&a=1":                    "301 /two",
		"/moved":                        "301 https://new.example/moved",
		"/p/" + last:                    "301 /posts/" + last,
		"/show?id=" + last:              "301 /items/" + last,
		"http://blog.example/unlisted":  "404 ",
		"/dir/child":                    "404 ",
		"/old/about/":                   "404 ",
		"/Old/about":                    "404 ",
		"/index.php?p=43":               "404 ",
		"/old/../old/about":             "400 ",
	} {
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		assert.Equal(t, want, fmt.Sprint(w.Code, " ", w.Header().Get("Location")), target)
	}
}

func TestFaultyRows(t *testing.T) {
	for rows, want := range map[string]string{
		"/a,":                "line 2: \"\" is not an address",
		"/a,new.example/a":   "line 2: \"new.example/a\" is not an address",
		"/a,//new.example/a": "line 2: \"//new.example/a\" is not an address",
		"from,to":            "line 2: \"from\" is not an address",
		"/a%zz,/b":           `line 2: "/a%zz" is not an address: invalid URL escape "%zz": write %25`,
		"/a?b=%zz,/b":        `line 2: invalid URL escape "%zz": write %25`,
		"/a//b,/b":           `line 2: "/a//b" has an empty segment`,
		"/a,/b,/c":           "line 2: wrong number of fields",
		"/a,/b\n/%61,/c":     "line 3: line 2 redirects the same address elsewhere",
		"/a;/b\n/c,":         "line 3: \"\" is not an address",
		"/caf\xe9,/b":        "not UTF-8",
		"/#!/about,/b":       "line 2: browsers do not send",
		"/a?c=1&c=2,/b":      "line 2: only the first value",
		"/blog/.*,/b":        "line 2: the old address looks like a pattern",
		"/p/(.*),/b":         "line 2: the old address looks like a pattern",
		"/p/([0-9]+),/b":     "line 2: the old address looks like a pattern",
		"/a,/a":              "line 2: the redirects from here never end",
		"/a,/a?page=1":       "line 2: the redirects from here never end",
		"/a,/b\n/b,/a#top":   "line 3: the redirects from here never end",

		"http://a.example,/home\n/?p=42,/post":                                     "line 3: line 2 has this path with a host",
		"/a,https://a.example/a\nhttp://a.example/b,/c":                            "line 2: the redirects from here never end",
		"http://a.example/,https://a.example":                                      "line 2: the redirects from here never end",
		"http://a.example/,http://b.example/\nhttp://b.example/,http://a.example/": "line 2: the redirects from here never end",
	} {
		_, err := Parse([]byte("/fine,/good\n" + rows))
		assert.ErrorContains(t, err, want, rows)
	}
}

func TestALoopBetweenTwoSpellingsOfAHost(t *testing.T) {
	for _, row := range []string{
		"https://xn--bcher-kva.example/a,https://bücher.example/a",
		"http://BÜCHER.example/a,https://xn--bcher-kva.example/a",
		"https://a.example/a,https://a.example:443/a",
		"https://a.example./a,https://a.example/a",
	} {
		_, err := Parse([]byte(row))
		assert.ErrorContains(t, err, "line 1: the redirects from here never end", row)
	}
}

func TestANewHostIsSentInPunycode(t *testing.T) {
	for to, want := range map[string]string{
		"https://München.example/é":       "https://xn--mnchen-3ya.example/%C3%A9",
		"https://münchen.example.:8443/b": "https://xn--mnchen-3ya.example.:8443/b",
		"https://Shop.example/b":          "https://Shop.example/b",
		"https://mün_chen.example/b":      "https://m%C3%BCn_chen.example/b", // which cannot be converted
	} {
		list, err := Parse([]byte("/a," + to))
		require.NoError(t, err)
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", "/a", nil))
		assert.Equal(t, want, w.Header().Get("Location"))
	}
}

func TestAddressesWithPunctuation(t *testing.T) {
	for _, address := range []string{"/c++", "/a[1]", "/users/[0-9]+", "/api/v[12]", "/old.html$", "/css/:hover", "/js/function*", "/*/a", "/a/*.*", "/get([scope])"} {
		list, err := Parse([]byte(address + ",/new"))
		require.NoError(t, err)
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", address, nil))
		assert.Equal(t, "/new", w.Header().Get("Location"), address)
	}
}

func TestAFaultyFirstRowIsNoHeading(t *testing.T) {
	_, err := Parse([]byte("old.html,new.html"))
	assert.ErrorContains(t, err, "line 1")
}

func TestMethodsAndStars(t *testing.T) {
	const file = "from,to,status\n/a,/b#top,\n/form,/thanks,301\n/signed,https://files.example/m?sig=1,\n/c?utm_content=x,/d,\n" +
		"/signs/%2A,/times,\n/fixed/%2A,/fixed/*,\n/t/%7Bid%7D,/braces,\n"
	list, err := Parse([]byte(file))
	require.NoError(t, err)
	for request, want := range map[string]string{
		"HEAD /a":                     "301 /b#top",
		"POST /a":                     "308 /b#top",
		"POST /form":                  "301 /thanks",
		"GET /signed?utm_source=mail": "301 https://files.example/m?sig=1",
		"GET /signs/*":                "301 /times",
		"GET /signs/%2a":              "301 /times",
		"GET /fixed/*":                "404 ",
		"GET /t/%7Bid%7D":             "301 /braces",
	} {
		method, target, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest(method, target, nil))
		assert.Equal(t, want, fmt.Sprint(w.Code, " ", w.Header().Get("Location")), request)
	}
}

func TestWhichParametersFollowARedirect(t *testing.T) {
	const file = "from,to\n/path,/new#top\n/own,https://A.example:443/new\n/plain,http://a.example/new\n/port,https://a.example:8443/new\n" +
		"/other,https://b.example/new\n/drop,/new?\n/c?utm_content=x&id=1,/new\n/to-c,/x/..//%63\n/to-c-elsewhere,https://b.example/c\n"
	list, err := Parse([]byte(file))
	require.NoError(t, err)
	const query, campaign = "token=1;a&utm_%63ontent=y&gclid=2;b=1", "utm_%63ontent=y&gclid=2%3Bb=1"
	for target, want := range map[string]string{
		"/path?" + query:                     "/new?" + query + "#top",
		"/own?" + query:                      "https://A.example:443/new?" + query,
		"/plain?" + query:                    "http://a.example/new?" + campaign,
		"/port?" + query:                     "https://a.example:8443/new?" + campaign,
		"/other?" + query:                    "https://b.example/new?" + campaign,
		"/drop?" + query:                     "/new?",
		"/c?id=1&utm_content=x&%69d=2&q=a+b": "/new?q=a+b",
		"/to-c?" + query:                     "/x/..//%63?token=1;a&gclid=2;b=1",
		"/to-c-elsewhere?" + query:           "https://b.example/c?gclid=2%3Bb=1",
		"/path?%zz=1&a=%zz&b=é":              "/new?a=%zz&b=%C3%A9#top",
		"/path?":                             "/new#top",
	} {
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", "http://a.example"+target, nil))
		assert.Equal(t, want, w.Header().Get("Location"), target)
	}
}

func TestAColumnThatLimitsItsRowsIsRefused(t *testing.T) {
	for file, column := range map[string]string{
		"FromBase,FromQuerystring,To\n/team,item=1,/ann\n/plain,,/new":                "FromQuerystring",
		"from,query,to\n/team,item=1,/ann":                                            "query",
		"source_host,from,to\nde.example,/a,/b\nfr.example,/c,/d":                     "source_host",
		"from,to,Is active?\n/a,/b,yes\n/c,/d,":                                       "Is active?",
		"from,to,enabled\n/a,/b,TRUE\n/c,/d,FALSE":                                    "enabled",
		"from,to,enabled,domain\n/a,/b,TRUE,a.example\n# off\n/c,/d,true,A.example":   "",
		"domain,from,to\na.example,https://A.example/x,/y\n,/z,/y":                    "",
		"from,query,to\n/team?item=1,item=1,/ann":                                     "",
		"from,to,referring domain,preserve_query_string\n/a,/b,x,TRUE\n/c,/d,y,FALSE": "",
		"from,to,enabled": "",

		"from;to;endDate\n/a;/b;\n/c;/d;2020-01-31":                            "endDate",
		"from,to,Valid from\n/a,/b,2031-01-01\n/c,/d,2020-01-31":               "Valid from",
		"from,to,To date (UTC)\n/a,/b,2031-01-01\n/c,/d,2020-01-31":            "To date (UTC)",
		"from,to,starts_at,created date\n/a,/b,,2020-01-01\n/c,/d,,2020-01-31": "",

		"from,to,Query params\n/index.php,/a,p=42":        "Query params",
		"from,to,Active (Y/N)\n/company,/b,y\n/news,/d,n": "Active (Y/N)",
		"from,to,Hosts\n/a,/b,a.example\n/c,/d,b.example": "Hosts",
		"from,to,enabled\n/a,/b,FALSE":                    "enabled",
		"from,to,disabled\n/a,/b,FALSE":                   "",
	} {
		_, err := Parse([]byte(file))
		if column == "" {
			assert.NoError(t, err, file)
		} else {
			assert.ErrorContains(t, err, fmt.Sprintf("line 1: the column %q seems to limit its rows, but is not read: delete the rows", column))
		}
	}
}

func TestARowThatIsPlainlyAPatternIsRefused(t *testing.T) {
	for _, address := range []string{"/docs/*", "https://a.example/*", "/blog/{slug}", "/u/{id}/posts?a=1", "/f/{rest...}"} {
		_, err := Parse([]byte("/x,/y\n" + address + ",/new"))
		assert.ErrorContains(t, err, "line 2: the old address looks like a pattern", address)
	}
}

func TestARowMatchesThePunctuationOfEachKindOfClient(t *testing.T) {
	const file = "from,to\n/w/Talk:Go_(game),/go\n/a%281%29,/one\n/b(1),/b%281%29\n/c%281%29,/c(1)\n/d(1),/e\n/e,/d%281%29\n/f+g,/plus\n/f%2Bg,/escape\n"
	list, err := Parse([]byte(file))
	require.NoError(t, err)
	for address, want := range map[string]string{
		"/w/Talk:Go_(game)":       "/go",
		"/w/Talk:Go_%28game%29":   "/go",
		"/w/Talk%3AGo_(game)":     "/go",
		"/w/Talk%3aGo_%28game%29": "/go",
		"/a(1)":                   "/one",
		"/b(1)":                   "/b%281%29",
		"/b%281%29":               "",
		"/c%281%29":               "/c(1)",
		"/c(1)":                   "",
		"/d%281%29":               "",
		"/f+g":                    "/plus",
		"/f%2Bg":                  "/escape",
	} {
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", address, nil))
		assert.Equal(t, want, w.Header().Get("Location"), address)
	}
}

func TestAnotherRequestReachesNextUnchanged(t *testing.T) {
	list, err := Parse([]byte("/a,/b"))
	require.NoError(t, err)
	for _, l := range []*List{list, {}, nil} {
		var got *http.Request
		next := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = r })
		request := httptest.NewRequest("GET", "/web/https://a.example/", nil)
		l.Handler(next).ServeHTTP(httptest.NewRecorder(), request)
		assert.Same(t, request, got)
		assert.Equal(t, "/web/https://a.example/", got.URL.Path)
		assert.NoError(t, l.Lint())
	}
}

func TestAPathThatBrowsersTakeForAHostGetsNoToken(t *testing.T) {
	ask, _ := load(t, "/a,///b.example/")
	assert.Equal(t, "301 ///b.example/?gclid=2", ask("/a?token=1&gclid=2"))
}

func TestEachFaultBeginsWithItsLineInTheOrderOfTheFile(t *testing.T) {
	_, err := Parse([]byte("from,to\n/a,/b\n/a,/c\n/d,ftp://e\n/f,\"/g\n"))
	assert.Regexp(t, `^line 3: line 2 redirects .*\nline 4: .*\nline 5: .*put the whole cell in quotes`, err.Error())
	for _, file := range []string{"from,to\n/a,/b\n/caf\xe9,/c\n", "from,to\r/a,/b\r/caf\x8e,/c\r"} {
		_, err = Parse([]byte(file))
		assert.ErrorContains(t, err, "line 3: the text is not UTF-8")
	}
}
