package slip

// The variables of nginx. They are known by name, because real addresses have such text too, as
// OData's $metadata and $filter show.

import (
	"regexp"
	"slices"
	"strings"
)

// nginxVariables are those of nginx's core and proxy modules that belong to no family. $status is
// left out, because it is also an operation of FHIR.
var nginxVariables = strings.Fields(`
	args binary_remote_addr body_bytes_sent bytes_sent connection connection_requests connection_time content_length
	content_type document_root document_uri host hostname https is_args limit_rate msec nginx_version
	pid pipe proxy_add_x_forwarded_for proxy_host proxy_port query_string
	realpath_root remote_addr remote_port remote_user request request_body request_body_file request_completion
	request_filename request_id request_length request_method request_time request_uri scheme
	server_addr server_name server_port server_protocol time_iso8601 time_local uri`)

// nginxFamilies are the beginnings of further names.
var nginxFamilies = strings.Fields(`arg_ cookie_ fastcgi_ geoip_ http_ proxy_protocol_ realip_ sent_http_ sent_trailer_ ssl_ tcpinfo_ upstream_`)

// IsNginxVariable reports whether nginx has a variable with this name, in any letter case.
func IsNginxVariable(name string) bool {
	name = strings.ToLower(name)
	isMember := func(family string) bool { return len(name) > len(family) && strings.HasPrefix(name, family) }
	return slices.Contains(nginxVariables, name) || slices.ContainsFunc(nginxFamilies, isMember)
}

var variable = regexp.MustCompile(`\$(?:\{\w+\}|\w+)`)

// FindVariable returns the first $name or ${name} in text whose name is known, and its offset or -1.
func FindVariable(text string, isKnown func(name string) bool) (found string, offset int) {
	if !strings.Contains(text, "$") {
		return "", -1
	}
	for _, at := range variable.FindAllStringIndex(text, -1) {
		if found := text[at[0]:at[1]]; isKnown(strings.Trim(found, "${}")) {
			return found, at[0]
		}
	}
	return "", -1
}
