package bfe

// The actions of a rule in the data, read.

import (
	"strings"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// maxActions is how many actions a rule may have.
const maxActions = 64

// A call is an action of the data with its parameters converted.
type call struct {
	*command
	args []string
	at   int // offset of the action
}

// calls reads the actions of a rule.
func (r *reader) calls(list jsonread.Value) ([]call, bool) {
	actions := list.Items()
	if len(actions) > maxActions {
		r.fail(CodeAction, actions[maxActions].Offset, "more than %d actions: remove some; the rule is left out", maxActions)
		return nil, false
	}
	var out []call
	good := true
	for _, action := range actions {
		c, does, ok := r.call(action)
		good = good && ok
		if ok && does {
			out = append(out, c)
		}
	}
	return out, good
}

// call reads an action. does is false for one that does nothing in BFE.
func (r *reader) call(n jsonread.Value) (c call, does, ok bool) {
	m, good := r.members(n, "Cmd", "Params")
	if n.Kind() != jsonread.Object || !r.is(m[0], jsonread.String, n, "Cmd", `a command, such as "PATH_SET"`) || !good {
		return c, false, false
	}
	c = call{commandNamed(m[0].Text()), nil, n.Offset}
	if c.command == nil {
		r.fail(CodeAction, m[0].Offset, "%s is no command of mod_rewrite: write one of %s", quote(m[0].Text()), commandNames())
		return c, false, false
	}
	var params []jsonread.Value
	if m[1].Kind() != jsonread.Null {
		if !r.is(m[1], jsonread.List, n, "Params", "a list of strings") {
			return c, false, false
		}
		params = m[1].Items()
	}
	if c.params != anyNumber && len(params) != c.params {
		at := n.Offset
		if m[1].Exists() {
			at = m[1].Offset
		}
		r.fail(CodeParam, at, "%s has %d parameters: write %d", c.name, len(params), c.params)
		return c, false, false
	}
	for _, p := range params {
		switch {
		case p.Kind() != jsonread.String:
			r.fail(CodeParam, p.Offset, "a parameter of %s is %s: write a string", c.name, p.Kind())
			return c, false, false
		case p.Text() == "":
			r.fail(CodeParam, p.Offset, "a parameter of %s is empty: write a value, or remove the action", c.name)
			return c, false, false
		}
		arg, fault := c.param.read(p.Text())
		if fault != "" {
			r.fail(CodeParam, p.Offset, "%s: %s", c.name, fault)
			return c, false, false
		}
		c.args = append(c.args, arg)
	}
	does, ok = r.does(&c, params)
	return c, does, ok
}

// does reports whether BFE does anything of c, and whether what it does can be
// read. It warns of what BFE does otherwise than its parameters say.
func (r *reader) does(c *call, params []jsonread.Value) (does, ok bool) {
	switch c.op {
	case rewrite.OpAddPathPrefix:
		if text := params[0].Text(); !strings.HasSuffix(text, "/") {
			r.report(ingress.Warning, CodeAddGlues, params[0].Locate(len(text)), "BFE puts no slash between %s and the path: it is read with one; write %s", quote(text), quote(text+"/"))
		}
	case rewrite.OpTrimPathPrefix:
		if c.args[0][0] != '/' {
			r.report(ingress.Warning, CodeParam, params[0].Offset, "no path begins with %s, so it trims nothing in BFE: write %s", quote(c.args[0]), quote("/"+c.args[0]))
			return false, true
		}
	case rewrite.OpAddQuery:
		return true, r.isName(c, params[0])
	case rewrite.OpRenameQuery:
		if old := params[0]; strings.ContainsAny(old.Text(), "%+=") {
			r.report(ingress.Warning, CodeParam, old.Offset, "BFE looks for %s as the decoded name and as it is sent, so it never renames it: it is read as the name %s; remove the action, or write a name without escapes",
				quote(old.Text()), quote(c.args[0]))
		}
		return true, r.isName(c, params[1])
	case rewrite.OpDeleteQuery:
		return len(c.args) > 0, true
	}
	return true, true
}

// isName reports whether what BFE puts into the query as the name of a pair
// stays one.
func (r *reader) isName(c *call, param jsonread.Value) bool {
	i := strings.IndexByte(param.Text(), '=')
	if i >= 0 {
		r.fail(CodeParam, param.Locate(i), `%s: the "=" in %s ends the name of the pair: write it as %%3D`, c.name, quote(param.Text()))
	}
	return i < 0
}

func commandNames() string {
	names := make([]string, len(commands))
	for i := range commands {
		names[i] = commands[i].name
	}
	return strings.Join(names, ", ")
}
