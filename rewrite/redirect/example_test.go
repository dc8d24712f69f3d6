package redirect_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func ExampleList_Find() {
	list, err := redirect.Compile([]redirect.Rule{
		{Host: "{lang}.old.example", Path: `^/wiki(.*)`, To: "https://${lang}.new.example$1"},
		{Path: `^/terms/(.+)$`, Unless: []string{`\.pdf$`}, To: "/glossary#$1", Status: 302},
		{Path: `^/docs/?$`, To: "/docs/"},
		{Path: `^/forum/`, Status: 410},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, target := range []string{"/wiki/a?b=1", "/wiki.other.example", "/terms/cache?b=1", "/terms/all.pdf", "/docs/", "/forum/7"} {
		u, _ := rewrite.ParseTarget("https", "de.old.example", target)
		err := new(rewrite.Input).Clean(&u, nil)
		if err != nil {
			log.Fatal(err) // a server would answer 400
		}
		answer, err := list.Find(u)
		fmt.Printf("%+v %v\n", answer, err)
	}
	// Output:
	// {Rule:0 Status:301 Location:https://de.new.example/a?b=1} <nil>
	// {Rule:0 Status:301 Location:https://de.new.example/.other.example} <nil>
	// {Rule:1 Status:302 Location:/glossary?b=1#cache} <nil>
	// {Rule:-1 Status:0 Location:} <nil>
	// {Rule:2 Status:0 Location:} <nil>
	// {Rule:3 Status:410 Location:} <nil>
}

func ExampleList_FindRequest() {
	list, err := redirect.Compile([]redirect.Rule{
		{Path: `^/log$`, Query: []string{`(?:^|&)h=(?P<branch>[^&]+)`}, To: "/commits/${branch}", DropQuery: true},
		{Path: `^/log$`, Headers: map[string]string{"Accept": `application/atom\+xml`}, To: "/commits.atom", Status: 303},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, target := range []string{"/log?h=stable/2.0", "/log?h=../admin"} {
		r := httptest.NewRequest("GET", target, nil)
		r.Header.Set("Accept", "application/atom+xml")
		u, _ := rewritehttp.URL(r)
		err := new(rewrite.Input).Clean(&u, nil)
		if err != nil {
			log.Fatal(err) // a server would answer 400
		}
		answer, err := list.FindRequest(u, rewritehttp.Of(r))
		fmt.Printf("%+v %v\n", answer, err)
	}
	// Output:
	// {Rule:0 Status:301 Location:/commits/stable/2.0} <nil>
	// {Rule:1 Status:303 Location:/commits.atom?h=../admin} <nil>
}

func ExampleCompile() {
	var rules []redirect.Rule
	err := json.Unmarshal([]byte(`[{"path": "^/old$", "to": "/new"}, {"path": "^/a$", "status": 302}]`), &rules)
	if err != nil {
		log.Fatal(err)
	}
	_, err = redirect.Compile(rules, nil)
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	for _, fault := range faults {
		fmt.Println(fault)
	}
	// Output: rule 1: status: 302 needs a target: write To, or a status such as 410
}

func ExampleList_Lint() {
	list, err := redirect.Compile([]redirect.Rule{{Path: `^/blog/(.*)$`, To: "/news/:splat"}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, warning := range list.Lint() {
		fmt.Println(warning)
	}
	// Output: rule 0: to: "/news/:splat" inserts :splat as literal text: write $1 for the first capture
}
