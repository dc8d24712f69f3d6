package haproxy

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var pathField = rewrite.Origin{Key: "path"}

// targetActions returns the actions of haproxy-ingress's rewrite-target for a path.
// Warnings go to r.
func targetActions(r *dialect.Report, c *ingress.Cluster, to field, path string, kind route.PathType) ([]rewrite.Action, *fault) {
	if i := strings.IndexAny(to.text, `"' `); i >= 0 {
		return nil, &fault{CodeValue, dialect.Advance(to.at, i), fmt.Errorf("the controller rejects spaces and quotes: write %%%%%02X", to.text[i])}
	}
	if kind == route.Regex {
		p, bad := newReplacement(r, c, field{regex.Anchor(path), pathField}, to)
		if bad != nil {
			return nil, bad
		}
		return []rewrite.Action{p.action()}, nil
	}
	target, bad := to.literal()
	bad = cmp.Or(bad, validate(rewrite.SetPath(target), to.at, c))
	if bad != nil {
		return nil, bad
	}
	prefix, slash := strings.CutSuffix(path, "/")
	newPrefix, newSlash := strings.CutSuffix(target, "/")
	extraSlash := newSlash && !slash && target != "/"
	if extraSlash && kind != route.Exact {
		r.Warn(CodeDoubleSlash, dialect.Advance(to.at, len(to.text)-1), "HAProxy would rewrite %s/x with two slashes; here it gets one: end both the path and the target with a slash, or neither", path)
	}
	switch {
	case path == "/" && target == "/":
		return nil, nil
	case path == "/":
		return []rewrite.Action{rewrite.AddPathPrefix(newPrefix)}, nil
	case extraSlash && kind == route.TextPrefix:
		return []rewrite.Action{rewrite.ReplacePathText(path, target)}, nil
	case extraSlash: // the path itself gets the target's slash too
		return []rewrite.Action{rewrite.TrimPathPrefix(path), rewrite.AddPathPrefix(newPrefix)}, nil
	}
	return []rewrite.Action{replacePrefix(prefix, newPrefix, kind != route.TextPrefix)}, nil
}
