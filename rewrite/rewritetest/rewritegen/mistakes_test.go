package rewritegen_test

// The URLs that are generated from a user's rules reveal ordinary mistakes in those rules.

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/leanovate/gopter"
	"github.com/leanovate/gopter/prop"
	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
	"github.com/readdress/readdress/rewrite/rewritetest/rewritegen"
)

// A property is what a user expects of a rewrite.
type property func(in, out rewrite.URL) bool

// A component returns a part of a URL as a backend reads it.
type component func(rewrite.URL) string

func path(u rewrite.URL) string {
	decoded, _ := url.PathUnescape(u.Path)
	return decoded
}

func host(u rewrite.URL) string {
	name, _, _ := strings.Cut(u.Host, ":")
	return strings.TrimSuffix(name, ".")
}

// names has a line for the name of each pair in the query.
func names(u rewrite.URL) (lines string) {
	query, _ := url.ParseQuery(u.RawQuery)
	for name, values := range query {
		lines += strings.Repeat(name+"\n", len(values))
	}
	return lines
}

// changesOnly holds if the URLs whose component does not match expr stay as they are.
func changesOnly(of component, expr string) property {
	re := regexp.MustCompile("(?m)" + expr)
	return func(in, out rewrite.URL) bool { return in == out || re.MatchString(of(in)) }
}

// neverSends holds if the component of no result matches expr.
func neverSends(of component, expr string) property {
	re := regexp.MustCompile("(?m)" + expr)
	return func(_, out rewrite.URL) bool { return !re.MatchString(of(out)) }
}

type mistake struct {
	wrong, right []rewrite.Rule
	holds        property
}

// instead is the mistake of writing one action for another.
func instead(wrong, right rewrite.Action, holds property) mistake {
	return mistake{[]rewrite.Rule{{Action: wrong}}, []rewrite.Rule{{Action: right}}, holds}
}

// before is the mistake of running a before b.
func before(a, b rewrite.Action, holds property) mistake {
	return mistake{[]rewrite.Rule{{Action: a}, {Action: b}}, []rewrite.Rule{{Action: b}, {Action: a}}, holds}
}

var (
	denyAdmin = rewrite.ReplacePathPrefix("/admin", "/denied")
	trimShop  = rewrite.TrimPathPrefix("/shop")
	moveFeed  = rewrite.RewritePath(`^/new/feed$`, "/rss")
	noFeed    = neverSends(path, `^/new/feed$`)
	noAdmin   = neverSends(path, `^/admin(/|$)`)
)

var mistakes = map[string]mistake{
	"expression without ^": instead(
		rewrite.RewritePath(`/shop/(.*)`, "/$1"), rewrite.RewritePath(`^/shop/(.*)`, "/$1"), changesOnly(path, `^/shop/`)),
	"expression without $": instead(
		rewrite.RewritePath(`^/health`, "/up"), rewrite.RewritePath(`^/health$`, "/up"), changesOnly(path, `^/health$`)),
	"extension without $": instead(
		rewrite.ReplacePathRegex(`\.php`, ".html"), rewrite.ReplacePathRegex(`\.php$`, ".html"), changesOnly(path, `\.php$`)),
	"alternatives without a group": instead(
		rewrite.RewritePath(`^/faq|/help$`, "/docs"), rewrite.RewritePath(`^/(faq|help)$`, "/docs"), changesOnly(path, `^/(faq|help)$`)),
	"dot without a backslash": instead(
		rewrite.RewritePath(`^/feed.xml$`, "/rss"), rewrite.RewritePath(`^/feed\.xml$`, "/rss"), changesOnly(path, `^/feed\.xml$`)),
	"star for a plus": instead(
		rewrite.RewritePath(`^/p(\d*)$`, "/posts/$1"), rewrite.RewritePath(`^/p(\d+)$`, "/posts/$1"), neverSends(path, `^/posts/$`)),
	"final slash forgotten": instead(
		rewrite.RewritePath(`^/admin$`, "/denied"), rewrite.RewritePath(`^/admin/?$`, "/denied"), neverSends(path, `^/admin/?$`)),
	"case forgotten": instead(
		rewrite.RewritePath(`^/admin$`, "/denied"), rewrite.RewritePath(`(?i)^/admin$`, "/denied"), neverSends(path, `(?i)^/admin$`)),
	"bare prefix forgotten": instead(
		rewrite.RewritePath(`^/admin/(.*)$`, "/denied/$1"), denyAdmin, neverSends(path, `^/admin$`)),
	"bare prefix forgotten by a template": instead(
		rewrite.RewritePathTemplate("/admin/{rest...}", "/denied/{rest}"), denyAdmin, neverSends(path, `^/admin$`)),
	"hyphen forgotten": instead(
		rewrite.RewritePath(`^/blog/(\w+)$`, "/posts/$1"), rewrite.RewritePath(`^/blog/([\w-]+)$`, "/posts/$1"), neverSends(path, `^/blog/\w+-\w+$`)),
	"hyphen forgotten before other text": instead(
		rewrite.RewritePath(`^/(\w+)\.php$`, "/$1"), rewrite.RewritePath(`^/([\w-]+)\.php$`, "/$1"), neverSends(path, `^/\w+-\w+\.php$`)),
	"text for a prefix": instead(rewrite.TrimPathText("/shop"), trimShop, changesOnly(path, `^/shop(/|$)`)),

	"prefix before a prefix":      before(denyAdmin, trimShop, noAdmin),
	"prefix before an expression": before(denyAdmin, rewrite.RewritePath(`^/shop/(.*)`, "/$1"), noAdmin),
	"prefix before a template":    before(denyAdmin, rewrite.RewriteURL("/shop/{rest...}", "/{rest}"), noAdmin),
	"prefix before any segment":   before(denyAdmin, rewrite.StripPathSegments(1), noAdmin),
	"prefix before LowerPath":     before(denyAdmin, rewrite.LowerPath(), noAdmin),
	"expression before a prefix":  before(rewrite.RewritePath(`(?i)^/admin(/|$)`, "/denied"), trimShop, noAdmin),
	"template before a prefix":    before(rewrite.RewritePathTemplate("/admin/", "/denied"), trimShop, neverSends(path, `^/admin/`)),

	"page before its folder's renaming": before(moveFeed, rewrite.ReplacePathPrefix("/old", "/new"), noFeed),
	"page before a renaming expression": before(moveFeed, rewrite.RewritePath(`^/old/(.*)`, "/new/$1"), noFeed),
	"page before an added prefix":       before(moveFeed, rewrite.AddPathPrefix("/new"), noFeed),
	"host before its domain's renaming": before(
		rewrite.ReplaceHostSuffix("blog.new.example", "blog.example"), rewrite.ReplaceHostSuffix("old.example", "new.example"),
		neverSends(host, `^blog\.new\.example$`)),

	"the same prefix twice": {
		[]rewrite.Rule{{Action: trimShop}, {Action: trimShop}}, []rewrite.Rule{{Action: rewrite.Last(trimShop)}, {Action: trimShop}},
		func(in, out rewrite.URL) bool {
			return strings.Count(path(in), "shop") <= strings.Count(path(out), "shop")+1
		},
	},

	"template without {$}": instead(
		rewrite.RewritePathTemplate("/docs/", "/start"), rewrite.RewritePathTemplate("/docs/{$}", "/start"), changesOnly(path, `^/docs/$`)),
	"template for only one segment": instead(
		rewrite.RewriteURL("/admin/{page}", "/denied"), rewrite.RewriteURL("/admin/{page...}", "/denied"), neverSends(path, `^/admin/`)),
	"template without its host": instead(
		rewrite.RewriteURL("/cart", "/basket"), rewrite.RewriteURL("shop.example/cart", "/basket"), changesOnly(host, `^shop\.example$`)),

	"one label for all subdomains": instead(
		rewrite.RewriteURL("{a}.old.example/{rest...}", "{a}.new.example/{rest}"), rewrite.ReplaceHostSuffix("old.example", "new.example"),
		neverSends(host, `\..+\.old\.example$`)),
	"all subdomains for one host": instead(
		rewrite.ReplaceHostSuffix("old.example", "new.example"), rewrite.RewriteURL("old.example/{rest...}", "new.example/{rest}"),
		changesOnly(host, `^old\.example$`)),
	"wide suffix before a narrow one": before(
		rewrite.ReplaceHostSuffix("old.example", "new.example"), rewrite.ReplaceHostSuffix("eu.old.example", "eu.example"),
		neverSends(host, `eu\.new\.example$`)),

	"name for a prefix":        instead(rewrite.DeleteQuery("utm_"), rewrite.DeleteQueryPrefix("utm_"), neverSends(names, `^utm_`)),
	"prefix for a name":        instead(rewrite.DeleteQueryPrefix("sid"), rewrite.DeleteQuery("sid"), changesOnly(names, `^sid$`)),
	"adding for setting":       instead(rewrite.AddQuery("role", "guest"), rewrite.SetQuery("role", "guest"), neverSends(names, `^role\nrole$`)),
	"deleting before renaming": before(rewrite.DeleteQuery("token"), rewrite.RenameQuery("key", "token"), neverSends(names, `^token$`)),
	"the client's pair stays": instead(
		rewrite.RewritePathTemplate("/u/{id}", "/user?id={id}"), rewrite.RewriteURL("/u/{id}", "/user?id={id}"),
		func(in, out rewrite.URL) bool { return in == out || !strings.Contains(names(out), "id\nid\n") }),
}

// on returns a test of one URL. A URL that the rules refuse reaches no backend, and so passes.
func (holds property) on(rules []rewrite.Rule) func(rewrite.URL) bool {
	program := rewrite.MustCompile(rules, &rewrite.Options{AllowedHosts: []string{"*.new.example"}})
	return func(in rewrite.URL) bool {
		out := in
		_, err := program.Apply(rewrite.AfterLocation, &out, nil)
		return err != nil || holds(in, out)
	}
}

const urlsPerMistake = 3000

func TestALoopFindsEachMistake(t *testing.T) {
	failures := func(t *testing.T, rules []rewrite.Rule, holds property) (urls []rewrite.URL) {
		random, passes := testseed.Rand(t, 1, 2), holds.on(rules)
		for range urlsPerMistake {
			u := rewritetest.CleanURLFor(random, rules)
			if !passes(u) {
				urls = append(urls, u)
			}
		}
		return urls
	}
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			assert.NotEmpty(t, failures(t, m.wrong, m.holds), "the wrong rules pass")
			assert.Empty(t, failures(t, m.right, m.holds), "the right rules fail")
		})
	}
}

func TestGopterFindsEachMistake(t *testing.T) {
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			check := func(rules []rewrite.Rule) *gopter.TestResult {
				return prop.ForAll(m.holds.on(rules), rewritegen.CleanURLFor(rules)).Check(seeded(t, urlsPerMistake))
			}
			assert.Equal(t, gopter.TestFailed, check(m.wrong).Status)
			assert.Equal(t, gopter.TestPassed, check(m.right).Status)
		})
	}
}
