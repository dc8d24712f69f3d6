package nginx

// This file turns the paths of all Ingresses into locations. It also makes the decisions that
// depend on the other locations of the same host, such as which duplicate or app-root applies.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A plan holds the locations of all Ingresses with every decision made. [plan.write] turns it
// into entries.
type plan struct {
	servers   servers
	locations [][]*location // of each Ingress, in the order of its paths
	hosts     map[*server]*host
	ordered   []*host // the values of hosts, in the order in which they first appear
}

// A host holds the locations of one server, whichever Ingresses they come from.
type host struct {
	s           *server
	locations   []*location
	blocks      []*location // the blocks of server-snippets, which placeBlocks adds to locations
	leads       []*location // for each Ingress, its first location for which addsToHost holds
	appRoot     *location   // the location whose app-root applies, or nil
	www         *location   // the location whose from-to-www-redirect applies, or nil
	passthrough *location   // the location that gets the TLS connections with ssl-passthrough, or nil
}

func newPlan(objects, canaries []*object) *plan {
	p := &plan{servers: newServers(objects), hosts: make(map[*server]*host)}
	for _, o := range objects {
		list := p.locate(o)
		p.locations = append(p.locations, list)
		for _, l := range list {
			if p.hosts[l.s] == nil {
				p.hosts[l.s] = &host{s: l.s}
				p.ordered = append(p.ordered, p.hosts[l.s])
			}
			p.hosts[l.s].add(l)
		}
	}
	p.attach(canaries)
	for _, h := range p.ordered {
		h.lintNeighbours()
		h.choosePassthrough()
		h.chooseAppRoot()
		h.chooseWWW(p.servers)
		h.locations = slices.DeleteFunc(h.locations, h.hides)
		h.placeBlocks()
		slices.SortStableFunc(h.locations, compare)
		overtakeCatchAll(h.locations)
		prioritize(h.locations)
		keepReachable(h.locations)
		h.lintLetterCase()
	}
	return p
}

// locate returns the locations of an Ingress: first those of its paths, and then the default
// locations and the server-snippet blocks that it adds to its hosts.
func (p *plan) locate(o *object) (list []*location) {
	if o.Omitted() {
		return nil
	}
	var fallbacks []*location
	hasBlocks := make(map[*server]bool)
	for i := range o.paths {
		path := &o.paths[i]
		s := p.servers[dialect.HostKey(path.Host)]
		if path.Path != "" {
			list = appendLocations(list, o, s, path)
		}
		if s.hasDefaultLocation() && (path == s.firstPath || path.Path == "" && !o.addsDefaultLocation) {
			fallbacks = appendDefaultLocation(fallbacks, o, s, path)
		}
		if o.serverSnippet != nil && !hasBlocks[s] {
			fallbacks, hasBlocks[s] = appendBlocks(fallbacks, o, s, path), true
		}
	}
	for i := 1; i < len(list) && o.target != nil && o.target.captures(); i++ {
		if l := list[i]; !l.p.Default && l.groups != list[i-1].groups {
			l.Warn(CodeOneTarget, o.target.Origin(), "this path and the one before it share a target but have %d and %d groups: write an Ingress for each", l.groups, list[i-1].groups)
		}
	}
	if o.notesNormalisation && len(o.paths) > 0 {
		o.Note(CodeNormalises, atPath, "nginx merges slashes, resolves dot-segments and decodes the path before it routes; here that is left to the proxy's input policy")
	}
	return append(list, fallbacks...)
}

// appendLocations adds the locations of the path p, unless it is invalid or the controller
// discards it in favour of an older one.
func appendLocations(list []*location, o *object, s *server, p *ingress.PathRule) []*location {
	oldest, hostDefault := s.paths[keyOf(p)], s.defaultBackend()
	isDuplicate := !p.Default && p != oldest
	isSurplusDefault := p.Default && p != hostDefault
	for _, l := range split(o, s, p) {
		// The controller discards a duplicate, along with settings such as app-root that it
		// would bring to the host.
		if o.dropsDuplicates && isDuplicate && !l.Protected() && !l.guardsAgainst(oldest) {
			l.Warn(ingress.CodeShadowed, atPath, "an older Ingress has the same host, path and pathType and gets all requests: remove one of the two, and give its guards to the other")
			l.Relate(oldest.Source)
			break
		}
		if o.oldestDefaultBackend && isSurplusDefault && !l.guardsAgainst(hostDefault) {
			l.Warn(ingress.CodeShadowed, atPath, "only the oldest Ingress of a host gives it a default backend: move this one there, or add the path /")
			break
		}
		l.setPattern()
		if l.Omitted() {
			break
		}
		if !l.Closed() {
			l.decide()
		}
		list = append(list, l)
	}
	return list
}

// guardsAgainst reports whether l has guards and leads to the same Service as older, the path that
// shadows it. Such a location is kept, because older would otherwise serve that Service without
// the guards. older may be nil.
func (l *location) guardsAgainst(older *ingress.PathRule) bool {
	return older != nil && sameService(l.p, older) && (l.Policies.Guarded() || l.o.locationSnippet.withholds())
}

func sameService(p, q *ingress.PathRule) bool {
	a, b := p.Backend.Service, q.Backend.Service
	return a.Namespace == b.Namespace && a.Name == b.Name
}

// appendDefaultLocation adds the default location of s (see [server.hasDefaultLocation]). No
// Service of the Ingress is behind that location, so it is left out where it would only answer 404.
// first is a path of o on the host. Its Path is empty if it comes from [object.addBareHosts].
func appendDefaultLocation(list []*location, o *object, s *server, first *ingress.PathRule) []*location {
	cause, redirects := o.redirectCause(s)
	bare := first.Path == ""
	hasEffect := redirects || bare || o.answersUnrouted(s)
	replacedByDefaultBackend := o.oldestDefaultBackend && s.defaultBackend() != nil
	if !hasEffect || replacedByDefaultBackend {
		return list
	}
	l := newLocation(o, s, &ingress.PathRule{Source: first.Source, Host: first.Host, Path: "/", Default: true}, "/")
	if redirects && !bare && !l.Closed() {
		o.quirk(&l.Report, warnIf(!strings.HasSuffix(cause.Key, "ssl-redirect")), CodeDefaultLocation, cause, "this redirect also applies to requests that match no path of the host", "they get 404")
	}
	if l.Closed() || !bare && !o.addsDefaultLocation && o.globals.defaultBackend == nil {
		return list
	}
	if b := o.globals.defaultBackend; b != nil {
		l.p.Backend = *b
	}
	l.p.Source.Path, l.p.Source.Part = -1, "default-location"
	l.Source, l.fallback = l.p.Source, true
	l.setPattern()
	l.decide()
	return append(list, l)
}

// answersUnrouted reports whether the default location needs a route for the requests that it does
// not redirect. That is so if the controller has a default backend, or if guards, CORS headers or
// snippets apply to those requests. Otherwise they get the same 404 without a route.
func (o *object) answersUnrouted(s *server) bool {
	if o.globals.defaultBackend != nil {
		return true
	}
	if !o.addsDefaultLocation {
		return false
	}
	guarded := o.guardsUnrouted && o.Policies.Guarded()
	reroutes := slices.ContainsFunc(s.snippetsOf(o), func(s *script) bool { return s.moves })
	return guarded || o.CORS != nil || o.locationSnippet.withholds() || reroutes
}

// redirectCause returns the first annotation that redirects o's requests on a host.
func (o *object) redirectCause(s *server) (at rewrite.Origin, ok bool) {
	for _, snippet := range s.snippetsOf(o) {
		if len(snippet.redirects) > 0 {
			return snippet.origin, true
		}
	}
	switch {
	case o.redirect != nil:
		return o.redirect.Origin(), true
	case o.target != nil && o.target.absolute:
		return o.target.Origin(), true
	case o.forceSSL:
		return o.Get("force-ssl-redirect").Origin(), true
	}
	return atSSLRedirect, o.wantsHTTPS(s)
}

var (
	atSSLRedirect = rewrite.Origin{Key: prefix + "ssl-redirect"}
	atAppRoot     = rewrite.Origin{Key: prefix + "app-root"}
	atWWW         = rewrite.Origin{Key: prefix + "from-to-www-redirect"}
	atCanary      = rewrite.Origin{Key: prefix + "canary"}
)

// maxServices limits server.services, which is repeated in the entry of every refusal of a
// server-snippet. A host with more Services lists a single one without a name instead, which
// stands for the whole namespace.
const maxServices = 16

// placeBlocks adds the blocks of server-snippets to the locations of h, and fills in
// server.services for them.
func (h *host) placeBlocks() {
	if h.blocks == nil {
		return
	}
	var prefixes []string
	seen := make(map[ingress.Service]bool)
	for _, l := range h.locations {
		if service := l.p.Backend.Service; !seen[service] && !l.fallback {
			seen[service], l.s.services = true, append(l.s.services, ingress.Backend{Service: service, Weight: 1, Invalid: true})
		}
		if l.expr == nil && l.pattern.Type == route.Prefix {
			prefixes = append(prefixes, l.literal+"/")
		}
	}
	if s := h.blocks[0].s; len(s.services) > maxServices {
		s.services = []ingress.Backend{{Weight: 1, Invalid: true}}
	}
	var blocks []*block
	for _, l := range h.blocks {
		blocks = append(blocks, l.block)
		if l.block.modifier == "=" || l.block.modifier == "" && !l.allRegex() {
			// A block for /p keeps nginx from redirecting /p to a path /p/.
			l.s.paths[pathKey{path: l.literal, exact: true}] = l.p
		}
	}
	demote(blocks, prefixes)
	h.locations = append(h.locations, h.blocks...)
}

func (h *host) add(l *location) {
	if l.block != nil {
		h.blocks = append(h.blocks, l)
		return
	}
	h.locations = append(h.locations, l)
	if n := len(h.leads); l.addsToHost() && (n == 0 || h.leads[n-1].o != l.o) {
		h.leads = append(h.leads, l)
	}
}

// lintNeighbours reports, once for each Ingress, that its paths are affected by a regular
// expression or a guard elsewhere on the host. It also notes where the controller's redirect to
// https drops a trailing slash.
func (h *host) lintNeighbours() {
	var toldRegex, toldClosed *object
	for _, l := range h.locations {
		o, s := l.o, l.s
		regexImposed := s.regexBy != nil && !o.forcesRegex(l.p)
		matchesAllAnyway := l.p.Default || keyOf(l.p) == pathKey{path: "/"}
		if regexImposed && !matchesAllAnyway && toldRegex != o {
			toldRegex = o
			l.Warn(CodeHostWide, atPath, "another path of this host has use-regex or rewrite-target, so the controller and Compat mode match this one as a regular expression too; Strict mode follows its pathType")
			l.Relate(s.regexBy.Source)
		}
		hasOwnGuard := o.Closed() || o.needsLogin
		if s.guardedBy == nil || hasOwnGuard || toldClosed == o {
			continue
		}
		sharesCertificate := s.guardedBy.Source.Namespace == o.Source.Namespace && slices.ContainsFunc(s.guardedBy.Policies, isCertificate)
		guardedInController := s.guardedBy != o && !l.staysBelow(acmePath) && !sharesCertificate
		if l.guarded || guardedInController {
			toldClosed = o
			if l.guarded {
				l.Decline(class.Guard, CodeAccess, atPath, "another Ingress has an unsupported guard for this whole host")
			} else {
				l.Warn(CodeAccess, atPath, "the controller applies another Ingress's guard to this whole host, but in Strict mode the path is open: repeat the guard here, or %v", ingress.Suggest(ingress.OptionCompat))
			}
			l.Relate(s.guardedBy.Source)
		}
	}
	for _, l := range h.leads {
		if l.o.notesQuirks && !l.guarded && l.toHTTPS() && !l.o.keepSlash {
			l.Note(CodeDropsSlash, atSSLRedirect, `the controller's redirect to https drops a trailing slash, which is kept here: add preserve-trailing-slash: "true"`)
		}
	}
}

// chooseAppRoot picks the app-root that applies to the host, and warns about the others. That is
// the app-root of the oldest Ingress, or in Compat that of the Ingress with the longest path. None
// applies if the host's server-snippet redirects "/".
func (h *host) chooseAppRoot() {
	for _, l := range h.locations {
		if l.o.appRoot == nil || !l.addsToHost() || l.s.snippet.redirectOf("/") != nil {
			continue
		}
		if h.appRoot == nil || l.o.hostWideAppRoot && longerFirst(l.p.Path, h.appRoot.p.Path) < 0 {
			h.appRoot = l
		}
	}
	for _, l := range h.leads {
		if l.o.appRoot != nil && (h.appRoot == nil || h.appRoot.o != l.o) {
			advice := "remove this annotation"
			if slices.ContainsFunc(l.o.paths, func(p ingress.PathRule) bool { return p.Host != l.p.Host }) {
				advice = "give this host an Ingress without the annotation"
			}
			l.Warn(CodeNoEffect, atAppRoot, "the host's server-snippet or another app-root redirects / first: %s", advice)
		}
	}
}

// chooseWWW picks the from-to-www-redirect of the oldest Ingress that has one. It does not apply
// if the name that it would redirect is itself the host of an Ingress.
func (h *host) chooseWWW(all servers) {
	i := slices.IndexFunc(h.leads, func(l *location) bool { return l.o.www })
	if i < 0 {
		return
	}
	switch l := h.leads[i]; {
	case otherWWW(l.s.name) == "":
		l.Warn(CodeNoEffect, atWWW, "the host %.64q has no counterpart with or without www", l.s.name)
	case all[otherWWW(l.s.name)] != nil:
		l.Warn(CodeHostTaken, atWWW, "%s is the host of an Ingress, so it is not redirected", otherWWW(l.s.name))
	default:
		h.www = l
	}
}

// hides reports whether l is an Exact "/" that gets no requests in Compat, and if so omits it with
// a warning. Two things can come before such a path: the host's app-root, and on a host with
// regular expressions the controller's own location "/".
func (h *host) hides(l *location) bool {
	isExactRoot := keyOf(l.p) == pathKey{path: "/", exact: true}
	mayKeepClientsOut := l.guarded || l.Policies.Guarded() || l.answers != nil
	switch {
	case !l.o.hostWideAppRoot || !isExactRoot || mayKeepClientsOut:
		return false
	case l.allRegex():
		l.Warn(ingress.CodeShadowed, atPath, "on a host with regular expressions, the controller's own location / comes first and gets all requests: use pathType Prefix")
	case h.appRoot != nil:
		l.Warn(ingress.CodeShadowed, atPath, "the app-root of the host redirects this path first")
		l.Relate(h.appRoot.Source)
	default:
		return false
	}
	l.Outcome = class.Omitted
	return true
}

// describe calls yield with the TLS settings for each name of h: the name that
// from-to-www-redirect redirects, the aliases, and the host itself.
func (h *host) describe(yield func(Host)) {
	s, out := h.s, h.s.handshake()
	if h.www != nil {
		yield(Host{Name: otherWWW(s.name), Source: out.Source, Secrets: out.Secrets})
	}
	for _, o := range s.objects {
		if out.Ciphers == nil && !o.rejected {
			out.Ciphers = o.ciphers
		}
		for _, p := range o.Policies {
			if c, ok := p.Spec.(*policy.ClientCertificate); ok && p.Enforcer != nil && !slices.Contains(out.ClientCA, c.CA[0]) {
				out.ClientCA = append(out.ClientCA, c.CA...)
			}
		}
	}
	for _, out.Name = range s.allAliases.Names {
		yield(out)
	}
	out.Name = s.name
	if h.passthrough != nil {
		out.Passthrough = new(h.passthrough.p.Backend)
		for _, p := range h.passthrough.Policies {
			if a, ok := p.Spec.(*policy.Access); ok {
				out.access = append(out.access, a)
			}
		}
	}
	yield(out)
}

// choosePassthrough finds the location that gets the host's TLS connections with ssl-passthrough.
// The controller skips all guards for those connections. Here they are passed through only if
// every guard of the host can be checked without seeing a request, as a source range can.
func (h *host) choosePassthrough() {
	i := slices.IndexFunc(h.leads, func(l *location) bool { return !l.o.rejected && slices.ContainsFunc(l.o.Policies, isPassthrough) })
	if i < 0 || !h.leads[i].o.passesTLSThrough {
		return
	}
	by, at := h.leads[i], rewrite.Origin{Key: passthroughKey}
	i = slices.IndexFunc(h.locations, func(l *location) bool { return l.p.Path == "/" && !l.fallback })
	if i < 0 || h.s.name == "" {
		by.Warn(CodeNoEffect, at, "connections are passed only to the path / of a named host, so TLS ends at the proxy: add the host and that path")
		return
	}
	root := h.locations[i]
	needsRequest := func(p policy.Policy) bool {
		a, ok := p.Spec.(*policy.Access)
		onlySourceRanges := ok && a.Basic == nil && a.External == nil
		appliesToConnection := onlySourceRanges && root.Policies.Covers(policy.List{p})
		return p.Required() && !isPassthrough(p) && !appliesToConnection
	}
	for _, l := range h.locations {
		if l.Closed() || slices.ContainsFunc(l.Policies, needsRequest) || slices.ContainsFunc(l.s.snippetsOf(l.o), (*script).withholds) {
			by.Error(CodeAccess, at, "passthrough would skip a guard of this host, so TLS ends at the proxy: keep the guards and turn passthrough off, "+
				"or move them into the backend; passthrough works only with source ranges that are the same on all paths")
			by.Relate(l.Source)
			return
		}
	}
	if !root.p.Backend.Invalid {
		h.passthrough = root
	}
}
