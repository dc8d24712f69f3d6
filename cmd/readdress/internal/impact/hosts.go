package impact

// This file finds the hosts that a routing object is for, even if it is malformed or of a kind that
// nobody reads. A host that it cannot be sure of is "", which stands for all.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route/ingress/manifests"
)

// hostFields has, by kind, the field that limits an object to some hosts.
var hostFields = map[string]string{
	"Ingress":            "spec.rules.host",
	"HTTPRoute":          "spec.hostnames",
	"GRPCRoute":          "spec.hostnames",
	"TLSRoute":           "spec.hostnames",
	"HTTPProxy":          "spec.virtualhost.fqdn",
	"VirtualServer":      "spec.host",
	"VirtualServerRoute": "spec.host",
	"TransportServer":    "spec.host",
	"Route":              "spec.host",
	"VirtualService":     "spec.hosts",
	"Mapping":            "spec.hostname",
	"ApisixRoute":        "spec.http.match.hosts",
	"IngressRoute":       "spec.routes.match",
	"IngressRouteTCP":    "spec.routes.match",
}

// hostsOf returns the host patterns of an object of one of those kinds.
func hostsOf(o *manifests.Object, root map[string]any) (hosts []string) {
	for _, text := range textsAt(root, hostFields[o.Ref.Kind]) {
		if strings.HasPrefix(o.Ref.Kind, "IngressRoute") {
			hosts = append(hosts, hostsOfRule(text)...)
		} else {
			hosts = append(hosts, text)
		}
	}
	hosts = append(hosts, furtherHosts(o.Annotations, hosts)...)
	for _, field := range []string{"spec.tls.hosts", "spec.tls.domains.main", "spec.tls.domains.sans"} {
		hosts = append(hosts, slices.DeleteFunc(textsAt(root, field), func(host string) bool { return host == "" })...)
	}
	spec, _ := root["spec"].(map[string]any)
	if spec["defaultBackend"] != nil || spec["backend"] != nil || spec["wildcardPolicy"] == "Subdomain" {
		hosts = append(hosts, "")
	}
	if slices.Contains(textsAt(root, "spec.rules.backendRefs.kind"), "HTTPRoute") { // it delegates to a route for any host
		hosts = append(hosts, "")
	}
	for i, host := range hosts {
		hosts[i] = hostPattern(host)
	}
	return hosts
}

// textsAt returns the strings at a path, from all items of the lists on the way. It has ""
// wherever there is none.
func textsAt(v any, path string) (texts []string) {
	switch v := v.(type) {
	case string:
		if path == "" {
			return []string{v}
		}
	case []any:
		for _, item := range v {
			texts = append(texts, textsAt(item, path)...)
		}
	case map[string]any:
		key, rest, _ := strings.Cut(path, ".")
		texts = textsAt(v[key], rest)
	}
	if texts == nil {
		return []string{""}
	}
	return texts
}

var plainHost = regexp.MustCompile(`^(\*\.)?[a-z0-9-]+(\.[a-z0-9-]+)*$`)

// hostPattern returns a name or a wildcard in lower case, and "" for any other text.
func hostPattern(text string) string {
	host := strings.ToLower(text)
	if len(host) > maxName || !plainHost.MatchString(host) {
		return ""
	}
	return host
}

// maxName is the length of the longest host, and of the longest name of an object.
const maxName = 253

var (
	// aliasKey matches the annotations that list further hosts.
	aliasKey = regexp.MustCompile(`alias|/redirect-from|hostname-extension`)
	// choosesHosts matches the snippets of nginx and the conditions of AWS that can take any host.
	choosesHosts = regexp.MustCompile(`\bserver_name\s|host-header`)
)

// furtherHosts returns the hosts that annotations take beside those of the rules.
func furtherHosts(annotations map[string]string, own []string) (hosts []string) {
	for key, value := range annotations {
		switch isAlias := aliasKey.MatchString(key); {
		case isAlias && strings.Contains(key, "regex"), choosesHosts.MatchString(value):
			hosts = append(hosts, "")
		case isAlias:
			hosts = append(hosts, strings.Fields(strings.ReplaceAll(value, ",", " "))...)
		case strings.HasSuffix(key, "/from-to-www-redirect"):
			for _, host := range own {
				hosts = append(hosts, "www."+host, strings.TrimPrefix(host, "www."))
			}
		}
	}
	return hosts
}

// hostsOfRule returns the hosts that a rule of Traefik is limited to. Traefik parses it as Go too.
func hostsOfRule(rule string) []string {
	expr, err := parser.ParseExpr(rule)
	if err != nil {
		return []string{""}
	}
	hosts, limited := appendHosts(nil, expr)
	if !limited {
		return []string{""}
	}
	return hosts
}

// appendHosts appends the hosts that expr names, and reports whether it matches no others.
func appendHosts(hosts []string, expr ast.Expr) (_ []string, limited bool) {
	switch e := expr.(type) {
	case *ast.ParenExpr:
		return appendHosts(hosts, e.X)
	case *ast.BinaryExpr:
		hosts, left := appendHosts(hosts, e.X)
		hosts, right := appendHosts(hosts, e.Y)
		return hosts, left && right || e.Op == token.LAND && (left || right)
	case *ast.CallExpr:
		name, _ := e.Fun.(*ast.Ident)
		if name == nil || name.Name != "Host" && name.Name != "HostSNI" {
			return hosts, false
		}
		for _, arg := range e.Args {
			host := ""
			if literal, ok := arg.(*ast.BasicLit); ok {
				host, _ = strconv.Unquote(literal.Value) // it stays empty for a number
			}
			hosts = append(hosts, host)
		}
		return hosts, len(e.Args) > 0
	}
	return hosts, false
}
