package manual_test

// The Go fragments of the README and the manual, which TestManualBlocks finds here.

import (
	"fmt"
	"log"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
)

func Example_apply() {
	program, err := rewrite.Compile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/api", "/v2")}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	// Path is escaped, so never copy it from or to the decoded r.URL.Path.
	u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/a%2Fb", RawQuery: "page=2"}
	err = new(rewrite.Input).Clean(&u, nil) // for each request; it refuses /api/../admin
	if err == nil {
		_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	}
	if err != nil {
		fmt.Println(400, err)
		return
	}
	fmt.Println(u) // https://shop.example/v2/a%2Fb?page=2
	// Output: https://shop.example/v2/a%2Fb?page=2
}

func Example_stickyCanary() {
	backends := []split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}
	picker, err := split.New(backends, &split.Options{Salt: split.Hash("checkout")})
	if err != nil {
		log.Fatal(err)
	}
	backends[0].Weight, backends[1].Weight = 50, 50
	raised, err := picker.With(backends) // a proxy would store it in an atomic.Pointer
	if err != nil {
		log.Fatal(err)
	}
	for _, user := range []string{"user-2", "user-1", "user-5"} {
		before, _ := picker.PickHash(split.Hash(user))
		after, _ := raised.PickHash(split.Hash(user))
		fmt.Println(user, backends[before].Name, backends[after].Name)
	}
	// Output:
	// user-2 stable stable
	// user-1 stable canary
	// user-5 canary canary
}

// What the page on actions says about templates.
func Example_templates() {
	for _, action := range []rewrite.Action{
		rewrite.RewritePathTemplate("/users/{id}", "/show?user={id}"),
		rewrite.RewritePath("^/users/(.*)", "/show?user=$1"),
		rewrite.RewriteURL("{tenant}.shop.example/", "/t/{tenant}/"),
		rewrite.RewriteURL("/users/", "/all/"),
		rewrite.RewriteURL("/users/{$}", "/all/"),
	} {
		u := rewrite.URL{Scheme: "http", Host: "acme.shop.example", Path: "/users/7", RawQuery: "user=9"}
		_, err := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil).Apply(rewrite.AfterLocation, &u, nil)
		fmt.Println(string(u.AppendTarget(nil)), err)
	}
	// Output:
	// /show?user=7&user=9 <nil>
	// /show?user=7&user=9 <nil>
	// /t/acme/users/7?user=9 <nil>
	// /all/7?user=9 <nil>
	// /users/7?user=9 <nil>
}

func Example_conditions() {
	users := route.Pattern{Host: "*.shop.example", Path: "/users/{id}", Type: route.Template}
	beta := route.Conditions{Query: []route.Condition{{Name: "beta", Value: "1"}}}
	table, err := route.NewTable([]route.Route[string]{
		{Pattern: users, Value: "users"},
		{Pattern: users, When: beta, Value: "users-beta"},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, warning := range table.Lint() {
		log.Print(warning)
	}
	u := rewrite.URL{Host: "eu.shop.example", Path: "/users/7", RawQuery: "beta=1"}
	service, ok := table.Match(&u, nil) // for methods, headers and cookies, pass rewritehttp.Of(r)
	fmt.Println(service, ok, users.Param(u.Path, "id"))
	// Output:
	// users-beta true 7
}

func Example_bytes() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/api", "/v2")}, {Action: rewrite.AddQuery("b", "2")}}, nil)

	var input rewrite.Input
	var scratch rewrite.Scratch
	appendRewritten := func(dst, host, target []byte) ([]byte, error) {
		defer scratch.Reuse()
		u, err := rewrite.ParseTarget("https", scratch.String(host), scratch.String(target))
		if err != nil {
			return dst, err
		}
		err = input.Clean(&u, &scratch)
		if err != nil {
			return dst, err
		}
		_, err = program.Apply(rewrite.AfterLocation, &u, &scratch)
		if err != nil {
			return dst, err
		}
		return u.AppendTarget(dst), nil
	}

	var dst []byte
	host, target := []byte("shop.example"), []byte("/api/a%2Fb?a=1")
	allocations := testing.AllocsPerRun(100, func() { dst, _ = appendRewritten(dst[:0], host, target) })
	fmt.Println(string(dst), allocations)
	// Output:
	// /v2/a%2Fb?a=1&b=2 0
}

func TestWhatTheManualSaysOnTheSyntaxThatLintDoesNotKnow(t *testing.T) {
	for _, path := range []string{"/users/<id>", "/users/[id]"} {
		table, err := route.NewTable([]route.Route[int]{{Pattern: route.Pattern{Path: path, Type: route.Template}}}, nil)
		if err != nil || len(table.Lint()) > 0 {
			t.Errorf("the manual says that %s passes in silence: %v, %v", path, err, table.Lint())
		}
	}
}

func TestWhatTheManualSaysOnDuplicateRoutes(t *testing.T) {
	api := route.Pattern{Path: "/api"}
	table, err := route.NewTable([]route.Route[string]{{Pattern: api, Value: "first"}, {Pattern: api, Value: "second"}}, nil)
	require.NoError(t, err)
	assert.Empty(t, table.Lint())
	assert.Len(t, table.Shadows(), 1)
	winner, _ := table.Lookup("shop.example", "/api")
	assert.Equal(t, "first", winner)
}

func TestOnlyLintForReportsAnAnnotationOfAHookThatDoesNotRun(t *testing.T) {
	plan, err := annotation.Parse(map[string]string{annotation.DefaultPrefix + "path-prefix-add": `[{"params": "/v2", "when": "Forward"}]`}, nil)
	require.NoError(t, err)
	program, err := plan.Compile()
	require.NoError(t, err)
	assert.Empty(t, program.Lint())
	assert.Len(t, program.LintFor(rewrite.AfterLocation), 1)
}
