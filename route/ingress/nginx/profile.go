package nginx

// This file resolves the options into the behaviours that the rest of the package asks for.

// A profile says where a translation follows the controller instead of Kubernetes. Only
// [rewriter.profile] looks at the mode and at DropIn.
type profile struct {
	// Paths.
	hostWideRegex   bool // one expression makes expressions of all paths of its host, whatever their pathType
	foldsCase       bool // expressions ignore letter case
	addsSlash       bool // /p is redirected to a path /p/
	dropsDuplicates bool // of equal paths only the oldest remains
	// What one Ingress decides for the others of its host.
	hostWideSnippet      bool // the oldest server-snippet
	hostWideGuards       bool // an unsupported guard of the host
	hostWideCertificate  bool // the oldest client certificate
	hostWideTLS          bool // spec.tls, which also redirects the hosts that it does not list
	hostWideAliases      bool // the oldest aliases
	hostWideAppRoot      bool // the app-root of the longest path, which precedes all paths
	addsDefaultLocation  bool // a host without "/" gets one with the annotations of its oldest Ingress
	oldestDefaultBackend bool // only the oldest Ingress gives a host its default backend
	lastNameIsOldest     bool // of Ingresses created in the same second, the last by name is the oldest
	// Redirects.
	httpsRedirectLast     bool // app-root and snippets redirect before it
	redirectsBeforeGuards bool // app-root and from-to-www-redirect apply on a closed host
	preflightFirst        bool // a preflight is answered before any redirect
	wwwNamesPort          bool // from-to-www-redirect names the default port
	snippetResetsCaptures bool // a rewrite directive empties the captures of a redirect
	lastTemporalStatus    int
	// Canaries.
	canaryPerService      bool // a canary applies to all paths of its main Service
	canaryHeaderSpellings bool // "_" and "-" are the same in its header
	servesUnmarkedCanary  bool // an Ingress with canary options alone is an ordinary one
	skipsMissingCanary    bool // the share of a missing Service goes to the main Ingress
	minCanaryTotal        int
	// Values.
	validatesValues    bool // as enable-annotation-validation does
	validatesPathTypes bool // as strict-validate-path-type does
	keepsWhiteSpace    bool // around booleans and numbers, which makes them invalid
	qualifiedSecrets   bool // proxy-ssl-secret needs a namespace
	sniNeedsSecret     bool // proxy-ssl-name needs proxy-ssl-secret
	snippets           snippetGate
	assumesCertificate bool // every host has at least the default certificate
	// Forwarding.
	forwardingDefaults    bool // retries, buffering, cookie attributes, and no derived reverse mapping
	unverifiedUpstreams   bool // unless proxy-ssl-verify is set
	autoHTTP              bool // the backend protocol AUTO_HTTP is applied
	externalHasAnyPort    bool // an ExternalName Service is reached on a port that it does not list
	resourcesAreNotFound  bool // a backend that is a resource answers 404
	requiresCustomHeaders bool // they need the ConfigMap's permission, and a fault closes the paths
	closedStatus          int  // 0 for 500
	// Guards.
	guardsUnrouted    bool // they apply to requests that match no path
	lenientPasswords  bool // a password file may have plain passwords, and users without one
	cachesAuth        bool // and passes on cookies as auth-always-set-cookie says
	unverifiedClients bool // certificates are passed on even if they are not verified
	// What belongs to no route, and needs the caller's help.
	appliesGlobals   bool // the controller's timeouts and body limit, and the global keys of its ConfigMap
	servesHealth     bool // under /healthz
	setsCiphers      bool
	passesTLSThrough bool
	// Messages.
	notesQuirks        bool // they say what happens here, and not what would in Compat
	notesNormalisation bool
}

// A snippetGate says when snippets need the permission of the ConfigMap.
type snippetGate int8

const (
	neverGated       snippetGate = iota
	gatedIfForbidden             // in so many words, and not only by the controller's defaults
	alwaysGated
)

func (r *rewriter) profile() profile {
	p := profile{lastTemporalStatus: 308, assumesCertificate: r.RefuseLikeController}
	if r.Mode == Compat {
		p.followRouting()
		p.validatesValues, p.validatesPathTypes = !r.SkipValidation, !r.SkipValidation
	}
	if p.validatesValues && r.ConfigMap != nil {
		p.snippets = gatedIfForbidden
		if r.RefuseLikeController {
			p.snippets = alwaysGated
		}
	}
	if r.Mode == Compat || r.DropIn {
		p.forwardingDefaults, p.hostWideCertificate, p.skipsMissingCanary = true, true, true
	}
	p.externalHasAnyPort = r.Mode == Compat && r.RefuseLikeController || r.DropIn
	if r.DropIn {
		p.replaceController()
	}
	return p
}

// followRouting adds what Compat does.
func (p *profile) followRouting() {
	p.hostWideRegex, p.foldsCase, p.addsSlash, p.dropsDuplicates = true, true, true, true
	p.hostWideSnippet, p.hostWideGuards, p.hostWideTLS, p.hostWideAliases, p.hostWideAppRoot = true, true, true, true, true
	p.addsDefaultLocation, p.oldestDefaultBackend, p.lastNameIsOldest = true, true, true
	p.httpsRedirectLast, p.redirectsBeforeGuards, p.preflightFirst = true, true, true
	p.wwwNamesPort, p.snippetResetsCaptures, p.lastTemporalStatus = true, true, 307
	p.canaryPerService, p.canaryHeaderSpellings, p.servesUnmarkedCanary, p.minCanaryTotal = true, true, true, 100
	p.keepsWhiteSpace, p.qualifiedSecrets, p.sniNeedsSecret = true, true, true
	p.notesQuirks, p.notesNormalisation = true, true
}

// replaceController adds what DropIn does. Such a proxy normalises paths itself, and has no
// admission webhook that would have rejected a path.
func (p *profile) replaceController() {
	p.notesNormalisation, p.validatesPathTypes = false, false
	p.snippets, p.closedStatus = alwaysGated, 503
	p.unverifiedUpstreams, p.autoHTTP, p.resourcesAreNotFound, p.requiresCustomHeaders = true, true, true, true
	p.guardsUnrouted, p.lenientPasswords, p.cachesAuth, p.unverifiedClients = true, true, true, true
	p.appliesGlobals, p.servesHealth, p.setsCiphers, p.passesTLSThrough = true, true, true, true
}
