package haproxy

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// The annotations and entries of haproxy-ingress, the community's controller.

func readTarget(r *reader, v dialect.Value)       { r.target = fieldOf(v) }
func readAppRoot(r *reader, v dialect.Value)      { r.appRoot = r.redirectTo(v) }
func readEarlySnippet(r *reader, v dialect.Value) { r.early = r.snippet(headerRules{}, v) }
func readLateSnippet(r *reader, v dialect.Value)  { r.late = r.snippet(headerRules{}, v) }

func readHeaders(r *reader, v dialect.Value) {
	r.headers, r.serviceHeaders = headerRules{}, dialect.Value{}
	if strings.Contains(v.Raw, "%[service]") || strings.Contains(v.Raw, "%[namespace]") {
		r.serviceHeaders = v
	} else {
		readRequestHeaders(r, v)
	}
}

// headersFor returns the headers of a path, with the controller's variables replaced.
func (r *reader) headersFor(report *dialect.Report, s ingress.Service) headerRules {
	v := r.serviceHeaders
	if !v.Set || !r.Budget.Spend(report, len(v.Raw)) {
		return r.headers
	}
	v.Raw = strings.ReplaceAll(strings.ReplaceAll(v.Raw, "%[service]", s.Name), "%[namespace]", s.Namespace)
	path := *r
	path.Report = *report
	readRequestHeaders(&path, v)
	*report = path.Report
	return path.headers
}

var pathTypes = map[string]route.PathType{"begin": route.TextPrefix, "exact": route.Exact, "prefix": route.Prefix, "regex": route.Regex}

func readPathType(r *reader, v dialect.Value) {
	if kind, ok := pathTypes[strings.ToLower(v.Text)]; ok {
		r.pathType = kind
	} else {
		r.Fail(v.Class, CodeValue, v.Origin(), "%.64q is not a path type: write begin, exact, prefix or regex", v.Text)
	}
}

// redirectTo returns a redirect to the value of v, or nil if that is invalid.
func (r *reader) redirectTo(v dialect.Value) *ingress.Redirect {
	redirect := &ingress.Redirect{Location: v.Text}
	if err := judge.Redirect(redirect, r.cluster); err != nil {
		r.Fail(v.Class, CodeValue, v.At(0), "%v", err)
		return nil
	}
	return redirect
}

func readRedirectTo(r *reader, v dialect.Value) {
	r.redirect = r.redirectTo(v)
	if r.redirect != nil && r.in.Default == nil {
		r.dead("redirect-to redirects every request", "rewrite-target", "headers", "ssl-redirect")
	}
}

func readRedirectFrom(r *reader, v dialect.Value) {
	host := strings.ToLower(v.Text)
	isOwn := func(p ingress.PathRule) bool { return strings.EqualFold(p.Host, host) }
	if _, err := hostname.ParseName(strings.TrimPrefix(host, "*.")); err != nil {
		r.Fail(v.Class, CodeValue, v.At(0), "%.64q is not a valid host: %v", v.Text, err)
	} else if r.aliases != nil && slices.Contains(r.aliases.Names, host) || slices.ContainsFunc(r.paths, isOwn) {
		r.dead("the Ingress serves this host itself", v.Name)
	} else {
		r.redirectFrom = field{host, v.Origin()}
	}
}

func readProtocol(r *reader, v dialect.Value) {
	r.impliesTLS, r.protocol = false, protocols[strings.ToLower(v.Text)]
	switch strings.ToLower(v.Text) {
	case "h1", "http", "h2", "grpc":
	case "h1-ssl", "https", "h2-ssl", "grpcs":
		r.impliesTLS = true
	case "fcgi", "fcgi-ssl":
		r.Fail(class.Rewrite, CodeNotTranslated, v.Origin(), "the Service expects FastCGI, not HTTP: %v", dialect.Handle(v.Name))
	default:
		r.Error(CodeValue, v.Origin(), "%.64q is not a protocol, so h1 applies: write h1, h1-ssl, h2, h2-ssl, grpc or grpcs", v.Text)
	}
}

func readSecureSNI(r *reader, v dialect.Value) {
	if v.Text != "host" && v.Text != "sni" {
		readServerName(r, v)
		return
	}
	r.serverName = ""
	r.Note(CodeIgnored, v.Origin(), "the server name comes from each request, so the proxy has to set it")
}

func readBodySize(r *reader, v dialect.Value) {
	var err error
	if v.Text == "unlimited" {
		r.bodySize = -1
	} else if r.bodySize, err = ingress.ParseSize(v.Text); err != nil {
		r.Error(CodeValue, v.Origin(), "%v; no limit is set", err)
	}
}

// acmePath begins the Ingress paths that the controller does not redirect by default.
const acmePath = controllers.ACMEPath

// writeCommunity writes the entries of an Ingress that r has read.
func (r *reader) writeCommunity() {
	r.writeRedirectFrom()
	hasTLS, rooted := dialect.TLSHosts(r.in), make(map[string]bool)
	for i := range r.paths {
		p := &r.paths[i]
		s, report := r.service(p), &dialect.Report{Out: r.Out, Source: p.Source}
		r.affect(report)
		if s != r {
			s.affect(report)
		}
		r.Budget.Admit(report)
		host := r.shared.hosts[dialect.HostKey(p.Host)]
		always := r.Get("ssl-always-add-https").Bool() || r.compat && host.always
		redirectsWithoutTLS := always && r.Get("ssl-always-follow-redirect").Bool()
		listedInTLS := !r.refuses && hasTLS(p.Host) || r.compat && host.tls
		secure := redirectsWithoutTLS || listedInTLS
		root := route.Pattern{Host: p.Host, Path: "/", Type: route.Exact}
		closedByHost := r.shared.hosts.guardOf(p.Host).closes(report)
		if !closedByHost && !p.Default {
			r.writeAppRoot(p.Source, p.Host, secure, rooted)
		}
		s.findRejection(report, p)
		s = s.withBackend(report, p)
		pattern, ok := r.communityPattern(report, p)
		if !ok || report.Omitted() {
			continue
		}
		e := s.communityEntry(report, p, pattern)
		hasHTTPS := p.Host == "" || host.tls || always || dialect.KeepsHTTPS(r.cluster)
		if r.refuses && !hasHTTPS && e.Redirect == nil {
			e.When.Scheme = "http" // the controller does not serve this host over https
		}
		l := r.location(p, report)
		https := s.communityHTTPS(secure && !dialect.HasListedPrefix(p.Path, r.Get("no-tls-redirect-locations").Text))
		l.redirects = https != nil
		// redirect-to comes before the redirect to https, and app-root brings its own for "/".
		answersItself := report.Closed() || e.Redirect != nil || e.Response != nil
		takenByAppRoot := r.appRoot != nil && pattern == root
		if answersItself || takenByAppRoot {
			https = nil
		}
		r.write(l, e, https)
	}
	r.Budget.Charge() // it counts the problems of the last path, so it must run before any is removed
	// The controller skips a rule without paths, but not a host in spec.tls. The
	// warning about such a rule is withdrawn if its host redirects.
	own := slices.DeleteFunc(r.Out.Problems[r.first:], func(p ingress.Problem) bool {
		if p.Code != ingress.CodeNoRule || p.Source.Rule < 0 {
			return false
		}
		host := r.in.Rules[p.Source.Rule].Host
		if !hasTLS(host) || !r.shared.hosts[dialect.HostKey(host)].tls {
			return false
		}
		return r.writeAppRoot(r.in.At(p.Source.Rule, 0, ""), host, true, rooted)
	})
	r.Out.Problems = r.Out.Problems[:r.first+len(own)]
	if len(r.paths) == 0 {
		r.dead("no rule has a path", "redirect-to")
	}
	if len(rooted) == 0 && (len(r.paths) == 0 || r.paths[0].Default) {
		r.dead("no rule has a path", "app-root")
	}
}

// redirects reports whether the app-root and redirect-from of the Ingress apply. In Compat they do
// even if its paths are closed, because the controller redirects before it checks guards.
func (r *reader) redirects() bool { return !r.Omitted() && (r.compat || !r.Closed()) }

// writeAppRoot redirects / of a host that is not yet in done, and reports whether it did.
func (r *reader) writeAppRoot(at ingress.Source, host string, secure bool, done map[string]bool) bool {
	if r.appRoot == nil || done[strings.ToLower(host)] || !r.redirects() {
		return false
	}
	done[strings.ToLower(host)] = true
	if host == "" {
		r.Warn(CodeDefect, r.Get("app-root").Origin(), "the controller does not apply this to a rule without a host: give the rule a host")
		if r.refuses {
			return false
		}
	}
	https := r.communityHTTPS(secure)
	if r.refuses { // spreadAppRoots removes this redirect again where it does not apply
		https = &dialect.HTTPS{Status: r.Get("ssl-redirect-code").Int, Origin: r.Get("app-root").Origin()}
	}
	root := route.Pattern{Host: host, Path: "/", Type: route.Exact}
	r.write(location{role: asAppRoot, community: true}, dialect.AppRoot(at, root, r.appRoot), https)
	return true
}

// communityHTTPS returns the redirect to https of an eligible path, or nil.
func (r *reader) communityHTTPS(eligible bool) *dialect.HTTPS {
	if !eligible || r.sslRedirect.Set && !r.sslRedirect.Bool() {
		return nil
	}
	return &dialect.HTTPS{Status: r.Get("ssl-redirect-code").Int, Origin: r.sslRedirect.Origin()}
}

// communityPattern returns the pattern of p, if it has one.
func (r *reader) communityPattern(report *dialect.Report, p *ingress.PathRule) (pattern route.Pattern, ok bool) {
	pattern = r.pattern(p)
	if pattern.Type == route.Regex {
		if _, err := regex.Parse(p.Path); err != nil {
			ok = report.Unroutable(&pattern, CodeRegexp, dialect.Advance(pathField, err.Offset), err)
			return pattern, ok
		}
		pattern.Path = regex.FromPrefixMatch(p.Path)
	}
	if pattern.Type == route.Prefix && isWildcard(p.Host) && p.Path != "/" {
		report.Note(CodeDefect, pathField, "under a wildcard host, the controller matches this prefix as text")
		if r.refuses && !report.Protected() || r.compat && !strings.HasSuffix(p.Path, "/") {
			pattern.Type = route.TextPrefix
		}
	}
	ok = report.Routable(&pattern, r.cluster, CodeRegexp)
	return pattern, ok
}

// communityEntry returns the entry that redirects, forwards or closes p.
func (r *reader) communityEntry(report *dialect.Report, p *ingress.PathRule, pattern route.Pattern) ingress.Entry {
	headers := r.headersFor(report, p.Backend.Service)
	if r.redirectsPath(report, p) {
		return r.redirectEntry(report, p, pattern)
	}
	if report.Closed() {
		return report.ClosedEntry(p, pattern)
	}
	e := r.entry(p, pattern)
	report.Finish(&e)
	r.setHeaders(&e, headers)
	if r.target.text == "" {
		return e
	}
	if r.Get("rewrite-target").Set {
		report.Where = r.Where
	}
	actions, bad := targetActions(report, r.cluster, r.target, p.Path, pattern.Type)
	if bad.failed(report, class.Rewrite) {
		return report.ClosedEntry(p, pattern)
	}
	for _, action := range actions {
		e.Rules = append(e.Rules, rewrite.Rule{Action: action, Origin: r.target.at})
	}
	return e
}

// redirectsPath reports whether redirect-to applies to p.
func (r *reader) redirectsPath(report *dialect.Report, p *ingress.PathRule) bool {
	exemptAsDefault := p.Default && r.refuses
	guardComesFirst := !r.compat && report.Closed()
	if r.redirect == nil || exemptAsDefault || guardComesFirst {
		return false
	}
	return !dialect.HasListedPrefix(p.Path, r.Get("no-redirect-locations").Text)
}

// redirectEntry returns the entry of a path with redirect-to. The controller answers
// that in its frontend, before guards and CORS.
func (r *reader) redirectEntry(report *dialect.Report, p *ingress.PathRule, pattern route.Pattern) ingress.Entry {
	e := ingress.Entry{Source: p.Source, Pattern: pattern}
	if !r.compat {
		e = r.entry(p, pattern)
		report.Finish(&e)
	}
	if p.Host == "" && !p.Default {
		report.Warn(CodeDefect, pathField, "the controller answers 404 instead of applying redirect-to to a rule without a host: give the rule a host")
		if r.refuses {
			e.Response = &ingress.Response{Status: 404}
			return e
		}
	}
	e.Redirect = &ingress.Redirect{Status: r.Get("redirect-to-code").Int, Location: r.redirect.Location}
	return e
}

// writeRedirectFrom redirects another host to the first host of the Ingress. Like a
// default backend, the entry gets only the requests that no path matches.
func (r *reader) writeRedirectFrom() {
	from := r.redirectFrom
	first := slices.IndexFunc(r.paths, func(p ingress.PathRule) bool { return !p.Default && p.Host != "" })
	if first < 0 {
		r.dead("no rule has a host", "server-alias", "redirect-from")
	}
	if first < 0 || from.text == "" || !r.redirects() {
		return
	}
	host, report := r.paths[first].Host, r.For(r.paths[first].Source)
	if strings.HasPrefix(host, "*.") {
		report.Error(CodeValue, from.at, "%s cannot be redirected to the wildcard %.64q: put a rule for a single host first", from.text, host)
		return
	}
	r.shared.add(location{role: asRedirectFrom, community: true}, ingress.Entry{
		Source:   r.in.At(report.Source.Rule, -1, "redirect-from"),
		Pattern:  route.Pattern{Host: from.text, Path: "/"},
		Redirect: &ingress.Redirect{Status: r.Get("redirect-from-code").Int, Rules: []rewrite.Rule{{Action: rewrite.SetHost(host), Origin: from.at}}},
	})
	if i := slices.IndexFunc(r.paths, func(p ingress.PathRule) bool { return p.Host != "" && !strings.EqualFold(p.Host, host) }); i >= 0 {
		report.Source = r.paths[i].Source
		report.Warn(CodeDead, from.at, "%s is redirected only to the first host, %s: write one Ingress for each host", from.text, host)
	}
}
