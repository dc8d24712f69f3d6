package bfe

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

const (
	prefix    = "bfe.ingress.kubernetes.io/"
	keyWeight = prefix + "balance.weight"
)

var table = dialect.New(dialect.Table[*settings]{
	Controller: dialect.BFE,
	Codes:      dialect.Codes{Unknown: CodeUnknown, Duplicate: CodeUnknown},
	KeepBlank:  true,
	// The controller's own documentation has these names, but it does not read them.
	Misnomers: map[string]string{"redirect.status": "redirect.response-status", "redirect.target": "redirect.url-set"},
	Canonical: func(key string) string {
		if lower := strings.ToLower(key); strings.HasPrefix(lower, annotation.DefaultPrefix) {
			return lower // package annotation reports the letter case
		}
		return key
	},
	Rows: []dialect.Row[*settings]{
		{Name: "rewrite-url.*", Class: class.Rewrite, Read: (*settings).readRewrites, Exact: dialect.Always,
			Doc: "Rewrites the host, path or query. Package annotation documents the ten names."},
		{Name: "router.header", Class: class.Route, Read: (*settings).readHeader, Exact: dialect.Always,
			Doc: "`name: value`. Matches only requests with this header."},
		{Name: "router.cookie", Class: class.Route, Read: (*settings).readCookie, Exact: dialect.Always,
			Doc: "`name: value`. Matches only requests with this cookie."},
		{Name: "redirect.url-set", Class: class.Redirect, Read: redirectBy(setURL), Exact: dialect.Always,
			Doc: "Redirects to this URL or path."},
		{Name: "redirect.url-from-query", Class: class.Redirect, Read: redirectBy(fromQuery), Exact: dialect.Always,
			Doc: "Redirects to the value of this query parameter, if Options.RedirectHosts allows it."},
		{Name: "redirect.url-prefix-add", Class: class.Redirect, Read: redirectBy(addPrefix), Exact: dialect.Always,
			Doc: "Redirects to this URL or path, followed by the request's path."},
		{Name: "redirect.scheme-set", Class: class.Scheme, Read: redirectBy(setScheme), Exact: dialect.Always,
			Doc: "Redirects requests to this scheme, http or https, unless they already use it."},
		{Name: "redirect.response-status", Class: class.Redirect, Read: (*settings).readStatus, Exact: dialect.Always,
			Doc: "The status for the other redirect annotations: 301, 302 (default), 303, 307 or 308."},
		{Name: "balance.weight", Class: class.Split, Read: (*settings).readWeights, Exact: dialect.Always,
			Doc: `{"web": {"a": 80, "b": 20}} shares the requests for Service web between a and b.`},
		{Name: "bfe-ingress-status", Class: class.Harmless, Read: func(*settings, dialect.Value) {}, Exact: dialect.Always,
			Doc: "Written by the controller. It has no effect."},
	},
})

// settings are what the annotations of one Ingress ask for.
type settings struct {
	dialect.Reader[*settings]
	opts *Options
	in   *ingress.Ingress
	c    *ingress.Cluster

	parsed         bool           // the rewrite-url annotations have been read
	rules, forward []rewrite.Rule // of the entries, and of their backends
	strip          rewrite.Rule   // the rule that strips the most segments
	when           route.Conditions
	unmatchable    bool // a condition is invalid, so not even a closed entry has a route
	redirect       *redirect
	groups         map[string]*group
}

// reject closes the paths. The controller rejects such an Ingress as a whole, so
// its requests were never meant to be forwarded without the annotation.
func (s *settings) reject(code ingress.Code, key string, f *fault) {
	s.Fail(class.Rewrite, code, rewrite.Origin{Key: key, Offset: f.at}, "%s", f.detail)
}

// readRewrites reads all rewrite-url annotations at once, because each one's
// order depends on the others.
func (s *settings) readRewrites(dialect.Value) {
	if s.parsed {
		return
	}
	s.parsed = true
	plan, err := annotation.Parse(s.in.Annotations, &annotation.Options{TableOrder: s.opts.TableOrder, Rewrite: judge.Options(s.c)})
	if faults, ok := errors.AsType[annotation.ErrorList](err); ok {
		s.Close(CodeRewrite)
		s.reportRewrites(ingress.Error, faults)
		return
	}
	s.reportRewrites(ingress.Warning, plan.Warnings)
	for _, r := range plan.Rules {
		s.checkStar(r)
		if export.Stripped(r.Action) > export.Stripped(s.strip.Action) {
			s.strip = r
		}
		if r.Hook == rewrite.Forward {
			s.forward = append(s.forward, r)
		} else {
			s.rules = append(s.rules, r)
		}
	}
}

// checkStar reports a "*" in a path, for which the controller refuses the Ingress.
func (s *settings) checkStar(r rewrite.Rule) {
	isPath := slices.Contains([]rewrite.Op{rewrite.OpSetPath, rewrite.OpAddPathPrefix, rewrite.OpTrimPathPrefix}, r.Action.Op())
	if !isPath || !strings.Contains(r.Action.Args()[0], "*") {
		return
	}
	const detail = `%s has a "*", which is not a wildcard here, and the controller refuses it: remove it`
	if path := quote(r.Action.Args()[0]); s.opts.Mode == ingress.Compat && s.opts.RefuseLikeController {
		s.Fail(class.Rewrite, CodeStar, r.Origin, detail, path)
	} else {
		s.Warn(CodeStar, r.Origin, detail, path)
	}
}

func (s *settings) reportRewrites(severity ingress.Severity, list annotation.ErrorList) {
	for _, e := range list {
		p := ingress.Problem{Severity: severity, Code: CodeRewrite, Source: s.Source, Detail: e.Detail, Err: e}
		if errors.Is(e.Err, rewrite.ErrNoAllowedHosts) {
			dialect.Advise(&p, ingress.Suggest(ingress.OptionAllowedHosts))
			p.Detail = "lets the request choose the host: " + p.Remedy.String()
		}
		if e.Key != "" {
			p.Origin = rewrite.Origin{Key: e.Key, Index: e.Index, Offset: e.Offset}
		}
		for _, o := range e.Related {
			if o.Offset >= 0 {
				o.Key += " at offset " + strconv.Itoa(o.Offset)
			}
			p.Detail += " (see " + o.Key + ")"
		}
		s.Out.Problems = append(s.Out.Problems, p)
	}
}

func (s *settings) readHeader(v dialect.Value) { s.when.Headers = s.condition(v, "header") }
func (s *settings) readCookie(v dialect.Value) { s.when.Cookies = s.condition(v, "cookie") }

// condition reads "name: value". The value is literal text, although in BFE a "|"
// splits it and a quote ends it.
func (s *settings) condition(v dialect.Value, kind string) []route.Condition {
	name, value, _ := strings.Cut(v.Text, ":")
	name, value = strings.TrimSpace(name), strings.TrimSpace(value)
	start := len(v.Text) - len(value)
	var f *fault
	switch control := strings.IndexFunc(value, func(r rune) bool { return isControl(r) && r != '\t' }); {
	case v.Text == "":
		return nil
	case name == "":
		f = faultAt(0, `the name is missing: write "name: value"`)
	case value == "":
		f = faultAt(start, `the value is missing: write "name: value"`)
	case control >= 0:
		f = faultAt(start+control, "the value has a control byte, which no request can have: remove it")
	case kind == "cookie" && strings.Contains(value, ";"):
		f = faultAt(start+strings.Index(value, ";"), `the value has a ";", which ends a cookie, so that no request matches: write the value of one cookie`)
	case !token.Is(name):
		f = faultAt(token.Bad(name), "%s is not the name of a %s: write letters, digits and hyphens", quote(name), kind)
	default:
		return []route.Condition{{Name: name, Value: value}}
	}
	s.Fail(v.Class, CodeRouter, v.At(f.at), "%s", f.detail)
	s.unmatchable = true
	return nil
}

// redirectBy returns the function of an annotation that says where to redirect.
func redirectBy(read func(*redirect, string) *fault) func(*settings, dialect.Value) {
	return func(s *settings, v dialect.Value) {
		if s.redirect != nil {
			s.reject(CodeRedirect, v.Key, faultAt(0, "%s is also set, and a request can only be redirected once: remove one", s.redirect.key))
			return
		}
		s.redirect = &redirect{Status: 302, key: v.Key, allowed: s.opts.RedirectHosts}
		if f := s.redirect.set(read, v.Raw, s.c); f != nil {
			s.reject(CodeRedirect, v.Key, f)
		} else if s.redirect.FromQuery != "" && len(s.redirect.Hosts) == 0 {
			s.Warn(CodeRedirectHosts, v.Origin(), "this only redirects to paths of the same host: %v", ingress.Suggest(ingress.OptionRedirectHosts))
		}
	}
}

var statuses = dialect.OneOf("status", "301", "302", "303", "307", "308")

func (s *settings) readStatus(v dialect.Value) {
	switch status, ok := statuses.Parse(cmp.Or(v.Raw, "302")); {
	case s.redirect == nil:
		s.reject(CodeRedirect, v.Key, faultAt(0, "a status needs a redirect: add redirect.url-set, .url-from-query, .url-prefix-add or .scheme-set, or remove it"))
	case !ok:
		s.reject(CodeRedirect, v.Key, faultAt(0, "the status is %s: write %s", quote(v.Raw), statuses.Want))
	default:
		s.redirect.Status = status
	}
}

func (s *settings) readWeights(v dialect.Value) {
	var f *fault
	s.groups, f = parseGroups(v.Raw)
	if f != nil {
		s.reject(CodeWeight, v.Key, f)
	}
}

// Facts implements dialect.Annotated.
func (r rewriter) Facts() map[string]dialect.Facts {
	return map[string]dialect.Facts{r.Name(): table}
}
