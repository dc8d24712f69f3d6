package dialect_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func TestReader(t *testing.T) {
	type log = []string
	type keys = map[string]string
	record := func(l *log, v dialect.Value) { *l = append(*l, v.Name+"="+v.Text) }
	table := dialect.New(dialect.Table[*log]{
		Controller: &dialect.Controller{Name: "Test", Prefixes: []string{"new/", "old/"}},
		Codes: dialect.Codes{
			Unknown: "unknown", Value: "value", Ignored: "ignored", Unsupported: "unsupported",
			Omitted: "omitted", Closed: "closed", Duplicate: "duplicate", Misplaced: "misplaced",
		},
		Rows: []dialect.Row[*log]{
			{Name: "target", Aliases: []string{"to"}, Class: class.Rewrite, Read: record},
			{Name: "header.*", Class: class.Route, Read: record},
			{Name: "status", Class: class.Redirect, Type: dialect.Int, Default: "302", Read: record},
			{Name: "protocol", Class: class.Backend, On: dialect.Service, Read: record},
			{Name: "timeout", Class: class.Harmless},
			{Name: "rate", Class: class.Limit},
			{Name: "acl", Class: class.Route},
			{Name: "login", Class: class.Guard, Type: dialect.Bool},
			{Name: "realm", With: "login"},
			{Name: "mine", Class: class.Guard},
		},
	})
	for name, c := range map[string]struct {
		annotations keys
		want        log // the problems, then the calls
		outcome     class.Outcome
	}{
		"default":            {keys{"other/target": "/a", "new/target": " "}, log{"status=302"}, class.Served},
		"order of rows":      {keys{"new/status": " 301 ", "old/to": "/a"}, log{"target=/a", "status=301"}, class.Served},
		"open name":          {keys{"new/header.b": "2", "old/header.a": "1"}, log{"header.a=1", "header.b=2", "status=302"}, class.Served},
		"first prefix wins":  {keys{"old/status": "307", "new/status": "301"}, log{"warning duplicate old/status", "status=301"}, class.Served},
		"invalid":            {keys{"new/status": "x"}, log{"error value new/status", "status=302"}, class.Served},
		"unknown":            {keys{"new/traget": "/a"}, log{"warning unknown new/traget", "status=302"}, class.Served},
		"misplaced":          {keys{"new/protocol": "h2"}, log{"warning misplaced new/protocol", "status=302"}, class.Served},
		"harmless":           {keys{"new/timeout": "1"}, log{"note ignored new/timeout", "status=302"}, class.Served},
		"limit":              {keys{"new/rate": "1"}, log{"warning unsupported new/rate", "status=302"}, class.Warned},
		"route":              {keys{"new/acl": "a"}, log{"error omitted new/acl", "status=302"}, class.Omitted},
		"guard outranks all": {keys{"new/login": "true", "old/acl": "a"}, log{"error closed new/login", "error omitted old/acl", "status=302"}, class.Closed},
		"unreadable guard":   {keys{"new/login": "nope"}, log{"error closed new/login", "status=302"}, class.Closed},
		"guard that is off":  {keys{"new/login": "false", "new/realm": "a"}, log{"note ignored new/realm", "status=302"}, class.Served},
		"handled":            {keys{"old/mine": "a"}, log{"status=302"}, class.Served},
	} {
		r := dialect.Reader[*log]{Out: new(ingress.Translation), Table: table, Handled: []string{"new/mine"}}
		var problems, calls log
		r.Find(dialect.Ingress, c.annotations)
		r.Apply(&calls)
		for _, p := range r.Out.Problems {
			problems = append(problems, fmt.Sprint(p.Severity, " ", p.Code, " ", p.Origin.Key))
		}
		assert.Equal(t, c.want, append(problems, calls...), name)
		assert.Equal(t, c.outcome, r.Outcome, name)
	}
}
