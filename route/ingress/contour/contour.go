package contour

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// New returns the Rewriter for Contour's Ingresses. It claims those of class
// contour, and those with an annotation under projectcontour.io/ and no other
// known class. It is safe for concurrent use and does not retain opts. Rewrite
// takes time linear in the Ingresses, and n log n in their regular expressions.
func New(opts *Options) ingress.Rewriter {
	o := cmp.Or(opts, &Options{})
	return &rewriter{o.Mode, o.refuses()}
}

type rewriter struct {
	mode    Mode
	refuses bool // Compat with Options.RefuseLikeController
}

func (*rewriter) Name() string { return defaultClass }

func (rw *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{rw.Name()}, table.Prefixes)
}

func (rw *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) (t ingress.Translation) {
	t.Entries = slices.Grow(t.Entries, len(list))
	s, hasTLS := new(settings), rw.tlsHosts(list, c)
	for _, in := range list {
		if in == nil {
			continue
		}
		*s = settings{Out: &t, Table: table, Verbatim: true}
		paths := s.Open(in, c)
		s.Apply(s)
		for i := range paths {
			p := &paths[i]
			if rw.refuses && p.Default && p.Host != "" {
				continue // in Contour, a default backend does not serve the hosts that have paths
			}
			s.write(p, c, hasTLS(p.Host))
		}
	}
	if rw.mode == Compat {
		regexFirst(&t)
		dialect.LeaveResponses(t.Entries)
	}
	t.Entries = ingress.DefaultsLast(t.Entries)
	return t
}

// tlsHosts returns a function that reports whether the paths of a host are served over https.
// Contour requires that some Ingress lists exactly that host under tls.
func (rw *rewriter) tlsHosts(list []*ingress.Ingress, c *ingress.Cluster) func(host string) bool {
	if !rw.refuses || dialect.KeepsHTTPS(c) {
		return func(string) bool { return true }
	}
	listed := make(map[string]bool)
	for _, in := range list {
		for i := 0; in != nil && i < len(in.TLS); i++ {
			for _, host := range in.TLS[i].Hosts {
				listed[dialect.HostKey(host)] = true
			}
		}
	}
	return func(host string) bool { return host != "" && listed[dialect.HostKey(host)] }
}

func (s *settings) write(p *ingress.PathRule, c *ingress.Cluster, hasTLS bool) {
	connect(&p.Backend, c, "")
	e := ingress.Entry{Source: p.Source, Pattern: route.Pattern{Host: p.Host, Path: p.Path}, Backends: []ingress.Backend{p.Backend}}
	s.CopyTo(&e)
	s.Finish(&e)
	switch {
	case p.Type == "Exact":
		e.Pattern.Type = route.Exact
	case p.Type == "Prefix", p.Path == "/":
	case strings.ContainsAny(p.Path, "^+*[]%"): // which Contour takes for an expression
		e.Pattern.Type = route.Regex
		report := s.For(p.Source)
		if _, err := regex.Parse(p.Path); err != nil {
			if report.Unroutable(&e.Pattern, CodePath, rewrite.Origin{Key: "path", Offset: err.Offset}, err) {
				s.Out.Entries = append(s.Out.Entries, report.ClosedEntry(p, e.Pattern))
			}
			return
		}
		report.WarnUnlessForEnvoy(CodeUnsupported, rewrite.Origin{Key: "path"}, p.Path)
		e.Pattern.Path = regex.FromWholeMatch(p.Path)
	default:
		e.Pattern.Type = route.TextPrefix
	}
	if s.forceHTTPS.Bool() { // the redirect needs http, whatever allowHTTP says
		s.Out.Entries = append(s.Out.Entries, dialect.HTTPS{Status: 301, Origin: s.forceHTTPS.Origin()}.Entry(&e, "force-ssl-redirect"))
	} else if !s.allowHTTP.Bool() {
		e.When.Scheme = "https"
	}
	switch {
	case hasTLS:
	case s.forceHTTPS.Bool():
		return // only the redirect is left
	case e.When.Scheme == "https":
		report := s.For(p.Source)
		report.Note(CodeNoTLS, rewrite.Origin{}, "the path allows only https, and no Ingress lists its host under tls, so Contour does not serve it: list the host")
		return
	default:
		e.When.Scheme = "http"
	}
	s.Out.Entries = append(s.Out.Entries, e)
}
