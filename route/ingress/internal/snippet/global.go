package snippet

// This file classifies the snippets of a controller's ConfigMap, which are never
// applied.

import (
	"cmp"

	"github.com/readdress/readdress/route/ingress/internal/class"
)

// The directives that occur only outside a location or a backend. Most of them
// declare something, which does nothing until another directive uses it.
var (
	nginxGlobals = byName(map[class.Class]string{
		class.Harmless: `map geo geoip2 split_clients upstream log_format proxy_cache_path limit_conn_zone
			lua_shared_dict resolver set_real_ip_from real_ip_header real_ip_recursive`,
		class.Extra: `server listen`,
	})
	haproxyGlobals = byName(map[class.Class]string{
		class.Harmless: `capture declare log-format maxconn unique-id-format`,
		class.Header:   `unique-id-header`,
		class.Extra:    `bind monitor-uri`,
	})
)

// NginxGlobalClass returns the most serious class in a global nginx snippet.
func NginxGlobalClass(text string) class.Class {
	return worstClass(text, Nginx, nginxGlobals, NginxClass)
}

// HAProxyGlobalClass returns the most serious class in a global HAProxy snippet.
func HAProxyGlobalClass(text string) class.Class {
	return worstClass(text, HAProxy, haproxyGlobals, HAProxyClass)
}

func worstClass(
	text string,
	parse func(string) ([]Directive, int),
	globals map[string]class.Class,
	classOf func(Directive) class.Class,
) class.Class {
	list, bad := parse(text)
	if bad >= 0 {
		return class.Snippet
	}
	worst := class.Harmless
	for _, d := range list {
		if c := cmp.Or(globals[d.Name], classOf(d)); c.Outcome() > worst.Outcome() {
			worst = c
		}
	}
	return worst
}
