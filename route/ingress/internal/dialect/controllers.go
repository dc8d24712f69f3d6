package dialect

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A Controller is what every dialect knows about an ingress controller, so that
// it can warn about a guard that a change of class has left behind.
type Controller struct {
	Name     string
	Prefixes []string // if a name is set under several, the first wins
	// Guards are the annotations that keep clients out, and the options that switch
	// them off. They are part of the controller's table, unless that has its own row
	// of the same name.
	Guards []Row[any]
}

const sharedPrefix = controllers.SharedPrefix

const both = Ingress | Service

var (
	nginxSnippet   = onIf("nginx directives", snippet.NginxGuards)
	haproxySnippet = onIf("HAProxy directives", snippet.HAProxyGuards)
)

// The controllers.
var (
	IngressNginx = &Controller{"ingress-nginx", controllers.Of("nginx").Prefixes, withAccess("nginx", []Row[any]{
		{Name: "enable-global-auth", Type: Bool, Off: []string{"off"}, Doc: "Applies the ConfigMap's external authentication."},
		{Name: "auth-tls-verify-client", With: "auth-tls-secret", Off: []string{"off", "optional_no_ca"}, Exact: Only("on", "optional"),
			Doc: "Whether a client certificate is required and verified."},
		{Name: "enable-modsecurity", Type: Bool, Off: []string{"off"}, Exact: WhenOff, Doc: "Runs the ModSecurity firewall."},
		{Name: "configuration-snippet", Class: class.Snippet, Type: nginxSnippet},
		{Name: "server-snippet", Class: class.Snippet, Type: nginxSnippet},
	})}
	HAProxyTech = &Controller{"the HAProxy Technologies controller", controllers.Of("haproxy").Prefixes, withAccess("haproxy", []Row[any]{
		{Name: "cr-backend", On: both, Doc: "Applies a Backend resource, whose rules may reject requests."},
		{Name: "backend-config-snippet", Class: class.Snippet, Type: haproxySnippet, On: both},
	})}
	HAProxyIngress = &Controller{"haproxy-ingress", controllers.Of("haproxy-ingress").Prefixes, withAccess("haproxy-ingress", []Row[any]{
		{Name: "auth-tls-verify-client", With: "auth-tls-secret", Off: []string{"off", "optional_no_ca"}, Exact: Only("on", "optional"),
			Doc: "Whether a client certificate is required and verified."},
		{Name: "waf", On: both, Doc: "Runs a web application firewall."},
		{Name: "waf-mode", With: "waf", On: both, Off: []string{"detect"}, Doc: "Whether the web application firewall rejects requests or only logs them."},
		{Name: "config-backend-early", Class: class.Snippet, Type: haproxySnippet, On: both},
		{Name: "config-backend", Class: class.Snippet, Type: haproxySnippet, On: both},
		{Name: "config-backend-late", Class: class.Snippet, Type: haproxySnippet, On: both},
	})}
	Traefik = &Controller{"Traefik", controllers.Of("traefik").Prefixes, withAccess("traefik", []Row[any]{
		{Name: "router.middlewares", Type: List},
		{Name: "service.middlewares", Type: List, On: Service},
		{Name: "router.tls.options"},
		{Name: "allowed-hosts", Doc: "Traefik 1: rejects requests for other hosts."},
		{Name: "is-development", With: "allowed-hosts", Off: []string{"true"}, Doc: "Traefik 1: if true, switches allowed-hosts off."},
	})}
	Kong = &Controller{"Kong", controllers.Of("kong").Prefixes, []Row[any]{
		{Name: "plugins", Type: List, On: both, Doc: "Runs plugins, any of which may reject a request."},
	}}
	Contour = &Controller{"Contour", controllers.Of("contour").Prefixes, nil}
	BFE     = &Controller{"BFE", controllers.Of("bfe").Prefixes, nil}

	NginxOrg = &Controller{"F5's NGINX Ingress Controller", controllers.Of("nginxorg").Prefixes, withAccess("nginxorg", []Row[any]{
		{Name: "policies", Type: List, Doc: "Applies Policy objects, any of which may reject a request."},
		{Name: "nginx.com/policies", Type: List, Doc: "Applies Policy objects that need NGINX Plus."},
		{Name: "location-snippets", Class: class.Snippet, Type: nginxSnippet},
		{Name: "server-snippets", Class: class.Snippet, Type: nginxSnippet},
		{Name: "appprotect.f5.com/app-protect-enable", Type: Bool, Exact: WhenOff, Doc: "Runs the App Protect firewall."},
		{Name: "appprotectdos.f5.com/app-protect-dos-resource", Doc: "Runs App Protect's denial-of-service protection."},
	})}
	oldNginx = &Controller{"ingress-nginx before version 0.27.0", IngressNginx.Prefixes, []Row[any]{
		{Name: "lua-resty-waf", Off: []string{"inactive", "simulate"}},
	}}
)

// withAccess returns the rows of a controller's logins, certificates and address lists, followed by others.
func withAccess(controller string, others []Row[any]) (rows []Row[any]) {
	for _, a := range controllers.AccessOf[controller] {
		row := Row[any]{Name: a.Name, Aliases: a.Aliases, Off: a.Off, Doc: a.Doc}
		if a.IsAllowList {
			row.Type = AllowList
		}
		if a.OnServices {
			row.On = both
		}
		rows = append(rows, row)
	}
	return append(rows, others...)
}

// gceStatus are the names under the shared prefix in which GKE records the parts
// of its load balancer.
var gceStatus = strings.Fields(`backends forwarding-rule https-forwarding-rule https-target-proxy
	redirect-url-map ssl-cert static-ip target-proxy url-map`)

// gceForcesHTTPS reports whether an annotation can make GKE refuse or redirect http.
func gceForcesHTTPS(key, value string) bool {
	return key == "kubernetes.io/ingress.allow-http" && value == "false" || key == "networking.gke.io/v1beta1.FrontendConfig"
}

// translated are the controllers that have a dialect.
var translated = []*Controller{IngressNginx, HAProxyTech, HAProxyIngress, Traefik, Kong, Contour, BFE, NginxOrg}

// Others returns the prefixes that identify the other controllers with a dialect.
func (c *Controller) Others() (prefixes []string) {
	for _, other := range translated {
		for _, prefix := range other.Prefixes {
			if other != c && prefix != sharedPrefix {
				prefixes = append(prefixes, prefix)
			}
		}
	}
	return prefixes
}

// A guard is a row of a controller's Guards.
type guard struct {
	of  *Controller
	row *Row[any]
}

// inForce reports whether the guard, under one of its keys, keeps somebody out.
func (g guard) inForce(on Scope, key string, annotations map[string]string) bool {
	return cmp.Or(g.row.On, Ingress)&on != 0 && !g.row.isOff(strings.TrimSpace(annotations[key])) && !g.of.switchedOff(g.row.Name, annotations)
}

// guards has the guards of all controllers, by key.
var guards = func() map[string][]guard {
	all := make(map[string][]guard)
	for _, c := range slices.Concat(translated, controllersOf(clouds), []*Controller{oldNginx}) {
		for i, row := range c.Guards {
			for _, key := range c.keys(row.Name, row.Aliases) {
				if row.With == "" {
					all[key] = append(all[key], guard{c, &c.Guards[i]})
				}
			}
		}
	}
	return all
}()

// guardsByName has the guards by their keys without the prefix.
var guardsByName = func() map[string][]guard {
	all := make(map[string][]guard)
	for key, list := range guards {
		if _, name, ok := strings.Cut(key, "/"); ok {
			all[name] = append(all[name], list...)
		}
	}
	return all
}()

// looksLikeGuard reports whether an annotation has the name and the value of a known guard, under a
// prefix that no dialect reads.
func looksLikeGuard(key, value string) bool {
	_, name, _ := strings.Cut(key, "/")
	isOn := func(g guard) bool { return !g.row.isOff(strings.TrimSpace(value)) }
	return slices.ContainsFunc(guardsByName[name], isOn) && !controllers.IsReserved(key) && !controllers.IsHarmless(key)
}

// IsNameOfGuard reports whether some controller has a guard of this name, after its prefix.
func IsNameOfGuard(name string) bool { return guardsByName[name] != nil }

// refusal matches the directives of nginx and HAProxy that keep clients out. A snippet can hold other things for
// which its own controller closes a path, such as a condition, but those are no reason to close it elsewhere.
var refusal = regexp.MustCompile(`(?m)(?:^|[;{}])\s*(?:deny\s|internal\s*;|auth_(?:basic|request|jwt)\s|ssl_verify_client\s|access_by_lua|return\s+[45]|` +
	`(?:http-request|tcp-request\s+\w+)\s+(?:deny|reject|auth|tarpit|silent-drop|return\s+status\s+[45]))`)

// refusesClients reports whether a guard with this key and value plainly keeps somebody out.
func refusesClients(key, value string) bool {
	return slices.ContainsFunc(guards[key], func(g guard) bool {
		switch {
		case g.of == oldNginx: // no controller has read it for years
			return false
		case g.row.Class == class.Snippet:
			return refusal.MatchString(value)
		case g.row.Type == AllowList && controllers.AdmitsEveryone(value):
			return false
		}
		return !g.row.isOff(strings.TrimSpace(value))
	})
}

// HasGuard reports whether one of c's guards is in force among an Ingress's annotations.
func (c *Controller) HasGuard(annotations map[string]string) bool {
	for key := range annotations {
		if slices.ContainsFunc(guards[key], func(g guard) bool { return g.of == c && g.inForce(Ingress, key, annotations) }) {
			return true
		}
	}
	return false
}

// keys returns every key of an annotation, in order of precedence.
func (c *Controller) keys(name string, aliases []string) []string {
	var keys []string
	for _, name := range append([]string{name}, aliases...) {
		// Traefik 1 also reads its container labels, which have no slash.
		if strings.Contains(name, "/") || strings.HasPrefix(name, "traefik.") {
			keys = append(keys, name)
			continue
		}
		for _, prefix := range c.Prefixes {
			// Traefik 2, whose names have dots, does not read the shared prefix.
			if prefix != sharedPrefix || !strings.Contains(name, ".") {
				keys = append(keys, prefix+name)
			}
		}
	}
	return keys
}

// switchedOff reports whether one of the annotations is an option that switches
// the named guard off.
func (c *Controller) switchedOff(name string, annotations map[string]string) bool {
	for i := range c.Guards {
		option := &c.Guards[i]
		if option.With != name {
			continue
		}
		for _, key := range c.keys(option.Name, option.Aliases) {
			if value := annotations[key]; value != "" {
				return option.isOff(value)
			}
		}
	}
	return false
}

// guardRow returns a row of Guards as a row of a table.
func guardRow[S any](g Row[any]) Row[S] {
	return Row[S]{
		Name: g.Name, Aliases: g.Aliases, Class: class.Guard, Type: g.Type, On: g.On, With: g.With, Off: g.Off,
		Exact: g.Exact, HostWide: g.HostWide, Doc: g.Doc,
	}
}
