package variable

// This file recognises the variables of nginx and Caddy in text that does not expand them. It knows
// them by name, because real addresses have such text too: /RegExp/$1, ?$filter=a and /users/{id}.

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/slip"
)

// placeholder matches the shorthands of a Caddyfile, and the namespaces of Caddy's longer names.
var placeholder = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\{(?:(?:orig_)?[%?]?(?:dir|file|method|path|query|uri)|` +
		`client_ip|host|hostport|port|remote|remote_host|remote_port|scheme|tls_\w+|upstream_hostport|uuid|` +
		`(?:cookie|env|err|file|header|http|labels|path|query|re|resp|rp|system|time|vars)\.\w[\w.-]*)\}`)
})

// ordinaryWords are variables of nginx that a location or a header may well have as text.
var ordinaryWords = []string{"connection", "pid", "pipe", "request"}

// FindNginx returns the first known variable of nginx in text, such as $request_uri, or "".
func FindNginx(text string) string {
	const customary = "connection_upgrade" // nginx's guide to WebSockets defines it
	found, _ := slip.FindVariable(text, func(name string) bool {
		name = strings.ToLower(name)
		if slices.Contains(ordinaryWords, name) {
			return false
		}
		return slip.IsNginxVariable(name) || Any(name) != nil || name == customary
	})
	return found
}

// FindCaddy returns the first known placeholder of Caddy in text, such as {uri}, or "".
func FindCaddy(text string) string {
	if !strings.Contains(text, "{") {
		return ""
	}
	for _, at := range placeholder().FindAllStringIndex(text, -1) {
		if !strings.HasSuffix(text[:at[0]], "$") { // ${uri} is a variable or a capture
			return text[at[0]:at[1]]
		}
	}
	return ""
}

// IsSupported reports whether found, a result of FindNginx or FindCaddy, is a variable that Any has.
func IsSupported(found string) bool {
	return strings.HasPrefix(found, "$") && Any(strings.Trim(found, "${}")) != nil
}

// FindClaim returns the first variable in text that copies a header, a cookie or a query parameter
// as the client has sent it, or "". The Host header is no mere claim, because it chooses the route.
func FindClaim(text string) string {
	for _, found := range reference.FindAllString(text, -1) {
		name := strings.ToLower(strings.Trim(found, "${}"))
		family, _, _ := strings.Cut(name, "_")
		isHeader := family == "http" && name != "http_host" || name == "proxy_add_x_forwarded_for"
		if isHeader || family == "cookie" || family == "arg" {
			return found
		}
	}
	return ""
}
