package haproxy

import "github.com/readdress/readdress/route/ingress/internal/dialect"

// techOnlyOn has the guards that the controller adds to its frontends, which know nothing of Services.
var techOnlyOn = func() map[string]dialect.Scope {
	scopes := map[string]dialect.Scope{"client-ca": dialect.ConfigMap}
	for _, name := range frontendGuards {
		scopes[name] = dialect.Ingress
	}
	return scopes
}()

var techMisnomers = map[string]string{
	"blacklist-source-range": "deny-list",
	"blocklist-source-range": "deny-list",
	"cors-allowed-headers":   "cors-allow-headers",
	"cors-allowed-methods":   "cors-allow-methods",
	"cors-allowed-origins":   "cors-allow-origin",
	"health-check-interval":  "check-interval",
	"https-redirect-code":    "ssl-redirect-code",

	// These are the guards of haproxy-ingress, of which some have no counterpart.
	"allowlist-source-range": "allow-list",
	"auth-tls-secret":        "client-ca",
	"auth-url":               "",
	"denylist-source-range":  "deny-list",
	"oauth":                  "",
	"waf":                    "",
	"whitelist-source-range": "allow-list",
}

var communityMisnomers = map[string]string{
	"allow-source-range":     "allowlist-source-range",
	"blacklist-source-range": "denylist-source-range",
	"blocklist-source-range": "denylist-source-range",
	"cors-allowed-headers":   "cors-allow-headers",
	"cors-allowed-methods":   "cors-allow-methods",
	"cors-allowed-origins":   "cors-allow-origin",
	"cors-exposed-headers":   "cors-expose-headers",
	"deny-source-range":      "denylist-source-range",
	"limit-allowlist":        "limit-whitelist",
	"limit-rpm":              "", // limit-rps would allow sixty times as many requests
	"max-body-size":          "proxy-body-size",

	// These are the guards of the HAProxy Technologies controller.
	"allow-list": "allowlist-source-range",
	"blacklist":  "denylist-source-range",
	"client-ca":  "auth-tls-secret",
	"cr-backend": "",
	"deny-list":  "denylist-source-range",
	"whitelist":  "allowlist-source-range",
}
