package nginxorg

import (
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var atPath = rewrite.Origin{Key: "path"}

// A location is one path of an object.
type location struct {
	dialect.Report
	o       *object
	pattern route.Pattern
	expr    string // what rewrite-target matches
	groups  int
}

// entry returns the entry that forwards the requests of p, unless p is left out. owner is the
// object to which the controller gives the host.
func (o *object) entry(p *ingress.PathRule, owner *object) (e ingress.Entry, ok bool) {
	l := location{Report: o.For(p.Source), o: o, pattern: route.Pattern{Host: p.Host, Path: p.Path}, expr: "^/"}
	l.Include(&dialect.Report{Outcome: o.blockOutcome(), Reason: CodeUnsupported})
	o.Budget.Admit(&l.Report)
	servedOnForeignHost := owner != o.master && o.opts.Mode != ingress.Compat
	hostIsGuarded := owner.Policies.Guarded() || owner.server.outcome == class.Closed
	isOpen := !l.Omitted() && !l.Protected()
	if servedOnForeignHost && hostIsGuarded && isOpen {
		l.Fail(class.Guard, CodeHost, atPath, "the controller applies another Ingress's guard or server-snippets to this whole host: use a master and minions")
		l.Relate(owner.Source)
	}
	if l.Omitted() || !l.match(p) {
		return e, false
	}
	b, s := p.Backend, o.services[p.Backend.Service.Name]
	rules := l.rules(s)
	if l.Closed() {
		return l.ClosedEntry(p, l.pattern), true
	}
	b.Protocol = s.protocol
	if s.tls {
		b.Scheme = "https"
	}
	made := ingress.Entry{
		Source: p.Source, Pattern: l.pattern, Backends: []ingress.Backend{b}, Rules: rules, Back: o.back, Verbatim: o.verbatim,
		RequestHeaders: slices.Concat(o.location.request, o.request.request, o.master.server.request),
		MaxBodySize:    o.bodySize, Timeouts: o.Timeouts, Retry: o.Retry, Affinity: s.affinity, Policies: l.Policies,
	}
	if o.opts.Mode == ingress.Compat {
		made.BufferRequest, made.Defaults = b.Protocol != ingress.GRPC, compatDefaults[:1:1]
		if made.Retry == nil {
			made.Retry, made.Defaults = &ingress.Retry{OnReset: true, OnTimeout: true}, compatDefaults
		}
	}
	return made, true
}

// compatDefaults names what nginx does without being asked.
var compatDefaults = []string{ingress.SettingRequestBuffering, ingress.SettingRetries}

// match sets the pattern and reports whether the path gets an entry.
func (l *location) match(p *ingress.PathRule) bool {
	o := l.o
	protectsAsText := l.Protected() && !strings.HasSuffix(p.Path, "/")
	matchesAsText := p.Type != "Prefix" || o.opts.Mode == ingress.Compat || protectsAsText
	switch {
	case p.Default:
		l.pattern.Type = route.Regex // which keeps it apart from another Ingress's "/"
	case p.Type == "Exact" && (o.pathRegex != "" || o.target.Set):
		l.Warn(CodePath, atPath, "the controller cannot serve an Exact path with path-regex or rewrite-target: use ImplementationSpecific")
		fallthrough
	case p.Type == "Exact", o.pathRegex == "exact":
		l.pattern.Type = route.Exact
	case o.hasRegex():
		return l.matchRegex()
	case p.Path != "/" && matchesAsText:
		l.pattern.Type = route.TextPrefix
	}
	if strings.ContainsAny(p.Path, `(*$`) {
		l.Warn(CodePath, atPath, "%.64q is matched literally: set nginx.org/path-regex to make it a regular expression", p.Path)
	} else if p.Type == "Prefix" && l.pattern.Type == route.TextPrefix {
		l.Note(CodePath, atPath, "the controller matches this prefix as text; Strict mode matches whole segments, unless the path is protected")
	}
	return l.Routable(&l.pattern, o.cluster, CodePath)
}

func (l *location) matchRegex() bool {
	p := &l.pattern
	p.Type, l.expr = route.Regex, "^"+p.Path
	if expr, err := regex.ParsePCRE(p.Path); err == nil {
		l.groups = expr.Groups()
	} else if !l.Unroutable(p, CodePath, dialect.Advance(atPath, err.Offset), err) {
		return false
	}
	if regex.HasAlternatives(p.Path) {
		p.Path = regex.FromPrefixMatch(".*" + regex.Enclose(l.expr)) // the controller anchors only the first
	}
	if l.o.pathRegex == "case_insensitive" && strings.HasPrefix(p.Path, "/") {
		p.Path, l.expr = regex.Fold(regex.EscapedText(p.Path)), "(?i)"+regex.EscapedText(l.expr) // nginx folds only ASCII
	}
	kept := l.Routable(p, l.o.cluster, CodePath)
	p.Type = route.RegexFirst
	return kept
}

func (l *location) rules(s *service) []rewrite.Rule {
	path, target, replace := l.pattern.Path, l.o.target, rewrite.ReplacePathText
	switch {
	case l.Closed(), !target.Set && s.rewrite == "":
		return nil
	case target.Set:
		return []rewrite.Rule{{Action: rewrite.RewritePath(l.expr, l.template(target)), Origin: target.Origin()}}
	case l.pattern.Type == route.RegexFirst || s.protocol == ingress.GRPC:
		l.Fail(class.Rewrite, CodePath, s.rewriteAt, "nginx rejects this for a regular expression or a gRPC Service: use nginx.org/rewrite-target")
	case l.pattern.Type != route.Exact && strings.HasSuffix(path, "/"):
		if !strings.HasSuffix(s.rewrite, "/") {
			l.Warn(CodePath, s.rewriteAt, "the controller rewrites %.64sx to %.64sx: end the replacement with a slash", path, s.rewrite)
		}
		if l.pattern.Type == route.Prefix && l.o.opts.Mode != ingress.Compat {
			replace = rewrite.ReplacePathPrefix
		}
	}
	return []rewrite.Rule{{Action: replace(path, s.rewrite), Origin: s.rewriteAt}}
}

// template returns the target without the captures that the path lacks.
func (l *location) template(target value) string {
	text := target.Text
	for n := l.groups + 1; n <= 9; n++ {
		text = strings.ReplaceAll(text, "$"+strconv.Itoa(n), "")
	}
	if text != target.Text {
		l.Warn(CodePath, target.Origin(), "the number of groups in the path is %d, so the target is %.64s: check the captures and nginx.org/path-regex", l.groups, text)
	} else if !strings.Contains(text, "$") && l.pattern.Type != route.Exact && !strings.HasSuffix(l.expr, "$") {
		l.Warn(CodePath, target.Origin(), "every matching path becomes %.64s: use a capture or nginx.org/rewrites to keep the rest", text)
	}
	return text
}

// addRedirects applies app-root to an exact "/", and prepares nginx's redirect from
// /tea to a path /tea/.
func (o *object) addRedirects(e *ingress.Entry) {
	p := e.Pattern
	switch bare, slash := strings.CutSuffix(p.Path, "/"); {
	case bare == "" && p.Type == route.Exact:
		e.Redirect = o.master.appRoot
	case slash && (p.Type == route.TextPrefix || p.Type == route.Exact && o.opts.Mode == ingress.Compat):
		o.slashes = append(o.slashes, ingress.Entry{
			Source: dialect.Part(e.Source, "slash"), Pattern: route.Pattern{Host: p.Host, Path: bare, Type: route.Exact},
			Redirect: &ingress.Redirect{Status: 301, Rules: []rewrite.Rule{{Action: rewrite.SetPath(p.Path), Origin: atPath}}},
		})
	}
}
