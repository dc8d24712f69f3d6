package nginx

// This file defines what the annotations of one Ingress are read into.

import (
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

const prefix = "nginx.ingress.kubernetes.io/"

type value = dialect.Value

// warnIf returns the severity of a finding that needs action only in some cases.
func warnIf(needsAction bool) ingress.Severity {
	if needsAction {
		return ingress.Warning
	}
	return ingress.Note
}

// An object is one Ingress, with what its annotations say about all its paths.
type object struct {
	dialect.Reader[*object]
	dialect.Forwarding
	env
	paths   []ingress.PathRule
	tls     []ingress.TLS
	hasTLS  func(host string) bool
	secrets map[string][]string // of tls, by host; see secretsFor

	annotations map[string]string // as they are written
	authHeaders map[string]bool   // see getsFromAuthentication

	rejected bool // the controller drops the whole Ingress, so only its guards count

	written        policy.List // the policies before they are joined
	publicPolicies policy.List // those of publicPaths
	satisfyAny     bool

	needsLogin            bool // an authentication guard closes all paths but publicPaths
	lacksCertificateCheck bool // it asks for a client certificate that the proxy cannot check
	guardsHost            bool // in Compat, a guard closes the paths of other Ingresses too

	plainPaths, publicPaths string // lists of prefixes that need no https, and no login
	hostStatus              int    // of the redirects to https and www
	validatePaths           bool

	useRegex        bool
	target          *setting // rewrite-target
	forwardedPrefix *value
	vhost           *hostSetting

	redirect    *setting // temporal-redirect or permanent-redirect
	status      int
	relative    bool
	appRoot     *ingress.Redirect
	sslRedirect bool
	forceSSL    bool
	keepSlash   bool
	www         bool
	aliases     []string
	aliasesOf   string          // the host that has got the aliases; see claimAliases
	served      dialect.Aliases // the aliases in the form that Budget.Repeat takes

	scheme, caSecret, sni string
	protocol              ingress.Protocol
	balance               *ingress.Balance
	verbatim              ingress.Verbatim
	buffer                bool
	defaults              []string // the names of the settings that nobody asked for
	maxBodySize           int64
	back                  []rewrite.Mapping
	cors                  []ingress.HeaderOp // the fallback of CORS

	verify, autoScheme bool // of the upstream
	connection         string
	ciphers            []uint16
	customHeaders      []ingress.HeaderOp
	fallback           *ingress.Backend // of default-backend
	errorPages         []ingress.ErrorPage
	mirrors            []ingress.Mirror

	canary                         *canary
	locationSnippet, serverSnippet *script
	assigned                       map[string]bool // the variables that they set
}

// A setting is an annotation whose value is a target.
type setting struct {
	value
	target
}

// A canary says which requests go to a second backend.
type canary struct {
	header, value, pattern string
	cookie                 string
	underscored            string // a second spelling of header, or ""
	legacy                 bool   // it has no affinity
	weight, total          int

	mains []*object // the main Ingress of each of its paths that has one
}

type policyReader = dialect.PolicyReader

// maxUnlisted bounds the Secrets that a proxy tries for each host that spec.tls does not list.
const maxUnlisted = 100

// secretsFor returns the Secret that spec.tls names for a host. For a host that it does not list,
// it returns the first maxUnlisted Secrets of spec.tls.
func (o *object) secretsFor(host string) []string {
	if o.secrets == nil {
		o.secrets = make(map[string][]string)
		for _, t := range o.tls {
			own := strings.Fields(t.Secret) // empty for the default certificate
			if len(o.secrets[""]) < maxUnlisted {
				o.secrets[""] = append(o.secrets[""], own...)
			}
			for _, name := range t.Hosts {
				name = strings.ToLower(name)
				if o.secrets[name] == nil {
					o.secrets[name] = own
				}
			}
		}
	}
	if list, ok := o.secrets[host]; ok {
		return list
	}
	return o.secrets[""]
}
