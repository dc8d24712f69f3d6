package nginx

// This file collects what the Ingresses of one host have in common.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A server is a host as the controller sees it, with all Ingresses that name it
// except canaries.
type server struct {
	name      string                        // as dialect.HostKey returns it; empty for the rules without a host
	objects   []*object                     // the Ingresses, oldest first, including those that are left out
	firstPath *ingress.PathRule             // the first path of owner on this host
	paths     map[pathKey]*ingress.PathRule // the oldest path for each key
	regexBy   *object                       // the first Ingress that makes all paths regular expressions
	guardedBy *object                       // the first Ingress with a guard for the whole host
	wildcard  *server                       // the server *.example.com for a.example.com, or nil
	hasRoot   bool                          // a path covers "/"
	moves     bool                          // a snippet rewrites requests from one path to another
	www       bool                          // an Ingress asks for from-to-www-redirect
	listed    bool                          // the spec.tls of an Ingress covers the host
	certified bool                          // the proxy is known or assumed to have its certificate

	addedSnippetText string          // the text of the first server-snippet whose blocks became locations
	allAliases       dialect.Aliases // the aliases that any of the Ingresses gives the host
	top              int             // the priority of exact routes, such as app-root, that precede all paths

	// services are the Services of all paths, as invalid backends. The entry for a refusal of a
	// server-snippet lists them, so that no other route to these Services bypasses the refusal.
	// It is set only if the host has blocks.
	services []ingress.Backend

	guest          *object // the first Ingress from another namespace than the oldest one
	aliasesRefused bool    // the blocks exceed the route budget, so no alias is served

	// In Compat, one Ingress decides each of these for the whole host.
	owner        *object  // the oldest Ingress that is not rejected; it configures the default location
	securedBy    *object  // the first Ingress with spec.tls, even if that lists only other hosts
	aliasedBy    *object  // the Ingress whose server-alias applies
	plainAliases []string // the aliases without a certificate
	snippet      *script  // the server-snippet that applies
	snippetBy    *object  // the Ingress that snippet comes from

	// These two are by certificateScope; see addCertificate.
	clientCertificates map[string]*policy.Policy
	uncheckedBy        map[string]*object // the first Ingress whose certificates the proxy cannot check
	upstreamTLS        *object            // the first Ingress with proxy-ssl-secret
}

// A pathKey identifies a path within its host. It does not tell the pathTypes Prefix and
// ImplementationSpecific apart.
type pathKey struct {
	path             string
	exact, isDefault bool
}

func keyOf(p *ingress.PathRule) pathKey { return pathKey{p.Path, p.Type == "Exact", p.Default} }

// wantsHTTPS reports whether o asks for the redirect to https on a host.
func (o *object) wantsHTTPS(s *server) bool {
	if o.hostWideTLS {
		hostHasTLS := s.listed || s.certified || s.wildcard.isCertified()
		return o.forceSSL || o.sslRedirect && hostHasTLS
	}
	return o.forceSSL || o.sslRedirect && o.hasTLS(s.name)
}

// isSecured reports whether the controller has a certificate for the name of s, even if that is
// only its default certificate. s may be nil.
func (s *server) isSecured() bool { return s != nil && s.name != "" && s.securedBy != nil }

func (s *server) isCertified() bool { return s != nil && s.certified }

// certify sets s.certified, so that clients are not redirected to https where the handshake would
// fail. The controller always has a default certificate, but another proxy may lack one.
func (s *server) certify() {
	if o := s.securedBy; s.isSecured() && o.hostWideTLS {
		s.certified = o.assumesCertificate || o.hasCertificate != nil && o.hasCertificate(s.handshake())
	}
}

// certificate returns a function that reports whether the certificate of s is valid for a name.
// The certificate is not read: it is assumed to cover the hosts that spec.tls lists with its Secret.
func (s *server) certificate() func(name string) bool {
	var same ingress.Ingress
	if s.isSecured() {
		list := s.securedBy.tls
		i := slices.IndexFunc(list, func(t ingress.TLS) bool { return (&ingress.Ingress{TLS: []ingress.TLS{t}}).HasTLS(s.name) })
		same.TLS = slices.DeleteFunc(slices.Clone(list), func(t ingress.TLS) bool { return i < 0 || t.Secret != list[i].Secret })
	}
	return dialect.TLSHosts(&same)
}

// forcesRegex reports whether p makes the controller match all paths of its host as regular
// expressions, which use-regex and rewrite-target do. A target that equals the path counts only for
// a prefix other than "/": with /a as both, the controller still rewrites /a/x.
func (o *object) forcesRegex(p *ingress.PathRule) bool {
	rewritesBelow := p.Type != "Exact" && p.Path != "/"
	rewrites := o.target != nil && (o.target.Text != p.Path || rewritesBelow)
	return o.useRegex || rewrites
}

// defaultLocationForcesRegex is forcesRegex for the default location of s, which counts as a
// path "/" of the oldest Ingress.
func (s *server) defaultLocationForcesRegex() bool {
	o := s.owner
	if o == nil || o.Omitted() || !s.hasDefaultLocation() {
		return false
	}
	rewritesRoot := o.target != nil && o.target.Text != "/"
	return o.hostWideRegex && (o.useRegex || rewritesRoot)
}

// servers holds the servers by dialect.HostKey.
type servers map[string]*server

func newServers(objects []*object) servers {
	all := make(servers)
	for _, o := range objects {
		for i := range o.paths {
			name := dialect.HostKey(o.paths[i].Host)
			if all[name] == nil {
				all[name] = &server{name: name, paths: make(map[pathKey]*ingress.PathRule)}
			}
			all[name].add(o, &o.paths[i])
		}
	}
	for _, s := range all {
		s.wildcard = all.wildcardOf(s.name)
		s.certify()
		if s.defaultLocationForcesRegex() {
			s.regexBy = cmp.Or(s.regexBy, s.owner)
		}
	}
	taken := make(map[string]*server)
	for _, o := range objects {
		if len(o.aliases) > 0 && !o.Omitted() {
			all.claimAliases(o, taken)
		}
	}
	return all
}

func (all servers) wildcardOf(name string) *server {
	_, parent, _ := strings.Cut(name, ".")
	return all["*."+parent]
}

func (s *server) add(o *object, p *ingress.PathRule) {
	if s.owner == nil && !o.rejected {
		s.owner, s.firstPath = o, p
	}
	if n := len(s.objects); n == 0 || s.objects[n-1] != o {
		s.objects = append(s.objects, o)
		if o.Source.Namespace != s.objects[0].Source.Namespace {
			s.guest = cmp.Or(s.guest, o)
		}
		s.addCertificate(o)
		if o.caSecret != "" && !o.rejected {
			s.upstreamTLS = cmp.Or(s.upstreamTLS, o)
		}
		if len(o.tls) > 0 && !o.rejected {
			s.securedBy = cmp.Or(s.securedBy, o)
			s.listed = s.listed || s.name != "" && o.hasTLS(s.name)
		}
		if o.hostWideSnippet && (!o.rejected || o.serverSnippet != nil && o.serverSnippet.closes) {
			s.addSnippet(o)
		}
		if o.guardsHost || s.snippetGuardsHost(o) {
			s.guardedBy = cmp.Or(s.guardedBy, o)
		}
	}
	if o.Omitted() {
		return
	}
	guardComesFirst := !o.redirectsBeforeGuards && (o.Closed() || s.guards(o))
	if o.www && !o.rejected && !guardComesFirst {
		s.www = true
	}
	coversRoot := p.Path == "/" && p.Type != "Exact"
	countsAsPath := !p.Default || !o.oldestDefaultBackend
	if coversRoot && countsAsPath {
		s.hasRoot = true
	}
	s.moves = s.moves || slices.ContainsFunc(s.snippetsOf(o), func(s *script) bool { return s.moves })
	if s.paths[keyOf(p)] == nil {
		s.paths[keyOf(p)] = p
		if !p.Default && (!o.rejected || looksRegex(p.Path)) && o.forcesRegex(p) {
			s.regexBy = cmp.Or(s.regexBy, o)
		}
	}
}

// snippetGuardsHost reports whether the server-snippet that applies to o makes o the guardedBy of
// s. A snippet that cannot be applied always does. One that refuses requests does only in Strict,
// because in Compat its refusals reach the paths of the other Ingresses anyway.
func (s *server) snippetGuardsHost(o *object) bool {
	switch snippet := cmp.Or(s.snippet, o.serverSnippet); {
	case snippet == nil:
		return false
	case snippet.closes:
		return true
	case o.hostWideSnippet:
		return false
	default:
		return snippet.policies != nil || closeClauses(snippet.clauses) != nil
	}
}

// addSnippet makes the server-snippet of o that of the whole host, or reports that an older
// Ingress already has one.
func (s *server) addSnippet(o *object) {
	if s.snippet != nil && o.serverSnippet != nil {
		o.Warn(CodeNoEffect, o.serverSnippet.origin, "only the oldest server-snippet of %.64s applies: move these directives there", s.name)
		if o.serverSnippet.withholds() && o.serverSnippet.text != s.snippet.text {
			o.Error(CodeSnippet, o.serverSnippet.origin, "the controller forwards the requests that this snippet would keep from the Service, but here they answer %d", o.Status()).Status = o.Status()
		}
	}
	if s.snippet == nil && o.serverSnippet != nil {
		s.snippet, s.snippetBy = o.serverSnippet, o
	}
}

// namespaceBeside returns a namespace other than o's that has paths on the host, or "".
func (s *server) namespaceBeside(o *object) string {
	switch oldest := s.objects[0].Source.Namespace; {
	case oldest != o.Source.Namespace:
		return oldest
	case s.guest != nil:
		return s.guest.Source.Namespace
	}
	return ""
}

// appliesHostWide reports whether the clauses of o's server-snippet that answer requests become
// routes of the whole host, instead of being repeated for each path of o. In Strict they must not
// affect other Ingresses, so there o has to be the only Ingress of the host.
func (s *server) appliesHostWide(o *object) bool { return o.hostWideSnippet || len(s.objects) == 1 }

// guards reports whether an unsupported guard covers o's paths: an authentication annotation of o
// itself, or in Compat a guard of the whole host.
func (s *server) guards(o *object) bool {
	return o.needsLogin || o.hostWideGuards && s.guardedBy != nil
}

// snippetsOf returns the snippets that apply to o's paths, in the order they run.
func (s *server) snippetsOf(o *object) (list []*script) {
	for _, snippet := range []*script{cmp.Or(s.snippet, o.serverSnippet), o.locationSnippet} {
		if snippet != nil {
			list = append(list, snippet)
		}
	}
	return list
}

// rules returns the rewrite rules of the host's server-snippet, which run before the redirect of
// any location. There are none in Strict, or if the snippet redirects every request.
func (s *server) rules() []rewrite.Rule {
	if s.snippet == nil || s.snippet.redirectsAll() {
		return nil
	}
	return s.snippet.rules
}

// hasDefaultLocation reports whether the host has a default location. That is the location "/"
// which the controller adds to a named host if no path covers "/". It gets the requests that match
// no path, and has the annotations of the oldest Ingress.
func (s *server) hasDefaultLocation() bool { return s.name != "" && !s.hasRoot }

// otherWWW returns host with "www." added or removed, or "" for a wildcard.
func otherWWW(host string) string {
	if host == "" || host[0] == '*' {
		return ""
	}
	if bare, ok := strings.CutPrefix(host, "www."); ok {
		return bare
	}
	return "www." + host
}

// claimAliases gives the aliases of o to one of its hosts: the first, or in Compat the first in
// alphabetical order that has no aliases yet. It removes from o.aliases the names that are already
// in use elsewhere. taken maps each alias that has been claimed so far to its server.
func (all servers) claimAliases(o *object, taken map[string]*server) {
	refuse := func(format string, args ...any) {
		o.Warn(CodeHostTaken, o.Get("server-alias").Origin(), format, args...)
	}
	first := slices.IndexFunc(o.paths, func(p ingress.PathRule) bool { return p.Host != "" })
	if first < 0 {
		refuse("the Ingress has no host, so its aliases are ignored: add a host")
		return
	}
	s := all[dialect.HostKey(o.paths[first].Host)]
	if o.hostWideAliases {
		// The controller gives the aliases to every host of the Ingress, and nginx uses the one
		// that comes first in alphabetical order.
		for _, p := range o.paths {
			if other := all[dialect.HostKey(p.Host)]; p.Host != "" && other.aliasedBy == nil && (other.name < s.name || s.aliasedBy != nil) {
				s = other
			}
		}
		s.aliasedBy = cmp.Or(s.aliasedBy, o)
		if s.aliasedBy != o {
			refuse("only the oldest aliases of %s apply: move these there", s.name)
			return
		}
	}
	if slices.ContainsFunc(o.paths, func(p ingress.PathRule) bool { return p.Host != "" && dialect.HostKey(p.Host) != s.name }) {
		refuse("the Ingress has several hosts, and its aliases apply only to the first, %s", s.name)
	}
	o.aliasesOf = s.name
	o.aliases = slices.DeleteFunc(o.aliases, func(alias string) bool {
		switch twin := all[otherWWW(alias)]; {
		case all[alias] != nil:
			refuse("%s is the host of an Ingress, so the alias is ignored", alias)
		case twin != nil && twin.www && otherWWW(twin.name) == alias:
			refuse("from-to-www-redirect redirects %s, so the alias is ignored", alias)
		case taken[alias] != nil && taken[alias] != s:
			refuse("%s is already an alias of %s, so it is ignored here", alias, taken[alias].name)
		default:
			if taken[alias] == nil {
				taken[alias] = s
				s.allAliases.Names = append(s.allAliases.Names, alias)
			}
		}
		return taken[alias] != s
	})
	if o.hostWideTLS {
		covers := s.certificate()
		hasCertificate := func(alias string) bool { return covers(alias) || all.wildcardOf(alias).isCertified() }
		s.plainAliases = slices.DeleteFunc(slices.Clone(o.aliases), hasCertificate)
	}
}

// aliases returns the other names under which o's paths of this host are served.
func (s *server) aliases(o *object) []string {
	o = cmp.Or(s.aliasedBy, o)
	if s.name == "" || o.aliasesOf != s.name {
		return nil
	}
	return o.aliases
}

// defaultBackend returns the spec.defaultBackend that the controller uses for the host, or nil. On
// a named host, only that of s.owner counts.
func (s *server) defaultBackend() *ingress.PathRule {
	if p := s.paths[pathKey{path: "/", isDefault: true}]; p != nil && (s.name == "" || s.owner != nil && p.Source.Object() == s.owner.Source) {
		return p
	}
	return nil
}

// handshake returns the name of s and where its certificate comes from.
func (s *server) handshake() Host {
	if !s.isSecured() {
		return Host{Name: s.name}
	}
	return Host{Name: s.name, Source: s.securedBy.Source, Secrets: s.securedBy.secretsFor(s.name)}
}

// certificateScope returns what the Ingresses of a host have in common if they share a client certificate. In
// Strict that is their namespace, so that no tenant can stop the paths of another.
func (o *object) certificateScope() string {
	if o.hostWideCertificate {
		return ""
	}
	return o.Source.Namespace
}

// addCertificate applies the auth-tls settings of o to the other paths of the host in its scope, unless an
// older Ingress has any. If the proxy does not enforce them, they close those paths.
func (s *server) addCertificate(o *object) {
	scope := o.certificateScope()
	isOptional := o.annotations[prefix+"auth-tls-verify-client"] == "optional" && o.annotations[prefix+"auth-tls-match-cn"] == ""
	if o.lacksCertificateCheck && !isOptional && s.uncheckedBy[scope] == nil {
		s.uncheckedBy = with(s.uncheckedBy, scope, o)
	}
	switch i := slices.IndexFunc(o.Policies, isCertificate); {
	case i < 0:
	case s.clientCertificates[scope] == nil:
		s.clientCertificates = with(s.clientCertificates, scope, new(o.Policies[i]))
	case s.clientCertificates[scope].String() != o.Policies[i].String():
		o.Warn(CodeAccess, rewrite.Origin{Key: certificateKey}, "the controller uses only the oldest auth-tls settings of %.64s, but here clients of this Ingress have to satisfy both: make them the same", s.name)
	}
}

// with sets a key of a map that may be nil, since few hosts need one.
func with[V any](m map[string]V, key string, value V) map[string]V {
	if m == nil {
		m = make(map[string]V)
	}
	m[key] = value
	return m
}
