package snippet

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/class"
)

// nginxClasses has the directives whose class does not depend on their arguments.
var nginxClasses = byName(map[class.Class]string{
	class.Harmless: `proxy_connect_timeout proxy_read_timeout proxy_send_timeout proxy_socket_keepalive
		grpc_connect_timeout grpc_read_timeout grpc_send_timeout grpc_socket_keepalive grpc_buffer_size
		client_body_timeout client_header_timeout send_timeout keepalive_timeout keepalive_requests
		keepalive_time lingering_timeout resolver_timeout ssl_session_timeout
		proxy_next_upstream proxy_next_upstream_timeout proxy_next_upstream_tries grpc_next_upstream_timeout
		proxy_buffering proxy_buffers proxy_buffer_size proxy_busy_buffers_size proxy_request_buffering
		proxy_max_temp_file_size client_body_buffer_size client_header_buffer_size client_max_body_size
		large_client_header_buffers proxy_http_version proxy_ignore_headers chunked_transfer_encoding
		proxy_cache_valid proxy_cache_key proxy_cache_lock proxy_cache_background_update
		proxy_cache_bypass proxy_cache_use_stale proxy_no_cache limit_req_zone limit_rate limit_rate_after
		gzip gzip_types gzip_min_length gzip_comp_level gzip_vary gzip_proxied brotli brotli_types
		sub_filter_once sub_filter_last_modified sub_filter_types access_log error_log log_not_found
		otel_trace tcp_nodelay tcp_nopush underscores_in_headers server_tokens satisfy`,
	class.Header: `add_header more_set_headers more_clear_headers
		proxy_hide_header proxy_pass_header grpc_hide_header expires charset etag if_modified_since
		proxy_cookie_path proxy_cookie_domain proxy_cookie_flags proxy_redirect
		ignore_invalid_headers auth_request_set`,
	class.Backend: `proxy_ssl_name proxy_ssl_server_name grpc_ssl_name grpc_ssl_server_name grpc_ssl_ciphers grpc_ssl_protocols`,
	class.Limit:   `limit_req limit_req_status limit_conn limit_conn_status`,
	class.Extra:   `error_page proxy_intercept_errors mirror proxy_cache sub_filter server_name`,
	class.Rewrite: `rewrite`,
	class.Answer:  `proxy_pass`,
})

func byName(lists map[class.Class]string) map[string]class.Class {
	classes := make(map[string]class.Class)
	for c, list := range lists {
		for name := range strings.FieldsSeq(list) {
			classes[name] = c
		}
	}
	return classes
}

// NginxClass returns the class of an nginx directive.
func NginxClass(d Directive) class.Class {
	if d.Block != "" {
		return blockClass(d)
	}
	if isMalformed(d) {
		return class.Guard // a missing semicolon may have swallowed one
	}
	first := ""
	if len(d.Args) > 0 {
		first = d.Args[0]
	}
	switch d.Name {
	case "allow":
		if len(d.Args) == 1 && first == "all" {
			return class.Harmless
		}
	case "auth_basic", "auth_request", "ssl_verify_client":
		if len(d.Args) == 1 && first == "off" {
			return class.Harmless
		}
	case "proxy_set_header", "grpc_set_header", "more_set_input_headers", "more_clear_input_headers":
		if isHost(first) || strings.HasPrefix(d.Name, "more_") && slices.ContainsFunc(d.Args, isHost) {
			return class.Rewrite
		}
		return class.Header
	case "set":
		if first == "$args" || first == "$proxy_upstream_name" {
			return class.Rewrite // these two decide what is forwarded, and where
		}
		return class.Harmless
	case "return":
		if !strings.HasPrefix(first, "4") && !strings.HasPrefix(first, "5") {
			return class.Answer
		}
	}
	return cmp.Or(nginxClasses[d.Name], class.Guard)
}

// isMalformed reports whether d has the wrong number of arguments, or one that is
// the name of a guard.
func isMalformed(d Directive) bool {
	switch n := len(d.Args); d.Name {
	case "add_header":
		return n != 2 && (n != 3 || d.Args[2] != "always")
	case "proxy_set_header", "set":
		return n != 2
	case "proxy_hide_header":
		return n != 1
	}
	return slices.ContainsFunc(d.Args, func(arg string) bool {
		return arg == "deny" || arg == "return" || arg == "auth_basic" || arg == "auth_request"
	})
}

func isHost(field string) bool {
	name, _, _ := strings.Cut(field, ":")
	return strings.EqualFold(strings.TrimSpace(name), "Host")
}

var preflight = regexp.MustCompile(`^\( ?\$request_method = OPTIONS ?\)$`)

// blockClass returns the most serious class inside an if. A conditional answer
// or rewrite is a guard, since that is how clients are sent to a login page. So
// is every other block: a location takes its paths away from the Service.
func blockClass(d Directive) class.Class {
	list, bad := Nginx(d.Block[1 : len(d.Block)-1])
	if d.Name != "if" || bad >= 0 || slices.ContainsFunc(list, func(d Directive) bool { return d.Block != "" }) {
		return class.Guard
	}
	worst, isPreflight := class.Harmless, preflight.MatchString(strings.Join(d.Args, " "))
	for _, inner := range list {
		c := NginxClass(inner)
		if isPreflight && inner.Name == "return" && c == class.Answer {
			c = class.Extra
		}
		if c.Outcome() == class.Closed {
			return class.Guard
		}
		if c.Outcome() > worst.Outcome() {
			worst = c
		}
	}
	return worst
}

// NginxGuards reports whether an nginx snippet may keep clients out.
func NginxGuards(text string) bool {
	list, bad := Nginx(text)
	return bad >= 0 || slices.ContainsFunc(list, func(d Directive) bool { return NginxClass(d) == class.Guard })
}
