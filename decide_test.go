package readdress_test

// These tests are not in the file of the Example, which pkg.go.dev would then no longer show as it is.

import (
	"errors"
	"testing"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/split"
)

func TestBackendsAreHiddenFromOtherNamespaces(t *testing.T) {
	table := newTable("blog", nil)
	for range 3 { // one cycle of the split
		backend, err := decide(table, &rewrite.URL{Host: "shop.example", Path: "/api"})
		if !errors.Is(err, split.ErrInvalidBackend) {
			t.Errorf("decide = %q, %v; want %v", backend, err, split.ErrInvalidBackend)
		}
	}
}

func TestAnnotationsRunAtEveryHook(t *testing.T) {
	for _, hook := range []string{"BeforeLocation", "AfterLocation", "Forward"} {
		table := newTable("shop", map[string]string{annotation.DefaultPrefix + "query-delete": `[{"params": ["token"], "when": "` + hook + `"}]`})
		u := rewrite.URL{Host: "shop.example", Path: "/api", RawQuery: "token=x&page=2"}
		_, err := decide(table, &u)
		if err != nil || u.RawQuery != "page=2" {
			t.Errorf("%s: the query is %q, and the error %v", hook, u.RawQuery, err)
		}
	}
}
