package traefik

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func (r *router) readRuleType(v dialect.Value) {
	matcher, strips := strings.CutSuffix(strings.ToLower(v.Text), "strip")
	if matcher == "path" {
		r.matcher = dialect.Value{Key: v.Key, Text: matchPath, Set: true}
	} else if matcher != "pathprefix" {
		r.Fail(v.Class, CodeRefused, v.Origin(), "rule type %.64q is unsupported: write PathPrefix, PathPrefixStrip, Path or PathStrip", v.Text)
	}
	r.target = dialect.Value{Key: v.Key, Set: strips}
}

func (r *router) readRewriteTarget(v dialect.Value) {
	switch fault := judge.Action(rewrite.ReplacePathText("/x", v.Text), r.cluster); {
	case r.target.Set:
		r.Fail(v.Class, CodeRefused, v.Origin(), "the rule type already strips the path: use only one of the two")
	case v.Text[0] != '/':
		r.Fail(v.Class, CodeValue, v.Origin(), "%.64q does not begin with a slash: add one", v.Text)
	case fault != nil:
		r.Fail(v.Class, CodeValue, v.At(max(0, fault.Offset)), "%v", fault.Err)
	default:
		r.target = v
	}
}

// replaceMatch returns the action that replaces what p matches with target, or
// the zero Action if that changes nothing.
func replaceMatch(p route.Pattern, target string) rewrite.Action {
	path, slashed := strings.CutSuffix(p.Path, "/")
	if slashed {
		target = strings.TrimSuffix(target, "/")
	}
	root, bySegment := target == "" || target == "/", p.Type != route.TextPrefix
	switch {
	case path == "" && root:
		return rewrite.Action{}
	case path == "":
		return rewrite.AddPathPrefix(target)
	case root && bySegment:
		return rewrite.TrimPathPrefix(path)
	case root:
		return rewrite.TrimPathText(path)
	case bySegment:
		return rewrite.ReplacePathPrefix(path, target)
	}
	return rewrite.ReplacePathText(path, target)
}

func (r *router) readRedirectEntryPoint(v dialect.Value) {
	switch {
	case r.redirects.byScheme != nil:
		r.Warn(CodeDead, v.Origin(), "a redirectScheme middleware overrides this annotation: remove it")
	case v.Text != "https" && v.Text != "websecure":
		r.Fail(v.Class, CodeRefused, v.Origin(), "the scheme and port of entry point %.64q are unknown: use a redirectScheme middleware", v.Text)
	default:
		to := r.newRedirect(r.Get("redirect-permanent").Bool())
		to.Rules = schemeRules("https", "", v.Origin())
		r.v1Redirects.byScheme, r.v1Redirects.from = to, "http"
	}
}

func (r *router) readRedirectRegex(v dialect.Value) {
	if r.redirects.byURL != nil {
		r.Warn(CodeDead, v.Origin(), "a redirectRegex middleware overrides this annotation: remove it")
		return
	}
	s, with := step{router: r, at: v.Origin(), failure: v.Class}, r.Get("redirect-replacement")
	r.v1Redirects.byURL = s.redirectByURL(v.Text, with.Text, with.Origin(), r.Get("redirect-permanent").Bool())
}

// needs returns the function of an annotation that only configures the named ones.
func needs(names ...string) func(*router, dialect.Value) {
	return func(r *router, v dialect.Value) {
		if !slices.ContainsFunc(names, func(name string) bool { return r.Get(name).Set }) {
			r.Warn(CodeDead, v.Origin(), "this annotation has no effect without %s", strings.Join(names, " or "))
		}
	}
}

func (r *router) readAppRoot(v dialect.Value) {
	to := &ingress.Redirect{Location: v.Text}
	if judge.Redirect(to, r.cluster) != nil {
		r.Fail(v.Class, CodeValue, v.Origin(), "%.64q is not a valid location: write an absolute path", v.Text)
		return
	}
	r.appRoot = to
}
