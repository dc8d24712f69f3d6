package diff

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func TestGeneratedPathsMatchTemplates(t *testing.T) {
	g := NewGenerator(new(engine.Config), new(engine.Config), testseed.Of(t, 1))
	for _, template := range []string{"", "/{$}", "/a b/{id}", "/{a}/x/{b}/{rest...}", "/{a}/{$}"} {
		p := route.Pattern{Path: template, Type: route.Template}
		table, err := route.NewTable([]route.Route[int]{{Pattern: p}}, nil)
		require.NoError(t, err)
		for range 50 {
			path := g.path(&p)
			_, ok := table.Lookup("", path)
			require.True(t, ok, "%s does not match %s", template, path)
			require.NotContains(t, path, "{")
		}
	}
}

func TestGeneratedValuesCoverNegations(t *testing.T) {
	g := NewGenerator(new(engine.Config), new(engine.Config), testseed.Of(t, 1))
	for _, test := range []route.Test{route.NotEquals, route.NotBeginsWith, route.NotMatches} {
		c := route.Condition{Name: "a", Test: test, Value: "beta"}
		table, err := route.NewTable([]route.Route[int]{{When: route.Conditions{Query: []route.Condition{c}}}}, nil)
		require.NoError(t, err)
		type outcome struct{ wanted, sent, held bool }
		seen := map[outcome]bool{}
		for i := range 100 {
			u, wanted := rewrite.URL{Path: "/"}, i%2 == 0
			value, sent := g.value(c, wanted)
			if sent {
				u.RawQuery = "a=" + url.QueryEscape(value)
			}
			_, held := table.Match(&u, nil)
			seen[outcome{wanted, sent, held}] = true
		}
		for _, o := range []outcome{{true, true, true}, {true, false, true}, {false, true, false}} {
			assert.True(t, seen[o], "%v never gives %+v", test, o)
		}
	}
}
