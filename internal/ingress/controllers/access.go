package controllers

import (
	"slices"
	"strings"
)

// An Access is an annotation that asks for a login or a client certificate, or lists addresses.
type Access struct {
	Name        string // without its prefix, unless it has a slash
	Aliases     []string
	IsAllowList bool
	Off         []string // the values that keep nobody out
	OnServices  bool     // it is also read on a Service
	Doc         string
}

// AccessOf has those of each dialect, and of each controller in PrefixesOf. Package dialect adds the other guards, such as snippets and firewalls.
var AccessOf = map[string][]Access{
	"nginx": {
		{Name: "allowlist-source-range", IsAllowList: true, Doc: "Admits only these client networks."},
		{Name: "whitelist-source-range", IsAllowList: true, Doc: "The older name of allowlist-source-range."},
		{Name: "denylist-source-range", Doc: "Rejects these client networks."},
		{Name: "auth-type", Doc: "Requires basic or digest authentication."},
		{Name: "auth-url", Doc: "Asks an external service to authorize each request."},
		{Name: "auth-tls-secret", Doc: "Requires a client certificate for the whole host."},
		{Name: "auth-tls-match-cn", Doc: "Requires this name in the client certificate."},
	},
	"haproxy": {
		{Name: "allow-list", IsAllowList: true, OnServices: true, Doc: "Admits only these client networks."},
		{Name: "whitelist", IsAllowList: true, OnServices: true, Doc: "The older name of allow-list."},
		{Name: "deny-list", Aliases: []string{"blacklist"}, OnServices: true, Doc: "Rejects these client networks."},
		{Name: "auth-type", OnServices: true, Doc: "Requires basic authentication."},
		{Name: "client-ca", OnServices: true, Doc: "Requires a client certificate."},
	},
	"haproxy-ingress": {
		{Name: "allowlist-source-range", IsAllowList: true, OnServices: true, Doc: "Admits only these client networks."},
		{Name: "whitelist-source-range", IsAllowList: true, OnServices: true, Doc: "The older name of allowlist-source-range."},
		{Name: "denylist-source-range", OnServices: true, Doc: "Rejects these client networks."},
		{Name: "auth-secret", OnServices: true, Doc: "Requires basic authentication."},
		{Name: "auth-url", OnServices: true, Doc: "Asks an external service to authorize each request."},
		{Name: "oauth", OnServices: true, Doc: "Asks oauth2-proxy to authorize each request."},
		{Name: "auth-tls-secret", OnServices: true, Doc: "Requires a client certificate for the whole host."},
	},
	"traefik": {
		{Name: "auth-type", Doc: "Traefik 1: requires basic, digest or forward authentication."},
		{Name: "whitelist-source-range", Aliases: []string{"traefik.frontend.whitelistSourceRange", "ip-white-list"}, IsAllowList: true, Doc: "Traefik 1: admits only these client networks."},
	},
	"nginxorg": {
		{Name: "basic-auth-secret", Doc: "Requires basic authentication."},
		{Name: "nginx.com/jwt-key", Doc: "Requires a JSON Web Token."},
	},
	"alb": {
		{Name: "auth-type", OnServices: true, Off: []string{"none"}},
		{Name: "inbound-cidrs", IsAllowList: true, Off: []string{"0.0.0.0/0"}}, // its default
		{Name: "jwt-validation", OnServices: true},
	},
	"openshift": {
		{Name: "ip_allowlist", Aliases: []string{"ip_whitelist"}, IsAllowList: true},
	},
	"apisix": {
		{Name: "allowlist-source-range", IsAllowList: true},
		{Name: "blocklist-source-range"},
		{Name: "auth-type", Off: []string{"none"}},
		{Name: "auth-uri"},
	},
	"higress": {
		{Name: "whitelist-source-range", IsAllowList: true},
		{Name: "auth-tls-secret"},
		{Name: "auth-type"}, // before version 2
		// Its commercial editions have these, and the second prefix.
		{Name: "domain-whitelist-source-range", IsAllowList: true},
		{Name: "blacklist-source-range", Aliases: []string{"denylist-source-range", "domain-blacklist-source-range"}},
	},
}

// PrefixesOf has those of the controllers in AccessOf that have no dialect.
var PrefixesOf = map[string][]string{
	"alb":       {"alb.ingress.kubernetes.io/"},
	"openshift": {"haproxy.router.openshift.io/"},
	"apisix":    {"k8s.apisix.apache.org/"},
	"higress":   {"higress.io/", "mse.ingress.kubernetes.io/"},
}

// RestrictsAccess reports whether an annotation of an Ingress is an Access of any controller that keeps somebody out.
func RestrictsAccess(key, value string) bool {
	value = strings.TrimSpace(value)
	for controller, list := range AccessOf {
		names, prefixes := []string{key}, PrefixesOf[controller]
		if prefixes == nil {
			prefixes = Of(controller).Prefixes
		}
		for _, prefix := range prefixes {
			names = append(names, strings.TrimPrefix(key, prefix))
		}
		for _, a := range list {
			isKey := func(name string) bool { return a.Name == name || slices.Contains(a.Aliases, name) }
			isOn := value != "" && !slices.Contains(a.Off, value) && !(a.IsAllowList && AdmitsEveryone(value))
			if isOn && strings.Contains(key, "/") && slices.ContainsFunc(names, isKey) {
				return true
			}
		}
	}
	return false
}

// AdmitsEveryone reports whether a list of allowed networks is meant to keep nobody out. Whoever writes
// 0.0.0.0/0 does not mean to refuse IPv6.
func AdmitsEveryone(list string) bool {
	return slices.Contains(strings.Fields(strings.ReplaceAll(list, ",", " ")), "0.0.0.0/0")
}
