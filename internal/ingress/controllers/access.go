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
	OnServices  bool // it is also read on a Service
	Doc         string
}

// AccessOf has those of each dialect. Package dialect adds the other guards, such as snippets and firewalls.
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
}

// RestrictsAccess reports whether an annotation of an Ingress is an Access of any controller that keeps somebody out.
func RestrictsAccess(key, value string) bool {
	for _, c := range All {
		names := []string{key}
		for _, prefix := range c.Prefixes {
			names = append(names, strings.TrimPrefix(key, prefix))
		}
		for _, a := range AccessOf[c.Dialect] {
			isKey := func(name string) bool { return a.Name == name || slices.Contains(a.Aliases, name) }
			if strings.Contains(key, "/") && slices.ContainsFunc(names, isKey) {
				return strings.TrimSpace(value) != "" && !(a.IsAllowList && AdmitsEveryone(value))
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
