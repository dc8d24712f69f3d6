package haproxy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// The annotations and entries of haproxytech's controller.

func readRequestHeaders(r *reader, v dialect.Value) {
	r.addRequestHeaders(&r.headers, v.Origin(), r.headerLines(v)...)
}

func readResponseHeaders(r *reader, v dialect.Value) { r.headers.response = r.headerLines(v) }

// readBackendSnippet adds a Service's snippet to the Ingress's: both apply.
func readBackendSnippet(r *reader, v dialect.Value) { r.late = r.snippet(r.late, v) }

func readServerCA(r *reader, v dialect.Value) {
	readCA(r, v)
	r.impliesTLS = r.impliesTLS || r.caSecret != ""
}

func readServerCertificate(r *reader, v dialect.Value) {
	r.impliesTLS = true
	r.Fail(v.Class, CodeNotTranslated, v.Origin(), "the connection uses TLS, but a client certificate is unsupported: present it in the proxy")
}

func readServerSNI(r *reader, v dialect.Value) {
	readServerName(r, v)
	if r.serverName == "" {
		return
	}
	r.Warn(CodeUnknown, v.Origin(), "the controller has no such annotation and sends no server name; it is applied only here")
	if !r.secure && !r.impliesTLS {
		r.Warn(CodeTLS, v.Origin(), `the connection to the Service is not encrypted: set server-ssl to "true"`)
	}
}

func readSetHost(r *reader, v dialect.Value) {
	if host, bad := fieldOf(v).literal(); !bad.failed(&r.Report, v.Class) {
		r.headers.host = r.hostRule(host, v.Origin())
	}
}

func readPathRewrite(r *reader, v dialect.Value) {
	var seen [][2]string
	for at, line := range v.Items("\n") {
		words := strings.Fields(line)
		format := words[len(words)-1]
		from, to := field{"(.*)", at}, field{format, dialect.Advance(at, len(line)-len(format))}
		if len(words) > 1 {
			from.text = words[0]
		}
		key := [2]string{from.text, to.text}
		switch {
		case len(seen) == maxItems:
			r.Fail(v.Class, CodeValue, at, "there are more than %d lines", maxItems)
			return
		case len(words) > 2:
			r.Fail(v.Class, CodeValue, at, "this line has %d fields: write a replacement, or a regular expression and a replacement", len(words))
		case slices.Contains(seen, key):
			r.Warn(CodeDead, at, "this line repeats an earlier one, and the controller runs it only once: remove it")
		default:
			if p, bad := newReplacement(&r.Report, r.cluster, from, to); !bad.failed(&r.Report, v.Class) {
				r.lines = append(r.lines, p)
			}
		}
		seen = append(seen, key)
	}
}

func readRequestRedirect(r *reader, v dialect.Value) {
	text, bad := fieldOf(v).literal()
	scheme := "http"
	if strings.HasPrefix(text, "https://") {
		scheme = "https"
	}
	host, path, _ := strings.Cut(strings.TrimPrefix(text, scheme+"://"), "/")
	if _, err := hostname.Parse(host); err != nil && bad == nil {
		bad = &fault{CodeValue, v.At(max(0, strings.Index(v.Text, host))), fmt.Errorf("%.64q is not a valid host: %v; write [scheme://]host[:port]", host, err)}
	}
	rules := []rewrite.Rule{{Action: rewrite.SetScheme(scheme), Origin: v.Origin()}, {Action: rewrite.SetHost(host), Origin: v.Origin()}}
	if path != "" {
		rules = append(rules, rewrite.Rule{Action: rewrite.AddPathPrefix("/" + path), Origin: v.Origin()})
		bad = cmp.Or(bad, validate(rules[2].Action, v.At(max(0, strings.LastIndex(v.Text, path))), r.cluster))
	}
	if !bad.failed(&r.Report, v.Class) {
		r.redirect = &ingress.Redirect{Status: r.Get("request-redirect-code").Int, Rules: rules}
		r.dead("request-redirect redirects every request", "path-rewrite", "set-host", "request-set-header")
	}
}

// techHTTPS returns the redirect to https, which spec.tls turns on by default.
func (r *reader) techHTTPS() (h dialect.HTTPS, on bool) {
	on = len(r.in.TLS) > 0
	if on && !r.sslRedirect.Set && !slices.ContainsFunc(r.in.TLS, func(tls ingress.TLS) bool { return len(tls.Hosts) > 0 }) {
		r.Warn(CodeTLS, rewrite.Origin{Key: "tls"}, "the controller ignores an item without hosts, and so does not redirect to https: list the hosts")
		on = !r.refuses
	}
	// The controller takes an invalid value for false, and so does Compat.
	if v := r.Get("ssl-redirect"); v.Set || v.Raw != "" && r.compat {
		on = v.Bool()
	}
	if !on {
		r.dead("ssl-redirect is off", "ssl-redirect-code", "ssl-redirect-port")
		return h, false
	}
	port := r.Get("ssl-redirect-port")
	h = dialect.HTTPS{Status: r.Get("ssl-redirect-code").Int, Port: cmp.Or(port.Text, "443"), Origin: r.sslRedirect.Origin()}
	if code := r.Get("ssl-redirect-code"); h.Status > 303 && !r.compat {
		r.Warn(CodeStatus, code.Origin(), "the controller and Compat mode send %d, which is not documented, and Strict mode sends 302: write 301, 302 or 303", h.Status)
		h.Status = 302
	}
	if r.compat && !port.Set {
		h.Port = "8443"
		r.Note(CodePort, h.Origin, "http is redirected to port 8443, the controller's default; Strict mode uses 443: set ssl-redirect-port")
	}
	return h, true
}

// writeTech writes the entries of an Ingress that r has read.
func (r *reader) writeTech() {
	https, toHTTPS := r.techHTTPS()
	if !r.Get("request-redirect").Set {
		r.dead("request-redirect is not set", "request-redirect-code")
	}
	if len(r.paths) == 0 || r.paths[0].Default {
		r.dead("no rule has a path", "path-rewrite", "set-host", "request-redirect", "ssl-redirect", "request-set-header", "response-set-header")
	}
	r.warnOfTechDefects()
	if at := (rewrite.Origin{Key: "kubernetes.io/ingress.class"}); r.lacksClassName() {
		const text = "the controller does not read this annotation, and so ignores the Ingress: set spec.ingressClassName"
		if r.refuses {
			r.Fail(class.Route, CodeDefect, at, text)
		} else {
			r.Warn(CodeDefect, at, text)
		}
	}
	mainPaths := sync.OnceValue(r.mainPaths)
	for i := range r.paths {
		p := &r.paths[i]
		s, report := r.service(p), &dialect.Report{Out: r.Out, Source: p.Source}
		if !p.Default || r.guarded {
			r.affect(report)
		}
		if s != r {
			s.affect(report)
		}
		if all := r.shared.unconditional; all != nil && len(r.in.Rules) > 0 {
			report.Include(&all.Report)
		}
		if s.routeACL != nil && (p.Default || !mainPaths()[r.pattern(p)]) {
			report.Decline(class.Route, CodeACL, pathField, "its Service has a route-acl, which is supported only beside the same path to another Service: add one")
		}
		r.Budget.Admit(report)
		s.findRejection(report, p)
		s = s.withBackend(report, p)
		pattern := r.techPattern(report, p)
		if !report.Routable(&pattern, r.cluster, CodeRegexp) || report.Omitted() {
			continue
		}
		e, l := s.entry(p, pattern), r.location(p, report)
		if s.routeACL != nil {
			e.When, l.role = *s.routeACL, asVariant
		}
		switch {
		case report.Closed():
		case p.Default:
			s.setHeaders(&e, headerRules{})
			e.CORS = nil // like the header annotations, it applies only to paths
		case r.redirect != nil:
			e.Redirect, e.ResponseHeaders = r.redirect, r.headers.response
		default:
			s.setHeaders(&e, r.headers)
			e.Rules = append(e.Rules, rewriteRules(report, r.lines, pattern, r.compat)...)
		}
		r.applyUnconditional(&e)
		report.Finish(&e)
		if !toHTTPS || p.Default || report.Closed() {
			r.shared.add(l, e)
			continue
		}
		redirect := https.Entry(&e, "ssl-redirect")
		if r.compat {
			redirect.CORS = e.CORS
		}
		r.shared.add(l, redirect, e)
	}
}

// techPattern returns the pattern of p. In Compat or if it is protected, a text prefix loses its final slash.
func (r *reader) techPattern(report *dialect.Report, p *ingress.PathRule) route.Pattern {
	pattern := r.pattern(p)
	if short, cut := strings.CutSuffix(p.Path, "/"); cut && short != "" && pattern.Type == route.TextPrefix {
		modes := "the controller and Compat mode drop the final slash, so %.64q and %.64q match too; in Strict mode they do not"
		if report.Protected() {
			modes = "the controller drops the final slash, so %.64q and %.64q are protected too"
		}
		report.Warn(CodeSlash, pathField, modes+": remove the slash or use pathType Prefix", short, short+"x")
		if r.compat || report.Protected() {
			pattern.Path = short
		}
	}
	return pattern
}
