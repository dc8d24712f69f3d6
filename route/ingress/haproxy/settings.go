package haproxy

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A reader reads the annotations of an Ingress, or of one of its Services.
type reader struct {
	dialect.Reader[*reader]
	settings
	profile
	cluster   *ingress.Cluster
	community bool
	in        *ingress.Ingress
	paths     []ingress.PathRule
	shared    *shared
	first     int // the index of its first problem

	parent   *reader // of the Ingress, if this reads a Service
	services map[string]*reader
	guarded  bool  // what closes or guards the paths applies to the default backend too
	failures []int // the indexes of the errors that list the paths they affect

	rejections snippet.Rejections // of its snippets
}

// shared is what the Ingresses of one translation have in common.
type shared struct {
	locations
	hosts         sharedHosts
	backends      map[backendKey]*sharedBackend
	rejections    map[ingress.Source]*rejection // by path
	techMap       *ingress.ConfigMap
	techEffects   snippet.Rejections // of its snippet for all backends, on the conditions of others
	unconditional *reader            // of the rules in techMap that apply to every request, or nil
}

// settings are what annotations say about a path. Those of a Service begin as a
// copy of those of the Ingress.
type settings struct {
	dialect.Forwarding
	protocol ingress.Protocol

	pathType route.PathType   // of ImplementationSpecific paths
	aliases  *dialect.Aliases // nil if there are none
	lines    []*replacement   // of path-rewrite
	target   field            // of rewrite-target
	bodySize int64
	routeACL *route.Conditions // nil unless it can be evaluated

	redirect, appRoot *ingress.Redirect
	redirectFrom      field
	sslRedirect       dialect.Value

	early, headers, late headerRules   // those of annotations run between two snippets
	serviceHeaders       dialect.Value // headers that name the Service, and so are read for each path

	secure               bool
	impliesTLS           bool // the protocol or the CA turns TLS on, whatever secure says
	caSecret, serverName string
}

// headerRules are changes to headers. Host is part of the URL, so a rule sets it.
type headerRules struct {
	request, response []ingress.HeaderOp
	host              []rewrite.Rule
}

// maxItems bounds the lines and aliases that are repeated for every path.
const maxItems = 64

// read runs the functions of the rows. first is the index of r's first problem.
func (r *reader) read(first int) {
	r.first, r.guarded = first, r.Protected()
	r.Apply(r)
	for i, p := range r.Out.Problems[first:] {
		if r.Outcome >= class.Omitted && p.Severity == ingress.Error && p.Origin.Key != "" && len(r.failures) < maxItems {
			r.failures = append(r.failures, first+i)
		}
	}
}

// addHiddenDefault restores, in Compat, the default backend without a host. Cluster.Paths leaves it
// out if the Ingress also has a path "/" without a host, but the controllers keep both.
func (r *reader) addHiddenDefault() {
	isHostless := func(p ingress.PathRule) bool { return p.Default && p.Host == "" }
	if r.compat && r.in.Default != nil && !slices.ContainsFunc(r.paths, isHostless) {
		alone := *r.in
		alone.Rules = nil
		paths, _ := r.cluster.Paths(&alone) // Open has reported the problems
		r.paths = append(r.paths, paths...)
	}
}

// location describes p for [locations.add].
func (r *reader) location(p *ingress.PathRule, report *dialect.Report) location {
	l := location{community: r.community, path: p.Path, kind: r.pattern(p).Type, protected: report.Protected()}
	if p.Default {
		l.role = asDefault
	}
	return l
}

// service returns the reader of p's Service, or r if that has no annotations.
func (r *reader) service(p *ingress.PathRule) *reader {
	name := p.Backend.Service.Name
	if found := dialect.ServiceAnnotations(r.cluster, p.Backend.Service); len(found) > 0 && r.services[name] == nil {
		s, first := *r, len(r.Out.Problems)
		s.Report, s.failures = dialect.Report{Out: r.Out}, nil
		s.parent = r
		if r.compat && !r.community && !r.Handles("route-acl") {
			found, s.routeACL = cutRouteACL(found)
		}
		s.OpenService(p, found)
		s.read(first)
		if !r.community {
			s.warnOfServiceGuards(found)
		}
		s.reread("cors-enable", "cors-", readCommunityCORS)
		s.reread("affinity", "session-cookie-", readAffinity)
		r.services[name] = &s
	}
	return cmp.Or(r.services[name], r)
}

// affect gives a path the outcome and policies of r, and lists the path in r's errors.
func (r *reader) affect(path *dialect.Report) {
	path.Include(&r.Report)
	for _, i := range r.failures {
		r.Out.Problems[i].Related = append(r.Out.Problems[i].Related, path.Source)
	}
}

// dead warns about those of the named annotations that are set.
func (r *reader) dead(why string, names ...string) {
	for v := range r.All() {
		if slices.Contains(names, v.Name) {
			r.Warn(CodeDead, v.Origin(), "this annotation has no effect because %s: remove it", why)
		}
	}
}

// pattern returns the pattern of p, which is not yet validated.
func (s *settings) pattern(p *ingress.PathRule) route.Pattern {
	pattern := route.Pattern{Host: p.Host, Path: p.Path, Type: s.pathType}
	switch p.Type {
	case "Exact":
		pattern.Type = route.Exact
	case "Prefix":
		pattern.Type = route.Prefix
	}
	return pattern
}

// entry returns an entry that forwards to the Service of p.
func (s *settings) entry(p *ingress.PathRule, pattern route.Pattern) ingress.Entry {
	b := p.Backend
	b.CASecret, b.SNI, b.Protocol = s.caSecret, s.serverName, s.protocol
	if s.secure || s.impliesTLS {
		b.Scheme = "https"
	}
	e := ingress.Entry{Source: p.Source, Pattern: pattern, Backends: []ingress.Backend{b}, MaxBodySize: s.bodySize}
	s.CopyTo(&e)
	return e
}

func readSecure(r *reader, v dialect.Value)      { r.secure = v.Bool() }
func readSSLRedirect(r *reader, v dialect.Value) { r.sslRedirect = v }

func readCA(r *reader, v dialect.Value) {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._"
	namespace, secret, qualified := strings.Cut(v.Text, "/")
	if !qualified {
		secret = v.Text
	}
	if secret == "" || strings.Trim(secret, allowed) != "" {
		r.Error(CodeValue, v.At(0), "%.64q is not a valid Secret name and is ignored", secret)
		secret = ""
	} else if qualified && namespace != r.Source.Namespace {
		r.Warn(CodeTLS, v.Origin(), "the Secret is looked up in namespace %s, not in %.64q: copy it there", r.Source.Namespace, namespace).Err = cause.ErrNamespace
	}
	r.caSecret = secret
}

func readServerName(r *reader, v dialect.Value) {
	var err error
	if r.serverName, err = hostname.ParseName(v.Text); err != nil {
		r.Error(CodeValue, v.At(0), "%.64q is not a valid host, so no server name is sent: %v", v.Text, err)
	}
}
